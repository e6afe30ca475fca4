/** What the hover and the inspector say about a token's cluster, revision and scope. */
import { describe, expect, it, vi } from 'vitest';
import { startDemoEtcd, type DemoEtcdOptions } from '#engine/sources/demo/demoEtcd';
import { encodeTokenFields } from '#selectors/language/explainContinueToken';
import type { TokenOrigin } from '#protocol/messages/token';
import { connectTo, useServer, type Client } from '#test/processes/lspClient';
import { waitFor } from '#test/waitFor';

const server = useServer();

const tokenOf = (revision: bigint, lastKey: string): string =>
  encodeTokenFields('meta.k8s.io/v1', revision, `${lastKey}\0`);

/** Revision 4 has a Pod, a Secret and a Node. The Pod web/later comes after it. */
async function staging(options: DemoEtcdOptions = {}) {
  const client = await server.start();
  const etcd = await startDemoEtcd(options);
  let stopped: Promise<void> | undefined;
  const stop = (): Promise<void> => {
    vi.useRealTimers();
    return (stopped ??= etcd.stop());
  };
  server.after(stop);
  for (const key of ['pods/web/a', 'secrets/web/tls', 'minions/node-1', 'pods/web/later']) {
    etcd.store.put(Buffer.from(`/registry/${key}`), Buffer.from('{}'));
  }
  await connectTo(client, etcd.endpoint, 'staging');
  // On a busy machine, etcd may take longer than a hover waits.
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  return { client, store: etcd.store, stop };
}

async function hover(client: Client, before: string, token: string): Promise<string> {
  const place = { line: before + token, character: before.length + 5 };
  const found = await client.request('etcdList/hoverToken', place);
  const [text = ''] = found?.markdown.split('\n') ?? [];
  return text.replace(/&#(\d+);/g, (_, code: string) => String.fromCharCode(Number(code)));
}

const inspect = (client: Client, text: string, query: object = {}) =>
  client.request('etcdList/decodeToken', {
    text,
    resource: 'pods',
    namespace: '',
    askEtcd: true,
    ...query,
  });

const allPods = '/api/v1/pods?continue=';
const webPods = '/api/v1/namespaces/web/pods?continue=';

describe('the hover', () => {
  it.each([
    [allPods, 4n, 'web/a', /^Continues after Pod web\/a at revision 4\. Still valid on staging\.$/],
    [webPods, 4n, 'a', /Pod web\/a at revision 4\. Still valid on staging\.$/],
    ['', 4n, 'web/tls', /4\. Still valid on staging\.$/],
    ['', 4n, 'node-1', /4\. Still valid on staging\.$/],
    [
      '',
      4n,
      'a',
      /Still valid on staging\. Only the revision was checked: the token does not name its namespace or resource\.$/,
    ],
    [
      '{"kind":"PodList","continue":"',
      4n,
      'a',
      /Pod a at revision 4\. Still valid on staging\. Only/,
    ],
    [
      allPods,
      4n,
      'web/later',
      /4\. Might not be valid on staging\. It had no key \/registry\/pods\/web\/later /,
    ],
    [allPods, 4n, 'web/tls', /4\. Might not be valid on staging\./],
    [
      '',
      4n,
      'shop/cart',
      /4\. Might not be valid on staging\. Its common resources had no such object/,
    ],
    [
      allPods,
      999n,
      'web/a',
      /999\. Might not be valid on staging\. It has not reached that revision/,
    ],
    [allPods, -1n, 'web/a', /at the latest revision\. Such a token comes with 410 Gone[^.]*\.$/],
    [
      webPods,
      4n,
      'web/a',
      /after web\/a at revision 4\. The token seems to be from a list of all namespaces/,
    ],
  ])(
    'describes a token after %j with revision %s and last key %s',
    async (before, revision, lastKey, expected) => {
      const { client } = await staging();
      expect(await hover(client, before, tokenOf(revision, lastKey))).toMatch(expected);
    },
  );

  it('limits the verdict on an expired token to the etcd that was asked', async () => {
    const { client, store } = await staging();
    store.compact(5n);
    expect(await hover(client, allPods, tokenOf(4n, 'shop/cart'))).toContain(
      '4. Expired on staging (410 Gone). etcd has compacted its revision. If the token is from another cluster, it may still be valid there.',
    );
  });

  it('gives up on a silent etcd after two seconds', async () => {
    const state = { isSilent: false, isAsked: false };
    const onCall = () => {
      state.isAsked = state.isSilent;
      return state.isSilent ? new Promise<void>(() => undefined) : undefined;
    };
    const { client } = await staging({ onCall });
    state.isSilent = true;
    const text = hover(client, allPods, tokenOf(4n, 'web/a'));
    await waitFor(() => state.isAsked);
    vi.advanceTimersByTime(2000);
    expect(await text).toContain('Not checked on staging. It did not answer within 2 s.');
  });

  it('reports when etcd does not answer', async () => {
    const { client, stop } = await staging();
    await stop();
    expect(await hover(client, allPods, tokenOf(4n, 'web/a'))).toMatch(
      /4\. Not checked on staging\. .*(?:cannot be reached|did not answer)/,
    );
  });
});

describe('the Inspect link', () => {
  const eventList = '{"kind":"EventList","metadata":{"continue":"';
  it.each([
    ['GET /api/v1/events?continue=', 'web/a', [{ resource: 'events', namespace: '' }]],
    [
      'GET /api/v1/namespaces/web/events?continue=',
      'a',
      [{ resource: 'events', namespace: 'web' }],
    ],
    [eventList, 'web/a', [{ resource: 'events', namespace: '' }]],
    [eventList, 'a', [{ resource: 'events' }]],
    ['{"kind":"WidgetList","metadata":{"continue":"', 'web/a', [{ resource: 'Widget' }]],
    ['TOKEN=', 'web/a', []],
  ])('passes on the list that %s%s names', async (before, lastKey, origin) => {
    const client = await server.start();
    const token = tokenOf(4n, lastKey);
    const place = { line: `${before}${token}"`, character: before.length + 5 };
    const found = await client.request('etcdList/hoverToken', place);
    const [, link = ''] = /inspectToken\?(.*)\)$/.exec(found?.markdown ?? '') ?? [];
    expect(JSON.parse(decodeURIComponent(link))).toMatchObject([token, ...origin]);
  });
});

