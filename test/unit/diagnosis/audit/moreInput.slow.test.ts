/** The API server's own log adds to what the requests show, and takes nothing away. */
import { describe, expect, it } from 'vitest';
import { systemClock } from '#common/time/clock';
import { buildReport } from '#diagnosis/audit/buildReport';
import { RequestTally, suffered } from '#diagnosis/audit/count/tally';
import type { LoggedRequest } from '#diagnosis/audit/log/loggedRequest';
import { gatherFacts } from '#explain/facts/gatherFacts';
import { reasonOfLine, reasonOfStep } from '#diagnosis/reasons/findReason';
import { atRest, traffic } from './traffic';

const END = 600;
const YARD = '/api/v1/namespaces/yard';
const DEADLINE =
  '{"level":"warn","logger":"etcd-client","msg":"retrying of unary invoker failed","error":"rpc error: code = DeadlineExceeded desc = context deadline exceeded"}';

/** Each of `withDeadline` ends with a line of etcd's client. */
async function reportOn(events: LoggedRequest[], withDeadline: LoggedRequest[] = []) {
  const tally = new RequestTally();
  for (const event of [...atRest(END).flatMap(traffic), ...events]) tally.add(event);
  for (const { stageAt: at = 0 } of withDeadline) {
    tally.addLine({ stated: reasonOfLine(DEADLINE), at });
  }
  tally.end();
  const facts = () => Promise.resolve(gatherFacts([]));
  const { signal } = new AbortController();
  return (await buildReport(tally, { facts, clock: systemClock, signal })).report;
}

const failing = (program: string, request: string, ms: number, code = 504): LoggedRequest[] =>
  traffic({ program, request, ms, from: 300, to: 360, every: 1, more: { code } });

describe('lines about an exceeded deadline', () => {
  it.each([
    ['40ms', 41, '40 ms'],
    ['3s', 3001, '3.0 s'],
  ])("do not replace a client's own timeout of %s", async (timeout, ms, text) => {
    const gets = failing('wren', `get ${YARD}/services/web?timeout=${timeout}`, ms);
    const { findings } = await reportOn(gets, gets);
    expect(findings).toEqual((await reportOn(gets)).findings);
    expect(JSON.stringify(findings)).toContain(`wren reaches its own timeout of ${text}`);
  });

  it.each([
    'list /apis/metrics.k8s.io/v1beta1/pods?timeout=5s',
    'list /api/v1/pods?resourceVersion=0&timeout=5s',
  ])('do not blame etcd for %s, which never reaches it', async (request) => {
    const gets = failing('wren', `get ${YARD}/services/web?timeout=40ms`, 41);
    const events = [...gets, ...failing('heron', request, 5001)];
    const { findings } = await reportOn(events, gets);
    expect(findings).toEqual((await reportOn(events)).findings);
    expect(JSON.stringify(findings)).toContain('wren reaches its own timeout of 40 ms');
  });

  it('blame etcd if several clients wait for seconds', async () => {
    const gets = ['wren', 'heron'].flatMap((program) =>
      failing(program, `get ${YARD}/services/web?timeout=5s`, 5001),
    );
    const { findings } = await reportOn(gets, gets);
    expect(findings[0]?.title).toMatch(/^Requests to etcd time out/);
  });

  it('blame etcd for an outage that also ends the requests of an impatient client', async () => {
    const gets = [
      ...failing('wren', `get ${YARD}/services/web?timeout=900ms`, 901),
      ...failing('heron', `get ${YARD}/services/shed?timeout=5s`, 5001),
      ...failing('stork', `get ${YARD}/services/barn?timeout=5s`, 5001),
    ];
    const { findings } = await reportOn(gets, gets);
    expect(findings[0]?.title).toMatch(/^Requests to etcd time out/);
  });
});

