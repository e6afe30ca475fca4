/** `overview` and `metrics --context`, on API servers behind a load balancer. */
import { writeFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runApp } from '#cli/app';
import { StoppedError } from '#cli/exit';
import { rowOutput } from '#cli/terminal/outputStreams';
import { systemClock } from '#common/time/clock';
import type { Overview } from '#protocol/reports/overview';
import { reasonOfCheck } from '#diagnosis/reasons/findReason';
// Loaded now, so that compiling it does not use up the time limit of a reading.
import '#engine/sources/apiServer/reportedUsage';
import { kubeconfigText, startFakeApiServer } from '#test/apiServer/fakeApiServer';
import { readyzText } from '#test/apiServer/readyzText';
import { requestDump } from '#test/apiServer/requestDump';
import { tempFolder } from '#test/tempFolder';
import { keptContext } from './support';

const folder = tempFolder();

interface Cluster {
  /** The start time of the server that answers the nth connection with a scrape. */
  readonly startOf?: (connection: number, isAfter: boolean) => number;
  readonly isNotReady?: (connection: number) => boolean;
  readonly forbidden?: RegExp;
  /** The user presses Ctrl-C when the interval has begun. */
  readonly isInterrupted?: boolean;
  readonly databaseBytes?: number;
  /** That each server answers between two scrapes. */
  readonly lists?: number;
  /** Each sample has a list of this user. */
  readonly user?: string;
}

async function run(cluster: Cluster, ...args: string[]) {
  const { startOf = () => 1000, forbidden, databaseBytes = 5e7, lists = 100 } = cluster;
  const { isNotReady = () => false } = cluster;
  const sockets: Socket[] = [];
  const stop = new AbortController();
  let isAfter = false;
  const { url, requests } = await startFakeApiServer(({ url = '', socket }, response) => {
    // The interval has begun when a connection that has carried a scrape takes a sample.
    isAfter ||= url.startsWith('/debug') && sockets.includes(socket);
    // Without samples, a connection's second scrape shows it.
    isAfter ||= url === '/metrics' && sockets.includes(socket);
    if (isAfter && cluster.isInterrupted) stop.abort(new StoppedError('interrupt'));
    if (forbidden?.test(url)) return void response.writeHead(403).end();
    const inFlight = cluster.user === undefined ? [] : [{ user: cluster.user, target: 'pods' }];
    if (url.startsWith('/debug')) return void response.end(requestDump(Date.now(), inFlight));
    if (url.startsWith('/readyz')) {
      const isReady = !isNotReady(sockets.indexOf(socket));
      return void response.writeHead(isReady ? 200 : 500).end(readyzText(isReady ? [] : ['etcd']));
    }
    if (!sockets.includes(socket)) sockets.push(socket);
    const count = 1 + (isAfter ? lists : 0);
    const of = 'group="",resource="pods",subresource="",verb="LIST"';
    response.end(`apiserver_resource_objects{group="",resource="pods"} 3000
apiserver_storage_size_bytes{storage_cluster_id="etcd-0"} ${databaseBytes}
apiserver_request_total{code="200",${of}} ${count}
apiserver_request_duration_seconds_count{${of}} ${count}
apiserver_request_duration_seconds_sum{${of}} ${count / 5}
apiserver_response_sizes_sum{${of}} ${count * 1e7}
apiserver_cache_list_total{group="",resource="pods"} ${count}
apiserver_cache_list_fetched_objects_total{group="",resource="pods"} ${3000 * count}
apiserver_cache_list_returned_objects_total{group="",resource="pods"} ${3000 * count}
go_memstats_last_gc_time_seconds 5000
process_start_time_seconds ${startOf(sockets.indexOf(socket), isAfter)}
`);
  });
  const file = join(folder, 'kubeconfig');
  writeFileSync(file, kubeconfigText({ server: url }));
  const argv = [...args, '--kubeconfig', file];
  const invocation = { program: 'etcd-list', argv };
  const written: string[] = [];
  const write = (text: string, done?: () => void): boolean => {
    written.push(text);
    done?.();
    return true;
  };
  const rows = rowOutput({ write, on: () => undefined }, stop, () => undefined);
  const { signal } = stop;
  const kept = keptContext({ clock: systemClock, env: { PATH: folder }, invocation, rows, signal });
  const code = await runApp(argv, kept.context, '0');
  const printed = written.join('');
  return {
    code,
    printed,
    said: kept.notes.join(' '),
    text: printed.replace(/\s+/g, ' '),
    requests,
  };
}

