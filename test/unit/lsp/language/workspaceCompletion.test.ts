/** Completion of selectors from the objects of the file and the workspace. */
import { basename, dirname, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import { TextDocument } from 'vscode-languageserver-textdocument';
import type { TextEdit } from 'vscode-languageserver/node';
import { ManifestFile } from '#selectors/language/manifest/manifestFile';
import type { StoredLabels } from '#selectors/language/stored/storedLabels';
import { AnalysisCache } from '#lsp/language/analysisCache';
import { complete } from '#lsp/language/completion';
import { WorkspaceObjects } from '#lsp/language/workspaceObjects';
import { indexOf } from '../../selectors/language/stored/support';
import { documentOf, inProcessWorker, nothingStored, storedIn } from './support';

interface Setting {
  readonly files?: Record<string, string>;
  readonly stored?: StoredLabels;
  readonly uri?: string;
  readonly readWorkspace?: () => Promise<void>;
}

/** Completes at `|` in `app/open.yaml`. */
async function completeAt(marked: string, { files = {}, uri, ...rest }: Setting = {}) {
  const objects = new WorkspaceObjects();
  for (const [name, text] of Object.entries(files)) {
    const path = resolve('/shop', name);
    const file = new ManifestFile(text, { fileName: basename(path), folder: dirname(path) });
    objects.setSaved(path, file.analyze().summary);
  }
  const { worker, readWorkspace } = inProcessWorker();
  const analyses = new AnalysisCache(worker, objects);
  const parts = { worker, analyses, readWorkspace, stored: nothingStored, ...rest };
  const own = uri ?? pathToFileURL(resolve('/shop/app/open.yaml')).href;
  const document = documentOf(marked.replace('|', ''), own);
  const { items, isIncomplete } = await complete(
    { ...parts, schemaCompletes: () => false },
    document,
    document.positionAt(marked.indexOf('|')),
    new AbortController().signal,
  );
  expect(items.map(({ sortText }) => sortText)).toEqual(items.map((it) => it.sortText).sort());
  return {
    isIncomplete,
    commands: items.map(({ command }) => command?.command),
    labels: items.map(({ label }) => label),
    shown: items.map(({ label, labelDetails }) => `${label} (${labelDetails?.description ?? ''})`),
    results: items.map(({ textEdit }) => TextDocument.applyEdits(document, [textEdit as TextEdit])),
  };
}

const workload = (name: string, labels: string, selector = labels, namespace = ''): string =>
  `apiVersion: apps/v1
kind: Deployment
metadata: {name: ${name}${namespace && `, namespace: ${namespace}`}}
spec:
  selector: {matchLabels: {${selector}}}
  template:
    metadata: {labels: {${labels}}}
    spec: {containers: [{name: a}]}
`;

const head = (apiVersion: string, kind: string, metadata = 'name: front'): string =>
  `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {${metadata}}\nspec:\n`;
const service = (selector: string, metadata?: string): string =>
  `${head('v1', 'Service', metadata)}  selector:${selector}\n  ports: []\n`;
const budget = (selector: string, metadata?: string): string =>
  `${head('policy/v1', 'PodDisruptionBudget', metadata)}  selector:${selector}\n  maxUnavailable: 1\n`;

const SHOP = workload('shop', "app: shop, shard: '1', team: red", "app: shop, shard: '1'");
const DB = workload('db', 'app: db, engine: pg');
const shopBeside = { files: { 'app/shop.yaml': SHOP } };

describe('order and sources', () => {
  it('offers this file, then the workspace, then the cluster, and each label once', async () => {
    const stored = storedIn(indexOf([{ labels: { app: 'db' } }, { labels: { app: 'live' } }]));
    const files = { 'far/cart.yaml': workload('cart', 'app: cart'), 'app/db.yaml': DB };
    const { shown } = await completeAt(`${SHOP}---\n${service('\n    app: |')}`, { files, stored });
    expect(shown).toEqual([
      'shop (Deployment shop, this file)',
      'db (Deployment db, db.yaml; 1 of 2 Pods, from the cluster)',
      'cart (Deployment cart, far/cart.yaml)',
      'live (1 of 2 Pods, from the cluster)',
    ]);
  });

  it('goes on to the values after a key', async () => {
    const key = await completeAt(service('\n    te|'), shopBeside);
    expect(key.commands[key.labels.indexOf('team')]).toBe('editor.action.triggerSuggest');
    const value = await completeAt(service('\n    team: |'), shopBeside);
    expect(value.commands).toEqual([undefined]);
  });

  it('prefers the workload that fits the other labels, or the name', async () => {
    const files = { 'app/shop.yaml': SHOP, 'far/db.yaml': DB };
    const first = async (text: string) => (await completeAt(text, { files })).labels[0];
    expect(await first(service(' {app: |}'))).toBe('shop');
    expect(await first(service(' {app: |, engine: pg}'))).toBe('db');
    expect(await first(service(' {app: |}', 'name: db-svc'))).toBe('db');
    expect(await first(budget(' {matchLabels: {app: |}}', 'name: db-pdb'))).toBe('db');
  });

  it('offers the workspace in an untitled document', async () => {
    const text = `${DB}---\n${service(' {app: |}')}`;
    const { shown } = await completeAt(text, { ...shopBeside, uri: 'untitled:Untitled-1' });
    expect(shown).toEqual([
      'db (Deployment db, this file)',
      'shop (Deployment shop, app/shop.yaml)',
    ]);
  });

  it('answers from this file while the workspace is still read, and is asked again', async () => {
    const readWorkspace = () => new Promise<void>(() => undefined);
    const found = await completeAt(`${DB}---\n${service(' {app: |}')}`, { readWorkspace });
    expect(found).toMatchObject({ labels: ['db'], isIncomplete: true });
  });
});

describe('in a query', () => {
  const uriOf = (name: string): string => pathToFileURL(resolve('/shop', name)).href;
  const inQuery = { ...shopBeside, uri: uriOf('a.etcdlist') };

  it.each([
    ['a.etcdlist', 'kubectl get po -l app=s|', 'kubectl get po -l app=shop'],
    ['a.etcdlist', 'list pods -l app=shop,te|', 'list pods -l app=shop,team'],
    [
      'a.etcdlist',
      'GET /api/v1/pods?labelSelector=app%3D|',
      'GET /api/v1/pods?labelSelector=app%3Dshop',
    ],
    [
      'a.etcdlist.yaml',
      'resource: pods\nlabelSelector: app=|',
      'resource: pods\nlabelSelector: app=shop',
    ],
    ['ci.yaml', 'run: kubectl get pods -l app=s|', 'run: kubectl get pods -l app=shop'],
  ])('offers the workspace without a connection: %s %j', async (name, text, wanted) => {
    expect((await completeAt(text, { ...shopBeside, uri: uriOf(name) })).results).toEqual([wanted]);
  });

  it('offers the cluster, then the workspace, and each label once', async () => {
    const stored = storedIn(indexOf([{ labels: { app: 'live' } }, { labels: { app: 'shop' } }]));
    const files = { 'app/shop.yaml': SHOP, 'app/db.yaml': DB };
    expect((await completeAt('list pods -l app=|', { ...inQuery, files, stored })).shown).toEqual([
      'live (1 of 2 Pods, from the cluster)',
      'shop (Deployment shop, app/shop.yaml; 1 of 2 Pods, from the cluster)',
      'db (Deployment db, app/db.yaml)',
    ]);
  });

  it('offers matches at the start first, whatever their source', async () => {
    const stored = storedIn(indexOf([{ labels: { app: 'nginx' } }, { labels: { app: 'mongo' } }]));
    const files = {
      'a.yaml': workload('a', 'app: billing'),
      'b.yaml': workload('b', 'app: ngrok'),
    };
    const { labels } = await completeAt('list pods -l app=ng|', { ...inQuery, files, stored });
    expect(labels).toEqual(['nginx', 'ngrok', 'mongo', 'billing']);
  });

  it('keeps to the resource, and to a namespace that is named', async () => {
    const files = { 'a.yaml': workload('a', 'app: a', undefined, 'prod') };
    const values = async (text: string) => (await completeAt(text, { ...inQuery, files })).labels;
    expect(await values('kubectl get pods -l app=|')).toEqual(['a']);
    expect(await values('kubectl get pods -n prod -l app=|')).toEqual(['a']);
    expect(await values('kubectl get pods -n dev -l app=|')).toEqual([]);
    expect(await values('kubectl get services -A -l app=|')).toEqual([]);
  });

  it('also offers the labels of one release', async () => {
    const files = { 'a.yaml': workload('a', 'app.kubernetes.io/version: 1.2.0') };
    const { labels } = await completeAt('list pods -l app|', { ...inQuery, files });
    expect(labels).toEqual(['app.kubernetes.io/version']);
  });
});

describe('keys and values', () => {
  it.each([
    [service('\n    app: shop\n    |'), ['shard', 'team']],
    [service('\n    te|\n    app: shop'), ['team']],
    [service('\n    app: shop\n    "te|"'), ['team']],
    [service(' {app: shop, sh|'), ['shard']],
    [service('\n    app: "s|"'), ['shop']],
    [service('\n    other: |'), []],
    [budget('\n    matchLabels:\n      team: |'), ['red']],
    [budget('\n    matchExpressions:\n    - key: |'), ['app', 'shard', 'team']],
    [budget('\n    matchExpressions:\n    - {key: app, values: [|]}'), ['shop']],
    [budget('\n    matchExpressions:\n    - {key: app, values: [shop, |]}'), []],
  ])('in %j', async (text, wanted) => {
    expect((await completeAt(text, shopBeside)).labels).toEqual(wanted);
    expect((await completeAt(`${SHOP}---\n${text}`)).labels).toEqual(wanted);
  });

  it.each([
    ['shard: |', "shard: '1'"],
    ['shard: "|"', 'shard: "1"'],
    ['app: shop\n    te|', 'app: shop\n    team: '],
  ])('completes %j as valid YAML', async (typed, wanted) => {
    const { results } = await completeAt(service(`\n    ${typed}`), shopBeside);
    expect(results).toEqual([service(`\n    ${wanted}`)]);
  });

  it('leaves out the labels that change with each release', async () => {
    const changing = 'helm.sh/chart: web-1.2.0, app.kubernetes.io/version: 1.2.0';
    const labels = `app: web, version: v1, pod-template-hash: abc, ${changing}`;
    const stored = storedIn(indexOf([{ labels: { chart: 'web-1.1.0', zone: '1.1' } }]));
    const found = await completeAt(`${workload('web', labels)}---\n${service(' {|}')}`, { stored });
    expect(found.labels).toEqual(['app: web, version: v1', 'app', 'version', 'zone']);
  });

  it('offers nothing where labels are defined', async () => {
    const text = 'apiVersion: v1\nkind: Pod\nmetadata:\n  labels:\n    app: s|\n';
    expect((await completeAt(text, shopBeside)).labels).toEqual([]);
  });
});

describe('what a selector can select', () => {
  const values = async (text: string, files: Record<string, string>) =>
    (await completeAt(text, { files })).labels;
  const inNamespace = (name: string): string => workload(name, `app: ${name}`, undefined, name);

  it('is of its kind', async () => {
    const files = {
      'app/shop.yaml': SHOP,
      'app/service.yaml': head('v1', 'Service', 'name: a, labels: {app: service}'),
      'app/namespace.yaml': head('v1', 'Namespace', 'name: prod, labels: {app: namespace}'),
    };
    const monitor = `${head('monitoring.coreos.com/v1', 'ServiceMonitor')}  selector: {matchLabels: {app: |}}\n`;
    const peer = (labels: string): string =>
      `${head('networking.k8s.io/v1', 'NetworkPolicy')}  ingress: [{from: [{namespaceSelector: {matchLabels: {${labels}}}}]}]\n`;
    expect(await values(service(' {app: |}'), files)).toEqual(['shop']);
    expect(await values(monitor, files)).toEqual(['service']);
    expect(await values(peer('app: |'), files)).toEqual(['namespace']);
    expect((await values(peer('|'), files))[1]).toBe('kubernetes.io/metadata.name: prod');
    expect(await values(`${head('v1', 'Pod')}  nodeSelector: {app: |}\n`, files)).toEqual([]);
  });

  it('is in its namespace, or in one that is not known yet', async () => {
    const files = { 'a.yaml': inNamespace('prod'), 'b.yaml': inNamespace('dev'), 'c.yaml': DB };
    expect(await values(service(' {app: |}', 'namespace: dev'), files)).toEqual(['dev', 'db']);
    const inDev = budget(' {matchLabels: {app: |}}', 'namespace: dev');
    expect(await values(inDev, files)).toEqual(['dev', 'db']);
    expect(await values(service(' {app: |}'), files)).toEqual(['prod', 'dev', 'db']);
    const peer = `${head('networking.k8s.io/v1', 'NetworkPolicy', 'namespace: dev')}  ingress: [{from: [{namespaceSelector: {}, podSelector: {matchLabels: {app: |}}}]}]\n`;
    expect(await values(peer, files)).toEqual(['prod', 'dev', 'db']);
  });

  it('is in the namespace that a kustomization gives it', async () => {
    const files = {
      'app/kustomization.yaml': 'namespace: prod\nresources: [open.yaml, dev.yaml]',
      'app/dev.yaml': inNamespace('dev'),
      'other/kustomization.yaml': 'namespace: other\nresources: [db.yaml]',
      'other/db.yaml': DB,
    };
    expect(await values(service(' {app: |}'), files)).toEqual(['dev']);
  });

  it("is only its own template, for a workload's selector", async () => {
    const own = (lines: string): string =>
      workload('web', 'app: web, tier: front').replace(/ \{matchLabels.*/, lines);
    const { files } = shopBeside;
    expect(await values(own('\n    matchLabels:\n      t|\n      app: web'), files)).toEqual([
      'tier',
    ]);
    expect(await values(own('\n    matchLabels:\n      |'), files)).toEqual([
      'app: web, tier: front',
      'app',
      'tier',
    ]);
  });
});

describe('an empty selector', () => {
  it.each([
    [service('\n    |'), service("\n    app: shop\n    shard: '1'")],
    [service('\n      ap|'), service("\n      app: shop\n      shard: '1'")],
    [service(' {|}'), service(" {app: shop, shard: '1'}")],
    [
      budget('\n    matchLabels:\n      |'),
      budget("\n    matchLabels:\n      app: shop\n      shard: '1'"),
    ],
    [budget('\n    |'), budget("\n    matchLabels:\n      app: shop\n      shard: '1'")],
    [budget(' {|}'), budget(" {matchLabels: {app: shop, shard: '1'}}")],
  ])('gets all selector labels of a workload: %j', async (text, wanted) => {
    expect((await completeAt(text, shopBeside)).results).toContain(wanted);
    const crlf = (lines: string): string => lines.replaceAll('\n', '\r\n');
    expect((await completeAt(crlf(text), shopBeside)).results).toContain(crlf(wanted));
  });

  it('lists the whole selector of each workload before its keys', async () => {
    const found = await completeAt(`${DB}---\n${service('\n    |')}`, shopBeside);
    expect(found.labels).toEqual([
      'app: db, engine: pg',
      'app',
      'engine',
      "app: shop, shard: '1'",
      'shard',
      'team',
    ]);
  });

  it('gets no part of a selector whose rest a template writes', async () => {
    const files = { 'app/web.yaml': workload('web', 'app: web, release: "{{ .Release.Name }}"') };
    expect((await completeAt(service('\n    |'), { files })).labels).toEqual(['app']);
  });
});
