import { describe, expect, it } from 'vitest';
import { cheaperWays } from '#explain/cost/cheaperWays';
import { asked, PODS, server, share, WALK } from './support';

const FORMATS = ['metadataOnly', 'protobuf'];

describe('cheaper ways', () => {
  it.each([
    ['1.30', 'pods', ['resourceVersion0', 'oneNamespace', ...FORMATS]],
    ['1.34', 'pods?limit=500', ['indexedField', 'oneNamespace', ...FORMATS]],
    ['1.34', 'pods?resourceVersion=0&fieldSelector=spec.nodeName%3Da', FORMATS],
    ['1.34', 'events', ['oneNamespace', 'pages', ...FORMATS]],
    ['1.34', 'namespaces/a/events?watch=1', ['watchFromVersion', ...FORMATS]],
    ['1.34', 'nodes?resourceVersion=0', FORMATS],
    ['1.34', '/apis/example.com/v1/namespaces/a/widgets?resourceVersion=0', ['metadataOnly']],
    ['1.34', 'namespaces/a/pods/b', ['resourceVersion0']],
    ['1.34', 'pods?watch=1&resourceVersion=7', []],
    ['1.34', 'pods?labelSelector=(', []],
  ])('on %s for %s are %j', (version, uri, names) => {
    expect(cheaperWays(asked(uri), server(version)).map(({ name }) => name)).toEqual(names);
  });

  it('say what each saves, and that resourceVersion=0 ends paging', () => {
    const known = { ...PODS, nodes: 20, namespaces: 10 };
    const ways = cheaperWays(asked('pods?limit=500', WALK), server('1.31'), known);
    expect(ways.map(({ saves }) => saves)).toEqual([
      '1,500 keys from etcd',
      'about 1,500 keys from etcd, 1,900 scanned objects, 5.7 MB sent',
      'about 1,500 keys from etcd, 1,800 scanned objects, 5.4 MB sent',
      'about 2.6 MB sent',
      'about 2.2 MB sent',
    ]);
    expect(ways[0]?.changes).toContain('paging ends');
    expect(ways[1]?.changes).toContain('assumes one of average size');
    expect(ways[2]?.changes).toContain('assumes one of average size');
  });

  it('offer no smaller format for an empty result', () => {
    const request = asked('namespaces/a/events?labelSelector=a&limit=500');
    expect(cheaperWays(request, server('1.34'), { ...PODS, matches: share(0) })).toEqual([]);
  });
});
