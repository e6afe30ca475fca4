/** What `get` and `explain` say of aggregated APIs, and behind a proxy that hides rows. */
import { Readable } from 'node:stream';
import { expect, it, vi } from 'vitest';
import { systemClock } from '#common/time/clock';
import { plainRequest } from '#engine/lists/request';
import { runList } from '#engine/lists/run';
import { ApiServerSource } from '#engine/sources/apiServer/apiServerSource';
import { StatusError } from '#engine/sources/apiServer/client/errors';
import { explain } from '#explain/answer/explain';
import { measureSource } from '#explain/answer/measure/measureSource';
import { summarize } from '#explain/answer/summary/summary';
import { lanesOfServedRun } from '#explain/answer/plan/planOfRun';
import { servedByOf } from '#protocol/costs/costPlan';
import { planNote } from '#protocol/wording/planSentences';
import { servedTotal } from '#test/costPlans';
import { gatherFacts } from '#explain/facts/gatherFacts';
import { explainRequestOf } from '#explain/ways/explainRequest';

const SERVER = { version: 'v1.34.3' };
const facts = gatherFacts([{ ...SERVER, origin: { kind: 'context' } }]);
const options = { signal: new AbortController().signal, notice: vi.fn() };
const WATCHED = ['get', 'list', 'watch'];
const ELSEWHERE = /^The API server does not read nests\.\S+ from etcd: [^.]+ another server\.$/;
const IF_CUSTOM =
  /default settings.*watch cache.* That holds for a custom resource, not for an aggregated API\.$/;
const STORED = /default settings.*watch cache(?!.*aggregated)/;

interface Api {
  /** The resources with a `storageVersionHash`. Without this, `/api/v1` cannot be read. */
  readonly hashed?: readonly string[];
  readonly forbids?: RegExp;
  readonly group?: string;
  /** Its name in aggregated discovery. */
  readonly plural?: string;
  readonly verbs?: readonly string[];
  readonly isDefined?: boolean;
  readonly metadata?: object;
}

function serve(api: Api) {
  const { group = 'herons.example', verbs = WATCHED, isDefined, metadata, hashed, forbids } = api;
  const entry = (name: string) => ({
    name,
    storageVersionHash: hashed?.includes(name) ? 'aGFzaA==' : undefined,
  });
  const resources = [{ resource: api.plural ?? 'nests', responseKind: { kind: 'Nest' }, verbs }];
  const names = { plural: 'nests', kind: 'Nest' };
  const spec = { group, names, scope: 'Cluster', versions: [{ name: 'v1', served: true }] };
  const replies: Record<string, object | undefined> = {
    [`/apis/${group}`]: { versions: [{ groupVersion: `${group}/v1` }] },
    [`/apis/${group}/v1`]: {
      resources: [{ ...entry('nests'), kind: 'Nest', verbs }, entry('eggs')],
    },
    '/apis': {
      kind: 'APIGroupDiscoveryList',
      items: [{ metadata: { name: group }, versions: [{ version: 'v1', resources }] }],
    },
    '/api/v1': hashed && { resources: [entry('pods')] },
    '/api/v1/pods': { kind: 'PodList', items: [] },
    [`/apis/${group}/v1/nests`]: {
      kind: 'NestList',
      metadata: { resourceVersion: '7', ...metadata },
      items: [{ metadata: { name: 'reed' } }],
    },
    [`/apis/apiextensions.k8s.io/v1/customresourcedefinitions/nests.${group}`]: isDefined
      ? { spec }
      : undefined,
  };
  const get = (path: string) => {
    const reply = replies[path.replace(/\?.*/, '')];
    const status = path === '/metrics' || forbids?.test(path) ? 403 : 404;
    if (reply === undefined || status === 403) {
      throw new StatusError(String(status), {
        status,
        reason: '',
        upstream: '',
        continueToken: '',
      });
    }
    return Readable.from([JSON.stringify(reply)]);
  };
  const source = new ApiServerSource({ get, close: () => undefined }, systemClock, Infinity);
  return { source, request: plainRequest(`nests.${group}`, '', 5n) };
}

