/** Every figure about the rest of a list on etcd is exact, or marked as a bound. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import {
  expectTruePages,
  labelsOf,
  nameAt,
  pagedObjects,
  pagings,
  SELECTORS,
} from '#test/lists/pagedRun';
import { connectTo, list, query, useServer } from '#test/processes/lspClient';

const server = useServer();

async function connected() {
  const etcd = await startDemoEtcd();
  server.after(() => etcd.stop());
  const client = await server.start();
  await connectTo(client, etcd.endpoint);
  /** Without labels, the value is damaged. */
  const put = (namespace: string, index: number, labels?: Record<string, string>): void => {
    const name = nameAt(index);
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { namespace, name, labels } };
    const value = labels ? JSON.stringify(pod) : '{"kind":';
    etcd.store.put(Buffer.from(`/registry/pods/${namespace}/${name}`), Buffer.from(value));
  };
  return { client, put };
}

it('states true figures that never rise, for any data, selector and limit', async () => {
  const { client, put } = await connected();
  const damage = fc.oneof(
    fc.constant<number[]>([]),
    fc.array(fc.nat(39), { minLength: 1, maxLength: 6 }),
  );
  const readModes = fc.constantFrom('auto', 'pages');
  const seen = new Set<string>();
  let cases = 0;
  await fc.assert(
    fc.property(
      pagedObjects,
      pagings,
      damage,
      readModes,
      async (objects, paging, damaged, readMode) => {
        const { labelSelector, limit, followFrom } = paging;
        const namespace = `n${++cases}`;
        objects.forEach((each, i) =>
          put(namespace, i, damaged.includes(i) ? undefined : labelsOf(each)),
        );
        const skipUnreadable = damaged.length > 0;
        const asked = query({
          namespace,
          labelSelector,
          limit: String(limit),
          skipUnreadable,
          readMode,
        });
        const matches = objects.flatMap((each, i) =>
          SELECTORS[labelSelector]!(each) && !damaged.includes(i) ? nameAt(i) : [],
        );
        for (const kind of await expectTruePages(client, asked, followFrom, matches)) {
          expect(kind).toBe(labelSelector === '' && !skipUnreadable ? 'exact' : 'bound');
          seen.add(kind);
        }
      },
    ),
  );
  expect([...seen].sort()).toEqual(['bound', 'exact']);
});

it('gives no remainingItemCount for a page that read on past a skipped object', async () => {
  const { client, put } = await connected();
  for (let i = 0; i < 10; i++) put('a', i, i === 1 ? undefined : { app: 'web' });
  const { total } = await list(client, { limit: '5', skipUnreadable: true, readMode: 'pages' });
  expect(total).toMatchObject({ returned: 5, remainingItemCount: null });
  expect(total.continue).not.toBe('');
});
