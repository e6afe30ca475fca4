import { describe, expect, it } from 'vitest';
import {
  connectionNodes,
  resourceNodes,
  explanationOf,
  scopeOfRow,
  storedTexts,
  withContextNamespace,
  type StoredNode,
} from '#client/explorer/nodes';
import type { StoredResource } from '#protocol/messages/explorer';
import { selectionText } from '#protocol/wording/queryText';
import { connected, query } from '../support';

const known = (name: string, detail: string) => ({
  source: { kind: 'etcd', id: name } as const,
  name,
  detail,
});
const listed = [known('prod', '10.0.0.1:2379'), known('dev', '127.0.0.1:2379')];

const pods: StoredResource = {
  resource: 'pods',
  prefix: '/registry/pods/',
  keys: 20_000,
  namespaced: true,
};

describe('connectionNodes', () => {
  it('returns no rows at first, so that the welcome view shows', () => {
    expect(connectionNodes([], { state: 'disconnected' })).toEqual([]);
  });

  it('shows which connection is open, with its version', () => {
    expect(connectionNodes(listed, connected)).toMatchObject([
      { name: 'prod', state: 'open', description: 'etcd 3.7.3' },
      { name: 'dev', state: 'closed', description: '127.0.0.1:2379' },
      { name: 'Demo cluster', state: 'closed' },
    ]);
  });

  it('distinguishes a context from an etcd of the same name, and keeps a row for the open one', () => {
    const source = { kind: 'context', id: 'prod' } as const;
    const status = { ...connected, source, kubernetesVersion: 'v1.34.3' };
    expect(connectionNodes(listed, status)).toMatchObject([
      { state: 'closed' },
      { state: 'closed' },
      { source, state: 'open', description: 'Kubernetes v1.34.3' },
      { state: 'closed' },
    ]);
    const [prod] = connectionNodes(listed, { state: 'connecting', name: 'prod' }, source);
    expect(prod?.state).toBe('closed');
  });

  it('escapes control characters', () => {
    const [node] = connectionNodes([known('x', 'a\u202eb\n')], {
      state: 'disconnected',
    });
    expect(node).toMatchObject({ description: 'a\\u202eb\\n' });
  });
});

