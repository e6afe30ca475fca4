import { text as readText } from 'node:stream/consumers';
import { describe, expect, it } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import * as limits from '#serve/limits';
import { storedPods } from '#test/objects/storedPods';
import { METADATA, names, secret, serve, TABLE } from './smallServer';

const MAPS = '/api/v1/namespaces/shop/configmaps';
const SECRETS = '/api/v1/namespaces/shop/secrets';
const STREAMED =
  'watch=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true';

const DEFINITION_KEY = 'apiextensions.k8s.io/customresourcedefinitions/secrets.example.com';
const additionalPrinterColumns = [{ name: 'Password', type: 'string', jsonPath: '.data.password' }];
const definition = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'secrets.example.com' },
  spec: {
    group: 'example.com',
    scope: 'Namespaced',
    names: { plural: 'secrets', kind: 'Vault' },
    versions: [{ name: 'v1', served: true, storage: true, additionalPrinterColumns }],
  },
};

describe('access', () => {
  it('needs the token on every path', async () => {
    const { get, etcd, server } = await serve();
    expect(server.url).toMatch(/^https:\/\/127\.0\.0\.1:/);
    const before = etcd.calls.length;
    for (const path of ['/', '/healthz', '/version', '/apis', '/openapi/v3', MAPS]) {
      for (const authorization of ['', `Bearer ${'0'.repeat(64)}`]) {
        expect((await get(path, { authorization })).code).toBe(401);
      }
    }
    expect(etcd.calls).toHaveLength(before);
  });

  it('refuses writes, logs, exec, OpenAPI, other users, protobuf and huge requests', async () => {
    const { get, open } = await serve();
    for (const method of ['POST', 'PUT', 'PATCH', 'DELETE']) {
      expect((await get(`${MAPS}/a`, {}, { method })).body.message).toContain('read-only');
    }
    for (const part of ['log', 'exec']) {
      expect((await get(`/api/v1/namespaces/shop/pods/a/${part}`)).body.message).toContain(
        `pods/${part} needs`,
      );
    }
    expect(await readText(await open('/openapi/v3'))).toContain('no OpenAPI');
    expect((await get(MAPS, { 'impersonate-user': 'ann' })).code).toBe(403);
    expect((await get(MAPS, { accept: 'application/vnd.kubernetes.protobuf' })).code).toBe(406);
    expect((await open(`/${'x'.repeat(limits.MAX_HEADER_BYTES)}`)).statusCode).toBe(431);
  });

  it('reads nothing outside the resource of the path', async () => {
    const { get } = await serve({ showSecrets: true });
    const token = JSON.stringify({ v: 'meta.k8s.io/v1', rv: 5, start: '../../secrets/' });
    for (const path of [
      `${MAPS}/..%2F..%2Fsecrets%2Fshop%2Fdb`,
      '/api/v1/namespaces/%2E%2E/configmaps',
      '/api/v1/%2Fregistry%2Fsecrets',
      '/api/v1/configmaps/shop',
      '/api/v1/namespaces/shop/nodes',
      '/api/v1/cm',
      '/api/v1/%zz',
      `${MAPS}?continue=${Buffer.from(token).toString('base64url')}`,
    ]) {
      expect([400, 404], path).toContain((await get(path)).code);
    }
    const selector = 'fieldSelector=metadata.namespace=../secrets/shop,metadata.name=db';
    expect((await get(`/api/v1/configmaps?${selector}`)).body.items).toEqual([]);
  });
});

