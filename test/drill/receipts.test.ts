/** The receipts of `etcd-list get` beside the counters of the newest API server, for the same lists. */
import { beforeAll, describe, expect, it } from 'vitest';
import { etcdMissing } from '#test/etcd/etcdServer';
import type { CliResult } from '#test/processes/cli';
import { runCommand } from '#test/processes/inProcess';
import { requireOrSkip } from '#test/requireOrSkip';
import { etcdList } from '../cluster/etcdList';
import { findControlPlane, newestRelease } from '../cluster/programs.mjs';
import { startControlPlane, type ControlPlane } from './controlPlane';
import { labelOf, scrapeApiServer } from './counters';
import { create } from './workloads';

const programs = findControlPlane(newestRelease);
const HINT = 'see node test/programs/get.mjs';
const isMissing = requireOrSkip(`Kubernetes ${newestRelease}`, programs, HINT);

/** The API server never lists this resource by itself, so its counters show only our lists. */
const RESOURCE = 'podtemplates';
const NAMESPACES = ['default', 'kube-public', 'kube-system'];
const OBJECTS = 90;

const SERVERS = [
  { title: 'RangeStream on', etcd: '3.7', gate: true, streams: true },
  { title: 'RangeStream off', etcd: '3.7', gate: false, streams: false },
  { title: 'RangeStream on, and an etcd that lacks it', etcd: '3.6', gate: true, streams: false },
] as const;

interface List {
  readonly namespace?: string;
  readonly query: Readonly<Record<string, string>>;
  /** Whether it reads etcd with RangeStream where that is possible. */
  readonly canStream: boolean;
}

const LISTS: readonly List[] = [
  { query: {}, canStream: true },
  { query: { limit: '25' }, canStream: true },
  { query: { limit: '90' }, canStream: true },
  { query: { limit: '7' }, namespace: 'kube-public', canStream: true },
  { query: {}, namespace: 'empty', canStream: true },
  { query: { labelSelector: 'rare' }, canStream: true },
  { query: { fieldSelector: 'metadata.namespace=default' }, canStream: true },
  { query: { labelSelector: 'rare', limit: '2' }, canStream: false },
  { query: { labelSelector: 'n in (0,1,2)', limit: '20' }, canStream: false },
  { query: { labelSelector: 'n=none', limit: '1' }, canStream: false },
  { query: { fieldSelector: 'metadata.name=t-40', limit: '5' }, canStream: false },
  { query: { fieldSelector: 'metadata.name=t-3' }, namespace: 'default', canStream: false },
];

const FLAGS: Readonly<Record<string, string>> = {
  limit: '--limit',
  continue: '--continue',
  labelSelector: '--selector',
  fieldSelector: '--field-selector',
};

function pathOf({ namespace, query }: Omit<List, 'canStream'>): string {
  const scope = namespace === undefined ? '' : `/namespaces/${namespace}`;
  return `/api/v1${scope}/${RESOURCE}?${new URLSearchParams(query).toString()}`;
}

function argsOf({ namespace, query }: List): string[] {
  const options = Object.entries(query).map(([name, value]) => `${FLAGS[name]!}=${value}`);
  const scope = namespace === undefined ? '-A' : `--namespace=${namespace}`;
  // Without either flag, `get` reads pages of 500, as kubectl does.
  if (query['limit'] === undefined) options.push('--chunk-size=0');
  return ['get', RESOURCE, scope, '-o', 'name', '--receipt=json', ...options];
}

/** Together they are larger than one message of a stream may be. */
function podTemplate(i: number): [path: string, body: object] {
  const labels = { n: String(i % 7), ...(i % 19 === 0 && { rare: '' }) };
  const metadata = { name: `t-${i}`, labels, annotations: { padding: 'x'.repeat(20_000) } };
  const template = { spec: { containers: [{ name: 'app', image: 'registry.example/app:2' }] } };
  const namespace = NAMESPACES[i % NAMESPACES.length]!;
  return [pathOf({ namespace, query: {} }), { metadata, template }];
}

interface Cost {
  /** To etcd, without a stream that it refused (rule M2). */
  readonly requests: number;
  readonly fetched: number;
  readonly evaluated: number;
  readonly returned: number;
}

interface Page extends Cost {
  readonly streamed: boolean;
  readonly names: readonly string[];
  /** The key in the continue token. Its revision is that of the moment. */
  readonly nextKey: string | undefined;
  readonly remainingItemCount: number | null;
}

