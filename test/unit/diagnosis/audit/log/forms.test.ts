import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { fromAuditEvent } from '#diagnosis/audit/log/forms/auditEvent';
import { fromEventLine } from '#diagnosis/audit/log/forms/eventLine';
import { parseGoDuration, parseTime } from '#diagnosis/audit/log/forms/times';
import { event, line, read, RECEIVED, request } from './support';

describe('an audit event', () => {
  it('names who is impersonated', async () => {
    const { requests } = await read(line('a', { impersonatedUser: { username: 'bob' } }));
    expect(requests).toMatchObject([{ user: 'bob' }]);
  });

  it("is read from Kibana's CSV", async () => {
    const log =
      'a.verb,a.requestURI,a.sourceIPs,a.objectRef.resource,a.objectRef.name\nlist,/api/v1/pods,"::1, ::2",pods,-';
    expect((await read(log)).requests).toMatchObject([{ address: '::1', objectRef: { name: '' } }]);
  });

  const annotations = {
    'apiserver.latency.k8s.io/etcd': '1m2.5s',
    'apiserver.latency.k8s.io/response-write': '250µs',
    'apiserver.latency.k8s.io/total': '1m3s',
  };

  it.each([
    [
      'its error',
      {
        responseStatus: {
          metadata: {},
          message: 'failed calling webhook "a.example": refused',
          code: 500,
        },
      },
    ],
    [
      'an annotation',
      {
        annotations: {
          'failed-open.validating.webhook.admission.k8s.io/round_0_index_0': 'a.example',
        },
      },
    ],
  ])('names the webhook that failed from %s', async (_, more) => {
    const { requests } = await read(line('a', more), 3);
    expect(requests[0]?.stated?.name).toBe('a.example');
  });

  it('takes no annotation with an empty key for a webhook', () => {
    expect(fromAuditEvent(event('a', { annotations: { '': 'a' } }))?.stated?.name).toBeUndefined();
  });

  it('has the latencies of a slow request', async () => {
    const { requests } = await read(line('a', { annotations }), 3);
    expect(requests[0]?.latencies).toEqual({ etcd: 62_500, write: 0.25 });
  });

  it.each([
    { verb: 'update', objectRef: { resource: 'pods', name: 'p', uid: '1', subresource: 'status' } },
    { stage: 'RequestReceived', responseStatus: undefined, userAgent: undefined },
    { objectRef: undefined, annotations: { ...annotations, reason: 'by "a" {b}' } },
    { user: { username: 'bo', uid: '1', groups: ['a'], extra: { 'a/b': ['c'] } } },
    {
      responseStatus: {
        metadata: {},
        status: 'Failure',
        message: '"a"',
        details: { name: 'a' },
        code: 404,
      },
    },
  ])('is read without JSON.parse as with it: %j', (changes) => {
    const text = line('a', changes).replace('&', '\\u0026');
    expect(fromEventLine(text)).toEqual(fromAuditEvent(event('a', changes)));
  });

  it('has the right time on any day', async () => {
    const range = { min: new Date('2000-01-01'), max: new Date('2999-12-31'), noInvalidDate: true };
    const days = ['2028-02-29', '2028-03-01', '2100-03-01', '2400-02-29', '2027-01-01'];
    await fc.assert(
      fc.property(fc.date(range), (date) => {
        const stageTimestamp = date.toISOString().replace('Z', '000Z');
        expect(fromEventLine(line('a', { stageTimestamp }))?.stageAt).toBe(date.getTime());
      }),
      { examples: days.map((day): [Date] => [new Date(day)]) },
    );
  });

  it('is never read differently without JSON.parse', async () => {
    const text = fc.string({ unit: fc.constantFrom(...'a"\\{},:é\n'.split('')), maxLength: 4 });
    const changes = fc.record(
      {
        requestURI: text,
        userAgent: text,
        user: fc.record({ username: text, groups: fc.array(text) }),
        objectRef: fc.record({ resource: text, name: text }),
        annotations: fc.dictionary(text, text),
      },
      { requiredKeys: [], noNullPrototype: true },
    );
    await fc.assert(
      fc.property(changes, (each) => {
        expect([undefined, fromAuditEvent(event('a', each))]).toContainEqual(
          fromEventLine(line('a', each)),
        );
      }),
    );
  });
});

