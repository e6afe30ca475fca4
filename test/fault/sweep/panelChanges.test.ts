/** The panel stays right while the data changes, and asks before each large read. See "Act like a user" in test/README.md. */
import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { bySize } from '#test/testSize';
import { onEtcd } from './etcdRun';
import { CHANGING_MOVES, makeMove, Pods, settle } from './panel/changes';
import { delayEtcd, startClusters, type Clusters } from './panel/clusters';
import { Editor, nextTick } from './panel/editor';
import { Requests } from './sweep';

const FRAME_MS = 16;

beforeAll(() => {
  vi.stubGlobal('requestAnimationFrame', (show: () => void) => setTimeout(show, FRAME_MS));
  vi.stubGlobal('cancelAnimationFrame', (frame: number) => clearTimeout(frame));
});
afterAll(() => void vi.unstubAllGlobals());

/** Makes the moves that are offered, in a new window whose user declines at first. A `?` marks each that asked. */
async function play(others: Omit<Clusters, 'etcd'>, names: readonly string[]): Promise<string[]> {
  const made: string[] = [];
  let fault: Error | undefined;
  const { code } = await onEtcd(async ({ endpoint, store }) => {
    const pods = new Pods(store);
    const etcd = await delayEtcd(endpoint);
    const editor = new Editor({ ...others, etcd }, () => undefined);
    editor.agrees = false;
    try {
      await nextTick();
      await editor.controller.connect({ source: etcd.source });
      await settle();
      for (const name of names) {
        const move = CHANGING_MOVES[name]!;
        if (move.isOffered?.(editor, pods) === false) continue;

        const questions = editor.questions.length;
        await makeMove(move, editor, pods);
        made.push(editor.questions.length > questions ? `${name}?` : name);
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

const moves = Object.entries(CHANGING_MOVES).flatMap(([name, { weight = 1 }]) =>
  Array.from({ length: weight }, () => name),
);

it('shows the rows of one revision, and reads little unasked', { timeout: 900_000 }, async () => {
  const clusters = await startClusters();
  const sequences = fc.array(fc.constantFrom(...moves), { maxLength: 50, size: 'max' });
  const property = fc.property(sequences, async (names) => {
    await play(clusters, names);
  });
  await fc.assert(property, { numRuns: bySize(15, 30), plugins: [fc.unbiased()] });
});

const GROWN = 'run on jobs, fetch all, the jobs grow';
const SEQUENCES = [
  'run on jobs, fetch all, the jobs grow, run again?, repeat an earlier run?',
  'run, etcd is compacted, next page, continue at the latest revision, fetch all, watch, a Pod is added',
  'run on jobs, the jobs grow, etcd is compacted, fetch all, continue at the latest revision?',
  'run on jobs, the jobs grow, etcd is compacted, next page, stop continuing, fetch all?',
  'run on jobs without a limit, the jobs grow, watch',
  'run on jobs, fetch all, watch, watch, the jobs grow, etcd is compacted, watch?',
  ...['filter by a label', 'reload'].map((name) => `${GROWN}, ${name}?`),
  // One request is never interrupted.
  `${GROWN}, run in larger pages`,
  // Each action counts from zero, and only 8 MB are left.
  'the jobs grow, run on jobs, fetch all?, fetch all, repeat the last run?, next page',
  'the jobs grow, run on jobs, next page, watch?, search in jobs?, run on jobs without a limit?',
  `${GROWN}, agree from now on, run again?, run again, decline from now on, run, reload, run on jobs, fetch all?`,
  'run on jobs, watch, the jobs grow, etcd is compacted, a Pod is added',
  'run on jobs, etcd is compacted, next page, continue at the latest revision, the jobs grow, watch?',
  'search, watch, a Pod is added, a Pod is added, watch, etcd is compacted, a Pod is deleted, watch',
];

it.each(SEQUENCES)('asks at each "?" of: %s', async (sequence) => {
  const expected = sequence.split(', ');
  const names = expected.map((name) => name.replace('?', ''));
  expect(await play(await startClusters(), names)).toEqual(expected);
});
