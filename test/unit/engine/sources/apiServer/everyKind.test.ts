/** The requests of a list of every kind: how many run at once, what they hold, and how they end. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it, vi } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { systemClock } from '#common/time/clock';
import type { ListEngine } from '#engine/lists/prepare';
import { plainRequest, type ListRequest } from '#engine/lists/request';
import { runList } from '#engine/lists/run';
import { ApiServerSource } from '#engine/sources/apiServer/apiServerSource';
import {
  ClusterError,
  NeedsAcceptError,
  StatusError,
} from '#engine/sources/apiServer/client/errors';
import type { GetOptions } from '#engine/sources/apiServer/client/kubectl';
import type { ServedPage } from '#protocol/costs/served';
import { waitFor } from '#test/waitFor';

const MB = 'x'.repeat(1_000_000);
const WIDGETS = Array.from({ length: 30 }, (_, i) => `w${10 + i}`);
const resource = (name: string) => ({ name, kind: name.toUpperCase(), namespaced: true });
const DISCOVERY: Record<string, object> = {
  '/apis': {
    groups: [{ name: 'a.example.com', versions: [{ groupVersion: 'a.example.com/v1' }] }],
  },
  '/api/v1': { resources: ['endpoints', 'podtemplates', 'secrets'].map(resource) },
  '/apis/a.example.com/v1': { resources: WIDGETS.map(resource) },
};

/** May wait or throw. Gives the megabytes of the kind's one object. */
type Answer = (kind: string, options: GetOptions) => unknown;

const untilAborted = ({ signal }: GetOptions): Promise<void> =>
  new Promise((_, reject) => {
    signal?.throwIfAborted();
    signal?.addEventListener('abort', () => reject(signal.reason as Error));
  });

function server(answer: Answer = () => undefined, discovery = DISCOVERY) {
  const asked: string[] = [];
  const discovered: string[] = [];
  const keys: Uint8Array[] = [];
  const open = new Set<string>();
  const silences = new Map<string, number | undefined>();
  let mostOpen = 0;
  async function* get(url: string, options: GetOptions = {}): AsyncGenerator<string> {
    const path = url.split('?')[0]!;
    if (!path.includes('/namespaces/')) {
      silences.set(path, options.silenceMs);
      discovered.push(path);
      if (!(path in discovery)) throw new ClusterError('discovery is down');
      yield JSON.stringify(discovery[path]);
      return;
    }

    const kind = path.split('/').at(-1)!;
    asked.push(kind);
    mostOpen = Math.max(mostOpen, open.add(kind).size);
    try {
      await nextTurn();
      const megabytes = Number((await answer(kind, options)) ?? 0);
      yield `{"kind":"AList","items":[{"metadata":{"name":"${kind}","namespace":"shop"},"note":"`;
      for (let i = 0; i < megabytes; i++) yield MB;
      yield '"}]}';
    } finally {
      open.delete(kind);
    }
  }

  const source = new ApiServerSource({ get, close: () => undefined }, systemClock, Infinity);
  const stop = new AbortController();
  const { signal } = stop;
  const reports: (ServedPage & { done: boolean })[] = [];
  const prepare = (more: Partial<ListRequest> = {}) =>
    source.prepare(
      { ...plainRequest('/registry/', 'shop', 0n), ...more },
      { signal, notice: () => undefined },
    );

  async function list(more: Partial<ListRequest> = {}, onRows = () => Promise.resolve()) {
    const prepared = await prepare(more);
    const opened = await source.open(prepared, {
      signal,
      engine: {} as ListEngine,
      metadataOnly: true,
      onServedPage: (page, done) => reports.push({ ...page, done }),
    });
    const names: string[] = [];
    const ignore = () => undefined;
    const { last, error } = await runList(
      prepared,
      {
        rows: (items) => {
          names.push(...items.map(({ object }) => object.object!.metadata.name));
          keys.push(...items.map(({ key }) => key));
          return onRows();
        },
        request: ignore,
        notice: ignore,
        page: () => Promise.resolve(),
      },
      { ...opened, signal },
    );
    return { names, error, gaps: last?.kinds?.gaps };
  }

  return {
    source,
    discovered,
    keys,
    prepare,
    list,
    stop,
    asked,
    open,
    silences,
    reports,
    mostOpen: () => mostOpen,
  };
}

