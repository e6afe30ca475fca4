/** A short run of `test/referee/mutate.mjs`, without upstream's verdicts. */
import { expect, it } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { bySize } from '#test/testSize';
import { samplesWith } from '../../../referee/mutations/samples';
import { trialOf } from '../../../referee/mutations/trials';
import { jsonOf, objects, protobufOf } from './fixtures';

const widget =
  '{"apiVersion":"example.com/v1","kind":"Widget","metadata":{"name":"a","labels":{"b":"c"}},"spec":{"size":1}}';

it('refuses a mutated token, selector or value, or reads it the same after printing', async () => {
  const stored = objects.flatMap((fixture) => {
    const { apiVersion, kind } = fixture;
    const values = [protobufOf(fixture), jsonOf(fixture)];
    return values.map((value) => ({ apiVersion, kind, custom: false, value }));
  });
  const custom = {
    apiVersion: 'example.com/v1',
    kind: 'Widget',
    custom: true,
    value: utf8(widget),
  };
  const samples = await samplesWith([...stored, custom], 1, 200);
  let accepted = 0;
  const count = bySize(2_000, 50_000);
  for (let number = 0; number < count; number++) {
    const { ours } = trialOf(samples, 1, number);
    if (/^(read|\{"(key|text)")/.test(ours())) accepted++;
  }
  expect(accepted).toBeGreaterThan(count / 10);
  expect(accepted).toBeLessThan((count * 9) / 10);
});
