import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';
import { event, line, read, request } from './support';

const KEY = { requestURI: '/api/v1/pods', verb: 'list', userAgent: 'scanner/v1' };
const NAMES = Object.keys(KEY);
const table = (names: string[], cells: (string | number)[]): string =>
  [
    [...NAMES, ...names],
    [...Object.values(KEY), ...cells],
  ]
    .map((row) => `${row.join()}\n`)
    .join('');
const prefixed = NAMES.map((name) => `kubernetes.audit.${name}`);
const counts = async (input: string) =>
  (await read(input)).requests.map(({ uri, verb, agent, counted }) => [
    uri,
    verb,
    agent,
    counted?.count,
  ]);

async function audit(...inputs: string[]) {
  const folder = tempFolder();
  const files = inputs.map((_, i) => join(folder, `${i}.txt`));
  files.forEach((file, i) => {
    writeFileSync(file, inputs[i]!);
  });
  return runCommand(['audit', ...files]);
}

describe('a row with a count', () => {
  const documents = {
    'ES|QL': {
      columns: [...prefixed, 'COUNT(*)'].map((name) => ({ name })),
      values: [[...Object.values(KEY), 900]],
    },
    'a composite aggregation': {
      aggregations: { by: { buckets: [{ key: KEY, doc_count: 900 }] } },
    },
    Loki: { data: { result: [{ metric: KEY, value: [1_772_611_200, '900'] }] } },
    'flat names': [
      { ...Object.fromEntries(prefixed.map((name, i) => [name, Object.values(KEY)[i]])), n: 900 },
    ],
  };
  it.each([
    ...Object.entries(documents).flatMap(([name, value]) => [
      [`${name} in one line`, JSON.stringify(value)],
      [`${name}, indented`, JSON.stringify(value, null, 2)],
    ]),
    ['ES|QL as CSV', `${prefixed.join()},COUNT(*)\n${Object.values(KEY).join()},900\n`],
    [
      'a count of distinct users after it',
      table(['count(*)', 'count(DISTINCT user.username)'], [900, 2]),
    ],
    ['a count of distinct users before it', table(['dcount_User', 'count_'], [2, 900])],
    ['distinct audit IDs', table(['count(*)', 'count(DISTINCT auditID)'], [1800, 900])],
    ['a column that is named after a status', table(['count', '200'], [900, 850])],
    ["Grafana's name for it", table(['Time', 'Value #A'], ['2026-03-04 08:00:00', 900])],
    ["Athena's name for it", table(['_col3'], [900])],
    ['a time and a total', table(['time', 'total'], ['2026-03-04 08:00', 900])],
    [
      "Kibana's names",
      'Top 5 values of requestURI,verb.keyword,userAgent: Descending,Count of records\n/api/v1/pods,list,scanner/v1,900\n',
    ],
    ['uniq -c of fields', '    900 list\t/api/v1/pods\tscanner/v1\n'],
    ['uniq -c of arrays', '    900 ["list","/api/v1/pods","scanner/v1"]\n'],
    ['uniq -c of objects', `    900 ${JSON.stringify(KEY)}\n`],
  ])('is many requests: %s', async (_, input) => {
    expect(await counts(input)).toEqual([[...Object.values(KEY), 900]]);
  });

  it.each(['4,200', '4.200', '4\u202f200', "4'200", '4.2K'])('has the count %s', async (count) => {
    for (const input of [
      table(['count'], [`"${count}"`]),
      `${count} list /api/v1/pods scanner/v1\n`,
    ]) {
      expect(await counts(input)).toEqual([[...Object.values(KEY), 4200]]);
    }
  });

  it.each([
    ['7 654 /api/v1/pods', 7654, undefined, false],
    ['  2 000 111 /api/v1/pods', 2_000_111, undefined, false],
    ['7 654 429 /api/v1/pods', 7654, 429, true],
    ['7 429 /api/v1/pods', 7, 429, true],
    ['      7 429 /api/v1/pods', 7, 429, false],
    ['7\t429 /api/v1/pods', 7, 429, false],
  ])('tells thousands from a status in %j', async (text, count, code, isInDoubt) => {
    expect((await read(`${text}\n`)).requests).toMatchObject([{ code, counted: { count } }]);
    expect((await audit(`${text}\n`)).stderr.includes('a count and a status')).toBe(isInDoubt);
  });

  it.each(['Antal', 'Zahl der Dateien', 'Aufrufe je Namespace', 'times', 'reported', '件数'])(
    'is not one request if its count has the unknown name %s',
    async (name) => {
      const input = table([name], [640]);
      expect(await counts(input)).toEqual([]);
      expect((await audit(input)).stderr).toContain(`unclear whether "${name}" counts`);
    },
  );

  it.each(['sourcePort', 'time_ms', 'resourceVersion', 'pid'])(
    'is one request if its only number is %s',
    async (name) => {
      expect(await counts(table([name], [640]))).toEqual([[...Object.values(KEY), undefined]]);
    },
  );

  it('has thousands after a comma in the column Value', async () => {
    expect(await counts(table(['Value'], ['"48,211"']))).toEqual([[...Object.values(KEY), 48_211]]);
  });

  it('is no event if its count is empty, even as the first row', async () => {
    const input = `${table(['count'], [''])}/api/v1/nodes,list,a,900\n`;
    expect(await counts(input)).toEqual([['/api/v1/nodes', 'list', 'a', 900]]);
    expect((await audit(input)).stderr).toMatch(/1 counted row: each needs a count/);
  });

  it.each(['Other,list,scanner/v1', 'Sonstige,list,a', '/api/v1/nodes,list,Other'])(
    'is no request and no program if it stands for all others: %s',
    async (cells) => {
      const input = `${table(['count'], [900])}${cells},7000\nTotal,,,7900\n`;
      expect(await counts(input)).toEqual([[...Object.values(KEY), 900]]);
      expect((await audit(input)).stdout).toContain('7,000 requests are not broken down');
    },
  );

  it('needs only a URL, and then names no client', async () => {
    const { stdout } = await audit(
      'Top URLs\n\n   4100 "/api/v1/secrets"\n     40 "/api/v1/nodes?limit=500"\n',
    );
    expect(stdout).toMatch(/lists all Secrets 4,100 times[^]*names no client[^]*4,140 requests/);
  });

  it("is read by GKE's method and resource name", async () => {
    const { requests } = await read(
      'principal_email,method_name,resource_name,status_code,count\nann,io.k8s.core.v1.pods.list,core/v1/pods,8,900\n',
    );
    expect(requests).toMatchObject([
      {
        uri: '/api/v1/pods',
        verb: 'list',
        user: 'ann',
        code: 429,
        hasQuery: false,
        counted: { count: 900 },
      },
    ]);
  });

  it.each([
    [
      table(['count(DISTINCT username)'], [3]),
      /skipped 1 row.*unclear whether "count\(DISTINCT username\)" counts/,
    ],
    [table(['total', 'hits'], [3, 4]), /unclear whether "total" or "hits" counts/],
    [table(['count', 'p99'], [3, 4]), /numbers in "p99" were not used/],
    [table(['Time', 'anzahl'], ['2026-03-04 08:00:00', 3]), /unclear whether "anzahl" counts/],
    [table(['Value #A', 'Value #B'], [3, 4]), /unclear whether "Value #A" or "Value #B" counts/],
    [table(['Value'], ['1.234']), /such as "1.234", is not clearly a whole number/],
    [table(['Value'], ['12.5']), /such as "12.5", is not clearly/],
    [table(['Value'], ['12 req/s']), /such as "12 req\/s", is not clearly/],
    [table(['Value'], ['NaN']), /such as "NaN", is not clearly/],
    [table(['Value'], ['12 Bil']), /such as "12 Bil", is not clearly/],
    [table(['count'], ['4,211']), /such as "4,211", is not clearly/],
    [table(['count'], ['1.2K']), /1 count is rounded/],
    [`${table(['Time', 'Value'], ['08:00', 3])}/api/v1/pods,list,a,08:01,3\n`, /instant query/],
    [table(['latency_ms'], [3]), /numbers in "latency_ms" were not used/],
    [table(['stageTimestamp', 'antal'], ['2026-03-04T08:00:00Z', 3]), /"antal" were not used/],
    [JSON.stringify({ result: [{ metric: KEY, values: [[1, '5']] }] }, null, 1), /instant query/],
    [
      JSON.stringify({ buckets: [{ key: '/api/v1/pods', doc_count: 5 }] }),
      /needs a count and the request's URI/,
    ],
  ])('gets a warning if its count is in doubt: %s', async (input, warning) => {
    expect((await audit(input)).stderr).toMatch(warning);
  });

  const timed = { ...KEY, requestReceivedTimestamp: '2026-03-04T08:00:00.100Z' };
  it.each([
    [
      'a line of a log behind its number',
      '  7\tI0304 08:00:00.000000 1 httplog.go:134] "HTTP" verb="LIST" URI="/api/v1/pods" latency="1ms" userAgent="a" resp=200\n',
    ],
    ['an event without an ID behind its number', `7 ${JSON.stringify(timed)}\n`],
    [
      "an event with a shipper's figures",
      JSON.stringify({ ...timed, linecount: 1, country: 'DE' }),
    ],
    [
      "an event in a shipper's record",
      JSON.stringify({ count: 1, user: 'fluentd', message: line('a') }),
    ],
  ])('is not %s', async (_, input) => {
    expect(await counts(input)).toMatchObject([{ 3: undefined }]);
  });

  it('is skipped if its count is empty', async () => {
    expect((await read(`${table(['count'], [9])}/api/v1/nodes,list,a,\n`)).skips).toEqual([
      'few-columns 1 in line 3',
    ]);
  });

  it('gets a warning if the file has every row twice', async () => {
    expect((await audit('9 /api/v1/pods\n3 /api/v1/nodes\n'.repeat(2))).stderr).toContain(
      'each row twice',
    );
  });

  it('does not give away the name of a column with --anonymize', async () => {
    const input = table(['count', 'acme'], [3, 4]);
    const { stderr } = await runCommand(['audit', '--anonymize', '-'], { input });
    expect(stderr).toContain('the numbers in a column were not used');
  });

  it('is not an event behind its line number', async () => {
    expect(await counts(`     7\t${line('a')}\n`)).toMatchObject([{ 3: undefined }]);
  });

  it('gets a warning if another file has the same rows', async () => {
    const rows = [
      { ...KEY, count: 900 },
      { ...KEY, verb: 'get', count: 5 },
    ];
    const csv = `${table(['count'], [900])}/api/v1/pods,get,scanner/v1,5\n`;
    const warning = /0\.txt and .*1\.txt have the same rows, so these requests count 2 times/;
    expect((await audit(csv, JSON.stringify(rows.toReversed()))).stderr).toMatch(warning);
    expect((await audit(csv.replaceAll('pods', 'jobs'), JSON.stringify(rows))).stderr).not.toMatch(
      warning,
    );
  });
});

