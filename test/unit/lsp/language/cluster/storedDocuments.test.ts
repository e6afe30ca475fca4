import { expect, it, onTestFinished, vi } from 'vitest';
import { MatchCounts } from '#lsp/language/cluster/matchCounts';
import { hoverSelector, selectorLenses } from '#lsp/language/features/selectorFeatures';
import { objectUri } from '#protocol/messages/storedObject';
import { indexOf } from '../../../selectors/language/stored/support';
import { documentOf, inProcessWorker, storedIn } from '../support';

const SERVICE = 'apiVersion: v1\nkind: Service\nmetadata: {name: a}\nspec:\n  selector: {app: a}\n';
const stored = objectUri({ cluster: 'x/prod', resource: 'services', namespace: '', name: 'a' });

it('names the cluster in the title of a stored object', () => {
  expect(decodeURIComponent(stored)).toContain('/services/a (x prod).yaml?');
});

it.each([
  ['file:///a.yaml', true],
  [stored, false],
])(
  'counts the Pods of a selector in a file, but not in a stored object: %s',
  async (uri, counts) => {
    const parts = {
      ...inProcessWorker(),
      stored: storedIn(indexOf([])),
      counts: new MatchCounts(),
    };
    const document = documentOf(SERVICE, uri);
    expect(await selectorLenses(parts, document)).toHaveLength(counts ? 1 : 0);
    const { signal } = new AbortController();
    const hover = await hoverSelector(parts, document, { line: 4, character: 14 }, signal);
    expect(JSON.stringify(hover)).toContain('Selects ');
    expect(JSON.stringify(hover).includes('Selects Pods by:')).toBe(!counts);
  },
);

it.each([
  [7 * 60_000, 'Counted at 09:23'],
  [undefined, undefined],
])('gives a count that is %s ms old the tooltip %s', async (ageMs, tooltip) => {
  const now = vi.spyOn(Date, 'now').mockReturnValue(new Date(2026, 2, 9, 9, 30).getTime());
  onTestFinished(() => now.mockRestore());
  const labels = { ...storedIn(indexOf([])), ageMs: () => ageMs };
  const parts = { ...inProcessWorker(), stored: labels, counts: new MatchCounts() };
  const lenses = await selectorLenses(parts, documentOf(SERVICE, 'file:///a.yaml'));
  expect(lenses.map(({ command }) => command?.tooltip)).toEqual([tooltip]);
});
