import { describe, expect, it } from 'vitest';
import { RequestCounter, type RequestSample } from '#engine/scrape/live/requestsInFlight';
import { metricsReport } from '#diagnosis/metrics/report';
import { reportJson } from '#diagnosis/metrics/output/reportJson';
import { requestDump, type DumpedRequest } from '#test/apiServer/requestDump';
import {
  buckets,
  DAY,
  fromCache,
  fromEtcd,
  labels,
  reportOn,
  scrapeText,
  server,
  stored,
  type Lines,
} from '../../engine/scrape/series';
import { read } from '../../engine/scrape/texts';

const LEASES = 'leases.coordination.k8s.io';

interface Sent {
  readonly code?: number;
  /** Of each request, and its part in etcd. */
  readonly ms?: number;
  readonly etcdMs?: number;
  /** How many took 2 s instead, and how many 0.5 s. */
  readonly late?: number;
  readonly slow?: number;
}

/** `target` is `RESOURCE`, `RESOURCE/SUBRESOURCE` or `/PATH`. */
function sent(verb: string, target: string, count: number, given: Sent = {}): string[] {
  const { code = 200, ms = 5, etcdMs, late = 0, slow = 0 } = given;
  const [resource = '', subresource = ''] = target.split('/');
  const all = `${labels(resource)},subresource="${subresource}",verb="${verb}"`;
  const timed = (name: string, of: string, each: number): string[] => [
    `${name}_duration_seconds_count{${of}} ${count}`,
    `${name}_duration_seconds_sum{${of}} ${(count * each) / 1000}`,
  ];
  const tail = Object.entries({ '0.2': count - late - slow, '1.0': count - late }).map(
    ([le, within]) => `apiserver_request_duration_seconds_bucket{${all},le="${le}"} ${within}`,
  );
  const histogram = late + slow === 0 ? buckets(all, count, ms / 1000) : tail;
  const atEtcd = `${labels(resource)},operation="${verb === 'GET' ? 'get' : 'update'}"`;
  return [
    `apiserver_request_total{code="${code}",${all}} ${count}`,
    ...(code === 429 ? [] : timed('apiserver_request', all, ms)),
    ...(code === 429 ? [] : histogram),
    ...(etcdMs === undefined ? [] : timed('etcd_request', atEtcd, etcdMs)),
  ];
}

const HOOK = 'name="policy.example.org",operation="UPDATE",type="validating"';
const webhook = (calls: number, ms: number): string[] => [
  `apiserver_admission_webhook_admission_duration_seconds_count{${HOOK}} ${calls}`,
  `apiserver_admission_webhook_admission_duration_seconds_sum{${HOOK}} ${(calls * ms) / 1000}`,
];

/** A minute of a cluster with 10 Nodes. */
const background = (pace: Sent = { ms: 5, etcdMs: 3 }, discoveryMs = 2): Lines => [
  stored('nodes', 10),
  stored(LEASES, 14),
  stored('pods', 200),
  sent('PUT', LEASES, 120, pace),
  sent('GET', 'deployments.apps', 30, pace),
  sent('PATCH', 'nodes/status', 12, pace),
  sent('GET', '/apis', 4, { ms: discoveryMs }),
  sent('LIST', 'pods', 2),
  fromCache(labels('pods'), { lists: 2, fetched: 400 }),
];

const OPTIONS = { sort: undefined, byServer: false, top: undefined };
const scrape = (lines: Lines) => [read(scrapeText(lines))];

function during(lines: Lines, seconds = 60, sample?: RequestSample) {
  const older = [server('v1.35.0', DAY), sent('GET', 'secrets', 100)];
  return metricsReport(scrape([...older, ...lines]), scrape(older), {
    ...OPTIONS,
    seconds,
    sample,
  });
}

const causes = ({ verdict }: ReturnType<typeof during>): string[] =>
  verdict.findings.map(({ kind, program, resource }) => `${kind} ${program ?? resource}`);

describe('the counts on a card', () => {
  const figures = (lines: Lines) =>
    during([...background(), ...lines]).verdict.findings[0]?.figures;

  it('take slow requests from the buckets, and call the mean a mean', () => {
    const lines = [
      sent('PUT', 'configmaps', 60, { ms: 1500, etcdMs: 4, late: 15 }),
      sent('POST', 'configmaps', 40, { ms: 10 }),
      webhook(15, 5900),
    ];
    expect(figures(lines)?.slice(0, 2)).toEqual([
      '15 of 100 writes of ConfigMaps took over 1 s',
      expect.stringMatching(/^904 ms on average, usually /),
    ]);
  });

  it.each([
    ['LIST', '20 of 20 lists of ConfigMaps failed'],
    ['PATCH', '20 of 70 writes of ConfigMaps failed'],
  ])('name the requests that they are out of, if %s fails', (verb, expected) => {
    const served = [sent('GET', 'configmaps', 90), sent('PUT', 'configmaps', 50)];
    expect(figures([...served, sent(verb, 'configmaps', 20, { code: 500 })])).toEqual([expected]);
  });
});