const ALL = [...WIDGETS, 'podtemplates', 'secrets', 'endpoints'];

it('runs eight requests at a time, and reports how many kinds are done', async () => {
  const { list, mostOpen, reports, asked } = server();
  expect(await list()).toEqual({ names: ALL, gaps: [] });
  expect([mostOpen(), asked.length]).toEqual([8, 33]);
  expect(reports.map(({ kinds }) => kinds?.done)).toEqual([...ALL.keys(), 33]);
  expect(reports.filter(({ done }) => done)).toMatchObject([{ n: 36, rows: 33 }]);
  expect(reports.at(-1)?.form, 'the server sent whole objects').toBeUndefined();
});

it('checks the kubeconfig for the discovery, and not for each kind', async () => {
  const { source, list, discovered } = server();
  const checkCredentials = vi.fn(() => Promise.resolve());
  Object.assign(source.client, { checkCredentials });
  await list();
  expect(checkCredentials).toHaveBeenCalledTimes(discovered.length);
});

it('goes on asking while one kind is slow', async () => {
  const { list, asked } = server(async (kind) => {
    if (kind === 'w10') await waitFor(() => asked.length === ALL.length, { intervalMs: 1 });
  });
  expect((await list()).names).toEqual(ALL);
});

it('starts no request while it holds much for later kinds, and keeps the replies that have begun', async () => {
  let askedBeforeFirstEnded = 0;
  const { list, asked, open } = server(async (kind) => {
    if (kind !== 'w10') return kind < 'w18' && kind > 'w' ? 5 : 0;

    await waitFor(() => asked.length > 1 && open.size === 1, { intervalMs: 1 });
    askedBeforeFirstEnded = asked.length;
    return 20;
  });
  expect((await list()).names).toEqual(ALL);
  expect(askedBeforeFirstEnded).toBeLessThan(12);
  expect(asked).toHaveLength(ALL.length);
});

it('ends all requests at a stop, and begins no other', async () => {
  const { list, stop, open, asked } = server((_, options) => untilAborted(options));
  const listed = list();
  await waitFor(() => open.size === 8, { intervalMs: 1 });
  stop.abort(new ClusterError('stopped'));
  expect((await listed).error?.message).toBe('stopped');
  await waitFor(() => open.size === 0, { intervalMs: 1 });
  const count = asked.length;
  await nextTurn();
  expect([asked.length, count < ALL.length]).toEqual([count, true]);
});

it.each([
  ['the limit is reached', { limit: 1n }, undefined],
  ['the reader of the rows fails', {}, () => Promise.reject(new Error('closed'))],
])('ends all requests when %s', async (_, request, onRows) => {
  const { list, open, asked } = server((kind, options) =>
    ['w10', 'w11'].includes(kind) ? undefined : untilAborted(options),
  );
  expect((await list(request, onRows)).names).toEqual(['w10']);
  await waitFor(() => open.size === 0, { intervalMs: 1 });
  expect(asked.length).toBeLessThan(12);
});

const silence = (): never => {
  throw new ClusterError('no answer', { kind: 'timeout' });
};

it("skips the rest of a silent group that is not Kubernetes' own", async () => {
  const { list, asked } = server((kind) => {
    if (kind.startsWith('w')) silence();
  });
  const { names, gaps } = await list();
  const kinds = WIDGETS.map((name) => `${name}.a.example.com`);
  expect(gaps).toEqual([{ why: 'noAnswer', kinds, groups: [] }]);
  expect(names).toEqual(['podtemplates', 'secrets', 'endpoints']);
  expect(asked.length).toBeLessThan(16);
});

