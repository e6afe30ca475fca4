import { expect, it } from 'vitest';
import { formatOf, pageKey, readStoredPage, sourceFormat } from '#client/reports/storedPage';
import { SourceId } from '#protocol/connections/sources';

const format = sourceFormat(formatOf(SourceId), { all: () => [], formerNames: () => [] });

function restore(subject: unknown, readAs = format) {
  const state = { version: '1', key: 'k', title: 'Overview', subject: JSON.stringify(subject) };
  return readStoredPage(state, '1', readAs);
}

it("brings back a context's page with its source as it was", () => {
  const source = { kind: 'context', id: 'prod' };
  expect(restore(source)?.subject).toStrictEqual(source);

  // With another key, the same command would open a second tab.
  expect(restore(source)?.key).toBe(pageKey(JSON.stringify(source)));
});

it('does not bring back a page whose subject is invalid', () => {
  expect(restore({ kind: 'other' }, formatOf(SourceId))).toBeUndefined();
});
