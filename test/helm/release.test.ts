/** A chart's values, release and namespace, from `.etcd-list.yaml` and from flags. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { runCommand } from '#test/processes/inProcess';
import { deployment, LABELS, service } from './charts';
import { describeHelm, lintHelm, ovenWith } from './support';

const SERVICE = 'templates/service.yaml';
const setup = (text: string) => ({ '.etcd-list.yaml': `charts: {oven: {${text}}}` });

describeHelm('a named release', (helm) => {
  it('is rendered under its name, and the flag wins', async () => {
    const files = { [SERVICE]: service('app: oven\n        release: web') };
    const root = ovenWith(files, setup('release: web'));
    expect((await lintHelm(helm, [root])).found).toEqual([]);
    const { found, message, findings } = await lintHelm(helm, [root, '--release=webs']);
    expect(found).toEqual(['service.yaml:8 selects-no-pod']);
    expect(message).toContain('release=webs');
    // It would write the name into the template.
    expect(findings[0]?.fixes).toEqual([]);
  });

  it('keeps a fix that only looks like its name', async () => {
    const root = ovenWith({
      [SERVICE]: service('app: ovne\n        release: {{ .Release.Name }}'),
    });
    const { findings } = await lintHelm(helm, [root, '--release=oven']);
    expect(findings.map(({ fixes }) => fixes)).toEqual([['Did you mean oven?']]);
  });

  it('is missed in a selector that has its name as plain text', async () => {
    const root = ovenWith({ [SERVICE]: service('app: oven') });
    const { found } = await lintHelm(helm, [root, '--release=oven']);
    expect(found).toEqual(['service.yaml:6 selector-lacks-release']);
  });

  it('is not missed in a chart whose fixed names hold it', async () => {
    const fixed = (text: string): string =>
      text.replace(/\{\{ include "oven.name" . \}\}/, 'web-oven');
    const root = ovenWith({
      [SERVICE]: fixed(service('app: oven')),
      'templates/deployment.yaml': fixed(deployment({ selector: 'app: oven' })),
    });
    expect((await lintHelm(helm, [root, '--release=web'])).found).toEqual([]);
  });

  it.each(['shop', '{{ .Release.Namespace }}'])('is in its namespace, with %s', async (written) => {
    const text = service().replace('metadata:\n', `metadata:\n  namespace: ${written}\n`);
    const root = ovenWith({ [SERVICE]: text }, setup('namespace: shop'));
    expect((await lintHelm(helm, [root])).found).toEqual([]);
  });

  it('gets the values of the file, and then those of the flags', async () => {
    const files = {
      'values.yaml': 'app: oven',
      [SERVICE]: service('app: {{ .Values.app }}\n        release: {{ .Release.Name }}'),
    };
    const root = ovenWith(files, { ...setup('values: [prod.yaml]'), 'prod.yaml': 'app: stove' });
    expect((await lintHelm(helm, [join(root, 'oven')])).message).toContain('app=stove');
    const flags = ['--values', join(root, 'oven/values.yaml')];
    expect((await lintHelm(helm, [root, ...flags])).found).toEqual([]);
  });

  it('is not rendered if its chart is excluded', async () => {
    const root = ovenWith({ [SERVICE]: '{{ broken' }, { '.etcd-list.yaml': 'exclude: [oven]' });
    expect(await lintHelm(helm, [root])).toMatchObject({ code: 0, charts: [], findings: [] });
  });
});

describeHelm("the release's namespace", (helm) => {
  const OWN = '{{ .Release.Namespace }}';
  const placed = (text: string, namespace: string): string =>
    namespace ? text.replace('metadata:\n', `metadata:\n  namespace: ${namespace}\n`) : text;
  const serving = (ofService: string, ofPods: string, selector?: string) => ({
    [SERVICE]: placed(service(selector), ofService),
    'templates/deployment.yaml': placed(deployment(), ofPods),
  });
  const monitoring = (kind: string, spec: string): string =>
    `apiVersion: monitoring.coreos.com/v1\nkind: ${kind}\nmetadata:\n  name: {{ include "oven.name" . }}\nspec:\n  ${spec}\n`;
  const monitor = (watched: string) => ({
    'templates/monitor.yaml': monitoring(
      'PodMonitor',
      `selector:\n    matchLabels:\n      release: {{ .Release.Name }}\n  namespaceSelector:\n    matchNames: ["${watched}"]`,
    ),
  });
  /** Without `watched`, it has no `namespaceSelector`. */
  const monitorIn = (namespace: string, watched?: string) => {
    const text = monitor(watched ?? '')['templates/monitor.yaml'];
    const own = watched === undefined ? text.replace(/ +namespaceSelector:[^]*/, '') : text;
    return { 'templates/monitor.yaml': placed(own, namespace) };
  };
  const prometheus = (selector: string) => ({
    ...monitor(OWN),
    'templates/server.yaml': placed(
      monitoring('Prometheus', `podMonitorSelector: ${selector}`),
      'shop',
    ),
  });

  it.each([
    ['Pods without a namespace', serving('shop', '')],
    ['Pods in it', serving('shop', OWN)],
    ['a Service in it', serving(OWN, 'shop')],
    [
      'a value that falls back to it',
      serving('{{ .Values.ns | default .Release.Namespace }}', 'shop'),
    ],
    [
      'Pods above an object in default',
      {
        ...serving('shop', ''),
        'templates/deployment.yaml': `${deployment()}---\n${placed(service(undefined, '-b'), 'default')}`,
      },
    ],
    [
      'Pods whose apiVersion is a value',
      {
        ...serving('shop', ''),
        'templates/deployment.yaml': deployment().replace('apps/v1', '{{ .Values.api }}'),
        'values.yaml': 'api: apps/v1',
      },
    ],
    ['an empty value', serving('shop', '{{ .Values.ns | quote }}')],
    [
      'an annotation named namespace',
      {
        ...serving('shop', ''),
        'templates/deployment.yaml': deployment().replace(
          'metadata:\n',
          'metadata:\n  annotations:\n    namespace: default\n',
        ),
      },
    ],
    [
      'a monitor in a namespace that its Prometheus skips',
      {
        ...monitorIn('shop'),
        'templates/deployment.yaml': placed(deployment(), 'shop'),
        'templates/service.yaml': '',
        'templates/server.yaml': monitoring('Prometheus', 'podMonitorSelector: {}'),
      },
    ],
    ['a Prometheus in another namespace', prometheus('{}')],
  ])('is compared only if the user names it: %s', async (_, files) => {
    const root = ovenWith(files);
    expect((await lintHelm(helm, [root])).found).toEqual([]);
    expect((await lintHelm(helm, [root, '-n', 'default'])).message).toContain(' namespace ');
  });

  it.each([
    ['two written namespaces', serving('shop', 'depot'), 'in namespace depot'],
    [
      'those of a monitor',
      { ...serving('depot', 'depot'), ...monitor('shop') },
      'in namespace depot',
    ],
    ['a Service in a written default', serving('default', 'shop'), 'in namespace shop'],
    ['Pods in a written default', serving('shop', '"default"'), 'in namespace default'],
    [
      'a default from the values',
      { ...serving('{{ .Values.ns }}', 'shop'), 'values.yaml': 'ns: default' },
      'in namespace shop',
    ],
    [
      'a quoted default from the values',
      { ...serving('{{ $.Values.ns | quote }}', 'shop'), 'values.yaml': 'ns: default' },
      'in namespace shop',
    ],
    [
      'a monitor of a written default',
      { ...serving('shop', 'shop'), ...monitor('default') },
      'in namespace shop',
    ],
    [
      'a monitor in a written default',
      {
        ...prometheus('{}'),
        'templates/monitor.yaml': placed(monitor(OWN)['templates/monitor.yaml'], 'default'),
      },
      'skips the namespace default',
    ],
    ['a monitor beside Prometheus', monitorIn('metrics'), "is in the release's namespace."],
    [
      'a monitor of its own namespace',
      monitorIn('metrics', 'metrics'),
      "in the release's namespace, which",
    ],
    ['a monitor of another namespace', monitor('shop'), "in the release's namespace, which"],
    ['a monitor of default', monitor('default'), "in the release's namespace, which"],
    ['a monitor of it', { ...serving('shop', 'shop'), ...monitor(OWN) }, 'in namespace shop'],
    [
      'a label that holds it',
      {
        'templates/deployment.yaml': deployment({ labels: `${LABELS}\n        home: ${OWN}` }),
        [SERVICE]: service(`${LABELS}\n        home: shop`),
      },
      `has home=${OWN} instead`,
    ],
    [
      "a workload's selector that holds it",
      { 'templates/deployment.yaml': deployment({ selector: `${LABELS}\n        home: ${OWN}` }) },
      `home=${OWN}`,
    ],
    ['a wrong label', serving(OWN, OWN, 'app: ovne'), 'app=oven'],
    [
      "a Prometheus' label",
      prometheus('{matchLabels: {team: a}}'),
      "asks for team=a, and skips the release's namespace:",
    ],
  ])('is not needed to report %s', async (_, files, text) => {
    expect((await lintHelm(helm, [ovenWith(files)])).message).toContain(text);
  });

  const misspelling = (files: ReturnType<typeof monitor>) => ({
    'templates/monitor.yaml': files['templates/monitor.yaml'].replace(
      'release: ',
      'app: ovne\n      release: ',
    ),
  });

  it.each([
    ['a Service in default', serving('default', '', 'app: ovne')],
    ['Pods in default', serving(OWN, 'default', 'app: ovne')],
    ['both in default', serving('default', 'default', 'app: ovne')],
    ['a monitor in default', misspelling(monitorIn('default'))],
    ['a monitor of default', misspelling(monitor('default'))],
    [
      'a monitor of it, and Pods in default',
      { ...serving('default', 'default'), ...misspelling(monitor(OWN)) },
    ],
  ])('does not hide or repeat a typo: %s', async (_, files) => {
    const { findings } = await lintHelm(helm, [ovenWith(files)]);
    expect(findings.filter(({ code }) => code === 'selects-no-pod')).toMatchObject([
      { fixes: ['Did you mean oven?'] },
    ]);
  });

  it.each([
    ['a Service in default', serving('default', '')],
    ['Pods in default', serving(OWN, 'default')],
    ['a Service in it, and Pods elsewhere', serving(OWN, 'shop')],
  ])('leaves no warning about %s', async (_, files) => {
    const other = {
      'templates/other.yaml': placed(
        deployment({
          suffix: '-b',
          selector: 'a: {{ .Release.Name }}',
          labels: 'a: {{ .Release.Name }}',
        }),
        'default',
      ),
    };
    expect((await lintHelm(helm, [ovenWith({ ...files, ...other })])).found).toEqual([]);
  });

  it.each([
    ['in it', monitorIn(OWN)],
    ['without a namespace', monitorIn('')],
    ['elsewhere that watches it', monitorIn('metrics', OWN)],
  ])('is found by a monitor %s', async (_, files) => {
    expect((await lintHelm(helm, [ovenWith(files)])).found).toEqual([]);
  });

  it('is not seen in a longer name', async () => {
    const root = ovenWith({
      'templates/deployment.yaml': deployment({
        labels: `${LABELS}\n        queue: {{ .Release.Name }}-nsq`,
      }),
      [SERVICE]: service(`${LABELS}\n        queue: other`),
    });
    const { message } = await lintHelm(helm, [root, '--release=my-release']);
    expect(message).toContain('has queue=my-release-nsq instead');
  });

  it('is never written into a template by a fix', async () => {
    const { findings } = await lintHelm(helm, [
      ovenWith({
        'templates/deployment.yaml': deployment({ labels: `${LABELS}\n        home: ${OWN}` }),
        [SERVICE]: service(`${LABELS}\n        home: release-sn`),
      }),
    ]);
    expect(findings).toMatchObject([{ code: 'selects-no-pod', fixes: [] }]);
  });
});

it('does not turn Helm on for a chart of the file', async () => {
  const { code, stdout } = await runCommand([
    'lint',
    '-ojson',
    ovenWith({}, setup('release: web')),
  ]);
  expect(code).toBe(0);
  expect(JSON.parse(stdout)).not.toHaveProperty('charts');
});
