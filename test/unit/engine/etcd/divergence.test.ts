import { expect, it } from 'vitest';
import { findDivergence } from '#engine/etcd/divergence';
import type { MemberStatus } from '#engine/etcd/interfaces';
import { scriptedError } from '#test/etcd/scriptedEtcd';

const at = (revision: bigint, applied = 50n, committed = applied, clusterId = 1n) =>
  ({ revision, clusterId, raft: { applied, committed } }) as MemberStatus;

/** Each member gives its answers in turn, and then repeats the last. */
async function check(members: Record<string, (MemberStatus | Error)[]>, signal?: AbortSignal) {
  const asked: string[] = [];
  const status = (endpoint: string) => {
    asked.push(endpoint);
    const answers = members[endpoint]!;
    const answer = answers.length > 1 ? answers.shift()! : answers[0]!;
    return answer instanceof Error
      ? Promise.reject(answer)
      : Promise.resolve({ ...answer, endpoint });
  };
  signal ??= new AbortController().signal;
  const found = await findDivergence({ status }, Object.keys(members), signal);
  return { differing: found.map(({ endpoint }) => endpoint), calls: asked.length };
}

it('names the members that have different revisions at one raft index', async () => {
  const members = { a: [at(7n)], b: [at(8n)], behind: [at(5n, 40n)] };
  expect(await check(members)).toEqual({ differing: ['a', 'b'], calls: 6 });
});

it('ends after one round if all members agree', async () => {
  expect(await check({ a: [at(7n)], b: [at(7n)] })).toEqual({ differing: [], calls: 4 });
});

it.each([
  ['lags behind', at(6n, 49n), at(6n, 49n)],
  ['has not applied all that is committed', at(8n, 50n, 51n), at(8n, 50n, 51n)],
  ['applies a write during the call', at(6n, 49n), at(6n, 50n, 49n)],
  ['is of another cluster', at(8n, 50n, 50n, 2n), at(8n, 50n, 50n, 2n)],
])('asks again, and accuses no member that %s', async (_, first, second) => {
  const members = { a: [at(7n)], b: [first, second, at(7n)] };
  expect(await check(members)).toEqual({ differing: [], calls: 8 });
});

it('does not compare members that report no raft index', async () => {
  const members = { a: [at(7n, 0n), at(7n, 0n), at(7n)], b: [at(8n, 0n), at(8n, 0n), at(7n)] };
  expect(await check(members)).toEqual({ differing: [], calls: 8 });
});

it('leaves out a member that is down, but passes on an abort and other errors', async () => {
  const down = [scriptedError('unavailable')];
  expect((await check({ a: [at(7n)], b: [at(8n)], down })).differing).toEqual(['a', 'b']);
  await expect(check({ a: [at(7n)], down }, AbortSignal.abort())).rejects.toBe(down[0]);
  await expect(check({ a: [at(7n)], b: [new Error('a bug')] })).rejects.toThrow('a bug');
});
