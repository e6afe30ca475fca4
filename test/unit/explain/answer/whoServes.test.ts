import { describe, expect, it } from 'vitest';
import { findResource } from '#engine/kube/resources/resources';
import { plainRequest, type ListRequest } from '#engine/lists/request';
import { builtInTarget } from '#engine/lists/targets/target';
import { whoServes } from '#explain/answer/whoServes';
import type { EtcdPages, ServerCounts } from '#protocol/served';

const pages = [5, 10, 20, 40, 80].map((keys) => ({ limit: keys, keys }));
const WORK: EtcdPages = { keys: 250, evaluated: 148, pages };
const FROM_ETCD = 'From etcd, it takes 5 requests and 155 keys.';
const CACHE = 'normally answers this from its watch cache';

function list(overrides: Partial<ListRequest> = {}) {
  const request = { ...plainRequest('pods', 'shop', 5n), labelSelector: 'app=web', ...overrides };
  const found = findResource(request.resource);
  if (found === undefined) throw new Error(`no resource ${request.resource}`);
  return { request, target: builtInTarget(found, '/registry') };
}

describe('whoServes', () => {
  it.each<[string, Partial<ListRequest>, string]>([
    ['v1.34.3-eks-1', {}, `1.34 ${CACHE}, which scans 250 Pods`],
    ['v1.38.0', {}, `1.38 ${CACHE}, which scans 149 Pods`],
    ['v1.38.0', { labelSelector: '' }, `1.38 ${CACHE}, which scans 148 Pods`],
    ['v1.45.0', {}, `1.38, the newest that we know, ${CACHE}, which scans 149 Pods`],
    ['v1.34.3', { fieldSelector: 'spec.nodeName=a' }, `1.34 ${CACHE}`],
    ['v1.30.2', { resource: 'secrets', resourceVersion: '0' }, `1.30 ${CACHE}`],
    [
      'v1.34.3',
      { resourceVersion: '7', resourceVersionMatch: 'Exact' },
      '1.34 probably answers this from its watch cache, which scans 250 Pods. If that cache lacks the revision, it reads etcd',
    ],
  ])('follows the rules of %s for %o', (version, overrides, expected) => {
    expect(whoServes(list(overrides), { version }, { requests: 1 }, WORK)).toBe(
      `Kubernetes ${expected}. ${FROM_ETCD}`,
    );
  });

  it.each([
    [
      'v1.31.0',
      '1.31 normally answers the first page from its watch cache, and reads later pages from etcd',
    ],
    [
      'v1.38.0',
      '1.38 probably answers this from its watch cache. If that cache lacks the revision, it reads etcd',
    ],
  ])('gives only the sum of keys for a walk on %s', (version, expected) => {
    expect(
      whoServes(list(), { version }, { requests: 3 }, { keys: 250, evaluated: 250, pages: [] }),
    ).toBe(`Kubernetes ${expected}. From etcd, it would evaluate 250 keys in all.`);
  });

  it.each([
    ['1.30', 'pods', undefined, 'Kubernetes 1.30 normally reads'],
    ['1.34', 'events', undefined, 'Kubernetes 1.34 normally reads'],
    ['1.34', 'pods', { etcd: {}, otherLists: 0 }, "By the server's counters, it read"],
  ])('names etcd once if it serves the list: %s, %s', (minor, resource, counts, who) => {
    const run = { requests: 1, ...(counts && { counts }) };
    expect(whoServes(list({ resource }), { version: `v${minor}.2` }, run, WORK)).toBe(
      `${who} this from etcd. There, it takes 5 requests and 155 keys.`,
    );
  });

  it('does not guess who serves a list if the server hides its version', () => {
    expect(whoServes(list(), {}, { requests: 1 }, WORK)).toBe(FROM_ETCD);
    expect(whoServes(list(), {}, { requests: 1 })).toBe('');
  });

  it.each<[ServerCounts, string]>([
    [{ etcd: {}, otherLists: 2 }, "By the server's counters, it read this from etcd."],
    [{ watchCache: {}, otherLists: 2 }, "By the server's counters, its watch cache answered this."],
    [
      { etcd: {}, watchCache: {}, otherLists: 0 },
      "By the server's counters, its watch cache and etcd both served this.",
    ],
    [{ etcd: {}, watchCache: {}, otherLists: 1 }, `Kubernetes 1.34 ${CACHE}.`],
  ])('prefers the counters %o if they are clear', (counts, expected) => {
    expect(whoServes(list(), { version: 'v1.34.3' }, { requests: 1, counts })).toBe(expected);
  });
});