it.each([
  [200, ['heavy configmaps']],
  [504, []],
])('advises an informer only for the time of served lists: %i', (code, expected) => {
  const of = `${labels('configmaps')},subresource="",verb="LIST"`;
  const report = during([
    ...background(),
    stored('configmaps', 40),
    `apiserver_request_total{code="200",${of}} ${code === 200 ? 108 : 100}`,
    `apiserver_request_total{code="504",${of}} ${code === 200 ? 0 : 8}`,
    `apiserver_request_duration_seconds_count{${of}} 108`,
    `apiserver_request_duration_seconds_sum{${of}} 25`,
    fromCache(labels('configmaps'), { lists: 100, fetched: 4000 }),
  ]);
  expect(causes(report)).toEqual(expected);
});

describe('a server that suffers', () => {
  it('points to etcd if the time is spent there', () => {
    const report = during(background({ ms: 1500, etcdMs: 1490 }));
    expect(causes(report)).toEqual(['etcd etcd']);
    expect(report.verdict.headline).toMatch(
      /300 times as long as usual, with 162 of 166 above 1 s, in 1 min between the scrapes\. etcd is slow/,
    );
    expect(report.verdict.findings[0]?.evidence?.[0]).toBe(
      'A request to etcd takes 1.5 s on average.',
    );
  });

  it('points to itself if requests without etcd are slow too', () => {
    expect(causes(during(background({ ms: 300, etcdMs: 200 }, 150)))).toEqual([
      'apiServer kube-apiserver',
    ]);
  });

  it.each([
    ['slow', [sent('PUT', 'configmaps', 30, { ms: 2010, etcdMs: 4 }), webhook(30, 2000)]],
    [
      'slow for a few of many writes',
      [sent('PUT', 'configmaps', 50, { ms: 500, etcdMs: 4 }), webhook(12, 2000)],
    ],
    [
      'dead',
      [
        sent('PUT', 'configmaps', 30, { code: 500 }),
        `apiserver_admission_webhook_rejection_count{${HOOK},error_type="calling_webhook_error"} 30`,
      ],
    ],
    [
      'dead and ignored',
      [webhook(30, 1), `apiserver_admission_webhook_fail_open_count{${HOOK}} 30`],
    ],
  ])('names a webhook that is %s', (_, lines) => {
    const report = during([...background(), ...lines]);
    expect(causes(report)).toEqual(['webhook policy.example.org']);
    expect(report.verdict.headline).toContain('policy.example.org');
  });

  it('does not name a webhook that denies writes', () => {
    const denied = `apiserver_admission_webhook_rejection_count{${HOOK},error_type="no_error"} 30`;
    expect(during([...background(), webhook(30, 4), denied]).status).toBe('healthy');
  });

  it('reports requests that keep being forbidden', () => {
    const attempts = ['allowed"} 200', 'no-opinion"} 40'].map(
      (end) => `authorization_attempts_total{result="${end}`,
    );
    expect(during([...background(), attempts]).verdict.headline).toMatch(
      /^40 requests are forbidden/,
    );
  });

  it.each([
    ['unauthorized', 'authentication_attempts', 'success', 'error'],
    ['forbidden', 'authorization_attempts_total', 'allowed', 'no-opinion'],
  ])('says that a flood of requests is %s', (word, metric, passed, denied) => {
    const attempts = [`${metric}{result="${passed}"} 200`, `${metric}{result="${denied}"} 6000`];
    const report = during([...background(), attempts]);
    expect(causes(report)).toEqual(['refused ']);
    expect(report.verdict.headline).toContain(`6,000 requests are ${word}, in 1 min`);
  });

  it('finds stalls of etcd that the means hide, and shows only counted figures', () => {
    const pace = { ms: 250, etcdMs: 245, late: 20 };
    const stalls = ['PUT', 'GET'].map((verb) => sent(verb, 'configmaps', 100, pace));
    const report = during([...background(), ...stalls]);
    expect(causes(report)).toEqual(['etcd etcd']);
    expect(report.verdict.headline).toMatch(/take 250 ms, .* with 40 of 200 above 1 s/);
  });

  it('tells a restart from another server behind the same address', () => {
    const older = scrape([server('v1.35.0', DAY), sent('GET', 'secrets', 100)]);
    const startedAfter = (seconds: number) =>
      metricsReport(
        scrape([`process_start_time_seconds ${1_700_000_000 + seconds}`, ...background()]),
        older,
        { ...OPTIONS, seconds: 60 },
      );
    expect(causes(startedAfter(DAY + 20))).toEqual(['restart kube-apiserver']);
    expect(startedAfter(20).status).toBe('unknown');
  });
});

