import { describe, expect, it } from 'vitest';
import { TextDocument } from 'vscode-languageserver-textdocument';
import { explainRequestOfQuery } from '#explain/ways/explainRequest';
import { UNKNOWN_SERVER } from '#explain/facts/serverFacts';
import { explain } from '#explain/answer/explain';
import {
  hoverQuery,
  registerExplain,
  type ExplainParts,
} from '#lsp/language/queryFiles/explainQuery';
import { connectionFacts } from '#lsp/connections/known/connectionFacts';
import type { Router } from '#lsp/requests/router';
import type { HoverText } from '#protocol/model';
import type { ConnectionStatus } from '#protocol/connections/status';
import { nothing } from '../../../selectors/language/query/support';
import { LabelIndexBuilder } from '#engine/labelIndex/labelIndex';
import { resourceNoun } from '#engine/labelIndex/resourceNoun';
import { inProcessWorker } from '../support';

const text = `# @name pods
list pods -n web -l app=nginx --limit=100
###
GET /api/v1/pods?resourceVersionMatch=Exact
###
list
###
GET /api/v1/pods?resourceVersion=5&resourceVersionMatch=Newest
`;
const uri = 'file:///a/q.etcdlist';
const document = TextDocument.create(uri, 'etcdlist', 7, text);

const { worker } = inProcessWorker();
const parts = {
  worker,
  documents: { get: (name: string) => (name === uri ? document : undefined) },
  facts: () => Promise.resolve(UNKNOWN_SERVER),
  stored: { isFrom: () => false, index: () => undefined },
};

/** Calls the request handler as the router would. */
async function asked(params: object, known: ExplainParts = parts): Promise<unknown> {
  let answer: Promise<unknown> | undefined;
  const router: Router = {
    handle: (_, handler) => {
      const call = { signal: new AbortController().signal };
      answer = Promise.resolve(handler(params as never, call as never));
    },
  };
  registerExplain(router, known);
  return await answer;
}

type Supposed = Parameters<typeof connectionFacts>[1];

describe('a query of an open document', () => {
  it('is returned for the query bar', async () => {
    expect(await asked({ uri, version: 7, index: 0 })).toMatchObject({
      query: { resource: 'pods', namespace: 'web', labelSelector: 'app=nginx', limit: '100' },
    });
  });

  it('keeps an invalid option that an API server would refuse', async () => {
    expect(await asked({ uri, version: 7, index: 1 })).toMatchObject({
      query: { resourceVersion: '', resourceVersionMatch: 'Exact' },
    });
  });

  it("fails with the API server's error if the query bar cannot hold the invalid option", async () => {
    await expect(asked({ uri, version: 7, index: 3 })).rejects.toThrow(
      /^Refused with 422 .*Newest/,
    );
  });

  it('fails if the query has errors', async () => {
    await expect(asked({ uri, version: 7, index: 2 })).rejects.toMatchObject({
      message: expect.stringContaining('Fix the errors') as string,
    });
  });

  it('returns null for another version, index or document', async () => {
    expect(await asked({ uri, version: 8, index: 0 })).toBeNull();
    expect(await asked({ uri, version: 7, index: 4 })).toBeNull();
    expect(await asked({ uri: 'file:///b', version: 7, index: 0 })).toBeNull();
  });
});

