import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { GivenQuery } from '#client/panel/bridge';
import { LastRuns } from '#client/queries/lastRuns';
import { Lists } from '#client/queries/lists';
import { NamedContexts } from '#client/queries/namedContexts';
import type { EditorQueryFile } from '#client/queries/place';
import { QueryRunner, type RunnerParts } from '#client/queries/runner';
import { MAX_ROWS } from '#client/queries/resultText';
import type { Shown } from '#client/common/notices';
import { seededRandom } from '#common/collections/seededRandom';
import { cancelledFailure, refused } from '#client/common/failure';
import type { SourceId } from '#protocol/connections/sources';
import type { ConnectionStatus } from '#protocol/connections/status';
import type { ListEvent, ListParams } from '#protocol/model';
import { FailureError } from '#protocol/messages/errors';
import { untilCancelled } from '../panel/setup';
import { connected, FakeSource, query, total } from '../support';
import { alone, done, fileOf, ListingServer, request, row, uri } from './support';
import { exactLane, servedPlan } from '#test/costPlans';

type Answer = ConstructorParameters<typeof ListingServer>[0];

const rows: readonly ListEvent['body'][] = [{ kind: 'rows', rows: [row('a'), row('b')] }];
const withToken = (token: string) => done({ total: { ...total, continue: token } });

function setup(answer: Answer = () => done(), status: ConnectionStatus = connected) {
  const server = new ListingServer((params, token) => {
    // As the router does.
    if (params.handle.number !== connection.number) throw refused('The connection changed.');
    return answer(params, token);
  }, rows);
  const clock = { now: 42 };
  const check = server.answers['etcdList/check'];
  server.answers['etcdList/check'] = (...given) => {
    clock.now += 1000;
    return check?.(...given);
  };
  const runs = new LastRuns();
  const pages: string[][] = [];
  const links: unknown[] = [];
  const given: GivenQuery[] = [];
  const bar = new FakeSource();
  const warn = vi.fn<(text: string) => void>();
  const tell = vi.fn<RunnerParts['tell']>();
  const marks = { clear: vi.fn(), mark: vi.fn() };
  const report = vi.fn<Shown['report']>();
  const progress = vi.fn((_: string, work: (shown: Shown) => Promise<void>) =>
    work({ token: bar.token, report }),
  );
  const ask = vi.fn(() => Promise.resolve(undefined));
  const connection = { name: 'prod', number: 7, source: connected.source };
  const ensureOpen = vi.fn((source: SourceId, _token?: Shown['token']) =>
    Promise.resolve(Object.assign(connection, { source })),
  );
  const isOpen = vi.fn(() => false);
  const current = vi.fn((file: EditorQueryFile) => Promise.resolve(file));
  const runner = new QueryRunner({
    files: { current },
    contexts: new NamedContexts({ ensureOpen, isOpen }),
    access: {
      facts: () => ({
        status: { ...status, ...connection, connectionNumber: connection.number },
        trusted: true,
        serverGone: false,
      }),
      ask,
      connect: () => Promise.reject(new Error('not by itself')),
    },
    lists: new Lists(server, () => Promise.resolve(true)),
    runs,
    documents: {
      clear: () => void pages.at(-1)?.push(''),
      open: (_, text) => {
        const shown = [text];
        pages.push(shown);
        return Promise.resolve({
          show: (changed, rowLinks) => {
            shown.push(changed);
            links.push(rowLinks);
          },
        });
      },
    },
    marks,
    warn,
    tell,
    panel: { runQuery: (each) => given.push(each) },
    progress,
    makeSource: () => new FakeSource(),
    now: () => clock.now,
  });
  return {
    runner,
    current,
    server,
    runs,
    pages,
    links,
    given,
    bar,
    marks,
    tell,
    warn,
    progress,
    report,
    ask,
    connection,
    clock,
    ensureOpen,
    isOpen,
  };
}

const off = { state: 'disconnected' } as const;

