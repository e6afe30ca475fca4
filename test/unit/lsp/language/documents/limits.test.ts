/** The limits on what the editor shows for very large documents. */
import { type Severities } from '#selectors/language/diagnostics';
import { describe, expect, it } from 'vitest';
import { TextDocument } from 'vscode-languageserver-textdocument';
import type { Diagnostic as LspDiagnostic } from 'vscode-languageserver/node';
import type { AnalysisCache, AnalysisResult } from '#lsp/language/documents/analysisCache';
import { MatchCounts } from '#lsp/language/cluster/matchCounts';
import {
  DiagnosticsPublisher,
  MAX_DIAGNOSTICS,
} from '#lsp/language/documents/diagnosticsPublisher';
import {
  documentDiagnostics,
  diagnosticsAt,
  MAX_COMPARED_SELECTORS,
  NO_MORE_HOVERS,
  NOT_COMPARED,
} from '#lsp/language/documents/documentDiagnostics';
import type { DocumentWorker } from '#lsp/language/worker/documentWorker';
import { MAX_WITH_LENSES, selectorLenses } from '#lsp/language/features/selectorFeatures';
import { diagnostic, type Diagnostic } from '#selectors/language/diagnostics';
import type { LabelIndex } from '#engine/labelIndex/labelIndex';
import type { StoredLabels } from '#selectors/language/stored/storedLabels';
import type { SelectorInfo } from '#selectors/language/model';
import { indexOf } from '../../../selectors/language/stored/support';
import { nothingStored } from '../support';
import { EMPTY_ANALYSIS } from '#selectors/language/documentAnalysis';

const text = 'x\n'.repeat(20_000);
const document = TextDocument.create('file:///a.yaml', 'yaml', 1, text);

const found = (diagnostics: readonly Diagnostic[], omitted = {}): AnalysisResult => ({
  answered: true,
  value: { ...EMPTY_ANALYSIS, diagnostics, omitted },
});

async function shown(
  looked: AnalysisResult,
  severities: Severities = {},
): Promise<LspDiagnostic[]> {
  const published: LspDiagnostic[][] = [];
  let show: () => void = () => undefined;
  const diagnostics = new DiagnosticsPublisher({
    analyses: { get: () => Promise.resolve(looked) } as unknown as AnalysisCache,
    stored: nothingStored,
    counts: new MatchCounts(),
    severities: () => severities,
    now: () => 0,
    publish: (params) => published.push([...params.diagnostics]),
    after: (_ms, action) => {
      show = action;
      return () => undefined;
    },
  });
  diagnostics.changed(document);
  show();
  await new Promise(setImmediate);
  return published.flat();
}

const at = (i: number) => ({ start: 2 * i, end: 2 * i + 1 });
const hints = (count: number): Diagnostic[] =>
  Array.from({ length: count }, (_, i) => diagnostic('duplicate-requirement', 'twice', at(i)));

describe('diagnostics', () => {
  it('are all shown up to the limit', async () => {
    const diagnostics = await shown(found(hints(MAX_DIAGNOSTICS)));
    expect(diagnostics.map(({ code }) => code)).toEqual(
      Array.from({ length: MAX_DIAGNOSTICS }, () => 'duplicate-requirement'),
    );
  });

  it('are cut to the most severe ones, with the total at the top', async () => {
    const error = diagnostic('label-value', 'bad', at(15_000));
    const limit = diagnostic('not-checked', 'large', at(16_000));
    const [more, ...others] = await shown(
      found([...hints(7_000), error, limit], { 'duplicate-requirement': 340, query: 2 }),
    );
    expect(more).toMatchObject({
      code: 'more-findings',
      severity: 3,
      range: { start: { line: 0, character: 0 } },
      message: 'Only 1,000 of 7,344 findings are shown, the most severe ones.',
    });
    expect(others).toHaveLength(MAX_DIAGNOSTICS);
    expect(others.slice(-2).map(({ code }) => code)).toEqual(['label-value', 'not-checked']);
  });

  it('exclude codes that are off, and are ranked by the configured severities', async () => {
    const error = diagnostic('label-value', 'bad', at(15_000));
    const all = found([...hints(2_000), error], { 'duplicate-requirement': 340 });
    const off = await shown(all, { 'duplicate-requirement': 'off' });
    expect(off.map(({ code }) => code)).toEqual(['label-value']);
    const turned = await shown(all, { 'duplicate-requirement': 'error', 'label-value': 'hint' });
    expect(turned.map(({ code }) => code)).not.toContain('label-value');
    const silent = await shown(all, { 'more-findings': 'off' });
    expect(silent).toHaveLength(MAX_DIAGNOSTICS);
  });

  it.each([
    ['tooLong', 'took more than ten seconds'],
    ['ended', 'too large or nested too deeply'],
    ['fault', 'an internal error'],
  ] as const)('say why a document was not checked: %s', async (why, words) => {
    const [only] = await shown({ answered: false, why });
    expect(only?.code).toBe('not-checked');
    expect(only?.message).toContain(words);
  });

  it('are empty for a text that has changed', async () => {
    expect(await shown({ answered: false, why: 'outdated' })).toEqual([]);
  });
});

