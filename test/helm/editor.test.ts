/** The language server checks the charts that have an open file. */
import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, expect, it, vi } from 'vitest';
import { CancellationTokenSource } from 'vscode-languageserver/node';
import type {
  CodeAction,
  CodeLens,
  CompletionList,
  Diagnostic,
  Location,
  LocationLink,
  PublishDiagnosticsParams,
} from 'vscode-languageserver/node';
import { useServer } from '#test/processes/lspClient';
import { namedIn, parseManifests, selectedBy } from '#test/vscode/offerRules';
import {
  below,
  budget,
  deployment,
  HELPERS,
  LABELS,
  METADATA,
  OVEN,
  service,
  WITH_SUBCHART,
  WRONG,
} from './charts';
import { describeHelm, folderWith, ovenWith, packed } from './support';

const server = useServer();
afterEach(() => void vi.unstubAllEnvs());

const SERVICE = 'templates/service.yaml';
const IN_SELECTOR = { position: { line: 6, character: 14 } };

/** Names are relative to the chart `oven` in `root`. */
async function editor(root: string, options: object = {}, workspace = root) {
  const client = await server.start({ initialize: false });
  const pathOf = (name: string): string => join(root, 'oven', name);
  const uriOf = (name: string): string => pathToFileURL(pathOf(name)).href;
  const published = new Map<string, Diagnostic[]>();
  client.rpc.onRequest('client/registerCapability', () => null);
  client.rpc.onRequest('workspace/workspaceFolders', () => [
    { uri: pathToFileURL(workspace).href },
  ]);
  client.rpc.onNotification('textDocument/publishDiagnostics', (p: PublishDiagnosticsParams) => {
    published.set(p.uri, p.diagnostics);
  });
  await client.rpc.sendRequest('initialize', {
    processId: null,
    rootUri: null,
    capabilities: { workspace: { workspaceFolders: true } },
    initializationOptions: { trusted: true, ...options },
  });
  let version = 0;
  const send = (method: string, name: string, document: object = {}, rest: object = {}) =>
    client.notify(`textDocument/${method}`, {
      textDocument: { uri: uriOf(name), version: ++version, ...document },
      ...rest,
    });
  const ask = <T>(method: string, name: string, params: object = {}) =>
    client.rpc.sendRequest<T>(`textDocument/${method}`, {
      textDocument: { uri: uriOf(name) },
      ...params,
    });
  return {
    client,
    uriOf,
    ask,
    open: (name: string) =>
      send('didOpen', name, {
        languageId: name.endsWith('.tpl') ? 'plaintext' : 'yaml',
        text: readFileSync(pathOf(name), 'utf8'),
      }),
    type: (name: string, text: string) =>
      send('didChange', name, {}, { contentChanges: [{ text }] }),
    close: (name: string) => send('didClose', name),
    /** By the file's name, without waiting. */
    problems: () =>
      [...published]
        .flatMap(([uri, all]) =>
          all.map(({ code }) => `${uri.split('/').slice(-3).join('/')} ${code}`),
        )
        .sort(),
    changedOnDisk: (name: string) =>
      client.notify('workspace/didChangeWatchedFiles', {
        changes: [{ uri: uriOf(name), type: 2 }],
      }),
    marks: (name = SERVICE) =>
      expect.poll(() =>
        published.get(uriOf(name))?.map(({ code, range }) => `${range.start.line + 1} ${code}`),
      ),
    links: (name = SERVICE) =>
      expect.poll(() =>
        published
          .get(uriOf(name))
          ?.flatMap(({ relatedInformation = [] }) => relatedInformation)
          .map(({ location }) => location.uri),
      ),
    notes: (name = SERVICE) =>
      expect.poll(async () =>
        (await ask<CodeLens[]>('codeLens', name)).map(
          ({ range, command }) => `${range.start.line + 1} ${command?.title}`,
        ),
      ),
    hover: () =>
      expect.poll(async () =>
        JSON.stringify(await ask('hover', SERVICE, IN_SELECTOR)).replace(
          /&#(\d+);/g,
          (_, code: string) => String.fromCharCode(Number(code)),
        ),
      ),
  };
}

