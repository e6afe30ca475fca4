import { describe, expect, it } from 'vitest';
import { exactly } from '#common/text/estimatedFigure';
import { UNKNOWN_SERVER } from '#explain/facts/serverFacts';
import { cheaperWays } from '#explain/cost/cheaperWays';
import { asked, PODS, server, share, WALK } from './support';

const FORMATS = ['metadataOnly', 'protobuf'];

describe('cheaper ways', () => {
  it.each([
    ['1.30', 'pods', ['resourceVersion0', 'oneNamespace', ...FORMATS]],
    ['1.30', 'namespaces/a/pods', ['resourceVersion0', ...FORMATS]],
    ['1.34', 'events?fieldSelector=type%3DWarning', ['pages', 'protobuf']],
    ['1.34', 'events?fieldSelector=involvedObject.name%3Da', ['oneNamespace', 'pages', 'protobuf']],
    ['1.30', 'namespaces/a/pods/b', ['resourceVersion0']],
    [
      '1.34',
      'pods?labelSelector=a',
      ['oneNamespace', 'indexedField', ...FORMATS, 'resourceVersion0'],
    ],
    ['1.34', 'namespaces/a/pods?labelSelector=a', [...FORMATS, 'resourceVersion0', 'indexedField']],
    ['1.34', 'pods?limit=500', ['indexedField', 'oneNamespace', ...FORMATS]],
    ['1.34', 'pods?resourceVersion=0&fieldSelector=spec.nodeName%3Da', FORMATS],
    ['1.34', 'events', ['oneNamespace', 'pages', 'protobuf']],
    ['1.34', 'namespaces/a/events?watch=1', ['watchFromVersion', 'protobuf']],
    ['1.34', '/apis/events.k8s.io/v1/namespaces/a/events?limit=500', ['protobuf']],
    ['1.34', 'nodes?resourceVersion=0', FORMATS],
    ['1.34', '/apis/example.com/v1/namespaces/a/widgets?resourceVersion=0', ['metadataOnly']],
    ['1.34', 'namespaces/a/pods/b', ['resourceVersion0']],
    ['1.34', 'pods?watch=1&resourceVersion=7', []],
    ['1.34', 'pods?labelSelector=(', []],
  ])('on %s for %s are %j', (version, uri, names) => {
    expect(cheaperWays(asked(uri), server(version)).map(({ name }) => name)).toEqual(names);
  });

  it.each([
    ['pods', ';as=PartialObjectMetadataList;'],
    ['pods?watch=1', ';as=PartialObjectMetadata;'],
  ])('name the header that gives %s only its metadata', (uri, header) => {
    const ways = cheaperWays(asked(uri), server('1.34'), PODS);
    expect(ways.find(({ name }) => name === 'metadataOnly')?.changes).toContain(header);
  });

  it('say what each saves, and that resourceVersion=0 ends paging', () => {
    const known = { ...PODS, nodes: 20 };
    const ways = cheaperWays(asked('pods?limit=500', WALK), server('1.31'), known);
    expect(ways.map(({ saves }) => saves)).toEqual([
      '1,500 keys from etcd',
      'the server from scanning and sending the objects of other nodes',
      'the server from scanning and sending the objects of other namespaces',
      'about 2.6 MB sent',
      'about 2.2 MB sent',
    ]);
    expect(ways[0]?.changes).toContain('paging ends');
    expect(ways.slice(1, 3).map(({ cost }) => cost.scanned?.likely)).toEqual([100, undefined]);
  });

  it.each([
    ['1.30', 'namespaces/a/configmaps', true],
    ['1.30', 'namespaces/a/configmaps/b', false],
    ['1.30', 'namespaces/a/pods', false],
    ['1.30', 'configmaps', false],
    ['1.31', 'namespaces/a/configmaps', false],
  ])('on %s for %s warn that version 0 may scan all namespaces: %s', (version, uri, warns) => {
    const ways = cheaperWays(asked(uri), server(version));
    const way = ways.find(({ name }) => name === 'resourceVersion0');
    expect(way?.changes.includes('may then scan all namespaces')).toBe(warns);
  });

  const IN_SHOP = { matches: share(0.02), namespaces: 10, namespaceOfMatches: 'shop' };

  it.each([
    ['1.34', 'pods?limit=20', {}, 'In larger pages, with limit=500'],
    ['1.34', 'namespaces/a/events?limit=20', { bytesPerKey: exactly(40_000) }, 'As protobuf'],
    ['1.38', 'secrets?limit=20&labelSelector=a', { matches: share(0.5) }, 'In one namespace'],
    ['1.34', 'pods?labelSelector=a', IN_SHOP, 'In the namespace shop'],
    ['1.30', 'pods?labelSelector=a', IN_SHOP, 'With resourceVersion=0'],
    ['1.34', 'nodes?limit=500', {}, 'With resourceVersion=0'],
    ['1.34', 'pods?labelSelector=status', IN_SHOP, 'Metadata only'],
    ['1.34', 'pods?limit=500', {}, 'With resourceVersion=0'],
    ['1.30', 'secrets?labelSelector=a&resourceVersion=0', IN_SHOP, 'Metadata only'],
    ['1.34', 'secrets?labelSelector=a', { ...IN_SHOP, matches: share(0.99) }, 'Metadata only'],
    ['1.34', 'namespaces/a/pods', { keys: 60, resourceKeys: 1000, nodes: 10 }, 'Metadata only'],
    ['1.34', 'namespaces/a/pods?labelSelector=a&limit=500', { matches: share(0.001) }, undefined],
    ['1.34', 'pods', { keys: 3 }, undefined],
  ])('put the best first on %s for %s (%#)', (version, uri, known, title) => {
    expect(cheaperWays(asked(uri, WALK), server(version), { ...PODS, ...known })[0]?.title).toBe(
      title,
    );
  });

  it('give no average saving for a named namespace', () => {
    const ways = cheaperWays(asked('events?labelSelector=a'), server('1.34'), {
      ...PODS,
      ...IN_SHOP,
    });
    expect(ways.filter(({ name }) => name === 'oneNamespace')).toMatchObject([
      { namespace: 'shop', saves: 'the server from reading the objects of other namespaces' },
    ]);
    expect(ways[0]?.cost.etcd.keys).toBeUndefined();
  });

  it('do not replace one page from etcd with all objects', () => {
    expect(
      cheaperWays(asked('nodes?limit=100'), server('1.30'), PODS).map(({ name }) => name),
    ).toEqual(['largerPages', ...FORMATS]);
  });

  it('offer larger pages for the URL of a small page, unless its limit is 1', () => {
    const first = (uri: string) => cheaperWays(asked(uri), server('1.34'), PODS)[0];
    for (const uri of ['pods?limit=40', 'events?limit=10']) {
      expect(first(uri)?.changes).toContain('This helps only if the client reads all pages.');
    }
    expect(first('pods?limit=40')?.saves).toBe('about 46 requests to the API server');
    expect(first('pods?limit=1')?.name).toBe('indexedField');
  });

  describe('for a selector that makes the pages of etcd double', () => {
    const at = (...positions: number[]) => ({ matches: { kind: 'known', at: positions } as const });
    const RARE = { keys: 900, resourceKeys: 3000, bytesPerKey: exactly(600), ...at(40, 850) };
    const failed = (limit: number) =>
      `namespaces/a/events?fieldSelector=reason%3DFailed&limit=${limit}`;
    const savings = (request: ReturnType<typeof asked>, known = {}, version = '1.34') =>
      cheaperWays(request, server(version), { ...RARE, ...known }).flatMap(({ name, saves }) =>
        name === 'largerPages' ? saves : [],
      );

    it('offer a larger limit, for one page and for all', () => {
      for (const more of [{}, WALK]) {
        expect(savings(asked(failed(4), more))).toEqual(['about 6 requests to etcd']);
      }
      expect(savings(asked(failed(1), WALK), at())).toEqual(['about 8 requests to etcd']);
    });

    it('offer it before a namespace, which drops rows', () => {
      const ways = cheaperWays(asked('events?labelSelector=a&limit=4'), server('1.34'), RARE);
      expect(ways.map(({ name }) => name)).toEqual(['largerPages', 'oneNamespace']);
    });

    it('offer it only once to a client that also reads many pages', () => {
      expect(savings(asked(failed(4), WALK), { matches: share(0.2) })).toHaveLength(1);
    });

    it.each([
      ['it would read more keys', asked(failed(2)), at(40, 200)],
      ['it saves only two requests', asked(failed(100)), {}],
      ['the client only asks if any object matches', asked(failed(1)), at()],
      ['the matches are unknown', asked(failed(4), WALK), { keys: 400, matches: undefined }],
      ['the objects are large', asked(failed(4)), { bytesPerKey: exactly(40_000) }],
      ['the list has no selector', asked('namespaces/a/events?limit=150', WALK), {}],
    ])('offer no larger limit if %s', (_, request, known) => {
      expect(savings(request, known)).toEqual([]);
    });

    it('offer no larger limit if it takes more seats', () => {
      expect(savings(asked(failed(4)), {}, '1.30')).toHaveLength(1);
      expect(
        savings(asked(failed(4)), { keys: 300, resourceKeys: 300, ...at(40) }, '1.30'),
      ).toEqual([]);
    });
  });

  describe('for a large list from the watch cache', () => {
    const LARGE = { keys: 20_000, bytesPerKey: exactly(6000) };
    const names = (request: ReturnType<typeof asked>, version = '1.38', known = {}) =>
      cheaperWays(request, server(version), { ...LARGE, ...known }).map(({ name }) => name);

    it.each(['pods', 'namespaces/a/secrets'])('begin with pages on 1.38, for %s', (uri) => {
      const [pages] = cheaperWays(asked(uri), server('1.38'), LARGE);
      expect(pages).toMatchObject({ name: 'pages', cost: { requests: { likely: 40 } } });
      expect(pages?.saves).toContain("the client's memory");
    });

    it.each<[string, ReturnType<typeof asked>, string?, object?]>([
      ['later pages read etcd', asked('pods'), '1.33'],
      ['each page scans the rest', asked('pods'), '1.37'],
      [
        'only the first page has an index',
        asked('pods?fieldSelector=spec.nodeName%3Da'),
        '1.38',
        { nodes: 4, matches: share(0.25) },
      ],
      ['the cache would ignore the limit', asked('pods?resourceVersion=0')],
      ['a limit would make the version exact', asked('pods?resourceVersion=7')],
      ['the list has a limit', asked('pods?limit=30000')],
      ['it is a watch', asked('pods?watch=1')],
      ['kubectl would keep all pages', asked('pods', { isKubectl: true })],
      ['one page has all objects', asked('pods'), '1.38', { keys: 400, bytesPerKey: undefined }],
      ['the response is small', asked('pods'), '1.38', { keys: 900, bytesPerKey: exactly(500) }],
      ['the objects were not counted', asked('pods'), '1.38', { keys: undefined }],
    ])('have no pages if %s', (_, request, version, known) => {
      expect(names(request, version, known)).not.toContain('pages');
    });

    it('have no pages if the version is unknown', () => {
      const ways = cheaperWays(asked('pods'), UNKNOWN_SERVER, LARGE);
      expect(ways.map(({ name }) => name)).not.toContain('pages');
    });
  });

  it('are only those that kubectl has a flag for', () => {
    const request = asked('pods?limit=20', { ...WALK, isKubectl: true });
    const [pages, node, namespace, ...others] = cheaperWays(request, server('1.31'), PODS);
    expect(pages?.changes).toContain('Use --chunk-size=500.');
    expect(node?.changes).toMatch(/Use --field-selector .?spec.nodeName=NODE/);
    expect(namespace?.changes).toContain('Use -n NAMESPACE instead of -A.');
    expect(others).toEqual([]);
  });

  it('offer no smaller format for an empty result', () => {
    const request = asked('namespaces/a/events?labelSelector=a&limit=500');
    expect(cheaperWays(request, server('1.34'), { ...PODS, matches: share(0) })).toEqual([]);
  });
});