it.each([
  [false, ['/apis/a.example.com/v1', ...WIDGETS]],
  [true, []],
])(
  "gives 10 s only to groups that are not Kubernetes' own (the user has a timeout: %s)",
  async (hasUsersTimeout, hurried) => {
    const groups = ['a.example.com', 'networking.k8s.io'].map((name) => ({
      name,
      versions: [{ groupVersion: `${name}/v1` }],
    }));
    const { source, list, silences } = server(
      (kind, { silenceMs }) => void silences.set(kind, silenceMs),
      {
        ...DISCOVERY,
        '/apis': { groups },
        '/apis/networking.k8s.io/v1': { resources: [resource('ingresses')] },
      },
    );
    Object.assign(source.client, { hasUsersTimeout });
    expect((await list()).names).toContain('ingresses');
    const limited = [...silences].filter(([, ms]) => ms !== undefined);
    expect(limited.sort()).toEqual(hurried.map((name) => [name, 10_000]));
  },
);

describe('after eight failures in a row', () => {
  const status = (code: number, upstream: string, reason = ''): StatusError =>
    new StatusError('refused', { status: code, reason, upstream, continueToken: '' });
  const withCore = (...names: string[]) => ({
    ...DISCOVERY,
    '/api/v1': { resources: names.map(resource) },
  });
  const CORE = withCore('pods', 'podtemplates', 'secrets');
  const times = (asked: string[], kind: string) => asked.filter((each) => each === kind).length;

  it.each([
    [() => status(429, 'try later'), '429 Too Many Requests: try later'],
    [() => status(500, 'Internal Server Error'), '500 Internal Server Error'],
    [
      (kind: string) => new ClusterError(`cannot read /api/v1/${kind}: closed`),
      'cannot read it: closed',
    ],
  ])('stops if a kind that has answered now fails too (%#)', async (fault, message) => {
    const { list, asked } = server((kind) => {
      if (asked.length > 1) throw fault(kind);
    }, CORE);
    const { names, gaps } = await list();
    expect(gaps).toMatchObject([
      { why: 'failed', message },
      { why: 'notTried', message },
    ]);
    expect([names, times(asked, 'pods')]).toEqual([['pods'], 2]);
    expect(gaps!.flatMap(({ kinds }) => kinds)).toHaveLength(32);
    expect(asked.length).toBeLessThan(18);
  });

  it('stops if the server has never answered a list', async () => {
    const { list, asked } = server(() => Promise.reject(status(503, '')), CORE);
    expect((await list()).gaps?.at(-1)).toMatchObject({
      why: 'notTried',
      message: '503 Service Unavailable',
    });
    expect(asked.length).toBeLessThan(18);
    expect(asked, 'the Namespace is not read').not.toContain('shop');
  });

  it('fails as a whole if the check finds that the login has ended', async () => {
    const { list, asked } = server(() => {
      if (asked.length > 1) throw status(401, '');
    }, withCore('pods'));
    expect((await list()).error).toMatchObject({ status: 401 });
  });

  it('goes on if a built-in kind answers, and checks again later', async () => {
    const { list, asked } = server((kind) => {
      if (kind.startsWith('w')) throw status(500, 'the webhook is down');
    }, CORE);
    const { names, gaps } = await list();
    expect(names).toEqual(['pods', 'podtemplates', 'secrets']);
    expect(gaps).toMatchObject([{ why: 'failed', kinds: { length: 30 } }]);
    expect(times(asked, 'pods')).toBeOneOf([3, 4]);
  });

  it('does not judge the server by Secrets or a custom kind', async () => {
    const { list, asked } = server((kind) => {
      if (kind !== 'w10') throw status(500, '');
    }, withCore('secrets'));
    expect((await list()).gaps).toMatchObject([{ why: 'failed' }]);
    expect(asked).toHaveLength(31);
  });

  it.each<[string, (kind: string) => StatusError | undefined]>([
    ['403', () => status(403, '', 'Forbidden')],
    ['failures between answers', (kind) => (/[02468]$/.test(kind) ? status(500, '') : undefined)],
  ])('sends no check for %s', async (_, fault) => {
    const { list, asked } = server((kind) => {
      const error = kind.startsWith('w') && fault(kind);
      if (error) throw error;
    }, CORE);
    await list();
    expect(asked).toHaveLength(33);
  });
});