const site = (i: number, resource: string | undefined = 'pods'): SelectorInfo => ({
  form: 'text',
  span: at(i),
  anchor: at(i),
  target: { resource, namespace: undefined },
  requirements: [{ kind: 'label', span: at(i), key: 'app', operator: '=', values: ['none'] }],
  alternatives: [{ labels: 'app=none', fields: '' }],
  isComplete: true,
  emptyMeaning: 'all',
});

function storing(index: LabelIndex): StoredLabels & { asked: number } {
  const stored = {
    ...nothingStored,
    asked: 0,
    index: (resource: string) => {
      stored.asked++;
      return resource === 'pods' ? index : undefined;
    },
  };
  return stored;
}

const sites = (count: number): SelectorInfo[] => Array.from({ length: count }, (_, i) => site(i));
const looked = (all: readonly SelectorInfo[], selectorCount = all.length): AnalysisResult => ({
  answered: true,
  value: { ...EMPTY_ANALYSIS, selectors: all, selectorCount },
});
const messages = (findings: readonly Diagnostic[]): string[] =>
  findings.flatMap(({ code, message }) => (code === 'not-checked' ? [message] : []));

describe('comparing selectors with stored labels', () => {
  const index = indexOf([{ labels: { app: 'web' } }]);

  it('stops at the limit, and says so at the next selector', async () => {
    const parts = { stored: storing(index), counts: new MatchCounts() };
    const messagesIn = async (all: readonly SelectorInfo[]) =>
      messages((await documentDiagnostics(looked(all), parts)).diagnostics);
    expect(await messagesIn(sites(MAX_COMPARED_SELECTORS))).toEqual([]);
    const { diagnostics } = await documentDiagnostics(
      looked(sites(MAX_COMPARED_SELECTORS + 5)),
      parts,
    );
    expect(diagnostics).toHaveLength(MAX_COMPARED_SELECTORS + 1);
    expect(diagnostics.at(-1)).toMatchObject({
      message: NOT_COMPARED,
      span: at(MAX_COMPARED_SELECTORS),
    });
    const others = [...sites(MAX_COMPARED_SELECTORS), site(MAX_COMPARED_SELECTORS, 'nodes')];
    expect(await messagesIn(others)).toEqual([]);
    const without = { ...parts, stored: nothingStored };
    expect(
      (await documentDiagnostics(looked(sites(MAX_COMPARED_SELECTORS + 5)), without)).diagnostics,
    ).toEqual([]);
  });

  it('compares only the selectors at a given position', () => {
    const stored = storing(index);
    const near = diagnosticsAt(looked(sites(900)), { stored, counts: new MatchCounts() }, at(20));
    expect(near.map(({ span }) => span)).toEqual([at(20)]);
    expect(stored.asked).toBe(1);
  });

  it('shows match counts up to the limit, and says so in the next lens', async () => {
    const parts = (count: number) => ({
      worker: {} as unknown as DocumentWorker,
      analyses: { get: () => Promise.resolve(looked(sites(count))) } as unknown as AnalysisCache,
      stored: storing(index),
      counts: new MatchCounts(),
    });
    expect(await selectorLenses(parts(MAX_WITH_LENSES), document)).toHaveLength(MAX_WITH_LENSES);
    const lenses = await selectorLenses(parts(MAX_WITH_LENSES + 5), document);
    expect(lenses).toHaveLength(MAX_WITH_LENSES + 1);
    expect(lenses.at(-1)).toMatchObject({
      range: { start: { line: MAX_WITH_LENSES } },
      command: { title: expect.stringContaining('more than 1,000') as string, command: '' },
    });
  });
});

it('reports when some selectors have no hovers', async () => {
  const parts = { stored: nothingStored, counts: new MatchCounts() };
  const { diagnostics } = await documentDiagnostics(looked(sites(3), 7), parts);
  expect(diagnostics).toMatchObject([{ message: NO_MORE_HOVERS, span: at(2) }]);
});