describe('a row of AKSAudit', () => {
  const { user, sourceIPs, objectRef, responseStatus } = event('a');
  const nested = {
    User: user,
    SourceIps: sourceIPs,
    ObjectRef: objectRef,
    ResponseStatus: responseStatus,
  };
  const texts = Object.fromEntries(
    Object.entries(nested).map(([name, value]) => [name, JSON.stringify(value)]),
  );
  const row = {
    AuditId: 'a',
    Verb: 'list',
    RequestUri: request('a').uri,
    UserAgent: 'heron/1.2 (linux)',
  };
  const times = {
    RequestReceivedTime: '2026-05-06T10:00:01.00025Z',
    StageReceivedTime: '2026-05-06T10:00:01.50025Z',
  };
  const portal = {
    ...row,
    ...texts,
    'RequestReceivedTime [UTC]': '5/6/2026, 10:00:01.00025 AM',
    'StageReceivedTime [UTC]': '5/6/2026, 10:00:01.50025 AM',
  };
  const cells = Object.values(portal).map((text) => `"${text.replaceAll('"', '""')}"`);

  it.each([
    ['JSON', JSON.stringify({ ...row, ...times, ...nested })],
    ['JSON with texts for objects', JSON.stringify([{ ...row, ...times, ...texts }], null, 2)],
    ["the portal's CSV", `${Object.keys(portal).join()}\n${cells.join()}\n`],
  ])('is read from %s', async (_, log) => {
    expect(await read(log)).toMatchObject({
      requests: [request('a')],
      files: [{ form: 'aks' }],
      skips: [],
    });
  });

  it('is read from JSON with the name as its user', async () => {
    expect(await read(JSON.stringify({ ...row, ...times, ...texts, User: 'ann' }))).toMatchObject({
      requests: [{ ...request('a'), groups: undefined }],
      files: [{ form: 'aks' }],
      skips: [],
    });
  });
});

describe('an entry of GKE', () => {
  const entry = (methodName: string, resourceName: string, code = 0, last = true): string =>
    JSON.stringify(
      {
        operation: { id: 'a', first: true, last },
        protoPayload: {
          authenticationInfo: { principalEmail: 'ann' },
          methodName,
          requestMetadata: { callerIp: '10.0.0.7', callerSuppliedUserAgent: 'heron/1.2 (linux)' },
          resourceName,
          response: { data: event('forged') },
          serviceName: 'k8s.io',
          status: { code },
        },
        timestamp: '2026-05-06T10:00:01.000250Z',
      },
      null,
      2,
    );

  it('has no query and no duration', async () => {
    const { requests } = await read(
      entry('io.k8s.apps.v1.deployments.list', 'apps/v1/namespaces/shop/deployments'),
    );
    const uri = '/apis/apps/v1/namespaces/shop/deployments';
    expect(requests).toEqual([
      { ...request('a'), uri, groups: undefined, hasQuery: false, stageAt: undefined },
    ]);
  });

  it.each([
    [entry('io.k8s.core.v1.pods.list', 'core/v1/pods', 8), { uri: '/api/v1/pods', code: 429 }],
    [entry('io.k8s.core.v1.pods.watch', 'core/v1/pods', 0, false), { stage: 'ResponseStarted' }],
    [entry('io.k8s.get', 'readyz'), { verb: 'get', uri: '/readyz', objectRef: undefined }],
    [
      entry('io.k8s.core.v1.namespaces.get', 'core/v1/namespaces/shop/namespaces/shop'),
      { uri: '/api/v1/namespaces/shop' },
    ],
    [
      entry('com.example.v1.birds.status.update', 'example.com/v1/birds/b/status'),
      { verb: 'update', objectRef: { group: 'example.com', name: 'b', subresource: 'status' } },
    ],
  ])('maps its method, name and status (%#)', async (log, expected) => {
    expect((await read(log)).requests).toMatchObject([expected]);
  });
});

