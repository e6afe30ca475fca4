import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { MAX_DEPTH, MAX_TEXT_LENGTH } from '#diagnosis/audit/log/limits';
import { bySize } from '#test/testSize';
import { event, line, read, request } from './support';

const events = [event('a'), event('b')];
const lines = [line('a'), line('b')];
const json = (value: unknown, indent?: number): string => JSON.stringify(value, null, indent);
const cell = (text: string): string => `"${text.replaceAll('"', '""')}"`;
const each = (wrap: (text: string) => string): string => lines.map(wrap).join('\n');
const loki = { data: { result: [{ stream: {}, values: lines.map((text) => ['1', text]) }] } };
const flat = (id: string): Record<string, string> => ({
  auditID: id,
  requestURI: request(id).uri,
  verb: 'list',
  'user.username': 'ann',
  'user.groups.0': 'dev',
  'sourceIPs.0': '10.0.0.7',
  userAgent: 'heron/1.2 (linux)',
  'objectRef.resource': 'deployments',
  'objectRef.namespace': 'shop',
  'objectRef.apiGroup': 'apps',
  'responseStatus.code': '200',
  requestReceivedTimestamp: '2026-05-06 10:00:01.00025',
  stageTimestamp: '2026-05-06T12:00:01.50025+02:00',
});
const table = (prefix: string, delimiter: string): string =>
  [
    Object.keys(flat('')).map((name) => prefix + name),
    Object.values(flat('a')),
    Object.values(flat('b')),
  ]
    .map((row) => row.join(delimiter))
    .join('\r\n');

const aksRow = (id: string): Record<string, unknown> => {
  const from = event(id);
  return {
    AuditId: id,
    ResponseObject: line('forged'),
    Verb: from.verb,
    RequestUri: from.requestURI,
    Level: null,
    User: json(from.user),
    UserAgent: from.userAgent,
    SourceIps: from.sourceIPs,
    ObjectRef: from.objectRef,
    ResponseStatus: json(from.responseStatus),
    RequestReceivedTime: from.requestReceivedTimestamp,
    StageReceivedTime: from.stageTimestamp,
  };
};
const logAnalytics = (rows: readonly Record<string, unknown>[]): object => ({
  tables: [
    {
      name: 'PrimaryResult',
      columns: Object.keys(rows[0] ?? {}).map((name) => ({ name, type: 'string' })),
      rows: rows.map((row) => Object.values(row)),
    },
  ],
});
const aksAudit = logAnalytics([aksRow('a'), aksRow('b')]);
const azureDiagnostics = logAnalytics(lines.map((text) => ({ Category: 'audit', log_s: text })));

const FORMS: Readonly<Record<string, string>> = {
  'JSON lines': lines.join('\n'),
  'lines that end with CR LF': `${lines.join('\r\n')}\r\n`,
  'indented events': events.map((one) => json(one, 2)).join('\n'),
  'events with sorted fields': each((text) =>
    json(Object.fromEntries(Object.entries(JSON.parse(text) as object).sort())),
  ),
  'an array': json(events),
  'an indented array': json(events, 2),
  'an array with an event in each line': `[\n${lines.join(',\n')}\n]`,
  'an array of strings': json(lines, 2),
  'an EventList': json({ kind: 'EventList', items: events }),
  'an object of events': json({ a: events[0], b: events[1] }, 1),
  'records without line breaks': lines
    .map((message) => json({ logEvents: [{ message }] }))
    .join(''),
  'a message in each line': each((message) => json({ time: 1, message })),
  'a message in a message': each((log) =>
    json({ body: json({ properties: { log: `${log}\n` } }) }),
  ),
  'messages that grep found': each((text) => `  "message": ${json(text)},`),
  'an answer of Loki': json(loki),
  'an indented answer of Loki': json(loki, 2),
  'an answer of Elasticsearch': json(
    { hits: { hits: events.map((audit) => ({ _source: { kubernetes: { audit } } })) } },
    2,
  ),
  'an answer of Log Analytics for AKSAudit': json(aksAudit),
  'an indented answer of Log Analytics for AKSAudit': json(aksAudit, 2),
  'an answer of Log Analytics for AzureDiagnostics': json(azureDiagnostics),
  'an indented answer of Log Analytics for AzureDiagnostics': json(azureDiagnostics, 2),
  'a prefix of a container runtime': each((text) => `2026-05-06T10:00:02Z stdout F ${text}`),
  'braces before and text after': each((text) => `10:00 {job="audit"} ${text} (end)`),
  'a logfmt value': each((text) => `level=info msg=${json(text)}`),
  'tab-separated text': each((text) => `EVENTS\t17\t${text}\tstream`),
  CSV: `@timestamp,@message\n${each((text) => `2026-05-06,${cell(text)}`)}`,
  'CSV without a header': each((text) => `1;${cell(text)}`),
  'CSV with a title and semicolons': `Export, May\n\nTime;log_s\n${each((text) => `1;${cell(text)}`)}`,
  'CSV with line breaks in its cells': `time,Line\n${events.map((one) => `1,${cell(json(one, 2))}`).join('\n')}`,
  'CSV with a column for each field': table('', ','),
  'TSV with a column for each nested field': table('kubernetes.audit.', '\t'),
  'JSON with flattened fields': json([flat('a'), flat('b')], 2),
};