describe('a query with --context', () => {
  const named = request({ context: 'eks' });

  it('runs only after its context was opened', async () => {
    const { runner, ensureOpen, given, server } = setup();
    const file = fileOf(named, named);
    const runs = [
      () => runner.inPanel({ file, index: 0 }),
      () => runner.beside({ file, index: 0 }),
      () => runner.all(file),
    ];
    for (const run of runs) {
      ensureOpen.mockRejectedValueOnce(new Error('Declined.'));
      await expect(run()).rejects.toThrow('Declined.');
    }
    expect([given, server.lists]).toEqual([[], []]);
    for (const run of runs) await run();
    expect(ensureOpen).toHaveBeenLastCalledWith({ kind: 'context', id: 'eks' }, expect.anything());
    expect([given.length, server.lists.length]).toEqual([1, 3]);
  });

  it.each([
    ['all', true],
    ['beside', true],
    ['inPanel', false],
  ] as const)('can be cancelled while %s connects; clears results: %s', async (how, clears) => {
    const { runner, ensureOpen, progress, bar, pages, server } = setup();
    const file = fileOf(named);
    await runner.all(file);
    ensureOpen.mockImplementation(async (_, token) => {
      await new Promise((resolve) => token?.onCancellationRequested(resolve));
      throw cancelledFailure('Stopped.');
    });

    const run = how === 'all' ? runner.all(file) : runner[how]({ file, index: 0 });
    expect(progress.mock.lastCall?.[0]).toBe('connecting to "eks"');
    expect(pages[0]?.at(-1) === '').toBe(clears);
    bar.cancel();
    await expect(run).rejects.toThrow('Stopped.');
    expect(server.lists).toHaveLength(1);
  });

  it("keeps the file's older run from writing its results while it connects", async () => {
    const { runner, ensureOpen, pages, server } = setup(untilCancelled);
    const older = runner.all(fileOf(request()));
    await expect.poll(() => server.lists).toHaveLength(1);
    ensureOpen.mockRejectedValue(new Error('No answer.'));
    await expect(runner.all(fileOf(named))).rejects.toThrow('No answer.');
    await older;
    expect(pages[0]?.at(-1)).toBe('');
  });

  it('keeps the last results if its context is open and it cannot run', async () => {
    const { runner, isOpen, pages } = setup();
    await runner.all(fileOf(named));
    isOpen.mockReturnValue(true);
    const file = fileOf({ ...named, follow: true }, { ...named, continueOf: 0 });
    await expect(runner.beside({ file, index: 1 })).rejects.toThrow('before this query');
    expect(pages[0]?.at(-1)).toContain('complete');
  });

  it('runs in the namespace of the context that it has just opened', async () => {
    const { runner, ensureOpen, connection, current, given, server } = setup();
    const open = ensureOpen.getMockImplementation();
    ensureOpen.mockImplementation((source) => {
      connection.number += 1;
      return open!(source);
    });
    current.mockResolvedValue(fileOf(request({ context: 'eks' }, { namespace: 'shop' })));
    const file = fileOf(request({ context: 'eks' }, { namespace: 'default' }));
    await runner.inPanel({ file, index: 0 });
    await runner.beside({ file, index: 0 });
    await runner.all(file);
    const namespaces = [...given, ...server.lists].map((each) => each.query.namespace);
    expect(namespaces).toEqual(['shop', 'shop', 'shop']);
  });

  it('fails alone in Run all, instead of moving the other queries to its context', async () => {
    const { runner, ensureOpen, server, pages } = setup();
    await runner.all(fileOf(request(), named, request()));
    expect(ensureOpen).not.toHaveBeenCalled();
    expect(server.lists).toHaveLength(2);
    expect(pages[0]?.at(-1)).toContain('for the context "eks", which is not connected');
  });

  it('is headed by its context when it is refused, and loses its mark when it runs alone', async () => {
    const { runner, pages, marks } = setup();
    const file = fileOf(request(), named);
    await runner.all(file);
    expect(pages[0]?.at(-1)).toContain('limit 100 · eks\n\nNo result\n');
    marks.clear.mockClear();
    await runner.inPanel({ file, index: 1 });
    expect(marks.clear).toHaveBeenCalledWith(file);
  });

  it('is refused if it names another kubeconfig', async () => {
    const file = fileOf({ ...named, kubeconfig: 'other.yaml' });
    await expect(setup().runner.inPanel({ file, index: 0 })).rejects.toThrow(/--kubeconfig/);
  });

  it('does not run if another source took the place of its context', async () => {
    const { runner, ensureOpen, connection, given } = setup();
    ensureOpen.mockResolvedValue(connection);
    await expect(runner.inPanel({ file: fileOf(named), index: 0 })).rejects.toThrow(
      'not connected',
    );
    expect(given).toEqual([]);
  });
});

