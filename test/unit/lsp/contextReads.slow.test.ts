/** What the editor lists on a context for selectors and tokens. */
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { CodeLens, Hover } from 'vscode-languageserver/node';
import type { SelectorField } from '#protocol/queries/check';
import { HANG_UP, startFakeCluster, type KubeJson } from '#test/apiServer/fakeCluster';
import { query, useServer, type StartOptions } from '#test/processes/lspClient';
import { waitFor } from '#test/waitFor';
import { startCommand } from '../../fault/sweep/command';

const server = useServer();
afterEach(() => vi.unstubAllEnvs());

const many = (kind: string, length: number, apiVersion = 'v1'): KubeJson[] =>
  Array.from({ length }, (_, i) => ({
    apiVersion,
    kind,
    metadata: { name: `a${100 + i}`, namespace: 'default', labels: { app: 'cart' } },
  }));

const OBJECTS = ['Pod', 'Event', 'Secret'].flatMap((kind) => many(kind, 3));

async function connect(
  objects = OBJECTS,
  failures: Record<string, number> = {},
  options: StartOptions = {},
) {
  const { kubeconfig, lists, requests } = await startFakeCluster(
    objects,
    failures,
    ({ pathname }) => (pathname === '/version' ? [200, { gitVersion: 'v1.34.3' }] : undefined),
  );
  vi.stubEnv('KUBECONFIG', kubeconfig);
  const client = await server.start(options);
  await client.request('etcdList/connectContext', { context: 'prod' });
  let documents = 0;
  /** Opens a query, and returns its lenses and the hover near its end. */
  const look = async (text: string, languageId = 'etcdlist') => {
    const uri = `untitled:${documents++}`;
    const textDocument = { uri, languageId, version: 1, text };
    await client.notify('textDocument/didOpen', { textDocument });
    const params = { textDocument, position: { line: 0, character: text.length - 1 } };
    const hover = await client.rpc.sendRequest<Hover | null>('textDocument/hover', params);
    const lenses = await client.rpc.sendRequest<CodeLens[]>('textDocument/codeLens', params);
    return { hover: JSON.stringify(hover), lenses: JSON.stringify(lenses) };
  };
  const complete = (resource: string, field: SelectorField, text: string) =>
    waitFor(async () => {
      const position = { resource, namespace: 'default', field, text, offset: text.length };
      const { items, note, isReading } = await client.request(
        'etcdList/completeSelector',
        position,
      );
      return isReading ? undefined : { labels: items.map(({ label }) => label), note };
    });
  const hoverToken = async (line: string) =>
    (await client.request('etcdList/hoverToken', { line, character: line.length - 2 }))?.markdown;
  return { client, lists, requests, look, complete, hoverToken };
}

const tokenAfter = (key: string): string =>
  Buffer.from(JSON.stringify({ v: 'meta.k8s.io/v1', rv: 1, start: `${key}\0` })).toString(
    'base64url',
  );

describe('Secrets', () => {
  it.each(['secrets', 'secret', 'Secret', 'secrets -A'])(
    'are not listed for a lens or a hover on "get %s"',
    async (words) => {
      const { look, lists } = await connect();
      const { hover, lenses } = await look(`kubectl get ${words} -l app=cart`, 'shellscript');
      expect(hover).toContain('Not counted: Secrets');
      expect(lenses).toContain('Not counted: Secrets');
      expect(lists).toEqual([]);
    },
  );

  it('are listed for completion, whose counts a hover then shows', async () => {
    const { look, complete, lists } = await connect();
    expect((await complete('secrets', 'labelSelector', 'app=')).labels).toContain('cart');
    const { hover, lenses } = await look(
      'kubectl get secrets -n default -l app=cart',
      'shellscript',
    );
    expect(hover).toContain('3 Secrets');
    expect(hover + lenses).not.toContain('Not counted');
    expect(lists).toEqual(['default/secrets']);
  });

  it('are listed for a token in the Token tab, but not in a hover', async () => {
    const { client, hoverToken, lists } = await connect();
    const text = `GET /api/v1/secrets?limit=1&continue=${tokenAfter('default/a100')}`;
    expect(await hoverToken(text)).toContain('a hover never lists Secrets');
    expect(lists).toEqual([]);
    const params = { text, resource: 'secrets', namespace: '', askEtcd: true };
    expect((await client.request('etcdList/decodeToken', params)).onEtcd?.kind).toBe('available');
    expect(await hoverToken(text.replace('secrets', 'events'))).toContain('Still valid');
    expect(lists).toEqual(['default/secrets', 'default/events']);
  });
});

