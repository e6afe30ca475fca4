/** The cost model, `metrics` and `explain` against a control plane whose controllers are running. */
import { beforeAll, describe, expect, it } from 'vitest';
import { controlPlaneReleases, findControlPlane, findKubernetes } from '../cluster/programs.mjs';
import { certificatesMissing } from '../support/certificates';
import { etcdMissing } from '../support/etcdServer';
import { requireOrSkip } from '../support/requireOrSkip';
import { CLIENTS } from './clients';
import { differences } from './compare';
import { ETCD_VERSION, startControlPlane, type ControlPlane } from './controlPlane';
import { MAX_BACKGROUND_BYTES, measureAfterCompaction, runDrill, type Drill } from './measure';
import { record } from './recording';
import { fillCluster } from './workloads';

const HINT = 'see node test/cluster/programs.mjs';
const kubectlFolder = findKubernetes();

const isMissing = (release: string): boolean =>
  requireOrSkip(`Kubernetes ${release} with controllers`, findControlPlane(release), HINT) ||
  requireOrSkip('kubectl', kubectlFolder, HINT) ||
  etcdMissing(ETCD_VERSION) ||
  certificatesMissing();

async function measureAll(plane: ControlPlane, release: string): Promise<Drill> {
  await fillCluster(plane);
  const drill = await runDrill(plane, CLIENTS);
  // Older releases have no snapshots in their cache.
  const compacted = release.startsWith('1.31.') ? [] : await measureAfterCompaction(plane);
  return { ...drill, measurements: [...drill.measurements, ...compacted] };
}

for (const release of controlPlaneReleases) {
  describe.skipIf(isMissing(release))(`the drill on Kubernetes ${release}`, () => {
    let plane: ControlPlane;
    let drill: Drill;

    beforeAll(async () => {
      plane = await startControlPlane(findControlPlane(release)!);
      return () => plane.stop();
    });

    beforeAll(async () => {
      drill = await measureAll(plane, release);
      if (process.env['RECORD_DRILL'] === '1') record(release, drill);
    });

    it.each(CLIENTS.map(({ name }) => name))('costs what the model predicts for %s', (name) => {
      const own = drill.measurements.filter(({ client }) => client === name);
      expect(own).not.toEqual([]);
      expect(own.flatMap((each) => differences(release, each, MAX_BACKGROUND_BYTES))).toEqual([]);
    });
  });
}