describe('a reason that the counters state', () => {
  const GADGETS = 'gadgets.example.org';
  const timed = (name: string, of: string, count: number, ms: number): string[] => [
    `${name}_seconds_count{${of}} ${count}`,
    `${name}_seconds_sum{${of}} ${(count * ms) / 1000}`,
  ];
  const conversions = (succeeded: boolean, ms: number): string[] =>
    timed(
      'apiserver_crd_conversion_webhook_duration',
      `crd_name="${GADGETS}",succeeded="${succeeded}"`,
      60,
      ms,
    );
  const authorizer = (result: string, ms: number): string[] =>
    timed('apiserver_authorization_webhook_duration', `name="iam",result="${result}"`, 40, ms);
  const failedCalls = (suffix: string, count: number, hook = HOOK): string =>
    `apiserver_admission_webhook_rejection_${suffix}{${hook},error_type="calling_webhook_error"} ${count}`;
  const refusedBy = (plugin: string, count: number): string =>
    `apiserver_admission_controller_admission_duration_seconds_count{name="${plugin}",rejected="true"} ${count}`;
  const etcdErrors = (resource: string): string =>
    `etcd_request_errors_total{${labels(resource)},operation="update"} 30`;
  const FLOW_CONTROL =
    'apiserver_flowcontrol_read_vs_write_current_requests_count{phase="executing",request_kind="readOnly"} 6e10';
  const throttled = (verb: string, resource: string): string[] => [
    ...sent(verb, resource, 30, { code: 429 }),
    `apiserver_request_terminations_total{code="429",${labels(resource)},verb="${verb}"} 30`,
  ];
  const found = (lines: Lines): string[] =>
    during([...background(), ...lines]).verdict.findings.map(
      ({ kind, basis, reason, program, resource }) =>
        `${kind} ${basis} ${reason ?? '-'} ${program ?? resource}`,
    );

  it.each<[string, Lines, string[]]>([
    [
      'a dead conversion webhook, not damaged objects or the cache',
      [
        conversions(false, 5),
        sent('GET', GADGETS, 30, { code: 500 }),
        sent('LIST', GADGETS, 30, { code: 429 }),
        `apiserver_storage_decode_errors_total{${labels(GADGETS)}} 50`,
        FLOW_CONTROL,
      ],
      [`webhook stated conversion-webhook ${GADGETS}`],
    ],
    [
      'a dead conversion webhook that only keeps the cache from starting',
      [conversions(false, 5), sent('WATCH', GADGETS, 30, { code: 429 }), FLOW_CONTROL],
      [`webhook stated conversion-webhook ${GADGETS}`],
    ],
    [
      'a slow authorization webhook',
      [authorizer('success', 2000), sent('GET', 'configmaps', 40, { ms: 2005 })],
      ['webhook stated authorization-webhook-slow iam'],
    ],
    [
      'a dead authorization webhook, not a missing permission',
      [authorizer('error', 5), 'authorization_attempts_total{result="error"} 40'],
      ['webhook stated authorization-webhook-fails iam'],
    ],
    [
      'a webhook that times out once, for all its victims',
      [
        webhook(60, 10_000),
        failedCalls('total', 60),
        sent('PUT', 'configmaps', 30, { code: 500, ms: 10_000 }),
        sent('POST', 'pods', 30, { code: 500, ms: 10_000 }),
      ],
      ['webhook stated admission-webhook-fails policy.example.org'],
    ],
    [
      'each of two dead webhooks',
      [
        failedCalls('count', 30),
        failedCalls('count', 20, 'name="other.example.org"'),
        sent('POST', 'pods', 50, { code: 500 }),
      ],
      ['policy', 'other'].map(
        (name) => `webhook stated admission-webhook-fails ${name}.example.org`,
      ),
    ],
    [
      'an aggregated API that is unavailable',
      [
        'aggregator_unavailable_apiservice{name="v1.apps"} 0',
        'aggregator_unavailable_apiservice{name="v1beta1.metrics.k8s.io"} 1',
        'apiserver_request_terminations_total{code="503",component="aggregator",group="metrics.k8s.io",resource="pods",verb="LIST"} 40',
      ],
      ['failed stated aggregated-api metrics.k8s.io'],
    ],
    [
      'errors of etcd',
      ['configmaps', 'secrets'].flatMap((resource) => [
        etcdErrors(resource),
        ...sent('PUT', resource, 30, { code: 500 }),
      ]),
      ['etcd stated etcd-write-errors etcd'],
    ],
    [
      'a watch cache that is behind',
      [
        timed('apiserver_watch_cache_read_wait', labels('secrets'), 30, 3000),
        sent('LIST', 'secrets', 30, { code: 504, ms: 3000 }),
      ],
      ['failed stated cache-behind kube-apiserver'],
    ],
    [
      'three kinds of 429',
      [
        throttled('PUT', 'configmaps'),
        sent('LIST', 'secrets', 30, { code: 429 }),
        sent('POST', 'pods/eviction', 30, { code: 429 }),
      ],
      [
        'rejected stated cache-not-ready kube-apiserver',
        'rejected stated flow-control configmaps',
        'rejected stated disruption-budget pods',
      ],
    ],
    [
      "only a guess for 429 without flow control's counters",
      [sent('LIST', 'secrets', 30, { code: 429 })],
      ['rejected guessed - secrets'],
    ],
    [
      'a quota',
      [refusedBy('ResourceQuota', 40), sent('POST', 'pods', 40, { code: 403 })],
      ['refused stated quota pods'],
    ],
    [
      'no quota if it refuses only some of the writes',
      [refusedBy('ResourceQuota', 20), sent('POST', 'pods', 40, { code: 403 })],
      ['refused stated write-forbidden pods'],
    ],
    [
      'one policy for all the writes that it denies',
      [
        refusedBy('ValidatingAdmissionPolicy', 80),
        sent('POST', 'secrets', 40, { code: 422 }),
        sent('PUT', 'configmaps', 41, { code: 422 }),
      ],
      ['refused stated admission-denied configmaps'],
    ],
    [
      'a flood of forbidden writes, although others pass',
      [
        'apiserver_request_total{code="403",resource="pods",verb="POST"} 2400',
        sent('POST', 'pods', 400),
      ],
      ['refused stated write-forbidden pods'],
    ],
    [
      'nothing for the few refusals of a deleted namespace',
      [
        refusedBy('NamespaceLifecycle', 12),
        'apiserver_request_total{code="403",resource="pods",verb="POST"} 12',
        sent('POST', 'pods', 50),
      ],
      [],
    ],
    [
      'only a guess for errors that no counter explains',
      [sent('GET', GADGETS, 30, { code: 500 })],
      [`failed guessed - ${GADGETS}`],
    ],
  ])('names %s', (_, lines, findings) => {
    expect(found(lines)).toEqual(findings);
  });

  it.each([429, 500])(
    'joins unexplained answers of %d with the stated fault of their resource',
    (code) => {
      const { findings } = during([
        ...background(),
        conversions(false, 5),
        sent('LIST', GADGETS, code === 429 ? 30 : 300, { code }),
      ]).verdict;
      expect(findings).toMatchObject([{ reason: 'conversion-webhook', severity: 'error' }]);
      expect(findings[0]?.figures.join()).toMatch(/got 429|300 .* failed/);
    },
  );

  it('puts a stated reason before a guess about the same time', () => {
    const lines = [...background({ ms: 300, etcdMs: 200 }, 150), throttled('PUT', 'configmaps')];
    expect(during(lines).verdict.findings.map(({ basis }) => basis)).toEqual(['stated', 'guessed']);
  });

  it.each([
    ['PUT', 'configmaps', 575, ['refused stated conflict configmaps']],
    ['POST', 'configmaps', 60, []],
    ['POST', 'configmaps', 575, ['refused measured - configmaps']],
    ['PUT', 'configmaps', 30, []],
    ['PUT', 'deployments.apps/status', 60, []],
    ['PUT', 'deployments.apps/status', 575, ['refused stated conflict deployments.apps']],
  ])('judges %s of %s with 47 successes and %d conflicts', (verb, target, count, expected) => {
    const [conflicts = ''] = sent(verb, target, count, { code: 409 });
    const findings = found([conflicts, sent(verb, target, 47)]);
    expect(findings.filter((each) => each.startsWith('refused'))).toEqual(expected);
  });

  it('counts a failed call once where 1.38 has both names of the counter', () => {
    const { verdict } = during([
      ...background(),
      webhook(50, 4),
      failedCalls('count', 30),
      failedCalls('total', 30),
    ]);
    expect(verdict.findings[0]?.evidence?.[0]).toMatch(/^50 calls .* and 30 failed\.$/);
  });

  it('says that few requests fail only if the counts show it', () => {
    const refused = 'apiserver_request_total{code="403",resource="pods",verb="POST"} 12';
    const { headline } = during([...background(), refused, sent('POST', 'pods', 50)]).verdict;
    expect(headline).toMatch(
      /^Not all is well in 230 requests: 12 requests denied with 401 or 403 \(5\.2 %\)/,
    );
  });
});

