/** Completion of selectors from the objects of the file and the workspace. */
import { basename, dirname, normalize, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it, vi } from 'vitest';
import { TextDocument } from 'vscode-languageserver-textdocument';
import type { TextEdit } from 'vscode-languageserver/node';
import { ObjectIndex } from '#selectors/language/across/objectIndex';
import { offeredLabels } from '#selectors/language/across/offeredLabels';
import { ManifestFile } from '#selectors/language/manifest/manifestFile';
import type { StoredLabels } from '#selectors/language/stored/storedLabels';
import { AnalysisCache } from '#lsp/language/documents/analysisCache';
import { complete } from '#lsp/language/features/completion';
import { WorkspaceObjects } from '#lsp/language/workspace/workspaceObjects';
import { indexOf } from '../../../selectors/language/stored/support';
import { documentOf, inProcessWorker, nothingStored, storedIn } from '../support';

interface Setting {
  readonly files?: Record<string, string>;
  readonly stored?: StoredLabels;
  readonly uri?: string;
  /** For a text that has a `|` of its own. */
  readonly cursor?: string;
  readonly trigger?: string;
  readonly readWorkspace?: () => Promise<void>;
}

/** Completes at `|` in `app/open.yaml`. The lists omit the hidden row and the object's own name. */
async function completeAt(
  marked: string,
  { files = {}, uri, cursor = '|', trigger, ...rest }: Setting = {},
) {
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
  const document = documentOf(marked.replace(cursor, ''), own);
  const { items: all, isIncomplete } = await complete(
    { ...parts, schemaCompletes: () => false },
    document,
    document.positionAt(marked.indexOf(cursor)),
    new AbortController().signal,
    trigger,
  );
  expect(all.map(({ sortText }) => sortText)).toEqual(all.map((it) => it.sortText).sort());
  const items = all.filter(
    ({ label, detail }) => label !== 'as typed' && detail !== "this object's name",
  );
  return {
    isIncomplete,
    first: all[0],
    afterTab: TextDocument.applyEdits(document, all[0] ? [all[0].textEdit as TextEdit] : []),
    commands: items.map(({ command }) => command?.command),
    labels: items.map(({ label }) => label),
    filters: items.map(({ filterText }) => filterText),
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

  it("waits for the workspace in a workload's selector, which may select other Pods", async () => {
    const readWorkspace = vi.fn(() => Promise.resolve());
    await completeAt(workload('web', 'app: web', '|'), { readWorkspace });
    expect(readWorkspace).toHaveBeenCalledOnce();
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

  it.each([
    ['!te|', []],
    ['!|', []],
    ['!team,app=s|', []],
    ["'!te|'", ["'!team'"]],
    ['app=shop,!te|', ['app=shop,!team']],
    ['app!=s|', ['app!=shop']],
  ])('completes no selector that YAML reads as a tag: %s', async (selector, wanted) => {
    const files = {
      'app/shop.yaml': SHOP.replace('name: shop', '$&, labels: {app: shop, team: red}'),
    };
    const starts = {
      'a.etcdlist.yaml': 'resource: pods\nlabelSelector: ',
      'app/kustomization.yaml':
        'resources: [shop.yaml]\npatches:\n- target:\n    kind: Deployment\n    labelSelector: ',
    };
    for (const [name, start] of Object.entries(starts)) {
      const { results, first } = await completeAt(start + selector, { files, uri: uriOf(name) });
      expect(results).toEqual(wanted.map((it) => start + it));
      // Without a row of ours, the editor would offer the file's words.
      expect(first).toBeDefined();
    }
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

  it("offers the files' namespaces, unless the cluster has some", async () => {
    const files = {
      'a.yaml': workload('a', 'app: a', undefined, 'prod'),
      'b.yaml': workload('b', 'app: b', undefined, '$NAMESPACE'),
      'c.yaml': head('v1', 'Namespace', 'name: empty'),
      'moved/d.yaml': workload('d', 'app: d', undefined, 'replaced'),
      'moved/kustomization.yaml': 'namespace: stage\nresources: [d.yaml]\n',
    };
    for (const text of ['kubectl get pods -n |', 'GET /api/v1/namespaces/|/pods']) {
      const { labels } = await completeAt(text, { ...inQuery, files });
      expect(labels).toEqual(['empty', 'prod', 'stage']);
    }
    const stored = Object.assign(Object.create(nothingStored) as StoredLabels, {
      whenNamespaces: () => Promise.resolve(['live']),
    });
    const { labels } = await completeAt('list pods -n |', { ...inQuery, files, stored });
    expect(labels).toEqual(['live']);
  });

  it("offers the standard labels, unless the cluster's are known", async () => {
    const labels = async (text: string, stored = nothingStored) =>
      (await completeAt(`kubectl get ${text}`, { ...inQuery, stored })).labels;
    expect(await labels('nodes -l |')).toContain('kubernetes.io/os');
    expect(await labels('nodes -l kubernetes.io/os=|')).toEqual(['linux', 'windows']);
    expect(await labels('ns -l |')).toContain('kubernetes.io/metadata.name');
    const stored = storedIn(indexOf([{ labels: { pool: 'a' } }]));
    expect(await labels('nodes -l |', stored)).toEqual(['pool']);
  });

  it.each(['GET|', 'GET |'])('puts one space before the path in %j', async (text) => {
    expect((await completeAt(text, inQuery)).results).toContain('GET /api/v1/pods');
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
      'app: web',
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

const firstIn = async (text: string, files: Record<string, string> = {}) =>
  (await completeAt(text, { files })).labels[0];
const app = (name: string): string => workload(name, `app: ${name}`);
const named = (name: string, selector = '\n    |'): string => service(selector, `name: ${name}`);
const policy = (lines: string, name = 'shop'): string =>
  `${head('networking.k8s.io/v1', 'NetworkPolicy', `name: ${name}`)}  podSelector: {matchLabels: {app: shop}}\n  ingress: [{from: [{${lines}}]}]\n`;
const TWO = { 'app/shop.yaml': app('shop'), 'app/till.yaml': app('till') };

describe('the first item', () => {
  it.each([
    budget('\n    matchLabels:|'),
    service('\n    app:|'),
    service(' {"app":|}'),
    service('\n    app: !|'),
    service('\n    team: red\n    app:|'),
  ])('does not exist right after a colon or a tag: %j', async (text) => {
    expect((await completeAt(text, shopBeside)).labels).toEqual([]);
  });

  it('matches no typed colon', async () => {
    const { filters } = await completeAt(budget('\n    |', 'name: shop'), shopBeside);
    expect(filters).toEqual(['matchLabels shop 1', 'matchLabels']);
  });

  it.each<[string, string, Record<string, string>, string]>([
    ['a name inside the name', 'allow-till-in', TWO, 'app: till'],
    ['part of a word', 'tills', TWO, 'app'],
    ['two names', 'allow-gateway-to-till', { ...TWO, 'app/a.yaml': app('gateway') }, 'app'],
    ['a near and a far name', 'till-to-db', { ...TWO, 'far/db.yaml': app('db') }, 'app'],
    ['a name and a label', 'till-to-a', { ...TWO, 'app/a.yaml': workload('v1', 'app: a') }, 'app'],
    [
      'a name beside a longer one',
      'till-to-till-api',
      { ...TWO, 'app/a.yaml': app('till-api') },
      'app',
    ],
    [
      'a name and a label that all share',
      'mall-a',
      {
        'app/a.yaml': workload('a', 'app: mall, id: a'),
        'app/b.yaml': workload('b', 'app: mall, id: b'),
      },
      'app: mall, id: a',
    ],
    [
      'the longer of two names',
      'till-api-v2',
      { ...TWO, 'app/a.yaml': app('till-api') },
      'app: till-api',
    ],
    [
      'a name with its kind',
      'a-svc',
      { ...TWO, 'app/a.yaml': workload('a-deploy', 'id: x') },
      'id: x',
    ],
    ['a name in a label', 'a-svc', { ...TWO, 'app/a.yaml': workload('v1', 'app: a') }, 'app: a'],
    [
      'a name in a far label',
      'a-svc',
      { 'x/a.yaml': workload('v1', 'app: a'), 'y/b.yaml': DB },
      'app',
    ],
    [
      'a name in another label',
      'a-svc',
      { ...TWO, 'app/z.yaml': workload('v1', 'tier: a') },
      'app',
    ],
    ['a far name', 'db', { ...TWO, 'far/db.yaml': app('db') }, 'app: db'],
    [
      'a near name before a far one',
      'till-api',
      { ...TWO, 'far/a.yaml': app('till-api') },
      'app: till',
    ],
    [
      'namesakes that differ',
      'till',
      { ...TWO, 'app/z.yaml': workload('till', 'app: till, v: z') },
      'app',
    ],
    ['namesakes that agree', 'till', { ...TWO, 'app/z.yaml': app('till') }, 'app: till'],
    [
      'the only near workload',
      'a-x',
      { 'app/a.yaml': app('a-y'), 'far/b.yaml': app('b') },
      'app: a-y',
    ],
    ['the only workload', 'b-x', { 'far/b.yaml': app('b-y') }, 'app: b-y'],
    [
      'a workload beside an operator',
      'a-x',
      { 'app/a.yaml': app('a-y'), 'app/b.yaml': head('example.com/v1', 'Database') },
      'app',
    ],
    [
      'a budget of the same name',
      'x',
      { ...TWO, 'app/x.yaml': budget(' {matchLabels: {db: x}}', 'name: x') },
      'db: x',
    ],
    [
      'a budget of another name',
      'x',
      { ...TWO, 'app/y.yaml': budget(' {matchLabels: {db: y}}', 'name: y') },
      'app',
    ],
    [
      'a budget that misses',
      'till',
      { ...TWO, 'app/x.yaml': budget(' {matchLabels: {db: x}}', 'name: till') },
      'app: till',
    ],
  ])('in a Service, given %s', async (_evidence, name, files, wanted) => {
    expect(await firstIn(named(name), files)).toBe(wanted);
  });

  it('is a key if only the namespace rules out the other far workloads', async () => {
    const files = { 'x/a.yaml': app('a'), 'x/b.yaml': workload('b', 'app: b', undefined, 'prod') };
    expect(await firstIn(service('\n    |', 'namespace: dev'), files)).toBe('app');
  });

  it('is the label that an overlay gives a workload without any', async () => {
    const files = {
      'app/kustomization.yaml': 'resources: [open.yaml, a.yaml]\ncommonLabels: {id: a}',
      'app/a.yaml': workload('a', ''),
    };
    expect(await firstIn(named('a'), files)).toBe('id: a');
  });

  it('is the key or matchLabels without evidence, whatever is typed of it', async () => {
    const files = { ...TWO, 'app/z.yaml': workload('z', 'tier: x, k8s-app: z') };
    expect((await completeAt(service('\n    k8|'), { files })).labels).toEqual([
      'k8s-app',
      'tier: x, k8s-app: z',
    ]);
    const { results } = await completeAt(budget('\n    ma|'), { files });
    expect(results[0]).toBe(budget('\n    matchLabels:\n      '));
  });

  it.each(['\n    |', ' {|}'])('names no workload beside an empty matchLabels: %j', async (gap) => {
    const { shown } = await completeAt(budget(gap), { files: TWO });
    expect(shown[0]).toBe('matchLabels: (without labels yet)');
    expect(shown[1]).toMatch(/^matchLabels: \{.+\} \(Deployment /);
  });

  it("is never a workload in a peer, where the policy's own Pods come last", async () => {
    const peer = policy('podSelector: {matchLabels: {|}}');
    expect(await firstIn(peer, { 'app/shop.yaml': app('shop') })).toBe('app');
    const { labels } = await completeAt(peer, { files: TWO });
    expect(labels).toEqual(['app', 'app: till', 'app: shop']);
  });

  it('prefers a Deployment to a Job', async () => {
    const job = `${head('batch/v1', 'Job', 'name: a')}  template: {metadata: {labels: {app: a}}}\n`;
    expect(await firstIn(service(' {app: |}'), { 'app/a.yaml': job, ...TWO })).toBe('shop');
  });
});

/** No typed text matches it, so the editor shows no list. */
const HIDDEN_ROW = { label: 'as typed', filterText: ' ' };

describe('an expression or a topologyKey', () => {
  const pod = (spec: string): string => `${head('v1', 'Pod')}  ${spec}\n`;
  const term = (fields: string): string =>
    pod(
      `affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{${fields}}]}}}`,
    );
  const expression = (fields: string): string => term(`matchExpressions: [{${fields}}]`);
  const peer = (key: string): string => policy(`podSelector: {matchExpressions: [{key: ${key}}]}`);

  it.each([
    [expression('key: role|'), 'node-role.kubernetes.io/control-plane'],
    [pod('topologySpreadConstraints: [{topologyKey: zo|}]'), 'topology.kubernetes.io/zone'],
    [term('matchFields: [{key: name|}]'), 'metadata.name'],
    [peer('"sha|"'), 'shard'],
  ])('offers more after a typed key: %j', async (text, offered) => {
    const found = await completeAt(text, shopBeside);
    expect(found).toMatchObject({ isIncomplete: true });
    expect(found.labels).toContain(offered);
  });

  it.each([
    [peer('|'), 'app'],
    [expression('operator: |'), 'In'],
  ])('fills %j', async (text, label) => {
    expect(await completeAt(text, shopBeside)).toMatchObject({ first: { label } });
  });

  it('offers a longer operator after a whole one', async () => {
    expect((await completeAt(expression('operator: In|'))).labels).toContain('NotIn');
  });

  it.each(['key: rack|', 'key: kubernetes.io/hostname|', 'operator: DoesNotExist|'])(
    'shows no list after %s',
    async (fields) => {
      const found = await completeAt(expression(fields));
      expect(found).toMatchObject({ first: HIDDEN_ROW, labels: [] });
    },
  );

  it.each([
    [expression('operator: Ex|'), expression('operator: Exists')],
    [service('\n    app: shop\n    sha|'), service('\n    app: shop\n    shard: ')],
    [service(' {sha|: x}'), service(' {shard: x}')],
  ])('completes a half-typed operator, or key of a map: %j', async (text, afterTab) => {
    const found = await completeAt(text, shopBeside);
    expect(found).toMatchObject({ afterTab });
  });

  it('asks again at the next letter of an operator, which may end it', async () => {
    expect((await completeAt(expression('operator: Exist|'))).isIncomplete).toBe(true);
  });
});

describe('a value', () => {
  const peer = (labels: string): string => policy(`podSelector: {matchLabels: {${labels}}}`);
  const gateway = { 'app/a.yaml': workload('gateway', 'app: gateway, tier: edge') };
  const files = { ...gateway, 'app/b.yaml': app('web-api'), 'app/c.yaml': app('web') };
  const onNode = (value: string): string =>
    `${head('v1', 'Pod')}  nodeSelector: {kubernetes.io/arch: ${value}}\n`;

  it.each([
    [peer('app: gate|'), gateway, 'gateway'],
    [peer('app: "gate|"'), gateway, 'gateway'],
    [peer('app: |'), gateway, 'gateway'],
    [peer('app: web|'), files, 'web-api'],
    [named('x', ' {app: |}'), files, 'gateway'],
    [named('web', ' {app: gate|}'), files, 'gateway'],
    [named('gateway', ' {app: gate|}'), files, 'gateway'],
    [named('gateway', ' {app: |gate}'), files, 'gateway'],
    [onNode('arm|'), {}, 'arm64'],
  ])('offers more after a typed value, and for an empty one: %j', async (text, files, offered) => {
    const found = await completeAt(text, { files });
    expect(found).toMatchObject({ isIncomplete: true });
    expect(found.labels).toContain(offered);
  });

  it.each([
    ['a new value', 'shiny'],
    ['a known value that begins no other', 'gateway'],
  ])('shows no list after %s', async (_title, value) => {
    const found = await completeAt(peer(`app: ${value}|`), { files });
    expect(found).toMatchObject({ first: HIDDEN_ROW, labels: [], isIncomplete: true });
    expect(found.afterTab).toBe(peer(`app: ${value}`));
  });

  it.each([
    ['app: gate|', 'app: gateway'],
    ['app: "gate|"', 'app: "gateway"'],
    ['app: gate|xx', 'app: gatewayxx'],
    ['ti|app: a', 'tierapp: a'],
  ])('takes the best offer with Tab, and keeps what follows: %s', async (text, wanted) => {
    expect((await completeAt(peer(text), { files })).afterTab).toBe(peer(wanted));
  });

  it("keeps the file's words out of selectors and labels", async () => {
    expect((await completeAt(service(' {app: green|}'))).first).toMatchObject(HIDDEN_ROW);
    const field = '{nodeSelectorTerms: [{matchFields: [{key: metadata.name, values: [n|]}]}]}';
    const volume = `${head('v1', 'PersistentVolume')}  nodeAffinity: {required: ${field}}\n`;
    expect((await completeAt(volume)).first).toMatchObject(HIDDEN_ROW);
    expect((await completeAt(service(' {tier: |}'))).first).toMatchObject(HIDDEN_ROW);
    expect((await completeAt(head('v1', 'Pod', 'labels: {app: green|}'))).first).toMatchObject(
      HIDDEN_ROW,
    );
  });

  it.each([
    [named('gateway', ' {app: |}'), 'gateway'],
    [named('x', ' {tier: |}'), 'edge'],
    [peer('tier: edge, app: |'), 'gateway'],
    [onNode('|'), 'amd64'],
  ])('fills %j, and asks again at the next letter', async (text, label) => {
    const found = await completeAt(text, { files });
    expect(found).toMatchObject({ first: { label }, isIncomplete: true });
  });

  it.each([
    ['app: gate|xx', ['gateway']],
    ['shard: |x', ['1']],
  ])('writes no quotes before the rest of a word: %s', async (text, values) => {
    const { results } = await completeAt(peer(text), {
      files: { ...gateway, ...shopBeside.files },
    });
    expect(results).toEqual(values.map((value) => peer(text.replace(/\w*\|/, value))));
  });
});

describe('a JSON manifest', () => {
  const json = (selector: string): string =>
    `{"apiVersion": "v1", "kind": "Service", "spec": {"selector": {${selector}}}}`;

  it.each([
    ['"app": |', '"app": "shop"'],
    ['"app": sh|', '"app": "shop"'],
    ['"app": "sh|"', '"app": "shop"'],
    ['"app": "shop", sh|', '"app": "shop", "shard": '],
  ])('gets its quotes with an offer: %s', async (text, wanted) => {
    expect((await completeAt(json(text), shopBeside)).afterTab).toBe(json(wanted));
  });

  it('gets no label where the braces are missing', async () => {
    const text = json('').replace('{}', '\n    |');
    expect((await completeAt(text, shopBeside)).labels).toEqual([]);
  });

  it('filters by the text without quotes', async () => {
    const stored = storedIn(indexOf([{ labels: { app: 'live' } }]));
    expect((await completeAt(json('"app": |'), { stored })).filters).toEqual(['live']);
  });

  it.each([
    json('"app": sh|x'),
    '{"apiVersion": "v1", "kind": "Pod", "spec": {"containers": [{"command": ["kubectl", "get", "pods", "-l", app=|]}]}}',
  ])('gets no offer that cannot bring its quotes: %s', async (text) => {
    const stored = storedIn(indexOf([{ labels: { app: 'shop' } }]));
    expect((await completeAt(text, { ...shopBeside, stored })).first).toMatchObject(HIDDEN_ROW);
  });
});

it.each([
  [' ', '\n    |app: shop', false],
  [' ', '\n    |"app": shop', false],
  ['{', ' {|app: shop}', false],
  [' ', ' {app: |}', true],
  [' ', '\n    app: | # note', true],
  [' ', ' {app: |, team: red}', true],
  ['{', ' {|}', true],
  ['"', ' {app: "|x"}', true],
])('after %j in %j, opens a list: %s', async (trigger, selector, opens) => {
  const { labels } = await completeAt(service(selector), { ...shopBeside, trigger });
  expect(labels.length > 0).toBe(opens);
});

describe('what an item selects', () => {
  const files = Object.fromEntries(
    ['a', 'b', 'c', 'd'].map((it) => [`app/${it}.yaml`, workload(it, `app: ${it}, team: red`)]),
  );
  const shown = async (text: string) => (await completeAt(text, { files })).shown[0];

  it('is counted if it is several workloads', async () => {
    expect(await shown(service(' {team: |}'))).toBe(
      'red (4 workloads: Deployment a, Deployment b, Deployment c, …)',
    );
  });

  it('depends on the rest of the selector', async () => {
    expect(await shown(service(' {app: c, team: |}'))).toBe('red (Deployment c, c.yaml)');
  });

  it('is also said of a selector that is copied from a namesake', async () => {
    const namesake = { 'app/x.yaml': budget(' {matchLabels: {team: red}}', 'name: x') };
    const found = await completeAt(named('x'), { files: { ...files, ...namesake } });
    expect(found.shown[0]).toBe(
      'team: red (4 workloads: Deployment a, Deployment b, Deployment c, …)',
    );
  });

  it("is unknown for a label from another policy's peer", async () => {
    const other = { 'a.yaml': policy('podSelector: {matchLabels: {id: dns}}', 'a') };
    const found = await completeAt(policy('podSelector: {matchLabels: {id: |}}'), { files: other });
    expect(found.shown).toEqual(['dns (as in NetworkPolicy a, shop/a.yaml)']);
    expect(await firstIn(service(' {id: |}'), other)).toBeUndefined();
  });
});

describe("another selector's label", () => {
  const asking = (labels: string, name = 'shop'): string =>
    budget(` {matchLabels: {${labels}}}`, `name: ${name}`);
  const inShop = (typed: string): string => service(`\n    ${typed}|`, 'name: shop');
  const workloads = {
    'app/a.yaml': workload('a', 'app: storefront, engine: pg'),
    'app/b.yaml': workload('b', 'app: cart'),
    'app/c.yaml': workload('c', 'app: mysql'),
    'app/d.yaml': workload('d', 'app: api-v1'),
  };
  const offered = async (typed: string, labels: string) => {
    const files = { ...workloads, 'app/budget.yaml': asking(labels) };
    return (await completeAt(inShop(typed), { files })).labels;
  };

  it.each([
    ['app: st', 'app: storefrnt', ['storefront']],
    ['app: storefrn', 'app: storefrnt', ['storefront']],
    ['eng', 'engnie: pg', ['engine', 'app: storefront, engine: pg']],
  ])('is not offered after %j if it is the typo %j', async (typed, labels, expected) => {
    expect(await offered(typed, labels)).toEqual(expected);
  });

  it.each(['', 'ap'])('is not offered as a whole selector with a typo after %j', async (typed) => {
    expect((await offered(typed, 'app: storefrnt')).join()).not.toContain('storefrnt');
  });

  it('is not offered with a typo for a whole `matchLabels`', async () => {
    const files = { ...workloads, 'app/budget.yaml': asking('app: storefrnt', 'other') };
    const rows = (await completeAt(budget('\n    mat|'), { files })).labels.join();
    expect(rows).toContain('storefront');
    expect(rows).not.toContain('storefrnt');
  });

  it('is compared with the real ones only if it may be among the first rows', async () => {
    const others = Array.from({ length: 20 }, (_, i) => asking(`app: a${i}`, `a${i}`));
    const labelsAt = async (typed: string, labels: string, name = 'other') => {
      const files = {
        ...workloads,
        'app/e.yaml': others.join('---\n'),
        'far/a.yaml': asking(labels, name),
      };
      return (await completeAt(inShop(typed), { files })).labels;
    };
    expect((await labelsAt('app: ', 'app: storefrnt')).at(-1)).toBe('storefrnt');
    expect(await labelsAt('app: ', 'app: storefrnt', 'shop')).not.toContain('storefrnt');
    expect(await labelsAt('app: ap', 'app: api-w1')).toEqual(['api-v1']);
    expect(await labelsAt('eng', 'engnie: pg')).not.toContain('engnie');
  });

  it.each([
    ['app: st', 'app: stock', 'stock'],
    ['app: st', 'app: storefront-2', 'storefront-2'],
    ['tier: st', 'tier: storefrnt', 'storefrnt'],
    ['app: store', 'app: store', 'store'],
    ['app: ca', 'app: cart2', 'cart2'],
    ['app: ap', 'app: api-v2', 'api-v2'],
    ['app: mss', 'app: mssql', 'mssql'],
    ['tier: ', 'app: storefrnt, tier: gold', 'gold'],
  ])('leads after %j if %j is no typo of a real label', async (typed, labels, expected) => {
    expect((await offered(typed, labels))[0]).toBe(expected);
  });

  it.each([
    ['web', 'wbe', ['web']],
    ['db', 'bd', ['db']],
    ['web', 'wet', ['wet', 'web']],
    ['web', 'wbes', ['wbes', 'web']],
    ['w12', 'w21', ['w21', 'w12']],
  ])('is a typo of the short %s only if %s swaps two letters', async (real, asked, expected) => {
    const files = {
      'app/a.yaml': workload('a', `app: ${real}`),
      'app/budget.yaml': asking(`app: ${asked}`),
    };
    const { labels } = await completeAt(inShop(`app: ${real[0]}`), { files });
    expect(labels.filter((each) => each !== 'shop')).toEqual(expected);
  });

  it("is compared with the cluster's labels too", async () => {
    const stored = storedIn(indexOf([{ labels: { app: 'storefront', engine: 'pg' } }]));
    const files = { 'app/a.yaml': asking('app: storefrnt'), 'app/b.yaml': asking('engnie: pg') };
    const labelsAt = async (typed: string) =>
      (await completeAt(inShop(typed), { files, stored })).labels;
    expect(await labelsAt('app: st')).toEqual(['storefront']);
    expect(await labelsAt('eng')).toEqual(['engine']);
  });

  it('is compared with the standard values of Nodes, but not with their stored ones', async () => {
    const pod = (labels: string, name: string): string =>
      `${head('v1', 'Pod', `name: ${name}`)}  nodeSelector: {${labels}}\n`;
    const files = {
      'app/a.yaml': pod('kubernetes.io/os: linx', 'a'),
      'app/b.yaml': pod('size: m5.large', 'b'),
    };
    const stored = storedIn(indexOf([{ labels: { size: 'm5.xlarge' } }]));
    const labelsAt = async (typed: string) =>
      (await completeAt(pod(`${typed}|`, 'c'), { files, stored })).labels;
    expect(await labelsAt('kubernetes.io/os: li')).toEqual(['linux']);
    expect(await labelsAt('size: m5')).toContain('m5.large');
  });

  it.each([
    ['app: st', 'app: st', 'storefront'],
    ['eng', 'eng: pg', 'engine'],
  ])('is not offered after %j if a second cursor has typed it', async (typed, labels, expected) => {
    const text = `${asking(labels, 'other')}---\n${inShop(typed)}`;
    expect((await completeAt(text, { files: workloads })).labels[0]).toBe(expected);
  });

  it.each([
    ['app: st', 'app: stock', 'stock'],
    ['app: st', 'app: stock, st: a', 'stock'],
    ['app', 'app: app', 'app: app'],
  ])('is offered after %j from %j in the same file', async (typed, labels, expected) => {
    const text = `${asking(labels, 'other')}---\n${inShop(typed)}`;
    expect((await completeAt(text, { files: workloads })).labels).toContain(expected);
  });

  it("is not offered from a second cursor in a namespace's name", async () => {
    const peer = (name: string, cursor = ''): string =>
      policy(`namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: def${cursor}}}`, name);
    expect((await completeAt(`${peer('a')}---\n${peer('b', '|')}`)).labels).toEqual(['default']);
  });

  it("is offered if it is typed whole, and is another object's namespace", async () => {
    const peer = policy('namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: kube|}}');
    const text = `${service(' {app: a}', 'name: b, namespace: kube')}---\n${peer}`;
    expect((await completeAt(text)).labels[0]).toBe('kube');
  });
});

it("names a subchart's own file, as the hover does", () => {
  const text = service(' {app: }');
  const [object] = new ManifestFile(DB, {}).analyze().summary!.objects;
  const index = new ObjectIndex(undefined, () => resolve('/shop'));
  const objects = [{ ...object!, anyRelease: 'release-name' }];
  index.set(resolve('/shop/charts/db/templates/pods.yaml'), { objects, editedKeys: [] });
  const context = new ManifestFile(text, {}).completionContextAt(text.indexOf('app: ') + 5)!;
  const offers = offeredLabels(context, [{ index, path: resolve('/shop/templates/web.yaml') }]);
  expect(offers.find((it) => it.text === 'db')?.detail).toBe(
    `Deployment db, ${normalize('../charts/db/templates/pods.yaml')}`,
  );
});

describe("a workload's own labels", () => {
  const top = (metadata: string, selector: string, pods = '', spec = ''): string =>
    `${head('apps/v1', 'Deployment', metadata)}  selector:\n    matchLabels:\n      ${selector}\n` +
    (pods && `  template:\n    metadata:\n      labels:\n        ${pods}\n    spec: {${spec}}\n`);
  const LABELLED = 'name: web, labels: {component: front, helm.sh/chart: web-1.2.0}';
  const CALL = '{{- include "web.selectorLabels" . | nindent 6 }}';

  it.each([
    [top(LABELLED, '|'), 'component: front'],
    [top('name: web', '|'), 'app: web'],
    [top('name: web', 'app.kubernetes.io/name: |'), 'web'],
    [top(LABELLED, '|', 'app: a'), 'app: a'],
    [top(LABELLED, 'id: a', '|'), 'id: a'],
    [top(LABELLED, 'id: a', 'id: a\n        |'), 'component'],
    [top(LABELLED, 'id: a', 'id: |'), 'a'],
  ])('come first in %j', async (text, wanted) => {
    expect(await firstIn(text, TWO)).toBe(wanted);
  });

  it('have the name without its kind first', async () => {
    const { labels } = await completeAt(top('name: web-deployment', 'app: web|'));
    expect(labels).toEqual(['web', 'web-deployment']);
  });

  it('put the name under the key that the other workloads use', async () => {
    const files = { 'a.yaml': workload('a', 'k8s-app: a') };
    expect(await firstIn(top('name: web', '|'), files)).toBe('k8s-app: web');
  });

  it('are offered as the template writes them', async () => {
    const inserted = async (text: string) => (await completeAt(text)).results[0];
    const pods = 'app: "{{ .Values.id }}"\n        {{- if .A }}\n        a: b\n        {{- end }}';
    const own = (selector: string): string => top('name: web', selector, pods);
    expect(await inserted(own('|'))).toBe(own('app: "{{ .Values.id }}"'));
    expect(await inserted(own("app: '|'"))).toBe(own("app: '{{ .Values.id }}'"));
  });

  it("repeat the selector's call in the Pod labels, but only once", async () => {
    const inserted = async (pods: string) => {
      const text = top('name: web', `${CALL}\n      id: a`, pods);
      return (await completeAt(text, { cursor: '‸' })).results[0];
    };
    const call = CALL.replace('6', '8');
    const wanted = (last: string) =>
      top('name: web', `${CALL}\n      id: a`, `${call}\n        ${last}`);
    expect(await inserted('‸')).toBe(wanted('id: a'));
    expect(await inserted(`${call}\n        ‸`)).toBe(wanted('id: '));
  });

  it.each([
    ['web.selectorLabels', [CALL]],
    ['web.labels', []],
  ])('give the selector a call only if it is meant for selectors: %s', async (helper, wanted) => {
    const text = top('name: web', '‸', `{{- include "${helper}" . | nindent 8 }}`);
    expect((await completeAt(text, { cursor: '‸' })).labels).toEqual(wanted);
  });

  it("are joined by no other app's value, and by no label of a controller", async () => {
    const labels = { app: 'live', team: 'red', 'pod-template-hash': 'abc' };
    const stored = storedIn(indexOf([{ labels }]));
    const offers = async (text: string) => (await completeAt(text, { stored, files: TWO })).labels;
    expect(await offers(top('name: web', 'app: |', 'app: web'))).toEqual(['web']);
    expect(await offers(top('name: web', 'team: |', 'app: web'))).toEqual([]);
    expect(await offers(top('name: web', 'app: web', 'app: |'))).toEqual(['web']);
    expect(await offers(top('name: web', 'app: web', 'team: |'))).toEqual(['red']);
    expect(await offers(top('name: web', 'app: web', 'pod-template-hash: |'))).toEqual([]);
    expect(await offers(top('name: web', 'app: web', 'app: web\n        |'))).toEqual(['team']);
    const keys = 'topologySpreadConstraints: [{matchLabelKeys: [|]}]';
    expect(await offers(top('name: web', 'app: web', 'app: web', keys))).toContain(
      'pod-template-hash',
    );
  });

  const term =
    'requiredDuringSchedulingIgnoredDuringExecution: [{labelSelector: {matchLabels: {|}}}]';
  it.each([
    ['topologySpreadConstraints: [{labelSelector: {matchLabels: {|}}}]', 'id: a'],
    [`affinity: {podAntiAffinity: {${term}}}`, 'id: a'],
    [`affinity: {podAffinity: {${term}}}`, 'id'],
  ])('come first in %s, unless it seeks other Pods', async (spec, wanted) => {
    expect(await firstIn(top('name: till', 'id: a', 'id: a', spec), TWO)).toBe(wanted);
  });
});

describe('standard labels', () => {
  const pod = (spec: string, name = 'new'): string =>
    `${head('v1', 'Pod', `name: ${name}`)}  ${spec}\n`;
  const labelsIn = async (text: string, setting?: Setting) =>
    (await completeAt(text, setting)).labels;
  const required = (expression: string): string =>
    `affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{${expression}}]}]}}}`;

  it.each([
    [pod('nodeSelector: {|}'), ['kubernetes.io/os', 'kubernetes.io/os: linux']],
    [pod('nodeSelector: {kubernetes.io/os: |}'), ['linux', 'windows']],
    [pod(required('key: kubernetes.io/arch, values: [|]')), ['amd64', 'arm64']],
    [
      pod('topologySpreadConstraints: [{topologyKey: |}]'),
      ['topology.kubernetes.io/zone', 'kubernetes.io/hostname'],
    ],
    [
      pod(
        'affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: |}]}}',
      ),
      ['kubernetes.io/hostname', 'topology.kubernetes.io/zone'],
    ],
    [
      policy('namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: |}}'),
      ['kube-system', 'default'],
    ],
    [
      policy('namespaceSelector: {matchLabels: {pod-security.kubernetes.io/enforce: |}}'),
      ['privileged', 'baseline'],
    ],
  ])('need no cluster: %j', async (text, wanted) => {
    expect((await labelsIn(text)).slice(0, 2)).toEqual(wanted);
  });

  it("follow the cluster's values, and end with the deprecated keys", async () => {
    const labels = { 'kubernetes.io/arch': 'arm64', 'beta.kubernetes.io/os': 'linux', pool: 'a' };
    const stored = storedIn(indexOf([{ labels }]));
    const index = () => stored.index('pods', undefined);
    const nodes = { stored: { ...stored, whenReady: () => Promise.resolve(index()) } };
    expect((await labelsIn(pod('nodeSelector: {kubernetes.io/arch: |}'), nodes))[0]).toBe('arm64');
    const keys = await labelsIn(pod(required('key: |')), nodes);
    expect(keys.slice(-7, -5)).toEqual(['pool', 'node-role.kubernetes.io/master']);
  });

  it('follow what other Pods ask of Nodes, which leads only if they agree', async () => {
    const asking = (...labels: string[]) =>
      Object.fromEntries(
        labels.map((it, i) => [`${i}.yaml`, pod(`nodeSelector: {${it}}`, `p${i}`)]),
      );
    const empty = pod('nodeSelector: {|}');
    expect(await firstIn(empty, asking('pool: a'))).toBe('pool');
    expect(await firstIn(empty, asking('pool: a', 'pool: a'))).toBe('pool: a');
    expect(await firstIn(empty, asking('pool: a', 'pool: a', 'pool: b'))).toBe('pool');
    const value = pod('nodeSelector: {pool: |}');
    expect(
      await labelsIn(value, { files: asking('pool: a', 'pool: b', 'pool: b', 'pool: ') }),
    ).toEqual(['b', 'a']);
    expect(await firstIn(pod(required('key: |')), asking('pool: a'))).toBe('kubernetes.io/os');
  });

  it('follow the namespaces that objects are in', async () => {
    const peer = policy('namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: |}}');
    expect(await firstIn(peer, { 'a.yaml': workload('a', 'app: a', undefined, 'prod') })).toBe(
      'prod',
    );
  });
});

it('offers no key that a helper in the selector writes already', () => {
  const call = '{{- include "shop.selectorLabels" . | nindent 4 }}';
  const text = service(`\n    ${call}\n    `);
  const context = new ManifestFile(text).completionContextAt(text.indexOf('\n  ports'))!;
  const labels = new Map(Object.entries({ app: 'shop', part: 'web' }));
  const own = [{ labels, selectorKeys: ['app', 'part'], selectorLines: [call, 'part: web'] }];
  expect(offeredLabels({ ...context, own }, []).map((it) => it.text)).toEqual(['part']);
});

it("offers no key beside a helper that another helper writes for the chart's object", () => {
  const keys = (line: string): string[] => {
    const path = resolve('/shop/templates/a.yaml');
    const { summary } = new ManifestFile(workload('a', 'app: a, part: web')).analyze();
    const objects = summary!.objects.map((it) => ({ ...it, helperKeys: ['app'] }));
    const index = new ObjectIndex();
    index.set(path, { objects, editedKeys: [] });
    const text = service(`\n    ${line}\n    `);
    const context = new ManifestFile(text).completionContextAt(text.indexOf('\n  ports'))!;
    return offeredLabels(context, [{ index, path }]).map((it) => it.text);
  };
  expect(keys('{{- include "matchLabels" . | nindent 4 }}')).toEqual(['part']);
  expect(keys('id: a')).toEqual(['app', 'part']);
});

it('names the archive of a packed subchart whose labels it offers', () => {
  const index = new ObjectIndex();
  const found = new ManifestFile(workload('q', 'app: broker')).analyze().summary?.objects ?? [];
  const objects = found.map((it) => ({ ...it, anyRelease: 'release' }));
  index.set(resolve('/shop/q.tgz-unpacked/a.yaml'), { objects, editedKeys: [] });
  const text = named('q', '\n    ');
  const context = new ManifestFile(text).completionContextAt(text.indexOf('\n  ports'))!;
  const [first] = offeredLabels(context, [{ index, path: resolve('/shop/service.yaml') }]);
  expect(first?.detail).toContain('a.yaml in q.tgz');
});

it("takes a workload's name as evidence only if all objects of a template have it", () => {
  const first = (...names: string[]): string | undefined => {
    const index = new ObjectIndex();
    const render = (name: string, texts: string[]): string => {
      const path = resolve('/shop/templates', name);
      const found = new ManifestFile(texts.join('---\n')).analyze().summary?.objects ?? [];
      const objects = found.map((it) => ({ ...it, anyRelease: 'release' }));
      index.set(path, { objects, editedKeys: [] });
      return path;
    };
    render('apps.yaml', [app('checkout'), app('till'), workload('web', 'app: shop')]);
    const services = names.map((name) => named(name, ' {app: any}'));
    const path = render('services.yaml', services);
    const text = named('"{{ .Values.name }}"', '\n    ');
    const context = new ManifestFile(text).completionContextAt(text.indexOf('\n  ports'))!;
    return offeredLabels(context, [{ index, path }])[0]?.text;
  };
  expect(first('till', 'till-headless')).toBe('app: till');
  expect(first('checkout', 'till')).toBe('app');
  expect(first('shop-a')).toBe('app: shop');
  expect(first('shop-a', 'shop-b')).toBe('app');
  expect(first()).toBe('app');
});

it("fills a workload's selector from the render, if a helper writes its Pod labels", () => {
  const rendered = (texts: string[], selectorLines?: string[]): string[] => {
    const path = resolve('/shop/templates/a.yaml');
    const { summary } = new ManifestFile(texts.join('---\n')).analyze();
    const objects = summary!.objects.map((it) => ({ ...it, anyRelease: 'release', selectorLines }));
    const index = new ObjectIndex();
    index.set(path, { objects, editedKeys: [] });
    const text = `${head('apps/v1', 'Deployment')}  template:\n    metadata:\n      labels:\n        {{- include "labels" . | nindent 8 }}\n  selector:\n    matchLabels:\n      `;
    const context = new ManifestFile(text).completionContextAt(text.length)!;
    return offeredLabels(context, [{ index, path }]).map((it) => it.text);
  };
  expect(rendered([app('shop')])).toEqual(['app: shop', 'app']);
  expect(rendered([app('shop'), app('till')])).toEqual([]);
  const tiered = [workload('shop', 'app: shop, tier: web')];
  expect(rendered(tiered)[0]).toBe('app: shop');
  // The chart's own text for the selector is offered whole.
  expect(rendered(tiered, ['app: shop', 'tier: web'])[0]).toBe('app: shop, tier: web');
});
