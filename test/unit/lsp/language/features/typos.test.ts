/** Where a typo in a selector is marked, and what the editor offers there. */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { chosenLevel, type Severities } from '#selectors/language/diagnostics';
import { describe, expect, it } from 'vitest';
import { TextDocument } from 'vscode-languageserver-textdocument';
import { CodeActionKind } from 'vscode-languageserver/node';
import { withoutIgnored } from '#selectors/language/ignoreComments';
import { ManifestFile } from '#selectors/language/manifest/manifestFile';
import { AnalysisCache } from '#lsp/language/documents/analysisCache';
import { codeActions } from '#lsp/language/features/codeActions';
import { documentDiagnostics } from '#lsp/language/documents/documentDiagnostics';
import { MatchCounts } from '#lsp/language/cluster/matchCounts';
import { WorkspaceObjects } from '#lsp/language/workspace/workspaceObjects';
import type { LabelIndex } from '#engine/labelIndex/labelIndex';
import { indexOf, times } from '../../../selectors/language/stored/support';
import { documentOf, inProcessWorker, storedIn } from '../support';

const head = (apiVersion: string, kind: string, name = 'checkout'): string =>
  `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {name: ${name}}\nspec:\n`;

const workload = (selector: string, podSpec = '', labels = 'app: checkout, tier: front'): string =>
  `${head('apps/v1', 'Deployment')}  selector:
    matchLabels:
      ${selector}
  template:
    metadata: {labels: {${labels}}}
    spec:
      containers: [{name: a}]
      ${podSpec}
`;

const WORKSPACE = `${workload('app: checkout')}---
apiVersion: v1
kind: Service
metadata: {name: checkout, labels: {app: checkout}}
---
apiVersion: v1
kind: Namespace
metadata: {name: payments, labels: {owner: payments}}
`;

const service = (labels: string): string => `${head('v1', 'Service')}  selector:\n    ${labels}\n`;
const selecting = (version: string, kind: string, selector: string, key = 'selector'): string =>
  `${head(version, kind)}  ${key}:\n    ${selector}\n`;
const budget = (selector: string): string =>
  selecting('policy/v1', 'PodDisruptionBudget', selector);
const policy = (selector: string): string =>
  selecting('networking.k8s.io/v1', 'NetworkPolicy', selector, 'podSelector');
const LABELS = 'matchLabels:\n      app: chekout';
const TERM = '{topologyKey: zone, labelSelector: {matchLabels: {app: chekout}}}';
const affinity = (kind: string): string =>
  `affinity: {${kind}: {requiredDuringSchedulingIgnoredDuringExecution: [${TERM}]}}`;

const stored = [
  ...times(6, { labels: { app: 'checkout', tier: 'front', owner: 'payments' } }),
  ...times(6, { labels: { app: 'nginx' } }),
];
const exact = indexOf(stored);
const sample = indexOf(stored, { total: 900 });

interface Given {
  readonly name?: string;
  readonly index?: LabelIndex | undefined;
  readonly workspace?: string;
  /** More saved files, by name. */
  readonly files?: Readonly<Record<string, string>>;
  readonly severities?: Severities;
  readonly isRead?: boolean;
}

async function open(text: string, given: Given = {}) {
  const { name = 'open.yaml', workspace = WORKSPACE, isRead = true } = given;
  const objects = new WorkspaceObjects();
  if (!isRead) objects.awaitSearch();
  const folder = resolve('/shop');
  for (const [fileName, saved] of Object.entries({ 'all.yaml': workspace, ...given.files })) {
    const { summary } = new ManifestFile(saved, { fileName, folder }).analyze();
    objects.setSaved(resolve(folder, fileName), summary);
  }
  const { worker } = inProcessWorker();
  const severities = (): Severities => given.severities ?? {};
  const analyses = new AnalysisCache(worker, objects);
  const parts = {
    worker,
    analyses,
    stored: storedIn(given.index),
    counts: new MatchCounts(),
    severities,
  };
  const document = documentOf(text, pathToFileURL(resolve('/shop', name)).href);
  const { diagnostics } = await documentDiagnostics(await analyses.get(document), parts);
  const shown = withoutIgnored(text, diagnostics).filter(
    ({ code }) => code !== 'assumed-namespace' && chosenLevel({ code }, severities()) !== 'off',
  );
  /** The text after each quick fix in the middle of `word`, by title. */
  const fixesAt = async (word: string): Promise<[title: string, fixed: string][]> => {
    const at = document.positionAt(text.lastIndexOf(word) + 1);
    const context = { diagnostics: [], only: [CodeActionKind.QuickFix] };
    const actions = await codeActions(parts, { document, range: { start: at, end: at }, context });
    return actions.map(({ title, edit }) => [
      title,
      TextDocument.applyEdits(document, edit?.changes?.[document.uri] ?? []),
    ]);
  };
  const marks = shown.map(({ code, span }) => [code, text.slice(span.start, span.end)]);
  return { marks, messages: shown.map(({ message }) => message), fixesAt };
}

