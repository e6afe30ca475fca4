/** What a report's rows do. */
import { expect, it, vi } from 'vitest';
import { actionOf } from '../../../webview/usage/resourceTree';

it('offers to measure a resource whose objects were not read, and not to list it', () => {
  const list = { resource: 'pods', namespace: '' };
  const bar = { live: 1, history: 0, margin: 0, isEstimated: false };
  const cells = [{ value: 'pods', text: 'pods', certainty: 'measured' }] as const;
  const send = vi.fn();
  const action = actionOf({ cells, item: { bar, list, measure: list } }, send);
  action?.run();
  expect(action?.title).toBe('Measure pods');
  expect(send.mock.calls).toEqual([[{ kind: 'measure', list }]]);
});
