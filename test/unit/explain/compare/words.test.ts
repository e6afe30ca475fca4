import { expect, it } from 'vitest';
import { wayNames } from '#explain/compare/model';
import { describeWay } from '#explain/compare/words';

it.each([
  [true, false, ['stream', 'naive', 'adaptive']],
  [true, true, ['naive', 'adaptive']],
  [false, false, ['naive', 'adaptive']],
])(
  'marks the ways that Kubernetes lacks (selector: %s, to the end: %s)',
  (filtered, toTheEnd, ours) => {
    const isMarked = (text: string): boolean => text.includes('Kubernetes does not');
    expect(wayNames.filter((way) => isMarked(describeWay(way, { filtered, toTheEnd })))).toEqual(
      ours,
    );
  },
);
