import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { ObjectIndex } from '#selectors/language/across/objectIndex';
import type { Diagnostic } from '#selectors/language/diagnostics';
import { openDocument } from '#selectors/language/openDocument';
import { runRules } from '#selectors/language/across/runRules';
import { Builds } from '#selectors/language/kustomize/builds';

type Files = string | Readonly<Record<string, string>>;

function check(files: Files): Diagnostic[] {
  const index = new ObjectIndex();
  const analyzed = Object.entries(typeof files === 'string' ? { 'a.yaml': files } : files).map(
    ([file, text]) => {
      const path = resolve('/repo', file);
      const analysis = openDocument({ uri: path, languageId: '', text })!.analyze();
      index.set(path, analysis.summary);
      return { path, analysis };
    },
  );
  const builds = new Builds(index);
  return analyzed.flatMap(({ path, analysis }) =>
    builds.apply(runRules(analysis, { index, path }).diagnostics, path),
  );
}

const codes = (files: Files): string[] =>
  check(files).flatMap(({ code }) => (code === 'overlapping-workloads' ? [] : code));
const message = (files: Files): string =>
  check(files)
    .map((each) => each.message)
    .join('\n');

/** `name` may go on with more metadata. */
const object = (version: string, kind: string, name: string, spec: string): string =>
  `---\napiVersion: ${version}\nkind: ${kind}\nmetadata: {name: ${name} }\nspec: {${spec} }\n`;

const template = (labels: string, container: string): string =>
  `template: {metadata: {labels: {${labels}} }, spec: {containers: [{name: a, ${container} }]} }`;

const HTTP = 'ports: [{name: http, containerPort: 8080}]';
const APP = 'app: cart';

const deployment = (name: string, labels = APP, container = HTTP): string =>
  object(
    'apps/v1',
    'Deployment',
    name,
    `selector: {matchLabels: {${labels}} }, ${template(labels, container)}`,
  );

const job = (name: string, container = ''): string =>
  object('batch/v1', 'Job', name, template(APP, container));

const cronJob = (name: string, labels = APP): string =>
  object('batch/v1', 'CronJob', name, `jobTemplate: {spec: {${template(labels, '')} } }`);

const service = (
  name: string,
  port = 'port: 80, targetPort: 8080',
  more = '',
  selector = APP,
): string =>
  object(
    'v1',
    'Service',
    `${name}, labels: {${APP}}`,
    `selector: {${selector}}, ports: [{name: web, ${port} }], ${more}`,
  );

const monitor = (endpoint = 'port: web', more = '', labels = APP): string =>
  object(
    'monitoring.coreos.com/v1',
    'ServiceMonitor',
    'cart',
    `selector: {matchLabels: {${labels}} }, endpoints: [{${endpoint} }], ${more}`,
  );

const CART = deployment('cart');
const SERVED = service('cart') + CART;

