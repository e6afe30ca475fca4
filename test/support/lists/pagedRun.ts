/** Pages through a list as the panel does, and checks each figure of the Token tab against the truth. */
import * as fc from 'fast-check';
import { expect } from 'vitest';
import type { ListQuery } from '#protocol/model';
import { afterPageTexts } from '../../../webview/panel/run/afterPage';
import { continuedRun, freshRun, type Run } from '../../../webview/panel/run/run';
import { afterDone, afterEvents } from '../../../webview/panel/run/runEvents';
import type { Client } from '../processes/lspClient';

export interface PagedObject {
  readonly app: 'web' | 'db';
  readonly isCanary: boolean;
}

export const pagedObjects = fc.array(
  fc.record<PagedObject>({ app: fc.constantFrom('web', 'db'), isCanary: fc.boolean() }),
  { maxLength: 40, size: 'max' },
);

export const labelsOf = ({ app, isCanary }: PagedObject): Record<string, string> => ({
  app,
  ...(isCanary && { canary: 'true' }),
});

export const nameAt = (index: number): string => `p-${String(index).padStart(2, '0')}`;

export const SELECTORS: Readonly<Record<string, (object: PagedObject) => boolean>> = {
  '': () => true,
  app: () => true,
  'app=web': ({ app }) => app === 'web',
  'app!=web,canary': ({ app, isCanary }) => app !== 'web' && isCanary,
};

/** `followFrom` is the page from which the user fetches all pages. */
export const pagings = fc.record({
  labelSelector: fc.constantFrom('', ...Object.keys(SELECTORS)),
  limit: fc.integer({ min: 1, max: 9 }),
  followFrom: fc.integer({ min: 1, max: 12 }),
});

/** The run after each list, to the last page. */
async function readPages(client: Client, query: ListQuery, followFrom: number): Promise<Run[]> {
  const runs: Run[] = [];
  for (let run: Run | undefined; run?.total?.continue !== ''; runs.push(run)) {
    const [listId, follow] = [`page-${runs.length}`, runs.length + 1 >= followFrom];
    const params = { listId, query, follow, confirmed: true, cells: true };
    const done = await client.request('etcdList/list', {
      ...params,
      ...(run?.record && { more: { run: run.record } }),
    });
    expect(done.failure).toBeUndefined();
    const begun: Run = run
      ? continuedRun(run, { listId, extent: follow ? 'all' : 1, cause: 'nextPage' })
      : freshRun(listId, query, follow);
    run = afterDone(afterEvents(begun, client.events.splice(0)), listId, done);
  }
  return runs;
}

const EXACT = /^(\d+) more objects? follows?\. The list has (\d+) pages\.$/;
const BOUND = /^At most (\d+) more objects? follows?\. The exact number is unknown/;
const UNKNOWN = /^How many more objects match is unknown/;

export type Certainty = 'exact' | 'bound' | 'unknown';

/** `matches` are the names in one namespace. Returns how each page's own token was described. */
export async function expectTruePages(
  client: Client,
  query: ListQuery,
  followFrom: number,
  matches: readonly string[],
): Promise<Certainty[]> {
  const runs = await readPages(client, query, followFrom);
  const whole = runs.at(-1)!;
  expect(whole.rowCount).toBe(matches.length);
  const pages = whole.tokens.length + 1;
  const stated = (run: Run, index: number): [Certainty, number] => {
    const [text = ''] = afterPageTexts(run, index);
    const json = Buffer.from(run.tokens[index]!.token, 'base64url').toString();
    const start = (JSON.parse(json) as { start: string }).start.replace(/^\//, '');
    const rest = matches.filter((name) => name >= start).length;
    const [exact, bound] = [EXACT.exec(text), BOUND.exec(text)];
    if (exact) expect(exact.slice(1).map(Number), text).toEqual([rest, pages]);
    else if (bound) expect(Number(bound[1]), text).toBeGreaterThanOrEqual(rest);
    else expect(text).toMatch(UNKNOWN);
    if (exact) return ['exact', rest];
    return bound ? ['bound', Number(bound[1])] : ['unknown', Infinity];
  };
  // The figure of one token never rises, and neither does that of the newest token.
  const newest: [Certainty, number][] = [];
  let before: number[] = [];
  for (const run of runs) {
    const figures = run.tokens.map((_, index) => stated(run, index));
    for (const [index, [, objects]] of figures.entries()) {
      expect(objects).toBeLessThanOrEqual(before[index] ?? before.at(-1) ?? Infinity);
    }
    before = figures.map(([, objects]) => objects);
    if (run === whole) expect(figures.filter(([kind]) => kind !== 'exact')).toEqual([]);
    else newest.push(figures.at(-1)!);
  }
  return newest.map(([kind]) => kind);
}
