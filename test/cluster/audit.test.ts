/** The ranking of `etcd-list audit` beside what three clients really did, and what the server counted. */
import { afterAll, describe, expect, it } from 'vitest';
import { waitFor } from '#test/waitFor';
import { Counters, labelOf } from '../drill/counters';
import { clusterUnderTest } from './cluster';
import { etcdList } from './etcdList';

const under = await clusterUnderTest();

interface Group {
  readonly agent: string;
  readonly verb: string;
  readonly resource: string;
  readonly requests: number;
  readonly way: string;
  readonly etcdKeys: number | null;
}

const EVENTS = '/api/v1/namespaces/default/events';
const LABEL = 'audit-test=yes';
const COUNT = 60;
const ROUNDS = 3;

describe.skipIf(under === undefined)('the audit log of the API server', () => {
  if (under === undefined) return;
  const { cluster, api } = under;

  afterAll(async () => {
    await api.send('DELETE', `${EVENTS}?labelSelector=${encodeURIComponent(LABEL)}`);
    api.close();
  });

  const fillEvents = async (): Promise<void> => {
    for (let i = 0; i < COUNT; i++) {
      const involvedObject = { kind: 'Pod', name: 'a', namespace: 'default' };
      const metadata = { name: `audit-${i}`, labels: { 'audit-test': 'yes' } };
      const event = { apiVersion: 'v1', kind: 'Event', metadata, involvedObject };
      expect((await api.send('POST', EVENTS, {}, event)).status).toBe(201);
    }
  };

  /** What the server has read from etcd: Events for lists, and ServiceAccounts for gets. */
  const etcdReads = async (): Promise<{ listed: number; got: number }> => {
    const counters = new Counters((await api.get('/metrics')).text);
    return {
      listed: counters.fetchedFromEtcd('events'),
      got: counters.sum('etcd_requests_total', /operation="get"/, labelOf('serviceaccounts')),
    };
  };

  it('tells who costs etcd how much', async () => {
    await fillEvents();
    const habits = [
      ['reporter/1.0', '/api/v1/events', 12],
      ['poller/2.0', '/apis/rbac.authorization.k8s.io/v1/clusterroles?resourceVersion=0', 30],
      ['getter/3.0', '/api/v1/namespaces/press/serviceaccounts/operator', 7],
    ] as const;
    // The server counts its objects every minute or two, and 1.34 sends etcd a get for that.
    // Such reads only add to the counters, so the cheapest round shows what the clients cost.
    const cost = { listed: Infinity, got: Infinity };
    for (let round = 0; round < ROUNDS; round++) {
      const before = await etcdReads();
      for (const [agent, path, times] of habits) {
        for (let i = 0; i < times; i++) await api.send('GET', path, { 'user-agent': agent });
      }
      const after = await etcdReads();
      cost.listed = Math.min(cost.listed, after.listed - before.listed);
      cost.got = Math.min(cost.got, after.got - before.got);
    }
    // Other tests may have left events that come or go until the log is read.
    const { items } = JSON.parse((await api.get('/api/v1/events')).text) as { items: unknown[] };
    const groups = await waitFor(
      async () => {
        const args = [
          'audit',
          cluster.auditLog,
          '-o',
          'json',
          `--kubernetes-version=1.${cluster.minor}`,
        ];
        args.push('--keys', `events=${items.length}`);
        const { stdout } = await etcdList(cluster, args);
        const all = (JSON.parse(stdout) as { groups: Group[] }).groups;
        const own = all.filter(({ agent, requests }) =>
          habits.some(([name, , times]) => name === agent && requests === ROUNDS * times),
        );
        return own.length === habits.length ? own : undefined;
      },
      { timeoutMs: 20_000, what: 'all requests in the log' },
    );
    // Their order depends on how long the requests took.
    const rank = ({ agent }: Group): number => habits.findIndex(([name]) => name === agent);
    groups.sort((a, b) => rank(a) - rank(b));
    const get =
      cluster.minor >= 38 ? { way: 'watchCache', etcdKeys: 0 } : { way: 'etcdKey', etcdKeys: 21 };
    expect(groups).toMatchObject([
      { agent: 'reporter/1.0', verb: 'list', resource: 'events', requests: 36 },
      { agent: 'poller/2.0', verb: 'list', requests: 90, way: 'watchCache', etcdKeys: 0 },
      { agent: 'getter/3.0', verb: 'get', resource: 'serviceaccounts', ...get },
    ]);
    expect(groups.map(({ etcdKeys }) => etcdKeys)).toEqual([
      ROUNDS * cost.listed,
      0,
      ROUNDS * cost.got,
    ]);
  });
});