const QUERY = { name: 'a.etcdlist' };
const MISSPELLED = 'probably-misspelled';

describe.each([
  ['without a connection', undefined],
  ['when every stored object is known', exact],
  ['with a sample', sample],
])('a typo %s', (_, index) => {
  it.each<[string, string, string, string?, string?, string?]>([
    ['a Service', service('app: chekout'), 'selects-no-pod'],
    ['a key', service('app: checkout\n    teir: front'), 'selects-no-pod', 'teir', 'tier'],
    ['a budget', budget(LABELS), 'selects-no-pod'],
    [
      'a list of values',
      budget('matchExpressions:\n    - key: app\n      operator: In\n      values: [db, chekout]'),
      'selects-no-pod',
    ],
    [
      'Exists',
      budget('matchExpressions: [{key: teir, operator: Exists}]'),
      'selects-no-pod',
      'teir',
      'tier',
    ],
    ['a policy', policy(LABELS), 'selects-no-pod'],
    [
      'a peer',
      `${policy('matchLabels: {app: checkout}')}  ingress: [{from: [{namespaceSelector: {matchLabels: {owner: paymnets}}}]}]\n`,
      'selects-no-namespace',
      'paymnets',
      'payments',
    ],
    [
      'a ServiceMonitor',
      selecting('monitoring.coreos.com/v1', 'ServiceMonitor', LABELS),
      'selects-no-service',
    ],
    ['a workload', workload('app: chekout'), 'template-labels'],
    ['anti-affinity', workload('app: checkout', affinity('podAntiAffinity')), 'selects-no-pod'],
    ['affinity', workload('app: checkout', affinity('podAffinity')), MISSPELLED],
    [
      'a spread constraint',
      workload('app: checkout', `topologySpreadConstraints: [${TERM}]`),
      'selects-no-pod',
    ],
    ['a command in a script', 'script: kubectl get pods -l app=chekout\n', MISSPELLED],
    ...[
      'kubectl get po -A -l tier=front,app=chekout\n',
      'list pods -l app==chekout\n',
      "list pods -l 'app in (db, chekout)'\n",
      'GET /api/v1/pods?labelSelector=app%3Dchekout\n',
    ].map((text): [string, string, string, string, string, string] => [
      text.trim(),
      text,
      MISSPELLED,
      'chekout',
      'checkout',
      QUERY.name,
    ]),
    ['a key of a query', 'list pods -l teir\n', MISSPELLED, 'teir', 'tier', QUERY.name],
    [
      'a YAML query',
      'resource: pods\nlabelSelector: app=chekout\n',
      MISSPELLED,
      'chekout',
      'checkout',
      'a.etcdlist.yaml',
    ],
  ])('has one mark, at most one fix and one way to ignore it, in %s', async (...row) => {
    const [, text, code, typo = 'chekout', meant = 'checkout', name = 'open.yaml'] = row;
    const { marks, fixesAt } = await open(text, { name, index });
    expect(marks).toEqual([[code, typo]]);
    const fixes = await fixesAt(typo);
    const starting = (title: string) => fixes.filter(([each]) => each.startsWith(title));
    // A workload's own selector gets no fix.
    const respelled = code === 'template-labels' ? [] : [text.replace(typo, meant)];
    expect(starting('Did you mean').map(([, fixed]) => fixed)).toEqual(respelled);
    expect(starting('Ignore').map(([title]) => title)).toEqual([`Ignore the check "${code}" here`]);
    const ignored = starting('Ignore')[0]?.[1] ?? '';
    expect((await open(ignored, { name, index })).marks).toEqual([]);
  });
});

describe('an etcd-list-ignore comment', () => {
  const above = (text: string, line: string, codes: string): string =>
    text.replace(new RegExp(`^ *${line}`, 'm'), `# etcd-list-ignore ${codes}\n$&`);
  const EXPRESSION =
    'matchExpressions:\n      - key: app\n        operator: In\n        values: [chekout]';

  it.each([
    above(service('app: chekout'), 'selector:', 'selects-no-pod'),
    above(service('app: chekout'), 'selector:', 'selects-no-pod selects-nothing'),
    above(service('app: chekout'), 'app:', 'selects-no-pod'),
    above(service('app: ngnix').replace('checkout', 'x'), 'selector:', 'selects-nothing'),
    above(workload('').replace(/matchLabels:\s*\n/, `${EXPRESSION}\n`), '- key', 'template-labels'),
  ])('works above the selector and above the typo: %s', async (text) => {
    expect((await open(text, { index: exact })).marks).toEqual([]);
  });

  it('for selects-nothing also silences a typo in a query', async () => {
    const text = '# etcd-list-ignore selects-nothing\nlist pods -l app=ngnix\n';
    expect((await open(text, { ...QUERY, index: exact })).marks).toEqual([]);
  });
});

