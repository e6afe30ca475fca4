import { describe, expect, it } from 'vitest';
import { RequestCounter } from '#engine/scrape/live/requestsInFlight';
import { requestDump, type DumpedRequest } from '#test/apiServer/requestDump';

const NOW = Date.UTC(2026, 4, 4);

function count(...dumps: DumpedRequest[][]) {
  const counter = new RequestCounter();
  dumps.forEach((requests, i) => counter.add(requestDump(NOW + 500 * i, requests)));
  return counter.seen;
}

describe('samples of the requests in flight', () => {
  it('have the user, the verb and the resource', () => {
    const scale = { user: 'bo', verb: 'patch', target: 'deployments/scale', apiVersion: 'apps/v1' };
    expect(count([scale, { user: 'bo', verb: 'get', target: '/apis' }])).toMatchObject([
      { user: 'bo', verb: 'patch', resource: 'deployments.apps', subresource: 'scale' },
      { user: 'bo', verb: 'get', resource: '', sightings: 1 },
    ]);
  });

  it('leave out our own requests, but not others of the same user', () => {
    const requests = ['/metrics', 'pods'].map((target) => ({ user: 'ann', target }));
    expect(count(requests)).toMatchObject([{ user: 'ann', resource: 'pods' }]);
  });

  it('read a user name with a comma', () => {
    expect(count([{ user: 'Doe, Jane', target: 'pods' }])[0]?.user).toBe('Doe, Jane');
  });

  it('count a long request once, and none in a queue', () => {
    const at = (ageMs: number) => [
      { user: 'bo', target: 'pods', ageMs },
      { user: 'bo', target: 'pods', isWaiting: true },
    ];
    expect(count(at(100), at(600))).toMatchObject([{ samples: [0, 1], sightings: 2, requests: 1 }]);
  });

  it("take back what a stalled request has added to its client's load", () => {
    const counter = new RequestCounter();
    const gets = (ageMs: number) =>
      [0, 1, 2].map((i) => ({ user: 'bo', verb: 'get', target: 'pods', ageMs: ageMs + i }));
    counter.add(requestDump(NOW, gets(100)));
    expect([counter.seen.length, counter.stalled]).toEqual([1, []]);
    counter.add(requestDump(NOW + 9000, gets(9100)));
    expect(counter.seen).toEqual([]);
    expect(counter.stalled).toEqual([
      { user: 'bo', verb: 'get', resource: 'pods', count: 3, ageMs: 9102 },
    ]);
  });

  it('count a list of ten seconds as load', () => {
    expect(count([{ user: 'bo', target: 'pods', ageMs: 10_000 }])).toMatchObject([{ requests: 1 }]);
  });

  it('count all Nodes as one user', () => {
    const nodes = ['a', 'b'].map((name) => ({ user: `system:node:${name}`, target: 'pods' }));
    expect(count(nodes)).toMatchObject([{ user: 'system:node:*', sightings: 2, samples: [0] }]);
  });

  it.each(['<html>', 'PriorityLevelName, ArriveTime, UserName, Verb\n'])('refuse %j', (text) => {
    expect(new RequestCounter().add(text)).toBe(false);
  });

  it('are read although one long path widens all rows', () => {
    const long = { user: 'cy', verb: 'get', target: `/${'x'.repeat(5000)}` };
    expect(count([{ user: 'bo', target: 'pods' }, long])[0]).toMatchObject({ resource: 'pods' });
  });
});
