/** A Service that has both a selector and hand-written addresses. */
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { namespace, startFakeCluster } from '#test/apiServer/fakeCluster';
import { lint, withOverlay, type Files } from '#test/lint/overlayTrees';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';

const CODE = 'selector-with-endpoints';

/** `name` may go on with other metadata. */
const object = (kind: string, name: string, body: string, version = 'v1'): string =>
  `---\napiVersion: ${version}\nkind: ${kind}\nmetadata: {name: ${name} }\n${body}\n`;

const service = (spec = '', name = 'db'): string =>
  object('Service', name, `spec:\n  ports: [port: 5432]\n  ${spec}`);

const endpoints = (name = 'db', subsets = '[addresses: [ip: 192.0.2.7]]'): string =>
  object('Endpoints', name, `subsets: ${subsets}`);

const slice = (owner = 'db', targets = '[addresses: [192.0.2.7]]'): string =>
  object(
    'EndpointSlice',
    `outside, labels: {kubernetes.io/service-name: ${owner}}`,
    `endpoints: ${targets}`,
    'discovery.k8s.io/v1',
  );

const SELECTING = service('selector: {app: db}');
const OUTSIDE = service() + endpoints();
const LABELS = 'commonLabels: {stage: live}\n';

const merge = (kind: string, body: string, field = 'patches'): string =>
  `${field}: [patch: '{apiVersion: v1, kind: ${kind}, metadata: {name: db}, ${body} }']\n`;

const operate = (kind: string, operation: string, field = 'patches'): string =>
  `${field}: [{target: {kind: ${kind}, name: db}, patch: '[{${operation}}]'}]\n`;

const NO_SELECTOR = 'op: remove, path: /spec/selector';
const NEW_ADDRESSES = merge('Endpoints', 'subsets: [addresses: [ip: 192.0.2.8]]');

/** The warnings, each as `FOLDER/FILE:LINE MESSAGE`. */
async function warnings(files: Files | string): Promise<string[]> {
  const { findings } = await lint(typeof files === 'string' ? { 'a/db.yaml': files } : files);
  return findings
    .filter(({ code }) => code === CODE)
    .map(({ file, start, message }) => {
      const name = file.split(/[\\/]/).slice(-2).join('/');
      return `${name}:${start.line} ${message.replaceAll('\\', '/')}`;
    });
}

const places = async (files: Files): Promise<string[]> =>
  (await warnings(files)).map((each) => each.split(' ')[0] ?? '');

describe('in a plain file', () => {
  it('checks to the end if 1,500 namespaces have the same names', async () => {
    const documents = Array.from({ length: 1_500 }, (_, i) => {
      const name = `db, namespace: n${i}`;
      const isLast = i === 1_499;
      return [
        object('Pod', `${name}, labels: {app: store}`, ''),
        service(`selector: {app: ${isLast ? 'stroe' : 'store'}}`, name),
        endpoints(name, isLast ? undefined : '[]'),
      ].join('');
    });
    const { findings } = await lint({ 'a/all.yaml': documents.join('') });
    expect(findings.map(({ code }) => code).toSorted()).toEqual([CODE, 'selects-no-pod']);
  });

  it('marks the selector of the Service whose Endpoints have addresses', async () => {
    const other = service('selector: {app: web}', 'web');
    expect(await warnings(SELECTING + endpoints() + other)).toEqual([
      'a/db.yaml:7 This Service has a selector, so Kubernetes ignores the addresses of Endpoints db (line 10), and will erase them.',
    ]);
  });

  it('keeps the warning beside a cluster, which it does not ask for Endpoints', async () => {
    const { kubeconfig } = await startFakeCluster([namespace('shop')]);
    const folder = tempFolder({
      'db.yaml': SELECTING + endpoints(),
      'mail/kustomization.yaml': `resources: [mail.yaml]\n${LABELS}`,
      'mail/mail.yaml': endpoints('mail'),
    });
    const { stdout, stderr } = await runCommand(['lint', folder, '--kubeconfig', kubeconfig]);
    expect(stdout.split(CODE)).toHaveLength(2);
    expect(stdout + stderr).not.toContain('Not compared');
  });

  const OF_POD = '[addresses: [{ip: 10.0.0.1, targetRef: {kind: Pod, name: db-0} }]]';

  it.each<[string, Files | string]>([
    ['the Service has no selector', OUTSIDE],
    ['the selector is empty', service('selector: {}') + endpoints()],
    ['it is an alias', service('type: ExternalName\n  selector: {app: db}') + endpoints()],
    ['the Endpoints are empty', SELECTING + endpoints('db', '[]')],
    ['the Endpoints have only ports', SELECTING + endpoints('db', '[ports: [port: 1]]')],
    ['they have a similar name', SELECTING + endpoints('db-external')],
    ['they are in another namespace', SELECTING + endpoints('db, namespace: shop')],
    [
      'templates write both namespaces',
      service('selector: {app: db}', 'db, namespace: "${APP}"') +
        endpoints('db, namespace: "${DATA}"'),
    ],
    ['a template writes their namespace', SELECTING + endpoints('db, namespace: "${DATA}"')],
    [
      "a template writes the Service's namespace",
      service('selector: {app: db}', 'db, namespace: "${APP}"') + endpoints(),
    ],
    [
      'templates write both namespaces in a build',
      withOverlay(
        service('', 'db, namespace: "${APP}"') + endpoints('db, namespace: "${DATA}"'),
        LABELS,
      ),
    ],
    ['they are from a dump', SELECTING + endpoints('db, uid: a1')],
    ['they are from a cleaned dump', SELECTING + endpoints('db', OF_POD)],
    ['they are a custom kind', SELECTING + endpoints().replace('v1', 'example.com/v1')],
    ['they are in another file', { 'a.yaml': SELECTING, 'b.yaml': endpoints() }],
    ['they are an EndpointSlice', SELECTING + slice().replace('outside', 'db')],
    [
      'a template decides on the selector',
      service('{{- if .Values.local }}\n  selector: {app: db}\n  {{- end }}') + endpoints(),
    ],
    [
      'a template decides on the Service',
      `${SELECTING.replace('---', '{{- if .Values.local }}')}{{- else }}\n${OUTSIDE}{{- end }}`,
    ],
    [
      'a template decides on the Endpoints',
      `${SELECTING}${endpoints().replace('---', '---\n{{- if .Values.ips }}')}{{- end }}`,
    ],
  ])('reports nothing if %s', async (_, files) => {
    expect(await warnings(files)).toEqual([]);
  });
});

