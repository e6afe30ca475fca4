/** The same HTTP requests to the API server, and to `serve` on its etcd. */
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import type { ApiClient } from './apiServer';
import { clusterUnderTest } from './cluster';
import { differences } from './differences';
import { inStoredVersion, qualified, resourcePath } from './discovery';
import { itemsOf, parseObject } from './kubectl';
import { positionOf } from './pages';
import { LABEL_SELECTORS, POD_FIELDS } from './selectors';
import { startServing, type Serving } from './startServe';
import { compactAndSave } from './snapshot';
import { COMPACTED_TO, tokenAfter } from './sourceRequests';

const under = await clusterUnderTest();

const PODS = '/api/v1/pods';
const PRESS = '/api/v1/namespaces/press';
const CUSTOM = '/apis/press.example.com';
const form = (kind: string): string => `application/json;as=${kind};v=v1;g=meta.k8s.io`;

const PATHS = [
  ...LABEL_SELECTORS.map((text) => `${PODS}?labelSelector=${encodeURIComponent(text)}`),
  ...POD_FIELDS.map((text) => `${PODS}?fieldSelector=${encodeURIComponent(text)}`),
  ...['2', '0', '-1', '61', 'x', ''].map((limit) => `${PODS}?limit=${limit}`),
  `${PODS}?limit=3&labelSelector=app%3Dweb`,
  `${PODS}?resourceVersion=0`,
  `${PODS}?resourceVersion=x`,
  `${PODS}?resourceVersion=5&resourceVersionMatch=NotOlderThan`,
  `${PODS}?resourceVersion=0&resourceVersionMatch=Exact`,
  `${PODS}?resourceVersionMatch=Exact`,
  `${PODS}?resourceVersionMatch=Newest`,
  `${PODS}?sendInitialEvents=true`,
  `${PODS}?watch=true&sendInitialEvents=true`,
  `${PODS}?watch=true&resourceVersionMatch=Exact`,
  `${PODS}?watch=false&timeoutSeconds=100&unknown=1`,
  `${PODS}?continue=e30`,
  `${PODS}?continue=!`,
  `${PODS}?continue=${tokenAfter('press/web-0', -1n)}`,
  `${PODS}?continue=${tokenAfter('press/web-0', -1n)}&resourceVersion=5`,
  `${PODS}/web`,
  `${PRESS}/pods/`,
  `${PRESS}/pods/gone`,
  `${PRESS}/pods/web/status`,
  `${PRESS}/pods/web?resourceVersion=0`,
  `${PRESS}/pods/a%25b`,
  `${PRESS}/pods?fieldSelector=metadata.name%3Dweb`,
  `${PRESS}/pods?fieldSelector=metadata.name%3Dgone`,
  `${PRESS}/nodes`,
  `${PRESS}/po`,
  `${PRESS}/status`,
  // Events have no watch cache, which would keep a compacted revision, or wait for a future one.
  `${PRESS}/events?resourceVersion=2&resourceVersionMatch=Exact`,
  `${PRESS}/events?continue=${tokenAfter('web.1', 2n)}`,
  `${PRESS}/events?resourceVersion=99999999`,
  `${PRESS}/events/web.1?resourceVersion=99999999`,
  '/api/v1/namespaces/gone',
  '/api/v1/namespaces/gone/pods',
  '/apis/apps/v1/namespaces/press/deployments/gone',
  '/apis/apps/v9/deployments',
  '/apis/autoscaling/v1/horizontalpodautoscalers',
  '/apis/events.k8s.io/v1/namespaces/press/events/gone',
  `${CUSTOM}/v1/books?fieldSelector=spec.pages%3D300`,
  `${CUSTOM}/v1/namespaces/press/books/gone`,
  `${CUSTOM}/v1beta1/presses`,
];

/** The API server takes metadata from its internal DaemonSet, which lacks this stored annotation. */
const KNOWN_IN_METADATA = '{"deprecated.daemonset.template.generation":"1"}, not missing';