it('asks for each kind of the core group, although one was silent', async () => {
  const core = { '/apis': { groups: [] }, '/api/v1': DISCOVERY['/apis/a.example.com/v1']! };
  const { list } = server((kind) => (kind === 'w10' ? silence() : 0), core);
  expect((await list()).names).toEqual(WIDGETS.slice(1));
});

it('asks for each kind of a group, although one has failed', async () => {
  const { list } = server((kind) => {
    if (kind === 'w10') throw new ClusterError('broken');
  });
  expect((await list()).names).toEqual(ALL.slice(1));
});

it('leaves Secrets out if only kubectl can ask, which would fetch their values', async () => {
  const { list } = server((_, { needsAccept }) => {
    if (needsAccept) throw new NeedsAcceptError('kubectl');
  });
  expect((await list()).gaps).toEqual([{ why: 'throughKubectl', kinds: ['secrets'], groups: [] }]);
});

it.each([
  new ClusterError('the login took too long', { kind: 'timeout', duringLogin: true }),
  new ClusterError('the kubeconfig has changed', { kind: 'config' }),
  new TypeError('a fault of ours'),
])('fails as a whole if %s', async (error) => {
  expect((await server(() => Promise.reject(error)).list()).error).toBe(error);
});

it('opens each row by its key, with the discovery of only its group', async () => {
  const discovery = {
    ...DISCOVERY,
    '/apis/a.example.com': { versions: [{ groupVersion: 'a.example.com/v1' }] },
    '/api/v1': { resources: ['endpoints', 'novelties'].map(resource) },
  };
  const { source, stop, list, keys, asked, discovered } = server(undefined, discovery);
  await list();
  const open = (key: Uint8Array) =>
    source.readObject({ resource: '/registry/', key, revision: 1n }, stop.signal);
  discovered.length = asked.length = 0;
  await open(keys[0]!);
  await open(keys.at(-1)!);
  expect(discovered).not.toContain('/apis');
  await open(keys.at(-2)!);
  expect(asked).toEqual(['w10', 'endpoints', 'novelties']);
  await expect(open(utf8('/elsewhere'))).rejects.toThrow('noResource');
});

it('does not bound the kind whose turn has come', async () => {
  const { list, asked, reports } = server(async (kind) => {
    if (kind !== 'w11') return 0;

    await waitFor(() => reports.length > 1, { intervalMs: 1 });
    return 17;
  });
  expect((await list()).names).toEqual(ALL);
  expect(asked).toHaveLength(ALL.length);
});

it('refuses what the kinds cannot share, in every front end', async () => {
  const { source, prepare, stop } = server();
  await expect(prepare({ resourceVersion: '5' })).rejects.toThrow('a revision of its own');
  const watch = source.watch(await prepare(), { signal: stop.signal, afterRevision: 0n });
  await expect(watch.next()).rejects.toThrow('to watch, name a resource');
  const sample = source.open(await prepare(), { signal: stop.signal, precedesList: true });
  await expect(sample).rejects.toThrow('no etcd prefixes');
  const scope = { resource: '/registry/', namespace: '' };
  const usage = source.measureUsage({ scope, signal: stop.signal } as never);
  await expect(usage).rejects.toThrow('no etcd prefixes');
});
