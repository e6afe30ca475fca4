/** The reading of a live API server that is sick, and the report on it. Time is faked. */
import { once } from 'node:events';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { readScrape } from '#engine/scrape/read/readScrape';
import { metricsReport } from '#diagnosis/metrics/report';
import { ClusterError, StatusError } from '#engine/sources/apiServer/client/errors';
import type { GetPath } from '#engine/sources/apiServer/client/kubectl';
import { scrapeServers } from '#engine/sources/apiServer/scrapeServers';
import { pause } from '#engine/sources/apiServer/timers';
import { readyzText } from '#test/apiServer/readyzText';
import { requestDump, type DumpedRequest } from '#test/apiServer/requestDump';

const START = Date.UTC(2026, 4, 4, 12);
const clock = { now: () => Date.now(), monotonic: () => Date.now() };

beforeEach(() => {
  vi.useFakeTimers({ now: START, toFake: ['setTimeout', 'clearTimeout', 'Date'] });
});
afterEach(() => {
  vi.useRealTimers();
});

/** Each function gets the seconds since the start. */
interface Server {
  readonly readyz?: string;
  /** Seconds until the answer, or how the request ends. */
  readonly reply?: (
    path: string,
    at: number,
  ) => number | 'refused' | 'throttled' | 'timeout' | 'silent';
  readonly failedChecks?: (at: number) => string[];
  readonly inFlight?: (at: number) => DumpedRequest[];
  /** More lines of a scrape. */
  readonly counters?: (at: number) => string;
  /** Seconds from the first byte of a scrape to its last. */
  readonly download?: (at: number) => number;
  readonly stopAt?: number;
}

const secondsNow = (): number => (Date.now() - START) / 1000;

function answer(path: string, server: Server): string {
  const { failedChecks = () => [], inFlight = () => [], counters = () => '' } = server;
  if (path.startsWith('/readyz')) return server.readyz ?? readyzText(failedChecks(secondsNow()));
  if (path.startsWith('/debug')) return requestDump(Date.now(), inFlight(secondsNow()));
  const of = 'group="",resource="pods",subresource="",verb="GET"';
  const count = 1 + Math.floor(secondsNow());
  return `apiserver_request_total{code="200",${of}} ${count}
apiserver_request_duration_seconds_count{${of}} ${count}
apiserver_request_duration_seconds_sum{${of}} ${count / 1000}
apiserver_request_duration_seconds_bucket{${of},le="1"} ${count}
apiserver_cache_list_total{group="",resource="pods"} 1
process_start_time_seconds 1000
${counters(secondsNow())}`;
}

async function watch(server: Server) {
  const paths: string[] = [];
  const stop = new AbortController();
  const get: GetPath = async function* (path, { signal = stop.signal, onSend } = {}) {
    signal.throwIfAborted();
    paths.push(path.replace(/\?.*/, ''));
    onSend?.();
    const reply = server.reply?.(path, secondsNow()) ?? 0;
    if (reply === 'refused') throw new ClusterError('connection refused', { kind: 'unreachable' });
    if (reply === 'timeout') {
      await pause(15_000, signal);
      signal.throwIfAborted();
      throw new ClusterError('no answer in 15 s', { kind: 'timeout' });
    }
    if (reply === 'throttled') {
      throw new StatusError('429', { status: 429, reason: '', upstream: '', continueToken: '' });
    }
    await (reply === 'silent' ? once(signal, 'abort') : pause(1000 * reply, signal));
    signal.throwIfAborted();
    yield answer(path, server);
    if (path !== '/metrics' || !server.download) return;
    await pause(1000 * server.download(secondsNow()), signal);
    yield '\n';
  };
  const { signal } = stop;
  if (server.stopAt !== undefined) {
    setTimeout(() => {
      stop.abort();
    }, 1000 * server.stopAt);
  }
  const frozenClock = { ...clock, monotonic: () => 0 };
  const read = (text: AsyncIterable<string>) =>
    readScrape('prod', text, { clock: frozenClock, signal });
  const [result] = await Promise.allSettled([
    scrapeServers(get, { seconds: 30, clock, signal, read }),
    vi.advanceTimersByTimeAsync(50_000),
  ]);
  if (result.status === 'rejected') throw result.reason;
  const scrapes = result.value;
  const options = { sort: undefined, top: undefined, byServer: false, seconds: undefined };
  const report = metricsReport(scrapes.newer, scrapes.older, { ...options, ...scrapes });
  return { ...report, ...report.verdict, paths, seconds: scrapes.seconds };
}