describe.each([
  ['in one line', 0],
  ['indented', 2],
])('aggregations of Elasticsearch, %s', (_, indent) => {
  const hits = { hits: [{ _source: JSON.parse(line('a')) as unknown }] };
  const composite = (nested = {}) => ({ buckets: [{ ...nested, key: KEY, doc_count: 900 }] });
  const result = (aggregations: object, more = {}): string =>
    JSON.stringify({ took: 3, hits: { hits: [] }, ...more, aggregations }, null, indent);
  const ROWS = [[...Object.values(KEY), 900]];

  it.each([
    ['the key of the next page', { by: { after_key: KEY, ...composite() } }],
    [
      'a filter around them',
      { lists: { doc_count: 1000, by: { after_key: KEY, ...composite() } } },
    ],
  ])('count only their buckets, and not %s', async (_, aggregations) => {
    expect(await counts(result(aggregations))).toEqual(ROWS);
    expect((await read(result(aggregations))).skips).toEqual([]);
  });

  it.each([
    ['terms', { codes: { buckets: [{ key: 429, doc_count: 400 }] } }],
    ['a sum', { requests: { value: 9000 } }],
    ['top hits', { sample: { hits } }],
  ])('name nested %s, and keep the count of the bucket', async (_, nested) => {
    const input = result({ by: composite(nested) });
    expect(await counts(input)).toEqual(ROWS);
    expect((await audit(input)).stderr).toContain('skipped the nested aggregations of 1 bucket');
  });

  it.each([
    ['terms', { uris: { buckets: [{ key: '/api/v1/pods', doc_count: 900 }] } }],
    ['top hits', { sample: { hits } }],
  ])('are refused if only nested %s have the URI', async (_, nested) => {
    const users = { buckets: [{ key: 'ann', doc_count: 900, ...nested }] };
    const { code, stderr } = await audit(result({ users }));
    expect(code).toBe(1);
    expect(stderr).toMatch(/nested aggregations.*use one composite aggregation/);
  });

  it.each([
    ['a second aggregation', result({ a: composite(), b: composite() })],
    ['hits', result({ a: composite() }, { hits })],
  ])('get a warning beside %s', async (_, input) => {
    expect((await audit(input)).stderr).toContain('a request may count more than once');
  });

  const sample = { hits };
  it.each([
    ['a bucket without a key', { buckets: [{ doc_count: 1, sample }] }],
    ['a bucket whose count comes last', { buckets: [{ sample, doc_count: 1 }] }],
    ['named buckets', { buckets: { slow: { doc_count: 1, sample } } }],
    ['a filter', { doc_count: 1, sample }],
    ['three filters', { doc_count: 1, a: { doc_count: 1, b: { doc_count: 1, sample } } }],
    ['a list that is only named buckets', { buckets: [hits.hits[0]!._source] }],
  ])('give the events in %s', async (_, found) => {
    expect(await read(result({ found }))).toMatchObject({ requests: [request('a')], skips: [] });
  });

  const noEvents = { doc_count: 70, sample: { hits: { hits: [{ _id: 'a' }] } } };
  it.each([
    ['a bucket without a key', { buckets: [noEvents] }],
    ['named buckets', { buckets: { slow: noEvents } }],
    ['a filter', noEvents],
    ['two filters', { doc_count: 90, inner: noEvents }],
  ])('name the count of %s whose top hits hold no event', async (_, lost) => {
    const { skips } = await read(result({ by: composite(), lost }));
    expect(skips).toContainEqual(expect.stringContaining('few-columns 1'));
  });

  it.each([
    ['that matches nothing', { doc_count: 0, sample: { hits: { hits: [] } } }],
    ['around the last, empty page', { doc_count: 70, by: { buckets: [] } }],
  ])('skip no row in a filter %s', async (_, empty) => {
    expect((await read(`${line('a')}\n${result({ empty })}`)).skips).toEqual([]);
  });

  const three = { hits: { hits: ['a', 'b', 'c'].map((id) => ({ _id: id, _source: event(id) })) } };
  const keyless = { buckets: [{ doc_count: 3, three, last: 'end' }] };
  describe.each([
    ['a bucket without a key', keyless],
    ['two such buckets, one in the other', { buckets: [{ doc_count: 3, keyless }] }],
  ])('that are cut off in %s', (_, by) => {
    it.each([
      ['between two hits', /"_id": ?"c".*/s, '', ['a', 'b']],
      ['in a string', /c",\s*"_source.*/s, '', ['a', 'b']],
      ['before another record', /c",\s*"_source.*/s, `\n${line('d')}\n`, ['a', 'b', 'd']],
      ['after the hits', /"last".*/s, '', ['a', 'b', 'c']],
    ])('give the whole events and name a cut %s', async (_, cut, rest, whole) => {
      const { ids, skips } = await read(result({ by }).replace(cut, rest));
      expect(ids).toEqual(whole);
      expect(skips).toContainEqual(expect.stringContaining('cut-json 1'));
      expect(skips.join()).not.toContain('few-columns');
    });
  });

  it('add no top hits to the counts if a cut takes the key of the last bucket', async () => {
    const by = { buckets: [...composite().buckets, ...composite({ three }).buckets] };
    const input = result({ by }).replace(/"_id": ?"c".*/s, '');
    expect(await counts(input)).toEqual(ROWS);
    expect((await read(input)).skips.join()).toContain('cut-json 1');
  });

  it('name top hits that are not valid JSON', async () => {
    const input = result({ by: { buckets: [{ three }] } }).replace('"_id":', '"_id"');
    expect((await read(`${line('d')}\n${input}`)).skips.join()).toContain('unreadable 1');
  });

  it('keep the count of a bucket whose key follows many top hits', async () => {
    const many = { hits: { hits: new Array(1000).fill(hits.hits[0]) } };
    expect(await counts(result({ by: composite({ many }) }))).toEqual(ROWS);
  });

  it('name top hits that are too large to hold', async () => {
    const many = { hits: { hits: new Array(10_000).fill(hits.hits[0]) } };
    const { ids, skips } = await read(result({ by: { buckets: [{ many }] } }));
    expect([ids, skips.join()]).toEqual([[], expect.stringContaining('too-large 1')]);
  });

  it('take the user from a source of that name', async () => {
    const by = { buckets: [{ key: { ...KEY, user: 'ann' }, doc_count: 900 }] };
    expect((await read(result({ by }))).requests).toMatchObject([{ user: 'ann' }]);
  });
});