describe('the request that a token came with', () => {
  const token = tokenOf(4n, 'a');
  const url = `/api/v1/namespaces/web/pods?continue=${token}&labelSelector=app%3Dcart&limit=37`;
  const request = { resource: 'pods', namespace: 'web', labelSelector: 'app=cart', limit: '37' };

  /** The request in the hover's link, and the one that the inspector finds in the same text. */
  async function requestsIn(client: Client, line: string): Promise<unknown[]> {
    const character = line.indexOf(token) + 5;
    const found = await client.request('etcdList/hoverToken', { line, character });
    const [, link = ''] = /inspectToken\?(.*)\)$/.exec(found?.markdown ?? '') ?? [];
    const [, origin] = JSON.parse(decodeURIComponent(link)) as [string, TokenOrigin?];
    const pasted = { text: line, resource: 'events', namespace: '', askEtcd: false };
    return [origin?.request, (await client.request('etcdList/decodeToken', pasted)).request];
  }

  it('is found in a URL, a log line and a command', async () => {
    const client = await server.start();
    for (const line of [
      url,
      `GET ${url} 200`,
      `12:00:01 sync failed (path ${url} took 3s)`,
      `{"verb":"list","requestURI":"${url.replaceAll('&', '\\u0026')}"}`,
      `curl -H 'Authorization: Bearer s3cret' 'https://cluster.test${url}'`,
      `kubectl get --raw '${url}'`,
      `list pods -n web -l app=cart --limit 37 --continue ${token}`,
    ]) {
      expect(await requestsIn(client, line), line).toMatchObject([request, request]);
    }
  });

  it('is unknown if a script has yet to fill in its namespace or a field', async () => {
    const client = await server.start();
    for (const line of [
      `curl "$API/api/v1/namespaces/$NS/pods?continue=${token}"`,
      `GET /api/v1/namespaces/{namespace}/pods?continue=${token}`,
      `curl "$API/api/v1/pods?fieldSelector=spec.nodeName=$NODE&continue=${token}"`,
    ]) {
      expect(await requestsIn(client, line), line).toEqual([undefined, undefined]);
    }

    const line = `curl "$API/api/v1/pods?fieldSelector=spec.nodeName=a&continue=${token}"`;
    const filledIn = { namespace: '', fieldSelector: 'spec.nodeName=a' };
    expect(await requestsIn(client, line)).toMatchObject([filledIn, filledIn]);
  });

  it('is unknown if the text has none, a part of one, or one without that token', async () => {
    const client = await server.start();
    for (const line of [
      token,
      `{"kind":"PodList","metadata":{"continue":"${token}"}}`,
      `list pods -n web --continue ${token} \\`,
      `GET /api/v1/nodes?limit=5 # continue at ${token}`,
    ]) {
      expect(await requestsIn(client, line), line).toEqual([undefined, undefined]);
    }
  });
});

