// The rules of ARCHITECTURE.md, as a plugin for oxlint. Its own `no-restricted-imports` misses `import()`,
// and matches the text of a relative path instead of the folder that it leads to.
import { readFileSync, statSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { basename, dirname, posix, relative, resolve } from 'node:path';

const root = dirname(import.meta.dirname);

const server = (folders) => folders.split(' ').map((name) => `server/${name}`);
const engine = (folders) => folders.split(' ').map((name) => `server/engine/${name}`);

const FOR_FRONT_ENDS = server('serve recover diagnosis explain selectors engine protocol');
const FOR_REPORTS = [
  ...server('selectors/language protocol'),
  ...engine('lists samples store kube scrape'),
];

/** A folder may also import itself and `server/common`. */
export const MAY_IMPORT = {
  client: server('protocol diagnosis/errorLines engine/kube/logLines'),
  webview: server('protocol'),
  'server/cli': FOR_FRONT_ENDS,
  'server/lsp': FOR_FRONT_ENDS,
  'server/recover': [...engine('notices sources lists store kube etcd'), 'server/protocol'],
  'server/serve': [...engine('notices sources lists store kube etcd'), 'server/protocol'],
  'server/diagnosis': ['server/explain', ...FOR_REPORTS],
  'server/explain': FOR_REPORTS,
  'server/selectors/checks': [
    ...server('selectors/helm selectors/language'),
    ...engine('sources lists store kube'),
  ],
  'server/selectors/helm': server('selectors/language engine/kube/selectors'),
  'server/selectors/language': engine('labelIndex store kube'),
  'server/engine/notices': [...engine('sources lists store kube etcd scrape'), 'server/protocol'],
  'server/engine/sources': [
    ...engine('lists labelIndex samples store kube etcd scrape ownMetrics'),
    'server/protocol',
  ],
  'server/engine/lists': [...engine('store kube etcd ownMetrics'), 'server/protocol'],
  'server/engine/labelIndex': engine('store kube'),
  'server/engine/samples': engine('store kube etcd'),
  'server/engine/store': [...engine('kube etcd scrape ownMetrics'), 'server/protocol'],
  'server/engine/scrape': server('protocol'),
  'server/engine/kube': [],
  'server/engine/etcd': [],
  'server/engine/ownMetrics': [],
  'server/protocol': [],
  'server/common': [],
};

/** The order of the folders in a part, in rows. A folder may import only those of earlier rows. */
export const FOLDER_ORDER = {
  client: [
    'common',
    'lsp settings results',
    'connections language hover',
    'status',
    'objects panel terminal',
    'reports',
    'queries',
    'explorer',
    'commands',
    'assistant',
  ],
  'server/lsp': [
    'editor',
    'connections',
    'requests',
    'queries resources watchCaches',
    'labelIndexes tokens objects',
    'language',
    'queryBar',
    'lists',
    'explain reports ports',
    'connecting',
  ],
  'server/selectors/language': ['manifest', 'across'],
  'server/explain': ['facts', 'ways', 'cost', 'answer'],
};

/** Everybody may import it, so it imports nothing of ours or of Node.js. */
const TEXT = 'server/common/text';

/** Its files start programs, so nobody else may import them. */
const LAUNCH = 'server/common/launch';

/** Of `server/common`, these may import only `text`. */
const IN_BROWSER = ['webview', 'server/protocol', TEXT];

/** Packages that only some folders may import. The first match decides. */
const PACKAGE_OWNERS = [
  [/^vscode$|^vscode-languageclient/, ['client']],
  [/^vscode-jsonrpc/, ['client', 'webview', 'server/protocol']],
  [/^vscode-/, ['server/lsp']],
  [/^@vscode\/webview-ui-toolkit/, ['webview']],
  [/^@modelcontextprotocol\/|^zod$/, ['server/cli']],
  [/^@grpc\/|^etcd3(\/|$)/, ['server/engine/etcd', 'server/engine/sources/demo']],
];

const isIn = (path, folder) => `${path}/`.startsWith(`${folder}/`);

const layerOf = (path) =>
  [TEXT, ...Object.keys(MAY_IMPORT)].find((folder) => isIn(path, folder)) ?? posix.dirname(path);

/** Where an import leads, from the project's root. Undefined for a package. */
function targetOf(path, specifier) {
  if (specifier.startsWith('.')) return posix.join(posix.dirname(path), specifier);
  if (specifier.startsWith('#client/')) return specifier.slice(1);
  return specifier.startsWith('#') ? `server/${specifier.slice(1)}` : undefined;
}

/** The folder that a relative import may not leave, such as `server/cli` or `server/engine/store`. */
const homeOf = (path) =>
  /^(?:server\/(?:(?:engine|selectors|explain|diagnosis)\/)?)?[^/]+/.exec(path)[0];

function packageError(path, specifier) {
  if (isIn(path, TEXT) && isBuiltin(specifier)) return `${TEXT} also runs without Node.js.`;
  const owners = PACKAGE_OWNERS.find(([pattern]) => pattern.test(specifier))?.[1];
  if (owners === undefined || owners.some((owner) => isIn(path, owner))) return undefined;
  return `Only ${owners.join(', ')} may import ${specifier}.`;
}

function layerError(path, target) {
  const layer = layerOf(path);
  const allowed = layer === TEXT ? [] : MAY_IMPORT[layer];
  if (!allowed) return `No rule says what ${layer} may import: add it to scripts/oxlint.rules.mjs.`;
  if (isIn(target, LAUNCH) && !isIn(path, LAUNCH)) return `${layer} may not import ${LAUNCH}.`;
  const common = IN_BROWSER.includes(layer) ? TEXT : 'server/common';
  if ([layer, common, ...allowed].some((folder) => isIn(target, folder))) return undefined;
  return `${layer} may not import ${target}.`;
}

const ORDERED_FOLDERS = Object.entries(FOLDER_ORDER).flatMap(([part, rows]) =>
  rows.flatMap((names, row) =>
    names.split(' ').map((name) => ({ part, row, folder: `${part}/${name}` })),
  ),
);

function orderError(path, target) {
  const from = ORDERED_FOLDERS.find(({ folder }) => isIn(path, folder));
  const to = ORDERED_FOLDERS.find(({ folder }) => isIn(target, folder));
  if (!from || !to || from === to || from.part !== to.part) return undefined;
  return to.row < from.row ? undefined : `${from.folder} may not import ${to.folder}.`;
}

function spellingError(path, target, specifier) {
  const isNamed = specifier.startsWith('#');
  const home = homeOf(path);
  if (isIn(target, home)) return isNamed ? `Inside ${home}, use a relative path.` : undefined;
  return isNamed ? undefined : `Import it by name: #${target.replace(/^server\//, '')}.`;
}

function importError(path, specifier) {
  if (specifier.startsWith('#test/')) return `Only tests may import ${specifier}.`;
  const target = targetOf(path, specifier);
  if (target === undefined) return packageError(path, specifier);
  return (
    layerError(path, target) ?? orderError(path, target) ?? spellingError(path, target, specifier)
  );
}

const pathOf = (file) => relative(root, file).replaceAll('\\', '/');

/** Calls `check` with the node and the text of each imported path. */
function onImports(check) {
  const visit = (node) => {
    const specifier = node?.quasis?.length === 1 ? node.quasis[0].value.cooked : node?.value;
    if (typeof specifier === 'string') check(node, specifier);
  };
  return {
    'ImportDeclaration, ExportNamedDeclaration, ExportAllDeclaration, ImportExpression, TSImportType':
      (node) => visit(node.source),
    TSExternalModuleReference: (node) => visit(node.expression),
    'CallExpression[callee.name="require"]': (node) => visit(node.arguments[0]),
  };
}

const imports = {
  create(context) {
    const path = pathOf(context.filename);
    return onImports((node, specifier) => {
      const message = importError(path, specifier);
      if (message) context.report({ node, message });
    });
  },
};

const changedAt = (file) => statSync(file, { throwIfNoEntry: false })?.mtimeMs;

/** Undefined for a package. */
function importedFile(importer, specifier) {
  const target = targetOf(pathOf(importer), specifier);
  if (target === undefined) return undefined;
  return ['.ts', '.tsx', '/index.ts'].map((end) => resolve(root, target + end)).find(changedAt);
}

const OWN_IMPORT = /\b(?:from|import|require)[\s(]*['"`]([.#][^'"`]*)/g;

const knownImports = new Map();

/** Reads a file again only after it has changed, as it does while an editor runs the linter. */
function importsOf(file) {
  const time = changedAt(file);
  if (knownImports.get(file)?.time !== time) {
    const matches = [...readFileSync(file, 'utf8').matchAll(OWN_IMPORT)];
    const files = matches.flatMap(([, specifier]) => importedFile(file, specifier) ?? []);
    knownImports.set(file, { time, files });
  }
  return knownImports.get(file).files;
}

/** The files on a chain of imports from `file` to `goal`, or undefined if there is none. */
function importChain(file, goal, seen) {
  if (file === goal) return [file];
  if (seen.has(file)) return undefined;
  seen.add(file);
  for (const next of importsOf(file)) {
    const rest = importChain(next, goal, seen);
    if (rest) return [file, ...rest];
  }
  return undefined;
}

/** Unlike `import/no-cycle`, this follows `import()` too, in types and in code. */
const noCircles = {
  create(context) {
    const seen = new Set();
    return onImports((node, specifier) => {
      const file = importedFile(context.filename, specifier);
      const chain = file && importChain(file, context.filename, seen);
      if (!chain) return;
      const circle = [context.filename, ...chain].map((each) => basename(each)).join(' → ');
      context.report({ node, message: `Import circle: ${circle}. Move out what they share.` });
    });
  },
};

const MUTATORS =
  /^(set|add|delete|clear|push|pop|shift|unshift|splice|sort|reverse|fill|copyWithin)$/;

const noModuleState = {
  create(context) {
    const report = (node) =>
      context.report({
        node,
        message: 'Modules hold no mutable state: keep it in an object that the caller creates.',
      });
    const constants = new Set();
    const checkChange = (member) => {
      let root = member.type === 'ChainExpression' ? member.expression : member;
      while (root.type === 'MemberExpression') root = root.object;
      if (root !== member && constants.has(root.name)) report(member);
    };
    return {
      Program({ body }) {
        for (const node of body.map((statement) => statement.declaration ?? statement)) {
          if (node.type !== 'VariableDeclaration' || node.declare) continue;
          if (node.kind !== 'const') report(node);
          else for (const { id } of node.declarations) if (id.name) constants.add(id.name);
        }
      },
      ':matches(PropertyDefinition, AccessorProperty)[static=true][readonly!=true]': report,
      UpdateExpression: (node) => checkChange(node.argument),
      AssignmentExpression: (node) => checkChange(node.left),
      'UnaryExpression[operator="delete"]': (node) => checkChange(node.argument),
      [`CallExpression[callee.property.name=${MUTATORS}]`]: (node) => checkChange(node.callee),
    };
  },
};

export default {
  meta: { name: 'architecture' },
  rules: { imports, 'no-circles': noCircles, 'no-module-state': noModuleState },
};