describe('a Service that selects more Pods', () => {
  it('names the Job and the effect', () => {
    expect(check({ 'a.yaml': SERVED, 'job.yaml': job('sweep') })).toMatchObject([
      {
        code: 'selects-extra-pods',
        message:
          'This Service also selects the Pods of Job sweep (job.yaml:5). While ready, they get a share of its traffic, which fails unless they listen on port 8080.',
        related: [{ message: 'Labels of Job sweep' }, { message: 'Labels of Deployment cart' }],
      },
    ]);
  });

  it('names every extra workload in one warning', () => {
    const text = SERVED + cronJob('sweep') + deployment('worker', APP, '') + deployment('canary');
    const found = check(text).filter(({ code }) => code === 'selects-extra-pods');
    expect(found.map(({ related = [] }) => related.map((each) => each.message))).toEqual([
      ['Labels of CronJob sweep', 'Labels of Deployment cart', 'Labels of Deployment worker'],
    ]);
    expect(found[0]?.message).toContain('CronJob sweep (line 15) and Deployment worker (line 20).');
  });

  it('says that there may be more workloads than it compared', () => {
    const jobs = Array.from({ length: 25 }, (_, i) => job(`j${i}`));
    expect(message(SERVED + jobs.join(''))).toContain('Job j18 (line 105), and perhaps more.');
  });

  it('names the workloads of a build, without a deleted one', () => {
    const files = {
      'a.yaml': SERVED + job('one') + job('two') + job('three'),
      'kustomization.yaml': `resources: [a.yaml]
patches:
- patch: '{apiVersion: batch/v1, kind: Job, metadata: {name: two}, $patch: delete}'`,
    };
    expect(message(files)).toMatch(/Pods of Job one \([^)]+\) and Job three \(/);
  });

  it('also names a workload that only the build adds to the Service', () => {
    const labels = '{template: {metadata: {labels: {app: cart}}}}';
    const patch = `{apiVersion: apps/v1, kind: Deployment, metadata: {name: late}, spec: ${labels}}`;
    const files = {
      'a.yaml': SERVED + job('one') + deployment('late', 'tier: x', ''),
      'kustomization.yaml': `resources: [a.yaml]\npatches:\n- patch: '${patch}'`,
    };
    const found = check(files).filter(({ message: text }) => text.includes('Job one'));
    expect(found).not.toEqual([]);
    for (const each of found) expect(each.message).toContain('and Deployment late');
  });

  it('suggests no label, since the running Pods may lack it', () => {
    const text = service('cart') + deployment('cart', `${APP}, tier: web`) + job('sweep');
    expect(message(text)).toMatch(/listen on port 8080\.$/);
  });

  it('does not promise that Pods without the named port get no traffic', () => {
    const named = service('cart', 'port: 80, targetPort: http');
    expect(message(named + CART + job('sweep'))).toContain('an ingress controller may answer 502');
  });

  it.each([
    ['a CronJob', SERVED + cronJob('sweep')],
    ['a CronJob with the name of the Deployment', SERVED + cronJob('cart')],
    [
      'a Job that leaves out the namespace',
      service('cart, namespace: a') + deployment('cart, namespace: a') + job('sweep'),
    ],
    ['a Job with a variable in its script', SERVED + job('sweep', 'args: ["rm ${DIR}/old"]')],
    ['a worker without the port', SERVED + deployment('worker', APP, '')],
    [
      'a Job, if nothing declares the port',
      service('cart') + deployment('cart', APP, '') + job('sweep'),
    ],
    ['a Job, without a targetPort', service('cart', 'port: 8080') + CART + job('sweep')],
    [
      'a hook of an upgrade',
      SERVED + job('sweep, annotations: {helm.sh/hook: "pre-install,pre-upgrade"}'),
    ],
  ])('warns of %s', (_, text) => {
    expect(codes(text)).toEqual(['selects-extra-pods']);
  });

  it.each([
    ['a named port', service('cart', 'port: 80, targetPort: http'), 'no port named http'],
    ['a headless Service', service('cart', 'port: 8080', 'clusterIP: None'), 'Its DNS name'],
  ])('only informs with %s', (_, text, effect) => {
    expect(codes(text + CART + job('sweep'))).toEqual(['lists-extra-pods']);
    expect(message(text + CART + job('sweep'))).toContain(effect);
  });

  it.each<[string, Files]>([
    ['a canary with the port', SERVED + deployment('canary')],
    ['a Job that declares the port', SERVED + job('driver', HTTP)],
    [
      'a workload that is probed on the port',
      SERVED + deployment('b', APP, 'readinessProbe: {tcpSocket: {port: 8080} }'),
    ],
    [
      'two workloads that declare no port',
      service('cart') + deployment('a', APP, '') + deployment('b', APP, ''),
    ],
    ['a Service for Jobs alone', service('cart') + job('a') + job('b')],
    [
      'a Job of another namespace',
      service('cart, namespace: a') + deployment('cart, namespace: a') + job('sweep, namespace: b'),
    ],
    ['a Job in another folder', { 'a/a.yaml': SERVED, 'b/job.yaml': job('sweep') }],
    [
      'a hook that runs before the Service exists',
      SERVED + job('sweep, annotations: {helm.sh/hook: pre-install}'),
    ],
    [
      'a test Pod',
      SERVED + object('v1', 'Pod', `test, labels: {${APP}}`, 'containers: [{name: a}]'),
    ],
    [
      'a port that a template fills in',
      SERVED + deployment('b', APP, 'ports: [{containerPort: {{ .port }} }]'),
    ],
    ['a port that is a variable', SERVED + deployment('b', APP, 'ports: [{containerPort: $PORT}]')],
    [
      'a headless Service without ports',
      object('v1', 'Service', 'cart', `clusterIP: None, selector: {${APP}}`) + CART + job('sweep'),
    ],
    [
      'files that a patch may change',
      {
        'a.yaml': SERVED + job('sweep'),
        'kustomization.yaml': 'resources: [a.yaml]\npatches: [{path: p.yaml}]',
      },
    ],
  ])('reports nothing for %s', (_, files) => {
    expect(codes(files)).toEqual([]);
  });
});

