/** Each command of `server/protocol/names.ts`, with all the places that offer it. */
import {
  isConnectedContext,
  isManifestContext,
  isMaskedContext,
} from '../../client/common/contextKeys';
import { commands } from '../../server/protocol/names';
import {
  AUDIT_LOG,
  CLOSED_ROW,
  DATA_FOLDER,
  IN_OBJECT,
  IN_QUERIES,
  KEYS_ROW,
  METRICS_FILE,
  NOT_ON_CONTEXT,
  OBJECTS_ROW,
  QUERY_FILE,
  SNAPSHOT_FILE,
  SOURCE_ROW,
  STORED_ROW,
  TRUSTED,
  TYPING_IN_QUERIES,
} from './conditions';
import { inMenu, inViewTitle, MENUS, onRow, type MenuItem } from './menus';
import { settingId, type CommandName } from './names';
import { Text } from './texts';

interface Basics {
  readonly title: string;
  /** The name of a codicon. */
  readonly icon?: string;
  /** When the command palette offers it. Always, if absent. */
  readonly palette?: string | false;
  readonly keybinding?: { readonly key: string; readonly mac: string; readonly when: string };
}

/** A command in a menu needs an icon. */
type Declaration = Basics &
  ({ readonly menus?: never } | { readonly icon: string; readonly menus: readonly MenuItem[] });