describe('a query in the panel', () => {
  it('is sent with its token, and its receipt is stored', async () => {
    const { runner, given, runs } = setup();
    const file = fileOf(request(), request({ continueOf: 0 }));
    await expect(runner.inPanel({ file, index: 1 })).rejects.toThrow(/Run "first" before/);
    await runner.inPanel({ file, index: 0 });
    expect(given[0]).toMatchObject({ query, follow: false });
    given[0]?.onEnd({ total: { ...total, continue: 'eyJ2' } });
    expect(runs.of(alone(request()))).toMatchObject({
      at: 42,
      connectionName: 'prod',
      total: { continue: 'eyJ2' },
    });
    await runner.inPanel({ file, index: 1 });
    expect(given[1]?.query.continueToken).toBe('eyJ2');
  });

  it('does not continue from a run on another connection', async () => {
    const { runner, given, connection } = setup();
    const file = fileOf(request(), request({ continueOf: 0 }));
    await runner.inPanel({ file, index: 0 });
    given[0]?.onEnd({ total: { ...total, continue: 'eyJ2' } });
    connection.number = 8;
    given[0]?.onEnd({ total: { ...total, continue: 'eyJ2' } });
    for (const run of [runner.inPanel.bind(runner), runner.beside.bind(runner)]) {
      await expect(run({ file, index: 1 })).rejects.toThrow(/ran on another connection/);
    }
    expect(given).toHaveLength(1);
  });

  it('reads to the end if the command or the query asks for it', async () => {
    const { runner, given } = setup();
    const file = fileOf(request(), request({ follow: true }));
    await runner.inPanel({ file, index: 0 }, true);
    await runner.inPanel({ file, index: 1 });
    expect(given.map(({ follow }) => follow)).toEqual([true, true]);
  });

  it('is not run without a connection', async () => {
    const { runner, given, ask, server } = setup(undefined, off);
    const file = fileOf(request());
    await runner.inPanel({ file, index: 0 });
    await runner.beside({ file, index: 0 });
    await runner.all(file);
    expect(ask).toHaveBeenCalledTimes(3);
    expect([given, server.asked]).toEqual([[], []]);
  });
});

it.each([1, 2, 3])(
  'gives each page its own token while the file is edited (seed %i)',
  async (seed) => {
    const below = seededRandom(seed);
    const { runner, given } = setup();

    // Pages are numbered from 1, and 0 is an unrelated query. Only the first page is ever edited.
    const lines = [0, 1, 2, 3, 4];
    let limit = 2;
    const ran = new Set<string>();
    const requestOf = (page: number) => {
      if (page === 0) return request({}, { resource: 'nodes' });
      if (page === 1) return request({}, { limit: String(limit) });
      return request({ continueOf: lines.indexOf(page - 1) });
    };

    for (let step = 0; step < 120; step++) {
      const edit = below(12);
      if (edit < 2) lines.splice(below(lines.length), 0, 0);
      else if (edit < 4 && lines.includes(0)) lines.splice(lines.indexOf(0), 1);
      else if (edit === 4) limit += 1;

      const page = 1 + below(4);
      const run = runner.inPanel({
        file: fileOf(...lines.map(requestOf)),
        index: lines.indexOf(page),
      });
      const tokenAfter = (number: number): string => (number === 0 ? '' : `${limit}/${number}`);
      const mayRun = page === 1 || ran.has(tokenAfter(page - 1));
      const sent = await run.then(
        () => given.at(-1)?.query.continueToken,
        () => 'refused',
      );
      expect(sent).toBe(mayRun ? tokenAfter(page - 1) : 'refused');
      if (!mayRun) continue;

      given.at(-1)?.onEnd({ total: { ...total, continue: tokenAfter(page) } });
      ran.add(tokenAfter(page));
    }
    expect([...ran].some((token) => token.endsWith('/4'))).toBe(true);
  },
);

