/** The limits of a workspace's search, and the work that a file event causes. */
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { TextDocument } from 'vscode-languageserver-textdocument';
import { systemClock } from '#common/time/clock';
import { OpenCharts, type ChartParts } from '#lsp/language/charts/openCharts';
import { WorkspaceFiles, type WorkspaceFilesParts } from '#lsp/language/workspace/workspaceFiles';
import { tempFolder } from '#test/tempFolder';

const POD = 'apiVersion: v1\nkind: Pod\n';

async function search(texts: Record<string, string>, limits: WorkspaceFilesParts['limits'] = {}) {
  const root = tempFolder(texts);
  const files = new WorkspaceFiles({
    limits,
    summarize: () => Promise.resolve(undefined),
    indexed: () => undefined,
    parse: () => Promise.resolve([]),
    changed: () => undefined,
    warn: () => undefined,
    signal: new AbortController().signal,
  });
  await files.setFolders([root]);
  /** Reports these paths as changed, and returns the files that are known then. */
  const changed = async (...names: string[]): Promise<string[]> => {
    await files.pathsChanged(names.map((name) => join(root, name)));
    return (await files.paths()).map((path) => relative(root, path).replaceAll(sep, '/')).sort();
  };
  return { root, files, changed };
}

describe('the limits of a search', () => {
  const MIXED = {
    'a/data.json': '{"kind": "tree"}'.padEnd(500),
    'b/kustomization.yaml': 'resources: [pod.yaml]',
    'b/pod.yaml': POD,
    'c/data.yaml': 'size: 1',
  };

  it.each([{ manifests: 2 }, { manifestBytes: 100 }, { files: 4 }, { folders: 4 }])(
    'reads two manifests and two other files within %j',
    async (limits) => {
      const { files, changed } = await search(MIXED, limits);
      expect(await changed()).toEqual(Object.keys(MIXED));
      expect([...files.unfinished]).toEqual([]);
    },
  );

  it.each([{ manifests: 1 }, { manifestBytes: 1 }, { files: 2 }, { bytes: 100 }, { folders: 1 }])(
    'calls the whole workspace unfinished at %j, even after a later event',
    async (limits) => {
      const { root, files, changed } = await search(MIXED, limits);
      expect(await changed()).not.toContain('b/pod.yaml');
      await changed('b/pod.yaml');
      expect([...files.unfinished]).toEqual([root]);
    },
  );

  it('lets other requests in while it looks for changes on a slow disk', async () => {
    // At a limit no folder is read, which would let them in too.
    const { files } = await search(MIXED, { files: 2 });
    let now = 0;
    const clock = vi.spyOn(systemClock, 'monotonic').mockImplementation(() => (now += 100));
    onTestFinished(() => clock.mockRestore());
    const request = vi.fn();
    setImmediate(request);
    await files.findChanges();
    expect(request).toHaveBeenCalled();
  });

  it('does not take the files beyond a limit for new ones', async () => {
    const { files } = await search(MIXED, { files: 2 });
    expect(await files.findChanges()).toEqual([]);
  });

  it('is finished again when a new folder that was too large is gone', async () => {
    const { root, files, changed } = await search({}, { files: 1 });
    renameSync(tempFolder({ 'out/a.json': '{}', 'out/b.json': '{}' }) + '/out', join(root, 'out'));
    await changed('out');
    expect([...files.unfinished]).toEqual([join(root, 'out')]);
    rmSync(join(root, 'out'), { recursive: true });
    await changed('out');
    expect([...files.unfinished]).toEqual([]);
  });
});

describe('a file event', () => {
  it('walks the known paths only if it names a folder', async () => {
    const { root, files } = await search({ 'a/pod.yaml': POD, 'main.o': '' });
    const walk = vi.spyOn(files['known'], 'keys');
    for (const name of ['main.o', 'gone.o', 'a/pod.yaml']) {
      await files.pathsChanged([join(root, name)]);
    }
    expect(walk).not.toHaveBeenCalled();
    await files.pathsChanged([join(root, 'a')]);
    expect(walk).toHaveBeenCalledTimes(1);
  });

  it('merges the definitions again only if it names a manifest', async () => {
    const { files, changed } = await search({ 'pod.yaml': POD, 'main.o': '' });
    const merge = vi.spyOn(files['definitions'], 'keys');
    await changed('main.o');
    expect(merge).not.toHaveBeenCalled();
    await changed('pod.yaml');
    expect(merge).toHaveBeenCalledTimes(1);
  });

  it.each(['v1.2', 'main.o', 'all.yaml'])('follows a folder named %s', async (name) => {
    const { root, changed } = await search({ 'old/deep/pod.yaml': POD });
    renameSync(join(root, 'old'), join(root, name));
    expect(await changed('old', name)).toEqual([`${name}/deep/pod.yaml`]);
    rmSync(join(root, name), { recursive: true });
    writeFileSync(join(root, 'pod.yaml'), POD);
    expect(await changed(name, 'pod.yaml')).toEqual(['pod.yaml']);
  });

  it('forgets a folder of which only a file was reported', async () => {
    const { root, changed } = await search({ 'old/deep/pod.yaml': POD });
    renameSync(join(root, 'old'), join(root, 'v1.2'));
    expect(await changed('old', 'v1.2/deep/pod.yaml')).toEqual(['v1.2/deep/pod.yaml']);
    rmSync(join(root, 'v1.2'), { recursive: true });
    expect(await changed('v1.2')).toEqual([]);
  });
});

describe('a file event among three charts', () => {
  function openCharts() {
    const names = ['v1.2/Oven', 'v1.2/stove', 'grill'].map((name) => `${name}/Chart.yaml`);
    const root = tempFolder(Object.fromEntries(names.map((name) => [name, ''])));
    const after = vi.fn(() => () => undefined);
    const settings = () => ({ 'helm.valuesFiles': ['../shared.yaml'] });
    const charts = new OpenCharts({ after, settings } as unknown as ChartParts);
    for (const name of names) {
      charts.changed(TextDocument.create(pathToFileURL(join(root, name)).href, 'yaml', 1, ''));
    }
    after.mockClear();
    return { root, charts, after };
  }

  it.each([
    ['main.o', 0],
    ['grill2/values.yaml', 0],
    ['v1.2/Oven/files/app.conf', 1],
    ['v1.2/shared.yaml', 2],
    ['v1.2', 2],
  ])('of %s schedules %i renders', (name, renders) => {
    const { root, charts, after } = openCharts();
    charts.refresh([join(root, name)]);
    expect(after).toHaveBeenCalledTimes(renders);
  });

  it('reads each path once, and not once for each chart', () => {
    const { root, charts } = openCharts();
    const get = vi.fn(() => join(root, 'main.o'));
    charts.refresh(Object.defineProperty([''], 0, { get }));
    expect(get).toHaveBeenCalledTimes(1);
  });
});
