import { spawnSync } from 'node:child_process';
import { readFileSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import rawManifest from '../../package.json';
import texts from '../../package.nls.json';
import {
  isConnectedContext,
  isManifestContext,
  isMaskedContext,
} from '../../client/commands/contextKeys';
import { menuItems } from '../../client/status/menu';
import { commands } from '../../server/protocol/names';
import { settingsOf, withTexts } from '../support/manifest';
import { requireOrSkip } from '../support/requireOrSkip';
import { connected } from './client/support';

const manifest = withTexts(rawManifest, texts);
const root = resolve(import.meta.dirname, '../..');
const git = spawnSync('git', ['ls-files', '-z'], { cwd: root, encoding: 'utf8' });
const tracked = git.status === 0 ? git.stdout.split('\0').filter(Boolean) : undefined;

/** The `when` clause for query files of both formats. */
const inQueries = String.raw`editorLangId == etcdlist || resourceFilename =~ /\.etcdlist\.ya?ml$/i`;
const inObjects = 'resourceScheme == etcd-list';

const paletteCondition = (id: string): string =>
  manifest.contributes.menus.commandPalette.find(({ command }) => command === id)?.when ?? 'true';

describe('package.json', () => {
  it('shows palette entries only under known conditions', () => {
    const known = new Set<string>(Object.values(commands));
    const contexts = [isConnectedContext, isManifestContext, isMaskedContext, inQueries, inObjects];
    const whens = [
      ...contexts,
      'false',
      "isWorkspaceTrusted && config.etcdList.connections != '[]'",
    ];
    for (const { command, when } of manifest.contributes.menus.commandPalette) {
      expect(known.has(command)).toBe(true);
      expect(whens).toContain(when);
    }
    const always = manifest.contributes.commands.filter(
      ({ command }) =>
        !manifest.contributes.menus.commandPalette.some((entry) => entry.command === command),
    );
    expect(always.map(({ command }) => command)).toContain(commands.listResources);
  });

  it('has at most 18 commands in the palette, besides those of an open file', () => {
    const elsewhere = ['false', inQueries, inObjects, isManifestContext, isMaskedContext];
    const offered = manifest.contributes.commands.filter(
      ({ command }) => !elsewhere.includes(paletteCondition(command)),
    );
    expect(offered.length).toBeLessThanOrEqual(18);
    const titles = offered.map(({ category, title }) => `${category}: ${title}`);
    expect(titles.filter((title) => /: List|sample|demo/.test(title))).toEqual([
      'etcd LIST: List resources',
    ]);
    expect(titles.filter((title) => /: (Connect|Add|Import|Open \w+ \w)/.test(title))).toEqual([
      'etcd LIST: Connect…',
      'etcd LIST: Open kubectl terminal',
    ]);
    expect(titles.filter((title) => title.includes('metrics'))).toHaveLength(1);
  });

  it('has a menu for each command that the palette hides', () => {
    const { commandPalette, ...menus } = manifest.contributes.menus;
    const reachable = new Set<string>([
      ...Object.values(menus).flatMap((menu) => menu.map(({ command }) => command)),
      ...menuItems({ status: connected, trusted: true, serverGone: false }, true).map(
        ({ command }) => command,
      ),
      // Rows of "Connect…" and of "Analyze API server metrics…".
      commands.listContext,
      commands.showMetrics,
      // A click on the status bar item, a code action, a lens, a link or a row runs these.
      commands.statusMenu,
      commands.copySelector,
      commands.listSelected,
      commands.openStoredObject,
      commands.followLink,
      commands.openRun,
      commands.openChange,
    ]);
    const hidden = commandPalette.filter(({ when }) => when === 'false');
    expect(hidden.filter(({ command }) => !reachable.has(command))).toEqual([]);
  });

  it('has an icon for each command in a menu', () => {
    const { commandPalette, ...menus } = manifest.contributes.menus;
    const shown = new Set(Object.values(menus).flatMap((menu) => menu.map((each) => each.command)));
    const bare = manifest.contributes.commands.filter((each) => !('icon' in each));
    expect(bare.filter(({ command }) => shown.has(command))).toEqual([]);
    expect(commandPalette.length).toBeGreaterThan(0);
  });

  it('has each of its texts in package.nls.json, and no others', () => {
    // npm shows the package's description as it is written.
    const written = JSON.stringify({ ...rawManifest, description: undefined });
    const used = [...written.matchAll(/"%([\w.]+)%"/g)].map(([, key]) => key);
    expect(new Set(used)).toEqual(new Set(Object.keys(texts)));
    const bare = written.matchAll(
      /"(?:title|category|description|markdownDescription|contents|displayName)":"(?!%)[^"]*"/g,
    );
    expect([...bare].map(([text]) => text)).toEqual([]);
  });

  it('gives every setting a unique order, and lets a workspace set all but the one for assistants', () => {
    const all = Object.values(settingsOf(manifest));
    const others = Object.entries(settingsOf(manifest)).filter(
      ([, { scope }]) => scope !== 'window',
    );
    expect(others.map(([id, { scope }]) => [id, scope])).toEqual([
      ['etcdList.mcp.enabled', 'application'],
    ]);
    expect(new Set(all.map(({ order }) => order)).size).toBe(all.length);
  });

  it('groups the settings by topic, with the selector checks first', () => {
    const groups = manifest.contributes.configuration;
    expect(Object.keys(groups[0]!.properties)).toContain('etcdList.diagnostics.severity');
    for (const { properties } of groups) expect(Object.keys(properties).length).toBeLessThan(8);
  });

  it('offers query commands only in query files, and binds one key to Run', () => {
    const { commandPalette } = manifest.contributes.menus;
    const offered = commandPalette.flatMap(({ command, when }) =>
      when === inQueries ? [command] : [],
    );
    const all = Object.values(commands).filter((command) => /Quer(?:y|ies)(?!File)/.test(command));
    const copiesInOneForm = /copyQueryAs\w/;
    expect(offered.toSorted()).toEqual(all.filter((id) => !copiesInOneForm.test(id)).toSorted());
    expect(offered.length).toBeGreaterThan(5);
    const inMenus = (menu: 'editor/title/run' | 'editor/context'): readonly string[] =>
      manifest.contributes.menus[menu].map(({ command }) => command);
    expect(inMenus('editor/title/run')[0]).toBe(commands.runQuery);
    const forOtherFiles: readonly string[] = [
      commands.explainError,
      commands.listManifest,
      commands.readMetrics,
    ];
    const inEditor = inMenus('editor/context').filter((each) => !forOtherFiles.includes(each));
    expect(inEditor.toSorted()).toEqual(all.toSorted());
    const keys = manifest.contributes.keybindings;
    expect(keys).toEqual([
      {
        command: commands.runQuery,
        key: 'ctrl+enter',
        mac: 'cmd+enter',
        when: inQueries
          .split(' || ')
          .map((one) => `editorTextFocus && ${one}`)
          .join(' || '),
      },
    ]);
  });

  it('keeps snippets out of the suggestions in query files', () => {
    const { configurationDefaults } = manifest.contributes;
    expect(configurationDefaults['[etcdlist]']['editor.snippetSuggestions']).toBe('none');
  });

  it('contributes a grammar, snippets and a schema for query files, and their files exist', () => {
    const { languages, grammars, snippets, yamlValidation } = manifest.contributes;
    expect(languages.map(({ id }) => id)).toEqual(['etcdlist']);
    expect([...grammars, ...snippets].map(({ language }) => language)).toEqual(
      ['etcdlist', 'etcdlist'], // prettier-ignore
    );
    const files = [
      ...languages.flatMap(({ configuration, icon }) => [configuration, icon.light, icon.dark]),
      ...[...grammars, ...snippets].map(({ path }) => path),
      ...yamlValidation.map(({ url }) => url),
    ];
    for (const file of files) expect(statSync(join(root, file)).size).toBeGreaterThan(0);
    const grammar = readFileSync(join(root, grammars[0]!.path), 'utf8');
    expect(JSON.parse(grammar)).toMatchObject({ scopeName: grammars[0]?.scopeName });
    expect(yamlValidation.flatMap(({ fileMatch }) => fileMatch)).toEqual([
      '*.etcdlist.yaml',
      '*.etcdlist.yml',
      '.etcd-list.yaml',
      '.etcd-list.yml',
    ]);
  });

  it('restricts every setting that can reach the network in an untrusted workspace', () => {
    const { supported, restrictedConfigurations } = manifest.capabilities.untrustedWorkspaces;
    expect(supported).toBe('limited');
    const harmless = [
      'etcdList.hoverLanguages',
      'etcdList.diagnostics.closedFiles',
      'etcdList.diagnostics.severity',
      'etcdList.kubernetesVersion',
    ];
    expect([...restrictedConfigurations, ...harmless].toSorted()).toEqual(
      Object.keys(settingsOf(manifest)).toSorted(),
    );
  });

  it('requires the VS Code version whose types it is compiled with', () => {
    const types = manifest.devDependencies['@types/vscode'];
    expect(manifest.engines.vscode).toBe(`^${types.split('.').slice(0, 2).join('.')}.0`);
  });

  it('bundles the four packages it is built around, and installs none', () => {
    expect(manifest).not.toHaveProperty('dependencies');
    expect(Object.keys(manifest.devDependencies)).toEqual(
      expect.arrayContaining([
        '@vscode/webview-ui-toolkit',
        'etcd3',
        'vscode-languageclient',
        'vscode-languageserver',
      ]),
    );
  });
});

describe('the lock file', () => {
  it('contains no download URLs', () => {
    const lock = readFileSync(join(root, 'package-lock.json'), 'utf8');
    expect(lock.includes('"integrity"')).toBe(true);
    expect(/"resolved":\s*"https?:/.exec(lock)).toBeNull();
  });
});

describe.skipIf(requireOrSkip('git', tracked, 'the tracked files come from it'))(
  'tracked files',
  () => {
    it("contain no paths from the author's machine", () => {
      const generic = /(?<![\w.-])\/(?:home|Users)\/[a-z]/;
      const here = [root, homedir()].filter((path) => path.length > 1).map((path) => `${path}/`);
      const offending = (tracked ?? []).filter((file) => {
        const text = readFileSync(join(root, file), 'utf8');
        return generic.test(text) || here.some((path) => text.includes(path));
      });
      expect(offending).toEqual([]);
    });
  },
);
