/** What `get` and `run` print without `--verbose`, and in which order. */
import { Readable } from 'node:stream';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runApp } from '#cli/app';
import { StoppedError } from '#cli/exit';
import { noticePrinter } from '#cli/notes/notices';
import { pageChart } from '#cli/receipts/pageChart';
import { utf8 } from '#common/cluster/bytes';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { object } from '#test/apiServer/fakeCluster';
import { longDialTimeout } from '#test/processes/longDialTimeout';
import { keptContext } from './support';

let etcd: DemoEtcd;

beforeAll(async () => {
  etcd = await startDemoEtcd({ rangeStream: false });
  for (const name of 'abcdefgh') {
    const node = object('v1 Node', name, undefined, { labels: { id: name } });
    etcd.store.put(utf8(`/registry/minions/${name}`), utf8(JSON.stringify(node)));
  }
});
afterAll(() => etcd.stop());

interface Options {
  readonly input?: string;
  readonly stopBy?: StoppedError['by'];
  readonly isPipe?: boolean;
}

/** Standard output and standard error together, as a terminal shows them. */
async function screen(line: string, { input = '', stopBy, isPipe = false }: Options = {}) {
  const argv = [...line.split(' '), '-oname', `--endpoints=http://${etcd.endpoint}`];
  const { context, notes, statuses, stop } = keptContext({
    env: longDialTimeout,
    stdin: Readable.from([Buffer.from(input)]),
    invocation: { program: 'etcd-list', argv },
  });
  const write = (text: string): Promise<void> => {
    notes.push(...text.split('\n').slice(0, -1));
    if (stopBy) stop.abort(new StoppedError(stopBy));
    return Promise.resolve();
  };
  await runApp(argv, { ...context, rows: { ...context.rows, write, isPipe } }, '');
  return { lines: notes, statuses };
}

const like = (...lines: RegExp[]): unknown[] => lines.map((l): unknown => expect.stringMatching(l));
const WARNING = /^warning: nodes are not namespaced/;

describe('a list', () => {
  it('prints rows, bars, totals, the next page and then warnings', async () => {
    expect((await screen('get nodes -n a -l id=f --limit=1')).lines).toEqual(
      like(
        /^node\/f$/,
        /^request +page size +keys +matched +bytes +time$/,
        /^ +1 +1 +1 +0 +\d+ B .* ms {2}█{6}$/,
        /^ +2 +2 +2 +0 .* █{12}$/,
        /^ +3 +4 +4 +1 .* █{24}$/,
        /^7 fetched : 6 evaluated : 1 returned {3}7\.0 keys read per object$/,
        /^3 requests · /,
        /^with a fixed page size of 1, this list would take 6 requests$/,
        /^more may follow; next page \(add --follow for the rest\):$/,
        /^ {2}etcd-list get nodes .* --continue=ey\S+$/,
        WARNING,
      ),
    );
  });

  it('has one line of cost for equal pages', async () => {
    const { lines } = await screen('get nodes --chunk-size=3');
    expect(lines.slice(8)).toEqual(
      like(/^8 keys · 3 requests · [\d.]+ k?B · \S+ ms · revision \d+$/),
    );
  });

  it('says that nothing was found before the cost', async () => {
    const { lines } = await screen('get nodes -l id=z');
    expect(lines).toEqual(like(/^no nodes found \(add --verbose/, /^8 fetched/, /^1 request/));
  });

  it.each(['--verbose', '--receipt=json'])('keeps the receipt of %s together', async (flag) => {
    const { lines } = await screen(`get nodes --field-selector=metadata.name=z ${flag}`);
    expect(lines.indexOf('no nodes found')).toBe(lines.length - 1);
  });

  it('has no cost for an object that is not found', async () => {
    expect((await screen('get nodes z')).lines[0]).toMatch(/^error: .* not found/);
  });

  it.each(['pipe', 'interrupt'] as const)('still warns when stopped by %s', async (stopBy) => {
    const { lines } = await screen('get nodes -n a --chunk-size=1', { stopBy });
    expect(lines.slice(1)).toEqual(expect.arrayContaining(like(WARNING)));
  });

  it.each(['--watch', '--receipt=json'])('warns at once with %s', async (flag) => {
    const { lines } = await screen(`get nodes -n a ${flag}`, { stopBy: 'interrupt' });
    expect(lines[0]).toMatch(WARNING);
  });

  it('warns at once of a costly read', () => {
    const { context, notes } = keptContext({ heldNotes: [] });
    noticePrinter(context)({ kind: 'costlyWalk', counted: 9e7, pageSize: 500, canStream: false });
    expect(notes).toEqual(like(/90 million keys/));
  });

  it.each([
    [false, /^6 found · request 3: /],
    [true, /^0 found · request 1: /],
  ])('shows progress, unless a pipe has rows to print: %s', async (isPipe, last) => {
    const { statuses } = await screen('get nodes --chunk-size=3 --stream=off', { isPipe });
    expect(statuses.findLast((text) => text.includes('found'))).toMatch(last);
  });

  it.each(['get nodes --limit=1', 'run -'])(
    'prints every request for %s --verbose',
    async (line) => {
      const { lines } = await screen(`${line} --verbose`, { input: 'list nodes --limit=1' });
      expect(lines.join('\n')).toMatch(
        /start key\n.*refused[^]*\n7 more objects follow\nmore follow; .*\n.* --verbose /,
      );
    },
  );

  it('of a query file has its notes before the next query', async () => {
    const input = 'GET /api/v1/nodes?watch=true\n###\nlist nodes';
    const { lines } = await screen('run -', { input });
    expect(lines.join('\n')).toMatch(/node\/h\n8 keys [^#]*\nnote: this is a watch.*\n\n###/);
  });
});

it('draws ten bars within the terminal, and sums up the rest', () => {
  const pages = Array.from({ length: 12 }, (_, i) => ({ limit: 2 ** i, keys: 2 ** i }));
  const { context } = keptContext();
  const lines = pageChart(pages, { ...context, notes: { ...context.notes, columns: 35 } });
  expect([...lines.slice(0, 2), ...lines.slice(10)]).toEqual([
    'request  page size  keys',
    '      1          1     1  ▏',
    '     10        512   512  ████████',
    'and 2 more requests with 3,072 keys',
  ]);
});