describe('in a Kustomize build', () => {
  it('marks the label that gives the Service a selector, which no longer counts as a match', async () => {
    const pod = object('Pod', 'web', 'spec: {containers: [name: a]}');
    const files = withOverlay(OUTSIDE + pod, LABELS);
    expect(await warnings(files)).toEqual([
      'prod/kustomization.yaml:2 In the build of kustomization.yaml: This label gives Service db (../base/all.yaml:3) a selector, so Kubernetes ignores the addresses of Endpoints db (../base/all.yaml:10), and will erase them.',
    ]);
    expect((await lint(files)).coverage).toMatchObject({ matched: 0, withFinding: 1 });
  });

  it('reports templated namespaces if the build replaces both', async () => {
    const base = service('', 'db, namespace: "${APP}"') + endpoints('db, namespace: "${DATA}"');
    expect(await places(withOverlay(base, `${LABELS}namespace: shop\n`))).toEqual([
      'prod/kustomization.yaml:2',
    ]);
  });

  it('says that a Service with an EndpointSlice also gets Pods', async () => {
    expect(await warnings(withOverlay(service() + slice(), LABELS))).toEqual([
      expect.stringContaining('traffic to the matching Pods as well as to EndpointSlice outside'),
    ]);
  });

  it('names each Service once, and prefers its Endpoints to its EndpointSlice', async () => {
    const others = service('', 'mail') + endpoints('mail') + service('', 'web');
    expect(await warnings(withOverlay(slice() + OUTSIDE + others, LABELS))).toEqual([
      expect.stringMatching(/Service db .* of Endpoints db /),
      expect.stringMatching(/Service mail .* of Endpoints mail /),
    ]);
  });

  const AT_LABEL = 'prod/kustomization.yaml:2';
  const AT_SELECTOR = 'base/all.yaml:7';
  const WITH_FILE = { 'prod/kustomization.yaml': 'resources: [../base, db.yaml]' };

  it.each<[string, Files, string]>([
    ['the Service has its own', withOverlay(SELECTING + endpoints(), LABELS), AT_SELECTOR],
    [
      'an overlay brings the Endpoints',
      withOverlay(SELECTING, '', { ...WITH_FILE, 'prod/db.yaml': endpoints() }),
      AT_SELECTOR,
    ],
    [
      'labels include selectors',
      withOverlay(OUTSIDE, 'labels: [{pairs: {a: b}, includeSelectors: true}]'),
      AT_LABEL,
    ],
    [
      'the build renames and moves both',
      withOverlay(
        service() + endpoints('db, namespace: old'),
        `${LABELS}namePrefix: eu-\nnamespace: shop`,
      ),
      AT_LABEL,
    ],
    [
      'a label fills an empty selector',
      withOverlay(service('selector: {}') + endpoints(), LABELS),
      AT_LABEL,
    ],
    [
      'a patch writes the selector',
      withOverlay(OUTSIDE, merge('Service', 'spec: {selector: {app: db} }')),
      AT_LABEL,
    ],
    [
      'a label follows the patch that removes the selector',
      withOverlay(SELECTING + endpoints(), LABELS + operate('Service', NO_SELECTOR)),
      AT_LABEL,
    ],
    [
      'a patch fills empty Endpoints',
      withOverlay(service() + endpoints('db', '[]'), LABELS + NEW_ADDRESSES),
      AT_LABEL,
    ],
    [
      'a patch changes an address',
      withOverlay(
        OUTSIDE,
        LABELS + operate('Endpoints', 'op: replace, path: /subsets/0/addresses/0/ip, value: a'),
      ),
      AT_LABEL,
    ],
  ])('warns once if %s', async (_, files, place) => {
    expect(await places(files)).toEqual([place]);
  });

  const BOTH = SELECTING + endpoints();
  const FLUX = object(
    'Kustomization',
    'apps',
    `spec:\n  ${operate('Service', NO_SELECTOR)}`,
    'kustomize.toolkit.fluxcd.io/v1',
  );

  it.each<[string, Files]>([
    ['the Service has no addresses', withOverlay(service() + endpoints('mail'), LABELS)],
    ['the Endpoints are empty', withOverlay(service() + endpoints('db', '[]'), LABELS)],
    ['the slice is empty', withOverlay(service() + slice('db', '[]'), LABELS)],
    ['the slice is of another Service', withOverlay(service() + slice('mail'), LABELS)],
    ['only the Service gets a prefix', withOverlay(service() + slice(), `${LABELS}namePrefix: a-`)],
    ['the Service has its own selector and a slice', withOverlay(SELECTING + slice(), LABELS)],
    [
      'a label replaces the own selector beside a slice',
      withOverlay(SELECTING + slice(), 'commonLabels: {app: shop}'),
    ],
    [
      'a patch writes a selector beside a slice',
      withOverlay(service() + slice(), merge('Service', 'spec: {selector: {app: db} }')),
    ],
    ['the namespaces differ', withOverlay(service() + endpoints('db, namespace: b'), LABELS)],
    ['the labels leave selectors alone', withOverlay(OUTSIDE, 'labels: [pairs: {a: b}]')],
    ['it is an alias', withOverlay(service('type: ExternalName') + endpoints(), LABELS)],
    [
      'a patch makes it an alias',
      withOverlay(BOTH, merge('Service', 'spec: {type: ExternalName}')),
    ],
    ['a patch removes the selector', withOverlay(BOTH, operate('Service', NO_SELECTOR))],
    [
      'a late patch removes the selector',
      withOverlay(OUTSIDE, LABELS + operate('Service', NO_SELECTOR, 'patchesJson6902')),
    ],
    ['a patch deletes the Endpoints', withOverlay(BOTH, merge('Endpoints', '$patch: delete'))],
    ['a patch empties the Endpoints', withOverlay(BOTH, merge('Endpoints', 'subsets: []'))],
    [
      'a patch may miss the empty Endpoints',
      withOverlay(
        SELECTING + endpoints('db', '[]'),
        operate('Endpoints, annotationSelector: a', 'op: add, path: /subsets, value: [a]'),
      ),
    ],
    [
      'a patch renames the Endpoints',
      withOverlay(BOTH, operate('Endpoints', 'op: replace, path: /metadata/name, value: old')),
    ],
    [
      'a patch fills the endpoints of a ServiceMonitor',
      withOverlay(
        SELECTING +
          object(
            'ServiceMonitor',
            'db',
            'spec: {selector: {matchLabels: {a: b} } }',
            'monitoring.coreos.com/v1',
          ),
        operate('ServiceMonitor', 'op: add, path: /spec/endpoints, value: [port: web]'),
      ),
    ],
    ['Flux may patch the build', withOverlay(OUTSIDE, LABELS, { 'flux.yaml': FLUX })],
    [
      'another overlay has the Endpoints',
      withOverlay(service(), LABELS, {
        'test/kustomization.yaml': 'resources: [../base, db.yaml]',
        'test/db.yaml': endpoints(),
      }),
    ],
  ])('reports nothing if %s', async (_, files) => {
    expect(await warnings(files)).toEqual([]);
  });

  it('reports nothing in a base whose overlay, outside the checked folder, repairs it', async () => {
    const folder = tempFolder({
      ...withOverlay(BOTH, operate('Service', NO_SELECTOR)),
      '.git/HEAD': '',
    });
    const { code, stdout } = await runCommand(['lint', join(folder, 'base')]);
    expect([code, stdout]).toEqual([0, expect.not.stringContaining(CODE)]);
  });
});
