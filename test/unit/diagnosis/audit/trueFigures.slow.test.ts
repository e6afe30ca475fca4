/** The rises, times and rates that `audit` gives for slowness agree with the log. */
import { describe, expect, it } from 'vitest';
import { logCoverageText } from '#diagnosis/audit/layOutAudit';
import { reasonById, stated } from '#diagnosis/reasons/findReason';
import { atRest, auditHabits, START, type Habit } from './traffic';

const END = 600;
const SHOP = '/api/v1/namespaces/shop';
const [FROM, TO] = [302, 342];

const reportOn = async (...habits: Habit[]) => (await auditHabits(habits)).report;
const statedAs = (id: string) => stated(reasonById(id)!);
const slowOr = (usualMs: number) => (at: number) => (at >= FROM && at < TO ? 3000 : usualMs);
const writes: Habit = {
  program: 'wren',
  request: `patch ${SHOP}/secrets/token-#`,
  copies: 600,
  to: END,
  every: 1,
  ms: slowOr(15),
  more: { user: 'wren', address: '10.0.0.9' },
};

describe('a client that starts during the log', () => {
  const reportFrom = (from: number) => reportOn(...atRest(END, 30), { ...writes, from });

  it('has not risen with an incident that its steady rate spans', async () => {
    const { findings, episodes } = await reportFrom(FROM - 45);
    expect(findings).toMatchObject([{ kind: 'webhook', changes: [] }]);
    expect(JSON.stringify([findings, episodes])).not.toMatch(/Rose/);
    const rates = findings[0]?.trace?.requests[0]?.rates;
    expect(rates?.before).toBeCloseTo(1, 2);
    expect(rates?.during).toBeCloseTo(1, 2);
  });

  it('is named with the time of its rise if the incident began with it', async () => {
    const [finding] = (await reportFrom(FROM - 2)).findings;
    expect(finding?.evidence).toContain(
      'Rose at 10:05:00 UTC: wren, patch secrets, 1 a second (none before).',
    );
  });
});

it('shows neither a rise nor its absence in a log of only slow requests', async () => {
  const traced = { ...writes, ms: 3000, more: { slowLog: 'trace' as const } };
  const { findings, episodes } = await reportOn(
    { ...traced, program: 'heron', request: `get ${SHOP}/pods/web`, to: 1 },
    { ...traced, request: `get ${SHOP}/pods/web-#`, from: FROM, to: TO },
  );
  expect(findings).toMatchObject([{ severity: 'error', changes: [] }]);
  expect(JSON.stringify([findings, episodes])).not.toMatch(/\/min|rose|"during"/i);
});

it('names the last change of configuration on the card and in the timeline', async () => {
  const create = (path: string, from: number): Habit => {
    return { program: 'flux', request: `create /apis/${path}`, from, to: from + 1, every: 1 };
  };
  const { findings, episodes } = await reportOn(
    ...atRest(END, 30),
    writes,
    create('rbac.authorization.k8s.io/v1/clusterrolebindings/readers', FROM - 50),
    create('admissionregistration.k8s.io/v1/mutatingwebhookconfigurations/sealer', FROM - 20),
  );
  const changed = 'MutatingWebhookConfiguration sealer';
  expect(findings[0]?.figures).toContain(
    `20 s before it began, flux created ${changed} (may be unrelated)`,
  );
  expect(episodes[0]?.cause).toContain(`${changed} changed (may be unrelated)`);
});

it('compares slow requests with their own usual time', async () => {
  const [finding] = (await reportOn(...atRest(END, 30), writes)).findings;
  expect(finding?.figures).toContain('usually 15 ms');
  expect(finding?.summary).toContain('times as long as usual');
});

it('ends a freeze no later than its last slow answer', async () => {
  const frozen = (at: number): number => (at >= 320 && at < TO ? 1000 * (TO - at) : 4);
  const { episodes } = await reportOn(...atRest(END, 30, frozen), { ...writes, ms: frozen });
  expect(episodes[0]?.until).toBeCloseTo(START + 1000 * TO, -1);
});

