import { describe, expect, it, vi } from 'vitest';
import { canRun, type EditorAccess } from '#client/status/access';
import { continued, continuedAlone, type ContinuedOutcome } from '#client/queries/continued';
import { copyText } from '#client/queries/copies';
import { Lists } from '#client/queries/lists';
import { runnable } from '#client/queries/place';
import type { ListEvent } from '#protocol/model';
import { connected, FakeServer, FakeSource, query, total, handle } from '../support';
import { done, fileOf, ListingServer, request, row } from './support';

const bodies: readonly ListEvent['body'][] = [
  { kind: 'rows', rows: [row('a')] },
  { kind: 'notice', text: 'x' },
];

function setup(server: ListingServer, yes = true) {
  const confirm = vi.fn(() => Promise.resolve(yes));
  const lists = new Lists(server, confirm);
  const heard: unknown[] = [];
  const source = new FakeSource();
  const run = (follow = false) =>
    lists.run({ query, follow, handle }, (body) => heard.push(body), source.token);
  return { confirm, heard, source, run };
}

describe('a list of a query file', () => {
  it('is checked, runs as one list request, and acknowledges each batch of events', async () => {
    const server = new ListingServer(() => done(), bodies);
    const { run, heard } = setup(server);
    expect(await run(true)).toEqual({ ...done(), workOut: expect.any(Function) as unknown });
    const [params] = server.lists;
    expect(params).toMatchObject({ query, follow: true, acknowledged: true, silent: true });
    expect(params).toMatchObject({ confirmed: false, measured: false, asks: true });
    expect(heard).toEqual(bodies);
    const { listId } = params!;
    expect(server.notify.mock.calls).toEqual([['etcdList/taken', { listId, seq: 1 }]]);
    expect(server.listEvents.size).toBe(0);
    await run();
    expect(server.lists[1]?.listId).not.toBe(listId);
  });

  it('ignores the events of other lists', async () => {
    const server: ListingServer = new ListingServer(() => {
      server.listEvents.fire([{ listId: 'other', seq: 0, body: bodies[0]! }]);
      return done();
    });
    const { run, heard } = setup(server);
    await run();
    expect(heard).toEqual([]);
    expect(server.notify).not.toHaveBeenCalled();
  });

  it('fails with the error message of the check', async () => {
    const server = new ListingServer(() => done());
    server.answers['etcdList/check'] = () => ({
      problems: [
        { severity: 'warning', message: 'w' },
        { severity: 'error', message: 'unknown field' },
      ],
    });
    await expect(setup(server).run()).rejects.toThrow('unknown field');
    expect(server.lists).toEqual([]);
  });

  it.each([
    ['does not ask for a small list', { keys: '5000', bytes: 10, budget: 100 }, false, true],
    ['asks for a large list', { keys: '501', bytes: 52_400_000, budget: -1 }, true, true],
    [
      'leaves a list over the budget to the engine',
      { keys: '900', bytes: 200, budget: 100 },
      false,
      false,
    ],
  ])('without a limit %s', async (_, measure, asked, isConfirmed) => {
    const server = new ListingServer(() => done(), [], true);
    server.answers['etcdList/measure'] = () => measure;
    const { run, confirm } = setup(server);
    await run();
    expect(confirm.mock.calls).toEqual(
      asked
        ? [
            [
              {
                text: 'This reads all 501 pods in one reply of about 52 MB, without a limit.',
                resource: 'pods',
                handle,
              },
            ],
          ]
        : [],
    );
    expect(server.lists[0]).toMatchObject({ confirmed: isConfirmed, measured: true });
  });

  it('without a limit names the size as a bound if the source applies the selectors', async () => {
    const server = new ListingServer(() => done(), [], true);
    const measure = { keys: '3003', bytes: 70_000_000, budget: -1, isFiltered: true };
    server.answers['etcdList/measure'] = () => measure;
    const { run, confirm } = setup(server);
    await run();
    expect(confirm).toHaveBeenCalledWith({
      text: 'This scans all 3,003 pods, without a limit. The matches come in one reply of up to about 70 MB.',
      resource: 'pods',
      handle,
    });
  });

  it("without a limit names etcd's size in use for the whole root", async () => {
    const server = new ListingServer(() => done(), [], true);
    const measure = { keys: '3003', bytes: 1000, budget: -1, mostBytes: 70_000_000 };
    server.answers['etcdList/measure'] = () => measure;
    const { run, confirm } = setup(server);
    await run();
    const text = expect.stringMatching(/up to 70 MB, which is etcd's size in use/) as string;
    expect(confirm).toHaveBeenCalledWith(expect.objectContaining({ text }));
  });

  it('counts, asks and lists with one handle', async () => {
    const server = new ListingServer(() => done(), [], true);
    server.answers['etcdList/measure'] = () => ({ keys: '9000', bytes: 30e6, budget: -1 });
    const { run, confirm } = setup(server);
    await run();
    expect(server.asked.slice(1)).toMatchObject([{ params: { handle } }, { params: { handle } }]);
    expect(confirm).toHaveBeenCalledWith(expect.objectContaining({ resource: 'pods', handle }));
  });

  it('says why its count ended', async () => {
    const server = new ListingServer(() => done(), [], true);
    server.answers['etcdList/measure'] = () => Promise.reject(new Error('Closed.'));
    await expect(setup(server).run()).rejects.toThrow('Closed.');
    expect(server.lists).toEqual([]);
  });

  it('does not run if the user declines', async () => {
    const server = new ListingServer(() => done(), [], true);
    server.answers['etcdList/measure'] = () => ({ keys: '9000', bytes: 30e6, budget: -1 });
    await expect(setup(server, false).run()).rejects.toMatchObject({
      failure: { code: 'cancelled' },
    });
    expect(server.lists).toEqual([]);
  });
});

describe('a token of an earlier query', () => {
  const file = fileOf(request(), request({ continueOf: 0 }));
  const second = runnable({ file, index: 1 });
  const token = { at: 1, connection: 7, total: { ...total, continue: 'eyJ2' } };
  const outcome = (given: ContinuedOutcome | undefined) => () => given;

  it("comes from that query's last run", () => {
    const want = { ...query, continueToken: 'eyJ2' };
    expect(continued(second, outcome(token))).toEqual({ kind: 'query', query: want });
    expect(continuedAlone(second, outcome(token))).toEqual(want);
    const first = runnable({ file, index: 0 });
    expect(continuedAlone(first, outcome(undefined))).toEqual(query);
  });

  it('is required, so that the query never restarts from the beginning', () => {
    const sentence = 'Nothing to fetch: "first" already returned all results.';
    for (const nothing of [{ at: 1, connection: 7, total }, 'nothingLeft'] as const) {
      expect(continued(second, outcome(nothing))).toEqual({ kind: 'nothingLeft', sentence });
      expect(() => continuedAlone(second, outcome(nothing))).toThrow(sentence);
    }
    expect(() => continued(second, outcome(undefined))).toThrow(/Run "first" before/);
    const failure = { code: 'etcd', sentence: 'Gone.' } as const;
    for (const failed of [
      { ...token, failure },
      { at: 1, connection: 7, failure },
    ]) {
      expect(() => continued(second, outcome(failed))).toThrow(/Run "first" again first/);
    }
    const stopped = { ...token, failure: { code: 'cancelled', sentence: 'Stopped.' } } as const;
    expect(() => continued(second, outcome(stopped))).toThrow(/its last run was stopped\.$/);
  });

  it('is not in a list of every kind, although its limit left rows out', () => {
    const gaps = [{ why: 'limit', kinds: ['secrets'], groups: [] }] as const;
    const kinds = { searched: 2, gaps, computed: [], clusterScoped: 0 };
    const cut = { ...total, servedBy: 'apiServer', bytes: 9, kinds } as const;
    expect(() => continued(second, outcome({ ...token, total: cut }))).toThrow('has no token');
  });
});

describe('a run without a connection', () => {
  function access(facts: Partial<ReturnType<EditorAccess['facts']>>, chosen?: string) {
    let now = { status: connected, trusted: true, serverGone: false, ...facts };
    const connect = vi.fn(() => {
      now = { ...now, status: connected };
      return Promise.resolve();
    });
    const ask = vi.fn(() => Promise.resolve(chosen));
    return { access: { facts: () => now, ask, connect }, connect, ask };
  }
  const off = { status: { state: 'disconnected' } } as const;

  it('offers to connect, and continues once connected', async () => {
    const { access: given, connect, ask } = access(off, 'Connect…');
    expect(await canRun(given)).toBe(true);
    expect(connect).toHaveBeenCalledOnce();
    expect(ask.mock.calls).toEqual([['Not connected to a cluster.', 'Connect…']]);
  });

  it('never connects by itself', async () => {
    const { access: given, connect } = access(off);
    expect(await canRun(given)).toBe(false);
    expect(connect).not.toHaveBeenCalled();
    const lost = access(off, 'Connect…');
    lost.connect.mockImplementation(() => Promise.resolve());
    expect(await canRun(lost.access)).toBe(false);
  });

  it('does not ask when connected, and fails while connecting', async () => {
    const on = access({});
    expect(await canRun(on.access)).toBe(true);
    expect(on.ask).not.toHaveBeenCalled();
    const waiting = access({ status: { state: 'connecting', name: 'prod' } as never });
    await expect(canRun(waiting.access)).rejects.toThrow(/Still connecting to "prod"/);
  });

  it('offers the demo cluster in Restricted Mode', async () => {
    const demo = 'Connect to demo cluster';
    const { access: given, ask, connect } = access({ ...off, trusted: false }, demo);
    expect(await canRun(given)).toBe(true);
    expect(ask).toHaveBeenCalledWith(
      expect.stringContaining('Trust'),
      demo,
      'Manage workspace trust',
    );
    expect(connect.mock.calls).toEqual([['demo']]);
  });
});

describe('copyText', () => {
  it('copies the whole query, and fails if the tool has no equivalent', async () => {
    const commands = { kubectl: '', apiPath: '/api', etcdctl: 'etcdctl get', etcdList: 'x' };
    const server = new FakeServer({ 'etcdList/commands': () => commands });
    const copy = (form: 'kubectl' | 'etcdctl') =>
      copyText(server, query, request({ follow: true }), form, handle);
    expect(await copy('etcdctl')).toBe('etcdctl get');
    expect(server.asked[0]?.params).toEqual({ ...query, follow: true, handle });
    await expect(copy('kubectl')).rejects.toThrow(/has no kubectl equivalent/);
  });
});