describe('the 429s of a priority level', () => {
  const flow = (schema: string, level: string, rejected: number, seconds: number): string[] => {
    const of = `flow_schema="${schema}",priority_level="${level}"`;
    return [
      `apiserver_flowcontrol_rejected_requests_total{${of},reason="queue-full"} ${rejected}`,
      `apiserver_flowcontrol_request_execution_seconds_sum{${of},type="regular"} ${seconds}`,
    ];
  };
  const stepFor = (target: string, ...flows: string[][]): string | undefined =>
    during([...background(), sent('GET', target, 200, { code: 429 }), ...flows]).verdict.findings[0]
      ?.nextStep;

  it('point to the FlowSchema that ran longest in it, and not to the most rejected', () => {
    const flows = [
      flow('victims', 'narrow', 160, 1),
      flow('hogs', 'narrow', 40, 50),
      flow('other', 'wide', 0, 900),
    ];
    expect(stepFor('pods', ...flows)).toContain('FlowSchema "hogs" fill priority level "narrow"');
  });

  it('point to no FlowSchema if a query has dropped that label', () => {
    const flows = flow('hogs', 'narrow', 200, 50).map((line) =>
      line.replace('flow_schema="hogs",', ''),
    );
    expect(stepFor('pods', flows)).toMatch(/^Find which clients fill priority level "narrow"/);
  });

  it('point to no FlowSchema if none took most of its time', () => {
    const flows = ['a', 'b', 'c'].map((schema) => flow(schema, 'narrow', 60, 20));
    expect(stepFor('pods', ...flows)).toMatch(/^Find which clients fill priority level "narrow"/);
  });

  it.each<[string, Record<string, number>, string]>([
    ['no level', { 'flow_schema="a"': 20, 'flow_schema="b"': 180 }, 'FlowSchema "b", but'],
    [
      'two levels',
      {
        'flow_schema="a",priority_level="narrow"': 50,
        'flow_schema="b",priority_level="narrow"': 70,
        'flow_schema="c",priority_level="wide"': 80,
      },
      'FlowSchema "b", but',
    ],
    ['no FlowSchema', { 'priority_level="narrow"': 200 }, 'The clients that get 429'],
  ])('name the most rejected in a scrape without times and with %s', (_, counts, expected) => {
    const rejections = Object.entries(counts).map(
      ([labels, count]) => `apiserver_flowcontrol_rejected_requests_total{${labels}} ${count}`,
    );
    const throttled = sent('GET', 'pods', 200, { code: 429 });
    const [finding] = during([...background(), throttled, ...rejections]).verdict.findings;
    expect(finding?.advice[0]).toContain(expected);
    expect(finding?.nextStep).not.toContain('FlowSchema');
  });

  it('do not include those of a proxied Pod', () => {
    expect(stepFor('pods/proxy', flow('hogs', 'narrow', 5, 50))).toContain("not flow control's");
  });
});