it("does not count a rival's writes as a program's own", async () => {
  const fight = { request: `update ${SHOP}/configmaps/state`, from: 200, to: 300 };
  const { findings, programs } = await reportOn(
    ...atRest(END),
    { ...fight, program: 'wren', every: 0.2 },
    { ...fight, program: 'heron', every: 0.25 },
  );
  expect(findings).toMatchObject([{ title: expect.stringMatching(/^wren .* heron$/) as string }]);
  expect(JSON.stringify(findings)).not.toMatch(/other (requests|kind)/);
  const work = /About ([\d.]+) s of/.exec(findings[0]?.evidence.join() ?? '')?.[1];
  expect(Number(work)).toBeCloseTo(programs.find(({ name }) => name === 'wren')?.load ?? NaN, 1);
});

it('shows no earlier rate for a client that began just before its requests failed', async () => {
  const creates = { program: 'wren', request: `create ${SHOP}/secrets`, every: 0.25 };
  const full = { code: 500, stated: statedAs('etcd-full') };
  const { findings } = await reportOn(
    ...atRest(END),
    { ...creates, from: 298, to: 301 },
    { ...creates, from: 301, to: 330, more: full },
  );
  const rates = findings[0]?.trace?.requests[0]?.rates;
  expect(rates?.before).toBe(0);
  expect(rates?.during).toBeCloseTo(4, 1);
});

it('counts rejected lists in the rate, and says that the mean time leaves them out', async () => {
  const lists = { program: 'heron', request: 'list /api/v1/pods', to: 400, every: 0.5 };
  const { findings } = await reportOn(
    ...atRest(END),
    { ...lists, from: 300, ms: 200 },
    { ...lists, from: 300.25, ms: 1, more: { code: 429 } },
  );
  expect(findings[0]?.title).toBe('heron lists all Pods 4 times a second');
  expect(findings[0]?.evidence.join()).toMatch(
    /400 × list pods -A, 4 a second.*Those that succeeded took 200 ms on average/,
  );
});

it('does not count a rejected page as another list', async () => {
  const pages = Array.from({ length: 10 }, (_, i): Habit => {
    const request = `list /api/v1/pods?limit=500${i > 0 ? `&continue=eyJ${i}` : ''}`;
    return { program: 'heron', request, from: 200 + i / 2, to: 500, every: 10, ms: 300 };
  });
  const rejected = pages
    .slice(1)
    .map((page) => ({ ...page, from: page.from! - 0.1, ms: 1, more: { code: 429 } }));
  const [finding] = (await reportOn(...atRest(END), ...pages, ...rejected)).findings;
  expect(finding?.title).toBe('heron lists all Pods every 10 s');
  expect(finding?.figures[0]).toMatch(/^30 lists .*, and 270 more pages got 429$/);
});

describe('the share of time in queues', () => {
  const lists = { program: 'heron', request: 'list /api/v1/pods', from: 300, to: 400, every: 1 };
  const queued = (queue: number) => ({ latencies: { queue, write: 0, etcd: 0, serialize: 0 } });
  const served = { ...lists, ms: 800, more: queued(200) };
  const evidenceBeside = async (code: number) => {
    const more = { code, ...queued(14_990) };
    const others = { ...lists, from: 300.25, every: 12, ms: 15_000, more };
    return (await reportOn(...atRest(END), served, others)).findings[0]?.evidence.join();
  };

  it('leaves out rejected requests, and so does the estimate of the work', async () => {
    expect(await evidenceBeside(429)).toContain(
      "About 60.0 s of the API server's work. Those that succeeded took 800 ms on average, 25 % of it in queues",
    );
  });

  it('is not given if failed requests may account for it', async () => {
    expect(await evidenceBeside(504)).toContain('Those that succeeded took 800 ms on average.');
  });
});

