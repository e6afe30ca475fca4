/** Checks the estimate of an informer's heap on the demo's objects, which it was not fitted on. */
import { beforeAll, describe, expect, it } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { exactly } from '#common/text/estimatedFigure';
import { estimateHeap } from '#explain/cost/informerHeap';
import { requestOf } from '#diagnosis/audit/count/requestShape';
import { requestedResourceOf } from '#explain/ways/parseRequest';
import { MvccStore } from '#engine/sources/demo/store/mvcc';
import { seedCluster } from '#engine/sources/demo/seed/seed';
import { Oracle, oracleMissing } from './oracle';

/** Of the measured heap, as docs/bench.md states it. */
const MARGIN = 0.3;

describe.skipIf(oracleMissing())('the estimated heap of an informer', () => {
  const store = new MvccStore();
  let oracle: Oracle;
  beforeAll(async () => {
    await seedCluster(store, { pods: 1000 });
    oracle = await Oracle.start();
    return () => oracle.stop();
  });

  it.each([
    ['/api/v1/secrets', 'secrets'],
    ['/api/v1/configmaps', 'configmaps'],
    ['/api/v1/pods', 'pods'],
    ['/api/v1/events', 'events'],
    ['/apis/apps/v1/deployments', 'deployments'],
    ['/api/v1/nodes', 'minions'],
    ['/apis/example.com/v1/widgets', 'example.com/widgets'],
  ])('is near the measured one for %s', async (path, prefix) => {
    const resource = requestedResourceOf(requestOf('list', path));
    const [key, end] = [utf8(`/registry/${prefix}/`), utf8(`/registry/${prefix}0`)];
    const values = store.range({ key, end, revision: 0n, limit: 0n }).kvs.map((kv) => kv.value);
    const measured = await oracle.heap(values, resource.isCustom);
    const known = { bytesPerKey: exactly(measured.stored) };
    const heaps = [
      estimateHeap(resource, known, exactly(1)),
      estimateHeap(resource, { metadataBytes: exactly(measured.metadataJson) }, exactly(1), true),
    ];
    for (const { form, bytes } of heaps) {
      // The estimate is for a client-go that shares no field sets.
      const heap = measured[form] + (form === 'unstructured' ? 0 : measured.fieldSets);
      const figures = `${form}: estimated ${bytes!.likely} B, measured ${heap} B`;
      expect(Math.abs(bytes!.likely / heap - 1), figures).toBeLessThan(MARGIN);
    }
  });
});
