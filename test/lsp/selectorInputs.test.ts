/** Completion, errors and typos in the panel's selector inputs, as the language server answers them. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { CompletionList } from 'vscode-languageserver/node';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { seedCluster } from '#engine/sources/demo/seed/seed';
import type { SelectorField } from '#protocol/queries/check';
import { startRecordingProxy } from '#test/etcd/recordingProxy';
import {
  connectTo,
  query,
  useServer,
  type Client,
  type StartOptions,
} from '#test/processes/lspClient';
import { waitFor } from '#test/waitFor';

const server = useServer();

let etcd: DemoEtcd;
beforeAll(async () => {
  etcd = await startDemoEtcd();
  await seedCluster(etcd.store, { pods: 600 });
});
afterAll(() => etcd.stop());

async function connected(options?: StartOptions) {
  const proxy = await startRecordingProxy(etcd.endpoint);
  server.after(() => proxy.close());
  const client = await server.start(options);
  await connectTo(client, proxy.endpoint);
  proxy.clear();
  return { client, reads: () => proxy.methods().filter((method) => method === 'Range').length };
}

/** `|` marks the cursor. */
function complete(client: Client, field: SelectorField, marked: string) {
  const position = { field, text: marked.replace('|', ''), offset: marked.indexOf('|') };
  const params = { resource: 'pods', namespace: '', ...position };
  return waitFor(async () => {
    const { items, isReading } = await client.request('etcdList/completeSelector', params);
    return isReading ? undefined : items;
  });
}

const typo = query({ labelSelector: 'app=ngnix' });

describe('completion', () => {
  it('replaces only the text before the cursor with a stored value, and counts its objects', async () => {
    const { client } = await connected();
    const [first] = await complete(client, 'labelSelector', 'app=ngi|x,tier');
    expect(first).toEqual({
      label: 'nginx',
      detail: '6 of 600 Pods',
      text: 'nginx',
      start: 4,
      end: 7,
    });
    const [key] = await complete(client, 'labelSelector', 'app=nginx,tie|');
    expect(key).toMatchObject({ text: 'tier', start: 10, end: 13 });
    const [phase] = await complete(client, 'fieldSelector', 'status.phase=Run|');
    expect(phase?.text).toBe('Running');
    expect(phase?.detail).toMatch(/^\d+ of 600 Pods$/);
  });

  it.each([
    ['labelSelector', '|'],
    ['labelSelector', 'app=nginx,tier=|'],
    ['labelSelector', 'app |'],
    ['fieldSelector', '|'],
    ['fieldSelector', 'spec.nodeName!=a,status.phase=|'],
  ] as const)('gives the items of a query file: %s %s', async (field, marked) => {
    const { client } = await connected();
    const inPanel = await complete(client, field, marked);
    const head = `list pods -A ${field === 'labelSelector' ? '-l' : '--field-selector'} '${marked.slice(0, -1)}`;
    const textDocument = {
      uri: 'untitled:a.etcdlist',
      languageId: 'etcdlist',
      version: 1,
      text: `${head}'`,
    };
    await client.notify('textDocument/didOpen', { textDocument });
    const position = { line: 0, character: head.length };
    const { items } = await client.rpc.sendRequest<CompletionList>('textDocument/completion', {
      textDocument,
      position,
    });
    expect(items).not.toEqual([]);
    expect(items.map(({ label, detail = '' }) => [label, detail])).toEqual(
      inPanel.map(({ label, detail }) => [label, detail]),
    );
  });

  it('preselects only the one item that completes a half-typed label key', async () => {
    const { client } = await connected();
    const preselected = async (marked: string, field: SelectorField = 'labelSelector') =>
      (await complete(client, field, marked)).find((item) => item.isPreselected)?.text;
    expect(await preselected('tie|')).toBe('tier');
    expect(await preselected('app=nginx,!tie|')).toBe('tier');
    expect(await preselected('manag|')).toBe('app.kubernetes.io/managed-by');
    for (const marked of [
      '|',
      'tier|',
      'ti|er',
      'tie|x',
      'app=ngin|',
      'app in (ngin|',
      'tie,tie|',
      't|',
      'app|',
      'tr|',
    ]) {
      expect(await preselected(marked), marked).toBeUndefined();
    }
    expect(await preselected('status.phas|', 'fieldSelector')).toBeUndefined();
  });

  it('says that the items come from a sample', async () => {
    const { client } = await connected({
      'completion.exactUpTo': 0,
      'completion.sampleObjects': 50,
    });
    await complete(client, 'labelSelector', 'app=|');
    const position = { resource: 'pods', namespace: '', text: 'app=', offset: 4 };
    const found = await client.request('etcdList/completeSelector', {
      ...position,
      field: 'labelSelector',
    });
    expect(found.note).toBe('Only a sample was read; a namespace gives more');
  });

  it('does not count its reads among the lists of the window', async () => {
    const { client, reads } = await connected();
    const before = await client.request('etcdList/metrics', null);
    await complete(client, 'labelSelector', 'app=|');
    expect(reads()).toBeGreaterThan(0);
    expect(await client.request('etcdList/metrics', null)).toEqual(before);
  });

  it('offers field names without a connection', async () => {
    const [first] = await complete(await server.start(), 'fieldSelector', 'spec.nodeN|');
    expect(first?.text).toBe('spec.nodeName');
  });
});