describe('the sources of labels', () => {
  const query = async (selector: string, given: Given) =>
    (await open(`list pods -l ${selector}\n`, { ...QUERY, ...given })).messages;

  it('are named in the message', async () => {
    expect(await query('app=chekout', {})).toEqual([
      'No Pod in the workspace matches app=chekout. Did you mean checkout?',
    ]);
    expect(await query('app=ngnix', { index: sample })).toEqual([
      'No Pod in a sample of 12 in web has app=ngnix. Did you mean nginx?',
    ]);
  });

  it('find no typo in a label that the other source has', async () => {
    const workspace = workload('app: nginxx', '', 'app: nginxx');
    expect(await query('app=nginx', { workspace, index: sample })).toEqual([]);
    expect(await query('app=nginxx', { workspace, index: sample })).toEqual([]);
    expect((await open(workspace, { index: exact })).marks).toEqual([
      ['selects-nothing', 'selector'],
    ]);
  });

  it.each(['app=postgres', 'app=checkout-2', 'app!=chekout'])(
    'find no typo in %s',
    async (selector) => {
      expect(await query(selector, {})).toEqual([]);
    },
  );

  it('find no typo in the workspace until all of it is read', async () => {
    expect(await query('app=chekout', { isRead: false })).toEqual([]);
  });
});

describe('a label that resembles one in the workspace', () => {
  const NAME = 'app.kubernetes.io/name: checkout';
  const named = workload(NAME, '', NAME);
  const inShop = named.replace('name: checkout}', 'name: checkout, namespace: shop}');
  const templated = (labels: string): string =>
    workload('app: checkout').replace(
      /metadata: \{labels.*/,
      `metadata:\n      labels:\n        ${labels}\n        {{- include "labels" . | nindent 8 }}`,
    );
  const patch = workload('app: checkout', '', 'app: checkout');
  const overlay = {
    'kustomization.yaml': 'resources: [all.yaml]\npatches: [{path: open.yaml}]\n',
  };

  it.each<[string, string, Given]>([
    ['its namespace', '-n shop -l app=checkout', { workspace: inShop }],
    ['no namespace', '-l app=checkout', { workspace: inShop }],
    ['all namespaces', '-A -l app.kubernetes.io/name=chekout', { workspace: inShop }],
    ['a label that nobody has', '-l app=chekout,env=prod', {}],
    ['templated labels', '-l app=chekout', { workspace: templated('app: checkout') }],
  ])('is a typo in a query with %s', async (_, flags, given) => {
    const { marks } = await open(`kubectl get pods ${flags}\n`, { ...QUERY, ...given });
    expect(marks.map(([code]) => code)).toEqual([MISSPELLED]);
  });

  it.each<[string, string, Given]>([
    ['it is for another namespace', '-n lab -l app=checkout', { workspace: inShop }],
    ['it is for other Pods', '-l app=router,app.kubernetes.io/tier=front', {}],
    ['a template may add it', '-l app=checkout', { workspace: templated(NAME) }],
    [
      'a patch adds it',
      '-l app=checkout',
      { workspace: named, files: { ...overlay, 'open.yaml': patch } },
    ],
  ])('is no typo in a query if %s', async (_, flags, given) => {
    expect((await open(`kubectl get pods ${flags}\n`, { ...QUERY, ...given })).marks).toEqual([]);
  });

  it.each<[string, string, Given]>([
    ['a template', templated('tier: front'), {}],
    ['a patch', patch, { files: overlay }],
  ])("is no typo in a workload's own selector in %s", async (_, text, given) => {
    expect((await open(text, { workspace: named, ...given })).marks).toEqual([]);
  });
});

describe('the settings', () => {
  it("show the cluster's diagnostic if that of the workspace is off", async () => {
    const severities = { 'selects-no-pod': 'off' } as const;
    const { marks } = await open(service('app: chekout'), { index: exact, severities });
    expect(marks).toEqual([[MISSPELLED, 'chekout']]);
  });

  it('turn typos off with selects-nothing', () => {
    expect(chosenLevel({ code: MISSPELLED }, { 'selects-nothing': 'off' })).toBe('off');
  });
});

it.each([
  ['every stored object', exact],
  ['a sample', sample],
])('marks a typo of the workspace beside a typo of the cluster, with %s', async (_, index) => {
  const workspace = workload('team: finance', '', 'team: finance');
  const { marks } = await open('list pods -l team=finacne,app=ngnix', {
    ...QUERY,
    workspace,
    index,
  });
  expect(marks).toEqual([
    [MISSPELLED, 'finacne'],
    [MISSPELLED, 'ngnix'],
  ]);
});
