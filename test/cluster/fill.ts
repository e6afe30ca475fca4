/** Writes the objects of the tests through the API server. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { waitFor } from '#test/waitFor';
import type { ApiClient, ApiReply } from './apiServer';
import { resourcePath, servedResources, type ServedResource } from './discovery';

interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly labels?: Readonly<Record<string, string>>;
  };
  readonly spec?: unknown;
  readonly status?: object;
}

/** Others can be created only after these. */
const FIRST = ['Namespace', 'CustomResourceDefinition', 'RuntimeClass'];

function manifests(): Manifest[] {
  const text = readFileSync(join(import.meta.dirname, 'objects.yaml'), 'utf8');
  return parseAllDocuments(text).map((document) => document.toJS() as Manifest);
}

/** Small pods in several namespaces, for selectors and pages. */
function pods(): Manifest[] {
  const apps = ['web', 'mail', 'search'];
  return Array.from({ length: 60 }, (_, i) => {
    const app = apps[i % apps.length]!;
    const labels = { app, n: String(i % 7), ...(i % 20 === 0 ? { rare: '' } : {}) };
    return {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: {
        name: `${app}-${i}`,
        namespace: ['press', 'press-2', 'default'][(i % 4) % 3]!,
        labels,
      },
      spec: {
        ...(i % 5 === 0 ? {} : { nodeName: `rack-${i % 4}` }),
        restartPolicy: i % 2 === 0 ? 'Always' : 'Never',
        containers: [{ name: 'app', image: 'registry.example/app:2' }],
      },
    };
  });
}

/** Rejects when the API server refuses an object; kinds that it does not serve are left out. */
export async function fillCluster(api: ApiClient): Promise<void> {
  const all = [...manifests(), ...pods()];
  const isFirst = ({ kind }: Manifest): boolean => FIRST.includes(kind);
  await createAll(api, all.filter(isFirst));
  const served = await waitFor(
    async () => {
      const resources = await servedResources(api);
      const isServed = (wanted: string): boolean => resources.some(({ kind }) => kind === wanted);
      return ['Book', 'Press'].every(isServed) ? resources : undefined;
    },
    { timeoutMs: 30_000, intervalMs: 100, what: 'the custom resources' },
  );
  await createAll(
    api,
    all.filter((manifest) => !isFirst(manifest)),
    served,
  );
}

async function createAll(
  api: ApiClient,
  all: readonly Manifest[],
  known?: readonly ServedResource[],
): Promise<void> {
  const served = known ?? (await servedResources(api));
  const waiting = all.flatMap((manifest) => {
    const resource = served.find(
      ({ group, version, kind }) =>
        kind === manifest.kind &&
        manifest.apiVersion === (group === '' ? version : `${group}/${version}`),
    );
    return resource === undefined ? [] : [{ manifest, resource }];
  });
  const refusals: string[] = [];
  const work = async (): Promise<void> => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      const { manifest, resource } = next;
      const refusal = await create(api, manifest, resource);
      if (refusal !== undefined) {
        refusals.push(`${manifest.kind} ${manifest.metadata.name}: ${refusal}`);
      }
    }
  };
  await Promise.all(Array.from({ length: 8 }, work));
  if (refusals.length > 0) throw new Error(refusals.join('\n'));
}

/** Resolves with the API server's refusal, if any. */
async function create(
  api: ApiClient,
  manifest: Manifest,
  served: ServedResource,
): Promise<string | undefined> {
  const path = resourcePath(served, manifest.metadata.namespace);
  const created = await api.send('POST', `${path}?fieldManager=tests`, {}, manifest);
  if (created.status !== 201 || manifest.status === undefined) return refusalOf(created);
  const { metadata } = JSON.parse(created.text) as Manifest;
  const at = `${path}/${metadata.name}/status?fieldManager=controller`;
  return refusalOf(await api.send('PUT', at, {}, { ...manifest, metadata }));
}

function refusalOf({ status, text }: ApiReply): string | undefined {
  if (status < 300) return undefined;
  return (JSON.parse(text) as { message?: string }).message ?? String(status);
}
