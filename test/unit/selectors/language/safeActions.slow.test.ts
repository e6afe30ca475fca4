/**
 * Runs every code action of the editor and every fix of `lint`. None may change a valid label, what a valid
 * selector selects, or an accepted selector that cannot change. Only "Did you mean" may respell a selector.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { type Position, TextDocument } from 'vscode-languageserver-textdocument';
import { parseAllDocuments, stringify } from 'yaml';
import { checkFile } from '#selectors/checks/checkFile';
import type { PlacedDiagnostic } from '#cli/lint/report';
import { applyEdits } from '#common/sourceText/mappedText';
import { labelKeyErrors, labelValueErrors } from '#engine/kube/selectors/index';
import { type Diagnostic, isError } from '#selectors/language/diagnostics';
import type { DocumentAnalysis } from '#selectors/language/documentAnalysis';
import { openDocument } from '#selectors/language/openDocument';
import { canonicalRequirement } from '#selectors/language/selectors/contradictions';
import { AnalysisCache } from '#lsp/language/documents/analysisCache';
import { codeActions } from '#lsp/language/features/codeActions';
import { MatchCounts } from '#lsp/language/cluster/matchCounts';
import { WorkspaceObjects } from '#lsp/language/workspace/workspaceObjects';
import { type Files } from '#test/lint/overlayTrees';
import { clusterFlags, examples, STORED } from '#test/lint/ruleExamples';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';
import { bySize } from '#test/testSize';
import { randomBuild } from '../../../cluster/randomBuilds';
import { inProcessWorker, storedIn } from '../../lsp/language/support';
import { indexOf } from './stored/support';

interface Action {
  readonly title: string;
  readonly isPreferred: boolean;
  /** The text that it leaves. */
  readonly after: string;
}

const analyze = (name: string, text: string): DocumentAnalysis =>
  openDocument({ uri: name, languageId: '', text })!.analyze();

/** Those of the language server, on a cluster that spells each of the selectors' words a little differently. */
async function editorActions(name: string, text: string): Promise<Action[]> {
  const requirements = analyze(name, text).selectors.flatMap((each) => each.requirements);
  const pods = requirements.map(({ key, values: [value = ''] }, i) => ({
    labels: i % 2 === 0 ? { [key]: `${value}s` } : { [`${key}s`]: value },
  }));
  const { worker } = inProcessWorker();
  const parts = {
    worker,
    stored: storedIn(indexOf(pods)),
    analyses: new AnalysisCache(worker),
    severities: () => ({}),
    counts: new MatchCounts(),
  };
  const document = TextDocument.create(`file:///a/${name}`, '', 1, text);
  const actions: Action[] = [];
  for (const { start, end } of [
    { start: 0, end: text.length },
    ...requirements.map((it) => it.span),
  ]) {
    const range = { start: document.positionAt(start), end: document.positionAt(end) };
    const offered = await codeActions(parts, { document, range, context: { diagnostics: [] } });
    for (const { title, edit, isPreferred = false } of offered) {
      const after = TextDocument.applyEdits(document, edit?.changes?.[document.uri] ?? []);
      actions.push({ title, isPreferred, after });
    }
  }
  return actions;
}

/** The fixes of the checks that know the other files. */
async function workspaceActions(root: string, files: Files, name: string): Promise<Action[]> {
  const objects = new WorkspaceObjects();
  const analyzeFile = (at: string): DocumentAnalysis => analyze(join(root, at), files[at]!);
  for (const at of Object.keys(files)) objects.setSaved(join(root, at), analyzeFile(at).summary);
  const known = objects.knownAt({ index: objects.index, path: join(root, name) });
  const { diagnostics } = await checkFile(analyzeFile(name), known);
  return diagnostics
    .flatMap(({ fixes }) => fixes)
    .map(({ edits, ...fix }) => ({ ...fix, after: applyEdits(files[name]!, edits) }));
}

type Field = readonly [path: string, value: unknown];

/** Each value at any depth, with a path such as `Deployment.spec.selector`. */
function fieldsOf(text: string): Field[] {
  const below = (path: string, value: unknown): Field[] => {
    if (typeof value !== 'object' || value === null || path.length > 300) return [[path, value]];
    const isObject = 'kind' in value && 'apiVersion' in value;
    const at = isObject ? String(value.kind) : path;
    const inner = Object.entries(value).flatMap(([key, each]) => below(`${at}.${key}`, each));
    return [[at, value], ...inner];
  };
  const documents = parseAllDocuments(text, {
    version: '1.1',
    uniqueKeys: false,
    logLevel: 'silent',
  });
  return documents.flatMap((each) => {
    try {
      return each.errors.length > 0 ? [] : below('', each.toJS());
    } catch {
      // An alias has no anchor, so the server gets nothing.
      return [];
    }
  });
}