describe.each(Object.entries(FORMS))('%s', (_, log) => {
  const expected = { requests: [request('a'), request('b')], skips: [] };

  it.each([65_536, 7])('gives its requests in pieces of %i bytes', async (size) => {
    expect(await read(log, size)).toMatchObject(expected);
  });

  it.each(['utf8', 'utf16le'] as const)(
    'is read as %s with a byte order mark',
    async (encoding) => {
      expect(await read(Buffer.from(`\ufeff${log}`, encoding), 101)).toMatchObject(expected);
    },
  );
});

describe('large records', () => {
  const ids = Array.from({ length: 3000 }, (_, i) => `id-${i}`);

  it.each([
    ['events', ids.map((id) => event(id))],
    ['messages', ids.map((id) => line(id))],
  ])('gives all %s of a line of megabytes, in order', async (_, items) => {
    expect(await read(json({ items }))).toMatchObject({ ids, skips: [] });
    expect(await read(json(items))).toMatchObject({ ids, skips: [] });
  });

  it('gives all rows of a Log Analytics answer of megabytes, in order', async () => {
    const rows = ids.map(aksRow);
    rows[1] = { ...rows[1], ResponseObject: line('forged', { note: 'x'.repeat(500_000) }) };
    expect(await read(json(logAnalytics(rows)))).toMatchObject({ ids, skips: [] });
  });

  const responseObject = { items: Array<string>(5000).fill('x'.repeat(1000)) };

  it('reads the times behind a response of megabytes', async () => {
    const log = `${line('a', { responseObject })}\n${line('b')}`;
    expect(await read(log)).toMatchObject({ requests: [request('a'), request('b')], skips: [] });
  });

  it('counts a message beyond the limit without its end, and reads on', async () => {
    const logEvents = [{ message: line('a', { responseObject }) }, { message: line('b') }];
    expect(await read(json({ logEvents }))).toMatchObject({
      ids: ['a', 'b'],
      skips: ['too-large 1 in line 1', 'cut-event 1 in line 1'],
    });
  });

  it('skips a CSV row beyond the limit, and reads on', async () => {
    const rows = [line('a'), 'x'.repeat(MAX_TEXT_LENGTH * 1.1), line('b')];
    expect(
      await read(`n,message\n${rows.map((text) => `1,${cell(text)}\n`).join('')}`),
    ).toMatchObject({
      ids: ['a', 'b'],
      skips: ['too-large 1 in line 3'],
    });
  });

  it.each([undefined, 1])('reports nesting beyond the limit (indent %s)', async (indent) => {
    const nest = (levels: number): object => (levels === 0 ? event('a') : { in: nest(levels - 1) });
    expect((await read(json(nest(MAX_DEPTH - 2), indent))).ids).toEqual(['a']);
    const { ids, skipped } = await read(`${json(nest(MAX_DEPTH + 1), indent)}\n${line('b')}`);
    expect([ids, skipped.map(({ kind }) => kind)]).toEqual([['b'], ['too-deep']]);
  });

  it('does not overflow the stack on endless brackets', async () => {
    const { ids, skips } = await read(`{"a":${'['.repeat(200_000)}\n${line('b')}`);
    expect([ids, skips]).toEqual([['b'], ['too-deep 1 in line 1', 'unreadable 1 in line 1']]);
  });
});

describe('columns', () => {
  it.each([
    'auditid,verb,requesturi,user.username,useragent,stagetimestamp',
    'AUDIT_ID,VERB,REQUEST_URI,USERNAME,USER_AGENT,STAGE_TIMESTAMP',
    'Audit ID,Verb,Request URI,User,User Agent,Stage Timestamp',
  ])('may be spelled %s', async (header) => {
    const row = 'a,list,/api/v1/pods,ann,heron,2026-05-06T10:00:01Z';
    expect(await read(`${header}\n${row}\n`)).toMatchObject({
      requests: [{ id: 'a', verb: 'list', uri: '/api/v1/pods', user: 'ann', agent: 'heron' }],
      skips: [],
    });
  });

  it.each([{ user: '{"username":"an' }, { responseStatus: "{'code': 429}" }])(
    'with broken JSON such as %j are reported',
    async (broken) => {
      expect(await read(line('a', broken))).toMatchObject({
        ids: ['a'],
        skips: ['broken-cell 1 in line 1'],
      });
    },
  );
});

