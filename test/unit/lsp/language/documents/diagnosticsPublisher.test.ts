import { describe, expect, it } from 'vitest';
import type { Diagnostic, PublishDiagnosticsParams } from 'vscode-languageserver/node';
import { TextDocument } from 'vscode-languageserver-textdocument';
import { openDocument } from '#selectors/language/openDocument';
import { AnalysisCache } from '#lsp/language/documents/analysisCache';
import { MatchCounts } from '#lsp/language/cluster/matchCounts';
import type { DocumentWorker } from '#lsp/language/worker/documentWorker';
import { DiagnosticsPublisher } from '#lsp/language/documents/diagnosticsPublisher';
import { someOf } from '#test/testSize';
import { isColumns, loadFiles, vectorsDir } from '../../../../vectors/harness';
import { FORMS } from '../../../../vectors/language/forms';
import { placeOf, Unwritten } from '../../../../vectors/language/pieces';
import { labelErrorPlace } from '../../../../vectors/language/places';
import { nothingStored } from '../support';

/** The diagnostics that the editor receives, without a delay or a worker thread. */
async function published(document: TextDocument): Promise<PublishDiagnosticsParams> {
  const worker = {
    request: () =>
      Promise.resolve({
        answered: true,
        value: openDocument({
          uri: document.uri,
          languageId: '',
          text: document.getText(),
        })!.analyze(),
      }),
    forget: () => undefined,
  } as unknown as DocumentWorker;
  return new Promise((resolve) => {
    const parts = {
      analyses: new AnalysisCache(worker),
      stored: nothingStored,
      counts: new MatchCounts(),
      severities: () => ({}),
      publish: resolve,
      now: () => 0,
      after: (_: number, action: () => void) => {
        action();
        return () => undefined;
      },
    };
    new DiagnosticsPublisher(parts).changed(document);
  });
}

function refused(): { readonly selector: string; readonly error: string }[] {
  const file = loadFiles(vectorsDir()).find(({ topic }) => topic === 'label-parse');
  if (file === undefined || 'problem' in file) throw new Error('no vectors');
  return file.cases.flatMap((each) => {
    const [input, wanted] = isColumns(each) ? [each['input'], each['expect']] : [];
    if (!isColumns(input) || !isColumns(wanted)) return [];
    const { selector, error } = { ...input, ...wanted };
    const isPlain = typeof selector === 'string' && selector.trim() === selector;
    return isPlain && typeof error === 'string' ? [{ selector, error }] : [];
  });
}

const isError = ({ severity }: Diagnostic): boolean => severity === 1;

describe('the diagnostic for an invalid selector', () => {
  // `test/vectors/language.slow.test.ts` checks the positions of all cases in every form.
  const cases = refused().filter((_, i) => i % 4 === 0);

  it.each(someOf(FORMS, 4))('marks the exact characters, written as $name', async (form) => {
    let checked = 0;
    for (const { selector, error } of cases) {
      const written = form.write('label', selector);
      if (written instanceof Unwritten) continue;
      const uri = `file:///x/${form.uri}`;
      const document = TextDocument.create(uri, '', 3, written.text);
      const { version, diagnostics } = await published(document);
      const right = placeOf(written, labelErrorPlace(selector, error));
      const errors = diagnostics.filter(isError).map(({ message, source, code, range }) => ({
        // Our own sentence comes before upstream's text.
        message: (message as string).slice(-error.length),
        source,
        code,
        text: document.getText(range),
        at: document.offsetAt(range.start),
      }));
      const text = written.text.slice(right.start, right.end);
      const wanted = { source: 'etcd LIST', code: 'label-selector', text, at: right.start };
      expect({ version, errors }, written.text).toEqual({
        version: 3,
        errors: [{ message: error, ...wanted }],
      });
      checked++;
    }
    expect(checked).toBeGreaterThan(15);
  });
});