const valuesAt = (fields: readonly Field[], path: RegExp): unknown[] =>
  fields.flatMap(([at, value]) => (path.test(at) ? [value] : []));

/** Istio's `workloadSelector.labels` is a selector. */
const LABELS = /(?<!Selector)\.(?:labels|commonLabels|pairs)$/;
const OWN_SELECTOR =
  /^(?:Deployment|ReplicaSet|DaemonSet|StatefulSet|Job|Rollout|CloneSet)\.spec\.selector$/;
const IMMUTABLE =
  /^(?:Pod|Job|PersistentVolume(?:Claim)?)\.spec$|^StatefulSet\.spec\.volumeClaimTemplates$|^CSIStorageCapacity\.nodeTopology$/;

const validLabels = (fields: readonly Field[]): string[] =>
  valuesAt(fields, LABELS)
    .flatMap((labels) => Object.entries(labels ?? {}))
    .flatMap(([key, value]) =>
      typeof value === 'string' && labelKeyErrors(key).length + labelValueErrors(value).length === 0
        ? [`${key}=${value}`]
        : [],
    );

/** What each valid selector asks for. */
const selections = ({ selectors }: DocumentAnalysis): string[] =>
  selectors
    .filter(({ isComplete }) => isComplete)
    .map((each) => [...new Set(each.requirements.map(canonicalRequirement))].sort().join());

/** The items of `before` that `after` has less often. */
function lost(before: readonly string[], after: readonly string[]): string[] {
  const rest = [...after];
  return before.filter(
    (each) => !rest.includes(each) || rest.splice(rest.indexOf(each), 1).length === 0,
  );
}

/** Text that the server refuses or ignores. A template that misses its selector is valid text. */
const faults = ({ diagnostics }: DocumentAnalysis): Diagnostic[] =>
  diagnostics.filter(
    (each) =>
      each.code !== 'template-labels' &&
      (isError(each) || ['probably-invalid', 'contradiction'].includes(each.code)),
  );

function expectSafe(name: string, text: string, actions: readonly Action[]): void {
  const [was, before] = [analyze(name, text), fieldsOf(text)];
  const repairs = faults(was).flatMap(({ fixes }) => fixes);
  const repaired = repairs.map(({ edits }) => applyEdits(text, edits));
  for (const { title, isPreferred, after } of actions) {
    const about = `${title}\n${text}\nbecomes\n${after}`;
    const fields = fieldsOf(after);
    const isQuestion = title.startsWith('Did you mean ');
    expect.soft(lost(validLabels(before), validLabels(fields)), about).toEqual([]);
    if (isQuestion) expect(isPreferred, about).toBe(false);
    else expect.soft(lost(selections(was), selections(analyze(name, after))), about).toEqual([]);
    if (!isQuestion && repaired.includes(after)) continue;
    for (const path of [LABELS, OWN_SELECTOR, ...(isQuestion ? [] : [IMMUTABLE])]) {
      expect.soft(valuesAt(fields, path), about).toEqual(valuesAt(before, path));
    }
  }
}

const positionOf = ({ line, column }: PlacedDiagnostic['start']): Position => ({
  line: line - 1,
  character: column - 1,
});

/** Returns the titles of the actions that it ran. */
async function runActions({ [STORED]: stored, ...files }: Files): Promise<string[]> {
  const root = tempFolder(files);
  const titles: string[] = [];
  for (const [name, text] of Object.entries(files)) {
    const all = [
      ...(await editorActions(name, text)),
      ...(await workspaceActions(root, files, name)),
    ];
    const edits = all.filter(({ after }) => after !== text);
    expectSafe(name, text, [...new Map(edits.map((it) => [JSON.stringify(it), it])).values()]);
    titles.push(...all.map(({ title }) => title));
  }
  const flags = stored ? await clusterFlags(stored) : [];
  const { stdout } = await runCommand(['lint', '-ojson', '--severity=hint', ...flags, root]);
  const { findings } = JSON.parse(stdout) as { findings: PlacedDiagnostic[] };
  // `lint` prints only the titles. A fix that has not run yet must be one that respells the marked word.
  for (const { file, start, end, fixes } of findings) {
    for (const title of fixes.filter((each) => !titles.includes(each))) {
      const [, word] = /^Did you mean (\S+)\?$/.exec(title) ?? [];
      expect(word, title).toBeDefined();
      const name = Object.keys(files).find((each) => join(root, each) === resolve(file))!;
      const document = TextDocument.create(name, '', 1, files[name]!);
      const range = { start: positionOf(start), end: positionOf(end) };
      const after = TextDocument.applyEdits(document, [{ range, newText: word! }]);
      expectSafe(name, files[name]!, [{ title, isPreferred: false, after }]);
    }
  }
  return titles;
}

