import { join } from 'node:path';
import { expect, it } from 'vitest';
import { isPatchWithoutSelector } from '#cli/lint/base/filteredFiles';
import { tempFolder } from '#test/tempFolder';

it.each([
  ['a merge patch', 'kind: StatefulSet\nspec: {replicas: 2}', true],
  ['a JSON patch', '[{"op": "remove", "path": "/spec/replicas"}]', true],
  ['a JSON patch of the selector', '- {op: remove, path: /spec/selector/matchLabels/a}', false],
  ["a chart's values file", 'part: oven', false],
  ['a transformer', 'kind: PrefixTransformer\nprefix: hot-', false],
])('decides whether %s is a patch without a selector', (_, text, expected) => {
  const folder = tempFolder({ 'a.yaml': text });
  expect(isPatchWithoutSelector(join(folder, 'a.yaml'))).toBe(expected);
});
