/** Every reader of a context, against a server that counts the whole Secrets it sends. */
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { describe, expect, it } from 'vitest';
import { whyNothingFound } from '#cli/notes/whyNothingFound';
import { utf8 } from '#common/cluster/bytes';
import { systemClock } from '#common/time/clock';
import { silentLog } from '#common/process/log';
import { plainRequest } from '#engine/lists/request';
import { ApiServerSource } from '#engine/sources/apiServer/apiServerSource';
import { NeedsAcceptError } from '#engine/sources/apiServer/client/errors';
import type { GetOptions } from '#engine/sources/apiServer/client/kubectl';
import type { OpenOptions } from '#engine/sources/source';
import { encodeContinue } from '#engine/store/tokens/continueToken';
import { sourceTexts } from '#explain/answer/estimate/assumptions';
import { findBasis } from '#explain/answer/measure/basis';
import { measureSource } from '#explain/answer/measure/measureSource';
import { gatherFacts } from '#explain/facts/gatherFacts';
import { explainRequestOf } from '#explain/ways/explainRequest';
import { ContextConnection } from '#lsp/connections/contextConnection';
import { LabelStore } from '#lsp/labelIndexes/labelStore';
import { ServerSettings } from '#lsp/editor/settings';

const { signal } = new AbortController();
const quietly = { signal, notice: () => undefined };
const RARE = { ...plainRequest('secrets', 'shop', 2n), labelSelector: 'use=rare' };
const SECRETS = Array.from({ length: 30 }, (_, i) => ({
  name: `s${10 + i}`,
  namespace: 'shop',
  labels: { use: i % 10 === 9 ? 'rare' : 'other' },
}));

function serve(way: 'directly' | 'through kubectl') {
  const sent = { lists: 0, whole: 0 };
  const get = (path: string, { accept, needsAccept }: GetOptions = {}) => {
    if (way !== 'directly' && needsAccept) throw new NeedsAcceptError('only whole Secrets');
    const { pathname, searchParams: query } = new URL(path, 'https://server.example');
    if (!pathname.endsWith('/secrets')) return Readable.from(['{}']);
    const name = query.get('fieldSelector')?.replace('metadata.name=', '');
    const matching = SECRETS.filter(
      (each) =>
        (name ?? each.name) === each.name &&
        (!query.has('labelSelector') || query.get('labelSelector') === `use=${each.labels.use}`),
    );
    const page = matching.slice(0, Number(query.get('limit') ?? Infinity));
    const remainingItemCount = matching.length - page.length;
    const token = encodeContinue(utf8(`/${page.at(-1)?.name}\0`), utf8('/'), 9n);
    const more = remainingItemCount > 0 && { continue: token, remainingItemCount };
    sent.lists++;
    if (way !== 'directly' || !accept?.includes(';as=')) sent.whole += page.length;
    const items = page.map((metadata) => ({ metadata }));
    const metadata = { resourceVersion: '9', ...more };
    return Readable.from([JSON.stringify({ kind: 'SecretList', metadata, items })]);
  };
  const source = new ApiServerSource({ get, close: () => undefined }, systemClock, Infinity);
  return { source, sent };
}

async function list(source: ApiServerSource, options: Partial<OpenOptions>, request = RARE) {
  const prepared = await source.prepare(request, quietly);
  const opened = await source.open(prepared, { signal, ...options });
  return { opened, page: await opened.store.getList(prepared.options) };
}

/** An API server's source uses nothing of it. */
const engine = {} as NonNullable<OpenOptions['engine']>;

async function explain(source: ApiServerSource, hasMetrics: boolean) {
  const origin = { kind: 'context' } as const;
  const stored = new Map(hasMetrics ? [['secrets', { keys: 30, bytes: 3000, origin }]] : []);
  const facts = { ...gatherFacts([{ origin, version: 'v1.34.3' }]), stored };
  const asked = explainRequestOf(RARE);
  const measured = (await measureSource(asked, source, facts, quietly))!.stored!;
  return { measured, texts: [findBasis(asked, facts, measured).text, ...sourceTexts(measured)] };
}

