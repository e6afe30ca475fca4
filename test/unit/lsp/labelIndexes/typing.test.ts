/** What typing in a document reads from etcd. */
import { expect, it, vi } from 'vitest';
import { MatchCounts } from '#lsp/language/cluster/matchCounts';
import { selectorLenses } from '#lsp/language/features/selectorFeatures';
import { scriptedError } from '#test/etcd/scriptedEtcd';
import { change, documentOf, inProcessWorker } from '../language/support';
import { putPods, ready, rig } from './support';

const service = (app: string, port: number): string => `apiVersion: v1
kind: Service
metadata: { name: web, namespace: web }
spec:
  ports: [{ port: ${port} }]
  selector: { app: ${app} }
`;

async function openService() {
  const made = await rig({ maxAgeSeconds: 60 });
  const { etcd, store, clock } = made;
  putPods(etcd, 'web', 2);
  const document = documentOf('');
  const parts = { ...inProcessWorker(), stored: store, counts: new MatchCounts() };
  /** Types after a pause, and returns how often the Pods have been read. */
  const type = async (text: string, afterMs = 60_000): Promise<number> => {
    clock.pass(afterMs);
    change(document, text);
    await selectorLenses(parts, document);
    // Reads run one at a time, so any read of Pods ends before this one.
    await ready(made, 'services', `n${document.version}`);
    return etcd.lists.filter((prefix) => prefix.includes('/pods/')).length;
  };
  return { etcd, store, type };
}

it('reads stale labels again for an edited selector, but not for an edited port', async () => {
  const { type } = await openService();
  expect(await type(service('web', 8))).toBe(1);
  expect(await type(service('web', 8080))).toBe(1);
  expect(await type(service('api', 8080))).toBe(2);
});

it('does not read later for a selector that was edited while the labels were recent', async () => {
  const { type } = await openService();
  await type(service('web', 8));
  expect(await type(service('api', 8), 1000)).toBe(1);
  expect(await type(service('api', 80))).toBe(1);
});

it('tries a failed read again after any edit', async () => {
  const { etcd, type } = await openService();
  etcd.failure = scriptedError('permissionDenied');
  expect(await type(service('web', 8))).toBe(1);
  etcd.failure = undefined;
  expect(await type(service('web', 80))).toBe(2);
});

it('asks for no labels if the resource of a selector is unknown', async () => {
  const { store, type } = await openService();
  const requestIndex = vi.spyOn(store, 'requestIndex');
  const widget = 'apiVersion: example.com/v1\nkind: Widget\nmetadata: { name: a }\n';
  await type(`${widget}spec: { selector: { matchLabels: { a: b } } }\n---\n${service('web', 8)}`);
  expect(requestIndex.mock.calls.map(([resource]) => resource)).toEqual(['pods']);
});