describe('a problem in the text', () => {
  it.each([
    [
      'labelSelector',
      'app in (web',
      'error',
      'The list of values has no closing parenthesis. ',
      'app in (web)',
    ],
    ['labelSelector', 'app:web', 'error', 'A selector compares with "=", not ":". ', 'app=web'],
    [
      'labelSelector',
      '-l app=web',
      'error',
      '"-l" is a kubectl flag, not part of the selector. ',
      'app=web',
    ],
    [
      'fieldSelector',
      '--field-selector spec.nodeName=a',
      'error',
      '"--field-selector" is a kubectl flag',
      'spec.nodeName=a',
    ],
    [
      'fieldSelector',
      'spec.nodename=a',
      'error',
      'The API server cannot select ',
      'spec.nodeName=a',
    ],
    [
      'fieldSelector',
      'status.phase=running',
      'warning',
      'status.phase is never running',
      'status.phase=Running',
    ],
  ])(
    'starts with a plain sentence and offers a fix: %s %s',
    async (field, text, severity, start, fixed) => {
      const client = await server.start();
      const { problems } = await client.request('etcdList/check', query({ [field]: text }));
      expect(problems).toMatchObject([{ field, severity }]);
      expect(problems[0]?.message.slice(0, start.length)).toBe(start);
      expect(problems[0]?.fixes?.[0]?.text).toBe(fixed);
    },
  );
});

describe('a selector that matches nothing', () => {
  it('suggests the closest stored value', async () => {
    const { client } = await connected();
    expect(await client.request('etcdList/checkMatches', typo)).toEqual([
      {
        field: 'labelSelector',
        severity: 'warning',
        message: 'No Pod has app=ngnix. Did you mean nginx?',
        start: 4,
        end: 9,
        fixes: [{ title: 'Did you mean nginx? (6 Pods)', text: 'app=nginx' }],
      },
    ]);
    const sound = query({ labelSelector: 'app=nginx' });
    expect(await client.request('etcdList/checkMatches', sound)).toEqual([]);
  });
});

describe('etcd is not read', () => {
  it('when completion is off', async () => {
    const { client, reads } = await connected({ 'completion.enabled': false });
    expect(await complete(client, 'labelSelector', 'app=|')).toEqual([]);
    expect(await client.request('etcdList/checkMatches', typo)).toEqual([]);
    expect(reads()).toBe(0);
  });

  it('after a disconnect', async () => {
    const { client, reads } = await connected();
    await client.request('etcdList/disconnect', null);
    expect(await complete(client, 'labelSelector', 'app=|')).toEqual([]);
    expect(await client.request('etcdList/checkMatches', typo)).toEqual([]);
    expect(reads()).toBe(0);
  });

  it('for the check before a run, for a query without a selector, or for a typo about Secrets', async () => {
    const { client, reads } = await connected();
    await client.request('etcdList/check', typo);
    await client.request('etcdList/checkMatches', query());
    await client.request('etcdList/checkMatches', { ...typo, resource: 'secrets' });
    expect(reads()).toBe(0);
    await client.request('etcdList/checkMatches', typo);
    expect(reads()).toBeGreaterThan(0);
  });
});
