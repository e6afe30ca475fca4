import { expect, it } from 'vitest';
import { LabelIndexBuilder } from '#engine/labelIndex/labelIndex';
import { OBJECTS } from '#engine/labelIndex/resourceNoun';
import { customFieldTransform } from '#engine/kube/fields/fieldLabels';
import { countTerms } from '#selectors/language/stored/termCounts';

/** Counts the term `!team` among objects with these teams, of which `total` are stored. */
function count(teams: readonly string[], total = teams.length) {
  const builder = new LabelIndexBuilder();
  for (const team of teams) builder.add({ labels: new Map([['team', team]]), fields: new Map() });
  const fieldTransform = customFieldTransform(false, []);
  const resource = { noun: OBJECTS, namespace: undefined, namespaced: false, fieldTransform };
  return countTerms('!team', builder.build(resource, { total, unreadable: 0, startingPoints: 1 }));
}

it('counts nothing in a sample, or without objects', () => {
  expect(count(['teal'])).toHaveLength(1);
  expect(count(['teal'], 2)).toEqual([]);
  expect(count([])).toEqual([]);
});

it('masks a value that runs on into the next fields of a damaged object', () => {
  expect(count(['teal\x12hidden'])[0]?.values).toEqual([{ value: 'teal(masked)', count: 1 }]);
});