const lister = (): DumpedRequest[] => [
  { user: 'system:serviceaccount:shop:inventory', target: 'pods' },
];
const stuck = (at: number): DumpedRequest[] =>
  [1, 2, 3].map((i) => ({ user: 'bo', verb: 'get', target: 'pods', ageMs: 1000 * at + i }));

it('asks for the readiness first, and takes a sample before any scrape has arrived', async () => {
  const { status, paths } = await watch({ reply: (path) => (path === '/metrics' ? 1 : 0) });
  expect(status).toBe('healthy');
  expect(paths[0]).toBe('/readyz');
  expect(paths.slice(1, 3).join()).toContain('dump_requests');
});

it('names etcd, and the stalled requests as its victims, although a scrape is slow', async () => {
  const { findings, blindSpots } = await watch({
    reply: (path) => (path === '/metrics' ? 25 : 0),
    failedChecks: () => ['etcd'],
    inFlight: stuck,
  });
  expect(findings).toMatchObject([{ kind: 'etcd', basis: 'stated' }]);
  expect(findings[0]?.evidence?.join(' ')).toMatch(/3 gets of pods by bo.*answered only after/);
  expect(blindSpots[0]).toContain('no time for a second one');
});

it('covers half a minute although the first scrape arrives slowly', async () => {
  const { blindSpots } = await watch({ download: (at) => (at < 1 ? 9 : 0) });
  expect(blindSpots.join()).not.toContain('at least 30 s');
});

it.each([
  ['first', 30, (at: number) => at < 1],
  ['last', 36, (at: number) => at > 29],
])('if the %s scrape waits 6 s in a queue, the counters cover %i s', async (_, seconds, waits) => {
  const report = await watch({ reply: (path, at) => (path === '/metrics' && waits(at) ? 6 : 0) });
  expect(report.seconds).toBeCloseTo(seconds, 0);
});

it('reports a check that fails only for a part of the interval', async () => {
  const { headline } = await watch({
    failedChecks: (at) => (at > 8 && at < 18 ? ['shutdown'] : []),
  });
  expect(headline).toBe('The API server was not ready for a while: its check shutdown failed.');
});

it('keeps a stated fault of etcd if another check fails', async () => {
  const { findings } = await watch({
    failedChecks: () => ['shutdown'],
    counters: (at) =>
      ['pods', 'configmaps']
        .map(
          (
            resource,
          ) => `apiserver_request_total{code="500",group="",resource="${resource}",subresource="",verb="POST"} ${Math.floor(9 * at)}
etcd_request_errors_total{operation="create",group="",resource="${resource}"} ${Math.floor(9 * at)}
`,
        )
        .join(''),
  });
  expect(findings).toMatchObject([{ kind: 'apiServer' }, { reason: 'etcd-write-errors' }]);
});

it('reports stalled requests on a server that says it is ready', async () => {
  const { findings } = await watch({ inFlight: stuck });
  expect(findings).toMatchObject([
    { basis: 'measured', sentence: expect.stringMatching(/^3 requests are stalled/) as unknown },
  ]);
});

