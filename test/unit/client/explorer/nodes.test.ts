import { describe, expect, it } from 'vitest';
import {
  connectionNodes,
  resourceNodes,
  storedText,
  type StoredNode,
} from '../../../../client/explorer/nodes';
import type { StoredResource } from '../../../../server/protocol/explorer';
import { selectionText } from '../../../../server/protocol/queryText';
import { connected, query } from '../support';

const listed = [
  { name: 'prod', endpoints: ['10.0.0.1:2379', '10.0.0.2:2379'] },
  { name: 'dev', endpoints: ['127.0.0.1:2379'] },
];

const pods: StoredResource = {
  resource: 'pods',
  prefix: '/registry/pods/',
  keys: 20_000,
  namespaced: true,
};

describe('connections', () => {
  it('are none at first, so that the welcome view shows', () => {
    expect(connectionNodes([], { state: 'disconnected' })).toEqual([]);
  });

  it('show which one is open, with its version', () => {
    expect(connectionNodes(listed, connected)).toMatchObject([
      { name: 'prod', state: 'open', description: 'etcd 3.7.3' },
      { name: 'dev', state: 'closed', description: '127.0.0.1:2379' },
      { name: undefined, state: 'closed' },
    ]);
    const demo = { ...connected, name: 'demo', isDemo: true };
    const own = [{ name: 'demo', endpoints: ['a:1'] }];
    expect(connectionNodes(own, demo)).toMatchObject([{ state: 'closed' }, { state: 'open' }]);
  });

  it('show text of others without control characters', () => {
    const [node] = connectionNodes([{ name: 'x', endpoints: ['a\u202eb\n'] }], {
      state: 'disconnected',
    });
    expect(node).toMatchObject({ description: 'a\\u202eb\\n' });
  });
});

describe('resources', () => {
  it('are folded after the twelve largest', () => {
    const many = Array.from({ length: 20 }, () => pods);
    const nodes = resourceNodes(many);
    expect(nodes).toHaveLength(13);
    expect(nodes.at(-1)).toMatchObject({ kind: 'more', nodes: { length: 8 } });
    expect(resourceNodes(many.slice(0, 13)).every(({ kind }) => kind === 'resource')).toBe(true);
  });

  it('show counts, then sizes', () => {
    const node: StoredNode = { kind: 'resource', namespace: '', ...pods };
    expect(storedText(node)).toBe('20,000');
    expect(storedText({ ...node, resource: 'events', bytes: 54_000_000 })).toBe(
      '20,000 · 54.0 MB · no watch cache',
    );
  });
});

it('a run shows its query', () => {
  expect(selectionText({ ...query, namespace: 'web' })).toBe('pods -n web -l app=nginx');
});
