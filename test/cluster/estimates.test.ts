/** Compares what `explain` and `get` say on a context with the counters of a real API server. */
import { expect, inject, it, onTestFinished } from 'vitest';
import type { Figure } from '#common/text/estimatedFigure';
import type { RequestCost } from '#explain/cost/model';
import type { WorkedOut } from '#protocol/costs/served';
import { startEtcd } from '#test/etcd/etcdServer';
import { runCommand } from '#test/processes/inProcess';
import { Counters } from '../drill/counters';
import type { ApiClient } from './apiServer';
import { pathOf, startOwnCluster } from './ownCluster';
import { drawLists, drawWorkloads, NAMESPACES, RESOURCES, type DrawnList } from './unevenLists';

/** Not `PROPERTY_SEED`: on some clusters, a fair sample misses more sizes than this test allows. */
const { ESTIMATES_SEED = '1', ESTIMATES_LISTS = '60' } = process.env;

/** The server's own reads are rare, and only add to a counter. A wrong count differs in every try. */
const MAX_TRIES = 5;

interface Reply {
  readonly items: readonly unknown[];
  readonly metadata: { readonly continue?: string };
}

function urlOf({ resource, namespace, labelSelector, limit }: DrawnList, token: string): string {
  const query = new URLSearchParams({ labelSelector, limit: String(limit), continue: token });
  return `${pathOf(resource, namespace)}?${query.toString()}`;
}

async function send(api: ApiClient, list: DrawnList, token: string) {
  const got = { rows: 0, bytes: 0, token };
  do {
    const { status, text } = await api.get(urlOf(list, got.token));
    expect(status, text).toBe(200);
    const { items, metadata } = JSON.parse(text) as Reply;
    got.rows += items.length;
    got.bytes += text.length;
    got.token = metadata.continue ?? '';
  } while (list.pages === 'all' && got.token !== '');
  return got;
}

async function measure(api: ApiClient, list: DrawnList, token: string) {
  const scrape = async () => new Counters((await api.get('/metrics', 'text/plain')).text);
  const before = await scrape();
  const got = await send(api, list, token);
  const after = await scrape();
  return {
    ...got,
    keys: after.fetchedFromEtcd(list.resource) - before.fetchedFromEtcd(list.resource),
    scanned: after.scanned(list.resource) - before.scanned(list.resource),
  };
}
type Measured = Awaited<ReturnType<typeof measure>>;

/** Asks as a user without `/metrics`, whose mean sizes depend on when the server last counted. */
async function ask(kubeconfig: string, list: DrawnList, token: string) {
  const { resource, namespace, labelSelector, limit, pages } = list;
  const context = [`--kubeconfig=${kubeconfig}`, '--context=reader'];
  const get = ['get', resource, namespace ? `-n${namespace}` : '-A', `--selector=${labelSelector}`];
  get.push(pages === 'all' || limit === 0 ? `--chunk-size=${limit}` : `--limit=${limit}`);
  if (token) get.push(`--continue=${token}`);
  const request = pages === 'all' ? ['kubectl', ...get] : [urlOf(list, token)];
  const explained = await runCommand(['explain', '-ojson', ...context, ...request]);
  const got = await runCommand([...get, ...context, '-oname', '--receipt=json']);
  expect([explained.code, got.code], explained.stderr + got.stderr).toEqual([0, 0]);
  const receipt = got.stderr.split('\n').findLast((line) => line.startsWith('{'))!;
  const { rows, workedOut } = JSON.parse(receipt) as { rows: number; workedOut: WorkedOut };
  const { answer, cost } = JSON.parse(explained.stdout) as { answer: string; cost: RequestCost };
  return { answer, cost, rows, pages: workedOut.etcd?.pages ?? [] };
}
type Said = Awaited<ReturnType<typeof ask>>;

const holds = (figure: Figure | undefined, real: number): boolean =>
  figure !== undefined && figure.low <= real && real <= figure.high;

/** Names the counts that the server contradicts. If a snapshot decides, a range spans both cases. */
function wrongCounts({ answer, cost, rows, pages }: Said, real: Measured): string[] {
  const stated = (pattern: RegExp): number | undefined => {
    const digits = pattern.exec(answer)?.[1];
    return digits === undefined ? undefined : Number(digits.replaceAll(',', ''));
  };
  const pageKeys = pages.reduce((sum, page) => sum + page.keys, 0);
  const checks = {
    'rows of get': rows === real.rows,
    'pages of get': real.keys === 0 || pages.length === 0 || pageKeys === real.keys,
    'rows of explain': holds(cost.sent.objects, real.rows),
    'reads of explain': holds(cost.etcd.keys, real.keys) && holds(cost.scanned, real.scanned),
    'keys in the headline': (stated(/\) would read ([\d,]+) key/) ?? real.keys) === real.keys,
    'scans in the headline':
      (stated(/\) would read [^;]*scan ([\d,]+) (?!to)/) ?? real.scanned) === real.scanned,
  };
  return Object.entries(checks).flatMap(([name, isRight]) => (isRight ? [] : [name]));
}

function gradeSize(size: Figure | undefined, real: number): 'unknown' | 'close' | 'fair' | 'wrong' {
  if (size === undefined) return 'unknown';
  const factor = Math.max(size.likely / real, real / size.likely);
  if (factor <= 1.1) return 'close';
  return factor <= 2 ? 'fair' : 'wrong';
}

it.skipIf(inject('cluster') === undefined)(
  'states the counts that the server counts, and estimates the bytes that it sends',
  { timeout: 1_200_000 },
  async ({ annotate }) => {
    const etcd = await startEtcd('3.7');
    onTestFinished(() => etcd.stop());
    const { api, create, kubeconfig } = await startOwnCluster({
      etcdUrl: etcd.url,
      namespaces: NAMESPACES,
      resources: [...RESOURCES, 'namespaces'],
      // A compaction would expire tokens and snapshots in the middle of a comparison.
      flags: ['--etcd-compaction-interval=24h'],
    });
    const workloads = drawWorkloads(Number(ESTIMATES_SEED));
    for (const { resource, namespace, objects } of workloads) {
      await Promise.all(objects.map((object) => create(pathOf(resource, namespace), object)));
    }

    const selected = { close: 0, fair: 0, wrong: 0, unknown: 0 };
    const others = { ...selected };
    for (const list of await drawLists(
      workloads,
      Number(ESTIMATES_SEED),
      Number(ESTIMATES_LISTS),
    )) {
      const token = list.pages === 'second' ? (await send(api, list, '')).token : '';
      const said = await ask(kubeconfig, list, token);
      let real = await measure(api, list, token);
      for (let tries = 1; tries < MAX_TRIES && wrongCounts(said, real).length > 0; tries++) {
        real = await measure(api, list, token);
      }
      const details = JSON.stringify({ list, real, said });
      expect.soft(wrongCounts(said, real), details).toEqual([]);
      if (real.rows === 0) continue;
      const grade = gradeSize(said.cost.sent.json, real.bytes);
      (list.labelSelector ? selected : others)[grade]++;
      if (grade === 'unknown') expect.soft(list.resource, details).toBe('secrets');
      // The objects of one app have one size, so any sample of them is right.
      else if (list.labelSelector.startsWith('app=')) expect.soft(grade, details).toBe('close');
    }
    await annotate(`Bytes sent: ${JSON.stringify({ selected, others })}`);
    expect(selected.wrong).toBeLessThan((selected.close + selected.fair) / 10);
    expect(others.wrong).toBeLessThan(others.close + others.fair);
  },
);
