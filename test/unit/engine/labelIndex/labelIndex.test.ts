import { expect, it } from 'vitest';
import { indexOf } from '../../selectors/language/stored/support';

it('counts a missing field as an empty one', () => {
  const field = 'spec.nodeName';
  const index = indexOf([{}, { fields: { [field]: '' } }, { fields: { [field]: 'node-1' } }]);
  expect(index.countFieldMatches({ field, operator: '=', value: '' })).toBe(2);
  expect(index.countFieldMatches({ field, operator: '!=', value: '' })).toBe(1);
});
