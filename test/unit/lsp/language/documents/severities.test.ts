import { chosenLevel, type Severities } from '#selectors/language/diagnostics';
import { describe, expect, it } from 'vitest';
import { AnalysisCache } from '#lsp/language/documents/analysisCache';
import { MatchCounts } from '#lsp/language/cluster/matchCounts';
import { codeActions } from '#lsp/language/features/codeActions';
import { MAX_DIAGNOSTICS } from '#lsp/language/documents/diagnosticsPublisher';
import { DocumentWorker } from '#lsp/language/worker/documentWorker';
import { MAX_DELAY_MS } from '#lsp/language/documents/diagnosticsPublisher';
import { inProcessWorker, diagnosticsOf, documentOf, nothingStored, Timers } from '../support';

const pod = (value: string) =>
  `apiVersion: v1\nkind: Pod\nmetadata:\n  labels:\n    app: ${value}\n`;

function setUp(severities: Severities = {}) {
  const desk = inProcessWorker();
  const current = { severities };
  const { diagnostics, timers, published } = diagnosticsOf(desk.analyses, {
    severities: () => current.severities,
  });
  const lastPublished = async () => {
    timers.pass(MAX_DELAY_MS);
    for (let turns = 0; turns < 20; turns += 1) await Promise.resolve();
    return published.at(-1);
  };
  return { diagnostics, desk, timers, published, current, lastPublished };
}

const wholeOf = (text: string) => ({
  start: { line: 0, character: 0 },
  end: { line: text.split('\n').length, character: 0 },
});

describe('diagnostics', () => {
  it('are not shown for a document that is closed during its analysis', async () => {
    const { diagnostics, desk, published, lastPublished } = setUp();
    const document = documentOf(pod('a b'));
    desk.hold();
    diagnostics.changed(document);
    await lastPublished();
    diagnostics.closed(document.uri);
    desk.letGo();
    await lastPublished();
    expect(published.map(({ diagnostics: { length } }) => length)).toEqual([0]);
  });

  it('come from the new text when a document is closed and reopened', async () => {
    const { diagnostics, desk, published, lastPublished } = setUp();
    desk.hold();
    const before = documentOf(pod('a b'));
    diagnostics.changed(before);
    await lastPublished();
    diagnostics.closed(before.uri);
    diagnostics.changed(documentOf(pod('good')));
    await lastPublished();
    desk.letGo();
    await lastPublished();
    expect(published.map(({ diagnostics: { length } }) => length)).toEqual([0, 0]);
  });

  it('use the configured severity, and are hidden when it is off', async () => {
    const { diagnostics, current, lastPublished } = setUp({ 'label-value': 'hint' });
    diagnostics.changed(documentOf(pod('a b')));
    expect((await lastPublished())?.diagnostics).toMatchObject([{ severity: 4 }]);
    current.severities = { 'label-value': 'off' };
    diagnostics.refresh();
    expect((await lastPublished())?.diagnostics).toEqual([]);
  });

  it('are limited to 1,000 enabled ones, plus a count of the rest', async () => {
    const some = Array.from({ length: MAX_DIAGNOSTICS }, (_, i) => `    k${i}: a b`).join('\n');
    const text = `${pod('a b')}${some}\n---\n${pod('0')}`;
    const { diagnostics, current, lastPublished } = setUp();
    diagnostics.changed(documentOf(text));
    const all = (await lastPublished())?.diagnostics ?? [];
    expect(all).toHaveLength(MAX_DIAGNOSTICS + 1);
    expect(all[0]).toMatchObject({ code: 'more-findings' });
    current.severities = { 'label-value': 'off' };
    diagnostics.refresh();
    const left = (await lastPublished())?.diagnostics ?? [];
    expect(left.map(({ code }) => code)).toEqual(['not-a-string']);
  });
});

describe('fixes', () => {
  const text = pod('0');

  async function fixesOf(severities: Severities) {
    const { desk } = setUp();
    const parts = {
      ...desk,
      stored: nothingStored,
      counts: new MatchCounts(),
      severities: () => severities,
    };
    const document = documentOf(text);
    return codeActions(parts, {
      document,
      range: wholeOf(text),
      context: { diagnostics: [], only: ['quickfix'] },
    });
  }

  it('are offered only for diagnostics that are shown', async () => {
    expect((await fixesOf({})).length).toBeGreaterThan(0);
    expect((await fixesOf({ 'not-a-string': 'hint' })).length).toBeGreaterThan(0);
    expect(await fixesOf({ 'not-a-string': 'off' })).toEqual([]);
  });
});

describe('a document that cannot be analyzed', () => {
  it.each([
    ['a lack of memory', {}, /too large or nested too deeply/],
    ['an internal error', { fault: 'no such module' }, /an internal error/],
  ])('reports %s', async (_, end, message) => {
    const timers = new Timers();
    const worker = new DocumentWorker({
      startThread: ({ ended }) => ({
        send: ({ kind }) => {
          if (kind !== 'request') return;
          queueMicrotask(() => {
            ended(end);
          });
        },
        cancel: () => undefined,
        end: () => undefined,
      }),
      after: timers.after,
      fault: () => undefined,
    });
    const { diagnostics, published } = diagnosticsOf(new AnalysisCache(worker), { timers });
    diagnostics.changed(documentOf(pod('a')));
    timers.pass(MAX_DELAY_MS);
    for (let turns = 0; turns < 20; turns += 1) await Promise.resolve();
    const [{ diagnostics: found } = { diagnostics: [] }] = published;
    expect(found).toMatchObject([{ code: 'not-checked' }]);
    expect(found[0]?.message).toMatch(message);
  });
});

it('applies the setting for an error where a build may repair it, but not as an error', () => {
  const levels = (['off', 'hint', 'error'] as const).map((operator) =>
    chosenLevel({ code: 'probably-invalid', doubtedCode: 'operator' }, { operator }),
  );
  expect(levels).toEqual(['off', 'hint', 'warning']);
});

it('applies the selects-nothing setting to selects-no-pod unless that has its own', () => {
  expect(chosenLevel({ code: 'selects-no-pod' }, {})).toBe('warning');
  expect(chosenLevel({ code: 'selects-no-pod' }, { 'selects-nothing': 'off' })).toBe('off');
  const both = { 'selects-nothing': 'off', 'selects-no-pod': 'hint' } as const;
  expect(chosenLevel({ code: 'selects-no-pod' }, both)).toBe('hint');
});