const MARKED = ['6 selects-no-pod'];
const BY_VALUE = {
  'values.yaml': 'app: oven',
  [SERVICE]: service('app: {{ .Values.app }}\n        release: {{ .Release.Name }}'),
};

describeHelm('the language server', (helm) => {
  const start = (root: string, options?: object) => {
    vi.stubEnv('PATH', dirname(helm));
    return editor(root, options);
  };

  /** Puts a `helm` on the PATH that writes the id of its process into the returned file. */
  const watchHelm = (): string => {
    const bin = folderWith({ helm: `#!/bin/sh\necho $$ > "\${0%/*}/pid"\nexec '${helm}' "$@"\n` });
    chmodSync(join(bin, 'helm'), 0o755);
    vi.stubEnv('PATH', bin);
    return join(bin, 'pid');
  };

  it('renders with the values and the release of .etcd-list.yaml, and follows unsaved values', async () => {
    const setup = 'charts: {oven: {values: [prod.yaml], release: web}}';
    const beside = { '.etcd-list.yaml': setup, 'prod.yaml': 'app: stove' };
    const code = await start(ovenWith(BY_VALUE, beside));
    await code.open(SERVICE);
    await code.marks().toEqual(MARKED);
    await code.hover().toContain('release=web');
    await code.open('../prod.yaml');
    await code.type('../prod.yaml', 'app: oven');
    await code.marks().toEqual([]);
  });

  it.each([
    ['label', 'pantry'],
    ['label and name', 'quince'],
  ])('marks the peer of a policy when its Deployment gets a new %s', async (_, name) => {
    const [POLICY, PANTRY] = ['templates/policy.yaml', 'templates/pantry.yaml'];
    const pantry = (suffix: string, app: string): string =>
      deployment({ suffix: `-${suffix}`, selector: `app: ${app}`, labels: `app: ${app}` });
    const policy = `apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: guard }
spec:
  podSelector: {}
  ingress: [from: [podSelector: { matchLabels: { app: pantry } }]]
`;
    const code = await start(ovenWith({ [POLICY]: policy, [PANTRY]: pantry('pantry', 'pantry') }));
    await code.open(PANTRY);
    await code.open(POLICY);
    await code.client.request('etcdList/checkWorkspace', null);
    await code.marks(POLICY).toEqual([]);

    await code.type(PANTRY, pantry(name, 'quince'));
    await code.marks(POLICY).toEqual(['6 selects-no-pod']);
    await code.type(PANTRY, pantry(name, 'pantry'));
    await code.marks(POLICY).toEqual([]);
  });

  it.each([
    ['a copied chart gets a policy for its original', 'gateway', 'values.yaml'],
    ['the project file names the values of another release', 'pantry', '../.etcd-list.yaml'],
  ])('marks no peer if %s', async (_, firstPeer, edited) => {
    const POLICY = 'templates/policy.yaml';
    const app = 'app: {{ .Values.app }}';
    const policy = `apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: guard }
spec:
  podSelector: {}
  ingress: [from: [podSelector: { matchLabels: { app: "{{ .Values.peer }}" } }]]
`;
    const quince = 'app: quince\npeer: pantry\n';
    const root = folderWith({
      '.etcd-list.yaml': 'charts: { oven: { values: [oven/values.yaml] } }\n',
      'oven/Chart.yaml': 'apiVersion: v2\nname: oven\nversion: 1.0.0\n',
      'oven/values.yaml': `app: pantry\npeer: ${firstPeer}\n`,
      'oven/quince.yaml': quince,
      'oven/templates/pods.yaml': `apiVersion: v1\nkind: Pod\nmetadata:\n  name: oven\n  labels:\n    ${app}\n`,
      [`oven/${POLICY}`]: policy,
    });
    const code = await start(root);
    await code.open(POLICY);
    await code.client.request('etcdList/checkWorkspace', null);

    const project = 'charts: { oven: { values: [oven/quince.yaml] } }\n';
    writeFileSync(join(root, 'oven', edited), edited === 'values.yaml' ? quince : project);
    await code.changedOnDisk(edited);
    expect(await code.client.request('etcdList/checkWorkspace', null)).toMatchObject({
      charts: 1,
      warnings: 0,
      coverage: { unmatched: 1 },
    });
  });

  it('marks an unsaved mistake, offers its fix, and removes the mark', async () => {
    const code = await start(ovenWith({}));
    await code.open(SERVICE);
    await code.type(SERVICE, service('app: ovne\n        release: {{ .Release.Name }}'));
    await code.marks().toEqual(['7 selects-no-pod']);
    const range = { start: IN_SELECTOR.position, end: IN_SELECTOR.position };
    const [fix] = await code.ask<CodeAction[]>('codeAction', SERVICE, {
      range,
      context: { diagnostics: [] },
    });
    expect(fix?.edit?.changes?.[code.uriOf(SERVICE)]).toEqual([
      {
        newText: 'oven',
        range: { start: { line: 6, character: 13 }, end: { line: 6, character: 17 } },
      },
    ]);
    await code.type(SERVICE, service());
    await code.hover().toContain('Selects Deployment');
    await code.marks().toEqual([]);
  });

  it.each([
    ['values.yaml', 'app: stove'],
    ['templates/_helpers.tpl', HELPERS.replace('app: oven', 'app: stove')],
  ])('uses unsaved edits of %s until it is closed', async (name, text) => {
    const code = await start(ovenWith(BY_VALUE));
    await code.open(SERVICE);
    await code.open(name);
    await code.type(name, text);
    await code.marks().toEqual(MARKED);
    await code.close(name);
    await code.marks().toEqual([]);
  });

  it('marks an invalid key in a helper while it is typed, and nothing else', async () => {
    const code = await start(ovenWith({}));
    const helpers = 'templates/_helpers.tpl';
    await code.open(helpers);
    await code.type(helpers, HELPERS.replace('app:', 'my app:'));
    await code.marks(helpers).toEqual(['3 label-key']);
    expect(code.problems()).toEqual(['oven/templates/_helpers.tpl label-key']);
    await code.type(helpers, HELPERS);
    await code.marks(helpers).toEqual([]);
  });

  it('marks a closed value, or else the template if closed files show no marks', async () => {
    const code = await start(ovenWith({ ...BY_VALUE, 'values.yaml': 'app: ovne' }));
    await code.open(SERVICE);
    await code.marks('values.yaml').toEqual(['1 selects-no-pod']);
    await code.marks().toEqual([]);
    await code.hover().toMatch(/Selects nothing.*marked in \.\..values.yaml:1/);
    await code.client.notify('etcdList/settings', { 'diagnostics.closedFiles': false });
    await code.marks().toEqual(MARKED);
    await code.marks('values.yaml').toEqual([]);
  });

  it('reads a values file in UTF-16', async () => {
    const root = ovenWith({ ...BY_VALUE, 'prod.yaml': Buffer.from('\ufeffapp: stove', 'utf16le') });
    const code = await start(root, { 'helm.valuesFiles': ['prod.yaml'] });
    await code.open(SERVICE);
    await code.marks().toEqual(MARKED);
  });

  it('follows the settings, and a values file that changes on disk', async () => {
    const root = ovenWith({ ...BY_VALUE, 'prod.yaml': 'app: stove' });
    const settings = { 'helm.valuesFiles': ['missing.yaml', 'prod.yaml'] };
    const code = await start(root, settings);
    await code.open(SERVICE);
    await code.marks().toEqual(MARKED);
    await code.client.notify('etcdList/settings', { ...settings, 'helm.enabled': false });
    await code.marks().toEqual([]);
    await code.client.notify('etcdList/settings', settings);
    await code.marks().toEqual(MARKED);
    writeFileSync(join(root, 'oven/prod.yaml'), 'app: oven');
    await code.client.notify('workspace/didChangeWatchedFiles', {
      changes: [{ uri: code.uriOf('prod.yaml'), type: 2 }],
    });
    await code.marks().toEqual([]);
  });

  it('follows a library chart beside the chart', async () => {
    const library = {
      'Chart.yaml': 'apiVersion: v2\nname: lib\nversion: 1.0.0\ntype: library',
      'templates/_helpers.tpl': HELPERS,
    };
    const files = {
      ...BY_VALUE,
      'Chart.yaml': `${METADATA}dependencies: [{ name: lib, version: 1.0.0 }]`,
      'templates/_helpers.tpl': '',
    };
    const code = await start(ovenWith(files, below('lib', library)));
    await code.open(SERVICE);
    await code.hover().toContain('Selects Deployment');
    await code.open('../lib/templates/_helpers.tpl');
    await code.type('../lib/templates/_helpers.tpl', HELPERS.replace('app: oven', 'app: stove'));
    await code.marks().toEqual(MARKED);
  });

  it("marks a subchart that its parent's values break", async () => {
    const parent = {
      'Chart.yaml': METADATA.replace('oven', 'kitchen'),
      'values.yaml': 'oven: { app: stove }',
    };
    const root = folderWith({ ...parent, ...below('charts/oven', { ...OVEN, ...BY_VALUE }) });
    vi.stubEnv('PATH', dirname(helm));
    const code = await editor(join(root, 'charts'), {}, root);
    await code.open(SERVICE);
    await code.marks().toEqual(MARKED);
  });

  it('links a near miss in a packed subchart to its archive', async () => {
    const [ARCHIVE, FRONT] = ['charts/queue-0.1.0.tgz', 'templates/front.yaml'];
    const archive = await packed({
      'queue/Chart.yaml': 'apiVersion: v2\nname: queue\nversion: 0.1.0\n',
      'queue/templates/pod.yaml':
        'apiVersion: v1\nkind: Pod\nmetadata: {name: q, labels: {app: broker}}',
    });
    const code = await start(
      ovenWith({ [ARCHIVE]: archive, [FRONT]: service('app: brokre', '-front') }),
    );
    await code.open(FRONT);
    await code.links(FRONT).toContain(code.uriOf(ARCHIVE));
  });

  it('shows the rendered labels and what they select, and goes there', async () => {
    const code = await start(ovenWith({}));
    await code.open(SERVICE);
    await code
      .hover()
      .toMatch(
        /`app=oven`, `release=release-name`.*Selects Deployment release-name-oven \(deployment.yaml:11\)/,
      );
    expect(await code.ask<LocationLink[]>('definition', SERVICE, IN_SELECTOR)).toMatchObject([
      { targetUri: code.uriOf('templates/deployment.yaml'), targetRange: { start: { line: 10 } } },
    ]);
  });

  it('finds the selectors that use a label, from its line, a helper or a selector', async () => {
    const PODS = 'templates/deployment.yaml';
    const labels = `${LABELS}\n        tier: hot\n        team: bakers`;
    const code = await start(
      ovenWith({
        [PODS]: deployment({ labels }),
        [SERVICE]: service(`${LABELS}\n        tier: hot`),
        'templates/other.yaml': service('tier: cold', '-cold'),
        'values.yaml': 'a:\n  tier: cold\nb:\n  tier: unused\n',
      }),
    );
    for (const name of [PODS, SERVICE, 'templates/_helpers.tpl', 'values.yaml']) {
      await code.open(name);
    }

    await code.hover().toMatch(/Selects Deployment/);
    const references = async (name: string, line: number, character = 10): Promise<string[]> => {
      const position = { line: line - 1, character };
      const found = await code.ask<Location[]>('references', name, { position });
      return found.map(({ uri, range }) => `${basename(uri)}:${range.start.line + 1}`);
    };

    const ofHelper = ['deployment.yaml:6', 'service.yaml:6'];
    expect(await references(PODS, 12)).toEqual(ofHelper);
    expect(await references(PODS, 13)).toEqual(['service.yaml:8']);
    expect(await references(PODS, 14)).toEqual([]);
    expect(await references(PODS, 4)).toEqual([]);
    expect(await references('templates/_helpers.tpl', 3, 1)).toEqual(ofHelper);
    expect(await references(SERVICE, 8)).toEqual(['deployment.yaml:11', 'service.yaml:8']);
    expect(await references('values.yaml', 2, 3)).toEqual(['other.yaml:7']);
    expect(await references('values.yaml', 4, 3)).toEqual([]);
    const hover = await code.ask('hover', PODS, { position: { line: 12, character: 10 } });
    expect(JSON.stringify(hover)).toContain('Selected with this label by Service release');
  });

  it('keeps the marks of a checked chart whose folder is renamed', async () => {
    const PODS = 'templates/deployment.yaml';
    const pods = (app: string): string =>
      deployment({ suffix: `-${app}`, selector: `app: ${app}`, labels: `app: ${app}` });
    const root = ovenWith({ [PODS]: pods('pantry'), [SERVICE]: service('app: pantry', '-front') });
    const code = await start(root);
    await code.client.request('etcdList/checkWorkspace', null);
    writeFileSync(join(root, 'oven', PODS), pods('quince'));
    await code.changedOnDisk(PODS);
    await expect.poll(code.problems).toEqual([`oven/${SERVICE} selects-no-pod`]);

    renameSync(join(root, 'oven'), join(root, 'stove'));
    await code.changedOnDisk('../stove');
    await code.changedOnDisk('../oven');
    await expect.poll(code.problems).toEqual([`stove/${SERVICE} selects-no-pod`]);
  });

  it("marks a monitor's missing port at its line, also if a value fills it in", async () => {
    const MONITOR = 'templates/monitor.yaml';
    const monitor = `apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: { name: oven }
spec:
  selector: { matchLabels: { app: oven } }
  endpoints:
    - port: http
    - port: htpp
    - port: {{ .Values.port }}
`;
    const labelled = service().replace('spec:', '  labels: { app: oven }\nspec:');
    const code = await start(
      ovenWith({ [MONITOR]: monitor, [SERVICE]: labelled, 'values.yaml': 'port: metrics' }),
    );
    await code.open(MONITOR);
    await code.marks(MONITOR).toEqual(['8 selects-no-service', '9 selects-no-service']);
  });

  it("completes the chart's labels for any release, and not those of other folders", async () => {
    const pod = 'apiVersion: v1\nkind: Pod\nmetadata: { name: a, labels: { release: other } }';
    const code = await start(ovenWith({}, { 'other/pod.yaml': pod }));
    await code.open(SERVICE);
    await code.hover().toContain('Selects Deployment');
    await code.type(SERVICE, service('release: '));
    const { items } = await code.ask<CompletionList>('completion', SERVICE, {
      position: { line: 6, character: 17 },
    });
    expect(items.map(({ textEdit }) => textEdit?.newText)).toEqual(['{{ .Release.Name }}']);
  });

  it('names no match in the hover of a selector that misses once a switch is on', async () => {
    const labels =
      '{{- include "oven.labels" . | nindent 8 }}\n        tier: {{ ternary "cold" "hot" .Values.on }}';
    const files = {
      'values.yaml': '"on": false',
      'templates/deployment.yaml': deployment({ labels }),
      'templates/budget.yaml': budget('if .Values.on', LABELS),
      [SERVICE]: service(WRONG),
    };
    const code = await start(ovenWith(files));
    await code.open(SERVICE);
    await code.marks().toEqual(MARKED);
    await code.hover().toContain('tier=hot');
    await code.hover().not.toContain('Selects Deployment');
  });

  it("completes a selector with each workload's own lines, the namesake first", async () => {
    const workload = (suffix: string, selector: string): string =>
      deployment({ suffix, selector, labels: selector });
    const job = `apiVersion: batch/v1
kind: CronJob
metadata: { name: {{ include "oven.name" . }}-clean }
spec:
  jobTemplate:
    spec:
      template:
        metadata:
          labels: {{- include "oven.labels" . | nindent 12 }}
          {{- with .Values.annotations }}
          annotations: {}
          {{- end }}
        spec: { containers: [{ name: main }] }
`;
    const files = {
      'templates/cronjob.yaml': job,
      'templates/deployment.yaml': `{{- $part := "api" }}\n${workload('-api', 'part: {{ $part }}')}`,
      'templates/web.yaml': workload('-web', `${LABELS}\n        part: web`),
      [SERVICE]: service('part: web', '-web'),
    };
    const code = await start(ovenWith(files));
    await code.open(SERVICE);
    await code.hover().toContain('Selects Deployment');
    await code.type(SERVICE, service('', '-web').replace('        \n', '    \n'));
    const { items } = await code.ask<CompletionList>('completion', SERVICE, {
      position: { line: 6, character: 4 },
    });
    const call = '{{- include "oven.labels" . | nindent 4 }}';
    const whole = items.filter(({ label }) => /: |include/.test(label));
    expect(whole.map(({ textEdit }) => textEdit?.newText)).toEqual([
      `${call}\n    part: web`,
      call,
      // Another template does not have the variable.
      'part: api',
    ]);
  });

  it.each([
    [SERVICE, '', 'oven'],
    [SERVICE, 'app: ', 'oven'],
    [`charts/cache/${SERVICE}`, '', 'cache'],
    [`charts/cache/${SERVICE}`, 'app: ', 'cache'],
  ])('selects the workload that a row names, in %s after %j', async (name, typed, chart) => {
    const root = ovenWith(WITH_SUBCHART);
    const code = await start(root);
    const write = (selector: string): string =>
      service('‸').replaceAll('oven', chart).replace('‸', selector);
    await code.open(name);
    await expect
      .poll(async () => JSON.stringify(await code.ask('hover', name, IN_SELECTOR)))
      .toContain('Selects');
    await code.type(name, write(typed));
    const position = { line: 6, character: 8 + typed.length };
    const { items } = await code.ask<CompletionList>('completion', name, { position });

    const rows = items.filter(({ textEdit }) => !textEdit!.newText.endsWith(': '));
    const selected = rows.map(({ textEdit }) => {
      writeFileSync(join(root, 'oven', name), write(typed + textEdit!.newText));
      const all = parseManifests(
        execFileSync(helm, ['template', 'r', join(root, 'oven')], { encoding: 'utf8' }),
      )!;
      const edited = all.find((it) => it.kind === 'Service' && it.metadata.name === `r-${chart}`)!;
      return selectedBy(edited, all);
    });
    const named = rows.map(({ detail }) =>
      namedIn(detail?.replaceAll(/release-name|\{\{.*?\}\}/g, 'r')),
    );
    expect(selected).toEqual(named);
    expect(named.flat().sort()).toEqual(['Deployment r-cache', 'Deployment r-oven']);
    expect(rows[0]?.textEdit?.newText).toMatch(/\{\{-? (?:include|\.Chart)/);
  });

  it("finds from a helper's label only the selectors that use it, or match objects that do", async () => {
    const front = service('app: cache', '-front');
    const library = {
      'Chart.yaml': 'apiVersion: v2\nname: lib\nversion: 1.0.0\ntype: library\n',
      'templates/_helpers.tpl': HELPERS.replaceAll('oven', 'lib'),
    };
    const files = {
      ...WITH_SUBCHART,
      ...below('charts/lib', library),
      'templates/front.yaml': front,
      'templates/of-lib.yaml': service(LABELS.replace('oven', 'lib'), '-lib'),
      'charts/cache/templates/back.yaml': service(LABELS, '-back'),
      'values.yaml': '\n\napp: ""\n',
      'charts/cache/values.yaml': '\n\napp: ""\n',
    };
    const code = await start(ovenWith(files));
    const users = async (name: string) => {
      const params = { position: { line: 2, character: 1 }, context: { includeDeclaration: true } };
      const found = await code.ask<Location[]>('references', name, params);
      return found.map(({ uri }) => uri.replace(/.*\/oven\/|templates\//g, '')).sort();
    };

    // The subchart's Service `back` calls a helper of its parent.
    const back = 'charts/cache/back.yaml';
    const ofCache = [
      back,
      'charts/cache/deployment.yaml',
      'charts/cache/service.yaml',
      'front.yaml',
    ];
    const ofOven = [back, 'deployment.yaml', 'service.yaml'];
    const all = [...new Set([...ofCache, ...ofOven, 'of-lib.yaml'])].sort();
    const expected = {
      'templates/_helpers.tpl': ofOven,
      'charts/cache/templates/_helpers.tpl': ofCache,
      'charts/lib/templates/_helpers.tpl': ['of-lib.yaml'],
      'values.yaml': all,
      'charts/cache/values.yaml': ofCache,
    };
    for (const [name, wanted] of Object.entries(expected)) {
      await code.open(name);
      await expect.poll(() => users(name), { message: name }).toEqual(wanted);
    }
  });

  it("completes a monitor with the helper of its Service's selector, also inside a `with`", async () => {
    const name = 'templates/monitor.yaml';
    const monitor = `{{- with .Chart }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: { name: oven }
spec:
  selector:
    matchLabels:
      ${''}
{{- end }}
`;
    const files = {
      'templates/_all.tpl':
        '{{ define "all" }}{{ include "oven.labels" . }}\nby: {{ .Release.Service }}{{ end }}',
      [SERVICE]: service().replace('spec:', '  labels: {{- include "all" . | nindent 4 }}\nspec:'),
      [name]: monitor,
    };
    const code = await start(ovenWith(files));
    await code.open(name);
    const position = { line: 7, character: 6 };
    const first = async () =>
      (await code.ask<CompletionList>('completion', name, { position })).items[0]?.textEdit
        ?.newText;
    await expect.poll(first).toBe('{{- include "oven.labels" $ | nindent 6 }}');
  });

  it('completes a monitor without a label that its Service has only with an option', async () => {
    const name = 'templates/monitor.yaml';
    const labels =
      'app: oven\nchart: oven-1.2.0\nrelease: {{ $name }}\n{{ if .Values.a }}probed: oven{{ end }}';
    const files = {
      'values.yaml': 'a: false',
      'templates/_all.tpl': `{{ define "all" }}{{ $name := .Release.Name }}\n${labels}{{ end }}`,
      [SERVICE]: `{{ if .Values.a }}\n${service().replace('spec:', '  labels: {{- include "all" . | nindent 4 }}\nspec:').replace(LABELS, 'id: a')}{{ end }}`,
      [name]:
        'apiVersion: monitoring.coreos.com/v1\nkind: ServiceMonitor\nmetadata: { name: oven }\nspec:\n  selector:\n    matchLabels:\n      \n',
    };
    const code = await start(ovenWith(files));
    await code.open(name);
    const position = { line: 6, character: 6 };
    const first = async () =>
      (await code.ask<CompletionList>('completion', name, { position })).items[0]?.label;
    await expect.poll(first).toBe("app: oven, release: '{{ .Release.Name }}'");
  });

  it('runs nothing until the workspace is trusted, and says so once', async () => {
    const pid = watchHelm();
    const code = await editor(
      ovenWith({ [SERVICE]: `${service(WRONG)}---\n${service(LABELS, '-b')}` }),
      { trusted: false },
    );
    await code.open(SERVICE);
    await code.notes().toEqual(['6 Chart not checked: trust this workspace to let Helm render it']);
    expect(existsSync(pid)).toBe(false);
    await code.client.notify('etcdList/trustGranted', {});
    await code.marks().toEqual(MARKED);
    await code.notes().toEqual([]);
  });

  it.each(['other', 'oven/templates'])(
    'runs nothing for a chart outside the workspace %s',
    async (folder) => {
      const pid = watchHelm();
      const root = ovenWith({}, { 'other/a.txt': '' });
      const code = await editor(root, {}, join(root, folder));
      await code.open(SERVICE);
      await code
        .notes()
        .toEqual([expect.stringContaining('outside the folders of this workspace')]);
      expect(existsSync(pid)).toBe(false);
    },
  );

  it('says why a template or a chart was not checked', async () => {
    const off = 'templates/budget.yaml';
    const code = await start(ovenWith({ [off]: budget('if false') }));
    await code.open(off);
    await code
      .notes(off)
      .toEqual([expect.stringContaining('7 Not checked: this template renders nothing')]);
    vi.stubEnv('PATH', '');
    await code.open(SERVICE);
    await code
      .notes()
      .toEqual([expect.stringContaining('6 Chart not checked: helm was not found')]);
  });

  it.each([
    ['values.yaml', 'app: stove', 'app: oven'],
    ['templates/_helpers.tpl', HELPERS.replace('app: oven', 'app: stove'), HELPERS],
  ])('marks a closed template while an edit of %s breaks it', async (name, wrong, right) => {
    const code = await start(ovenWith(BY_VALUE));
    await code.open(name);
    await code.type(name, wrong);
    await code.marks().toEqual(MARKED);
    await code.type(name, right);
    await code.marks().toEqual([]);
  });

  it('keeps the mark of a template that is closed, until no file of its chart is open', async () => {
    const code = await start(ovenWith({ [SERVICE]: service(WRONG) }));
    await code.open('Chart.yaml');
    await code.open(SERVICE);
    await code.marks().toEqual(MARKED);
    await code.close(SERVICE);
    // An answer means that the server has cleared the marks of the document.
    await code.ask('codeLens', SERVICE);
    await code.marks().toEqual(MARKED);
    await code.close('Chart.yaml');
    await code.marks().toEqual([]);
  });

  it('marks a closed template with another ending', async () => {
    const name = 'templates/service.tpl';
    const code = await start(ovenWith({ [SERVICE]: '', [name]: service(WRONG) }));
    await code.open('values.yaml');
    await code.marks(name).toEqual(MARKED);
  });

  it('checks all charts on request without an open file, and follows them afterwards', async () => {
    const wrong = { ...OVEN, [SERVICE]: service(WRONG) };
    const broken = { ...OVEN, 'Chart.yaml': 'name: [' };
    const root = ovenWith(
      { ...wrong, 'templates/budget.yaml': budget('if false') },
      { ...below('stove', wrong), ...below('broken', broken) },
    );
    const code = await start(root);
    expect(await code.client.request('etcdList/checkWorkspace', null)).toMatchObject({
      charts: 2,
      errors: 0,
      warnings: 2,
      failedCharts: [{ path: join(root, 'broken'), failure: expect.any(String) as string }],
      skipped: expect.arrayContaining([join(root, 'oven/templates/budget.yaml')]) as string[],
    });
    expect(code.problems()).toEqual([
      'oven/templates/service.yaml selects-no-pod',
      'stove/templates/service.yaml selects-no-pod',
    ]);
    writeFileSync(join(root, 'oven', SERVICE), service());
    await code.changedOnDisk(SERVICE);
    rmSync(join(root, 'stove'), { recursive: true });
    await code.changedOnDisk('../stove');
    await expect.poll(code.problems).toEqual([]);
  });

  it.each([
    [{ trusted: false }, 'trust this workspace to let Helm render it'],
    [{ 'helm.enabled': false }, null],
  ])('runs no Helm on request with %j, and names the chart', async (options, failure) => {
    const pid = watchHelm();
    const root = ovenWith({});
    const code = await editor(root, options);
    expect(await code.client.request('etcdList/checkWorkspace', null)).toMatchObject({
      charts: 0,
      failedCharts: [{ path: join(root, 'oven'), failure }],
    });
    expect(existsSync(pid)).toBe(false);
  });

  it('ends Helm when the check of the workspace is cancelled', async () => {
    const pid = watchHelm();
    const endless = '{{ range until 99999 }}{{ range until 99999 }}{{ end }}{{ end }}';
    const code = await editor(ovenWith({ [SERVICE]: service(endless) }));
    const stop = new CancellationTokenSource();
    const answer = code.client.request('etcdList/checkWorkspace', null, stop.token);
    await expect.poll(() => readFileSync(pid, 'utf8')).toMatch(/\n/);
    const helmId = readFileSync(pid, 'utf8').trim();
    stop.cancel();
    await expect(answer).rejects.toMatchObject({ data: { code: 'cancelled' } });
    await expect.poll(() => existsSync(`/proc/${helmId}`), { timeout: 15_000 }).toBe(false);
  });

  it('ends a render that an edit has made outdated', async () => {
    const pid = watchHelm();
    const endless = '{{ range until 99999 }}{{ range until 99999 }}{{ end }}{{ end }}';
    const code = await editor(ovenWith({ [SERVICE]: service(endless) }));
    await code.open(SERVICE);
    await expect.poll(() => readFileSync(pid, 'utf8')).toMatch(/\n/);
    const first = readFileSync(pid, 'utf8').trim();
    await code.type(SERVICE, service(WRONG));
    // An answer means that the server has read the edit.
    await code.notes().toEqual([]);
    await expect.poll(() => existsSync(`/proc/${first}`), { timeout: 15_000 }).toBe(false);
    await code.marks().toEqual(MARKED);
  });
});