it.each([
  [0, ['replicasets.apps']],
  [100, []],
])('judges 600 writes of one ReplicaSet beside %d writes of Pods', (podWrites, expected) => {
  const loop = [stored('replicasets.apps', 1), sent('PATCH', 'replicasets.apps', 600)];
  const { verdict } = during([...background(), ...loop, sent('PATCH', 'pods/status', podWrites)]);
  expect(verdict.findings.map(({ resource }) => resource)).toEqual(expected);
});

describe('the demand of clients', () => {
  it.each([
    ['writes', 'PUT', 'configmaps'],
    ['gets', 'GET', 'configmaps'],
    ['watches', 'WATCH', 'configmaps'],
    ['writes', 'PATCH', LEASES],
  ])('is named for %s (%s %s), on a fast and on a slow server', (kind, verb, resource) => {
    const at = (ms: number) =>
      causes(during([...background({ ms }), sent(verb, resource, 3000, { ms })]));
    expect(at(1)).toEqual([`${kind} ${resource}`]);
    expect(at(200)).toEqual(['apiServer kube-apiserver', `${kind} ${resource}`]);
  });

  it('is named for reviews', () => {
    const reviews = 'tokenreviews.authentication.k8s.io';
    expect(causes(during([...background(), sent('POST', reviews, 3000)]))).toEqual([
      `gets ${reviews}`,
    ]);
  });

  it('counts the size of writes', () => {
    const writesOf = (bytes: number) =>
      during([
        ...background(),
        sent('PUT', 'configmaps', 100),
        `apiserver_request_body_size_bytes_sum{${labels('configmaps')},verb="update"} ${100 * bytes}`,
      ]);
    expect(causes(writesOf(2000))).toEqual([]);
    expect(causes(writesOf(800_000))).toEqual(['writes configmaps']);
  });

  it.each([
    [
      100,
      2100,
      [
        'The server answers watches of Pods again and again, in 1 min between the scrapes: 2,000 watches of Pods, 33 a second. 2,000 more are open than in the older scrape.',
      ],
    ],
    [5000, 5010, []],
    [5000, 100, []],
  ])('counts open watches that go from %i to %i', (before, after, sentences) => {
    const open = (count: number): Lines => [
      server('v1.35.0', DAY),
      sent('GET', 'secrets', 100),
      `apiserver_longrunning_requests{${labels('pods')},verb="WATCH"} ${count}`,
    ];
    const { verdict } = metricsReport(
      scrape([...open(after), ...background()]),
      scrape(open(before)),
      { ...OPTIONS, seconds: 60 },
    );
    expect(verdict.findings.map(({ sentence }) => sentence)).toEqual(sentences);
  });

  it('comes in the headline, after its rejections', () => {
    const storm = [sent('POST', 'events', 6000), sent('POST', 'events', 500, { code: 429 })];
    const report = during([...background(), ...storm]);
    expect(causes(report)).toEqual(['rejected events', 'writes events']);
    expect(report.verdict.headline).toMatch(
      /^500 of 6,500 writes of events are rejected .* in 1 min .* 6,000 write requests for Events, 100 a second/,
    );
  });

  const created = (resource: string, count: number) => sent('POST', resource, count, { code: 201 });
  /** What follows if 200 Pods are replaced so many times. */
  const replaced = (times: number): Lines => [
    ...background(),
    created('pods', 200 * times),
    sent('DELETE', 'pods', 400 * times),
    created('events', 1600 * times),
    sent('PUT', 'endpointslices.discovery.k8s.io', 450 * times),
  ];
  const deployments = [
    sent('PATCH', 'deployments.apps', 20),
    created('replicasets.apps', 20),
    sent('PUT', 'replicasets.apps', 220),
    sent('PUT', 'replicasets.apps/status', 700),
    sent('PUT', 'deployments.apps/status', 500),
  ];

  it.each<[string, Lines]>([
    ['Deployments', deployments],
    [
      'a DaemonSet',
      [created('controllerrevisions.apps', 1), sent('PUT', 'daemonsets.apps/status', 400)],
    ],
  ])('is no finding in a rollout of %s', (_, lines) => {
    expect(causes(during([...replaced(1), ...lines]))).toEqual([]);
  });

  it.each<[string, Lines, string]>([
    ['rollouts replace each Pod again and again', [...replaced(3), ...deployments], 'writes pods'],
    [
      'a client gets Pods in a loop',
      [...replaced(1), ...deployments, sent('GET', 'pods', 3500)],
      'gets pods',
    ],
  ])('is a finding if %s', (_, lines, finding) => {
    expect(causes(during(lines))).toContain(finding);
  });

  it.each<[string, Lines]>([
    ['Gets of ConfigMaps', [stored('configmaps', 9000), sent('GET', 'configmaps', 9000)]],
    ['Writes of Events', [created('events', 6000)]],
  ])('is only described if it touches each object once: %s', (requests, lines) => {
    const report = during([...background(), ...lines]);
    expect(causes(report)).toEqual([]);
    expect(report.verdict.headline).toMatch(new RegExp(`${requests} took 9\\d % of request time`));
  });

  it('comes after an incident that is only a warning', () => {
    const ignored = [webhook(30, 1), `apiserver_admission_webhook_fail_open_count{${HOOK}} 30`];
    const report = during([...background(), sent('PUT', 'configmaps', 3000), ...ignored]);
    expect(causes(report)).toEqual(['webhook policy.example.org', 'writes configmaps']);
  });

  it('accuses nobody in a calm month of 3,000 Nodes', () => {
    const month = (perSecond: number): number => perSecond * 30 * DAY;
    const report = reportOn([
      server('v1.35.0', 30 * DAY),
      stored('nodes', 3000),
      stored(LEASES, 3040),
      stored('pods', 90_000),
      stored('events', 50_000),
      sent('PUT', LEASES, month(320)),
      sent('PATCH', 'nodes/status', month(12)),
      sent('PATCH', 'pods/status', month(40)),
      sent('POST', 'pods', month(8)),
      sent('POST', 'events', month(50)),
      sent('POST', 'serviceaccounts/token', month(35)),
      sent('POST', 'subjectaccessreviews.authorization.k8s.io', month(100)),
      sent('GET', 'configmaps', month(60)),
      sent('WATCH', 'secrets', month(400), { ms: 450_000 }),
      sent('LIST', 'pods', month(0.01), { ms: 2000 }),
      fromCache(labels('pods'), { lists: month(0.01), fetched: month(900) }),
      sent('LIST', 'events', month(0.01), { ms: 1500 }),
      fromEtcd(labels('events'), { lists: month(0.01), fetched: month(500), returned: month(1) }),
    ]);
    expect([report.status, causes(report)]).toEqual(['healthy', []]);
  });
});