describe('rounded times', () => {
  const durations = async (...times: string[][]) => {
    const rows = times.map(
      (pair) => `/api,get,${pair.map((time) => `2026-03-04T08:00:${time}Z`).join()}\n`,
    );
    const { requests } = await read(
      `requestURI,verb,requestReceivedTimestamp,stageTimestamp\n${rows.join('')}`,
    );
    return requests.map(({ receivedAt = 0, stageAt }) => stageAt && stageAt - receivedAt);
  };

  it.each([[['00', '01']], [['00.000', '00.000']], [['00.250', '00.250']], [['00', '00.900']]])(
    'give no duration: %j',
    async (pair) => {
      expect(await durations(pair)).toEqual([undefined]);
    },
  );

  it('do not include a whole second among exact times', async () => {
    expect(await durations(['00.100', '01.100'], ['01.000', '02.000'])).toEqual([1000, 1000]);
  });

  it('do not include whole seconds before the first exact time', async () => {
    expect(await durations(['00.000', '03.000'], ['04.000', '04.010'])).toEqual([3000, 10]);
  });

  it('get a note', async () => {
    const times = {
      requestReceivedTimestamp: '2026-03-04T08:00:00Z',
      stageTimestamp: '2026-03-04T08:00:01Z',
    };
    expect((await audit(line('a', times))).stderr).toMatch(/whole seconds.*durations are unknown/);
  });
});

describe('an empty result', () => {
  const insights = (status: string, recordsScanned: number): string =>
    JSON.stringify(
      { results: [], statistics: { recordsMatched: 0, recordsScanned }, status },
      null,
      1,
    );
  it.each([
    [insights('Complete', 689), 'matched none of 689 events'],
    [insights('Complete', 0), 'found no events at all'],
    [insights('Running', 12), 'still running'],
    [insights('Timeout', 12), 'ended before it had a result'],
    ['[]\n', 'matched no events'],
    [`${NAMES.join()},count\n`, 'matched no events'],
    ['{"hits":{"total":{"value":0},"hits":[]}}', 'matched no events'],
    ['{"status":"success","data":{"resultType":"vector","result":[]}}', 'matched no events'],
  ])('says why: %s', async (input, why) => {
    const { code, stderr } = await audit(input);
    expect(code).toBe(1);
    expect(stderr).toContain(why);
    expect(stderr).toContain('error: the result of the query has no rows');
  });
});
