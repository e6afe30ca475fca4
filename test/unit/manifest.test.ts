import { spawnSync } from 'node:child_process';
import { readFileSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import manifest from '../../package.json';
import {
  connectionContextKeys,
  isManifestContext,
  isMaskedContext,
} from '#client/common/contextKeys';
import { menuItems } from '#client/status/menu';
import { declaredCommands } from '../../generate/contributes/commands';
import { IN_OBJECT, IN_QUERIES } from '../../generate/contributes/conditions';
import { declaredSettings } from '../../generate/contributes/settings';
import { collectTexts, Text } from '../../generate/contributes/texts';
import { commands } from '#protocol/names';
import { requireOrSkip } from '#test/requireOrSkip';
import { connected } from './client/support';

const root = resolve(import.meta.dirname, '../..');
const git = spawnSync('git', ['ls-files', '-z'], { cwd: root, encoding: 'utf8' });
const tracked = git.status === 0 ? git.stdout.split('\0').filter(Boolean) : undefined;

describe('package.json', () => {
  it('has at most 24 commands in the palette, besides those of an open file', () => {
    const elsewhere = [IN_QUERIES, IN_OBJECT, isManifestContext, isMaskedContext];
    const offered = declaredCommands.filter(
      ({ palette = '' }) => palette !== false && !elsewhere.some((when) => palette.includes(when)),
    );
    expect(offered.length).toBeLessThanOrEqual(24);
    const titles = offered.map(({ title }) => title);
    expect(titles.filter((title) => /^List|sample|demo/.test(title))).toEqual(['List resources']);
    expect(
      titles.filter((title) => /^(Connect|Add|New etcd|Import|Open \w+ \w)/.test(title)),
    ).toEqual([
      'Connect…',
      'Open kubectl terminal',
      'New etcd connection…',
      'Open etcd snapshot or backup',
    ]);
    expect(titles).toContain('Show deleted objects');
    expect(titles).toContain('Refresh connection status');
    expect(titles).toContain('Toggle RangeStream');
    expect(titles.filter((title) => title.includes('metrics'))).toHaveLength(1);
  });

  it('offers a kubeconfig in a trusted workspace, and hides what needs etcd on a context', () => {
    const { commandPalette } = manifest.contributes.menus;
    expect(commandPalette).toContainEqual({
      command: commands.openKubeconfig,
      when: 'isWorkspaceTrusted',
    });
    const hidden = commandPalette.filter(({ when }) => when.endsWith('!etcdList.lacksKeys'));
    expect(hidden.map(({ command }) => command)).toEqual([
      commands.openKubectlTerminal,
      commands.compareQuery,
      commands.showHistory,
      commands.showDeleted,
      commands.showRecovery,
    ]);
  });

  it.each([
    ['nothing', { state: 'disconnected' }, false, false],
    ['an etcd', connected, true, false],
    ['a context', { ...connected, cannot: { keys: 'no' } }, true, true],
  ] as const)('gets its context keys while %s is connected', (_, status, isOpen, lacksKeys) => {
    expect(connectionContextKeys(status)).toEqual({
      'etcdList.connected': isOpen,
      'etcdList.lacksKeys': lacksKeys,
    });
  });

  it('puts the short walkthrough first, since VS Code opens only that one by itself', () => {
    const { walkthroughs } = manifest.contributes;
    expect(walkthroughs.map(({ id, steps }) => [id, steps.map((step) => step.id)])).toEqual([
      ['firstList', ['list', 'own', 'token', 'selectors', 'stream']],
      ['diagnosis', ['cost', 'overview', 'audit', 'error']],
    ]);
  });

  it('starts with Queries closed', () => {
    expect(manifest.contributes.views.etcdList).toContainEqual(
      expect.objectContaining({ id: 'etcdList.queriesView', visibility: 'collapsed' }),
    );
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
      commands.enterPassword,
    ]);
    const hidden = commandPalette.filter(({ when }) => when === 'false');
    expect(hidden.filter(({ command }) => !reachable.has(command))).toEqual([]);
  });

  it('gives every setting a unique order, and lets a workspace set all but the one for assistants', () => {
    const scoped = declaredSettings.filter(({ scope }) => scope !== undefined);
    expect(scoped.map(({ name }) => name)).toEqual(['mcp.enabled']);
    expect(new Set(declaredSettings.map(({ order }) => order)).size).toBe(declaredSettings.length);
  });

  it('groups the settings by topic, with the selector checks first', () => {
    const groups = manifest.contributes.configuration;
    expect(Object.keys(groups[0]!.properties)).toContain('etcdList.diagnostics.severity');
    for (const { properties } of groups) expect(Object.keys(properties).length).toBeLessThan(8);
  });

  it('offers query commands only in query files, and binds one key to Run', () => {
    const offered = declaredCommands.flatMap(({ command, palette }) =>
      String(palette).includes(IN_QUERIES) ? [command] : [],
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
    const { runQuery, runAllQueries, explainQuery, copyQueryAs } = commands;
    expect(inEditor).toEqual([runQuery, runAllQueries, explainQuery, copyQueryAs]);
    expect(manifest.contributes.keybindings[0]).toMatchObject({ command: commands.runQuery });
  });

  it('binds other keys only while our suggestions show', () => {
    const others = manifest.contributes.keybindings.slice(1);
    expect(others.map(({ key }) => key)).toEqual(['enter', 'down', 'up', 'pagedown', 'pageup']);
    for (const { when } of others) {
      expect(when).toMatch(
        /^editorLangId in etcdList\.enterEndsLine && .*suggestWidgetVisible && /,
      );
    }
  });

  it('keeps snippets out of the suggestions in query files', () => {
    const { configurationDefaults } = manifest.contributes;
    expect(configurationDefaults['[etcdlist]']['editor.snippetSuggestions']).toBe('none');
  });

  it("sets no default for other languages or other people's files", () => {
    const { configurationDefaults } = manifest.contributes;
    expect(configurationDefaults).toEqual({
      '[etcdlist]': configurationDefaults['[etcdlist]'],
      '[etcdlist-results]': configurationDefaults['[etcdlist-results]'],
      'workbench.editorAssociations': {
        'etcd-list-rule:/**/*.md': 'vscode.markdown.preview.editor',
      },
    });
  });

  it('contributes a grammar, snippets and a schema for query files, and their files exist', () => {
    const { languages, grammars, snippets, yamlValidation } = manifest.contributes;
    expect(languages.map(({ id }) => id)).toEqual(['etcdlist', 'etcdlist-results']);
    expect([...grammars, ...snippets].map(({ language }) => language)).toEqual(
      ['etcdlist', 'etcdlist-results', 'etcdlist'], // prettier-ignore
    );
    const files = [
      ...languages.flatMap(({ configuration, icon }) =>
        icon ? [configuration, icon.light, icon.dark] : [],
      ),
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
      declaredSettings.map(({ name }) => `etcdList.${name}`).toSorted(),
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

describe('package.nls.json', () => {
  it('cannot get two different texts for one key', () => {
    const title = new Text('title', 'Run');
    expect(collectTexts([title, { title }])).toEqual({ title: 'Run' });
    expect(() => collectTexts([title, new Text('title', 'Stop')])).toThrow('the key title');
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
