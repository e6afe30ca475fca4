import { describe, expect, it } from 'vitest';
import { describeMetrics } from '#diagnosis/metrics/output/describeMetrics';
import { reportJson, type MetricsDocument } from '#diagnosis/metrics/output/reportJson';
import { rankingOf } from '#diagnosis/metrics/output/resourceTable';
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
  expect(health).toContainEqual({ status: 'trouble', text: '40 requests failed (50 %)' });
});

describe('requests without a resource', () => {
  const CALM = `apiserver_request_total{code="200",group="",resource="configmaps",verb="GET"} 1500
apiserver_request_total{code="200",group="",resource="",subresource="/version",verb="GET"} 4
`;
  const DENIED = `authorization_attempts_total{result="allowed"} 1504
authorization_attempts_total{result="no-opinion"} 120
`;
  const gauge = (group: string): string =>
    `aggregator_unavailable_apiservice{name="v1.${group}"} 1\n`;
  const unanswered = (path: string, count: number): string =>
    `apiserver_request_terminations_total{code="503",component="aggregator",group="",resource="",subresource="${path}",verb="GET"} ${count}\n`;

  /** The titles of the cards, and the errors of each row. A star marks a row that a finding is about. */
  function screenOf(text: string) {
    const { findings, tables } = describeMetrics(metricsReport([read(text)], [], options), {
      isVerbose: true,
      top: 9,
    });
    const rows = tables[0].rows.map(
      ({ cells, item }) =>
        `${cells[0]?.text} ${cells[5]?.text}${item && 'standsOut' in item && item.standsOut ? ' *' : ''}`,
    );
    return { titles: findings.map(({ title }) => title), rows };
  }

  it('gives denials their own row, and an empty resource in JSON', () => {
    expect(screenOf(CALM + DENIED).rows).toEqual([
      '(resource unknown) 120 *',
      'configmaps 0',
      '(discovery and other paths) 0',
    ]);

    const { verdict } = JSON.parse(
      reportJson(metricsReport([read(CALM + DENIED)], [], options)),
    ) as MetricsDocument;
    expect(verdict.findings).toMatchObject([{ kind: 'refused', resource: '' }]);
    expect(verdict.findings[0]).not.toHaveProperty('unnamed');
  });

  it('shows no verbs for denials, and does not count them as failures', () => {
    const { tables, health } = describeMetrics(metricsReport([read(CALM + DENIED)], [], options));
    expect(tables[0].rows[0]?.cells.map(({ text }) => text).join(' ')).toBe(
      '(resource unknown) – – – – 120 – –',
    );
    expect(health).toContainEqual({ status: 'healthy', text: 'no requests failed' });
  });

  it('keeps the errors of discovery in its row', () => {
    const failed =
      'apiserver_request_total{code="500",group="",resource="",subresource="/apis",verb="GET"} 200\n';
    expect(screenOf(CALM + failed).rows).toEqual([
      '(discovery and other paths) 200 *',
      'configmaps 0',
    ]);
  });

  it('gives a dead API one card, with the name from its path', () => {
    const dead =
      gauge('tills.example') + unanswered('/apis/tills.example/v1', 90) + unanswered('/apis', 30);
    expect(screenOf(CALM + dead)).toEqual({
      titles: ['The aggregated API tills.example is unavailable'],
      rows: [
        'tills.example 90 *',
        '(unknown aggregated API) 30',
        'configmaps 0',
        '(discovery and other paths) 0',
      ],
    });
  });

  it('gives two dead APIs a card each', () => {
    const dead = gauge('tills.example') + gauge('bins.example') + unanswered('/apis', 30);
    const { findings } = metricsReport([read(CALM + dead)], [], options).verdict;
    expect(findings.map(({ program, figures }) => [program, figures])).toEqual([
      ['tills.example', []],
      ['bins.example', []],
    ]);
  });

  it('keeps the card of an aggregated API that nothing names', () => {
    const { titles, rows } = screenOf(CALM + DENIED + unanswered('/apis', 30));
    expect(titles[0]).toBe('An aggregated API is unavailable');
    expect(rows.slice(0, 2)).toEqual(['(resource unknown) 120 *', '(unknown aggregated API) 30 *']);
  });

  it('ranks the table of a slow server by time, whatever was denied', () => {
    const labels = 'group="",resource="pods",verb="GET"';
    const slow = `apiserver_request_total{code="200",${labels}} 100
apiserver_request_duration_seconds_count{${labels}} 100
apiserver_request_duration_seconds_sum{${labels}} 300
`;
    expect(screenOf(CALM + DENIED + slow).rows[0]).toBe('pods 0');
  });
});