describe('events that are cut off', () => {
  const whole = line('a', { responseObject: { items: [{ note: 'some text' }] } });
  const cut = whole.slice(0, whole.indexOf(' text'));
  const timeless = { ...request('a'), receivedAt: undefined, stageAt: undefined };

  it.each([
    ['a line', cut],
    ['a message', json({ message: `${cut}[Truncated...]` })],
    ['the line around a message', json({ message: cut }).slice(0, -2)],
    ['a line that ends before a value', cut.slice(0, cut.lastIndexOf('"'))],
  ])('counts %s, and says so', async (_, text) => {
    expect(await read(`${line('b')}\n${text}\n${line('c')}`)).toMatchObject({
      requests: [request('b'), timeless, request('c')],
      skips: ['cut-event 1 in line 2'],
    });
  });

  it.each([
    ['an event', whole],
    ['a message', json({ message: whole })],
  ])('loses neither %s silently nor the next line, wherever the cut is', async (_, text) => {
    for (let end = 1; end < text.length - 2; end += bySize(7, 1)) {
      const { requests, skipped } = await read(`${text.slice(0, end)}\n${line('b')}`);
      expect(requests.at(-1), `cut at ${end}`).toEqual(request('b'));
      expect(
        skipped.map(({ count }) => count),
        `cut at ${end}`,
      ).toEqual([1]);
      if (requests.length > 1) expect(requests[0]).toMatchObject({ agent: 'heron/1.2 (linux)' });
    }
  });

  it.each([0, 2])('says that an export with indent %i ends inside its JSON', async (indent) => {
    const text = json({ events: [event('a'), event('b')] }, indent);
    const { ids, skipped } = await read(text.slice(0, text.indexOf('"b"') + 2));
    expect([ids, skipped[0]?.kind]).toEqual([['a'], 'cut-json']);
  });

  it('reports a hole of NUL bytes that joins two events', async () => {
    const { skipped } = await read(`${line('a').replace('ann', 'an\0\0\0n')}\n${line('b')}`);
    expect(skipped).toMatchObject([{ line: 1 }]);
  });

  it('reports a first line whose beginning is missing', async () => {
    const { ids, skips } = await read(`${line('a').slice(200)}\n${line('b')}`);
    expect([ids, skips]).toEqual([['b'], ['unreadable 1 in line 1']]);
  });

  it.each([0, 2])('reports the end of a first event with indent %i, however short', async (n) => {
    const text = json(event('a', { annotations: { reason: 'allowed by "view"' } }), n);
    for (let start = text.indexOf('stageTimestamp'); start < text.length; start++) {
      const { ids, skipped } = await read(`${text.slice(start)}\n${json(event('b'), n)}`);
      expect([ids, skipped], `cut at ${start}`).toMatchObject([['b'], [{ kind: 'unreadable' }]]);
    }
  });

  it('does not take a title with braces for the end of an event', async () => {
    const { ids, skips } = await read(`Common labels: {job="audit"}\n${line('a')}`);
    expect([ids, skips]).toEqual([['a'], []]);
  });
});

describe('what is not a request', () => {
  it.each([undefined, 2])(
    'ignores events that a client put into its own (indent %s)',
    async (indent) => {
      const forged = event('a', { userAgent: line('x'), responseObject: { data: event('y') } });
      expect((await read(json(forged, indent))).ids).toEqual(['a']);
    },
  );

  it('passes over the other lines of a log without a warning', async () => {
    const others = [
      'FLAG: --audit-log-version="audit.k8s.io/v1"',
      'err="no \\"a\\"" {b c}',
      '{"level":"info"}',
    ];
    expect(await read([...others, line('a')].join('\n'))).toMatchObject({ ids: ['a'], skips: [] });
  });

  it('reports an event without a verb, and one without a time', async () => {
    const log = [
      line('a', { verb: 1 }),
      line('b', { requestReceivedTimestamp: '6.5.2026', stageTimestamp: 0 }),
    ];
    expect((await read(log.join('\n'))).skips).toEqual([
      'unreadable 1 in line 1',
      'no-time 1 in line 2',
    ]);
  });

  it('reads the events after a hole of NUL bytes', async () => {
    expect(await read(`${'\0'.repeat(5000)}${line('a')}`)).toMatchObject({
      ids: ['a'],
      skips: ['not-text 1 in line 1'],
    });
  });

  it('finds the next line after any text', async () => {
    const piece = fc.constantFrom(...'{}[]",:\\ \n1a'.split(''), '"responseObject":', '{"a":');
    await fc.assert(
      fc.property(fc.array(piece, { maxLength: 40 }), async (pieces) => {
        expect((await read(`${pieces.join('')}\n${line('a')}`)).ids).toEqual(['a']);
      }),
    );
  });
});