describe('an all-clear', () => {
  it('says where the time went, and that clients are unknown', () => {
    const report = during(background());
    expect(report.verdict.headline).toContain(
      'Writes of Leases took 72 % of request time, gets of Deployments 18 %',
    );
    expect(JSON.parse(reportJson(report))).toMatchObject({
      status: 'healthy',
      blindSpots: [expect.stringMatching(/^Counters do not name the client/)],
    });
  });

  it('is given after a watch of 30 s whose timer ended a moment early', () => {
    expect(during(background(), 29.999).status).toBe('healthy');
  });

  it('calls answers fast only if the buckets show it', () => {
    expect(during(background()).verdict.headline).toContain('answers are fast');
    expect(during(without('apiserver_request_duration_seconds_bucket')).verdict.headline).toMatch(
      /^The data on .* not enough to say .* lacks the status, the duration or its buckets for 168 requests/,
    );
  });

  it('mentions a spiral that is too rare for a finding', () => {
    const spiral = fromEtcd(labels('events'), {
      lists: 1,
      fetched: 2000,
      returned: 1,
      requests: 9,
    });
    const report = during([...background(), stored('events', 2000), spiral]);
    expect(report.status).toBe('healthy');
    expect(report.verdict.headline).toContain('a selector death spiral');
  });

  const without = (metric: string): Lines =>
    background()
      .flat()
      .filter((line) => !line.startsWith(metric));

  it.each([
    [
      '20 of 262 single-object requests',
      () => during([...background(), sent('GET', 'nodes', 96, { slow: 20 })]),
    ],
    [
      '8 of 262 single-object requests took more than 1',
      () => during([...background(), sent('GET', 'nodes', 96, { late: 8 })]),
    ],
    [
      '2 of 4 lists took more than 30 s',
      () => during([...background(), sent('LIST', 'secrets', 2, { ms: 60_000 })]),
    ],
    ['at least 30 s', () => during(background(), 29)],
    [
      'one of 3 API servers',
      () =>
        during([...background(), fromEtcd(labels('apiServerIPInfo'), { lists: 6, fetched: 18 })]),
    ],
    ['"etcd-list usage"', () => during([...background(), 'apiserver_storage_size_bytes 2.1e9'])],
    [
      'request counts',
      () => reportOn([server('v1.35.0', DAY), ...without('apiserver_request_total')]),
    ],
    [
      'request durations',
      () => reportOn([server('v1.35.0', DAY), ...without('apiserver_request_duration')]),
    ],
  ])('is not given with the blind spot %s', (spot, report) => {
    const { status, blindSpots, verdict } = report();
    expect(status).toBe('unknown');
    expect(blindSpots[0]).toContain(spot);
    expect(verdict.headline).toContain(spot);
  });
});

