/** The search of the workspace serves the open files first. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it, vi } from 'vitest';
import { checkFile } from '#selectors/checks/checkFile';
import { openDocument } from '#selectors/language/openDocument';
import { ObjectIndex } from '#selectors/language/across/objectIndex';
import { neededFirst } from '#lsp/language/workspace/neededFirst';
import { WorkspaceFiles } from '#lsp/language/workspace/workspaceFiles';
import { WorkspaceObjects } from '#lsp/language/workspace/workspaceObjects';
import { EMPTY_ANALYSIS, type DocumentAnalysis } from '#selectors/language/documentAnalysis';
import { tempFolder } from '#test/tempFolder';

const SERVICE =
  'apiVersion: v1\nkind: Service\nmetadata: {name: cart}\nspec: {selector: {app: crat}}\n';

const pod = (name: string, app: string): string =>
  `apiVersion: v1\nkind: Pod\nmetadata: {name: ${name}, labels: {app: ${app}}}\nspec: {containers: [{name: a}]}\n`;

const analyze = (uri: string, text: string): DocumentAnalysis =>
  openDocument({ uri, languageId: 'yaml', text })?.analyze() ?? EMPTY_ANALYSIS;

/** Opens `shop/service.yaml` after so many files. Returns its diagnostics at each file and at the end. */
async function search(more: Record<string, string>, openAfter = 0): Promise<string[]> {
  const root = tempFolder();
  const others = Object.fromEntries(['a', 'b', 'c', 'd'].map((n) => [`${n}/p.yaml`, pod(n, n)]));
  for (const [name, text] of Object.entries({ ...others, ...more })) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
  const objects = new WorkspaceObjects();
  objects.awaitSearch();
  const uri = pathToFileURL(join(root, 'shop/service.yaml')).href;
  const service = analyze(uri, SERVICE);
  const shown: string[] = [];
  const look = async () => {
    const place = shown.length < openAfter ? undefined : objects.setOpen(uri, service.summary);
    const found = place ? (await checkFile(service, objects.knownAt(place))).diagnostics : [];
    shown.push(found.map(({ code }) => code).join());
  };
  if (openAfter === 0) objects.setOpen(uri, service.summary);
  await new WorkspaceFiles({
    urgent: () => objects.urgent(),
    summarize: async (path, text) => {
      await look();
      return analyze(path, text).summary;
    },
    indexed: (path, summary) => {
      objects.setSaved(path, summary);
    },
    parse: () => Promise.resolve([]),
    changed: () => undefined,
    warn: () => undefined,
    signal: new AbortController().signal,
  }).setFolders([root]);
  objects.searchEnded();
  await look();
  return shown;
}

const NEIGHBOR = { 'shop/pod.yaml': pod('cart', 'cart') };
const MISS = 'selects-no-pod';

it('reports a near miss after parsing only the neighbor', async () => {
  expect((await search(NEIGHBOR)).indexOf(MISS)).toBe(1);
});

it('serves a file that is opened during the search next', async () => {
  expect((await search(NEIGHBOR, 1)).indexOf(MISS)).toBe(3);
});

it.each([
  ['the real target is elsewhere', { 'z/pod.yaml': pod('other', 'crat') }],
  [
    'a patch elsewhere sets the selector',
    {
      'shop/kustomization.yaml': 'resources: [pod.yaml, service.yaml]\n',
      'y/kustomization.yaml': 'resources: [../shop]\npatches: [{path: ../z/patch.yaml}]\n',
      'z/patch.yaml': SERVICE.replace('crat', 'cart'),
    },
  ],
])('never reports it if %s', async (_, files) => {
  expect(await search({ ...NEIGHBOR, ...files })).not.toContain(MISS);
});

it('reports a near miss in another folder only at the end', async () => {
  const shown = await search({
    'a/cart.yaml': pod('cart', 'cart'),
    'kustomization.yaml': 'resources: [shop/service.yaml, a/cart.yaml]\n',
  });
  expect(shown.indexOf(MISS)).toBe(shown.length - 1);
});

it('asks for the overlays once, after the files of the first test are indexed', () => {
  const index = new ObjectIndex();
  const tests = neededFirst({ index, path: resolve('shop/service.yaml') });
  tests.next();
  const path = resolve('prod/kustomization.yaml');
  index.set(path, analyze(path, 'patches: [{path: a.yaml}, {path: b.yaml}]').summary);
  const overlays = vi.spyOn(index, 'overlays', 'get');
  const [isNeeded] = tests;
  const needed = ['a', 'b', 'c'].filter((name) =>
    isNeeded!(resolve(`prod/${name}.yaml`), () => ''),
  );
  expect(needed).toEqual(['a', 'b']);
  expect(overlays).toHaveBeenCalledTimes(1);
});
