import type { ScriptedHost } from './host';

const apps = { nginx: '200', 'node-exporter': '180', cart: '1,400' };

/** A host that completes the values of `app`, and knows the typo `app=ngnix`. */
export function helpWithSelectors({ handlers }: ScriptedHost): void {
  handlers.completeSelector = ({ text, offset }) => {
    const typed = /app=(\w*)$/.exec(text.slice(0, offset))?.[1];
    const items = Object.entries(apps).flatMap(([app, count]) => {
      if (typed === undefined || !app.startsWith(typed)) return [];
      const detail = `${count} of 20,000 Pods`;
      return [{ label: app, detail, text: app, start: offset - typed.length, end: offset }];
    });
    return Promise.resolve({ items, isReading: false });
  };
  handlers.checkMatches = ({ labelSelector }) => {
    const problem = {
      field: 'labelSelector',
      severity: 'warning',
      message: 'No Pod has app=ngnix. Did you mean nginx?',
      start: 4,
      end: 9,
      fixes: [{ title: 'Did you mean nginx? (200 Pods)', text: 'app=nginx' }],
    } as const;
    return Promise.resolve(labelSelector === 'app=ngnix' ? [problem] : []);
  };
}
