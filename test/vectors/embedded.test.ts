/** Every case that needs no etcd or runs over the embedded one. */
import { describe, expect, it } from 'vitest';
import { embeddedName } from '#test/lists/storeSubjects';
import { vectorsDir } from './harness';
import { defineVectors } from './suite';

const ownDir = import.meta.dirname;
const ownCases = 2350;

const { files, missing } = await defineVectors(
  (subject) => subject === '' || subject === embeddedName,
);

describe('the vectors', () => {
  it('can all be read', () => {
    expect(files.flatMap((file) => ('problem' in file ? file.problem : []))).toEqual([]);
  });

  it('are complete', () => {
    expect(files.length).toBeGreaterThan(0);
    if (vectorsDir() !== ownDir) return;
    const cases = files.map((file) => ('problem' in file ? 0 : file.cases.length));
    expect(cases.reduce((sum, count) => sum + count, 0)).toBe(ownCases);
  });

  it('have a runner for each topic', () => {
    expect(missing).toEqual([]);
  });
});
