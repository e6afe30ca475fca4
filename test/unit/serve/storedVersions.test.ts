import { describe, expect, it } from 'vitest';
import type { ServeOptions } from '#serve/model';
import { openEtcd } from '#test/lists/followedList';
import { METADATA, names, serve, TABLE } from './smallServer';

describe('built-in objects in several versions', () => {
  async function serveCronJobs(...versions: string[]) {
    const served = await serve();
    for (const [i, version] of versions.entries()) {
      served.put(`cronjobs/shop/job-${i}`, {
        apiVersion: `batch/${version}`,
        kind: 'CronJob',
        metadata: { name: `job-${i}`, namespace: 'shop' },
        spec: { schedule: '@daily' },
      });
    }
    return served;
  }

  it('serves them all in the current version, without a warning', async () => {
    const { get, watch } = await serveCronJobs('v1beta1', 'v1');
    for (const accept of [{}, TABLE, METADATA]) {
      expect(await get('/apis/batch/v1/cronjobs', accept)).toMatchObject({
        code: 200,
        warning: '',
      });
    }
    const { events, shows } = await watch('/apis/batch/v1/cronjobs?watch=1');
    await shows('ADDED', 'ADDED');
    for (const { object } of events) expect(object).toHaveProperty('apiVersion', 'batch/v1');
  });

  it('serves an old version only for the objects that are stored in it', async () => {
    const { get } = await serveCronJobs('v1beta1', 'v1');
    const path = '/apis/batch/v1beta1/namespaces/shop/cronjobs';
    expect((await get(`${path}/job-0`)).body).toHaveProperty('apiVersion', 'batch/v1beta1');
    const { code, warning } = await get(path);
    expect(code).toBe(406);
    expect(warning).toContain('etcd-list get cronjobs.batch job-1 -n shop -o yaml');
  });

  it('serves autoscalers in both versions, and their metadata in the current one', async () => {
    const { get, put } = await serve();
    const annotations = { 'autoscaling.alpha.kubernetes.io/behavior': '{}' };
    for (const name of ['v1', 'v2']) {
      put(`horizontalpodautoscalers/shop/${name}`, {
        apiVersion: `autoscaling/${name}`,
        kind: 'HorizontalPodAutoscaler',
        metadata: { name, namespace: 'shop', ...(name === 'v1' && { annotations }) },
        spec: { maxReplicas: 3 },
      });
    }
    for (const version of ['v1', 'v2']) {
      const path = `/apis/autoscaling/${version}/horizontalpodautoscalers`;
      expect(names((await get(path)).body)).toEqual(['v1', 'v2']);
      const { body, text } = await get(path, METADATA);
      expect(names(body)).toEqual(['v1', 'v2']);
      expect(text).not.toContain('behavior');
    }
  });

  it('warns of a row whose version it cannot convert', async () => {
    const { get } = await serveCronJobs('v1', 'v2alpha1');
    const { body, warning } = await get('/apis/batch/v1/cronjobs', TABLE);
    expect(body.rows).toHaveLength(2);
    expect(warning).toContain(
      'cells may be empty or wrong: etcd-list cannot convert batch/v2alpha1',
    );
  });
});