it("dates scrapes without times by the renewals of the server's own lease", () => {
  const renewals = (count: number): Lines => [
    server('v1.35.0', DAY),
    `etcd_request_duration_seconds_count{${labels('apiServerIPInfo')},operation="update"} ${count}`,
  ];
  const options = { ...OPTIONS, seconds: undefined };
  const { period } = metricsReport(scrape(renewals(8645)), scrape(renewals(8640)), options);
  expect(period).toEqual({ seconds: 50, isExact: false });
});

it("prefers flow control's count of nanoseconds as a clock", () => {
  const at = (seconds: number): Lines => [
    server('v1.35.0', DAY),
    `etcd_request_duration_seconds_count{${labels('apiServerIPInfo')},operation="update"} 8640`,
    ...['readOnly', 'mutating'].map(
      (kind) =>
        `apiserver_flowcontrol_read_vs_write_current_requests_count{phase="executing",request_kind="${kind}"} ${seconds}e9`,
    ),
  ];
  const options = { ...OPTIONS, seconds: undefined };
  expect(metricsReport(scrape(at(DAY + 36)), scrape(at(DAY)), options).period?.seconds).toBe(36);
});

it('adds up neighboring lines of one series and time', () => {
  const line = 'apiserver_request_total{code="200",resource="pods",verb="PUT"} 4 1700000000000';
  const { servers } = read(scrapeText([line, line]));
  expect(servers.map(({ counters }) => [...counters.values()])).toMatchObject([[{ value: 8 }]]);
});

describe('gets', () => {
  const answered = (bytes: number) =>
    during([
      ...background(),
      sent('GET', 'configmaps', 1200, { ms: 3 }),
      `apiserver_response_sizes_sum{${labels('configmaps')},subresource="",verb="GET"} ${1200 * bytes}`,
    ]).verdict.findings;

  it('are a cause if their answers are large', () => {
    expect(answered(2000)).toEqual([]);
    expect(answered(500_000)).toMatchObject([
      { kind: 'gets', sentence: expect.stringContaining('about 500 kB on average') as string },
    ]);
  });
});

