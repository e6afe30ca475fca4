/**
 * The oracle has its own copy of kube-apiserver's function for Pod labels and fields, because no
 * public module has it. This compares the copy with the original's results in `objects.json`.
 */
import { beforeAll, describe, expect, it } from 'vitest';
import { etcdMissing } from '#test/etcd/etcdServer';
import { sharedEtcd, type SharedEtcd } from '#test/etcd/sharedEtcd';
import { objects } from '../unit/engine/kube/fixtures';
import { Oracle, oracleMissing } from './oracle';
import { Place } from './place';
import { listOf } from './plans/lists';
import type { ClusterPlan } from './plans/plan';

const pods = objects.filter(({ kind }) => kind === 'Pod');

const escaped = (value: string): string => value.replace(/[\\,=]/g, '\\$&');

describe.skipIf(oracleMissing() || etcdMissing('3.7'))('the oracle’s Pod fields', () => {
  let etcd: SharedEtcd;
  let oracle: Oracle;
  beforeAll(async () => {
    etcd = sharedEtcd('3.7');
    oracle = await Oracle.start(etcd.endpoint);
    return async () => {
      etcd.close();
      await oracle.stop();
    };
  });

  it.each(pods.map((pod, i) => [pod.name, pod, i] as const))(
    'match those of kube-apiserver: %s',
    async (name, pod, i) => {
      const plan: ClusterPlan = {
        root: 'registry',
        resourcePrefix: '/pods',
        steps: [],
        writes: [
          {
            kind: 'bad',
            namespace: 'a',
            name,
            raw: pod.protobuf,
            damage: { keep: 0, at: 0, xor: 0 },
          },
        ],
      };
      const place = await Place.found(oracle, plan, `${etcd.root.slice(1)}x${i}`, [plan.writes]);
      const found = async (selector: { field: string }): Promise<number> => {
        const { error, items } = await oracle.list(place.ask(listOf(selector)));
        expect(error).toBeNull();
        return items.length;
      };
      const fields = Object.entries(pod.fields);
      expect(fields).toHaveLength(10);
      for (const [field, value] of fields) {
        const both = [`${field}=${escaped(value)}`, `${field}!=${escaped(value)}`];
        const counts = [await found({ field: both[0]! }), await found({ field: both[1]! })];
        expect([field, value, ...counts]).toEqual([field, value, 1, 0]);
      }
      const { items } = await oracle.list(place.ask(listOf({})));
      const labels = Object.entries(pod.labels).map((pair) => pair.join('='));
      expect(items).toEqual([expect.stringMatching(/\|[^|]*$/)]);
      expect(items[0]!.split('|').at(-1)).toBe(labels.sort().join(',') || '<none>');
    },
  );

  it('are checked on several Pods', () => {
    expect(pods.length).toBeGreaterThan(1);
  });
});
