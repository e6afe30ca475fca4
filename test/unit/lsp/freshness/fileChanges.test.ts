import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { deployment, service } from '#test/objects/kubeObjects';
import { tempFolder } from '#test/tempFolder';
import { Editor } from './editor';

const pods = (app: string): string => stringify(deployment('barn', { app }));
const SERVICE = stringify(service('barn', { app: 'barn' }));
const INVALID = stringify(service('typo', { app: 'not valid' }));

async function start(files: Record<string, string>, folder = '', settings = {}) {
  const root = join(tempFolder({ '.git/HEAD': '', ...files }), folder);
  const editor = await Editor.start(root, settings);
  const marked = async (): Promise<string[]> => {
    const { problems } = await editor.checkWorkspace();
    return problems.map((each) => each.replace(/:.*/s, ''));
  };
  return { editor, root, marked };
}

describe('the open tab of a removed file', () => {
  it('stops counting when the editor reports the removal, and counts again when it is back', async () => {
    const { editor, root, marked } = await start({
      'a/pods.yaml': pods('bran'),
      'a/service.yaml': SERVICE,
    });
    await editor.open('a/pods.yaml');
    expect(await marked()).toEqual(['service.yaml']);
    rmSync(join(root, 'a/pods.yaml'));
    await editor.report('a/pods.yaml');
    await expect.poll(() => editor.problems).toEqual([]);
    writeFileSync(join(root, 'a/pods.yaml'), pods('bran'));
    await editor.report('a/pods.yaml');
    await expect.poll(() => editor.problems).toHaveLength(1);
  });

  it('loses its own problems when its folder is reported', async () => {
    const { editor, root, marked } = await start({ 'a/typo.yaml': INVALID });
    await editor.open('a/typo.yaml');
    expect(await marked()).toEqual(['typo.yaml']);
    rmSync(join(root, 'a'), { recursive: true });
    await editor.report('a');
    await expect.poll(() => editor.problems).toEqual([]);
  });

  it('hides no mistake of the file that took its place, even after a hover', async () => {
    const { editor, root, marked } = await start({
      'old.yaml': pods('barn'),
      'service.yaml': SERVICE,
    });
    await editor.open('old.yaml');
    expect(await marked()).toEqual([]);
    rmSync(join(root, 'old.yaml'));
    writeFileSync(join(root, 'new.yaml'), pods('bran'));
    expect(await marked()).toEqual(['service.yaml']);
    await editor.lenses('old.yaml');
    expect(await marked()).toEqual(['service.yaml']);
  });

  it('has no unsaved edits only because its line endings differ', async () => {
    const { editor, root, marked } = await start({
      'typo.yaml': `\uFEFF${INVALID.replace('\n', '\r\n')}`,
    });
    await editor.open('typo.yaml', INVALID);
    rmSync(join(root, 'typo.yaml'));
    expect(await marked()).toEqual([]);
  });

  it('counts while it has unsaved edits', async () => {
    const { editor, root, marked } = await start({ 'typo.yaml': INVALID });
    await editor.open('typo.yaml');
    await editor.type('typo.yaml', `${INVALID}# mine\n`);
    rmSync(join(root, 'typo.yaml'));
    expect(await marked()).toEqual(['typo.yaml']);
    await editor.type('typo.yaml', INVALID);
    expect(await marked()).toEqual([]);
    await editor.type('typo.yaml', `${INVALID}# again\n`);
    expect(await marked()).toEqual(['typo.yaml']);
  });

  it('is not confused with a new file that was never saved', async () => {
    const { editor, marked } = await start({});
    await editor.open('typo.yaml', INVALID);
    expect(await marked()).toEqual(['typo.yaml']);
  });
});

it('checks the workspace as it is on the disk, though the editor reported nothing', async () => {
  const { root, marked } = await start({ 'pods.yaml': pods('barn'), 'service.yaml': SERVICE });
  expect(await marked()).toEqual([]);
  writeFileSync(join(root, 'pods.yaml'), `${pods('bran')}\n`);
  writeFileSync(join(root, 'typo.yaml'), INVALID);
  expect(await marked()).toEqual(['service.yaml', 'typo.yaml']);
  renameSync(join(root, 'typo.yaml'), join(root, 'moved.yaml'));
  rmSync(join(root, 'service.yaml'));
  expect(await marked()).toEqual(['moved.yaml']);
});

it('checks the workspace with the current text of a patch that the search skips', async () => {
  const patch = (path: string): string => `- {op: add, path: ${path}, value: barn}\n`;
  const { root, marked } = await start({
    'pods.yaml': pods('barn'),
    'service.yaml': stringify(service('barn', { app: 'bran' })),
    'vendor/p.yaml': patch('/spec/externalName'),
    'kustomization.yaml': stringify({
      resources: ['pods.yaml', 'service.yaml'],
      patches: [{ path: 'vendor/p.yaml', target: { kind: 'Service' } }],
    }),
  });
  expect(await marked()).toEqual(['service.yaml']);
  writeFileSync(join(root, 'vendor/p.yaml'), patch('/spec/selector/app'));
  expect(await marked()).toEqual([]);
});

it.each([
  ['git:/typo.yaml?%7B%22ref%22%3A%22~%22%7D', 0],
  ['vscode-local-history:/typo.yaml', 0],
  ['showModifications:/typo.yaml', 0],
  ['conflictResolution:/typo.yaml', 0],
  ['untitled:Untitled-1', 1],
  ['vscode-vfs://host/typo.yaml', 1],
  ['github:/typo.yaml', 1],
  ['scp://host/typo.yaml', 1],
  ['oil-ssh://host/typo.yaml', 1],
  ['zipfile:///shop.zip::typo.yaml', 1],
])('finds in the document %s %i errors', async (uri, errors) => {
  const { editor } = await start({});
  await editor.open('typo.yaml', INVALID, uri);
  expect(await editor.checkWorkspace()).toMatchObject({ errors, problems: { length: errors } });
});

describe('a project file above the opened folder', () => {
  const FILES = { '.etcd-list.yaml': 'exclude: [typo.yaml]\n', 'deploy/typo.yaml': INVALID };

  it('applies once the workspace is trusted', async () => {
    const { editor, marked } = await start(FILES, 'deploy', { trusted: false });
    expect(await marked()).toEqual(['typo.yaml']);
    await editor.client.notify('etcdList/trustGranted', null);
    await expect.poll(() => editor.problems).toEqual([]);
  });

  it("does not apply beyond the repository's root", async () => {
    const { marked } = await start({ ...FILES, 'deploy/.git/HEAD': '' }, 'deploy');
    expect(await marked()).toEqual(['typo.yaml']);
  });

  it('is read again when it is saved', async () => {
    const { editor, root, marked } = await start(FILES, 'deploy');
    await editor.open('../.etcd-list.yaml');
    expect(await marked()).toEqual([]);
    await editor.type('../.etcd-list.yaml', 'exclude: []\n');
    writeFileSync(join(root, '../.etcd-list.yaml'), 'exclude: []\n');
    const textDocument = { uri: editor.uriOf('../.etcd-list.yaml') };
    await editor.client.notify('textDocument/didSave', { textDocument });
    await expect.poll(() => editor.problems).toHaveLength(1);
  });
});