const key = fc.constantFrom('app', 'tier', 'app.kubernetes.io/name', 'app.kubernetes.io/nme');
const value = fc.constantFrom('bakery', 'bakrey', 'mailer');
const labels = fc.dictionary(key, value, { minKeys: 1, maxKeys: 2, noNullPrototype: true });
const expression = fc.record({ key, operator: fc.constant('In'), values: fc.tuple(value) });

/** Its expression comes twice. */
const selector = fc
  .tuple(labels, expression)
  .map(([matchLabels, once]) => ({ matchLabels, matchExpressions: [once, once] }));

const affinity = (labelSelector: object): object => ({
  podAffinity: {
    requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: 'zone', labelSelector }],
  },
});

/** One object of each kind with the same selector, and Pods that often miss it. */
const randomObjects = fc.tuple(selector, labels).map(([selector, own]): Files => {
  const metadata = { name: 'oven', labels: own };
  const spec = { containers: [{ name: 'main', image: 'oven' }], affinity: affinity(selector) };
  const workload = { selector, template: { metadata, spec } };
  const matching = { ...workload, template: { metadata: { labels: selector.matchLabels }, spec } };
  const objects = [
    ['apps/v1', 'Deployment', workload],
    ['apps/v1', 'DaemonSet', matching],
    ['apps/v1', 'StatefulSet', { ...matching, volumeClaimTemplates: [{ spec: { selector } }] }],
    ['batch/v1', 'Job', { ...workload, manualSelector: true }],
    ['argoproj.io/v1alpha1', 'Rollout', { selector }],
    ['apps.kruise.io/v1alpha1', 'CloneSet', workload],
    ['v1', 'Pod', spec],
    ['v1', 'PersistentVolumeClaim', { selector }],
    ['policy/v1', 'PodDisruptionBudget', { selector }],
  ] as const;
  return Object.fromEntries(
    objects.map(([apiVersion, kind, spec]) => [
      `${kind}.yaml`,
      stringify({ apiVersion, kind, metadata, spec }, { aliasDuplicateObjects: false }),
    ]),
  );
});

const SAMPLES = join(import.meta.dirname, '../../../manifests');

const samples = readdirSync(SAMPLES)
  .filter((name) => name.endsWith('.yaml'))
  .map((name) => ({ [name]: readFileSync(join(SAMPLES, name), 'utf8') }));

const FLAT = 'apiVersion: apps/v1\nkind: Deployment\nspec: { selector: { app: oven } }\n';

const ALIASED = `apiVersion: apps/v1
kind: Deployment
spec:
  template:
    metadata: { labels: { app: oven } }
    spec:
      topologySpreadConstraints:
        - topologyKey: zone
          labelSelector: &own
            matchLabels: { app: oven }
  selector: *own
`;

it.each<[string, readonly Files[], readonly string[]]>([
  ['the example of each rule', examples.map(({ files }) => files), ['Add quotes']],
  [
    'the sample manifests',
    [...samples, { 'aliased.yaml': ALIASED }, { 'flat.yaml': FLAT }],
    ['Move to matchLabels'],
  ],
  [
    'random Kustomize trees',
    await fc.sample(randomBuild, { numRuns: bySize(6, 100) }),
    ['Convert to matchExpressions'],
  ],
  ['random objects', await fc.sample(randomObjects, { numRuns: bySize(4, 30) }), ['Remove']],
])(
  'offers no action that picks a side in %s',
  async (_, inputs, expected) => {
    const titles = new Set<string>();
    for (const files of inputs) for (const title of await runActions(files)) titles.add(title);
    expect([...titles]).toEqual(expect.arrayContaining([...expected]));
  },
  300_000,
);