async function listed(api: Api, needsColumns = false) {
  const { source, request } = serve(api);
  const list = await source.prepare(request, { ...options, needsColumns });
  const opened = await source.open(list, options);
  const ignore = () => Promise.resolve();
  const handlers = { rows: ignore, page: ignore, request: vi.fn(), notice: vi.fn() };
  await runList(list, handlers, { ...opened, ...options });
  const workedOut = await opened.workOutPages!(options.signal);
  const total = servedTotal();
  const lanes = lanesOfServedRun(list, facts, { total, lists: [{ ...total, workedOut }] });
  const note = planNote({ ran: 'yours', state: 'done', got: {}, ...lanes })?.text;
  const { why, message } = workedOut;
  const isCached = servedByOf(lanes.yours?.lane) === 'cache';
  const summary =
    `${isCached ? 'With default settings, from its watch cache.' : ''} ${note ?? ''}`.trim();
  return { why, summary, message };
}

async function explained(api: Api): Promise<string> {
  const { source, request } = serve(api);
  const { asked } = (await measureSource(explainRequestOf(request), source, facts, options))!;
  const basis = { known: {}, text: '' };
  return summarize({ explanation: explain(asked, facts), facts, asked, basis }).answer;
}

it.each<[string, Api, RegExp, string?]>([
  ['cannot be watched', { verbs: ['get', 'list'] }, ELSEWHERE, 'otherServer'],
  ['is a metric', { group: 'custom.metrics.k8s.io' }, ELSEWHERE, 'otherServer'],
  ['can be watched', {}, IF_CUSTOM],
  ['has a storage hash', { hashed: ['nests'] }, STORED],
  ['lacks the hash that others have', { hashed: ['pods', 'eggs'] }, ELSEWHERE, 'otherServer'],
  ['lacks a hash, as Pods do', { hashed: [] }, IF_CUSTOM],
  ['lacks a hash, but has a definition', { hashed: ['pods'], isDefined: true }, STORED],
  [
    'lacks a hash and a readable definition',
    { hashed: ['pods'], forbids: /definitions/ },
    /^Another server probably answers nests.*no storage version.*CRD failed: 403$/,
    'otherServer',
  ],
  ['has no verbs in discovery', { verbs: [] }, IF_CUSTOM],
])('get and explain agree on a resource that %s', async (_, api, text, why) => {
  expect(await listed(api)).toEqual({
    why,
    message: api.forbids && '403',
    summary: expect.stringMatching(text) as string,
  });
  expect(await explained(api)).toMatch(text);
});

it.each<[Api, RegExp]>([
  [{ isDefined: true }, STORED],
  [{}, ELSEWHERE],
  [{ hashed: ['nests'] }, ELSEWHERE],
  [{ group: 'apps' }, STORED],
  [{ group: 'herons.k8s.io' }, IF_CUSTOM],
])('uses the definition that a table asks for: %o', async (api, text) => {
  expect((await listed(api, true)).summary).toMatch(text);
});

it.each<[Api, (number | undefined)[]]>([
  [{ hashed: ['pods', 'nests'] }, [1]],
  [{ hashed: [] }, [1]],
  [{ hashed: ['pods'] }, []],
  // These are the Events of the core group, under a second name.
  [{ hashed: [], group: 'events.k8s.io', plural: 'events' }, []],
  [{ hashed: [], verbs: ['list'] }, []],
  [{ hashed: ['pods'], forbids: /example\/v1$/ }, [undefined]],
])('usage counts only what the API server may store: %o', async (api, counts) => {
  const { rows } = await serve(api).source.reportedUsage(options.signal);
  expect(rows.filter(({ resource }) => resource !== 'pods').map(({ keys }) => keys)).toEqual(
    counts,
  );
});

it('measures nothing if a page has a token but is not full', async () => {
  const metadata = { continue: 'any', remainingItemCount: 9 };
  await expect(explained({ metadata })).rejects.toThrow('a proxy may hide rows');
});
