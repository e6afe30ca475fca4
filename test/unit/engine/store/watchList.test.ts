import { expect, it } from 'vitest';
import { utf8Lossy } from '#common/bytes';
import type { ItemDecoder } from '#engine/store/interfaces';
import { watchList } from '#engine/store/watchList';
import { scriptedEtcd } from '../../../support/scriptedEtcd';
import { batch, created, scriptedWatches } from '../../../support/scriptedWatch';
import { encodeTestObject, testDecoder, type TestObject } from '../../../support/testObjects';
import { listOptions, testConfig } from '../../../support/testStore';

const pod = (app: string, revision: bigint) =>
  created(
    `/registry/pods/${app}`,
    revision,
    utf8Lossy(encodeTestObject({ name: app, labels: new Map([['app', app]]) })),
  );

it('does not decode a change that the prefilter rejects', async () => {
  const { watch } = scriptedWatches([
    { opened: { revision: 5n }, steps: [batch([pod('db', 6n), pod('web', 7n)])] },
  ]);
  const decoded: string[] = [];
  const decoder: ItemDecoder<TestObject> = {
    ...testDecoder({ onDecode: ({ key }) => decoded.push(utf8Lossy(key)) }),
    rejecter: () => (value) => !utf8Lossy(value).includes('web'),
  };
  const events = watchList(
    {
      ...testConfig({ etcd: scriptedEtcd({ watch }).reader, decoder }),
      progressSupport: { supports: () => true },
    },
    listOptions({ labelSelector: 'app=web' }),
    { afterRevision: 5n, signal: new AbortController().signal },
  );
  const { value: first } = await events.next();
  await events.return();
  expect(first).toMatchObject({ type: 'ADDED', item: { object: { name: 'web' } } });
  expect(decoded).toEqual(['/registry/pods/web']);
});

it("passes on a changed key's lease", async () => {
  const event = pod('web', 6n);
  const leased = { ...event, kv: { ...event.kv, lease: 7n } };
  const { watch } = scriptedWatches([{ opened: { revision: 5n }, steps: [batch([leased])] }]);
  const events = watchList(
    {
      ...testConfig({ etcd: scriptedEtcd({ watch }).reader }),
      progressSupport: { supports: () => true },
    },
    listOptions(),
    { afterRevision: 5n, signal: new AbortController().signal },
  );
  const { value: first } = await events.next();
  await events.return();
  expect(first).toMatchObject({ item: { lease: 7n } });
});