describe("kube-apiserver's own log", () => {
  const text = (verb: string, uri: string, day = '0506'): string =>
    `I${day} 10:00:01.500250      11 httplog.go:134] "HTTP" verb="${verb}" URI="${uri}" latency="500ms" userAgent="heron/1.2 (linux)" audit-ID="a" srcIP="10.0.0.7:5123" apf_pl="low" apf_fs="all" apf_iseats=7 resp=200`;
  const { uri, agent } = request('a');
  const list = text('LIST', uri);
  const entry = {
    ts: RECEIVED + 500,
    msg: 'HTTP',
    verb: 'LIST',
    URI: uri,
    latency: '500ms',
    userAgent: agent,
  };
  const more = {
    'audit-ID': 'a',
    srcIP: '10.0.0.7:5123',
    apf_pl: 'low',
    apf_fs: 'all',
    apf_iseats: 7,
    resp: 200,
  };

  it.each([
    ['text', list],
    ['text in a message', JSON.stringify({ log: `${list}\n` })],
    ['text in CSV', `time,message\n1,"${list.replaceAll('"', '""')}"`],
    ['text behind a full time', `2026-05-06T10:00:01.50025Z stderr F ${text('LIST', uri, '0101')}`],
    ['JSON', JSON.stringify({ ...entry, ...more })],
  ])('is read as %s', async (_, log) => {
    expect((await read(log)).requests).toEqual([
      { ...request('a'), user: '', groups: undefined, flow: 'low/all' },
    ]);
  });

  it('puts a day that is still to come into last year', async () => {
    const { requests } = await read(text('LIST', uri, '1231'));
    expect(requests[0]?.stageAt).toBe(Date.UTC(2025, 11, 31, 10, 0, 1, 500) + 0.25);
  });

  it.each([
    ['GET', '/api/v1/pods?fieldSelector=metadata.name%3Da', 'list'],
    ['GET', '/api/v1/namespaces/shop/status', 'get'],
    ['LIST', '/api/v1/watch/nodes', 'watch'],
    ['POST', '/api/v1/namespaces/shop/pods', 'create'],
    ['PUT', '/api/v1/nodes/n', 'update'],
    ['APPLY', '/api/v1/nodes/n', 'patch'],
    ['DELETE', '/api/v1/nodes/n', 'delete'],
    ['DELETE', '/api/v1/namespaces/shop/pods', 'deletecollection'],
    ['GET', '/apis/apps/v1', 'get'],
  ])('takes %s %s as the verb %s', async (logged, path, verb) => {
    expect((await read(text(logged, path))).requests).toMatchObject([{ verb }]);
  });

  it('reports a line that is cut off', async () => {
    expect((await read(`${list}\n${list.slice(0, 90)}`)).skips).toEqual(['unreadable 1 in line 2']);
  });
});

it('reads the legacy format', async () => {
  const log = `2026-05-06T10:00:01.00025Z AUDIT: id="a" stage="ResponseComplete" ip="10.0.0.7" method="list" user="ann" groups="\\"a\\",\\"b\\"" as="<self>" asgroups="<lookup>" user-agent="heron/1.2 (linux)" namespace="shop" uri="${request('a').uri}" response="200"`;
  expect((await read(log)).requests).toEqual([
    { ...request('a'), groups: undefined, stageAt: undefined },
  ]);
});

it.each([1_778_061_601, '1778061601000', 1_778_061_601e6, '2026-05-06 10:00:01 UTC'])(
  'reads the time %j',
  (time) => {
    expect(parseTime(time)).toBe(Date.UTC(2026, 4, 6, 10, 0, 1));
  },
);

it.each(['06/05/2026, 10:00:01', '2026-13-01T00:00:00Z', '', 5])(
  'does not guess the time %j',
  (time) => {
    expect(parseTime(time)).toBeUndefined();
  },
);

it('reads a duration of hours', () => {
  expect(parseGoDuration('1h0m1.5s')).toBe(3_601_500);
});