describe('resources', () => {
  it('fold after the twelve largest', () => {
    const many = Array.from({ length: 20 }, (_, i) => ({ ...pods, resource: `r${i}` }));
    const nodes = resourceNodes(many, true);
    expect(nodes).toHaveLength(13);
    expect(nodes.at(-1)).toMatchObject({ kind: 'more', nodes: { length: 8 } });
    expect(resourceNodes(many.slice(0, 13), true).every(({ kind }) => kind === 'resource')).toBe(
      true,
    );
  });

  it('show a large resource although many others have more objects', () => {
    const many = Array.from({ length: 20 }, (_, i) => ({ ...pods, resource: `r${i}`, bytes: 1e3 }));
    const nodes = resourceNodes(
      [...many, { ...pods, resource: 'big', keys: 4, bytes: 4e6 }],
      false,
    );
    expect(nodes.slice(0, 2)).toMatchObject([{ resource: 'big' }, { resource: 'r0' }]);
    expect(nodes.at(-1)).toMatchObject({ kind: 'more', nodes: { length: 9 } });
  });

  it('begin with the everyday ones in a fixed order, and still show the two largest others', () => {
    const everyday = `pods deployments.apps services nodes namespaces events configmaps secrets
      replicasets.apps statefulsets.apps daemonsets.apps jobs.batch`.split(/\s+/);
    const stored = ['a', 'b', 'c', 'd', ...everyday.toReversed()].map((resource) => ({
      ...pods,
      resource,
    }));
    expect(resourceNodes(stored, true)).toMatchObject([
      ...[...everyday, 'a', 'b'].map((resource) => ({ resource })),
      { kind: 'more', nodes: { length: 2 } },
    ]);
  });

  it("go under More if they are the API server's own, unless they have many objects", () => {
    const flowSchemas = 'flowschemas.flowcontrol.apiserver.k8s.io';
    const apiServices = 'apiservices.apiregistration.k8s.io';
    const roleBindings = 'rolebindings.rbac.authorization.k8s.io';
    const stored = [
      { ...pods, resource: roleBindings, keys: 40_000 },
      { ...pods, resource: apiServices, keys: 21, bytes: 20_000 },
      { ...pods, resource: flowSchemas, keys: 11 },
      { ...pods, resource: 'flowschemas.example.com', keys: 2 },
      { ...pods, keys: 1 },
    ];
    expect(resourceNodes(stored, true)).toMatchObject([
      { resource: 'pods' },
      { resource: roleBindings },
      { resource: 'flowschemas.example.com' },
      { kind: 'more', nodes: [{ resource: apiServices }, { resource: flowSchemas }] },
    ]);
  });

  it('go under More if they are empty, but not with one object or an unknown count', () => {
    const stored = [
      { ...pods, keys: 0 },
      { ...pods, resource: 'one', keys: 1 },
      { resource: 'unknown', prefix: '', namespaced: true },
    ];
    expect(resourceNodes(stored, false)).toMatchObject([
      { resource: 'one' },
      { resource: 'unknown' },
      { kind: 'more', nodes: [{ resource: 'pods' }] },
    ]);
  });

  it('leave their row to another if they are empty, and come last under More', () => {
    const many = Array.from({ length: 13 }, (_, i) => ({ ...pods, resource: `r${i}` }));
    expect(resourceNodes([{ ...pods, keys: 0 }, ...many], false).slice(11)).toMatchObject([
      { resource: 'r11' },
      { kind: 'more', nodes: [{ resource: 'r12' }, { resource: 'pods' }] },
    ]);
  });

  it('get no extra rows for everyday resources that are empty', () => {
    const names = `pods services nodes namespaces events configmaps secrets jobs.batch
      cronjobs.batch deployments.apps daemonsets.apps`.split(/\s+/);
    const empty = names.map((resource) => ({ ...pods, resource, keys: 0 }));
    const many = Array.from({ length: 20 }, (_, i) => ({ ...pods, resource: `r${i}` }));
    expect(resourceNodes([...empty, ...many], false)).toHaveLength(13);
  });

  it('show counts, then sizes', () => {
    const node: StoredNode = { kind: 'resource', namespace: '', ...pods };
    expect(storedTexts(node)).toEqual({ label: 'pods', description: '20,000' });
    const events: StoredNode = { ...node, resource: 'events.events.k8s.io', isUncached: true };
    expect(storedTexts({ ...events, bytes: 54_000_000 })).toEqual({
      label: 'events',
      description: '20,000 · ~54.0 MB · no watch cache by default · events.k8s.io',
    });
    expect(storedTexts({ ...node, resource: '/other.io/x/' }).label).toBe('/other.io/x/');
  });

  it('show no size if they are empty', () => {
    const node: StoredNode = { kind: 'resource', namespace: '', ...pods, keys: 0, bytes: 0 };
    expect(storedTexts(node).description).toBe('0');
  });

  it('without counts, are six everyday ones of a namespace, and show no figure', () => {
    const six = ['pods', 'deployments.apps', 'services', 'events', 'configmaps', 'jobs.batch'];
    const stored = ['a', 'secrets', 'nodes', ...six].map((resource) => ({
      resource,
      prefix: '',
      namespaced: resource !== 'nodes',
    }));
    const rows = resourceNodes(stored, false);
    expect(rows).toMatchObject([
      ...six.map((resource) => ({ resource })),
      { kind: 'more', nodes: ['nodes', 'secrets', 'a'].map((resource) => ({ resource })) },
    ]);
    expect(resourceNodes(stored.slice(0, 3), false)).toHaveLength(3);
    const [node] = rows;
    expect(storedTexts(node as StoredNode).description).toBe('');
    expect(explanationOf(node as StoredNode).counts).toBeUndefined();
  });

  it('pass their count and average size to Explain', () => {
    const node: StoredNode = { kind: 'resource', namespace: '', ...pods };
    expect(explanationOf(node).counts).toEqual({ keys: '20000' });
    expect(explanationOf({ ...node, bytes: 54e6 }).counts).toEqual({
      keys: '20000',
      objectSize: '2700B',
    });
  });
});

it('a run shows its query', () => {
  expect(selectionText({ ...query, namespace: 'web' })).toBe('pods -n web -l app=nginx');
});

describe('withContextNamespace', () => {
  const inShop = { ...connected, contextNamespace: 'shop' };
  const row: StoredNode = {
    kind: 'resource',
    resource: 'pods',
    namespace: '',
    prefix: '',
    namespaced: true,
  };

  it('measures the objects of a resource or a namespace, and of no other row', () => {
    const namespace = { ...row, kind: 'namespace', namespace: 'web', keys: 3 };
    expect(scopeOfRow(row, inShop)).toEqual({ resource: 'pods', namespace: 'shop' });
    expect(scopeOfRow(namespace, inShop)).toEqual({ resource: 'pods', namespace: 'web' });
    expect(scopeOfRow({ ...row, kind: 'prefix' }, inShop)).toBeUndefined();
    expect(scopeOfRow(undefined, inShop)).toBeUndefined();
  });

  it("lists a row without a count in the context's namespace", () => {
    expect(withContextNamespace(row, inShop).namespace).toBe('shop');
  });

  it.each([
    ['a row with a count', { ...row, keys: 0 }, inShop],
    ['a cluster-scoped resource', { ...row, resource: 'nodes', namespaced: false }, inShop],
    ['a context without a namespace', row, connected],
  ])('sets no namespace for %s', (_, node, status) => {
    expect(withContextNamespace(node, status).namespace).toBe('');
  });
});