const COMMANDS: Readonly<Record<CommandName, Declaration>> = {
  listResources: { title: 'List resources' },
  checkWorkspace: { title: 'Check selectors in workspace' },
  checkCluster: { title: 'Check selectors in cluster', palette: isConnectedContext },
  inspectToken: { title: 'Inspect continue token' },
  explainError: {
    title: 'Explain error or log line',
    icon: 'question',
    menus: [
      inMenu('terminal/context', '4_explain@1'),
      inMenu(
        'editor/context',
        '2_explain@3',
        'editorHasSelection || editorLangId =~ /^(log|plaintext|jsonl)$/i',
      ),
    ],
  },
  connect: { title: 'Connect…', icon: 'plug' },
  connectDemo: {
    title: 'Connect to demo cluster',
    icon: 'beaker',
    palette: false,
    menus: [inViewTitle('connections', '1_demo')],
  },
  disconnect: {
    title: 'Disconnect',
    icon: 'debug-disconnect',
    palette: isConnectedContext,
    menus: [onRow('connections', '0_connection@1', String.raw`viewItem =~ /\.open(ing)?$/`)],
  },
  probe: { title: 'Refresh connection status', palette: isConnectedContext },
  statusMenu: { title: 'Status menu', palette: false },
  toggleRangeStream: { title: 'Toggle RangeStream' },
  enterPassword: { title: 'Enter password', palette: false },
  forgetPasswords: { title: 'Clear saved passwords' },
  showLog: { title: 'Show log', icon: 'output', menus: [inViewTitle('connections', '2_tools')] },
  openDocumentation: {
    title: 'Open documentation',
    icon: 'book',
    menus: [inViewTitle('connections', 'navigation@3')],
  },
  openTerminal: {
    title: 'Open terminal',
    icon: 'terminal',
    menus: [inViewTitle('connections', '2_tools')],
  },
  openKubectlTerminal: {
    title: 'Open kubectl terminal',
    icon: 'terminal',
    palette: NOT_ON_CONTEXT,
    menus: [
      inViewTitle('connections', '2_tools', NOT_ON_CONTEXT),
      onRow(
        'connections',
        '1_read@9',
        String.raw`viewItem =~ /^(etcd|demo|snapshot)\.open$/ && ${TRUSTED}`,
      ),
    ],
  },
  newQueryFile: {
    title: 'New query file',
    icon: 'new-file',
    menus: [inViewTitle('queries', 'navigation@1'), inMenu('file/newFile', 'file')],
  },
  runQuery: {
    title: 'Run query',
    icon: 'play',
    palette: IN_QUERIES,
    menus: [
      inMenu('editor/title/run', '1_run@1', QUERY_FILE),
      inMenu('editor/context', '1_run@1', IN_QUERIES),
      onRow('queries', 'inline', 'viewItem == query'),
    ],
    keybinding: { key: 'ctrl+enter', mac: 'cmd+enter', when: TYPING_IN_QUERIES },
  },
  runQueryToEnd: {
    title: 'Run query and fetch all pages',
    icon: 'run-below',
    palette: IN_QUERIES,
    menus: [inMenu('editor/title/run', '1_run@2', QUERY_FILE)],
  },
  runQueryBeside: {
    title: 'Run query to the side',
    icon: 'split-horizontal',
    palette: IN_QUERIES,
    menus: [inMenu('editor/title/run', '1_run@3', QUERY_FILE)],
  },
  runAllQueries: {
    title: 'Run all queries in file',
    icon: 'run-all',
    palette: IN_QUERIES,
    menus: [
      inMenu('editor/title/run', '1_run@4', QUERY_FILE),
      inMenu('editor/context', '1_run@4', IN_QUERIES),
    ],
  },
  explainQuery: {
    title: 'Explain query at cursor',
    icon: 'question',
    palette: IN_QUERIES,
    menus: [inMenu('editor/context', '2_explain@1', IN_QUERIES)],
  },
  compareQuery: {
    title: 'Compare ways to read',
    icon: 'git-compare',
    palette: `(${IN_QUERIES}) && ${NOT_ON_CONTEXT}`,
  },
  copyQueryAs: {
    title: 'Copy query as…',
    icon: 'copy',
    palette: IN_QUERIES,
    menus: [inMenu('editor/context', '3_copy@3', IN_QUERIES)],
  },
  openStoredObject: { title: 'Open stored object', palette: false },
  revealValues: { title: 'Reveal Secret values', palette: isMaskedContext },
  toggleManagedFields: { title: 'Show or hide managedFields', palette: IN_OBJECT },
  followLink: { title: 'Show related objects', palette: false },
  showHistory: { title: 'Show history', palette: `${IN_OBJECT} && ${NOT_ON_CONTEXT}` },
  showDeleted: {
    title: 'Show deleted objects',
    icon: 'history',
    palette: NOT_ON_CONTEXT,
    menus: [
      onRow('connections', '1_list', KEYS_ROW),
      onRow('connections', '1_read@2', String.raw`viewItem =~ /^(etcd|snapshot|demo)\.open$/`),
    ],
  },
  showRecovery: {
    title: 'Show manifests for recovery',
    icon: 'file-code',
    palette: `${IN_OBJECT} && ${NOT_ON_CONTEXT}`,
    menus: [
      onRow('connections', '1_list', 'viewItem == stored.keys.namespace'),
      onRow('history', 'inline', 'viewItem == deleted'),
      onRow('history', '1_recover', 'viewItem == deleted'),
    ],
  },
  openChange: { title: 'Open change', palette: false },
  copySelector: { title: 'Copy selector', palette: false },
  showMetrics: { title: 'Show extension metrics', palette: false },
  readMetrics: {
    title: 'Analyze API server metrics…',
    icon: 'graph',
    menus: [
      inMenu('editor/context', '1_run@1', METRICS_FILE),
      inMenu('explorer/context', 'navigation@32', `!explorerResourceIsFolder && ${METRICS_FILE}`),
    ],
  },
  addConnection: {
    title: 'New etcd connection…',
    icon: 'add',
    palette: TRUSTED,
    menus: [inViewTitle('connections', 'navigation@1', TRUSTED)],
  },
  importConnection: {
    title: 'Import connection…',
    icon: 'cloud-download',
    palette: false,
    menus: [inViewTitle('connections', '1_add', TRUSTED)],
  },
  editConnection: {
    title: 'Edit connection…',
    icon: 'edit',
    palette: false,
    menus: [
      onRow(
        'connections',
        '2_change@1',
        String.raw`viewItem =~ /^(etcd|snapshot)\./ && ${TRUSTED}`,
      ),
      onRow('connections', 'inline@3', `viewItem == etcd.closed && ${TRUSTED}`),
    ],
  },
  renameConnection: {
    title: 'Rename connection…',
    icon: 'tag',
    palette: false,
    menus: [onRow('connections', '2_change@2', String.raw`viewItem =~ /^(etcd|context)\./`)],
  },
  removeConnection: {
    title: 'Remove connection',
    icon: 'trash',
    palette: false,
    menus: [onRow('connections', '2_change@3', String.raw`viewItem =~ /^(etcd|snapshot)\./`)],
  },
  diagnoseConnection: {
    title: 'Diagnose connection',
    icon: 'pulse',
    palette: `${TRUSTED} && config.${settingId('connections')} != '[]'`,
    menus: [
      onRow('connections', '0_connection@2', String.raw`viewItem =~ /^etcd\./ && ${TRUSTED}`),
    ],
  },
  refreshExplorer: {
    title: 'Refresh',
    icon: 'refresh',
    palette: false,
    menus: [inViewTitle('connections', 'navigation@2')],
  },
  listStored: {
    title: 'List',
    icon: 'play',
    palette: false,
    menus: [onRow('connections', 'inline', STORED_ROW), onRow('connections', '1_list', STORED_ROW)],
  },
  listSelected: { title: 'List selected objects', palette: false },
  listManifest: {
    title: 'List this resource',
    icon: 'list-tree',
    palette: isManifestContext,
    menus: [inMenu('editor/context', '1_run@1', isManifestContext)],
  },
  explainStored: {
    title: 'Explain',
    icon: 'question',
    palette: false,
    menus: [onRow('connections', '1_list', STORED_ROW)],
  },
  copyStoredAsKubectl: {
    title: 'Copy as kubectl',
    icon: 'copy',
    palette: false,
    menus: [onRow('connections', '2_copy', STORED_ROW)],
  },
  copyKeyPrefix: {
    title: 'Copy key prefix',
    icon: 'key',
    palette: false,
    menus: [onRow('connections', '2_copy', KEYS_ROW)],
  },
  runAgain: {
    title: 'Run again',
    icon: 'play',
    palette: false,
    menus: [onRow('recent', 'inline@1'), onRow('recent', '1_run')],
  },
  openRun: { title: 'Show in panel', icon: 'eye', palette: false },
  removeRun: {
    title: 'Remove from Recent',
    icon: 'close',
    palette: false,
    menus: [onRow('recent', 'inline@2'), onRow('recent', '2_remove@1')],
  },
  clearRecent: {
    title: 'Clear recent lists',
    icon: 'clear-all',
    palette: false,
    menus: [inViewTitle('recent', 'navigation'), onRow('recent', '2_remove@2')],
  },
  runDemoList: {
    title: 'List Pods of the demo cluster',
    icon: 'beaker',
    palette: false,
    menus: [inViewTitle('connections', '3_samples')],
  },
  showOverview: {
    title: 'Show overview',
    icon: 'dashboard',
    menus: [onRow('connections', '1_read@0', SOURCE_ROW)],
  },
  showUsage: {
    title: 'Show what fills etcd',
    icon: 'graph',
    menus: [
      onRow('connections', 'inline@2', SOURCE_ROW),
      onRow('connections', '1_read@1', SOURCE_ROW),
      onRow('connections', 'inline@2', OBJECTS_ROW),
      onRow('connections', '1_list', OBJECTS_ROW),
    ],
  },
  showNamespaceUsage: {
    title: 'Show what fills a namespace, including Secrets…',
    icon: 'graph',
    palette: false,
    menus: [
      onRow('connections', '1_read@1', SOURCE_ROW),
      onRow('connections', '1_list', String.raw`viewItem =~ /^stored.*\.namespace$/`),
    ],
  },
  openKubeconfig: {
    title: 'Open kubeconfig…',
    icon: 'file',
    palette: TRUSTED,
    menus: [inViewTitle('connections', '1_add', TRUSTED)],
  },
  removeKubeconfig: {
    title: 'Remove kubeconfig…',
    icon: 'trash',
    palette: false,
    menus: [onRow('connections', '2_change@3', String.raw`viewItem =~ /^context\.file\./`)],
  },
  listContext: { title: 'Open kubeconfig context…', icon: 'play', palette: false },
  analyzeContext: {
    title: 'Analyze metrics of context…',
    icon: 'dashboard',
    palette: false,
    menus: [onRow('connections', '1_read@2', String.raw`viewItem =~ /^context\./ && ${TRUSTED}`)],
  },
  removeContext: {
    title: 'Unpin context',
    icon: 'pinned',
    palette: false,
    menus: [onRow('connections', '2_change@3', String.raw`viewItem =~ /^context\.pinned\./`)],
  },
  connectTo: {
    title: 'Connect',
    icon: 'plug',
    palette: false,
    menus: [
      onRow('connections', 'inline@1', CLOSED_ROW),
      onRow('connections', '0_connection@1', CLOSED_ROW),
    ],
  },
  openSnapshot: {
    title: 'Open etcd snapshot or backup',
    icon: 'archive',
    palette: TRUSTED,
    menus: [
      inViewTitle('connections', '1_add', TRUSTED),
      inMenu('explorer/context', 'navigation@30', DATA_FOLDER),
      inMenu('explorer/context', 'navigation@30', `!explorerResourceIsFolder && ${SNAPSHOT_FILE}`),
      inMenu('editor/title', 'navigation', SNAPSHOT_FILE),
      inMenu('editor/title/context', '1_open', SNAPSHOT_FILE),
    ],
  },
  analyzeAuditLog: {
    title: 'Analyze audit log…',
    icon: 'graph-line',
    menus: [
      inViewTitle('connections', '2_tools'),
      inMenu('explorer/context', 'navigation@31', AUDIT_LOG),
    ],
  },
  analyzeSampleLog: {
    title: 'Analyze sample audit log',
    icon: 'beaker',
    palette: false,
    menus: [
      inViewTitle('connections', '3_samples'),
      onRow('connections', '1_read@3', String.raw`viewItem =~ /^demo\./`),
    ],
  },
  openSampleManifest: {
    title: 'Open sample manifest',
    icon: 'beaker',
    palette: false,
    menus: [inViewTitle('connections', '3_samples')],
  },
};

export const declaredCommands = Object.entries(COMMANDS).map(([name, declaration]) => ({
  name,
  command: commands[name as CommandName],
  ...declaration,
}));

const category = new Text('category', 'etcd LIST');

const itemsOf = (id: MenuItem['menu']): object[] =>
  declaredCommands.flatMap(({ command, menus = [] }) =>
    menus.filter(({ menu }) => menu === id).map(({ when, group }) => ({ command, when, group })),
  );

export const commandContributions = {
  commands: declaredCommands.map(({ name, command, title, icon }) => ({
    command,
    title: new Text(`command.${name}`, title),
    category,
    icon: icon && `$(${icon})`,
  })),
  menus: {
    commandPalette: declaredCommands.flatMap(({ command, palette }) =>
      palette === undefined ? [] : [{ command, when: String(palette) }],
    ),
    ...Object.fromEntries(MENUS.map((menu) => [menu, itemsOf(menu)])),
  },
};

export const keybindings = declaredCommands.flatMap(({ command, keybinding }) =>
  keybinding === undefined ? [] : [{ command, ...keybinding }],
);
