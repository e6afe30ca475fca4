/** Acts like a user of the panel, on four sources. See "Act like a user" in test/README.md. */
import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { bySize } from '#test/testSize';
import { onEtcd } from './etcdRun';
import { ACTIONS, copyAll, LONG, sequences, step, type Step, type User } from './panel/actions';
import {
  needlessFailure,
  stillRunning,
  unexpectedErrors,
  wrongCommand,
  wrongFileOutput,
  wrongRows,
} from './panel/checks';
import { delayEtcd, NAMES, startClusters, type ClusterName, type Clusters } from './panel/clusters';
import { Editor, nextTick, pause } from './panel/editor';
import { Requests } from './sweep';

const FRAME_MS = 16;
/** Less than any timeout, so that none ends a forgotten request. */
const SETTLE_MS = 2500;

beforeAll(() => {
  vi.stubGlobal('requestAnimationFrame', (show: () => void) => setTimeout(show, FRAME_MS));
  vi.stubGlobal('cancelAnimationFrame', (frame: number) => clearTimeout(frame));
});
afterAll(() => void vi.unstubAllGlobals());

/** Takes the steps in a new window that is connected to `first`. Ends with Copy. */
async function play(
  others: Omit<Clusters, 'etcd'>,
  first: ClusterName,
  steps: Iterable<Step>,
  taken = new Set<string>(),
): Promise<{ faults: string[]; tools: string }> {
  const tools = new Set<string | undefined>();
  const faults: string[] = [];
  const { code } = await onEtcd(async ({ endpoint }) => {
    const clusters = { ...others, etcd: await delayEtcd(endpoint) };
    const editor = new Editor(clusters, (state) => {
      faults.push(...unexpectedErrors(state), ...wrongRows(state, clusters));
    });
    const user: User = { sees: () => editor.state, taken, copies: [] };
    try {
      await nextTick();
      await step(`open ${first}`, LONG).run(user, editor);
      expect(editor.state.status).toMatchObject({ state: 'connected' });
      await fc.asyncModelRun(() => ({ model: user, real: editor }), steps);
      await pause(SETTLE_MS);
      faults.push(...stillRunning(editor), ...needlessFailure(editor.state, clusters));
      copyAll(editor, user);
      await pause(SETTLE_MS);
      faults.push(...editor.fileOutputs.flatMap((each) => wrongFileOutput(each, clusters)));
      for (const [index, text] of editor.copied) {
        tools.add(text?.split(' ')[0]);
        faults.push(...wrongCommand(text ?? '', user.copies[Number(index)]!, clusters));
      }
    } finally {
      await editor.close();
      await pause(SETTLE_MS);
    }
    return { code: 0, answer: '', messages: '' };
  })(new Requests());
  if (code === undefined) faults.push('The sequence never ended.');
  return { faults: [...new Set(faults)], tools: [...tools].join(' ') };
}

const run = step('run', LONG);
/** Few random sequences get as far as its last step. */
const stopMeasuring = [
  run,
  step('explain', LONG),
  step('measure', 0),
  step('stop measuring', LONG),
];

it('keeps every action of the panel with its cluster', { timeout: 900_000 }, async () => {
  const clusters = await startClusters();
  const taken = new Set<string>();
  const property = fc.property(fc.constantFrom(...NAMES), sequences, async (first, steps) => {
    expect((await play(clusters, first, steps, taken)).faults).toEqual([]);
  });
  await fc.assert(property, {
    numRuns: bySize(41, 101),
    examples: [['etcd', stopMeasuring]],
    plugins: [fc.unbiased()],
  });
  expect(taken).toEqual(new Set(Object.keys(ACTIONS)));
});

const reload = step('reload the window', LONG);
const reopen = (name: ClusterName): Step[] => [run, reload, step(`open ${name}`, LONG)];

it.each<[string, ClusterName, Step[], string]>([
  ['after a reload', 'admin', [run, reload], ''],
  ['of a context that is open again', 'tenant', reopen('tenant'), 'kubectl etcd-list'],
  ['of an etcd that is open again', 'etcd', reopen('etcd'), 'etcd-list etcdctl'],
  ['of a backup that is open again', 'backup', reopen('backup'), 'etcd-list'],
  ['after connecting again', 'admin', [run, step('open admin', LONG)], 'kubectl etcd-list'],
  // A switch clears the run, so nothing is left to copy.
  ['after a switch', 'etcd', [run, step('open tenant', LONG)], ''],
  ['after a switch from a context', 'admin', [run, step('open tenant', LONG)], ''],
  ['while closing', 'admin', [run, step('disconnect', 0), step('copy', 0)], ''],
  ['if a switch overtakes the list', 'admin', [step('run', 1), step('open backup', 0)], ''],
  [
    'if a switch ends the count',
    'etcd',
    [step('run without a limit', 3), step('open backup', 50)],
    '',
  ],
])("shows and copies only the run's source %s", async (_, first, steps, tools) => {
  expect(await play(await startClusters(), first, steps)).toEqual({ faults: [], tools });
});

it.each(NAMES)('stops, goes on, watches and goes back: %s', async (first) => {
  const names = ['stop', 'go on after Stop', 'watch', 'follow a link', 'back'];
  const steps = [run, step('next page', 2), ...names.map((name) => step(name, LONG))];
  const taken = new Set<string>();
  expect((await play(await startClusters(), first, steps, taken)).faults).toEqual([]);
  expect([...taken]).toEqual(expect.arrayContaining(names));
});

it.each([0, 3, 7])(
  'keeps a query file on its cluster if a switch follows after %i ticks',
  async (ticks) => {
    const steps = [
      step('copy a query', 0),
      step('run a query file', ticks),
      step('open backup', LONG),
      step('run a query file', LONG),
    ];
    expect((await play(await startClusters(), 'etcd', steps)).faults).toEqual([]);
  },
);