describe('a ServiceMonitor whose port is on no selected Service', () => {
  const MISSING = monitor('port: metrics');
  const withPort = (name: string, labels = APP, spec = `selector: {${APP}}`): string =>
    object(
      'v1',
      'Service',
      `stats, labels: {${labels}}`,
      `ports: [{name: ${name}, port: 81}], ${spec}`,
    );

  it('names the ports that exist', () => {
    expect(check(SERVED + withPort('admin') + MISSING)).toMatchObject([
      {
        code: 'selects-no-service',
        message: expect.stringMatching(
          /port named metrics: Service cart .*has web; Service stats .*has admin\.$/,
        ) as string,
      },
    ]);
  });

  it('is reported if only a Service with other labels has the port', () => {
    expect(codes(SERVED + withPort('metrics', 'app: stats') + MISSING)).toEqual([
      'selects-no-service',
    ]);
  });

  const DROPS = 'relabelings: [{action: drop, sourceLabels: [service]}]';

  it.each([
    ['port: metrics', ['metrics']],
    ['port: web}, {port: wbe', ['wbe']],
    ['port: metrics}, {port: wbe', ['metrics', 'wbe']],
    ['port: metrics}, {targetPort: http', ['metrics']],
    ['port: metrics}, {port: "web|admin"', ['metrics']],
    [`port: metrics, ${DROPS}`, ['metrics']],
  ])('is marked at each missing port of {%s}, with its selector as the anchor', (ends, ports) => {
    const text = SERVED + monitor(ends);
    const textOf = (span?: Diagnostic['span']): string => text.slice(span?.start, span?.end);
    const marked = check(text).map(({ span, anchor }) => [textOf(span), textOf(anchor)]);
    expect(marked).toEqual(ports.map((port) => [port, 'selector']));
  });

  it.each<[string, Files]>([
    ['one of two Services has the port', SERVED + withPort('metrics') + MISSING],
    [
      'each endpoint has its Service',
      SERVED + withPort('metrics') + monitor('port: metrics}, {port: web'),
    ],
    ['its port is a pattern, and it drops targets', SERVED + monitor(`port: "w.*", ${DROPS}`)],
    ['it has a targetPort, and drops targets', SERVED + monitor(`targetPort: http, ${DROPS}`)],
    ['a template may change an endpoint', SERVED + monitor('port: metrics, {{ .more }}: a')],
    ['a Service has the ports of its Endpoints', SERVED + withPort('admin', APP, '') + MISSING],
    ["a template fills in a port's name", SERVED + withPort('"{{ .name }}"') + MISSING],
    [
      'an operator may add a Service',
      SERVED + object('db.example/v1', 'Database', 'books', '') + MISSING,
    ],
    [
      'a patch may change the ports',
      {
        'a.yaml': SERVED + MISSING,
        'kustomization.yaml': 'resources: [a.yaml]\npatches: [{path: p.yaml}]',
      },
    ],
  ])('is not reported if %s', (_, files) => {
    expect(codes(files)).toEqual([]);
  });
});