describe('a sample', () => {
  it('is not taken while a field outside the metadata is typed', async () => {
    const { client, look, complete, lists } = await connect();
    for (const fieldSelector of ['', 'ty', 'type=', 'type=Warning', 'type=Warning,']) {
      await complete('events', 'fieldSelector', fieldSelector);
      await client.request('etcdList/checkMatches', query({ resource: 'events', fieldSelector }));
      await look(`kubectl get events --field-selector ${fieldSelector}`);
      await look(`kubectl get events --field-selector=${fieldSelector}`);
      await look(`kubectl get events --field-selector '${fieldSelector}'`);
    }
    expect((await complete('events', 'fieldSelector', 'ty')).labels).toContain('type');
    expect((await complete('events', 'fieldSelector', 'type=')).labels).toContain('Warning');
    expect(lists).toEqual([]);
  });

  it.each([
    '--field-selector metadata.name=a100',
    '--field-selector metadata.namespace=default',
    '--field-selector type=Warning -l app=cart',
  ])('is taken for a query with %s', async (flags) => {
    const { look, lists } = await connect();
    expect((await look(`kubectl get events ${flags}`)).hover).not.toContain('Not counted');
    expect(await waitFor(() => lists[0])).toBe('default/events');
  });

  it('completes names', async () => {
    const { complete } = await connect();
    expect((await complete('events', 'fieldSelector', 'metadata.name=')).labels).toContain('a101');
  });

  it.each([
    { fieldSelector: 'metadata.name=gone' },
    { fieldSelector: 'type=Warning', labelSelector: 'app=crat' },
  ])('explains why %j has no rows', async (selectors) => {
    const { client } = await connect();
    const asked = query({ resource: 'events', ...selectors });
    expect(await client.request('etcdList/checkMatches', asked)).toHaveLength(1);
  });

  it('counts each term of a label selector without matches', async () => {
    const { client } = await connect();
    const asked = query({ labelSelector: 'app=cart,tier' });
    const [problem] = await client.request('etcdList/checkMatches', asked);
    expect(problem?.terms).toEqual([
      { term: 'app=cart', matches: 0, values: [], moreValues: 0 },
      { term: 'tier', matches: 3, values: [{ value: null, count: 3 }], moreValues: 0 },
    ]);
  });

  it('is taken for the total of a query of Pods, once the query is whole', async () => {
    const { look, lists } = await connect();
    await look('kubectl get pods -n other --field-selector sta');
    await look('kubectl get pods');
    expect(await waitFor(() => lists[0])).toBe('default/pods');
  });

  it("is not taken for a custom resource's field, but the resource is looked up", async () => {
    const { look, complete, lists, requests } = await connect(many('Book', 1, 'example.com/v1'));
    await look('kubectl get books --field-selector spec.color=red');
    await expect
      .poll(() => requests.find(({ url }) => url === '/apis/example.com/v1'))
      .toBeTruthy();
    await complete('books.example.com', 'fieldSelector', 'spec.color=');
    expect(lists).toEqual([]);
  });

  it.each([
    [20, 5000, undefined],
    [21, 5000, 'Only a sample was read'],
    [20, 19, 'Only a sample was read'],
    [10, 0, undefined],
  ])(
    'of 10 among %i Events, with exactUpTo %i, has the note %s',
    async (count, exactUpTo, note) => {
      const settings = { 'completion.sampleObjects': 10, 'completion.exactUpTo': exactUpTo };
      const { complete, lists } = await connect(many('Event', count), {}, settings);
      expect((await complete('events', 'labelSelector', 'app=')).note).toBe(note);
      expect(lists.length > 2).toBe(note !== undefined);
    },
  );
});

it.each([
  [5000, true],
  [5001, false],
])("get's typo hint finds a label of the last of %i Pods: %s", async (count, isFound) => {
  // A busy machine must not reach the hint's time limit.
  const timeout = vi.spyOn(AbortSignal, 'timeout').mockReturnValue(new AbortController().signal);
  onTestFinished(() => timeout.mockRestore());
  const pods = many('Pod', count);
  Object.assign(pods.at(-1)!.metadata, { labels: { app: 'checkout' } });
  const { kubeconfig } = await startFakeCluster(pods, {}, ({ searchParams }) =>
    searchParams.has('labelSelector')
      ? [200, { kind: 'PodList', metadata: { resourceVersion: '1' }, items: [] }]
      : undefined,
  );
  const args = ['get', 'pods', '-l', 'app=chekout', `--kubeconfig=${kubeconfig}`];
  const command = startCommand(args, { isTerminal: true });
  await command.ended;
  expect(command.stderr()).not.toContain('could not be read');
  expect(command.stderr().includes('checkout'), command.stderr()).toBe(isFound);
});

