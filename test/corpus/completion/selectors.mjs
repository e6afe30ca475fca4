// Finds the selectors in a folder, and makes questions by deleting them. It reads lines, since a
// template is no YAML, and shares no code with the product that it judges.
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { parseAllDocuments } from 'yaml';

export const CURSOR = '‸';

const OWNERS = {
  Deployment: 'workload',
  StatefulSet: 'workload',
  DaemonSet: 'workload',
  ReplicaSet: 'workload',
  ReplicationController: 'workload',
  Job: 'workload',
  Service: 'Service',
  PodDisruptionBudget: 'budget',
  ServiceMonitor: 'monitor',
  PodMonitor: 'monitor',
};
/** These only quote manifests, or describe them. */
const WRAPPERS = /^(?:CustomResourceDefinition|ConfigMap|HelmRelease|Kustomization|Component)$/;

export function groupBy(items, keyOf) {
  const groups = new Map();
  for (const item of items) groups.set(keyOf(item), [...(groups.get(keyOf(item)) ?? []), item]);
  return groups;
}

const column = (line) => line.search(/[^ -]|$/);

/** Undefined for a line without a key. */
function entry(line) {
  const found = /^[ -]*["']?([\w./-]+)["']?:(?: +(.*))?$/.exec(line.replace(/ +#.*/, '').trimEnd());
  return found ? { key: found[1], value: found[2] ?? '' } : undefined;
}

/** Drops what does not change the meaning: quotes, spaces, comments, and how a call is indented. */
export const normalize = (line) =>
  line
    .replace(/ #.*|\| *(?:n?indent \d+|quote)|(?<=\{\{)-|-(?=\}\})|["']/g, '')
    .replace(/\btemplate\b/g, 'include')
    .replace(/\$(?=\.)/g, '')
    .replace(/\$(?!\w)/g, '.')
    .replace(/\s/g, '');

export const labelLines = (text) =>
  text
    .split('\n')
    .map(normalize)
    .filter((line) => line !== 'matchLabels:')
    .sort();

function selectorKind(owner, path) {
  if (path.endsWith('topologyKey')) return 'topologyKey';
  if (/nodeSelector|nodeAffinity/.test(path)) return 'node';
  if (/namespaceSelector/i.test(path)) return 'namespace';
  if (path.includes('topologySpread')) return 'spread';
  if (/pod(?:Anti)?Affinity/.test(path)) return 'affinity';
  if (owner === 'NetworkPolicy') return /ingress|egress/.test(path) ? 'policy peer' : 'policy';
  return path.startsWith('spec.selector') ? OWNERS[owner] : undefined;
}

/** The lines of the map below the line `at`. A call counts by the indentation that it prints. */
function mapBelow(lines, at) {
  const printedAt = (line) =>
    Number(/^ *\{\{.*indent (\d+)/.exec(line)?.[1] ?? (entry(line) ? column(line) : 0));
  const end = lines.findIndex((line, i) => i > at && printedAt(line) <= column(lines[at]));
  const body = lines.slice(at + 1, end < 0 ? undefined : end);
  const isLabel = (line) => !/match(?:Labels|Expressions):|toYaml|: *$/.test(line);
  return body.length > 0 && body.every(isLabel) ? body : undefined;
}

function* selectorsInDocument(lines) {
  const text = lines.join('\n');
  const owner = /^kind: *(\w+)/m.exec(text)?.[1];
  if (owner === undefined || WRAPPERS.test(owner)) return;
  const name = /^ +name: *(.*)/m.exec(text)?.[1];
  const namespace = /^ {2}namespace: *["']?([\w-]+)/m.exec(text)?.[1];
  let parents = [];
  for (const [at, line] of lines.entries()) {
    const { key, value } = entry(line) ?? {};
    if (key === undefined) continue;
    parents = [
      ...parents.filter(({ depth }) => depth < column(line)),
      { key, depth: column(line) },
    ];
    const path = parents.map((each) => each.key).join('.');
    const common = { at, owner, name, namespace, field: key, kind: selectorKind(owner, path) };
    if (common.kind === undefined) continue;
    const isMap = value === '' && /^(?:selector|matchLabels|nodeSelector)$/.test(key);
    const body = isMap && mapBelow(lines, at);
    if (body) yield { ...common, isMap, body };
    else if (/(?:topologyKey|matchExpressions\.key)$/.test(path) && /^[^{]+$/.test(value)) {
      yield { ...common, isMap, body: lines.slice(at, at + (key === 'key' ? 4 : 1)) };
    }
  }
}

function* labelledObjects(text) {
  for (const document of parseAllDocuments(text, { logLevel: 'silent' })) {
    const kind = document.get('kind');
    const role = kind === 'Service' || kind === 'Namespace' ? kind : 'Pod';
    const job = kind === 'CronJob' ? ['spec', 'jobTemplate'] : [];
    const template = kind === role ? [] : [...job, 'spec', 'template'];
    const labels = document.getIn([...template, 'metadata', 'labels'])?.toJSON?.();
    const [name, namespace] = ['name', 'namespace'].map((key) => document.getIn(['metadata', key]));
    if (labels) yield { role, labels, name, namespace };
  }
}

/** Copies of a selector count once. `lot` is its place in the draw. */
export function readFolder(root, seed) {
  const selectors = new Map();
  const objects = [];
  const files = readdirSync(root, { recursive: true, withFileTypes: true })
    .filter((each) => each.isFile() && /\.ya?ml$/.test(each.name))
    .map((each) => join(each.parentPath, each.name));
  for (const file of files.sort()) {
    const text = readFileSync(file, 'utf8').replaceAll('\r', '');
    const above = /^(.*)[\\/]templates[\\/]/.exec(file)?.[1];
    const chart = above && existsSync(join(above, 'Chart.yaml')) ? above : undefined;
    const isBuilt = [dirname(file), dirname(dirname(file))].some(
      (folder) => folder.length > root.length && existsSync(join(folder, 'kustomization.yaml')),
    );
    const manifestType = isBuilt ? 'kustomize' : 'plain';
    const type = chart ? 'chart' : manifestType;
    const documents = text.split(/^(?=---)/m);
    for (const [index, document] of documents.entries()) {
      const lines = document.split('\n');
      for (const found of selectorsInDocument(lines)) {
        const id = [basename(root), type, found.kind, found.name, found.body].join();
        const lot = createHash('sha1').update(`${seed}${id}`).digest().readUInt32BE();
        const before = documents.slice(0, index).join('');
        const after = documents.slice(index + 1).join('');
        const line = before.split('\n').length - 1 + found.at;
        const place = { root, file, line, type, chart, text, before, lines, after, objects };
        if (!selectors.has(id)) selectors.set(id, { ...found, ...place, lot });
      }
    }
    if (!chart && /^\s*labels:/m.test(text)) objects.push(...labelledObjects(text));
  }
  return [...selectors.values()];
}

/** Takes turns among the kinds of selector and of file, so that rare ones are drawn too. */
export function draw(selectors, count) {
  const shuffled = selectors.toSorted((a, b) => a.lot - b.lot);
  return [...groupBy(shuffled, ({ kind, type }) => `${kind} ${type}`).values()]
    .flatMap((group) => group.map((selector, turn) => ({ selector, turn })))
    .sort((a, b) => a.turn - b.turn || a.selector.lot - b.selector.lot)
    .slice(0, count)
    .map(({ selector }) => selector);
}

/** `document` has the cursor in place of `wanted`. Only questions without a `variant` are scored. */
export function* questionsFor({ lines, at, body, isMap, field, lot }) {
  function* ask(part, wanted, line, count, head, letters = normalize(wanted).slice(0, 2)) {
    const typed = (text) => lines.toSpliced(line, count, head + text).join('\n');
    yield { part, variant: '', wanted, document: typed(CURSOR) };
    if (/^[\w./-]+$/.test(letters)) {
      yield { part, variant: 'two letters', wanted, document: typed(letters + CURSOR) };
    }
    if (part === 'value' && isMap) {
      yield { part, variant: 'in quotes', wanted, document: typed(`"${CURSOR}"`) };
    }
  }
  if (!isMap) {
    yield* ask('key', entry(body[0]).value, at, 1, body[0].replace(/:.*/, ': '));
    const [, head, value] = /^( *- )(.+)/.exec(body[3] ?? '') ?? [];
    if (head && entry(body[2])?.key === 'values') yield* ask('value', value, at + 3, 1, head);
    return;
  }
  const whole = body.join('\n');
  const labels = body.flatMap((line, i) => (entry(line) ? { ...entry(line), i } : []));
  const indent = ' '.repeat(labels[0] ? column(body[labels[0].i]) : column(lines[at]) + 2);
  yield* ask('whole', whole, at + 1, body.length, indent, labels[0]?.key.slice(0, 2) ?? '');
  if (field === 'matchLabels') {
    const rest = lines.toSpliced(at, body.length + 1, ' '.repeat(column(lines[at])) + CURSOR);
    yield { part: 'whole', variant: 'no matchLabels', wanted: whole, document: rest.join('\n') };
  }
  if (labels.length === 0) return;
  const { key, value, i } = labels[lot % labels.length];
  yield* ask('key', key, at + 1 + i, 1, indent);
  yield* ask('value', value, at + 1 + i, 1, `${indent}${key}: `);
}

/** The names of the objects that these labels select. Empty in a chart, where only the text counts. */
function selectedBy(text, { objects, chart, kind, owner, namespace }) {
  if (chart || kind === 'node') return '';
  const labels = labelLines(text).map((line) => line.split(':'));
  const namespacedRole = owner === 'ServiceMonitor' ? 'Service' : 'Pod';
  const role = kind === 'namespace' ? 'Namespace' : namespacedRole;
  const looksFurther = !namespace || kind === 'monitor' || kind === 'policy peer';
  const names = objects
    .filter((each) => each.role === role)
    .filter((each) => looksFurther || (each.namespace ?? namespace) === namespace)
    .filter((each) => labels.every(([key, value]) => String(each.labels[key]) === value))
    .map(({ name }) => String(name));
  return [...new Set(names)].sort((a, b) => a.localeCompare(b)).join();
}

/**
 * A whole selector is also right if it selects the same objects as the author's. That of a workload
 * cannot change, so it must have no label that the author left out.
 */
export function isRight(text, { part, wanted }, selector) {
  if (part === 'value') return normalize(text) === normalize(wanted);
  if (part === 'key') {
    return labelLines(text).some((line) => line.split(':')[0] === normalize(wanted));
  }
  if (labelLines(text).join() === labelLines(wanted).join()) return true;
  const isExtra = (line) => !labelLines(wanted).includes(line);
  if (selector.kind === 'workload' && labelLines(text).some(isExtra)) return false;
  const meant = selectedBy(wanted, selector);
  return meant !== '' && selectedBy(text, selector) === meant;
}