describe('traces that name a slow webhook', () => {
  const request = `update ${YARD}/secrets/key`;
  const writes = traffic({ program: 'wren', request, from: 300, to: 340, every: 1, ms: 3000 });
  const stated = reasonOfStep('["Call validating webhook" configuration:gate,webhook:gate.test,');
  const traces = writes.map((each): LoggedRequest => ({ ...each, slowLog: 'trace', stated }));

  it.each([
    ['before', [...traces, ...writes]],
    ['after', [...writes, ...traces]],
  ])('name it if they come %s their requests', async (_, events) => {
    const { findings, total } = await reportOn(events);
    expect(findings.map(({ title }) => title)).toEqual([expect.stringContaining('gate.test')]);
    expect(total.requests).toBe((await reportOn(writes)).total.requests);
  });

  it.each([
    [500, reasonOfLine('etcdserver: request timed out')],
    [403, undefined],
  ])('do not replace the reason of a %i', async (code, own) => {
    const failed = writes.map((each) => ({ ...each, code, stated: own }));
    const { findings } = await reportOn(failed);
    expect(findings).not.toEqual([]);
    const withTraces = (await reportOn([...traces, ...failed])).findings;
    expect(withTraces.filter(({ kind }) => kind !== 'webhook')).toMatchObject(
      findings.map(({ title, summary, basis, figures }) => ({ title, summary, basis, figures })),
    );
  });

  it.each([403, 500, 504])('name it in either order if the writes get %i', async (code) => {
    const failed = writes.map((each) => ({ ...each, code }));
    const { findings } = await reportOn([...traces, ...failed]);
    expect(findings.map(({ title }) => title)).toContainEqual(expect.stringContaining('gate.test'));
    expect((await reportOn([...failed, ...traces])).findings).toEqual(findings);
  });
});

it("names the error of a trace's step in either order", async () => {
  const writes = failing('wren', `update ${YARD}/secrets/key`, 3000);
  const stated = reasonOfLine('etcdserver: request timed out');
  const traces = writes.map((each): LoggedRequest => ({ ...each, slowLog: 'trace', stated }));
  const expected = [{ basis: 'stated', title: 'Requests to etcd time out' }];
  expect((await reportOn([...traces, ...writes])).findings).toMatchObject(expected);
  expect((await reportOn([...writes, ...traces])).findings).toMatchObject(expected);
});

it('does not blame the watch cache for gets that happen to take 3 s', async () => {
  const gets = failing('wren', `get ${YARD}/services/web`, 3020, 200);
  const stated = reasonOfStep('["cacher.Get" key:/services/yard/web 3020ms (10:05:00.000)]');
  expect(stated?.reason.id).toBe('cache-behind');
  const traces = gets.map((each): LoggedRequest => ({ ...each, slowLog: 'trace', stated }));
  expect((await reportOn([...traces, ...gets])).findings).toEqual((await reportOn(gets)).findings);
});

it('names no status on the timeline if the failures had several', async () => {
  const get = (name: string): string => `get ${YARD}/services/${name}`;
  const { episodes } = await reportOn([
    ...failing('wren', get('web'), 5, 500),
    ...failing('wren', get('shed'), 5, 503),
  ]);
  expect(JSON.stringify(episodes[0])).toContain('120 requests failed');
});

it('counts a list with 200 as failed if it outlasts a short timeout', () => {
  const lists = (ms: number) => failing('wren', 'list /api/v1/pods?timeout=50ms', ms, 200);
  expect(lists(60).every((each) => suffered(each))).toBe(true);
  expect(lists(40).some((each) => suffered(each))).toBe(false);
});

it('names each status of a refused client', async () => {
  const { findings } = await reportOn([
    ...failing('wren', `get ${YARD}/services/web`, 5, 403),
    ...failing('wren', `get ${YARD}/services/shed`, 5, 401),
  ]);
  expect(findings[0]?.figures[0]).toMatch(/got 40[13] or 40[13]$/);
});

it('does not take lists that end at a short timeout for a heavy load', async () => {
  const lists = failing('wren', 'list /api/v1/pods?timeout=5ms', 6);
  const { findings } = await reportOn(lists, lists);
  expect(findings[0]?.title).toBe('wren reaches its own timeout of 5.0 ms');
});

it('says how many of the failed requests were health checks', async () => {
  const { health } = await reportOn(failing('probe', 'get /readyz', 1, 500));
  expect(health[1]?.text).toMatch(/^60 requests failed \(.*\), including 60 health checks$/);
});