const shownText = (hover: HoverText | null): string | undefined =>
  hover?.contents.value.replace(/&#(\d+);/g, (_, code) => String.fromCharCode(Number(code)));

describe('the hover on the first word of a query', () => {
  const at = (line: number, character: number) => hoverQuery(parts, document, { line, character });

  it('says who serves the list', async () => {
    const hover = await at(1, 2);
    expect(shownText(hover)).toMatch(
      /^Your API server \(unknown version, default settings\): before 1\.31, .*; since 1\.31, it would read no keys/,
    );
    expect(hover?.range).toEqual({
      start: { line: 1, character: 0 },
      end: { line: 1, character: 4 },
    });
  });

  it('is absent on other words and on a query with errors', async () => {
    expect(await at(1, 6)).toBeNull();
    expect(await at(3, 1)).toBeNull();
  });
});

describe('the label index from completion', () => {
  /** A sample of 1,000 out of `total` Pods. Every hundredth has app=nginx. */
  const known = (total: number) => {
    const builder = new LabelIndexBuilder();
    for (let i = 1; i <= 1000; i++) {
      const labels = new Map([['app', i % 100 === 0 ? 'nginx' : 'other']]);
      builder.add({ labels, fields: new Map() });
    }
    const resource = {
      noun: resourceNoun('Pod', 'pods'),
      namespace: 'web',
      namespaced: true,
      fieldTransform: (field: string, value: string) => [field, value] as const,
    };
    const index = builder.build(resource, {
      total,
      unreadable: 0,
      startingPoints: total > 1000 ? 9 : 1,
    });
    const asked: unknown[] = [];
    const stored = {
      isFrom: () => false,
      index: (...of: unknown[]) => {
        asked.push(of);
        return index;
      },
    };
    return { asked, parts: { ...parts, stored } };
  };

  it('adds the cost of the list to the hover', async () => {
    const { asked: places, parts: with1000 } = known(40_000);
    const hover = await hoverQuery(with1000, document, { line: 1, character: 1 });
    expect(shownText(hover)).toMatch(
      /scan [\d,]+ to [\d,]+ Pods in its watch cache\. It sends ~?\d+ Pods\. Based on a count of 40,000 objects, and labels that were read before\./,
    );
    expect(places).toEqual([['pods', 'web']]);
  });

  it('keeps all cases of a long answer', async () => {
    const walk = TextDocument.create(`${uri}3`, document.languageId, 1, 'kubectl get pods -n web');
    const hover = await hoverQuery(known(40_000).parts, walk, { line: 0, character: 1 });
    expect(shownText(hover)).toMatch(/before 1\.31.* otherwise .* It sends 40,000 Pods/);
  });

  it('gives Explain no counts for a filter that the labels cannot answer', async () => {
    const search = TextDocument.create(`${uri}2`, 'etcdlist', 1, 'list pods -n web --contains x');
    const withSearch = { ...known(40_000).parts, documents: { get: () => search } };
    const found = await asked({ uri: search.uri, version: 1, index: 0 }, withSearch);
    expect(found).toHaveProperty('query.contains', 'x');
    expect(found).not.toHaveProperty('counts');
  });

  it('gives Explain the number of keys and the sample', async () => {
    const found = await asked({ uri, version: 7, index: 0 }, known(40_000).parts);
    expect(found).toHaveProperty('counts', {
      keys: '40000',
      matchRate: '1%',
      sample: { objects: 1000, matched: 10, isFair: true },
    });
  });
});

describe('connectionFacts', () => {
  const connected = (extra: object): ConnectionStatus => ({
    state: 'connected',
    name: 'prod',
    connectionNumber: 1,
    endpoints: ['a:1'],
    root: '/k8s',
    isDemo: false,
    source: { kind: 'etcd', id: 'prod' },
    cannot: {},
    probing: false,
    members: [{ endpoint: 'a:1', version: '3.6.16', problem: '' }],
    rangeStream: { answer: 'supported' },
    probedAt: 1,
    ...extra,
  });
  const source = { kind: 'context', id: 'prod' };
  const newest = { kubernetesVersion: '1.38', featureGates: {} } as const;
  const known = (status: ConnectionStatus, rangeStreamGate = true, supposed: Supposed = newest) =>
    Promise.resolve(connectionFacts({ status, rangeStreamGate }, supposed));
  const answers = async (extra: object) => {
    const { progress, rangeStream } = await known(connected(extra));
    return [progress.answer, rangeStream.answer];
  };

  it('knows only the RangeStream gate without a connection', async () => {
    const { gates, progress } = await known({ state: 'disconnected' }, false);
    expect([gates.EtcdRangeStream, progress.answer]).toEqual([false, undefined]);
  });

  it('uses the configured version and gates, and names the gates that it refuses', async () => {
    const featureGates = { ListFromCacheSnapshot: true, EtcdRangeStream: false } as const;
    const supposed = { kubernetesVersion: '1.33', featureGates } as const;
    const found = await known({ state: 'disconnected' }, false, supposed);
    expect(found.version).toBe('1.33');
    expect(found.gates).toMatchObject({ ListFromCacheSnapshot: true, EtcdRangeStream: false });
    expect(found.notes).toEqual([
      'etcdList.featureGates: EtcdRangeStream is ignored: kube-apiserver 1.33 refuses it: unrecognized feature gate: EtcdRangeStream (it was added in 1.37).',
    ]);
    const { notes, server } = explain(
      explainRequestOfQuery({ ...nothing, resource: 'pods' }),
      found,
    );
    expect([notes, server?.release]).toEqual([found.notes, 'v0.33.13']);
  });

  it.each([
    ['v1.34.3-eks-abc', '1.34', 3, []],
    [
      'v1.28.9',
      '1.30',
      undefined,
      ['Context prod runs Kubernetes v1.28.9. This explains 1.30, the nearest supported version.'],
    ],
    [
      'v1.40.0',
      '1.38',
      undefined,
      ['Context prod runs Kubernetes v1.40.0. This explains 1.38, the nearest supported version.'],
    ],
  ])(
    'uses the version of a context that runs %s',
    async (kubernetesVersion, version, patch, notes) => {
      const found = await known(connected({ kubernetesVersion, members: [], source }));
      expect([found.version, found.patch, found.notes]).toEqual([version, patch, notes]);
      expect(found.versionFrom).toEqual({ kind: 'context', context: 'prod' });
    },
  );

  it('prefers the setting to the version of a context, and says so', async () => {
    const status = connected({ kubernetesVersion: 'v1.34.3', members: [], source });
    expect(await known(status, true, { ...newest, isVersionSet: true })).toMatchObject({
      version: '1.38',
      versionFrom: { kind: 'setting' },
      notes: [
        'Context prod runs Kubernetes v1.34.3, but etcdList.kubernetesVersion is set to 1.38.',
      ],
    });
  });

  it("assumes a version if the context's version is invalid", async () => {
    const { versionFrom } = await known(connected({ kubernetesVersion: 'v0.0.0-master' }));
    expect(versionFrom).toEqual({ kind: 'assumed' });
  });

  it('uses the member versions and the probe result', async () => {
    const found = await known(connected({}));
    expect(found.root).toBe('/k8s');
    expect(found.progress).toEqual({ answer: true, because: 'a:1 is 3.6.16' });
    expect(found.rangeStream.answer).toBe(true);
    const old = { endpoint: 'b:1', version: '3.5.12', problem: '' };
    const silent = { endpoint: 'c:1', version: '', problem: 'no answer' };
    const fine = { endpoint: 'a:1', version: '3.6.16', problem: '' };
    expect(await answers({ members: [fine, old] })).toEqual([false, true]);
    expect(await answers({ members: [fine, silent] })).toEqual([undefined, true]);
    expect(await answers({ members: [old, silent] })).toEqual([false, true]);
    expect(await answers({ members: [] })).toEqual([undefined, true]);
    expect(await answers({ rangeStream: { answer: 'notSupported' } })).toEqual([true, false]);
    const unknown = { answer: 'unknown', reason: 'Not probed yet.' };
    expect(await answers({ rangeStream: unknown })).toEqual([true, undefined]);
    expect(await answers({ rangeStream: { answer: 'gateOff' } })).toEqual([true, undefined]);
  });
});

it.each([
  ['list /registry/', true, 'each kind is a list'],
  ['list /registry/ --context prod', false, 'each kind is a list'],
  ['list /registry/', false, 'etcd answers'],
  ['list pods', true, 'shows the costs'],
])('explains %s in a hover, if a context is open: %s', async (line, isMetadataOnly, said) => {
  const file = TextDocument.create(`file:///${line}.etcdlist`, 'etcdlist', 1, line);
  const open = { ...parts, stored: { ...parts.stored, isMetadataOnly } };
  const hover = await hoverQuery(open, file, { line: 0, character: 1 });
  expect(JSON.stringify(hover)).toContain(said);
});
