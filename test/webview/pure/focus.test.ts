/** Where the focus goes when a list ends, and its button can no longer hold it. */
import { afterEach, expect, it, vi } from 'vitest';
import { FocusKeeper } from '../../../webview/panel/views/query/focus';

afterEach(() => vi.unstubAllGlobals());

class Control {
  readonly isConnected = true;
  isDisabled = false;

  constructor(
    readonly name: string,
    private readonly part = '.query',
  ) {}

  hasAttribute = (): boolean => this.isDisabled;
  closest = (parts: string): object | null => (parts.includes(this.part) ? {} : null);
  focus = (): unknown => Object.assign(document, { activeElement: this });
}

it.each([
  ['.footer', true, 'rows'],
  ['.footer', false, 'rows'],
  ['.run-token', true, 'rows'],
  ['.failure', true, 'Run'],
])('moves on from a button in %s (by way of Stop: %s) to %s', (part, showsStop, name) => {
  const [run, stop, rows] = [new Control('Run'), new Control('Stop'), new Control('rows')];
  const pressed = new Control('pressed', part);
  const page = { querySelector: () => rows, hasFocus: () => true };
  vi.stubGlobal('document', Object.assign(new EventTarget(), page));
  vi.stubGlobal('window', new EventTarget());
  vi.stubGlobal('HTMLElement', Control);
  vi.stubGlobal('requestAnimationFrame', (show: () => void) => show());
  const keeper = new FocusKeeper({ start: run, stop, rest: [run] } as never);
  keeper.toStart();
  pressed.focus();

  pressed.isDisabled = true;
  if (showsStop) keeper.afterChange(document.activeElement, true);
  expect(document.activeElement).toBe(showsStop ? stop : pressed);

  stop.isDisabled = true;
  keeper.afterChange(document.activeElement, false);
  expect(document.activeElement).toHaveProperty('name', name);
});
