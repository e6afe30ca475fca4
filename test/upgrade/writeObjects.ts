/** Writes `objects.yaml` through one release's API server. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import type { Etcd3 } from 'etcd3';
import { parseAllDocuments } from 'yaml';
import type { ApiClient, ApiReply } from '../cluster/apiServer';

interface Manifest {
  readonly releases?: readonly number[];
  readonly storeAt?: string;
  readonly apiVersion: string | readonly string[];
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
  readonly status?: object;
}

export interface ListedResource {
  readonly name: string;
  readonly kind: string;
  /** Changes with the version that the server stores. */
  readonly storageVersionHash?: string;
}

export const versionPath = (apiVersion: string): string =>
  apiVersion === 'v1' ? '/api/v1' : `/apis/${apiVersion}`;

/** Releases before 1.30 lack the aggregated discovery that `servedResources()` reads. */
export async function resourcesIn(api: ApiClient, apiVersion: string): Promise<ListedResource[]> {
  const { status, text } = await api.get(versionPath(apiVersion));
  if (status === 404) return [];
  const { resources } = JSON.parse(text) as { resources: ListedResource[] };
  return resources.filter(({ name }) => !name.includes('/'));
}

export function manifestsFor(minor: number): Manifest[] {
  const text = readFileSync(join(import.meta.dirname, 'objects.yaml'), 'utf8')
    .replaceAll('$r', 'r$minor')
    .replaceAll('$minor', String(minor));
  return parseAllDocuments(text)
    .map((document) => document.toJS() as Manifest)
    .filter(({ releases }) => releases?.includes(minor) ?? true);
}

/** The reply's text; throws if the server refused. */
export function accepted({ status, text }: ApiReply): string {
  if (status >= 300) throw new Error(text);
  return text;
}

async function findCollection(
  api: ApiClient,
  { apiVersion: choices, kind, metadata: { namespace } }: Manifest,
): Promise<{ apiVersion: string; path: string }> {
  const scope = namespace === undefined ? '' : `/namespaces/${namespace}`;
  for (const apiVersion of [choices].flat()) {
    const found = (await resourcesIn(api, apiVersion)).find((listed) => listed.kind === kind);
    if (found) return { apiVersion, path: `${versionPath(apiVersion)}${scope}/${found.name}` };
  }
  throw new Error('not served');
}

async function write(api: ApiClient, etcd: Etcd3, manifest: Manifest): Promise<void> {
  const { apiVersion, path } = await findCollection(api, manifest);
  const object = { ...manifest, apiVersion, releases: undefined, storeAt: undefined };
  const created = accepted(await api.send('POST', `${path}?fieldManager=tests`, {}, object));
  const own = `${path}/${manifest.metadata.name}`;
  if (manifest.status !== undefined) {
    const changed = { ...(JSON.parse(created) as object), status: manifest.status };
    accepted(await api.send('PUT', `${own}/status?fieldManager=controller`, {}, changed));
  }
  if (manifest.storeAt !== undefined) {
    const reply = await api.open('GET', own, { accept: 'application/vnd.kubernetes.protobuf' });
    await etcd.put(manifest.storeAt).value(await buffer(reply));
  }
}

/** Resolves with the server's refusals. */
export async function writeObjects(api: ApiClient, etcd: Etcd3, minor: number): Promise<string[]> {
  const refusals: string[] = [];
  for (const manifest of manifestsFor(minor)) {
    await write(api, etcd, manifest).catch((error: unknown) => {
      refusals.push(`1.${minor} ${manifest.kind} ${manifest.metadata.name}: ${String(error)}`);
    });
  }
  return refusals;
}
