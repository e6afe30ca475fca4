/** Exchanges continue tokens between the API server and `etcd-list`. */
import { isObject } from '#engine/kube/decode/jsonText';
import type { ApiClient } from './apiServer';
import { qualified, resourcePath, type ServedResource } from './discovery';
import { etcdList } from './etcdList';
import type { Cluster } from './setup';

interface Page {
  readonly names: readonly string[];
  readonly revision: string;
  readonly token: string;
  /** The decoded token, normalized because the two sides write it slightly differently. */
  readonly position: string;
  readonly remaining: number | undefined;
}

interface ListAnswer {
  readonly items: readonly { readonly metadata: { readonly name: string } }[];
  readonly metadata: {
    readonly resourceVersion: string;
    readonly continue?: string;
    readonly remainingItemCount?: number;
  };
}

function pageOf(text: string): Page {
  const answer = JSON.parse(text) as unknown;
  if (!isObject(answer as never)) throw new Error(`no list: ${text.slice(0, 200)}`);
  const { items, metadata } = answer as ListAnswer;
  return {
    names: items.map((item) => item.metadata.name),
    revision: metadata.resourceVersion,
    token: metadata.continue ?? '',
    position: positionOf(metadata.continue),
    remaining: metadata.remainingItemCount,
  };
}

/** Tokens of the API server's watch cache have a slash before the key, those of its etcd store have none. */
export function positionOf(token = ''): string {
  const text = Buffer.from(token, 'base64url').toString('utf8');
  return text.replace('"start":"/', '"start":"');
}

async function serverPage(api: ApiClient, served: ServedResource, query: string): Promise<Page> {
  const { status, text } = await api.get(`${resourcePath(served)}?${query}`);
  if (status !== 200) throw new Error(`the API server refuses ${query}: ${text}`);
  return pageOf(text);
}

async function ourPage(
  cluster: Cluster,
  served: ServedResource,
  args: readonly string[],
): Promise<Page> {
  const list = ['get', qualified(served), '-o', 'json', ...args];
  const { code, stdout, stderr } = await etcdList(cluster, list);
  if (code !== 0) throw new Error(`etcd-list ${list.join(' ')}: ${stderr}`);
  return pageOf(stdout);
}

/**
 * Reads two pages of `limit` objects, the second with the other side's token, and returns the
 * differences. There must be a second page.
 */
export async function comparePages(
  { cluster, api }: { readonly cluster: Cluster; readonly api: ApiClient },
  served: ServedResource,
  limit: number,
): Promise<string[]> {
  const first = await serverPage(api, served, `limit=${limit}`);
  const pinned = [`--resource-version=${first.revision}`, '--resource-version-match=Exact'];
  const ourFirst = await ourPage(cluster, served, [`--limit=${limit}`, ...pinned]);
  const next = `limit=${limit}&continue=${encodeURIComponent(ourFirst.token)}`;
  const second = await serverPage(api, served, next);
  const ours = [`--limit=${limit}`, `--continue=${first.token}`];
  const ourSecond = await ourPage(cluster, served, ours);
  return [
    ...(first.token === '' ? ['there is no second page'] : []),
    ...differing('first page', ourFirst, first),
    ...differing('second page', ourSecond, second),
  ];
}

function differing(what: string, ours: Page, theirs: Page): string[] {
  const [a, b] = [ours, theirs].map((page) => JSON.stringify({ ...page, token: undefined }));
  return a === b ? [] : [`${what}: ${a}, not ${b}`];
}