describe('a ServiceMonitor with a wrong label and a wrong port', () => {
  const TYPO = 'app: crat';
  const BOTH = monitor('port: metrics', '', TYPO);
  const named = (name: string, labels: string, port: string): string =>
    object('v1', 'Service', `${name}, labels: {${labels}}`, `selector: {${APP}}, ports: [${port}]`);
  const STATS = '{name: metrics, port: 81}';

  it.each([
    ['a misspelled value', SERVED + BOTH],
    ['a misspelled key', SERVED + monitor('port: metrics', '', 'apps: cart')],
    ['another value', SERVED + monitor('port: metrics', '', 'app: basket')],
    ['a label too many', SERVED + monitor('port: metrics', '', `${APP}, tier: front`)],
    ['a typo, and another name', service('till') + CART + BOTH],
    ['the port only on a stranger', SERVED + named('stats', 'app: stats', STATS) + BOTH],
    [
      'a misspelled key, and the port only on a stranger',
      SERVED + named('stats', 'app: stats', STATS) + monitor('port: metrics', '', 'apps: cart'),
    ],
    ['a right port too', SERVED + monitor('port: web}, {port: metrics', '', TYPO)],
  ])('gets both in one warning if it has %s', (_, files) => {
    expect(codes(files)).toEqual(['selects-no-service']);
    expect(message(files)).toMatch(/\. That Service also has no port named metrics: it has web\.$/);
  });

  it('names each missing port once', () => {
    const ends = 'port: metrics}, {port: admin}, {port: metrics';
    expect(message(named('cart', APP, '{port: 80}') + CART + monitor(ends, '', TYPO))).toContain(
      'no port named metrics or admin: it has no named port.',
    );
  });

  it.each<[string, Files]>([
    ['the port is right', SERVED + monitor('port: web', '', TYPO)],
    ['it names a targetPort', SERVED + monitor('targetPort: http', '', TYPO)],
    ['a Service with the same labels has the port', SERVED + named('till', APP, STATS) + BOTH],
    [
      'another Service that meets its expression has the port',
      named('cart', `${APP}, tier: a`, '{name: web}') +
        named('till', `${APP}, tier: b`, STATS) +
        CART +
        BOTH.replace('matchLabels', 'matchExpressions: [{key: tier, operator: Exists}], $&'),
    ],
    [
      "a template fills in a port's name",
      named('cart', APP, '{name: "{{ .name }}"}') + CART + BOTH,
    ],
    [
      'an operator may add a Service',
      SERVED + object('db.example/v1', 'Database', 'books', '') + BOTH,
    ],
    [
      'only another Service is applied with it',
      {
        'a/a.yaml': service('till') + CART + monitor('port: metrics', '', 'app: basket'),
        'b/b.yaml': service('cart'),
      },
    ],
    [
      'the Service only shares a label',
      service('till') + CART + monitor('port: metrics', '', `${APP}, tier: front`),
    ],
  ])('gets a warning only about the label if %s', (_, files) => {
    expect(message(files)).toMatch(/^This ServiceMonitor selects no Service: /);
    expect(message(files)).not.toContain('port');
  });
});

