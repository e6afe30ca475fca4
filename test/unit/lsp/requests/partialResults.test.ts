import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { ResourceNames, ResourceOptions } from '#engine/sources/source';
import { registerExplorer } from '#lsp/resources/explorer';
import { withPartialResults } from '#lsp/requests/partialResults';
import { registerResources } from '#lsp/resources/resources';
import type { ResourceEntry } from '#protocol/model';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const never = (): Promise<never> => new Promise(() => undefined);

it('sends only the newest partial result, and that once', () => {
  const send = vi.fn();
  void withPartialResults(send, (onPartial) => {
    for (const soFar of ['a', 'ab']) onPartial(soFar);
    return never();
  });
  vi.advanceTimersByTime(5000);
  expect(send.mock.calls).toEqual([['ab']]);
});

it('sends nothing after the read has ended or failed', async () => {
  const send = vi.fn();
  const read = (end: Promise<string>): Promise<string> =>
    withPartialResults(send, (onPartial) => {
      onPartial('a');
      return end;
    });
  expect(await read(Promise.resolve('abc'))).toBe('abc');
  await expect(read(Promise.reject(new Error('cut')))).rejects.toThrow('cut');
  vi.advanceTimersByTime(5000);
  expect(send).not.toHaveBeenCalled();
});

/** Sends a request that never ends, and returns what is sent meanwhile. */
function sentDuring(method: string, source: object): unknown[][] {
  const { signal } = new AbortController();
  const current = {
    source,
    automatic: source,
    closed: signal,
    serverDescription: {},
    definitions: new Map(),
    discoveredResources: new Map(),
  };
  const handlers = new Map<string, (params: null, call: object) => unknown>();
  const router = { handle: handlers.set.bind(handlers) } as never;
  const notify = vi.fn();
  for (const register of [registerExplorer, registerResources]) register(router, notify);
  handlers.get(method)?.(null, { signal, connection: current });
  vi.advanceTimersByTime(5000);
  return notify.mock.calls;
}

it('sends the counts that the tree has so far', () => {
  const pods = { resource: 'pods', prefix: '/registry/pods/', keys: 7, namespaced: true };
  const resources = (_: unknown, { onPartial }: ResourceOptions): Promise<never> => {
    onPartial?.([pods]);
    return never();
  };
  expect(sentDuring('etcdList/storedResources', { resources })).toEqual([
    ['etcdList/storedSoFar', [pods]],
  ]);
});

it('marks the Events of the tree as uncached, and no other resource of that name', () => {
  const events = { resource: 'events', prefix: '/registry/events/', namespaced: true };
  const custom = { ...events, resource: 'events.birds.example' };
  const resources = (_: unknown, { onPartial }: ResourceOptions): Promise<never> => {
    onPartial?.([events, custom]);
    return never();
  };
  expect(sentDuring('etcdList/storedResources', { resources })).toEqual([
    ['etcdList/storedSoFar', [{ ...events, isUncached: true }, custom]],
  ]);
});

it('sends the built-in names before anything is read', () => {
  expect(sentDuring('etcdList/resources', { resourceNames: never })).toEqual([
    [
      'etcdList/resourcesSoFar',
      expect.arrayContaining([expect.objectContaining({ name: 'pods' })]),
    ],
  ]);
});

it('sends the stored names that are found so far', () => {
  const resourceNames = (_: unknown, onPartial: (soFar: ResourceNames) => void): Promise<never> => {
    onPartial({ stored: new Set(['pods']), others: new Map([['widgets.example.com', undefined]]) });
    return never();
  };
  const entries = sentDuring('etcdList/resources', { resourceNames })[0]?.[1] as ResourceEntry[];
  const names = entries.filter(({ stored }) => stored).map(({ name }) => name);
  expect(names).toEqual(['pods', 'widgets.example.com']);
});