describe('a query with results beside', () => {
  it('writes its rows and its receipt, and keeps it for the lens', async () => {
    const { runner, server, runs, pages, marks, progress, report } = setup();
    const file = fileOf(request({ follow: true }));
    await runner.beside({ file, index: 0 });
    expect(server.lists).toMatchObject([{ query, follow: true }]);
    const [page] = pages;
    expect(page?.[0]).toBe('');
    expect(page?.[1]).toContain('0 rows · running');
    expect(page?.[2]).toContain('2 rows · running');
    expect(page?.at(-1)).toMatch(
      /^### first · pods -l app=nginx limit 100 \(all pages\) · prod\n\nNAMESPACE.*\n\n2 rows · complete\n2 fetched/s,
    );
    expect(runs.of(alone(request({ follow: true })))).toEqual({
      at: 1042,
      connection: 7,
      connectionName: 'prod',
      total,
    });
    expect(progress.mock.calls[0]?.[0]).toBe('pods -l app=nginx limit 100');
    expect(report).toHaveBeenCalledWith('2 rows · 0 requests');
    expect([marks.clear.mock.calls.length, marks.mark.mock.calls.length]).toEqual([1, 0]);
  });

  it('shows a failure in its results, its code lens and a diagnostic', async () => {
    const failure = { code: 'etcd', sentence: 'etcd does not answer.' } as const;
    const refusing = setup(() => {
      throw new FailureError(failure);
    });
    const failing = setup(() => done({ failure }));
    for (const { runner, pages, runs, marks } of [refusing, failing]) {
      const file = fileOf(request());
      await runner.beside({ file, index: 0 });
      expect(pages[0]?.at(-1)).toContain('\netcd does not answer.\n');
      expect(runs.of(alone(request()))).toMatchObject({ at: 1042, failure });
      expect(marks.mark.mock.calls).toEqual([[{ file, index: 0 }, failure]]);
    }
    expect(refusing.runs.of(alone(request()))?.total).toBeUndefined();
    expect(failing.runs.of(alone(request()))?.total).toBe(total);
  });

  it('opens nothing when it cannot be run', async () => {
    const { runner, pages } = setup();
    const file = fileOf(request(), request({ continueOf: 0 }), null);
    await expect(runner.beside({ file, index: 1 })).rejects.toThrow(/before this query/);
    await expect(runner.beside({ file, index: 2 })).rejects.toThrow(/Fix the errors/);
    expect(pages).toEqual([]);
  });

  it('cancels the etcd call from the progress bar, on a newer run and on dispose', async () => {
    for (const stop of ['bar', 'newer', 'dispose'] as const) {
      const started = setup((params, token) =>
        started.server.lists.length === 1 ? untilCancelled(params, token) : done(),
      );
      const { runner, server, bar, runs, marks, pages } = started;
      const file = fileOf(request());
      const first = runner.beside({ file, index: 0 });
      await expect.poll(() => server.lists).toHaveLength(1);
      if (stop === 'bar') bar.cancel();
      if (stop === 'dispose') runner.dispose();
      const newer = stop === 'newer' ? runner.beside({ file, index: 0 }) : undefined;
      await Promise.all([first, newer]);
      expect(marks.mark).not.toHaveBeenCalled();
      const stopped = runs.of(alone(request()))?.failure?.code;
      expect(stopped).toBe(stop === 'newer' ? undefined : 'cancelled');
      // Late output of the older run must not overwrite the newer run.
      expect(pages[0]?.at(-1)?.includes('Stopped.')).toBe(stop !== 'newer');
    }
  });
});