describe('a ServiceMonitor with two Services', () => {
  const TWINS = SERVED + service('peers', 'port: 8080, targetPort: http', 'clusterIP: None');
  const relabeled = (rule: string): string => monitor(`port: web, relabelings: [{${rule} }]`);
  const dropping = (labels: string, action = 'drop'): string =>
    monitor(`port: web, metricRelabelings: [{action: ${action}, sourceLabels: [${labels}]}]`);

  it('names both, the effect and the change', () => {
    expect(check(TWINS + monitor())).toMatchObject([
      {
        code: 'scraped-twice',
        message:
          'This ServiceMonitor scrapes port web of the same Pods twice, through Service cart (line 4) and Service peers (line 14). Prometheus stores each series twice, so sums double.',
        related: [{ message: 'Labels of Service cart' }, { message: 'Labels of Service peers' }],
      },
    ]);
  });

  it.each([
    ['a targetPort by name', TWINS + monitor('targetPort: http')],
    [
      'a targetPort that one Service lacks',
      SERVED + service('b', 'port: 9') + monitor('targetPort: 8080'),
    ],
    ['equal selectors for the Pods of an operator', service('a') + service('b') + monitor()],
    ['a metric relabeling that drops some metrics', TWINS + dropping('__name__')],
    ['a metric relabeling that copies a label', TWINS + dropping('service', 'replace')],
    ['a relabeling that adds a label', TWINS + relabeled('targetLabel: team, replacement: a')],
    [
      'a relabeling that keeps some Pods',
      TWINS + relabeled('action: keep, sourceLabels: [__meta_kubernetes_pod_ready]'),
    ],
  ])('warns with %s', (_, text) => {
    expect(codes(text)).toEqual(['scraped-twice']);
  });

  it.each([
    [
      'a relabeling that drops a Service',
      TWINS + relabeled('action: Drop, sourceLabels: [__meta_kubernetes_service_name]'),
    ],
    ['a metric relabeling that drops a Service', TWINS + dropping('service')],
    ['a metric relabeling that keeps one job', TWINS + dropping('__name__, job', 'Keep')],
    ['a relabeling that probes each Service', TWINS + relabeled('targetLabel: __param_target')],
    ['one port name for two ports', SERVED + service('b', 'port: 9090') + monitor()],
    [
      'a named port that the Pods lack',
      SERVED + service('b', 'port: 80, targetPort: admin') + monitor(),
    ],
    [
      'Services of different Pods',
      SERVED + service('b', 'port: 8080', '', 'app: b') + deployment('b', 'app: b') + monitor(),
    ],
    [
      'Services in two namespaces',
      service('a, namespace: a') +
        service('b, namespace: b') +
        monitor('port: web', 'namespaceSelector: {any: true}'),
    ],
  ])('reports nothing for %s', (_, text) => {
    expect(codes(text)).toEqual([]);
  });

  it('skips Services in a namespace that it does not watch', () => {
    const services = service('a, namespace: a') + service('b, namespace: a');
    const watching = (name: string): string =>
      monitor('port: web', `namespaceSelector: {matchNames: [${name}]}`);
    expect(codes(services + watching('a'))).toContain('scraped-twice');
    expect(codes(services + watching('b'))).not.toContain('scraped-twice');
  });
});

describe('the label of an operator scaffold', () => {
  const LABEL = 'control-plane: controller-manager';
  const METRICS = service('metrics', 'port: 8080', '', LABEL);

  it('gets a note if a Service or monitor selects nothing else', () => {
    expect(check(METRICS + deployment('manager', LABEL))).toMatchObject([
      { code: 'scaffold-selector', related: [{ message: 'Labels of Deployment manager' }] },
    ]);
    expect(codes(monitor('port: web', '', LABEL))).toEqual(['scaffold-selector']);
  });

  it('gets none beside another label, also one that Kustomize adds', () => {
    expect(codes(service('metrics', 'port: 8080', '', `${LABEL}, ${APP}`))).toEqual([]);
    const kustomization = `resources: [a.yaml]\nlabels: [{includeSelectors: true, pairs: {${APP}} }]`;
    expect(codes({ 'a.yaml': METRICS, 'kustomization.yaml': kustomization })).toEqual([]);
  });
});

