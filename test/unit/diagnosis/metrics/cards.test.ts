import { expect, it } from 'vitest';
import { describeMetrics } from '#diagnosis/metrics/describeMetrics';
import { reportJson } from '#diagnosis/metrics/reportJson';
import { rankingOf } from '#diagnosis/metrics/resourceTable';
import { metricsReport } from '#diagnosis/metrics/report';
import { busyLoads, scrapeText } from '#test/reports/sampleScrape';
import { expectShortCards } from '../shortCards';
import { read } from '../../engine/scrape/texts';

const options = { sort: undefined, byServer: false, top: undefined, seconds: 60 };

/** A minute in which the server answered so many such requests, in 5 ms each. */
function reportOnMinute(requests: number, verb: string, code: number) {
  const labels = `group="",resource="configmaps",verb="${verb}"`;
  const scrape = (count: number) =>
    read(`apiserver_request_total{code="${code}",${labels}} ${count}
apiserver_request_duration_seconds_count{${labels}} ${count}
apiserver_request_duration_seconds_sum{${labels}} ${count * 0.005}
`);
  return metricsReport([scrape(requests + 1)], [scrape(1)], options);
}

it.each([
  [30_000, 'PUT', 200, 'warning', 'Writes', 'healthy'],
  [30_000, 'GET', 200, 'warning', 'Gets', 'healthy'],
  [30_000, 'PUT', 500, 'error', 'Errors', 'trouble'],
  [40, 'PUT', 500, 'error', 'Errors', 'trouble'],
])(
  'rates %d of %s with %d as %s, and ranks by %s',
  (count, verb, code, severity, header, failures) => {
    const report = reportOnMinute(count, verb, code);
    const { findings, tables, health } = describeMetrics(report, { isVerbose: true });
    expectShortCards(findings);
    expect(findings[0]).toMatchObject({ severity, when: 'watched for 1 min' });
    expect(tables[0].columns[rankingOf(report).suggested]?.header).toBe(header);
    expect(health?.[1]?.status).toBe(failures);
  },
);

it('puts the 429s before the lists that repeat, also in JSON', () => {
  const report = metricsReport([read(scrapeText(busyLoads))], [], options);
  expectShortCards(report.verdict.findings);
  const { verdict } = JSON.parse(reportJson(report)) as { verdict: { findings: object[] } };
  expect(verdict.findings.slice(0, 2)).toMatchObject([
    { kind: 'rejected', severity: 'error', title: 'Lists of Pods are rejected with 429' },
    { kind: 'etcdLoad', severity: 'warning' },
  ]);
});

it('shows the 503s of an aggregated API, which the counters of requests miss', () => {
  const scrape = (count: number) =>
    read(`apiserver_request_total{code="200",group="",resource="pods",verb="GET"} ${count}
apiserver_request_terminations_total{code="503",component="aggregator",group="a.example.org",resource="things",verb="LIST"} ${count}
`);
  const report = metricsReport([scrape(41)], [scrape(1)], options);
  const { findings, tables, health } = describeMetrics(report);
  expect(findings[0]?.severity).toBe('error');
  expect(tables[0].rows[0]?.cells.map(({ text }) => text).join(' ')).toBe(
    'a.example.org – – – – 40 – –',
  );
  expect(health).toContainEqual({ status: 'trouble', text: '40 failed (50 %)' });
});

it('calls the reason for 429s a guess if no counter states it', () => {
  const [first] = metricsReport([read(scrapeText(busyLoads))], [], options).verdict.findings;
  expect(first).toMatchObject({ kind: 'rejected', basis: 'guessed' });
  expect(first?.advice.join(' ')).toContain('The counters do not say why');
});

it('says where the time of a slow server went, and does not clear its clients', () => {
  const scrape = (n: number) => {
    const series = (verb: string, resource: string, count: number, seconds: number) => {
      const labels = `group="",resource="${resource}",scope="cluster",verb="${verb}"`;
      return `apiserver_request_total{code="200",${labels}} ${1 + n * count}
apiserver_request_duration_seconds_count{${labels}} ${1 + n * count}
apiserver_request_duration_seconds_sum{${labels}} ${n * count * seconds}
`;
    };
    return read(
      series('GET', 'configmaps', 40, 2) + series('GET', '', 20, 2) + series('PUT', 'nodes', 30, 2),
    );
  };
  const [card] = describeMetrics(metricsReport([scrape(1)], [scrape(0)], options)).findings;
  expect(card?.basis).toBe('guessed');
  expect(card?.figures.at(-1)).toBe('gets of ConfigMaps took 57 % of the time');
});