it.each(['refused', 'timeout', 'silent'] as const)(
  'leads with a server that dies (%s)',
  async (end) => {
    const { status, headline } = await watch({
      reply: (_, at) => (at < 10 ? 0 : end),
      inFlight: lister,
    });
    expect(status).toBe('trouble');
    expect(headline).toMatch(
      /^The API server stopped answering at 12:00:1\d UTC\. In flight just before: \d+ lists of pods by shop\/inventory\.$/,
    );
  },
);

it('keeps the counters of a server that answers again', async () => {
  const { span, headline } = await watch({
    reply: (_, at) => (at > 10 && at < 20 ? 'refused' : 0),
  });
  expect([span, headline]).toEqual(['between', expect.stringContaining('did not answer for')]);
});

it('sends a failed scrape again, and says so', async () => {
  let failures = 0;
  const { span, headline } = await watch({
    reply: (path, at) => (path === '/metrics' && at > 20 && failures++ === 0 ? 'refused' : 0),
  });
  expect([span, headline]).toEqual([
    'between',
    expect.stringMatching(/^Our request for \/metrics failed/),
  ]);
});

it('ignores one lost sample', async () => {
  let failures = 0;
  const { status } = await watch({
    reply: (path, at) => (path.startsWith('/debug') && at > 5 && failures++ === 0 ? 'refused' : 0),
  });
  expect(status).toBe('healthy');
});

it.each(['refused', 'timeout'] as const)(
  'reports no outage if only the samples fail (%s)',
  async (end) => {
    const { findings, blindSpots } = await watch({
      reply: (path) => (path.startsWith('/debug') ? end : 0),
    });
    expect(findings).toEqual([]);
    expect(blindSpots.join(' ')).toContain('gave no answer');
  },
);

it('reports an outage that lies between two regular checks of readiness', async () => {
  const { headline } = await watch({ reply: (_, at) => (at > 0.1 && at < 4.9 ? 'refused' : 0) });
  expect(headline).toContain('did not answer for');
});

it('reports no outage if flow control rejects the samples', async () => {
  const { findings } = await watch({
    reply: (path) => (path.startsWith('/debug') ? 'throttled' : 0),
  });
  expect(findings).toEqual([]);
});

it('does not call a slow server dead', async () => {
  const { headline } = await watch({ reply: () => 20 });
  expect(headline).toMatch(/^Our own request for \S+ was answered only after/);
});

it.each([
  ['[+]etcd ok\n[+]etcd-readiness ok', 'healthy'],
  ['[+]etcd excluded: ok\n[+]etcd-readiness ok', 'healthy'],
  ['[+]etcd excluded: ok\n[+]etcd-readiness excluded: ok', 'unknown'],
  ['[+]ping ok', 'unknown'],
])('calls etcd ready only if one of its checks ran: %j', async (checks, status) => {
  const { health } = await watch({ readyz: `${checks}\nreadyz check passed\n` });
  expect(health.slice(0, 2)).toEqual([
    { status: 'healthy', text: 'API server ready' },
    { status, text: status === 'healthy' ? 'etcd ready' : 'etcd not checked' },
  ]);
});

it('gives no all-clear without the readiness', async () => {
  const { status, health, blindSpots } = await watch({
    reply: (path) => (path.startsWith('/readyz') ? 'refused' : 0),
  });
  expect(health[0]).toEqual({ status: 'unknown', text: 'readiness unknown' });
  expect(status).not.toBe('healthy');
  expect(blindSpots[0]).toContain('/readyz could not be read');
});

it.each(['refused', 'silent'] as const)('fails if the server never answers (%s)', async (end) => {
  await expect(watch({ reply: () => end })).rejects.toBeInstanceOf(ClusterError);
});

it('reports the readiness and the samples when it is stopped', async () => {
  const { status, headline } = await watch({ stopAt: 10, inFlight: lister });
  expect(status).toBe('unknown');
  expect(headline).toMatch(
    /^The API server is ready\..*stopped early.*by shop\/inventory in flight\.$/,
  );
});
