import { expect, it } from 'vitest';
import { changedPaths, pathText } from '#engine/sources/history/changes';

it('ignores the metadata that the API server changes by itself', () => {
  const object = (n: number) => ({
    metadata: { resourceVersion: `${n}`, generation: n, managedFields: [n], labels: { n: `${n}` } },
    spec: { generation: n },
  });
  expect(changedPaths(object(1), object(2)).map(pathText)).toEqual([
    'metadata.labels.n',
    'spec.generation',
  ]);
});
