import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { runApp } from '#cli/app';
import { systemClock } from '#common/time/clock';
import type { ListedRequest } from '#diagnosis/audit/requests/listRequests';
import { tempFolder } from '#test/tempFolder';
import { keptContext } from './support';

const START = Date.UTC(2026, 2, 9, 10);
const SHOP = '/api/v1/namespaces/shop';
const folder = tempFolder();

const timeAt = (ms: number): string => new Date(START + ms).toISOString().replace('Z', '250Z');
const answer = (code: number, message = '') => ({
  responseStatus: { metadata: {}, message, code },
});

/** A get by `crawler`, unless `more` says otherwise. */
const event = (auditID: string, second: number, ms = 5, more: object = {}) => ({
  kind: 'Event',
  apiVersion: 'audit.k8s.io/v1',
  auditID,
  stage: 'ResponseComplete',
  requestURI: `${SHOP}/pods/web`,
  verb: 'get',
  user: { username: 'ann' },
  sourceIPs: ['10.0.0.7'],
  userAgent: 'crawler/v1.0 (linux/amd64)',
  ...answer(200),
  requestReceivedTimestamp: timeAt(1000 * second),
  stageTimestamp: timeAt(1000 * second + ms),
  ...more,
});

const linesOf = (events: readonly object[]): string =>
  events.map((each) => `${JSON.stringify(each)}\n`).join('');

let files = 0;
function logOf(content: string | readonly object[]): string {
  const path = join(folder, `${++files}.log`);
  writeFileSync(path, typeof content === 'string' ? content : linesOf(content));
  return path;
}

function start(argv: readonly string[], stdin: Readable = Readable.from([])) {
  const kept = keptContext({
    clock: systemClock,
    stdin,
    invocation: { program: 'etcd-list', argv },
  });
  return { kept, done: runApp(['audit', ...argv], kept.context, '0') };
}

async function run(...argv: string[]) {
  const { kept, done } = start(argv);
  return { code: await done, printed: kept.rows.join(''), said: kept.notes.join('\n') };
}

const listed = async (...argv: string[]): Promise<ListedRequest[]> =>
  JSON.parse((await run(...argv, '--requests', '-o', 'json')).printed) as ListedRequest[];
const idsOf = async (...argv: string[]): Promise<string[]> =>
  (await listed(...argv)).map(({ auditID }) => auditID);

const LIST = { verb: 'list', requestURI: '/api/v1/pods' };
const WATCH = { verb: 'watch', requestURI: '/api/v1/pods?watch=1&resourceVersion=5' };
const mixed = logOf([
  event('lost', 0, 0, { stage: 'RequestReceived', responseStatus: undefined }),
  event('fast', 1, 0, { stage: 'RequestReceived', responseStatus: undefined }),
  event('fast', 1),
  event('sluggish', 2, 80),
  event('slow', 3, 2500),
  event('list', 4, 2500, LIST),
  event('watch', 5, 2, { ...WATCH, stage: 'ResponseStarted' }),
  event('throttled', 6, 900, answer(429, 'Too many requests, please try again later.')),
  event('failed', 7, 1, answer(500, 'the moon is down')),
  event('probe', 7, 900, { requestURI: '/readyz' }),
  event('missing', 8, 1, answer(404)),
  event('watch', 5, 50_000, WATCH),
  event('other', 100, 5, { userAgent: 'crawler-two/v1', sourceIPs: ['10.0.0.8'] }),
]);

