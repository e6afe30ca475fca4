/** What a Service's hover says about the files of the workspace. */
import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import { tempFolder } from '#test/tempFolder';
import { EditorSession } from '../editorSession';
import { documentOf } from '../support';

const SERVICE =
  'apiVersion: v1\nkind: Service\nmetadata: {name: cart}\nspec:\n  selector: {app: cart}\n';
const pod = (app: string): string =>
  `apiVersion: v1\nkind: Pod\nmetadata: {name: a, labels: {app: ${app}}}\n`;
const MACHINE =
  'apiVersion: networking.istio.io/v1\nkind: WorkloadEntry\nmetadata: {name: vm}\nspec: {labels: {app: cart}}\n';

const overlay = (change: string): string => `resources: [../base]\n${change}\n`;
const built = (app: string, change: string): Record<string, string> => ({
  'base/pod.yaml': pod(app),
  'base/kustomization.yaml': 'resources: [pod.yaml, service.yaml]',
  'prod/kustomization.yaml': overlay(change),
});
const RELABEL = 'labels: [{pairs: {app: till}}]';
const REPAIR = `patches: [{patch: ${JSON.stringify(pod('cart'))}}]`;

async function hoverIn(files: Record<string, string>, uri?: string): Promise<string | undefined> {
  const root = realpathSync(tempFolder({ ...files, 'base/service.yaml': SERVICE }));
  const editor = new EditorSession(root);
  await editor.settle();
  const document = documentOf(SERVICE, uri ?? pathToFileURL(join(root, 'base/service.yaml')).href);
  const position = { line: 4, character: 14 };
  const hover = await editor.language.hover(document, position, new AbortController().signal);
  return hover?.contents.value
    .replace(/&#(\d+);/g, (_, code: string) => String.fromCharCode(Number(code)))
    .replaceAll('\\', '/');
}

it.each([
  ['a match', { 'base/pod.yaml': pod('cart') }, /^Selects Pod a \(pod.yaml:3\)\.$/],
  ['no match', {}, /Found no match in the workspace\.$/],
  ['templated labels', { 'base/pod.yaml': pod('"{{ .app }}"') }, /Not checked, since its labels/],
  ['a match that is no Pod', { 'vm.yaml': MACHINE }, /^(?!.*(?:built|Found no))Selects/s],
  ['an overlay that repairs it', built('till', REPAIR), /^Matches once it is built\.$/],
  [
    'an overlay that breaks it',
    built('cart', RELABEL),
    /^Selects Pod a .*\n\nBut it breaks when Kustomize builds \.\.\/prod\/kustomization.yaml\.$/,
  ],
  [
    'one of two overlays that breaks it',
    { ...built('cart', RELABEL), 'dev/kustomization.yaml': overlay('') },
    /builds at least one of /,
  ],
  [
    'an overlay that we cannot follow',
    { ...built('cart', ''), 'prod/kustomization.yaml': overlay('transformers: [labels.yaml]') },
    /^Selects Pod a .*\n\nNot checked, since an overlay may change it/,
  ],
])('describes %s', async (_, files, expected) => {
  expect(await hoverIn(files)).toMatch(expected);
});

it('names the matches of an untitled document from the workspace folder, and denies none', async () => {
  const UNTITLED = 'untitled:Untitled-1';
  expect(await hoverIn(built('cart', RELABEL), UNTITLED)).toBe('Selects Pod a (base/pod.yaml:3).');
  expect(await hoverIn({}, UNTITLED)).toMatch(/^Selects Pods(?!.*Found no)/s);
});