it('does not take a program that reads and fights over an object for two programs', async () => {
  const state = `${SHOP}/configmaps/state`;
  const heron = { program: 'heron', from: 200, to: 300, every: 0.1 };
  const { findings } = await reportOn(
    ...atRest(END),
    { program: 'wren', request: `update ${state}`, to: END, every: 0.5 },
    { ...heron, request: `update ${state}` },
    { ...heron, request: `get ${state}` },
  );
  expect(findings[0]?.title).toBe('heron updates ConfigMap shop/state in turn with wren');
});

it('says that its count of writes leaves out those that failed', async () => {
  const report = await reportOn(
    { ...writes, to: 30 },
    { ...writes, from: 30, to: 35, more: { code: 409 } },
  );
  expect(logCoverageText(report)).toContain(
    '35 requests (5 client errors such as 403 or 404), including 30 accepted write requests',
  );
});

it('does not call writes successful if the log has no statuses', async () => {
  const report = await reportOn({ ...writes, to: 30, more: { code: undefined } });
  expect(logCoverageText(report)).toContain('30 requests, including 30 write requests');
});

it('does not call them successful either if a list of such a log ran into the time limit', async () => {
  const more = { code: undefined };
  const list = {
    program: 'heron',
    request: 'list /api/v1/pods',
    to: 1,
    every: 1,
    ms: 60_001,
    more,
  };
  const report = await reportOn({ ...writes, to: 30, more }, list);
  expect(logCoverageText(report)).toContain('31 requests (1 failed), including 30 write requests');
});

describe('refusals soon after the server starts', () => {
  const start: Habit = {
    program: 'kube-apiserver',
    request: 'list /apis/a.example/v1/r#?resourceVersion=0',
    to: 1,
    every: 0.025,
    copies: 40,
  };
  const gets = { program: 'wren', request: `get ${SHOP}/secrets/token`, every: 0.5 };
  const forbidden = { code: 403, stated: statedAs('missing-permission') };
  const refusedFrom = (from: number) =>
    reportOn(
      ...atRest(END),
      start,
      { ...gets, to: from },
      { ...gets, from, to: from + 20, more: forbidden },
      { ...gets, from: from + 20, to: END },
    );

  it('are a finding if the server had been serving these requests', async () => {
    expect((await refusedFrom(25)).findings).toMatchObject([{ kind: 'refused', program: 'wren' }]);
  });

  it('belong to the start if they begin with it', async () => {
    expect((await refusedFrom(2)).findings).toEqual([]);
  });
});

describe('the time of slow answers', () => {
  // Of four requests, two take 2 s and 6 s. The other two are held up, but are not slow.
  const stalls = (usualMs: number) => (at: number) =>
    at >= FROM && at < TO ? ([2000, 6000, 80, 80][at % 4] ?? 0) : usualMs;
  const habits = ['secrets', 'configmaps', 'services'].map((resource) => ({
    ...writes,
    request: `patch ${SHOP}/${resource}/web-#`,
    ms: stalls(10),
  }));

  it.each([
    ['the whole log', {}],
    ['a selected time', { since: START + 270_000, until: START + 370_000 }],
  ])('is the mean of the requests that the card counts, in %s', async (_, how) => {
    const { findings, episodes, health } = (await auditHabits(habits, how)).report;
    expect(findings[0]?.contrast?.suffering.count).toBe(60);
    expect(findings[0]?.figures[0]).toBe('slow answers took 4.0 s on average');
    expect(findings[0]?.summary).toContain('take 4.0 s, 400 times as long as usual');
    expect(episodes[0]?.effect).toBe('slow requests averaged 4.0 s');
    expect(health[0]?.text).toBe('typical get or write 10 ms, but 4.0 s for some requests');
  });

  it('leaves out slow requests for a resource that the card does not name', async () => {
    const { findings, episodes, health } = await reportOn(
      ...atRest(END, 30),
      { ...writes, ms: (at) => (at >= FROM && at < TO ? 2000 : 15) },
      {
        program: 'heron',
        request: 'get /apis/metrics.k8s.io/v1beta1/nodes/a',
        to: END,
        every: 10,
        ms: 20_000,
      },
    );
    expect(findings[0]?.summary).toContain('writes of secrets take 2.0 s, 130 times as long');
    expect(episodes[0]?.effect).toBe('slow requests averaged 2.0 s');
    expect(health[0]?.text).toContain('but 2.0 s for some requests');
  });

  it('is mentioned beside a median that is nearly as high', async () => {
    const { health } = await reportOn(
      { ...writes, every: 0.5, ms: 180 },
      {
        program: 'heron',
        request: `get ${SHOP}/configmaps/web-#`,
        copies: 600,
        to: END,
        every: 1,
        ms: (at) => (at >= FROM && at < TO ? 500 : 3),
      },
    );
    expect(health[0]).toEqual({
      status: 'trouble',
      text: 'typical get or write 180 ms, but some requests are slow',
    });
  });

  it('is called an average, beside the count', async () => {
    const ms = (at: number) => (at >= FROM && at < TO ? 2000 + 4000 * (at % 2) : 15);
    const [finding] = (await reportOn(...atRest(END, 30), { ...writes, ms })).findings;
    expect(finding?.figures[0]).toBe('40 writes of Secrets took 4.0 s on average');
  });
});