describe('gets and lists', () => {
  it('reports the pages of one list together', async () => {
    const { get, lists } = await serve();
    const { body } = await get(`${MAPS}?limit=2`);
    expect(body).toMatchObject({ kind: 'ConfigMapList', metadata: { remainingItemCount: 1 } });
    await get(`${MAPS}/a`);
    await get(`${MAPS}?limit=5`);
    const rest = await get(`${MAPS}?limit=2&continue=${body.metadata['continue']}`);
    expect([names(body), names(rest.body)]).toEqual([['a', 'b'], ['c']]);
    expect(lists.map(({ id }) => id)).toEqual([1, 2, 1]);
    expect(lists[2]).toMatchObject({
      requests: [{ n: 1 }, { n: 2 }],
      totals: { total: { returned: 3 } },
    });
  });

  it('serves the same protobuf object in every form', async () => {
    const { get, etcd } = await serve();
    for (const [key, value] of storedPods(1)) etcd.store.put(utf8(key), value);
    const item = (await get('/api/v1/pods')).body.items[0]!;
    const { metadata } = item;
    expect(Object.keys(item)).toEqual(['metadata', 'spec', 'status']);
    const whole = { apiVersion: 'v1', kind: 'Pod', ...item };
    const partial = { apiVersion: 'meta.k8s.io/v1', kind: 'PartialObjectMetadata', metadata };
    const path = `/api/v1/namespaces/${metadata['namespace']}/pods/${metadata['name']}`;
    expect((await get(path)).body).toEqual(whole);
    expect((await get(`${path}/status`)).body).toEqual(whole);
    expect((await get('/api/v1/pods', METADATA)).body.items).toEqual([partial]);
    for (const [policy, object] of Object.entries({ '': partial, Object: whole, None: null })) {
      expect((await get(`${path}?includeObject=${policy}`, TABLE)).body.rows[0]?.object).toEqual(
        object,
      );
    }
  });

  it("fails with the API server's Status", async () => {
    const { get, etcd, putMap } = await serve();
    const token = (await get(`${MAPS}?limit=1`)).body.metadata['continue'];
    putMap('d');
    etcd.store.compact(6n);
    for (const [rest, status] of Object.entries({
      '/x': { code: 404, message: 'configmaps "x" not found', details: { name: 'x' } },
      '?limit=x': { code: 400, reason: 'BadRequest' },
      '?fieldSelector=a=b': { code: 400, reason: 'BadRequest' },
      '?resourceVersionMatch=Exact': {
        code: 422,
        details: { causes: [{ reason: 'FieldValueForbidden' }] },
      },
      '?resourceVersion=99': {
        code: 504,
        details: { causes: [{ reason: 'ResourceVersionTooLarge' }] },
      },
      [`?continue=${token}`]: { code: 410, metadata: { continue: expect.any(String) as string } },
    })) {
      expect(await get(MAPS + rest)).toMatchObject({ code: status.code, body: status });
    }
  });

  it('serves a past revision, and does not start at a future one', async () => {
    const { get } = await serve({ revision: 3n });
    expect(names((await get(MAPS)).body)).toEqual(['a', 'b']);
    await expect(serve({ revision: 99n })).rejects.toMatchObject({ code: 'futureRevision' });
  });

  it('never serves an object as the kind of the list that it is misplaced in', async () => {
    const { get, put, etcd } = await serve({ showSecrets: true });
    put('configmaps/shop/db', secret);
    for (const [, pod] of storedPods(1)) etcd.store.put(utf8('/registry/configmaps/web/a'), pod);
    for (const path of [MAPS, '/api/v1/namespaces/web/configmaps']) {
      expect((await get(path)).code).toBe(500);
    }
  });

  it('answers 404 once a definition is deleted', async () => {
    const { get, put, etcd } = await serve();
    put(DEFINITION_KEY, definition);
    expect((await get('/apis')).text).toContain('example.com');
    etcd.store.delete(utf8(`/registry/${DEFINITION_KEY}`));
    expect((await get('/apis/example.com/v1/secrets')).code).toBe(404);
  });

  it('names skipped objects in warnings', async () => {
    const { get, put, warnings } = await serve({ skipUnreadable: true });
    for (let i = 0; i <= limits.MAX_WARNINGS; i++) put(`configmaps/shop/語"\n${i}`, 'damaged');
    const { body, warning } = await get(MAPS);
    expect(names(body)).toEqual(['a', 'b', 'c']);
    expect(warning).toMatch(/^299 - ".*語.* was skipped.*and 1 more/);
    expect(warnings).toHaveLength(1);
  });

  it('warns in discovery of a definition that it cannot read', async () => {
    const { get, put } = await serve();
    put('apiextensions.k8s.io/customresourcedefinitions/carts.shop.test', 'k8s:enc:aescbc:v1:k:x');
    expect((await get('/apis')).warning).toContain('left out 1 of 1 custom resources');
  });

  it('runs few lists at once, and ends the etcd calls of clients that leave', async () => {
    const { get, gate } = await serve();
    let release = (): void => undefined;
    gate.open = new Promise((resolve) => (release = resolve));
    const leave = new AbortController();
    const left = Promise.allSettled(
      Array.from({ length: limits.MAX_LISTS + 2 }, () => get(MAPS, {}, { signal: leave.signal })),
    );
    await expect.poll(() => gate.signals).toHaveLength(limits.MAX_LISTS);
    await get('/api');
    leave.abort();
    await left;
    await expect.poll(() => gate.signals.every(({ aborted }) => aborted)).toBe(true);
    expect(gate.signals).toHaveLength(limits.MAX_LISTS);
    release();
    expect((await get(MAPS)).code).toBe(200);
  });
});

describe('Secrets', () => {
  it('refuses their content until it is asked for', async () => {
    const { get } = await serve();
    for (const rest of ['?', '/db?', '/db/status?', '?watch=1', '?labelSelector=none']) {
      for (const accept of [{}, TABLE]) {
        const { code, body } = await get(`${SECRETS}${rest}&includeObject=Object`, accept);
        expect([code, body.message]).toEqual([403, expect.stringContaining('--show-secrets')]);
      }
    }
    const shown = await serve({ showSecrets: true });
    expect((await shown.get(`${SECRETS}/db`)).body).toMatchObject(secret);
  });

  it('leaves masked annotations out of tables, metadata and their watches', async () => {
    const { get, watch } = await serve();
    for (const accept of [TABLE, METADATA]) {
      const { events, shows } = await watch(`${SECRETS}?watch=1`, accept);
      await shows('ADDED');
      for (const text of [(await get(SECRETS, accept)).text, JSON.stringify(events)]) {
        expect(text).toContain('"annotations":{"meta.helm.sh/release-name":"db"}');
        expect(text).not.toMatch(/aHVudGVy|masked/);
      }
    }
  });

  it.each([false, true])('quotes no damaged Secret (skipping: %s)', async (skipUnreadable) => {
    const { get, put } = await serve({ skipUnreadable });
    for (const value of [
      'aHVudGVy',
      JSON.stringify(secret).slice(0, -20),
      { ...secret, kind: undefined, apiVersion: undefined },
      { ...secret, kind: 'ConfigMap' },
      { ...secret, data: 'aHVudGVy' },
      { ...secret, type: 'Opaque\u0012aHVudGVy' },
      { ...secret, metadata: { name: 'db\u0012aHVudGVy', namespace: 'shop' } },
    ]) {
      put('secrets/shop/db', value);
      for (const accept of [TABLE, METADATA]) {
        const { text, warning } = await get(SECRETS, accept);
        expect(text + warning).not.toContain('aHVudGVy');
      }
    }
  });

  it('hides a Secret that is stored under another resource', async () => {
    const { get, put, watch } = await serve();
    const { events, shows } = await watch(`${MAPS}?watch=1&resourceVersion=5`);
    put('configmaps/shop/db', secret);
    await shows('ERROR');
    expect(JSON.stringify(events)).not.toMatch(/aHVudGVy|masked/);
    for (const accept of [{}, TABLE, METADATA]) {
      expect((await get(MAPS, accept)).text).not.toMatch(/aHVudGVy|masked/);
    }
  });

  it('hides the content and columns of a custom resource that is called secrets', async () => {
    const { get, put, watch } = await serve();
    put(DEFINITION_KEY, definition);
    put('example.com/secrets/shop/db', { ...secret, apiVersion: 'example.com/v1', kind: 'Vault' });
    const path = '/apis/example.com/v1/secrets';
    expect((await get(path)).code).toBe(403);
    const { events, shows } = await watch(`${path}?watch=1&resourceVersion=6`);
    await shows('ERROR');
    expect(events[0]?.object).toMatchObject({ code: 403 });
    const { body, text } = await get(path, TABLE);
    expect(body.rows[0]?.cells).toEqual(['db', '<unknown>']);
    expect(text).not.toMatch(/aHVudGVy|masked/);
  });

  it('lists encrypted ones by name, and says how to read them', async () => {
    const { get, put } = await serve({ showSecrets: true });
    put('secrets/shop/db', `k8s:enc:aescbc:v1:key1:${'x'.repeat(32)}`);
    const [table, whole] = [await get(SECRETS, TABLE), await get(SECRETS)];
    expect(table.body.rows[0]?.cells).toEqual(['db', '<unknown>', '<unknown>', '<unknown>']);
    expect(whole.code).toBe(500);
    for (const { warning } of [table, whole]) expect(warning).toContain('--encryption-config');
  });
});

describe('watches', () => {
  it('sends initial events, their bookmark and changes, until the client leaves', async () => {
    const { watch, putMap, etcd } = await serve();
    const { events, shows, leave } = await watch(`${MAPS}?${STREAMED}`);
    putMap('a', { changed: 'yes' });
    await shows('ADDED', 'ADDED', 'ADDED', 'BOOKMARK', 'MODIFIED');
    expect(events[3]?.object).toEqual({
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { resourceVersion: '5', annotations: { 'k8s.io/initial-events-end': 'true' } },
    });
    leave();
    await expect.poll(() => etcd.watches()).toEqual([]);
  });

  it('sends only changes with sendInitialEvents=false, and the columns once', async () => {
    const { watch, putMap } = await serve();
    const { events, shows } = await watch(
      `${MAPS}?watch=1&sendInitialEvents=false&resourceVersionMatch=NotOlderThan`,
      TABLE,
    );
    putMap('a');
    putMap('d');
    await shows('MODIFIED', 'ADDED');
    expect(events[0]?.object).toHaveProperty('columnDefinitions.0.name', 'Name');
    expect(events[1]?.object).toHaveProperty('columnDefinitions', null);
  });

  it('ends with 410 if its revision is compacted', async () => {
    const { get, etcd } = await serve();
    etcd.store.compact(5n);
    expect((await get(`${MAPS}?watch=1&resourceVersion=2`)).body).toMatchObject({
      type: 'ERROR',
      object: { code: 410 },
    });
  });

  it('ends with an error when etcd is gone', async () => {
    const { watch, etcd } = await serve();
    const start = () => watch(`${MAPS}?watch=1&resourceVersion=5`);
    const running = await start();
    await expect.poll(() => etcd.watches()).toHaveLength(1);
    await etcd.stop();
    for (const { events, shows } of [running, await start()]) {
      await shows('ERROR');
      expect(events[0]?.object.message).toContain(etcd.endpoint);
    }
  });

  it('refuses one watch too many, until another ends', async () => {
    const { open } = await serve({ revision: 2n });
    const start = () => open(`${MAPS}?watch=1&resourceVersion=2`);
    const running = await Promise.all(Array.from({ length: limits.MAX_WATCHES }, start));
    expect((await start()).statusCode).toBe(429);
    running[0]?.destroy();
    await expect.poll(async () => (await start()).statusCode).toBe(200);
  });
});

describe('a watch from the past', () => {
  const busy = (count: number): Uint8Array[] => Array.from({ length: count }, () => utf8('1'));

  it('starts 5,000 revisions back, and gets 410 before etcd replays more', async () => {
    const { etcd, putMap, watch } = await serve();
    const start = etcd.store.revision;
    etcd.store.putAll(utf8('/busy'), busy(5000));
    putMap('d');
    const refused = await watch(`${MAPS}?watch=1&resourceVersion=${start}`);
    await refused.shows('ERROR');
    expect(refused.events[0]!.object).toMatchObject({ code: 410, reason: 'Expired' });
    expect(refused.events[0]!.object.message).toContain('etcd must read 5,001 revisions');
    expect(etcd.calls.map(({ method }) => method).join()).not.toContain('Watch');
    await (await watch(`${MAPS}?watch=1&resourceVersion=${start + 1n}`)).shows('ADDED');
  });

  it('makes an informer list the latest state after its watch is refused', async () => {
    const { etcd, get, watch } = await serve();
    const old = `${MAPS}?resourceVersion=${etcd.store.revision}`;
    etcd.store.putAll(utf8('/busy'), busy(5001));
    expect((await get(`${old}&limit=500`)).code).toBe(200);
    await (await watch(`${old}&watch=1`)).shows('ERROR');
    expect((await get(`${old}&limit=500`)).body).toMatchObject({ code: 410, reason: 'Expired' });
    const others = [old, `${old}&limit=500&resourceVersionMatch=Exact`, `${MAPS}?limit=500`];
    for (const path of others) expect((await get(path)).code, path).toBe(200);
  });

  it('follows a list of the latest state, but not a list of an old revision', async () => {
    const { etcd, putMap, get, watch } = await serve();
    const latest = (await get(MAPS)).body.metadata['resourceVersion']!;
    etcd.store.putAll(utf8('/busy'), busy(6000));
    putMap('d');
    await (await watch(`${MAPS}?watch=1&resourceVersion=${latest}`)).shows('ADDED');
    expect((await get(`${MAPS}?resourceVersion=4&resourceVersionMatch=Exact`)).code).toBe(200);
    await (await watch(`${MAPS}?watch=1&resourceVersion=4`)).shows('ERROR');
  });
});