describe('audit --requests', () => {
  it('prints each request once, in aligned columns', async () => {
    const { code, printed } = await run(mixed, '--requests', '--until=10:00:02.5');
    expect(code).toBe(0);
    expect(printed.split('\n')).toEqual([
      'TIME                        TOOK  STATUS  PROGRAM  VERB  URI                               USER  ADDRESS   POD  AUDIT ID  MESSAGE',
      '2026-03-09T10:00:01.000Z  5.0 ms  200     crawler  get   /api/v1/namespaces/shop/pods/web  ann   10.0.0.7  –    fast',
      '2026-03-09T10:00:02.000Z   80 ms  200     crawler  get   /api/v1/namespaces/shop/pods/web  ann   10.0.0.7  –    sluggish',
      '2026-03-09T10:00:00.000Z       –  –       crawler  get   /api/v1/namespaces/shop/pods/web  ann   10.0.0.7  –    lost      no answer in the log',
      '',
    ]);
  });

  it('says how long a watch was open, if the log has its end', async () => {
    const begun = (id: string) => event(id, 1, 2, { ...WATCH, stage: 'ResponseStarted' });
    const ended = (id: string) => event(id, 1, 3000, WATCH);
    const events = [begun('open'), begun('short'), ended('short'), ended('back'), begun('back')];
    const log = logOf([...events, ended('short')]);
    expect((await listed(log)).map(({ auditID, durationMs }) => [auditID, durationMs])).toEqual([
      ['short', 3000],
      ['back', 3000],
      ['open', null],
    ]);
  });

  it('prints as many requests as the report counts', async () => {
    const { total } = JSON.parse((await run(mixed, '-o', 'json')).printed) as { total: object };
    expect(total).toMatchObject({ requests: (await idsOf(mixed, mixed)).length });
  });

  it.each([
    ['--suffered', 'slow throttled failed lost'],
    ['--slow=50ms', 'sluggish slow'],
    ['--slow=50ms --suffered', 'sluggish slow throttled failed probe lost'],
    ['--status=404,429', 'throttled missing'],
    ['--since=10s', 'other'],
    ['--caller=10.0.0.8', 'other'],
    ['--caller=TWO', 'other'],
  ])('selects with %s', async (flags, ids) => {
    expect((await idsOf(mixed, ...flags.split(' '))).join(' ')).toBe(ids);
  });

  it('prefers a whole name of a caller to a part of another', async () => {
    expect(await idsOf(mixed, '--caller=crawler')).not.toContain('other');
    expect((await run(mixed, '--requests', '--caller=crawler-two', '--suffered')).code).toBe(1);
  });

  it('prints the requests of a pipe before it ends', async () => {
    const stdin = new PassThrough();
    const { kept, done } = start(['-', '--requests', '-o', 'csv'], stdin);
    const some = (name: string) => Array.from({ length: 500 }, (_, i) => event(`${name}${i}`, i));
    stdin.write(linesOf(some('early')));
    await expect.poll(() => kept.rows.join('')).toContain('early0');
    stdin.end(linesOf(some('late')));
    expect(await done).toBe(0);
    expect(kept.rows.join('').trimEnd().split('\r\n')).toHaveLength(1001);
  });

  it('says that a pipe needs the whole name of a caller', async () => {
    const stdin = Readable.from([Buffer.from(linesOf([event('a', 0)]))]);
    const { kept, done } = start(['-', '--requests', '--caller=crawl'], stdin);
    expect(await done).toBe(1);
    expect(kept.notes.join('\n')).toContain('in a pipe, --caller needs a whole name');
  });

  it('says that a list was cut off at the time limit, although it has 200', async () => {
    const requests = await listed(logOf([event('a', 0, 60_001, LIST)]), '--suffered');
    expect(requests).toMatchObject([{ status: 200, message: 'the answer was cut off' }]);
  });

  it('prints one JSON array for many batches', async () => {
    const many = logOf(Array.from({ length: 3000 }, (_, i) => event(`e${i}`, i)));
    expect(new Set(await idsOf(many)).size).toBe(3000);
  });

  it('quotes messages, but no body, no value of one and no credential', async () => {
    const write = { verb: 'update', requestObject: { data: { pin: 'hunter2' } } };
    const log = logOf([
      event('a', 0, 1, answer(403, 'pods "web" is forbidden: User "ann" cannot get resource')),
      event('b', 1, 1, {
        ...write,
        ...answer(422, 'Pod "web" is invalid: Invalid value: hunter2'),
      }),
      event('c', 2, 1, { ...write, ...answer(500, 'cannot store {"pin":"hunter2"}') }),
      event('d', 3, 1, { requestURI: `${SHOP}/secrets/a`, ...answer(500, 'bad: hunter2') }),
      event('e', 4, 1, { requestURI: `${SHOP}/pods/web/exec?command=hunter2` }),
      event('f', 5, 1, { responseObject: { data: 'hunter2' } }),
    ]);
    const requests = await listed(log);
    expect(requests.map(({ message }) => message).slice(0, 4)).toEqual([
      'pods "web" is forbidden: User "ann" cannot get resource',
      '',
      'cannot store …',
      '',
    ]);
    expect(JSON.stringify(requests)).not.toContain('hunter2');
  });

  it("replaces every name but Kubernetes' own", async () => {
    const acme = { user: { username: 'acme' }, userAgent: 'acme/1', verb: 'list' };
    const webhook = 'failed calling webhook "acme.example.com": acme is down';
    const uris = [
      '/api/v1/namespaces/acme/pods/acme/log',
      '/apis/acme.example.com/acme1/acmes?labelSelector=acme%3Dacme&limit=5&continue=acme',
      '/api/v1/pods?fieldSelector=spec.nodeName%3Dacme&resourceVersion=77&fieldManager=acme',
      '/acme/acme',
    ];
    const log = logOf(
      uris.map((requestURI, i) =>
        event(`acme${i}`, i, 1, { ...acme, requestURI, ...answer(500, i ? 'acme' : webhook) }),
      ),
    );
    const requests = await listed(log, '--anonymize', '--caller=acme');
    expect(requests.map(({ uri }) => uri)).toEqual([
      '/api/v1/namespaces/namespace-1/pods/object-1/log',
      '/apis/group-1/*/resource-1?labelSelector=label-1=value-1&limit=5&continue=*',
      '/api/v1/pods?fieldSelector=spec.nodeName=*&resourceVersion=N',
      '/path-1',
    ]);
    expect(requests[0]?.message).toContain('webhook-1');
    expect(JSON.stringify(requests)).not.toMatch(/acme|10\.0\.0\.7/);
  });

  it.each(['table', 'csv', 'json', 'html'])("keeps users' text as text in %s", async (output) => {
    const username = '=cmd|\u001b[2J\n<b>\u202e';
    const log = logOf([event('a', 0, 1, { user: { username } })]);
    const { printed } = await run(log, '--requests', '-o', output);
    expect(printed).toContain('cmd|');
    expect(printed.replaceAll(/\r?\n/g, '')).not.toMatch(/[\p{Cc}\p{Cf}]/u);
    expect(printed).not.toMatch(/^<b>|,"?=cmd/m);
    expect(printed.includes('<b>')).toBe(output !== 'html');
  });

  const SERVER_LINE =
    'I0309 10:00:00.500000 1 httplog.go:132] "HTTP" verb="LIST" URI="/api/v1/nodes" latency="2s" userAgent="crawler/v1" audit-ID="h1" srcIP="10.0.0.7:4000" resp=200\n';
  const ETCD_LINE = linesOf([
    {
      ts: '2026-03-09T10:00:00.5Z',
      msg: 'apply request took too long',
      took: '1.5s',
      request: 'key:"/registry/secrets/" range_end:"/registry/secrets0" ',
      response: 'range_response_count:9 size:900',
    },
  ]);
  const GKE_ENTRY = linesOf([
    {
      insertId: 'g1',
      timestamp: '2026-03-09T10:00:00Z',
      protoPayload: {
        serviceName: 'k8s.io',
        methodName: 'io.k8s.core.v1.pods.list',
        resourceName: 'core/v1/pods',
        authenticationInfo: { principalEmail: 'ann' },
      },
    },
  ]);

  it.each([
    ["kube-apiserver's log", SERVER_LINE, { uri: '/api/v1/nodes', durationMs: 2000 }],
    ["etcd's log", ETCD_LINE, { verb: 'list', durationMs: 1500 }],
    ["GKE's log", GKE_ENTRY, { user: 'ann', durationMs: null }],
    ['both logs, without the lines of etcd', ETCD_LINE + SERVER_LINE, { auditID: 'h1' }],
  ])('reads %s', async (_, text, request) => {
    expect(await listed(logOf(text))).toMatchObject([request]);
  });

  it('says that counted rows have no single requests', async () => {
    const rows = logOf('requests,verb,requestURI,userAgent\n90000,list,/api/v1/pods,crawler\n');
    const alone = await run(rows, '--requests');
    expect([alone.code, alone.printed]).toEqual([1, '']);
    expect(alone.said).toContain('counted rows and totals do not have single requests');
    const both = await run(rows, mixed, '--requests');
    expect([both.code, both.said]).toEqual([0, expect.stringContaining('counted rows')]);
    expect((await run(rows, '--verbose')).printed).not.toContain('--requests');
  });

  it.each([
    [['--suffered'], 2, '--suffered selects single requests: add --requests'],
    [['--requests', '--status=5xx'], 2, 'write HTTP statuses'],
    [['--requests', '--top=3'], 2, 'leave out --top'],
    [['--requests', '--caller=nobody'], 1, 'no request matches'],
  ])('refuses %j', async (flags, code, text) => {
    const result = await run(mixed, ...flags);
    expect(result).toMatchObject({ code, printed: '' });
    expect(result.said).toContain(text);
  });
});

describe('the command of a finding', () => {
  const lease = { verb: 'update', requestURI: '/apis/coordination.k8s.io/v1/leases/a' };
  const denied = answer(403, 'pods is forbidden: User "bob" cannot list resource "pods"');
  const bob = { ...LIST, user: { username: 'bob' }, userAgent: 'intruder/1', ...denied };
  const log = logOf(
    Array.from({ length: 600 }, (_, i) => [
      event(`w${i}`, i, i >= 200 && i < 240 ? 2000 : 4, lease),
      event(`g${i}`, i + 0.5),
      ...(i >= 400 && i < 500 ? [event(`b${i}`, i + 0.7, 1, bob)] : []),
    ]).flat(),
  );

  it('prints exactly the requests that the finding counts', async () => {
    const { printed } = await run(log, '--verbose');
    const commands = printed.match(/(?<=^ +etcd-list audit .+ --requests ).*/gm) ?? [];
    const found = await Promise.all(commands.map((flags) => idsOf(log, ...flags.split(' '))));
    expect(found.map((ids) => [ids[0], ids.length])).toEqual([
      ['w200', 40],
      ['b400', 100],
    ]);
  });

  it('is printed once for a client that reopens an expired watch', async () => {
    const reads = Array.from({ length: 300 }, (_, i) => event(`g${i}`, i));
    const watches = Array.from({ length: 1500 }, (_, i) =>
      ['ResponseStarted', 'ResponseComplete'].map((stage) =>
        event(`w${i}`, 200 + i / 40, 3, { ...WATCH, stage, userAgent: 'sidecar/1' }),
      ),
    );
    const { printed } = await run(logOf([...reads, ...watches.flat()]), '--verbose');
    expect(printed).toContain('expired watch');
    expect(printed.match(/--requests .*/g)).toEqual([expect.stringContaining('--caller=sidecar')]);
  });

  it('is left out without --verbose, and with --anonymize', async () => {
    expect((await run(log)).printed).not.toContain('--requests');
    expect((await run(log, '--verbose', '--anonymize')).printed).not.toContain('--requests');
  });
});