describe('a run of errors between served requests', () => {
  const served = { ...writes, ms: 15 };
  const findingOn = async (during: Habit[]) => {
    const around = [
      { ...served, to: FROM },
      { ...served, from: TO },
    ];
    return (await reportOn(...atRest(END, 30), ...around, ...during)).findings[0];
  };
  const errors = (more: Habit['more']): Habit => {
    return { ...served, from: FROM, to: TO, more: { ...served.more, ...more } };
  };

  it.each([
    ['with a reason', { code: 403, stated: statedAs('admission-denied') }],
    ['without a reason', { code: 403 }],
  ])('has all its refusals %s, and no request before or after them', async (_, more) => {
    const finding = await findingOn([errors(more)]);
    expect(finding?.figures[0]).toBe('40 of 40 requests got 403');
    expect(finding).toMatchObject({ since: START + FROM * 1000, until: START + (TO - 1) * 1000 });
  });

  it('has the same total in the sentence and in the comparison', async () => {
    const finding = await findingOn([errors({ code: 500 })]);
    expect(finding?.summary).toContain('40 of 40 requests');
    expect(finding?.contrast?.text).toContain('40 of 40 requests from wren failed');
  });

  it('calls the total rough if served requests cross its ends', async () => {
    const between = { ...served, from: FROM + 0.5, to: TO };
    expect((await findingOn([errors({ code: 500 }), between]))?.summary).toMatch(
      /40 of about 8\d requests/,
    );
  });
});

it.each([
  [{ slowLog: 'trace' as const }, '; the log has no fast ones to compare them with'],
  [{ code: 500 }, ', and the log has no others at that time'],
])('does not deny other requests in a log of only %j', async (more, text) => {
  const { findings } = await reportOn({ ...writes, from: FROM, to: TO, ms: 3000, more });
  expect(findings[0]?.contrast?.text).toMatch(new RegExp(`^40 \\w+ requests${text}$`));
});

it("does not call the API server's own requests the work of controllers", async () => {
  const creates = { ...writes, request: `create ${SHOP}/pods`, from: FROM, every: 0.1, ms: 15 };
  const admission: Habit = {
    ...creates,
    program: 'kube-apiserver',
    request: `update ${SHOP}/resourcequotas/pods/status`,
    every: 0.05,
    more: { user: 'system:apiserver', address: '::1' },
  };
  const { headline, findings, episodes } = await reportOn(...atRest(END), creates, admission);
  const text = JSON.stringify([headline, findings, episodes]);
  expect(text).toContain("with Kubernetes' follow-up work");
  expect(text).not.toContain('controllers');
});
