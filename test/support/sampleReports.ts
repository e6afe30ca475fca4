/** Sample reports for the comparison and diagnosis pages. */
import type { Way, WayResult, WaysCompared, WaysForecast } from '../../server/protocol/compare';
import type { DiagnosedEndpoint } from '../../server/protocol/connections';

const costs: readonly (readonly [way: Way, requests: number, keys: number])[] = [
  ['pages', 7, 12_700],
  ['stream', 1, 10_230],
  ['naive', 100, 10_000],
  ['adaptive', 3, 11_400],
];

export const forecast: WaysForecast = {
  keys: 20_000,
  sampled: 500,
  matched: 5,
  ways: costs.map(([way, requests, keys]) => ({
    way,
    description: 'a description of the strategy that needs two lines on a narrow page',
    isOurs: way !== 'pages',
    estimate: { requests, keys, bytes: keys * 2000, atLeast: false },
  })),
};

export const forecastWithoutStream: WaysForecast = {
  ...forecast,
  ways: forecast.ways.map((each) => (each.way === 'stream' ? { ...each, estimate: null } : each)),
};

export function wayResult(
  way: Way,
  requests: number,
  fetched = 10_000,
  state: 'done' | 'incomplete' = 'done',
): WayResult {
  const evaluated = Math.min(fetched, 9901);
  const counts = { lists: 1, requests, fetched, overFetched: fetched - evaluated, evaluated };
  const sizes = {
    bytes: fetched * 2000,
    largestReplyBytes: Math.round((fetched * 2000) / requests),
  };
  return {
    way,
    state,
    figures: { ...counts, ...sizes, returned: 100, durationMs: 200 + requests * 3 },
  };
}

export const compared: WaysCompared = {
  ways: costs.map(([way, requests, keys]) => wayResult(way, requests, keys)),
  agreement: 'All 4 runs gave the same 100 objects at revision 9: keys, revisions and values.',
};

export const stopped: WaysCompared = {
  ways: [
    wayResult('pages', 7, 12_700),
    { way: 'stream', state: 'unsupported' },
    wayResult('naive', 31, 3100, 'incomplete'),
    { way: 'adaptive', state: 'notRun' },
  ],
  failure: { code: 'cancelled', sentence: 'The request was cancelled.' },
};

export const healthy: DiagnosedEndpoint = {
  endpoint: 'etcd-0.example:2379',
  checks: [
    { name: 'TCP', outcome: 'ok', text: 'connected' },
    { name: 'TLS', outcome: 'ok', text: 'TLS 1.3' },
  ],
};

export const broken: DiagnosedEndpoint = {
  endpoint: 'etcd-1.example:2379',
  checks: [
    { name: 'TCP', outcome: 'ok', text: 'connected' },
    { name: 'TLS', outcome: 'failed', text: 'the certificate of <b>etcd-1</b> has expired' },
    { name: 'RangeStream', outcome: 'skipped', text: 'not checked' },
  ],
  fix: 'Renew the certificate of this member, and restart it.',
};
