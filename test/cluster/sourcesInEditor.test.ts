/** The requests of `sources.test.ts`, through the language server. */
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { parseArgs } from '#cli/args/parse';
import type { Failure } from '#protocol/messages/failure';
import type { ListColumns, ListParams, ListQuery, ListRow } from '#protocol/model';
import { query, refusalOf, rowsOf, startClient, type Client } from '#test/processes/lspClient';
import { clusterUnderTest } from './cluster';
import { compactAndSave } from './snapshot';
import { COMPACTED_TO, PASSWORD, REQUESTS } from './sourceRequests';

const under = await clusterUnderTest();

/** What is not compared in notices and failures, and why. */
const DIFFERENCES: readonly (readonly [why: string, text: RegExp])[] = [
  ['only etcd is searched by reading CRDs', /^reading .*CRDs? .*/i],
  ['only etcd is read in place of a watch cache', /^with resourceVersion=.*/i],
  ['only an API server converts built-in objects', /^showing the stored version .*/i],
  ['only an API server sends warnings', /^Warning: the API server says: .*/],
  ['an API server has no history', / If it was deleted, .*/],
  ['only a snapshot names its revisions', /(?<=is compacted \(410 Gone\)).*/],
  ['an API server hides the stored version', /^.* stored as .*/],
  ['only etcd is named as etcd', /(?:etcd|the cluster)(?= compacted its)/],
  ['the cluster keeps writing', /(?<=current: )\d+/],
];

const comparable = (text: string): string =>
  DIFFERENCES.reduce((rest, [, pattern]) => rest.replace(pattern, ''), text);

interface Answer {
  /** An API server sends JSON, and etcd has protobuf, so sizes differ. Only etcd has leases. */
  readonly rows: readonly Omit<ListRow, 'size'>[];
  readonly columns: readonly ListColumns[];
  readonly notices: readonly string[];
  readonly failure: Pick<Failure, 'code' | 'sentence' | 'continueToken'> | undefined;
  readonly hasToken: boolean;
  readonly remaining: number | null;
  /** The YAML of the first row. */
  readonly opened: string;
}

function paramsOf(args: string): ListParams {
  const parsed = parseArgs(['get', ...args.split(' ')], { env: {}, version: '', width: 80 });
  if (parsed.kind !== 'plan' || parsed.plan.command !== 'get') throw new Error(args);
  const { name, limit, toEnd, stream, resourceVersionMatch, ...same } = parsed.plan.request;
  const asked = query({
    ...same,
    ...(name !== undefined && { fieldSelector: `metadata.name=${name}`, named: true }),
    limit: String(limit),
    resourceVersionMatch: resourceVersionMatch as ListQuery['resourceVersionMatch'],
    readMode: stream === 'off' ? 'pages' : 'auto',
  });
  return { listId: args, query: asked, follow: toEnd, confirmed: true, cells: true };
}

async function answerOf(client: Client, params: ListParams): Promise<Answer> {
  const running = client.request('etcdList/list', params);
  const { failure } = await running.catch(() => refusalOf(running));
  const total = failure ? undefined : (await running).total;
  const events = client.events.filter(({ listId }) => listId === params.listId);
  const rows = rowsOf(client, params.listId).map(({ size, storage, lease, ...row }) => row);
  const object = { resource: params.query.resource, revision: '', reveal: false };
  const opened =
    rows[0] && (await client.request('etcdList/openObject', { ...object, key: rows[0].key }));
  return {
    rows,
    // An API server checks a field selector itself, so it refuses one after the columns were sent.
    columns: failure
      ? []
      : events.flatMap(({ body }) => (body.kind === 'columns' ? body.columns : [])),
    notices: events.flatMap(({ body }) => (body.kind === 'notice' && comparable(body.text)) || []),
    failure: failure && {
      code: failure.code,
      sentence: comparable(failure.sentence),
      continueToken: failure.continueToken ?? '',
    },
    hasToken: total !== undefined && total.continue !== '',
    remaining: total?.remainingItemCount ?? null,
    opened: opened?.text ?? '',
  };
}

describe.skipIf(under === undefined)('etcd, a snapshot and an API server in the editor', () => {
  if (under === undefined) return;
  const { cluster, api } = under;
  let clients: readonly [etcd: Client, snapshot: Client, context: Client];

  beforeAll(async () => {
    const { dir, ca, clientCert: cert, clientKey: key } = cluster.certificates;
    const path = join(dir, 'editor.db');
    await compactAndSave(cluster, COMPACTED_TO, path);
    vi.stubEnv('KUBECONFIG', cluster.api.kubeconfig);
    clients = await Promise.all([startClient(), startClient(), startClient()]);
    const connection = { name: 'etcd', endpoints: [cluster.etcdUrl], tls: { ca, cert, key } };
    await clients[0].request('etcdList/connect', { connection });
    await clients[1].request('etcdList/connectSnapshot', { path });
    await clients[2].request('etcdList/connectContext', { context: 'reader' });
  });

  afterAll(async () => {
    vi.unstubAllEnvs();
    api.close();
    await Promise.all(clients.map((client) => client.stop()));
  });

  it.each(REQUESTS.map((each) => [each.args, each] as const))('%s', async (args, request) => {
    const params = paramsOf(args);
    const [etcd, snapshot, context] = await Promise.all(
      clients.map((client) => answerOf(client, params)),
    );
    expect(etcd?.failure?.code).toBe(request.failure);
    const matchesNothing = /app=none|--contains not-secret/.test(args);
    expect(etcd?.opened === '').toBe(request.failure !== undefined || matchesNothing);
    expect(etcd?.opened).not.toMatch(PASSWORD);
    const opened = etcd?.opened;
    for (const [source, answer] of Object.entries({ snapshot, context })) {
      const exception = request[source as 'snapshot' | 'context'];
      if (exception) expect.soft(answer?.failure?.code, exception.why).toBe(exception.failure);
      else expect.soft(answer, source).toEqual({ ...etcd, opened });
    }
  });
});