function keyOf(token: string): string | undefined {
  if (token === '') return undefined;
  return (JSON.parse(Buffer.from(token, 'base64url').toString()) as { start: string }).start;
}

async function serverPage(plane: ControlPlane, list: List): Promise<[Page, token: string]> {
  const before = await scrapeApiServer(plane);
  const { status, text } = await plane.api.get(pathOf(list));
  expect(status, text.slice(0, 500)).toBe(200);
  const after = await scrapeApiServer(plane);
  const rise = (name: string, ...labels: RegExp[]): number =>
    after.sum(name, labelOf(RESOURCE), ...labels) - before.sum(name, labelOf(RESOURCE), ...labels);
  const { items, metadata } = JSON.parse(text) as {
    items: { metadata: { name: string } }[];
    metadata: { continue?: string; remainingItemCount?: number };
  };
  const { continue: token = '', remainingItemCount = null } = metadata;
  const page = {
    requests: rise('etcd_requests_total', /operation="(get|list|listStream)"/),
    fetched: rise('apiserver_storage_list_fetched_objects_total'),
    evaluated: rise('apiserver_storage_list_evaluated_objects_total'),
    returned: rise('apiserver_storage_list_returned_objects_total'),
    streamed: rise('etcd_requests_total', /operation="listStream"/) > 0,
    names: items.map((item) => `podtemplate/${item.metadata.name}`),
    nextKey: keyOf(token),
    remainingItemCount,
  };
  return [page, token];
}

function receiptLine({ code, stderr }: CliResult, type: string): unknown {
  expect(code, stderr).toBe(0);
  return JSON.parse(stderr.split('\n').find((line) => line.startsWith(`{"type":"${type}"`))!);
}

interface Total extends Cost, Pick<Page, 'streamed' | 'remainingItemCount'> {
  readonly refusedStreams?: number;
  readonly samples?: { readonly requests: number };
  readonly continue: string;
}

async function ourPage(plane: ControlPlane, list: List, gates: string): Promise<Page> {
  const result = await etcdList(plane, [...argsOf(list), gates]);
  const total = receiptLine(result, 'total') as Total;
  const { fetched, evaluated, returned, streamed, remainingItemCount } = total;
  return {
    requests: total.requests - (total.refusedStreams ?? 0) - (total.samples?.requests ?? 0),
    fetched,
    evaluated,
    returned,
    streamed,
    names: result.stdout.split('\n').filter((line) => line !== ''),
    nextKey: keyOf(total.continue),
    remainingItemCount,
  };
}

/** What `get --context` reads from the server's counters. */
async function costInContext({ address }: ControlPlane, list: List): Promise<Cost> {
  const env = { KUBECONFIG: address.kubeconfig };
  const result = await runCommand([...argsOf(list), '--context=test'], { env });
  return (receiptLine(result, 'apiServer') as { etcd: Cost }).etcd;
}

for (const { title, etcd, gate, streams } of SERVERS) {
  describe.skipIf(isMissing || etcdMissing(etcd))(`Kubernetes ${newestRelease}, ${title}`, () => {
    const gates = `--feature-gates=EtcdRangeStream=${String(gate)}`;
    let plane: ControlPlane;

    beforeAll(async () => {
      plane = await startControlPlane(
        programs!,
        [gates, `--watch-cache-sizes=${RESOURCE}#0`],
        etcd,
      );
      return () => plane.stop();
    });

    beforeAll(() =>
      create(
        plane.api,
        Array.from({ length: OBJECTS }, (_, i) => podTemplate(i)),
      ),
    );

    it.each(LISTS.map((list) => [decodeURIComponent(pathOf(list)), list] as const))(
      'counts what the receipt shows for each page of %s',
      async (_, first) => {
        for (let list = first; ;) {
          const [theirs, token] = await serverPage(plane, list);
          expect(theirs.streamed).toBe(streams && list.canStream);
          expect(await ourPage(plane, list, gates)).toEqual(theirs);
          if (list === first) {
            const { requests, fetched, evaluated, returned } = theirs;
            const cost = { requests, fetched, evaluated, returned };
            expect(await costInContext(plane, list)).toMatchObject(cost);
          }
          if (token === '') break;
          list = { ...first, query: { ...first.query, continue: token } };
        }
      },
    );
  });
}
