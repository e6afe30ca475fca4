/** The work on an index as large as the settings allow. */
import { beforeAll, describe, expect, it } from 'vitest';
import { parseLabelSelector } from '#engine/kube/selectors/index';
import type { LabelIndex } from '#engine/labelIndex/labelIndex';
import { bySize } from '#test/testSize';
import type * as counted from './support';
import { stepCounter } from '../../../support/countSteps';
import type { Given } from './support';

const OBJECTS = bySize(4_000, 100_000);
const VALUES = OBJECTS / 2;

const steps = stepCounter<typeof counted>('test/unit/selectors/language/stored/support.ts');

describe('an index of many objects and distinct values', () => {
  let index: LabelIndex;
  beforeAll(() => {
    const objects = Array.from({ length: OBJECTS }, (_, i): Given => ({
      labels: {
        app: `app-${i % 40}`,
        'app.kubernetes.io/instance': `instance-${(i * 7919) % VALUES}`,
        tier: i % 3 === 0 ? 'backend' : 'frontend',
      },
      fields: { 'metadata.name': `pod-${i}` },
    }));
    steps(({ indexOf }) => (index = indexOf(objects)));
  });

  const values = () => index.labelValues('app.kubernetes.io/instance')!;

  it.each(['', 'i', 'instance-4', '999', 'stnc4', 'nothing like it'])(
    'completes %j in few steps for each value',
    (typed) => {
      expect(values().size).toBe(VALUES);
      values().find(typed, 200);
      expect(steps(() => values().find(typed, 200))).toBeLessThan(20 * VALUES);
    },
  );

  it('counts what selectors match in few steps for each object', () => {
    const text = 'app in (app-1,app-2),tier!=backend,app.kubernetes.io/instance,!gone';
    const selection = { label: parseLabelSelector(text), field: undefined };
    let count = 0;
    expect(steps(() => (count = index.countMatches([selection])))).toBeLessThan(5 * OBJECTS);
    const right = Array.from({ length: OBJECTS }, (_, i) => i);
    expect(count).toBe(right.filter((i) => (i % 40 === 1 || i % 40 === 2) && i % 3 !== 0).length);
  });

  it('finds the nearest value to a misspelling in few steps for each value', () => {
    let near: string | undefined;
    const taken = steps(({ similarValues }) => {
      near = similarValues('instanec-77', values())[0]?.text;
    });
    expect(near).toBe('instance-77');
    expect(taken).toBeLessThan(100 * VALUES);
  });
});
