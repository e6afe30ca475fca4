/** The names that the extension contributes. `generate/contributes` has their titles and menus. */
export const commands = {
  listResources: 'etcdList.listResources',
  checkWorkspace: 'etcdList.checkWorkspace',
  checkCluster: 'etcdList.checkCluster',
  inspectToken: 'etcdList.inspectToken',
  explainError: 'etcdList.explainError',
  connect: 'etcdList.connect',
  connectDemo: 'etcdList.connectDemo',
  disconnect: 'etcdList.disconnect',
  probe: 'etcdList.probe',
  statusMenu: 'etcdList.statusMenu',
  toggleRangeStream: 'etcdList.toggleRangeStream',
  enterPassword: 'etcdList.enterPassword',
  forgetPasswords: 'etcdList.forgetPasswords',
  showLog: 'etcdList.showLog',
  openDocumentation: 'etcdList.openDocumentation',
  openTerminal: 'etcdList.openTerminal',
  openKubectlTerminal: 'etcdList.openKubectlTerminal',
  newQueryFile: 'etcdList.newQueryFile',
  runQuery: 'etcdList.runQuery',
  runQueryToEnd: 'etcdList.runQueryToEnd',
  runQueryBeside: 'etcdList.runQueryBeside',
  runAllQueries: 'etcdList.runAllQueries',
  explainQuery: 'etcdList.explainQuery',
  compareQuery: 'etcdList.compareQuery',
  copyQueryAs: 'etcdList.copyQueryAs',
  openStoredObject: 'etcdList.openStoredObject',
  revealValues: 'etcdList.revealValues',
  toggleManagedFields: 'etcdList.toggleManagedFields',
  followLink: 'etcdList.followLink',
  showHistory: 'etcdList.showHistory',
  showDeleted: 'etcdList.showDeleted',
  showRecovery: 'etcdList.showRecovery',
  openChange: 'etcdList.openChange',
  copySelector: 'etcdList.copySelector',
  showMetrics: 'etcdList.showMetrics',
  readMetrics: 'etcdList.readMetrics',
  addConnection: 'etcdList.addConnection',
  importConnection: 'etcdList.importConnection',
  editConnection: 'etcdList.editConnection',
  renameConnection: 'etcdList.renameConnection',
  removeConnection: 'etcdList.removeConnection',
  diagnoseConnection: 'etcdList.diagnoseConnection',
  refreshExplorer: 'etcdList.refreshExplorer',
  listStored: 'etcdList.listStored',
  listSelected: 'etcdList.listSelected',
  listManifest: 'etcdList.listManifest',
  explainStored: 'etcdList.explainStored',
  copyStoredAsKubectl: 'etcdList.copyStoredAsKubectl',
  copyKeyPrefix: 'etcdList.copyKeyPrefix',
  runAgain: 'etcdList.runAgain',
  openRun: 'etcdList.openRun',
  removeRun: 'etcdList.removeRun',
  clearRecent: 'etcdList.clearRecent',
  runDemoList: 'etcdList.runDemoList',
  showOverview: 'etcdList.showOverview',
  showUsage: 'etcdList.showUsage',
  showNamespaceUsage: 'etcdList.showNamespaceUsage',
  openKubeconfig: 'etcdList.openKubeconfig',
  removeKubeconfig: 'etcdList.removeKubeconfig',
  listContext: 'etcdList.listContext',
  analyzeContext: 'etcdList.analyzeContext',
  removeContext: 'etcdList.removeContext',
  connectTo: 'etcdList.connectTo',
  openSnapshot: 'etcdList.openSnapshot',
  analyzeAuditLog: 'etcdList.analyzeAuditLog',
  analyzeSampleLog: 'etcdList.analyzeSampleLog',
  openSampleManifest: 'etcdList.openSampleManifest',
} as const;

export type Command = (typeof commands)[keyof typeof commands];

/** The only commands that links in a hover may run. */
export const hoverCommands: readonly Command[] = [commands.inspectToken, commands.openStoredObject];

export const settingsSection = 'etcdList';

/** The id of the first setting that a message names. `tls.key` in a path or in quotes is a file. */
export const settingIn = (message: string): string | undefined =>
  /\betcdList\.[\w.]*\w/.exec(message)?.[0] ??
  (/(?<!\S)tls\.(?:ca|cert|key|serverName)\b/.test(message) ? 'etcdList.connections' : undefined);

/** The language of query files. */
export const queryLanguage = 'etcdlist';

/** Languages that manifests are written in; `helm` is what other extensions call its templates. */
export const manifestLanguages: readonly string[] = ['yaml', 'helm', 'json', 'jsonc'];

/** Languages whose kubectl commands are checked. */
export const scriptLanguages: readonly string[] = ['shellscript', 'makefile'];

/**
 * Languages whose documents the language server holds, looks for selectors in, and answers for itself
 * once it runs.
 */
export const serverLanguages: readonly string[] = [
  ...manifestLanguages,
  ...scriptLanguages,
  queryLanguage,
];

/** The context key that holds the document's language while our suggestions show, until the user chooses one. */
export const enterEndsLine = 'etcdList.enterEndsLine';

/** Document selectors for both query file formats. */
export const queryDocuments: readonly (
  { readonly language: string } | { readonly pattern: string }
)[] = [
  { language: queryLanguage },
  { pattern: '**/*.etcdlist' },
  { pattern: '**/*.etcdlist.{yaml,yml}' },
];

/** Names of the pages shown beside query files. */
export const pages = { folder: '/etcd LIST' } as const;

/** Views of the explorer in the activity bar, and the history below the editors. */
export const views = {
  connections: 'etcdList.connectionsView',
  queries: 'etcdList.queriesView',
  recent: 'etcdList.recentView',
  clientLists: 'etcdList.clientListsView',
  history: 'etcdList.historyView',
} as const;

/** The type of the panel, for its serializer. */
export const panelViewType = 'etcdList.panel';

/** Each names a folder in `webview/`, and the view type `etcdList.KIND`. */
export const reportKinds = [
  'overview',
  'usage',
  'audit',
  'metrics',
  'compare',
  'diagnosis',
] as const;
export type ReportKind = (typeof reportKinds)[number];

/** Maximum length of one part of a metrics text, in UTF-16 units. */
export const MAX_PART_LENGTH = 1024 * 1024;

/** Maximum lines, and UTF-16 units per line, that a metrics hover sends. */
export const MAX_HOVER_LINES = 2000;
export const MAX_HOVER_LINE_LENGTH = 4000;

export const DEFAULT_OVERVIEW_SECONDS = 30;
