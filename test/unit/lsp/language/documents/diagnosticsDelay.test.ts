/** When documents are analyzed: after a pause in typing, and only the latest result counts. */
import { describe, expect, it } from 'vitest';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import type { AnalysisCache, AnalysisResult } from '#lsp/language/documents/analysisCache';
import {
  MAX_DELAY_MS,
  diagnosticsDelay,
  MIN_DELAY_MS,
} from '#lsp/language/documents/diagnosticsPublisher';
import { diagnostic } from '#selectors/language/diagnostics';
import { change, diagnosticsOf, documentOf, Timers } from '../support';
import { EMPTY_ANALYSIS } from '#selectors/language/documentAnalysis';

const resultWith = (message: string): AnalysisResult => ({
  answered: true,
  value: {
    ...EMPTY_ANALYSIS,
    diagnostics: [diagnostic('label-value', message, { start: 0, end: 1 })],
  },
});

/** `get` analyzes a document, and may advance the clock. */
function setUp(get: (document: TextDocument, timers: Timers) => Promise<AnalysisResult>) {
  const timers = new Timers();
  const analyses = {
    get: (document: TextDocument) => get(document, timers),
    delete: () => undefined,
  } as unknown as AnalysisCache;
  const { diagnostics, published } = diagnosticsOf(analyses, { timers });
  const pass = async (ms: number): Promise<void> => {
    timers.pass(ms);
    await new Promise(setImmediate);
  };
  const shown = () =>
    published.map(({ version, diagnostics: [first] }) => [version, first?.message]);
  return { diagnostics, pass, shown };
}

const ofText = (document: TextDocument) => Promise.resolve(resultWith(document.getText()));

/** Opens a document whose analysis takes `tookMs`. */
async function opened(tookMs: number) {
  const all = setUp((document, timers) => {
    timers.pass(tookMs);
    return ofText(document);
  });
  const document = documentOf('a');
  all.diagnostics.changed(document);
  await all.pass(0);
  return { ...all, document };
}

function type({ diagnostics, document }: Awaited<ReturnType<typeof opened>>, text: string): void {
  change(document, text);
  diagnostics.changed(document);
}

describe('the diagnostics delay', () => {
  it('analyzes an opened or reopened document at once', async () => {
    const all = await opened(1);
    expect(all.shown()).toEqual([[1, 'a']]);
    all.diagnostics.closed(all.document.uri);
    all.diagnostics.changed(documentOf('b'));
    await all.pass(0);
    expect(all.shown().slice(1)).toEqual([
      [undefined, undefined],
      [1, 'b'],
    ]);
  });

  it('analyzes once, after a pause in typing', async () => {
    const all = await opened(1);
    for (let i = 0; i < 20; i++) {
      type(all, `b${i}`);
      await all.pass(MIN_DELAY_MS - 1);
    }
    expect(all.shown()).toEqual([[1, 'a']]);
    await all.pass(1);
    expect(all.shown()).toEqual([
      [1, 'a'],
      [21, 'b19'],
    ]);
    await all.pass(10 * MAX_DELAY_MS);
    expect(all.shown()).toHaveLength(2);
  });

  it.each([
    ['was fast', 10, MIN_DELAY_MS],
    ['was slow', 120, 240],
    ['was very slow', 9_000, MAX_DELAY_MS],
  ])('depends on the last analysis, which %s', async (_, tookMs, pauseMs) => {
    const all = await opened(tookMs);
    type(all, 'b');
    await all.pass(pauseMs - 1);
    expect(all.shown()).toEqual([[1, 'a']]);
    await all.pass(1);
    expect(all.shown()).toEqual([
      [1, 'a'],
      [2, 'b'],
    ]);
  });

  it('drops the result for a text that changed during the analysis', async () => {
    const looks: ((looked: AnalysisResult) => void)[] = [];
    const { diagnostics, pass, shown } = setUp(() => new Promise((resolve) => looks.push(resolve)));
    const document = documentOf('a');
    diagnostics.changed(document);
    await pass(0);
    change(document, 'b');
    diagnostics.changed(document);
    looks[0]?.(resultWith('a'));
    await pass(MIN_DELAY_MS);
    expect(shown()).toEqual([]);
    looks[1]?.(resultWith('b'));
    await pass(0);
    expect(shown()).toEqual([[2, 'b']]);
  });

  it('publishes only the later of two analyses, whichever ends first', async () => {
    const looks: ((looked: AnalysisResult) => void)[] = [];
    const { diagnostics, pass, shown } = setUp(() => new Promise((resolve) => looks.push(resolve)));
    diagnostics.changed(documentOf('a'));
    await pass(MAX_DELAY_MS);
    diagnostics.refresh();
    await pass(MAX_DELAY_MS);
    looks[1]?.(resultWith('known now'));
    await pass(0);
    looks[0]?.(resultWith('known before'));
    await pass(0);
    expect(shown()).toEqual([[1, 'known now']]);
  });
});

it('keeps the delay between 150 and 500 ms, however long the analysis took', () => {
  const pauses = [undefined, 0, 75, 76, 249, 250, 1e9].map((tookMs) => diagnosticsDelay(tookMs));
  expect(pauses).toEqual([150, 150, 150, 152, 498, 500, 500]);
});