const metadataOf = (object: JsonObject) =>
  object['metadata'] as Readonly<Record<string, string | undefined>>;

/** Without the newest revision, because the API server keeps writing its leases. */
async function comparableReply(api: ApiClient, path: string, accept?: string): Promise<JsonObject> {
  const { status, text } = await api.get(path, accept);
  const body = parseObject(text.replace(/current: \d+/, ''));
  if (!('items' in body)) return { status, body };
  const metadata = metadataOf(body);
  const position = positionOf(metadata['continue']).replace(
    `"rv":${metadata['resourceVersion']}`,
    '',
  );
  return {
    status,
    body: { ...body, metadata: { ...metadata, resourceVersion: '', continue: position } },
  };
}

async function firstEvent(api: ApiClient, path: string, accept: string): Promise<JsonObject> {
  const input = await api.open('GET', path, { accept });
  for await (const line of createInterface({ input })) {
    input.destroy();
    return parseObject(line);
  }
  throw new Error(`${path} sent no event`);
}

describe.skipIf(under === undefined)('serve answers as the API server does', () => {
  if (under === undefined) return;
  const { cluster, api, resources } = under;
  let ours: Serving;

  beforeAll(async () => {
    await compactAndSave(cluster, COMPACTED_TO, `${cluster.certificates.dir}/compacted.db`);
    ours = await startServing(cluster);
  });

  afterAll(async () => {
    api.close();
    await ours.stop();
  });

  async function expectSame(path: string, accept?: string): Promise<void> {
    const theirs = await comparableReply(api, path, accept);
    const all = differences(await comparableReply(ours.api, path, accept), theirs);
    const faults = all.filter(
      (fault) => accept === undefined || !fault.endsWith(KNOWN_IN_METADATA),
    );
    if (faults.length > 0) {
      const changes = differences(await comparableReply(api, path, accept), theirs);
      // A lease was renewed between the two requests.
      if (changes.length > 0) return expectSame(path, accept);
    }
    expect.soft(faults, `${path} ${accept ?? ''}`).toEqual([]);
  }

  it.each(PATHS)('GET %s', (path) => expectSame(path));

  it.each(resources.map((each) => [qualified(each), each] as const))(
    'lists, gets and selects %s',
    async (_, preferred) => {
      const served = inStoredVersion(preferred, cluster.minor);
      const list = resourcePath(served);
      await expectSame(list);
      await expectSame(list, form('PartialObjectMetadataList'));
      const [first] = itemsOf(parseObject((await api.get(`${list}?limit=1`)).text));
      const { namespace, name } = metadataOf(first!);
      const object = `${resourcePath(served, namespace)}/${name}`;
      await expectSame(object);
      await expectSame(object, form('PartialObjectMetadata'));
      for (const label of ['metadata.namespace', 'spec.nodeName']) {
        await expectSame(`${list}?fieldSelector=${label}!%3Dx`);
      }
    },
  );

  it.each([PODS, `${PRESS}/pods`, `${CUSTOM}/v1/books`])(
    'exchanges continue tokens for %s',
    async (path) => {
      for (const server of [api, ours.api]) {
        const page = parseObject((await server.get(`${path}?limit=1`)).text);
        const next = `${path}?limit=1&continue=${metadataOf(page)['continue']}`;
        expect((await api.get(next)).status).toBe(200);
        await expectSame(next);
      }
    },
  );

  it.each([
    `${PRESS}/pods?watch=1&fieldSelector=metadata.name%3Dweb`,
    `${PRESS}/events?watch=1&resourceVersion=1`,
    `${CUSTOM}/v1beta1/presses?watch=1`,
    '/apis/events.k8s.io/v1/namespaces/press/events?watch=1',
  ])('starts the watch %s with the same event', async (path) => {
    for (const accept of ['application/json', form('PartialObjectMetadata')]) {
      const theirs = await firstEvent(api, path, accept);
      expect.soft(differences(await firstEvent(ours.api, path, accept), theirs)).toEqual([]);
    }
  });
});