describe('a budget that selects Jobs', () => {
  const spec = `maxUnavailable: 1, selector: {matchLabels: {${APP}} }`;
  const GUARDED = object('policy/v1', 'PodDisruptionBudget', 'cart', spec) + CART;

  it('names every Job in one warning', () => {
    const found = check(GUARDED + job('one') + cronJob('two'));
    expect(found.filter(({ code }) => code === 'budget-selects-job')).toMatchObject([
      {
        message: expect.stringContaining(
          'Job one (line 15) and CronJob two (line 20). While',
        ) as string,
        related: [{ message: 'Labels of Job one' }, { message: 'Labels of CronJob two' }],
      },
    ]);
  });

  it('says that there may be more Jobs than it compared', () => {
    const jobs = Array.from({ length: 25 }, (_, i) => job(`j${i}`));
    expect(message(GUARDED + jobs.join(''))).toContain(', and perhaps more. While one');
  });
});

describe('a budget that selects no Pod', () => {
  const budget = object(
    'policy/v1',
    'PodDisruptionBudget',
    'db',
    'selector: {matchLabels: {app: ledger} }',
  );

  it('is not meant for a CronJob just because they share a file', () => {
    expect(codes(budget + cronJob('db-backup'))).toEqual([]);
  });

  it('is meant for a CronJob with almost its labels', () => {
    expect(codes(budget + cronJob('db-backup', 'app: legder'))).toEqual(['selects-no-pod']);
  });
});

it('does not take any workload of the file for the Pods that a program creates', () => {
  const selecting = (label: string): string => service('engines', 'port: 80', '', label) + CART;
  expect(codes(selecting('example.com/part: engine'))).toEqual([]);
  expect(codes(selecting('app.kubernetes.io/name: engine'))).toEqual(['selects-no-pod']);
});

describe('an empty value', () => {
  const selecting = (expression: string): string =>
    object(
      'policy/v1',
      'PodDisruptionBudget',
      'a',
      `selector: {matchLabels: {team: ""}, matchExpressions: [${expression}]}`,
    );

  it('gets a warning beside Exists of the same key', () => {
    expect(check(selecting('{key: team, operator: Exists}'))).toMatchObject([
      { code: 'no-effect', message: expect.stringContaining('label team is empty') as string },
    ]);
  });

  it.each([
    ['[""]', ['no-effect']],
    ['["", shop]', []],
  ])('is judged alike in matchExpressions: In %s', (values, expected) => {
    const expressions = `{key: tier, operator: In, values: ${values}}, {key: tier, operator: Exists}`;
    expect(codes(selecting(expressions))).toEqual(expected);
  });

  it('gets none otherwise', () => {
    expect(codes(selecting('{key: tier, operator: Exists}'))).toEqual([]);
  });
});

describe('an old node label', () => {
  const role = (name: string): string => `{key: node-role.kubernetes.io/${name}, operator: Exists}`;
  const term = (name: string): string => `{matchExpressions: [${role(name)}]}`;
  const pod = (affinity: string, more = ''): string =>
    object('v1', 'Pod', 'a', `affinity: {nodeAffinity: {${affinity} } }, ${more}`);
  const required = (...names: string[]): string =>
    `requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [${names.map(term).join()}]}`;

  it('gets no warning if another term has the new one', () => {
    expect(codes(pod(required('control-plane', 'master')))).toEqual([]);
    const terms = ['master', 'control-plane'].map(
      (name) => `{weight: 1, preference: ${term(name)} }`,
    );
    expect(
      codes(pod(`preferredDuringSchedulingIgnoredDuringExecution: [${terms.join()}]`)),
    ).toEqual([]);
  });

  it('gets a warning if only a toleration has the new one', () => {
    expect(codes(pod(required('master'), `tolerations: [${role('control-plane')}]`))).toEqual([
      'deprecated',
    ]);
  });
});

it('says that a workload must be recreated to change its selector', () => {
  const selecting = (selector: string): string =>
    object('apps/v1', 'Deployment', 'cart', `selector: {${selector} }, ${template(APP, '')}`);
  const twice = `matchLabels: {${APP}}, matchExpressions: [{key: app, operator: In, values: [cart]}]`;
  expect(message(selecting(twice))).toContain('recreate');
  expect(check(selecting('matchLabels: {app: crat}'))[0]?.fixes).toEqual([]);
});

