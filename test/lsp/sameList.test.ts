/** A query gives the same rows, notices and failure from `etcd-list run` and in the editor. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { seedCluster } from '#engine/sources/demo/seed/seed';
import type { FailureCode } from '#protocol/messages/errors';
import { runCommand } from '#test/processes/inProcess';
import { connectTo, refusalOf, rowsOf, startClient, type Client } from '#test/processes/lspClient';

let etcd: DemoEtcd;
let client: Client;

beforeAll(async () => {
  etcd = await startDemoEtcd({ rangeStream: false });
  await seedCluster(etcd.store, { pods: 300 });
  etcd.store.compact(etcd.store.revision);
  client = await startClient();
  await connectTo(client, etcd.endpoint);
});

afterAll(async () => {
  await client.stop();
  await etcd.stop();
});

interface Answer {
  /** Namespace and name of each row, in order. */
  readonly rows: readonly string[];
  readonly notices: readonly string[];
  readonly failure?: Kind;
}

/** Failure kinds that both front ends share. */
type Kind = 'refused' | 'notFound' | 'expired' | 'failed';

const KIND_OF_CODE: Partial<Record<FailureCode, Kind>> = {
  badRequest: 'refused',
  notFound: 'notFound',
  expired: 'expired',
  expiredWithContinue: 'expired',
};

/** Runs the query as a file on stdin. */
async function onCommandLine(text: string): Promise<Answer> {
  const argv = ['run', '-', '-o', 'json', '--receipt=json', '--endpoints', etcd.endpoint];
  const { code, stdout, stderr } = await runCommand(argv, { input: text });
  const lines = stderr.split('\n');
  // The two front ends word the advice to drop the limit differently.
  const notices = lines
    .flatMap((line) => /^(?:note|warning): (.*)/.exec(line)?.[1] ?? [])
    .map((text) => text.replace('use --chunk-size=0 without --limit', 'leave out the limit'));
  const failure = { failure: kindOfExit(code, stderr) };
  const [answer] = code === 0 ? (JSON.parse(stdout) as ListedQuery[]) : [];
  const objects = answer?.list.items ?? (answer?.list === undefined ? [] : [answer.list]);
  const rows = objects.map(({ metadata: { namespace = '', name } }) => `${namespace}/${name}`);
  return { rows, notices, ...(code === 0 ? {} : failure) };
}

interface StoredObject {
  readonly metadata: { readonly namespace?: string; readonly name: string };
}

interface ListedQuery {
  readonly list: StoredObject & { readonly items?: readonly StoredObject[] };
}

function kindOfExit(code: number | null, stderr: string): Kind {
  if (stderr.includes('"code":"notFound"')) return 'notFound';
  if (code === 2) return 'refused';
  return code === 3 ? 'expired' : 'failed';
}

let lists = 0;

async function inEditor(text: string): Promise<Answer> {
  const listId = `list${++lists}`;
  const uri = `file:///${listId}.etcdlist`;
  const textDocument = { uri, languageId: 'etcdlist', version: 1, text };
  await client.notify('textDocument/didOpen', { textDocument });
  const found = await client.request('etcdList/queries', { uri });
  const request = found?.queries[0]?.request;
  if (!request) return { rows: [], notices: [], failure: 'refused' };
  const { query, follow } = request;
  const running = client.request('etcdList/list', { listId, query, follow, confirmed: true });
  const answered = await running.catch(() => refusalOf(running));
  const notices = client.events
    .flatMap(({ listId: id, body }) => (id === listId && body.kind === 'notice' ? body.text : []))
    // Beside a JSON receipt, `run` gives no advice on the request.
    .filter(
      (notice) =>
        !/remainingItemCount|CrashLoopBackOff|means exactly that|not older than/.test(notice),
    );
  const { failure } = answered;
  if (failure !== undefined) {
    return { rows: [], notices, failure: KIND_OF_CODE[failure.code] ?? 'failed' };
  }
  return { rows: rowsOf(client, listId).map(rowName), notices };
}

const rowName = ({ namespace, name }: { namespace: string; name: string }): string =>
  `${namespace}/${name}`;

describe('the same list from the command line and in the editor', () => {
  const none = { notices: [], failure: undefined };
  const streamless = /does not support RangeStream/;

  it.each<[string, number, Partial<Record<'notices', readonly RegExp[]>> & { failure?: Kind }]>([
    ['list pods', 300, {}],
    ['list pods --limit=7', 7, {}],
    ['list pods --limit=70 --follow', 300, {}],
    ['list pods -l app=nginx', -1, {}],
    ['list pods -l app=nginx --limit=3 --follow', -1, {}],
    ["list pods -l 'app notin (nginx)' -n media-prod", -1, {}],
    ['list pods --field-selector status.phase=Running', -1, {}],
    ['list pods --stream=on', 300, { notices: [streamless] }],
    ['list pods --stream=off', 300, {}],
    ['list pods -l app=nginx --limit=2 --stream=on', 2, { notices: [/never streamed/] }],
    ['list configmaps --stream=on', -1, { notices: [streamless] }],
    ['list nodes', -1, {}],
    ['list /registry/namespaces/', -1, {}],
    ['list /registry/namespaces/billing-prod', 1, { notices: [/is itself a key/] }],
    ['list /registry/namespaces/billing-prod/', 0, {}],
    ['list /registry/nothing/', 0, {}],
    ['list leases', 0, {}],
    ['list pods --resource-version=0', 300, {}],
    ['list pods --limit=5 --resource-version=1', 0, { failure: 'expired' }],
    ['list pods --limit=5 --resource-version=999999999', 0, { failure: 'failed' }],
    ['list pods --continue=abc', 0, { failure: 'refused' }],
    ['list podz', 0, { notices: [/1 CRD to find/], failure: 'refused' }],
    ['list pods -l "app in (a"', 0, { failure: 'refused' }],
    ['kubectl get namespace billing-prod', 1, {}],
    ['kubectl get pod nosuch', 0, { failure: 'notFound' }],
    ['kubectl get pods nosuch --ignore-not-found', 0, {}],
    ['kubectl get pods -A --chunk-size=50', 300, {}],
    ['kubectl get nodes nosuch', 0, { failure: 'notFound' }],
    ['GET /api/v1/pods?limit=4', 4, {}],
    ['GET /api/v1/namespaces/billing-prod', 1, {}],
    ['GET /api/v1/namespaces/nosuch', 0, { failure: 'notFound' }],
  ])('%s', async (text, rows, { notices = [], failure }) => {
    const [line, editor] = [await onCommandLine(text), await inEditor(text)];
    expect(editor).toEqual(line);
    expect({ ...none, ...line }.failure).toBe(failure);
    if (rows >= 0) expect(line.rows).toHaveLength(rows);
    else expect(line.rows).not.toHaveLength(0);
    expect(line.notices).toEqual(notices.map((each) => expect.stringMatching(each) as string));
  });
});
