import { expect, it, vi } from 'vitest';
import { systemClock } from '#common/time/clock';
import { EtcdError } from '#engine/etcd/errors';
import { DeletedObjects } from '#engine/notices/deletedObjects';
import type { Source } from '#engine/sources/source';

function describeEmptyList(
  resource: string,
  source: object,
  signal = new AbortController().signal,
) {
  const request = { resource, namespace: 'yard', continueToken: '' };
  const deleted = new DeletedObjects(source as Source, request, {}, { clock: systemClock, signal });
  return deleted.describe({ resourceVersion: 5n });
}

const timeout = new EtcdError({ code: 'deadline', endpoint: 'etcd', message: 'no answer' });
const failing = { etcd: { root: '/registry', reader: { range: () => Promise.reject(timeout) } } };

it('says that etcd failed to read the Namespace', async () => {
  expect(await describeEmptyList('/registry/', failing)).toEqual([
    'could not check whether the namespace yard is Terminating: no answer',
  ]);
});

it('has no note on the namespace if etcd denies the read, or the source cannot read it', async () => {
  const denied = new EtcdError({ code: 'permissionDenied', endpoint: 'etcd', message: 'denied' });
  const etcd = { root: '/registry', reader: { range: () => Promise.reject(denied) } };
  expect(await describeEmptyList('/registry/', { etcd })).toEqual([]);
  expect(await describeEmptyList('/registry/', {})).toEqual([]);
});

it('gives etcd five seconds for each read about the Namespace', async () => {
  const range = vi.fn((_range: object, _options: object) => Promise.resolve({ kvs: [] }));
  await describeEmptyList('/registry/', { etcd: { root: '/registry', reader: { range } } });
  const options = range.mock.calls.map(([, each]) => each);
  expect(options).toMatchObject(Array(3).fill({ deadlineMs: 5000 }));
});

it('ends with the error if the user cancels the read of the Namespace', async () => {
  await expect(describeEmptyList('/registry/', failing, AbortSignal.abort())).rejects.toBe(timeout);
});

it("does not search a snapshot's writes for its time if nothing is being deleted", async () => {
  const revisionsBetween = vi.fn<() => never[]>(() => []);
  const source = { snapshot: {}, etcd: { reader: { revisionsBetween } } };
  expect(await describeEmptyList('pods', source)).toEqual([]);
  expect(revisionsBetween).not.toHaveBeenCalled();
});
