/** Every figure about the rest of a list on a context is exact, or called unknown. */
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, inject, it, vi } from 'vitest';
import { startEtcd } from '#test/etcd/etcdServer';
import {
  expectTruePages,
  labelsOf,
  nameAt,
  pagedObjects,
  pagings,
  SELECTORS,
  type PagedObject,
} from '#test/lists/pagedRun';
import { makeCertificates } from '#test/network/certificates';
import { query, useServer } from '#test/processes/lspClient';
import { bySize } from '#test/testSize';
import { ApiClient, startApiServer } from './apiServer';
import { findControlPlane } from './programs.mjs';

const server = useServer();

/** The other files compare the objects of the shared cluster, so this one writes to its own. */
async function ownCluster(): Promise<ApiClient> {
  const certificates = makeCertificates();
  server.after(() => certificates.remove());
  const etcd = await startEtcd('3.7', { tls: { certificates, mode: 'mutual' } });
  server.after(() => etcd.stop());
  const binary = join(findControlPlane(inject('release'))!, 'kube-apiserver');
  const apiServer = await startApiServer({ binary, etcdUrl: etcd.url, certificates });
  server.after(apiServer.stop);
  vi.stubEnv('KUBECONFIG', apiServer.kubeconfig);
  server.after(() => vi.unstubAllEnvs());
  const api = new ApiClient(apiServer);
  server.after(() => api.close());
  return api;
}

type Example = [PagedObject[], { labelSelector: string; limit: number; followFrom: number }];

/** Some seeds draw no list with a second page for one kind of figure. */
function twoPages(labelSelector: string): Example {
  const object = { app: 'web', isCanary: false } as const;
  return [[object, object], { labelSelector, limit: 1, followFrom: 2 }];
}

it.skipIf(inject('cluster') === undefined)(
  'states true figures that never rise, for any data, selector and limit',
  async () => {
    const api = await ownCluster();
    const create = async (path: string, metadata: object): Promise<void> =>
      expect((await api.send('POST', `/api/v1/${path}`, {}, { metadata })).status).toBe(201);
    const client = await server.start();
    await client.request('etcdList/connectContext', { context: 'test' });
    const seen = new Set<string>();
    let cases = 0;
    await fc.assert(
      fc.property(pagedObjects, pagings, async (objects, { labelSelector, limit, followFrom }) => {
        const namespace = `n${++cases}`;
        await create('namespaces', { name: namespace });
        await Promise.all(
          objects.map((each, i) =>
            create(`namespaces/${namespace}/configmaps`, {
              name: nameAt(i),
              labels: labelsOf(each),
            }),
          ),
        );
        const asked = query({
          resource: 'configmaps',
          namespace,
          labelSelector,
          limit: String(limit),
        });
        const matches = objects.flatMap((each, i) =>
          SELECTORS[labelSelector]!(each) ? nameAt(i) : [],
        );
        for (const kind of await expectTruePages(client, asked, followFrom, matches)) {
          expect(kind).toBe(labelSelector === '' ? 'exact' : 'unknown');
          seen.add(kind);
        }
      }),
      { numRuns: bySize(10, 22), examples: [twoPages(''), twoPages('app')] },
    );
    expect([...seen].sort()).toEqual(['exact', 'unknown']);
  },
);
