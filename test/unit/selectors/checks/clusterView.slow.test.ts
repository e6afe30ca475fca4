/** Many stored objects, and ones that others have written to. */
import { describe, expect, it } from 'vitest';
import { appliedFiles } from '#selectors/checks/cluster/appliedFiles';
import { ClusterView } from '#selectors/checks/cluster/clusterView';
import { StoredObjects } from '#selectors/checks/cluster/storedObjects';
import { summarizeStored } from '#selectors/checks/cluster/summarizeStored';
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import { ObjectIndex } from '#selectors/language/across/objectIndex';
import type { ObjectSummary } from '#selectors/language/manifest/summaries/summary';
import {
  applied,
  deployment,
  namespace,
  object,
  pod,
  service,
  type KubeJson,
} from '#test/objects/kubeObjects';

const FILE = '/all.yaml';

const summarize = (all: KubeJson[]): ObjectSummary[] =>
  all.flatMap(
    (each) =>
      summarizeStored(
        JSON.parse(JSON.stringify(each)) as JsonObject,
        `${each.kind.toLowerCase()}s`,
      ) ?? [],
  );

function viewOf(objects: ObjectSummary[], written: ObjectSummary[] = []): ClusterView {
  const stored = new StoredObjects('prod', true);
  stored.objects.push(...objects);
  stored.namespaces.add('shop');
  stored.podNamespaces.add('shop');
  const index = new ObjectIndex();
  index.set(FILE, { objects: written.map(({ stored: _, ...it }) => it), editedKeys: [] });
  return new ClusterView(stored, appliedFiles(index, { namespace: 'shop' }));
}

describe('twice as many workloads', () => {
  function readsOfLabels(count: number): number {
    let reads = 0;
    const counting = (each: ObjectSummary): ObjectSummary => {
      const labels = new Map(each.labels);
      labels.get = (key) => (reads++, each.labels.get(key));
      return { ...each, labels };
    };
    const names = Array.from({ length: count }, (_, i) => `app${i}`);
    const stored = names.flatMap((app) => [
      applied(deployment(app, { app }, { version: 'v1' })),
      service(app, { app }),
    ]);
    const written = names.flatMap((app) => [
      deployment(app, { app }, { version: 'v2' }),
      service(`${app}-new`, { app }),
    ]);
    const view = viewOf(summarize(stored).map(counting), summarize(written));
    view.suspectNamespaces({ paths: [FILE] });
    expect(view.check(FILE)).toEqual([]);
    const unchanged = viewOf(summarize(stored).map(counting));
    expect(unchanged.undecided({ namespace: 'shop' })).toBe(0);
    return reads;
  }

  it('take twice as many comparisons', () => {
    expect(readsOfLabels(40)).toBeLessThan(2.2 * readsOfLabels(20));
  });
});

describe('a label that the file of a Namespace lacks', () => {
  const policy = object('networking.k8s.io/v1 NetworkPolicy', 'in', {
    podSelector: {},
    ingress: [{ from: [{ namespaceSelector: { matchLabels: { team: 'a' } } }] }],
  });
  const apply = { manager: 'kubectl', operation: 'Apply' };

  it.each([
    ['goes with a server-side apply', [apply], ['breaks-selector']],
    ['stays if somebody else may have added it', [apply, { manager: 'kubectl-label' }], []],
  ])('%s', (_, managedFields, codes) => {
    const shop = namespace('shop', { team: 'a' });
    const stored = summarize([{ ...shop, metadata: { ...shop.metadata, managedFields } }, policy]);
    const found = viewOf(stored, summarize([namespace('shop')])).check(FILE);
    expect(found.map(({ code }) => code)).toEqual(codes);
  });
});

it('does not fold static Pods into their Node', () => {
  const pods = ['etcd', 'scheduler'].map((name) => pod(name, { component: name }, 'Node/one'));
  const entries = viewOf(summarize(pods)).entriesOf({ namespace: 'shop' });
  expect(entries.map(({ object: { kind, name } }) => `${kind} ${name}`)).toEqual([
    'Pod etcd',
    'Pod scheduler',
  ]);
});
