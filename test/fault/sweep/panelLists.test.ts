/** However a user gets to a list, it is the one that the panel promises. See "Act like a user" in test/README.md. */
import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { bySize } from '#test/testSize';
import { pod } from '#test/objects/kubeObjects';
import { put, remove } from './etcdCluster';
import { onEtcd } from './etcdRun';
import { delayEtcd, startClusters, type Clusters } from './panel/clusters';
import { Editor, nextTick } from './panel/editor';
import { checkScreen, MOVES, settle, type Visit } from './panel/promises';
import { Requests } from './sweep';

const FRAME_MS = 16;

beforeAll(() => {
  vi.stubGlobal('requestAnimationFrame', (show: () => void) => setTimeout(show, FRAME_MS));
  vi.stubGlobal('cancelAnimationFrame', (frame: number) => clearTimeout(frame));
});
afterAll(() => void vi.unstubAllGlobals());

/** Makes the moves that the panel offers, in a new window. Returns their names. */
async function play(others: Omit<Clusters, 'etcd'>, names: readonly string[]): Promise<string[]> {
  const made: string[] = [];
  let fault: Error | undefined;
  const { code } = await onEtcd(async ({ endpoint, store }) => {
    const oldRevision = String(store.revision);
    remove(store, 'pods/shop/web-12');
    put(store, 'pods', pod('web-99', { app: 'web' }));
    const editor = new Editor({ ...others, etcd: await delayEtcd(endpoint) }, () => undefined);
    const visit: Visit = { editor, oldRevision, left: [], views: new Map(), selected: undefined };
    try {
      await nextTick();
      for (const name of names) {
        const { isOffered = () => true, act } = MOVES[name]!;
        if (!isOffered(editor, visit)) continue;

        made.push(name);
        editor.controller.trail.grid = {
          applyFilter: () => undefined,
          keys: { activeRow: visit.selected === undefined ? undefined : { key: visit.selected } },
        };
        await act(editor, visit);
        await settle();
        await checkScreen(visit);
      }
    } catch (error) {
      fault = error as Error;
    } finally {
      await editor.close();
      await settle();
    }
    return { code: 0, answer: '', messages: '' };
  })(new Requests());
  if (fault) throw fault;
  expect(code, 'the sequence has ended').toBe(0);
  return made;
}

const SOURCES = ['open the etcd', 'open the context'];
const moves = Object.entries(MOVES).flatMap(([name, { weight = 1 }]) =>
  Array.from({ length: weight }, () => name),
);

it('shows the list that each action promises', { timeout: 900_000 }, async () => {
  const clusters = await startClusters();
  const made = new Set<string>();
  const sequences = fc.array(fc.constantFrom(...moves), { maxLength: 60, size: 'max' });
  const property = fc.property(fc.constantFrom(...SOURCES), sequences, async (open, names) => {
    for (const name of await play(clusters, [open, ...names])) made.add(name);
  });
  await fc.assert(property, { numRuns: bySize(30, 100), plugins: [fc.unbiased()] });
  expect(made).toEqual(new Set(Object.keys(MOVES)));
});

it.each([
  'run, filter, sort, next page, next page, select, follow a link, back, next page',
  'run, filter, fetch all, run with a selector, repeat an earlier run',
  'run, run in larger pages, fetch all, compare ways to read, run in larger pages',
  'run at an old revision without a limit',
  'run on old Deployments, follow a link, return to the latest revision',
  'run, pin, filter, reload',
  'stop a first page, next page, stop a next page, next page, stop fetching all, fetch all',
  'run, next page, sort, filter by a label, back',
  'search, next page, paste, repeat an earlier run',
  'run, pin, next page, open the context, run',
  'run, next page, sort, run again, reload',
  'open the context, run, next page, next page, copy the command, reload',
  'run at an old revision without a limit, run in pages',
  'open the context, run the default query, pin, search',
  'paste, reload',
  'run, next page, sort, paste, repeat an earlier run',
  'run, stop a next page, next page, pin, reload',
  'paste, stop fetching all, next page',
])('keeps the list through: %s', async (sequence) => {
  const names = ['open the etcd', ...sequence.split(', ')];
  expect(await play(await startClusters(), names)).toEqual(names);
});
