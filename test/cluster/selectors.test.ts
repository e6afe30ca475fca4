/** Selectors and pages of the API server and of `etcd-list get`. */
import { afterAll, describe, expect, it } from 'vitest';
import { clusterUnderTest } from './cluster';
import { qualified } from './discovery';
import { isKnownGap } from './gaps';
import { comparePages } from './pages';
import { compareSelection, LABEL_SELECTORS, POD_FIELDS, triedFieldLabels } from './selectors';

const under = await clusterUnderTest();

describe.skipIf(under === undefined)('like the API server, etcd-list', () => {
  if (under === undefined) return;
  const { api, resources } = under;
  const pods = resources.find((served) => qualified(served) === 'pods')!;

  afterAll(() => {
    api.close();
  });

  it.each(LABEL_SELECTORS)('selects or refuses pods by the labels %s', async (labelSelector) => {
    expect(await compareSelection(under, pods, { labelSelector })).toEqual([]);
  });

  it.each(POD_FIELDS)('selects or refuses pods by the fields %s', async (fieldSelector) => {
    expect(await compareSelection(under, pods, { fieldSelector })).toEqual([]);
  });

  it.each(resources.map(qualified))('supports the same field selectors on %s', async (resource) => {
    const served = resources.find((one) => qualified(one) === resource)!;
    const faults: string[] = [];
    for (const label of await triedFieldLabels(api, served)) {
      faults.push(...(await compareSelection(under, served, { fieldSelector: `${label}!=x` })));
    }
    if (!isKnownGap('fields', resource)) expect(faults).toEqual([]);
  });

  it.each([
    'pods',
    'configmaps',
    'clusterroles.rbac.authorization.k8s.io',
    'books.press.example.com',
  ])('exchanges continue tokens for %s', async (resource) => {
    const served = resources.find((one) => qualified(one) === resource)!;
    expect(await comparePages(under, served, 1)).toEqual([]);
  });
});
