/** Runs a list through an API server, and reads its cost from the server's counters. */
import { utf8 } from '../common/bytes';
import { isObject, type JsonValue } from '../kube/decode/jsonText';
import { decodeObject } from '../kube/decode/object';
import { metadataFields } from '../kube/fields/selectableFields';
import { compactJson } from '../kube/print/encode';
import { RequestError } from '../lists/errors';
import { checkRequest } from '../lists/prepare';
import type { ListRequest } from '../lists/request';
import type { Scrape } from '../metrics/scrape/model';
import { readScrape, type ReadScrape } from '../metrics/scrape/readScrape';
import { ScrapeError } from '../metrics/scrape/scrapeReader';
import type { ListItem } from '../store/interfaces';
import type { StoredValue } from '../targets/target';
import {
  getJson,
  listAt,
  requestPath,
  servedResource,
  textAt,
  type ServedResource,
} from './apiPath';
import { ClusterError } from './errors';
import type { GetPath } from './kubectl';
import { serverCost, type ServerCost, type UnknownCost } from './serverCost';

export interface ClusterList {
  readonly get: GetPath;
  readonly request: ListRequest;
  readonly served: ServedResource;
}

export interface ClusterListOptions extends ReadScrape {
  readonly onPage: (items: readonly ListItem<StoredValue>[]) => Promise<void> | void;
}

export interface ClusterListResult {
  /** Requests to the API server. */
  readonly requests: number;
  readonly rows: number;
  readonly resourceVersion: bigint;
  /** Empty at the end of the list. */
  readonly continueToken: string;
  readonly cost: ServerCost | UnknownCost;
}

/** Checks the request and finds its resource. Throws `RequestError` and `ClusterError`. */
export async function prepareClusterList(request: ListRequest, get: GetPath): Promise<ClusterList> {
  checkRequest(request);
  const { resource, name, namespace } = request;
  const served = await servedResource(resource, get);
  if (name !== undefined && served.namespaced && namespace === '') {
    throw new RequestError({ kind: 'noNamespace', resource, name });
  }
  return { get, request, served };
}

/** A user who may not read the metrics still gets the list. */
export async function runClusterList(
  list: ClusterList,
  options: ClusterListOptions,
): Promise<ClusterListResult> {
  const before = await tryScrape(list.get, options);
  const pages = await readPages(list, options);
  if ('unknown' in before) return { ...pages, cost: before };
  const after = await tryScrape(list.get, options);
  if ('unknown' in after) return { ...pages, cost: after };
  const lists = list.request.name === undefined ? pages.requests : 0;
  return { ...pages, cost: serverCost(before, after, list.served.resource, lists) };
}

async function tryScrape(get: GetPath, options: ReadScrape): Promise<Scrape | UnknownCost> {
  try {
    return await readScrape('/metrics', get('/metrics'), options);
  } catch (error) {
    options.signal.throwIfAborted();
    if (!(error instanceof ClusterError || error instanceof ScrapeError)) throw error;
    return { unknown: error.message };
  }
}

async function readPages(
  list: ClusterList,
  { onPage }: ClusterListOptions,
): Promise<Omit<ClusterListResult, 'cost'>> {
  const { get, request, served } = list;
  let [continueToken, requests, rows] = [request.continueToken, 0, 0];
  for (;;) {
    const reply = await getJson(get, requestPath(served, request, continueToken));
    const items = itemsOf(reply, list);
    await onPage(items);
    requests++;
    rows += items.length;
    continueToken = textAt(reply, 'metadata', 'continue');
    if (continueToken === '' || !request.toEnd) {
      return { requests, rows, continueToken, resourceVersion: versionOf(reply) };
    }
  }
}

const versionOf = (object: JsonValue): bigint =>
  BigInt(/^\d+$/.exec(textAt(object, 'metadata', 'resourceVersion'))?.[0] ?? 0);

/** The objects of a list, or the one object. Those of a list do not repeat their type. */
function itemsOf(reply: JsonValue, { request, served }: ClusterList): ListItem<StoredValue>[] {
  const kind = textAt(reply, 'kind');
  const apiVersion = textAt(reply, 'apiVersion');
  const isList = request.name === undefined;
  const type = { apiVersion, kind: isList ? kind.replace(/List$/, '') : kind };
  const objects = isList ? listAt(reply, 'items') : [reply];
  return objects.filter(isObject).map((object) => {
    const value = utf8(compactJson({ ...type, ...object }));
    const decoded = decodeObject(value, metadataFields(true), type, 'metadata');
    const { namespace, name } = decoded.metadata;
    return {
      object: { object: decoded, value },
      key: utf8(`/registry/${served.resource.prefix}/${namespace}/${name}`),
      modRevision: versionOf(object),
      size: value.length,
    };
  });
}
