/** Objects opened from the panel, in the version that `etcd-list get -o yaml` prints. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { CancellationToken } from 'vscode-languageserver/node';
import { toHex, utf8 } from '#common/cluster/bytes';
import { systemClock } from '#common/time/clock';
import { EtcdError } from '#engine/etcd/errors';
import { createFeatureChecker } from '#engine/etcd/features';
import { EtcdConnection } from '#lsp/connections/etcd/etcdConnection';
import { etcdSource } from '#engine/sources/etcdSource';
import { registerOpenObject } from '#lsp/objects/openObject';
import { createRouter } from '#lsp/requests/router';
import type { OpenedObject } from '#protocol/model';
import { parseCrd } from '#engine/lists/targets/crd';
import { definitionName } from '#engine/lists/targets/matchCrds';
import { scriptedEtcd } from '#test/etcd/scriptedEtcd';
import { fakeEtcd } from '../../engine/lists/targets/fakeEtcd';

const definitions = readFileSync(
  new URL('../../engine/lists/targets/definitions.jsonl', import.meta.url),
  'utf8',
)
  .trim()
  .split('\n')
  .map((line) => parseCrd(utf8(line)));

const COMPACTED = 1n;

/** The text of the document, once the definitions were read by a list. */
const opened = async (resource: string, key: string, object: object): Promise<string> =>
  (await openedObject(resource, key, object)).text;

async function openedObject(
  resource: string,
  key: string,
  object: object,
  revision = '',
  field?: string,
  summaryOnly = false,
): Promise<OpenedObject> {
  const stored = fakeEtcd(new Map([[key, utf8(JSON.stringify(object))]]));
  const range: typeof stored.range = (request, ...rest) =>
    request.revision === COMPACTED
      ? Promise.reject(new EtcdError({ code: 'compacted', message: 'compacted', endpoint: '' }))
      : stored.range(request, ...rest);
  const connection = new EtcdConnection({
    name: 'x',
    id: { kind: 'etcd', id: 'x' },
    source: etcdSource({
      reader: { ...scriptedEtcd({}).reader, range },
      root: '/registry',
      encryption: undefined,
      features: createFeatureChecker(systemClock),
    }),
    access: { endpoints: [] },
    clock: systemClock,
    onChange: () => undefined,
  });
  for (const each of definitions) connection.definitions.set(definitionName(each), each);
  const handlers = new Map<string, (...given: unknown[]) => Promise<unknown>>();
  const router = createRouter(
    { onRequest: (method, handler) => handlers.set(method, handler) },
    { fault: () => undefined, failure: () => undefined },
    { current: connection, required: () => connection, connectionNumber: 1 },
  );
  registerOpenObject(router, () => expect.unreachable());
  const params = {
    key: toHex(utf8(key)),
    revision,
    resource,
    reveal: false,
    summaryOnly,
    ...(field && { field }),
  };
  const answer = await handlers.get('etcdList/openObject')?.(params, CancellationToken.None);
  return answer as OpenedObject;
}

const metadata = { name: 'a', namespace: 'web' };

it.each([
  [COMPACTED, true],
  [COMPACTED + 1n, undefined],
])('says whether revision %s is compacted', async (revision, isCompacted) => {
  const config = { apiVersion: 'v1', kind: 'ConfigMap', metadata };
  const key = '/registry/configmaps/web/a';
  const object = await openedObject('configmaps', key, config, String(revision));
  expect(object.isCompacted).toBe(isCompacted);
});

it('hides managedFields, and returns the full text separately', async () => {
  const managedFields = [{ manager: 'kubectl' }];
  const key = '/registry/configmaps/web/a';
  const config = { apiVersion: 'v1', kind: 'ConfigMap' };
  const managed = { ...config, metadata: { ...metadata, managedFields } };
  const { text, wholeText } = await openedObject('configmaps', key, managed);
  expect(text).not.toContain('managedFields');
  expect(wholeText).toContain('managedFields:\n  - manager: kubectl\n');
  const plain = await openedObject('configmaps', key, { ...config, metadata });
  expect([plain.text.length > 0, plain.wholeText]).toEqual([true, undefined]);
});