describe('a custom resource with a conversion webhook', () => {
  const lamps = (version: string): string => `/apis/home.test/${version}/namespaces/shop/lamps`;
  const column = (name: string, field: string) => ({
    name,
    type: 'string',
    jsonPath: `.spec.${field}`,
  });
  const version = (name: string, field: string, ...more: object[]) => ({
    name,
    storage: name === 'v1',
    selectableFields: [{ jsonPath: `.spec.${field}` }],
    additionalPrinterColumns: [...more, column('Colour', field)],
  });

  /** The lamp `new` is stored as v1, and `old` as v1beta1. */
  async function serveLamps(options: Partial<ServeOptions> = {}) {
    const served = await serve(options);
    served.put('apiextensions.k8s.io/customresourcedefinitions/lamps.home.test', {
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: 'lamps.home.test' },
      spec: {
        group: 'home.test',
        names: { plural: 'lamps', kind: 'Lamp' },
        conversion: { strategy: 'Webhook' },
        versions: [version('v1beta1', 'tint'), version('v1', 'colour', column('Mode', 'mode'))],
      },
    });
    const putLamp = (name: string, stored: string, spec: object) =>
      served.put(`home.test/lamps/shop/${name}`, {
        apiVersion: `home.test/${stored}`,
        kind: 'Lamp',
        metadata: { name, namespace: 'shop' },
        spec,
      });
    putLamp('new', 'v1', { colour: 'red', mode: 'eco' });
    putLamp('old', 'v1beta1', { tint: 'blue' });
    return { ...served, putLamp };
  }

  const COMMAND = 'etcd-list get lamps.home.test old -n shop -o yaml';

  it('serves each object in its stored version, and names the command in another', async () => {
    const { get } = await serveLamps();
    expect(await get(`${lamps('v1beta1')}/old`)).toMatchObject({
      warning: '',
      body: { apiVersion: 'home.test/v1beta1', spec: { tint: 'blue' } },
    });
    expect((await get(`${lamps('v1')}/new`)).code).toBe(200);
    const { code, warning } = await get(`${lamps('v1')}/old`);
    expect(code).toBe(406);
    expect(warning).toContain(COMMAND);
  });

  it('fails a list, a later page, a table of whole objects and the start of a watch', async () => {
    const { get } = await serveLamps({ skipUnreadable: true });
    const { body } = await get(`${lamps('v1')}?limit=1`);
    expect(names(body)).toEqual(['new']);
    const next = `continue=${body.metadata['continue']}`;
    for (const query of ['', next, 'watch=1']) {
      for (const accept of [{}, TABLE]) {
        const { code, warning } = await get(`${lamps('v1')}?includeObject=Object&${query}`, accept);
        expect([code, warning]).toEqual([406, expect.stringContaining(COMMAND)]);
      }
    }
  });

  it('ends a watch at a change in another version', async () => {
    const { watch, putLamp, warnings } = await serveLamps();
    const { events, shows } = await watch(`${lamps('v1')}?watch=1&resourceVersion=8`);
    putLamp('old', 'v1beta1', {});
    await shows('ERROR');
    expect(events[0]?.object).toMatchObject({ code: 406 });
    expect(warnings).toEqual([expect.stringContaining(COMMAND)]);
  });

  it("lists all metadata, and fills each row from its own version's columns", async () => {
    const { get } = await serveLamps();
    expect(names((await get(lamps('v1'), METADATA)).body)).toEqual(['new', 'old']);
    const { body, warning } = await get(lamps('v1'), TABLE);
    expect(body.rows.map(({ cells }) => cells)).toEqual([
      ['new', 'eco', 'red'],
      ['old', '<unknown>', 'blue'],
    ]);
    expect(warning).toContain('stored as home.test/v1beta1');
    expect(warning).not.toContain('cells may be');
  });

  it('warns if a field selector meets another version, unless it reads only names', async () => {
    const { get } = await serveLamps();
    for (const [asked, selector, name, other] of [
      ['v1', 'spec.colour=red', 'new', 'v1beta1'],
      ['v1beta1', 'spec.tint=blue', 'old', 'v1'],
    ] as const) {
      const { body, warning } = await get(`${lamps(asked)}?fieldSelector=${selector}`);
      expect(names(body)).toEqual([name]);
      expect(warning).toContain(`some objects are stored as home.test/${other}"`);
    }
    for (const selector of ['metadata.name!=old', 'metadata.name=new,spec.colour=red']) {
      expect(await get(`${lamps('v1')}?fieldSelector=${selector}`)).toMatchObject({
        code: 200,
        warning: '',
      });
    }
  });
});

it('names the served revision in the command, and no namespace for a cluster-wide object', async () => {
  const { get, etcd, put } = await serve();
  put('priorityclasses/low', {
    apiVersion: 'scheduling.k8s.io/v1alpha1',
    kind: 'PriorityClass',
    metadata: { name: 'low' },
  });
  const path = '/apis/scheduling.k8s.io/v1/priorityclasses';
  expect((await get(path)).warning).toContain('scheduling.k8s.io low -o yaml');
  const past = await serve({
    source: await openEtcd({ endpoints: [etcd.endpoint] }),
    revision: 6n,
  });
  expect((await past.get(path)).warning).toContain('low --revision 6 -o yaml');
});

it('sends a warning beside the 406 for an aggregated API', async () => {
  const { get, put } = await serve();
  put('apiregistration.k8s.io/apiservices/v1.metrics.test', {
    apiVersion: 'apiregistration.k8s.io/v1',
    kind: 'APIService',
    metadata: { name: 'v1.metrics.test' },
    spec: { service: { name: 'metrics' } },
  });
  const { code, warning } = await get('/apis/metrics.test/v1/pods');
  expect([code, warning]).toEqual([406, expect.stringContaining('aggregated API')]);
});