it.each([
  ['GET', 'Requests'],
  ['LIST', 'Resources'],
])('has a row for both resources that a card names, for the verb %s', (verb, title) => {
  const series = (code: number, resource: string, count: number): string =>
    `apiserver_request_total{code="${code}",group="",resource="${resource}",verb="${verb}"} ${count}\n`;
  const others = ['nodes', 'services', 'events'].map((resource) => series(200, resource, 7));
  const text = series(429, 'secrets', 50) + series(429, 'pods', 40) + others.join('');
  const allowed = 'authorization_attempts_total{result="allowed"} 111\n';
  const report = metricsReport([read(text + allowed)], [], options);
  const { findings, tables } = describeMetrics(
    report,
    verb === 'GET' ? { top: 1, isVerbose: true } : {},
  );
  expect(findings[0]?.figures[0]).toContain('Secrets and Pods');
  expect(tables[0].title).toBe(title);
  expect(tables[0].rows.map(({ cells }) => cells[0]?.text)).toEqual(['secrets', 'pods']);
  expect(reportJson(report)).not.toContain('"named"');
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
  const { findings, notes } = describeMetrics(metricsReport([scrape(1)], [scrape(0)], options));
  expect(findings[0]?.basis).toBe('guessed');
  expect(findings[0]?.figures.join()).not.toContain('of request time');
  expect(notes.join()).toContain('Gets of ConfigMaps took 57 % of request time');
});

it('calls gets of /api and /apis API discovery', () => {
  const series = (resource: string, subresource: string, seconds: number): string => {
    const labels = `group="",resource="${resource}",subresource="${subresource}",verb="GET"`;
    return `apiserver_request_total{code="200",${labels}} 20
apiserver_request_duration_seconds_count{${labels}} 20
apiserver_request_duration_seconds_sum{${labels}} ${seconds}
`;
  };

  const scrape = read(series('', '/apis', 0.06) + series('', '/api', 0.04));
  expect(metricsReport([scrape], [], options).verdict.headline).toContain('of API discovery took');
});

it("names the writes of a resource once, also if some are the API server's own", () => {
  const series = (verb: string, resource: string, seconds: number): string => {
    const labels = `group="",resource="${resource}",verb="${verb}"`;
    return `apiserver_request_total{code="200",${labels}} 10
apiserver_request_duration_seconds_count{${labels}} 10
apiserver_request_duration_seconds_sum{${labels}} ${seconds}
`;
  };

  const text =
    series('PUT', 'secrets', 0.03) +
    series('POST', 'secrets', 0.03) +
    series('GET', 'pods', 0.04) +
    'apiserver_selfrequest_total{group="",resource="secrets",verb="PUT"} 10\n';
  expect(metricsReport([read(text)], [], options).verdict.headline).toContain(
    'Writes of Secrets took 60 % of request time and gets of Pods 40 %.',
  );
});

it('shows the open watches beside those that ended, if the scrape has their gauge', () => {
  const scrape = (count: number, gauge: string) =>
    read(`apiserver_request_total{code="200",group="",resource="secrets",verb="WATCH"} 7
apiserver_request_total{code="500",group="",resource="secrets",verb="PUT"} ${count}
apiserver_storage_objects{resource="secrets"} 3
apiserver_storage_list_total{resource="secrets"} 0
${gauge}`);
  const reportWith = (gauge: string) =>
    metricsReport([scrape(900, gauge)], [scrape(1, gauge)], options);
  const lastColumns = (gauge: string) =>
    describeMetrics(reportWith(gauge), { isVerbose: true })
      .tables.slice(0, 2)
      .map(({ columns, rows }) => [columns.at(-1)?.header, rows[0]?.cells.at(-1)?.text]);
  const open = 'apiserver_longrunning_requests{group="",resource="secrets",verb="WATCH"} 64\n';

  expect(lastColumns(open)).toEqual([
    ['Open watches', '64'],
    ['Open watches', '64'],
  ]);
  expect(JSON.parse(reportJson(reportWith(open)))).toMatchObject({
    resources: [{ resource: 'secrets', openWatches: 64 }],
  });
  expect(lastColumns('').flat()).not.toContain('Open watches');
});