const overview = (cluster: Cluster, ...args: string[]) =>
  run(cluster, 'overview', '--interval=100ms', ...args);

describe('overview', () => {
  it('starts with the load, and ends each part with its command', async () => {
    const { code, printed, requests } = await overview({});
    expect(code).toBe(0);
    expect(printed).toMatch(
      /^✓ API server ready[^]*^API server load:\n⚠ Lists of Pods took 100 % of request time[^]*100 lists[^]*^More: etcd-list metrics .*--interval=0.1s\nCaveats: [^]*\n\nWhat fills etcd:\n[^]*^More: etcd-list usage [^]*^Source: prod · 1 API server · watched/m,
    );
    expect(printed.trimEnd().split('\n').length).toBeLessThanOrEqual(32);
    expect(new Set(requests.map(({ method }) => method))).toEqual(new Set(['GET']));
  });

  it('starts with a database near its limit if no client stands out', async () => {
    const { printed } = await overview({ databaseBytes: 8.5e9, lists: 0 }, '-o', 'json');
    expect(JSON.parse(printed)).toMatchObject({
      status: 'trouble',
      parts: [{ question: 'usage', status: 'trouble' }, { question: 'load' }],
    });
  });

  it('tells an account that may read nothing what it needs, without an error', async () => {
    const { code, said, text } = await overview({ forbidden: /./ });
    expect([code, said]).toEqual([1, '']);
    expect(text).toMatch(/This account may not read .* nonResourceURLs: \[\/metrics, \/debug/);
  });

  it('draws a bar for each account in flight, and for each resource', async () => {
    const { printed } = await overview({ user: 'system:serviceaccount:tools:inventory' });
    expect(printed).toMatch(/^ {2}tools\/inventory +█+ +(?:seen \d times?|~100 %)$/m);
    expect(printed).toMatch(/^ {2}pods +█{20} +3,000 objects$/m);
  });

  it.each(['table', 'json'])('prints no name with --anonymize, as %s', async (format) => {
    const cluster = { user: 'system:serviceaccount:tools:inventory' };
    const names = /tools|inventory|prod|kubeconfig=|127\.0/;
    expect((await overview(cluster, '-o', format)).printed).toMatch(names);
    const { printed, said } = await overview(cluster, '-o', format, '--anonymize');
    expect(printed).toContain('user-a-1');
    expect(printed + said).not.toMatch(names);
  });

  it('leads with a failed check, and gives no part an all-clear', async () => {
    const { code, printed, said } = await overview({ isNotReady: () => true }, '-o', 'json');
    expect([code, said]).toEqual([
      0,
      'warning: the API server is not ready: its check etcd failed',
    ]);
    const { status, parts } = JSON.parse(printed) as Overview & { status: string };
    expect([status, ...parts.map((part) => part.status)]).toEqual([
      'trouble',
      'trouble',
      'unknown',
    ]);
    expect(parts[0]?.findings[0]).toMatchObject({
      kind: 'etcd',
      basis: 'stated',
      reason: reasonOfCheck('etcd')?.reason.id,
    });
    expect(parts[0]?.verdict[0]).toMatch(/^The API server is not ready.* 100 lists of Pods/);
  });

  it.each([
    [true, 0, /^✕ API server not ready/],
    [false, 1, /^✓ API server ready/],
  ])(
    'shows the readiness to an account that may read nothing else (%s)',
    async (isDown, exit, start) => {
      const { code, text } = await overview({
        forbidden: /^(?!\/readyz)/,
        isNotReady: () => isDown,
      });
      expect([code, text]).toEqual([exit, expect.stringMatching(start)]);
    },
  );

  it('asks once for the requests in flight if that is forbidden, and prints the rule', async () => {
    const { text, requests } = await run({ forbidden: /debug/ }, 'overview', '--interval=1s');
    expect(text).toMatch(
      /API server load: ⚠ Lists of Pods .* nonResourceURLs: \[\/debug\/api_priority_and_fairness/,
    );
    expect(requests.filter(({ url }) => url?.startsWith('/debug'))).toHaveLength(1);
  });
});

describe('several API servers behind one address', () => {
  it('are all counted and sampled', async () => {
    const { text, requests } = await overview({ startOf: (n) => 1000 * (1 + (n % 3)) });
    expect(text).toMatch(/300 lists of Pods.* 3 API servers/);
    const sampled = requests.filter(({ url }) => url?.startsWith('/debug'));
    // One more connection takes samples during the search.
    expect(new Set(sampled.map(({ socket }) => socket)).size).toBe(4);
  });

  it('are each asked whether they are ready', async () => {
    const cluster = {
      startOf: (n: number) => 1000 * (1 + (n % 2)),
      isNotReady: (n: number) => n > 0 && n % 2 === 1,
    };
    expect((await run(cluster, 'metrics')).text).toMatch(/^✕ API server not ready/);
  });

  it('are found if the first four connections lead to the same one', async () => {
    const { text } = await overview({ startOf: (n) => (n < 4 ? 1000 : 2000) });
    expect(text).toContain('2 API servers');
  });

  it('are searched for with at most 13 connections', async () => {
    const { text, requests } = await run({ startOf: (n) => 100 * (n + 1) }, 'metrics');
    const scrapes = requests.filter(({ url }) => url === '/metrics');
    expect([text, scrapes.length]).toEqual([expect.stringContaining('13 API servers'), 13]);
  });

  it('may restart during the interval', async () => {
    const startOf = (_: number, isAfter: boolean) => (isAfter ? 6000 : 1000);
    const { code, text } = await overview({ startOf });
    expect([code, text]).toEqual([0, expect.stringContaining('has a different start time')]);
  });

  it('are not compared with each other', async () => {
    const startOf = (_: number, isAfter: boolean) => (isAfter ? 2000 : 1000);
    expect((await overview({ startOf })).text).toMatch(
      /Who loads the cluster is unknown: the API server that answered first did not answer again/,
    );
  });

  it('name no client with --by-server, and say so', async () => {
    const cluster = { startOf: (n: number) => 1000 * (1 + (n % 2)) };
    const { text } = await run(cluster, 'metrics', '--interval=100ms', '--by-server');
    expect(text).toContain('Figures by server name no client; an audit log does');
  });

  it('are said to be more if the search ends at its bound', async () => {
    const { text } = await run({ startOf: (n) => 100 * (n + 1) }, 'metrics');
    expect(text).toContain('13 of several API servers');
  });

  it('are not scraped 20 times because one has gone', async () => {
    const startOf = (n: number, isAfter: boolean) => (isAfter || n % 2 ? 1000 : 2000);
    const { requests } = await overview({ startOf });
    const last = requests.findLastIndex(({ url }) => url?.startsWith('/debug'));
    expect(requests.slice(last).filter(({ url }) => url === '/metrics').length).toBeLessThan(10);
  });
});

it('prints the rule for the requests in flight on a quiet cluster too', async () => {
  const { text } = await overview({ forbidden: /debug/, lists: 0 });
  expect(text).toContain('nonResourceURLs');
});

it.each(['overview', 'metrics'])('%s prints what is known after Ctrl-C', async (command) => {
  const { code, text } = await run({ isInterrupted: true }, command, '--interval=10m');
  expect([code, text]).toEqual([130, expect.stringContaining('the reading was stopped early')]);
});
