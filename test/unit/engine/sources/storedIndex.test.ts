/** What label suggestions read from a small etcd. */
import { expect, it } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { DEFAULT_ROOT, findResource } from '#engine/kube/resources/resources';
import type { ListConnection } from '#engine/lists/prepare';
import { builtInTarget } from '#engine/lists/targets/target';
import { indexedResource } from '#engine/sources/sample/indexRequest';
import { readStoredIndex } from '#engine/sources/sample/storedIndex';
import { object } from '#test/objects/kubeObjects';
import { countTrips, memoryEtcd } from '../../support/countTrips';

const MB = 1_000_000;

async function suggest(resource: string, small: number, large = 0) {
  const found = findResource(resource)!;
  const target = builtInTarget(found, DEFAULT_ROOT);
  const valueOf = (note: string) =>
    utf8(JSON.stringify({ ...object(`v1 ${found.resource.kind}`, 'a'), note }));
  const values = [
    ...Array<Uint8Array>(small).fill(valueOf('')),
    ...Array<Uint8Array>(large).fill(valueOf('x'.repeat(MB))),
  ];
  const { count, ...reader } = countTrips(
    memoryEtcd(values.map((value, i) => [`/registry/${resource}/shop/${10_000 + i}`, value])),
  );
  const etcd = { reader: { ...reader, byteBudget: -1 } } as ListConnection;
  const { isExact, coverage } = await readStoredIndex(etcd, {
    target,
    resource: indexedResource(target, '', { etcd: undefined }),
    size: { objects: 500, exactUpTo: 5000 },
    signal: new AbortController().signal,
    onExamined: () => undefined,
  });
  return { isExact, objects: coverage.objects, mb: Math.round(count.bytes / MB), ...count };
}

it('stops at about 16 MB if large objects follow small ones, and keeps what it has read', async () => {
  expect(await suggest('configmaps', 25, 60)).toMatchObject({
    mb: 15,
    objects: 40,
    isExact: false,
  });
});

it('does not take a low mean for room for a page of large objects', async () => {
  expect(await suggest('configmaps', 228, 20)).toMatchObject({ mb: 16, isExact: false });
});

it.each([
  ['configmaps', 85, 6],
  ['configmaps', 3200, 33],
  ['pods', 3200, 5],
])('reads all of small %s: %i in %i requests', async (resource, objects, requests) => {
  expect(await suggest(resource, objects)).toMatchObject({ isExact: true, objects, requests });
});