describe('the inspector', () => {
  it('gives the same verdicts as the hover', async () => {
    const { client } = await staging();
    const onEtcd = async (revision: bigint, lastKey: string) =>
      (await inspect(client, tokenOf(revision, lastKey))).onEtcd;
    expect(await onEtcd(4n, 'web/a')).toEqual({
      kind: 'available',
      title: 'Still valid on staging',
      detail: '',
    });
    expect((await onEtcd(4n, 'web/later'))?.kind).toBe('elsewhere');
    expect((await onEtcd(999n, 'web/a'))?.kind).toBe('elsewhere');
    expect(await onEtcd(-1n, 'web/a')).toBeUndefined();
  });

  it('names the resource that has the last key, if the query does not', async () => {
    const { client } = await staging();
    const { onEtcd, otherList } = await inspect(client, tokenOf(4n, 'web/tls'));
    expect(onEtcd?.kind).toBe('available');
    expect(otherList).toContain('secrets in all namespaces, but this list is of pods');
  });

  it.each([
    [
      '',
      'web/a',
      { namespace: 'web' },
      'all namespaces, but this list is of pods in namespace web',
    ],
    ['', 'web/a', { resource: 'nodes' }, 'all namespaces, but this list is of nodes'],
    ['', 'a', {}, 'one namespace, or of a resource without namespaces, but'],
    [
      webPods,
      'a',
      { namespace: 'shop' },
      'pods in namespace web, but this list is of pods in namespace shop',
    ],
  ])('warns that %j %s does not fit %j', async (before, lastKey, query, warning) => {
    const facts = await inspect(await server.start(), before + tokenOf(4n, lastKey), query);
    expect(facts.otherList).toContain(warning);
  });

  it.each([
    ['web/a', {}],
    ['a', { namespace: 'web' }],
    ['a', { resource: 'nodes', namespace: 'web' }],
    ['a', { resource: 'widgets.example.com' }],
    ['web/a', { resource: '/registry/pods/' }],
  ])('does not warn about %s in %j', async (lastKey, query) => {
    const facts = await inspect(await server.start(), tokenOf(4n, lastKey), query);
    expect([facts.verdict, facts.otherList]).toEqual(['ok', undefined]);
  });

  it.each([
    [`${tokenOf(4n, 'a')}%3D`, 'The token was altered'],
    ['--continue=${TOKEN}', 'The variable was not set: paste the token'],
    [`${allPods}undefined`, 'The variable was not set.'],
  ])('gives the same advice as lint for %s', async (text, advice) => {
    expect((await inspect(await server.start(), text)).advice).toContain(advice);
  });

  it('reports a credential beside the token, without repeating it', async () => {
    const claims = Buffer.from('{"sub":"carol","exp":1}').toString('base64url');
    const cut = tokenOf(4n, 'web/a').slice(0, 50);
    const facts = await inspect(await server.start(), `Bearer ${claims} next ${cut}`);
    expect(facts).toMatchObject({ token: cut, besideCredential: true });
    expect(JSON.stringify(facts)).not.toContain(claims);
  });
});
