/** Runs the list vectors on real etcds. `test/vectors` runs them on the embedded one. */
import { expect, it } from 'vitest';
import { etcdMissing } from '#test/etcd/etcdServer';
import { isOwnDir, vectorsDir } from '../vectors/harness';
import { defineVectors } from '../vectors/suite';

/** One without RangeStream and one with it. */
const versions = ['3.4', '3.7'] as const;
const { suites } = await defineVectors((subject) =>
  versions.some((version) => subject === `etcd ${version}`),
);

for (const version of versions) {
  it.skipIf(etcdMissing(version))(`has cases for etcd ${version}`, () => {
    if (isOwnDir(vectorsDir())) expect(suites).toContain(`list-replay on etcd ${version}`);
  });
}