it.each([
  ['crates', 'shop.example.com/v2'],
  ['crates.v1.shop.example.com', 'shop.example.com/v1'],
  ['/registry/shop.example.com/', 'shop.example.com/v1'],
])('a custom resource listed as %s is shown in %s', async (resource, apiVersion) => {
  const crate = { apiVersion: 'shop.example.com/v1', kind: 'Crate', metadata };
  const text = await opened(resource, '/registry/shop.example.com/crates/web/a', crate);
  expect(text).toContain(`apiVersion: ${apiVersion}\n`);
});

it('a custom resource with the name of a newer built-in one is shown in its own version', async () => {
  const workload = { apiVersion: 'acme.example.com/v1', kind: 'Workload', metadata };
  const text = await opened('workloads', '/registry/acme.example.com/workloads/web/a', workload);
  expect(text).toContain('apiVersion: acme.example.com/');
});

it.each([
  ['events', 'apiVersion: v1\n', 'message: hello'],
  ['events.events.k8s.io', 'apiVersion: events.k8s.io/v1\n', 'note: hello'],
])('an event listed as %s has the members of its group', async (resource, ...texts) => {
  const event = { apiVersion: 'v1', kind: 'Event', metadata, message: 'hello' };
  const text = await opened(resource, '/registry/events/web/a', event);
  for (const each of texts) expect(text).toContain(each);
});

it.each([
  ['hpa', 'autoscaling/v2'],
  ['hpa.v1.autoscaling', 'autoscaling/v1'],
  ['/registry/', 'autoscaling/v1'],
])('an old autoscaler listed as %s is shown in %s', async (resource, apiVersion) => {
  const scaler = { apiVersion: 'autoscaling/v1', kind: 'HorizontalPodAutoscaler', metadata };
  const text = await opened(resource, '/registry/horizontalpodautoscalers/web/a', scaler);
  expect(text).toContain(`apiVersion: ${apiVersion}\n`);
});

it.each([
  ['spec.ports[1].port', 'port: 5432'],
  ['spec.ports[0]', '- name: web'],
  ['spec.selector["app.io/name"]', 'app.io/name: db'],
  ['spec.selector.80', '"80": a'],
  ['spec.ports[7].port', 'ports:'],
  ['metadata.managedFields[0].manager', '- manager: helm'],
])('finds the line of the field %s', async (field, line) => {
  const service = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { ...metadata, managedFields: [{ manager: 'helm' }] },
    spec: {
      ports: [{ name: 'web' }, { name: 'sql', port: 5432 }],
      selector: { 80: 'a', 'app.io/name': 'db' },
    },
  };
  const key = '/registry/services/specs/web/a';
  const { text, wholeText, found } = await openedObject('services', key, service, '', field);
  expect((found!.isWhole ? wholeText! : text).split('\n')[found!.line]?.trim()).toBe(line);
  expect(found!.isWhole).toBe(field.includes('managedFields'));
});

it.each([
  ['configmaps', 'ConfigMap', [{ subject: 'Ready=False', text: 'hunter2' }]],
  ['secrets', 'Secret', []],
  ['secrets', 'ConfigMap', []],
])('quotes no masked value in the summary of %s of kind %s', async (resource, kind, problems) => {
  const status = { conditions: [{ type: 'Ready', status: 'False', message: 'hunter2' }] };
  const object = { apiVersion: 'v1', kind, metadata, status };
  const key = `/registry/${resource}/web/a`;
  const summary = await openedObject(resource, key, object, String(COMPACTED), undefined, true);
  expect(summary).toMatchObject({ problems, text: '', warning: '', isCompacted: true });
  expect(summary.links).toHaveProperty('events');
});