it.each(['continue: ', 'GET /api/v1/pods?continue='])(
  'a refused hover on "%sTOKEN" waits for Refresh, but the Token tab asks again',
  async (before) => {
    const failures = { pods: 403 };
    const { client, hoverToken, lists } = await connect(OBJECTS, failures);
    const text = before + tokenAfter('default/a100');
    await hoverToken(text);
    expect(await hoverToken(text)).toContain('press Refresh');
    expect(lists).toHaveLength(1);
    const params = { text, resource: 'pods', namespace: '', askEtcd: true };
    const { onEtcd } = await client.request('etcdList/decodeToken', params);
    expect(onEtcd?.detail).not.toContain('Refresh');
    expect(lists).toHaveLength(2);
    failures.pods = 0;
    await client.request('etcdList/probe', null);
    expect(await hoverToken(text)).toContain('Still valid');
  },
);

describe('a token without a prefix', () => {
  it.each([
    ['a Pod', 'Pod', 'a100', {}, ['default/pods']],
    ['a Node', 'Node', 'a100', {}, ['default/pods', '/nodes']],
    ['a Node, if Pods are refused', 'Node', 'a100', { pods: 403 }, ['default/pods', '/nodes']],
    ['a Node, if Pods fail', 'Node', 'a100', { pods: 500 }, ['default/pods', '/nodes']],
    ['an Event', 'Event', 'a100', { nodes: 403 }, ['default/pods', '/nodes', 'default/events']],
    ['all namespaces', 'Event', 'default/a100', {}, ['default/pods', 'default/events']],
  ])('of %s is found', async (_, kind, key, failures, expected) => {
    const { hoverToken, lists } = await connect(many(kind, 1), failures);
    const markdown = await hoverToken(`continue: ${tokenAfter(key)}`);
    expect(markdown).toContain('Still valid');
    expect(markdown).not.toContain('Only the revision');
    expect(lists).toEqual(expected);
  });

  it("is assumed in a custom resource's list of one namespace, which names no namespace", async () => {
    const books = many('Book', 1, 'example.com/v1');
    const { client, lists } = await connect(books, { nodes: 403, namespaces: 403 });
    await client.request('etcdList/resources', null);
    const hover = async (key: string) => {
      const line = `{"kind":"BookList","metadata":{"continue":"${tokenAfter(key)}"}}`;
      const place = { line, character: line.length - 9 };
      return (await client.request('etcdList/hoverToken', place))?.markdown;
    };
    expect(await hover('a100')).toContain('Still valid');
    expect(lists).not.toContain('/namespaces');

    // A key with its namespace can be looked up.
    lists.length = 0;
    expect(await hover('default/a100')).toContain('Still valid');
    expect(lists).toEqual(['default/books']);
  });

  it('names a failure that is no refusal, and tries nothing after it', async () => {
    const { hoverToken, lists } = await connect([], { nodes: 400 });
    const markdown = await hoverToken(`continue: ${tokenAfter('gone')}`);
    expect(markdown).toContain('nodes fails');
    expect(markdown).not.toContain('Refresh');
    expect(lists).toEqual(['default/pods', '/nodes']);
  });

  it.each([
    ['have no such key', 0],
    ['are refused', 403],
    ['fail', 500],
    ['do not answer', HANG_UP],
  ])('has expired on Pods, as the hover says, if Events %s', async (_, events) => {
    const { hoverToken } = await connect([], { pods: 410, events });
    const line = `continue: ${tokenAfter('a100')}`;
    // The second hover uses what the editor remembers of the first.
    for (const markdown of [await hoverToken(line), await hoverToken(line)]) {
      expect(markdown).toMatch(/410 Gone.*tested on pods.*its list.*s URL/s);
    }
  });

  it('names the failure of Pods if Nodes are refused', async () => {
    const { hoverToken, lists } = await connect([], { pods: 500, nodes: 403 });
    expect(await hoverToken(`continue: ${tokenAfter('a100')}`)).toContain('pods fails');
    expect(lists).toEqual(['default/pods', '/nodes']);
  });

  it.each([
    ['login', 401],
    ['connection', HANG_UP],
  ])('is not looked up in Nodes after the %s has failed', async (_, pods) => {
    const { hoverToken, lists } = await connect([], { pods });
    expect(await hoverToken(`continue: ${tokenAfter('a100')}`)).toContain('Not checked');
    expect(lists).not.toContain('/nodes');
  });

  it('has its revision checked if the user may list only Pods', async () => {
    const refused = [
      'nodes',
      'events',
      'configmaps',
      'deployments',
      'replicasets',
      'services',
      'jobs',
    ];
    const { hoverToken } = await connect([], Object.fromEntries(refused.map((it) => [it, 403])));
    expect(await hoverToken(`continue: ${tokenAfter('gone')}`)).toContain('Only the revision');
  });
});
