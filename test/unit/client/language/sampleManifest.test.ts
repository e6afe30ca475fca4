import { expect, it, vi } from 'vitest';
import { openSampleManifest } from '#client/language/sampleManifest';
import { applyEdits } from '#common/sourceText/mappedText';
import { indexAlone } from '#selectors/language/across/checkAcross';
import { ManifestFile } from '#selectors/language/manifest/manifestFile';
import { runRules } from '#selectors/language/across/runRules';
import { window } from '#test/vscode/fake';

vi.mock('vscode', () => import('#test/vscode/fake'));

function check(text: string) {
  const analysis = new ManifestFile(text).analyze();
  return runRules(analysis, indexAlone(analysis.summary, '/')).diagnostics;
}

it('opens a manifest with one mark, which its quick fix removes', async () => {
  await openSampleManifest();
  const { content: text } = window.showTextDocument.mock.calls[0]![0] as { content: string };
  const found = check(text);
  expect(found.map(({ code }) => code)).toEqual(['selects-no-pod']);
  expect(check(applyEdits(text, found[0]!.fixes[0]!.edits))).toEqual([]);
});