describe('a sick scrape that lacks a series or a metric', () => {
  const spiral = { lists: 60, fetched: 600_000, returned: 60, requests: 540 };
  const rejections = 'apiserver_flowcontrol_rejected_requests_total{flow_schema="tenants"} 40';
  it.each<[string, Lines]>([
    ['a slow etcd', background({ ms: 1500, etcdMs: 1490 })],
    [
      'stalls that the means hide',
      [...background(), sent('PUT', 'configmaps', 900, { ms: 40, late: 15 })],
    ],
    ['one slow resource', [...background(), sent('PUT', 'configmaps', 30, { ms: 2010 })]],
    ['errors', [...background(), sent('GET', 'configmaps', 30, { code: 500 })]],
    ['rejections', [...background(), sent('GET', 'configmaps', 40, { code: 429 }), rejections]],
    ['lists at the time limit', [...background(), sent('LIST', 'secrets', 2, { ms: 60_000 })]],
    [
      'a spiral',
      [
        ...background(),
        stored('events', 10_000),
        sent('LIST', 'events', 60, { ms: 400 }),
        fromEtcd(labels('events'), spiral),
      ],
    ],
  ])('gets no all-clear: %s', (_, sick) => {
    const lines = sick.flat();
    const parts = new Set(['none', ...lines, ...lines.map((line) => line.replace(/\{.*/, '{'))]);
    const hidesTrouble = (part: string): boolean => {
      const { status, verdict } = during(lines.filter((line) => !line.startsWith(part)));
      return status === 'healthy' || verdict.headline.includes('answers are fast, and few fail');
    };
    expect([...parts].filter(hidesTrouble)).toEqual([]);
  });
});

describe('samples of the requests in flight', () => {
  const account = (name: string) => `system:serviceaccount:${name.replace('/', ':')}`;
  const list = (name: string, more?: Partial<DumpedRequest>): DumpedRequest => ({
    user: account(name),
    target: 'secrets',
    ...more,
  });
  const lists = (resource: string, count: number, ms = 300): Lines => [
    stored(resource, 1000),
    sent('LIST', resource, count, { ms }),
    fromCache(labels(resource), { lists: count, fetched: 1000 * count }),
  ];

  function sampled(seenIn: (sample: number) => DumpedRequest[], lines = lists('secrets', 100)) {
    const counter = new RequestCounter();
    for (let i = 0; i < 60; i++) counter.add(requestDump(1e12 + 500 * i, seenIn(i)));
    return during([...background(), ...lines], 60, counter).verdict;
  }

  const named = (...args: Parameters<typeof sampled>) => sampled(...args).findings[0]?.accounts;

  it('name the account that they saw most, and say that it is a sample', () => {
    const { headline, findings } = sampled((i) => [list(i < 41 ? 'shop/inventory' : 'a/other')]);
    expect(headline).toContain('lists of Secrets is shop/inventory, seen in 41 of 60 samples');
    expect(findings[0]).toMatchObject({
      title: 'Lists of Secrets took 97 % of request time; seen most from shop/inventory',
      accounts: [account('shop/inventory')],
    });
  });

  it.each<[string, (sample: number) => DumpedRequest[]]>([
    ['three sightings', (i) => (i < 3 ? [list('a/b')] : [])],
    ['one slow download', (i) => [list('a/b', { ageMs: 500 * i + 1 })]],
    [
      'one slow download, if each sample may reach another server',
      (i) => (i % 2 === 0 ? [list('a/b', { ageMs: 500 * i + 1 })] : []),
    ],
    [
      'two long lists beside a bystander',
      (i) => [
        list('b/culprit', { ageMs: 500 * (i % 30) + 1 }),
        ...(i % 7 === 0 ? [list('a/bystander')] : []),
      ],
    ],
    ['one burst', (i) => (i === 0 ? Array.from({ length: 30 }, () => list('a/b')) : [])],
    ['requests in a queue', () => [list('a/b', { isWaiting: true })]],
    ['requests for another resource', () => [list('a/b', { target: 'nodes' })]],
    ['requests of another kind', () => [list('a/b', { verb: 'get' })]],
  ])('name nobody after %s', (_, seenIn) => {
    const [finding] = sampled(seenIn).findings;
    expect([finding?.kind, finding?.accounts]).toEqual(['heavy', undefined]);
  });

  it('do not name a client that waits behind the culprit', () => {
    const queued = Array.from({ length: 20 }, () => list('a/victim', { isWaiting: true }));
    expect(named(() => [list('b/culprit'), ...queued])).toEqual([account('b/culprit')]);
  });

  it.each([(i: number) => `edge/agent-${i % 40}`, (i: number) => `team${'x'.repeat(i % 40)}/sync`])(
    'name a program with many accounts once',
    (name) => {
      expect(sampled((i) => [list(name(i))]).headline).toMatch(
        / is \S+ and 39 similar accounts, seen in/,
      );
    },
  );

  it('name a dominant poller as a fact, not as a cause', () => {
    const gets = sent('GET', 'configmaps', 1200, { ms: 3 });
    const verdict = sampled(() => [list('a/b', { verb: 'get', target: 'configmaps' })], [gets]);
    expect(verdict.headline).toMatch(
      /^In 1,368 requests, answers are fast.* for gets of ConfigMaps is a\/b/,
    );
  });

  it('accuse nobody whom the counters do not', () => {
    expect(sampled(() => [list('a/b', { target: 'pods' })], []).findings).toEqual([]);
  });

  it('do not take a download of the schema for discovery', () => {
    const seenIn = (i: number) =>
      i % 3 === 0 ? [list('a/kubectl', { verb: 'get', target: '/openapi/v2' })] : [];
    const lines = [sent('GET', '/api', 9000, { ms: 0.2 })];
    expect(sampled(seenIn, lines).headline).not.toMatch(/a\/kubectl/);
  });
});
