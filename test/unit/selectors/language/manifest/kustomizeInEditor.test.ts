import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import { checkFile } from '#selectors/checks/checkFile';
import { summarizeFile } from '#selectors/language/manifest/summaries/summarizeFile';
import { WorkspaceObjects } from '#lsp/language/workspace/workspaceObjects';
import { analyseYaml } from './support';

it.each([
  [
    'replacements: [{targets: [{select: {kind: Pod}, fieldPaths: [metadata.labels.app]}]}]',
    ['probably-invalid'],
  ],
  ['labels: [{pairs: {app: a}}]', []],
  ['replacements: [{path: r.yaml}]', ['probably-invalid']],
  ['namePrefix: a-', ['label-value']],
])(
  'shows an invalid value in the editor only if no build may repair it: %s',
  async (rest, codes) => {
    const objects = new WorkspaceObjects();
    const file = { fileName: 'kustomization.yaml', folder: resolve('shop') };
    const summary = summarizeFile(`resources: [pod.yaml]\n${rest}`, file, []);
    objects.setSaved(resolve('shop/kustomization.yaml'), summary);
    const analysis = analyseYaml(
      'apiVersion: v1\nkind: Pod\nmetadata: {name: a, labels: {app: _X_}}\n',
    );
    const place = objects.setOpen(pathToFileURL('shop/pod.yaml').href, analysis.summary);
    const { diagnostics } = await checkFile(analysis, objects.knownAt(place));
    expect(diagnostics.map(({ code }) => code)).toEqual(codes);
  },
);

it('checks the version in a selector again when other files change', async () => {
  const deployment = (name: string, version: string) =>
    analyseYaml(
      `apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: ${name}}\nspec:\n  selector: {matchLabels: {app: a, version: ${version}}}\n  template: {metadata: {labels: {app: a, version: ${version}}}}\n`,
    );
  const objects = new WorkspaceObjects();
  const analysis = deployment('old', '1.0.0');
  const place = objects.setOpen(pathToFileURL('old.yaml').href, analysis.summary);
  const check = async () =>
    (await checkFile(analysis, objects.knownAt(place))).diagnostics.map(({ code }) => code);
  expect(await check()).toEqual(['version-in-selector']);
  expect(objects.needsOthers(place.path)).toBe(true);
  objects.setSaved(resolve('new.yaml'), deployment('new', '2.0.0').summary);
  expect(await check()).toEqual([]);
});