describe('all queries of a file', () => {
  const file = fileOf(
    request(),
    request({ continueOf: 0 }),
    request({ continueOf: 1 }),
    request({}, { resource: 'nodes' }),
  );

  it('do not call a list done that has missed a kind', async () => {
    const gaps = [{ why: 'forbidden', kinds: ['secrets'], groups: [] }] as const;
    const kinds = { searched: 2, gaps, computed: [], clusterScoped: 0 };
    const served = { ...total, servedBy: 'apiServer', bytes: 9, continue: '', kinds } as const;
    const { runner, pages } = setup(() => done({ total: served }));
    await runner.all(fileOf(request({}, { resource: '/registry/' })));
    expect(pages[0]?.at(-1)).toContain('Not every kind was searched, so not compared:\n  line');
    expect(pages[0]?.at(-1)).toMatch(/\/registry\/ +incomplete/);
  });

  it('run in order, each with the token from this run', async () => {
    const { runner, server, pages, runs, progress } = setup(({ query: { continueToken } }) =>
      withToken(continueToken === '' ? 'one' : 'two'),
    );
    // The token of an earlier run must not be used.
    runs.put(alone(request()), { at: 1, connection: 7, total: { ...total, continue: 'old' } });
    await runner.all(file);
    expect(server.lists.map(({ query: { continueToken } }) => continueToken)).toEqual(
      ['', 'one', 'two', ''], // prettier-ignore
    );
    expect(pages).toHaveLength(1);
    const titles = pages[0]
      ?.at(-1)
      ?.split('\n')
      .filter((line) => line.startsWith('###'));
    expect(titles).toEqual([
      '### first · pods -l app=nginx limit 100 · prod',
      '### Query 2 · pods -l app=nginx limit 100 · prod',
      '### Query 3 · pods -l app=nginx limit 100 · prod',
      '### Query 4 · nodes -l app=nginx limit 100 · prod',
    ]);
    expect(progress.mock.calls[0]?.[0]).toBe('q.etcdlist');
  });

  it('send no token to a different connection', async () => {
    const started = setup(() => {
      started.connection.number = 8;
      return withToken('of seven');
    });
    const { runner, server, marks, runs, pages } = started;
    await runner.all(file);
    expect(server.lists.map((each) => each.handle.number)).toEqual([7, 7]);
    expect(marks.mark.mock.calls).toMatchObject([[{ index: 1 }, { code: 'badRequest' }]]);
    expect(pages[0]?.at(-1)).toContain('The connection changed');
    // The run keeps the connection that it started on, not the one at its end.
    expect(runs.of(alone(request()))?.connection).toBe(7);
  });

  it('stop if the connection changes between two of them', async () => {
    const { runner, server, connection, tell, pages } = setup(() => {
      Object.assign(connection, { name: 'staging', number: 8 });
      return done();
    });
    await runner.all(fileOf(request(), request(), request()));
    expect(server.lists).toHaveLength(2);
    expect(tell.mock.calls[0]?.[0].sentence).toContain('Query 2: The connection changed');
    expect(pages[0]?.at(-1)).not.toContain('staging');
  });

  it('share one row limit, and throttle updates of the document', async () => {
    const { runner, pages, clock, server } = setup();
    server.answers['etcdList/check'] = () => ({ problems: [], unlimited: false });
    const many = Array.from({ length: MAX_ROWS - 1 }, () => row('a'));
    const lists = server.answers['etcdList/list'];
    server.answers['etcdList/list'] = (...given) => {
      const { listId } = given[0] as ListParams;
      server.listEvents.fire([{ listId, seq: 0, body: { kind: 'rows', rows: many } }]);
      return lists?.(...given);
    };
    await runner.all(fileOf(request(), request({}, { limit: '5' })));
    expect(clock.now).toBe(42);
    const [page] = pages;
    // The empty document, the first update, and the final text.
    expect(page).toHaveLength(3);
    expect(
      page
        ?.at(-1)
        ?.split('\n')
        .filter((line) => line.startsWith('web ')),
    ).toHaveLength(MAX_ROWS);
    expect(page?.at(-1)).toContain('10,001 rows · complete · only the first 10,000 shown; ');
    expect(page?.at(-1)).toContain('10,001 rows · complete · none shown; ');
  });

  it('skip queries with nothing left to fetch', async () => {
    const { runner, server, pages, marks } = setup();
    await runner.all(file);
    expect(server.lists.map(({ query: { resource } }) => resource)).toEqual(['pods', 'nodes']);
    const text = pages[0]?.at(-1);
    expect(text).toContain('Nothing to fetch: "first" already returned all results.');
    expect(text).toContain('Nothing to fetch: query 2 already returned all results.');
    expect(marks.mark).not.toHaveBeenCalled();
  });

  it.each([
    [{ code: 'etcd', status: 403 }, 2],
    [{ code: 'etcd', status: 404 }, 2],
    [{ code: 'badRequest', status: 400 }, 2],
    [{ code: 'expired', status: 410 }, 2],
    [{ code: 'badRequest' }, 2],
    [{ code: 'notFound' }, 2],
    [{ code: 'badRequest', status: 422 }, 1],
    [{ code: 'badRequest', mustConnectAgain: true }, 1],
    [{ code: 'etcd', status: 401 }, 1],
    [{ code: 'timeout', status: 429 }, 1],
    [{ code: 'timeout' }, 1],
    [{ code: 'etcd' }, 1],
  ] as const)('after %j, send %i of 2 lists', async (kind, count) => {
    const failure = { ...kind, sentence: 'No.' };
    const { runner, server, marks, tell } = setup(() => done({ failure }));
    await runner.all(fileOf(request(), request()));
    expect(server.lists).toHaveLength(count);
    expect(marks.mark).toHaveBeenCalledTimes(count);
    expect(tell).toHaveBeenCalledTimes(count === 1 ? 1 : 0);
  });

  it('differ from one query alone, whose refusal gets a notification', async () => {
    const failure = { code: 'etcd', status: 403, sentence: 'No.' } as const;
    const { runner, tell } = setup(() => done({ failure }));
    await runner.beside({ file, index: 0 });
    expect(tell.mock.calls).toMatchObject([[{ sentence: 'first: No.' }]]);
  });

  it('end at a replaced snapshot, and name its file for the button', async () => {
    const failure = { code: 'badRequest', sentence: 'No.', replacedSnapshot: '/a.db' } as const;
    const { runner, server, tell } = setup(() => done({ failure }));
    await runner.all(fileOf(request(), request()));
    expect(server.lists).toHaveLength(1);
    expect(tell.mock.calls).toMatchObject([[{ replacedSnapshot: '/a.db' }]]);
  });

  it('do not run if they need the token of a failed query', async () => {
    const failure = { code: 'etcd', status: 403, sentence: 'No.' } as const;
    const { runner, server, pages } = setup(() => done({ failure }));
    await runner.all(file);
    expect(server.lists.map(({ query: { resource } }) => resource)).toEqual(['pods', 'nodes']);
    const text = pages[0]?.at(-1);
    expect(text).toContain('Failed, so not compared: lines 2, 11\n');
    expect(text).toContain('Not run, so not compared: lines 5, 8\n');
    expect(text).toContain('Not run: it needs the token of query 2, which has no result.');
  });

  it.each([
    ['go on after a line with an error', {}, 2],
    ['stop at a line that changes the target', { changesTarget: true }, 1],
  ] as const)('%s, and say why', async (_, extra, count) => {
    const { runner, server, marks, pages } = setup();
    const written = fileOf(request(), null, request());
    const queries = written.queries.map((each) =>
      each.request ? each : { ...each, problem: 'Not this.', ...extra },
    );
    await runner.all({ ...written, queries });
    expect(server.lists).toHaveLength(count);
    expect(marks.mark).not.toHaveBeenCalled();
    const text = pages[0]?.at(-1) ?? '';
    expect(text).toContain('### Query 2 · prod\n\nNo result\nNot this.');
    expect(text.includes('The run ended at line 5:\n  Not this.\n')).toBe(count === 1);
  });

  it('stop below a list whose line ends with a switch, but run that query by itself', async () => {
    const { runner, server, pages } = setup();
    const written = fileOf(request(), request(), request());
    const queries = written.queries.map((each, index) =>
      index === 0 ? each : { ...each, stopReason: 'Not here.' },
    );
    const file = { ...written, queries };
    await runner.all(file);
    expect(server.lists).toHaveLength(1);
    expect(pages[0]?.at(-1)).toContain('The run ended at line 5:\n  Not here.\n');

    await runner.beside({ file, index: 1 });
    expect(server.lists).toHaveLength(2);
    expect(pages[1]?.at(-1)).toContain('Warning: A command above this query switches');
  });

  it('warn only below a switch, in the results and for the panel', async () => {
    const { runner, pages, warn } = setup();
    const written = fileOf(request(), null, request());
    const queries = written.queries.map((each) =>
      each.request ? each : { ...each, changesTarget: true as const },
    );
    const file = { ...written, queries };
    await runner.beside({ file, index: 0 });
    await runner.inPanel({ file, index: 0 });
    expect(pages[0]?.at(-1)).not.toContain('Warning');
    expect(warn).not.toHaveBeenCalled();

    await runner.beside({ file, index: 2 });
    await runner.inPanel({ file, index: 2 });
    expect(pages[1]?.at(-1)).toMatch(/\nWarning: .* so the query uses prod\.\n/);
    expect(warn).toHaveBeenCalledWith(expect.stringContaining('so the query uses prod.'));
  });

  it("show the editor's warning about a flag above the rows", async () => {
    const { runner, pages } = setup();
    const written = fileOf(request());
    const queries = written.queries.map((each) => ({ ...each, warnings: ['--as has no effect.'] }));
    await runner.all({ ...written, queries });
    expect(pages[0]?.at(-1)).toMatch(/### .*\nWarning: --as has no effect\.\n/);
  });

  it('name the queries that did not run, in the results and in a notification', async () => {
    const failure = { code: 'timeout', sentence: 'No.' } as const;
    const { runner, tell, pages } = setup(() => done({ failure }));
    const written = fileOf(request(), request(), request());
    const queries = written.queries.map((each, index) =>
      index === 1 ? { ...each, label: 'prefix' } : each,
    );
    await runner.all({ ...written, queries });
    expect(tell.mock.calls).toMatchObject([
      [{ sentence: 'first: No. The 2 queries after it were not run, starting with prefix.' }],
    ]);
    expect(pages[0]?.at(-1)).toMatch(
      /No\.\n[^]*\nThe 2 queries after it were not run, starting with prefix\.\n$/,
    );
  });

  it('use their labels as titles, and show no notification on success', async () => {
    const { runner, tell, pages } = setup();
    const written = fileOf(request(), request());
    const queries = written.queries.map((each) => ({ ...each, label: 'The rest' }));
    await runner.all({ ...written, queries });
    expect(pages[0]?.at(-1)).toMatch(/\n### The rest · /);
    expect(pages[0]?.at(-1)).not.toContain('not run');
    expect(tell).not.toHaveBeenCalled();
  });

  it('name the query that waits, although it began just after the last write', async () => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const { runner, server, pages, bar } = setup();
    // Unlike the usual check, this one takes no time.
    server.answers['etcdList/check'] = () => ({ problems: [], unlimited: false });
    const list = server.answers['etcdList/list'];
    server.answers['etcdList/list'] = (...given) => {
      server.answers['etcdList/list'] = untilCancelled;
      return list?.(...given);
    };

    const run = runner.all(fileOf(request(), request()));
    await vi.advanceTimersByTimeAsync(99);
    expect(pages[0]?.at(-1)).toMatch(/^Running query 1 of 2…/);
    await vi.advanceTimersByTimeAsync(1);
    expect(pages[0]?.at(-1)).toMatch(/^Running query 2 of 2…/);

    bar.cancel();
    await run;
    expect(vi.getTimerCount()).toBe(0);
  });

  it('report the progress of rows that arrive between two writes', async () => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const { runner, server, report, bar } = setup();
    server.answers['etcdList/check'] = () => ({ problems: [], unlimited: false });
    server.answers['etcdList/list'] = (...given) => {
      const { listId } = given[0] as ListParams;
      server.listEvents.fire([{ listId, seq: 0, body: rows[0]! }]);
      return untilCancelled(...given);
    };

    const run = runner.all(fileOf(request(), request()));
    await vi.advanceTimersByTimeAsync(100);
    expect(report).toHaveBeenLastCalledWith('query 1 · 2 rows · 0 requests');

    bar.cancel();
    await run;
  });

  it('count the rows that a search kept, and not those that the server sent', async () => {
    const searched = { ...total, servedBy: 'apiServer', bytes: 0, sent: 22, returned: 0 } as const;
    const { runner, pages } = setup(() => done({ total: searched }));
    await runner.all(fileOf(request(), request()));
    expect(pages[0]?.at(-1)).toMatch(/^ +2 {2}pods .* 0 +0 B {2}first$/m);
  });

  it('begin with a table of their costs, which one query alone does not get', async () => {
    const served = { ...total, servedBy: 'apiServer', bytes: 0, returned: 2 } as const;
    const { runner, server, pages, links, runs } = setup(() => done({ total: served }));
    const etcdCost = { lists: [], plan: servedPlan(exactLane({ keys: 0, scanned: 240 })) };
    server.answers['etcdList/etcdCost'] = () => etcdCost;
    await runner.all(fileOf(request(), request({ continueOf: 0 }), null, request()));
    expect(pages[0]?.[1]).toMatch(/^Running query 1 of 4…\n[^]* running /);
    expect(pages[0]?.at(-1)?.split('\n', 12)).toEqual([
      'For Kubernetes 1.34, assuming default settings:',
      'Most objects scanned:',
      '  line 2, pods, 240',
      '  tied with line 11',
      'Not run, so not compared: line 8',
      'Skipped, so not compared: line 5',
      '',
      'LINE  RESOURCE  STATE    KEYS  SCANNED          ROWS   BYTES  QUERY',
      '   2  pods      done        0      240  ░░░░░░     2  4.6 kB  first',
      '   5  pods      skipped     –        –             –       –  Query 2',
      '   8  –         not run     –        –             –       –  Query 3',
      '  11  pods      done        0      240  ░░░░░░     2  4.6 kB  Query 4',
    ]);
    expect(links.at(-1)).toEqual([
      { row: 2, explains: { uri, version: file.version, index: 0 } },
      ...[2, 5, 8, 11].map((line, i) => ({ row: 8 + i, shows: { uri, line } })),
    ]);
    expect(runs.of(alone(request()))?.etcdCost).toEqual(etcdCost);
    expect(server.lists).toMatchObject([{ cells: true }, { cells: true }]);
    await runner.beside({ file, index: 0 });
    expect(pages[1]?.at(-1)).toMatch(/^### first/);
  });

  it('break a long line above the table, so that it is in view beside the file', async () => {
    const { runner, server, pages } = setup(() => done());
    const plan = servedPlan(exactLane({ keys: 1_234_567 }));
    server.answers['etcdList/etcdCost'] = () => ({ lists: [], plan });
    await runner.all(fileOf(request(), null));
    const [leading = ''] = pages[0]?.at(-1)?.split('\n\n') ?? [];
    expect(leading).toContain('1,234,567 keys read');
    expect(leading.split('\n').filter((line) => line.length > 48)).toEqual([]);
  });

  it('stop when cancelled', async () => {
    const { runner, server, bar, marks, tell, pages } = setup((params, token) => {
      bar.cancel();
      return untilCancelled(params, token);
    });
    await runner.all(file);
    expect(server.lists).toHaveLength(1);
    expect(pages[0]?.at(-1)).toContain(
      'The 3 queries after it were not run, starting with Query 2.',
    );
    expect(pages[0]?.at(-1)).toMatch(/^ +2 +pods +stopped .* first$/m);
    expect(tell).not.toHaveBeenCalled();
    expect(marks.mark).not.toHaveBeenCalled();
  });
});
