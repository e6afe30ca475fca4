import { expect, it } from 'vitest';
import { MatchCounts } from '#lsp/language/cluster/matchCounts';
import { selectorInlayHints } from '#lsp/language/features/selectorFeatures';
import { indexOf } from '../../../selectors/language/stored/support';
import { inProcessWorker, documentOf, storedIn } from '../support';

const index = indexOf([{ labels: { app: 'web', tier: 'a' } }, { labels: { app: 'web' } }]);

async function hintsOf(text: string) {
  const parts = {
    ...inProcessWorker(),
    stored: storedIn(index),
    counts: new MatchCounts(),
  };
  const document = documentOf(text, 'file:///a/q.etcdlist', 'etcdlist');
  const end = document.positionAt(text.length);
  const hints = await selectorInlayHints(parts, document, {
    start: { line: 0, character: 0 },
    end,
  });
  return hints.map(({ position, label }) => [position.character, label]);
}

it('shows a count after each of several requirements, but not in a URL', async () => {
  expect(await hintsOf('list pods -l app=web,tier=a')).toEqual([
    [20, '(2 Pods)'],
    [27, '(1 Pod)'],
  ]);
  expect(await hintsOf('GET /api/v1/pods?labelSelector=app%3Dweb%2Ctier%3Da')).toEqual([]);
});