function complete(source: ApiServerSource) {
  const id = { kind: 'context', id: 'x' } as const;
  const parts = { name: 'x', id, source, clock: systemClock, onChange: () => undefined };
  const connection = new ContextConnection(parts, { context: 'x' });
  const settings = new ServerSettings(() => undefined);
  const holder = { usable: () => ({ connection }) };
  const store = new LabelStore({ holder, settings, clock: systemClock, log: silentLog });
  return store.whenReady('secrets', undefined, signal, 20_000);
}

describe.each(['directly', 'through kubectl'] as const)('Secrets that are read %s', (way) => {
  const isDirect = way === 'directly';

  it.each([true, false])('are counted by explain from at most one (metrics: %s)', async (has) => {
    const { source, sent } = serve(way);
    const { measured, texts } = await explain(source, has);
    expect(sent.whole).toBe(isDirect && has ? 0 : 1);
    expect(measured).toMatchObject({
      keys: 30,
      matches: isDirect ? { at: [10, 20, 30] } : { kind: 'unknown' },
      source: { cost: { requests: sent.lists } },
    });
    expect(texts.map((each) => each.includes('at most one Secret'))).toEqual([
      !isDirect,
      !isDirect,
    ]);
  });

  it('are never fetched whole for completion', async () => {
    const { source, sent } = serve(way);
    expect((await complete(source))?.coverage.objects).toBe(isDirect ? 30 : undefined);
    expect(sent.whole).toBe(0);
  });

  it('are never fetched whole to say why a selector matches nothing', async () => {
    const { source, sent } = serve(way);
    const request = { ...RARE, labelSelector: 'use=rar' };
    const target = await source.findTarget(request, quietly);
    const hints = await whyNothingFound(source, target, request, signal);
    expect(hints.notes).toEqual([expect.stringContaining(isDirect ? 'rare' : 'typo')]);
    expect(sent.whole).toBe(0);
  });

  it("are all in the user's list, and none is added to work out its pages", async () => {
    const { source, sent } = serve(way);
    const { opened, page } = await list(source, { engine }, { ...RARE, limit: 5n });
    expect(page.items).toHaveLength(3);
    expect(await opened.workOutPages?.(signal)).toMatchObject(
      isDirect ? { etcd: { keys: 30 } } : { why: 'wholeSecret' },
    );
    expect(sent.whole).toBe(3);
  });

  it('are cut to one in a list of our own, which cannot go on', async () => {
    const { source, sent } = serve(way);
    const all = plainRequest('secrets', '', 10n);
    const { opened, page } = await list(source, {}, all);
    expect(page.remainingItemCount).toBe(29n);
    const { options } = await source.prepare(all, quietly);
    await expect(opened.store.getList(options)).rejects.toThrow('at most one whole Secret');
    expect(sent.whole).toBe(1);
  });

  it('can be read by name, but only in one namespace', async () => {
    const get = serve(way).source.getter(signal);
    const byName = 'secrets?fieldSelector=metadata.name%3Ds11';
    await text(get(`/api/v1/${byName}`));
    expect(await text(get(`/api/v1/namespaces/shop/${byName}`))).toContain('s11');
    expect(() => get(`/api/v1/${byName}`)).toThrow(NeedsAcceptError);
  });

  it('are looked up by name to check a token', async () => {
    const { source, sent } = serve(way);
    const token = { resourceVersion: 9n, start: 's11\0' };
    const search = { prefix: utf8('/registry/secrets/shop/'), guess: true };
    expect(await source.checkToken(token, search, signal)).toMatchObject({ kind: 'found' });
    expect(sent.whole).toBe(isDirect ? 0 : 1);
  });
});

it("lets the user's list of names go through kubectl", async () => {
  const { page } = await list(serve('through kubectl').source, { engine, metadataOnly: true });
  expect(page.items).toHaveLength(2);
});

it('does not limit our own reads of a namespace that is named secrets', async () => {
  const get = serve('through kubectl').source.getter(signal);
  const read = () => text(get('/api/v1/namespaces/secrets/pods?limit=3'));
  expect([await read(), await read()]).toEqual(['{}', '{}']);
});