describe("a ServiceMonitor whose targetPort is a Service's port", () => {
  const MAPPED = service('cart', 'name: web, port: 80, targetPort: http');
  const BY_NUMBER = monitor('targetPort: 80');

  it.each([
    ['80', 'name: web, port: 80, targetPort: http', 'http'],
    ['80', 'port: 80, targetPort: 8080', '8080'],
    ['web', 'name: web, port: 80, targetPort: 8080', '8080'],
  ])('is marked at %s if the Service has {%s}', (value, port, target) => {
    const text = service('cart', port) + CART + monitor(`targetPort: ${value}`);
    const [found, ...others] = check(text);
    expect([found?.code, others]).toEqual(['selects-no-service', []]);
    expect(text.slice(found?.span.start, found?.span.end)).toBe(value);
    expect(found?.message).toMatch(`maps ${value} to port ${target} of Deployment cart`);
  });

  it.each<[string, Files]>([
    ["it is the container's number", MAPPED + CART + monitor('targetPort: 8080')],
    ["it is the container's name", MAPPED + CART + monitor('targetPort: http')],
    ['the endpoint also has a port', MAPPED + CART + monitor('port: web, targetPort: 80')],
    ['no Service has it, since a sidecar may', MAPPED + CART + monitor('targetPort: 15090')],
    ['the Service passes it on', service('cart', 'port: 80') + CART + BY_NUMBER],
    ['no file has the Pods', MAPPED + BY_NUMBER],
    [
      'a container declares it too',
      MAPPED +
        deployment('cart', APP, 'ports: [{name: http, containerPort: 8080}, {containerPort: 80}]') +
        BY_NUMBER,
    ],
    [
      'only a probe has the mapped port',
      service('cart', 'port: 80, targetPort: 8080') +
        deployment('cart', APP, 'readinessProbe: {tcpSocket: {port: 8080} }') +
        BY_NUMBER,
    ],
    [
      'a template fills in the port of other Pods',
      MAPPED + CART + deployment('b', APP, 'ports: [{containerPort: {{ .port }} }]') + BY_NUMBER,
    ],
  ])('is not reported if %s', (_, files) => {
    expect(codes(files)).not.toContain('selects-no-service');
  });
});

describe("a ServiceMonitor whose targetPort misspells a container's port", () => {
  const SERVICE = service('cart', 'port: 80');
  const declaring = (name: string, workload = 'cart'): string =>
    deployment(workload, APP, `ports: [{name: ${name}, containerPort: 8080}]`);
  const PODS = declaring('metrics');
  const TYPO = monitor('targetPort: metircs');

  it('is marked at the name', () => {
    const text = SERVICE + PODS + TYPO;
    const [found, ...others] = check(text);
    expect([found?.code, others]).toEqual(['selects-no-service', []]);
    expect(text.slice(found?.span.start, found?.span.end)).toBe('metircs');
    expect(found?.message).toMatch(
      /no container has the port metircs: Deployment cart \(line \d+\) has metrics\.$/,
    );
  });

  it.each<[string, Files]>([
    ['the name is right', SERVICE + PODS + monitor('targetPort: metrics')],
    ['the name is unlike any, as of a sidecar', SERVICE + PODS + monitor('targetPort: envoy')],
    ['the name has another number', SERVICE + PODS + monitor('targetPort: metrics2')],
    ['a number is close', SERVICE + PODS + monitor('targetPort: 8081')],
    ['other Pods of the Service have it', SERVICE + PODS + declaring('metircs', 'b') + TYPO],
    ['no file has the Pods', SERVICE + TYPO],
  ])('is not reported if %s', (_, files) => {
    expect(codes(files)).not.toContain('selects-no-service');
  });
});
