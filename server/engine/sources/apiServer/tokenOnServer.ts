/** Checks a continue token through an API server: with lists of one name at the token's revision. */
import { ClusterError, isForbidden, StatusError } from './client/errors';
import type { GetPath } from './client/kubectl';
import { utf8Lossy } from '#common/cluster/bytes';
import { qualifiedName } from '#common/cluster/groupResource';
import { DEFAULT_ROOT, resourceOfPrefix } from '#engine/kube/resources/resources';
import { RequestError } from '#engine/lists/errors';
import { isStoreError } from '#engine/store/errors';
import { TargetError } from '#engine/lists/targets/errors';
import type { ListTarget } from '#engine/lists/targets/target';
import {
  checkTokenInStore,
  commonKeys,
  lastKeyOf,
  startFitsScope,
  type KeyLookup,
  type TokenOnEtcd,
  type TokenPosition,
  type TokenSearch,
} from '#engine/lists/targets/tokenOnEtcd';
import { isExpiredAnswer, metadataOnlyRead, readAtRevision } from './smallReads';

export interface ServerLookup {
  readonly get: GetPath;
  readonly findTarget: (resource: string) => Promise<ListTarget>;
  /** Its namespace is known after `readContext`. */
  readonly context: {
    readonly defaultNamespace?: string | undefined;
    readContext?(): Promise<unknown>;
  };
}

export async function checkTokenOnServer(
  server: ServerLookup,
  token: TokenPosition,
  search: TokenSearch,
): Promise<TokenOnEtcd> {
  // A token without a revision cannot expire.
  if (token.resourceVersion <= 0n) return { kind: 'unconfirmed', because: 'noLastKey' };

  const isAboutSecrets = splitKey(search.prefix ?? new Uint8Array())?.resource === 'secrets';
  let lastAsked = '';
  const ask = (named: NamedObject, revision: bigint): Promise<boolean | undefined> => {
    lastAsked = named.resource;
    return objectExists(server, named, revision);
  };

  const exists: KeyLookup['exists'] = async (key, revision) => {
    const named = splitKey(key);

    // Never list Secrets on a guess, not even their metadata.
    if (named?.resource === 'secrets' && !isAboutSecrets) return false;

    const found = named && (await ask(named, revision));
    if (found !== undefined) return found;

    // No object can have this key. Any list shows whether the revision is there.
    await ask({ resource: 'namespaces', path: 'default' }, revision);
    return false;
  };

  const lookup = { root: DEFAULT_ROOT, exists, refusal: classifyRefusal };
  const result = await (search.prefix === undefined
    ? checkWithoutPrefix(server, lookup, token, search)
    : checkTokenInStore(lookup, token, search));
  if (result.kind !== 'compacted' && result.kind !== 'future') return result;

  // Resources in different etcds have different revisions, so the answer holds only for the one asked.
  const testedOn = lastAsked;
  const isOwnResource =
    !search.guess && search.prefix && splitKey(search.prefix)?.resource === testedOn;
  if (isOwnResource) return result;

  const mayBeEvent = testedOn !== 'events' && (search.guess || search.prefix === undefined);
  if (mayBeEvent && (await isEventToken(server, token))) {
    return { kind: 'found', guessed: 'events' };
  }

  return { ...result, testedOn };
}

/** Whether the token's last key was an Event at its revision. Large clusters keep Events in their own etcd. */
async function isEventToken(server: ServerLookup, token: TokenPosition): Promise<boolean> {
  const lastKey = lastKeyOf(token.start);
  if (lastKey === undefined) return false;

  const path = lastKey.includes('/')
    ? lastKey
    : `${server.context.defaultNamespace ?? 'default'}/${lastKey}`;
  const get: GetPath = (url, options) => server.get(url, { ...options, isSideQuestion: true });
  try {
    const event = { resource: 'events', path };
    return (await objectExists({ ...server, get }, event, token.resourceVersion)) === true;
  } catch (error) {
    // The first answer stays, and says what it is about.
    if (classifyRefusal(error) === undefined && !(error instanceof ClusterError)) throw error;
    return false;
  }
}

async function checkWithoutPrefix(
  server: ServerLookup,
  lookup: KeyLookup,
  token: TokenPosition,
  search: TokenSearch,
): Promise<TokenOnEtcd> {
  await server.context.readContext?.();
  const own = commonKeys(DEFAULT_ROOT, `${server.context.defaultNamespace ?? 'default'}/`);

  // Pods come first: most tokens are theirs, and few users may list Nodes.
  const inPods = await checkInNamespace(lookup, token, own.slice(0, 1)).catch((error: unknown) => {
    // The token may be of a resource that still works.
    if (error instanceof StatusError && error.kind !== 'login') return error;

    throw error;
  });
  if (inPods && !(inPods instanceof StatusError) && inPods !== REVISION_ONLY) return inPods;

  return checkTokenInStore(lookup, token, search).catch(async (error: unknown) => {
    if (classifyRefusal(error) !== 'denied') throw error;
    if (inPods instanceof StatusError) throw inPods;

    const result = (await checkInNamespace(lookup, token, own.slice(1))) ?? inPods;
    if (result !== undefined) return result;

    const message =
      "a token does not name its resource, and this user is not allowed to list every resource that it could be from. In a terminal, add --prefix. In an editor, paste the token with its list's URL";
    throw new ClusterError(message, { cause: error });
  });
}

const REVISION_ONLY: TokenOnEtcd = { kind: 'unconfirmed', because: 'noNamespace' };

/** Checks a continue token against resources of one namespace. Undefined if none of them can be asked. */
async function checkInNamespace(
  lookup: KeyLookup,
  token: TokenPosition,
  resources: ReturnType<typeof commonKeys>,
): Promise<TokenOnEtcd | undefined> {
  // A start key with a slash is from a list of all namespaces.
  if (!startFitsScope(token.start, false)) return undefined;

  let revisionOnly: TokenOnEtcd | undefined;
  for (const { key: prefix, guessed } of resources) {
    // Never list Secrets on a guess.
    if (guessed === 'secrets') continue;

    try {
      const result = await checkTokenInStore(lookup, token, { prefix, guess: false });
      if (result.kind !== 'missing') return result;

      // The object may be of another resource or namespace.
      revisionOnly = REVISION_ONLY;
    } catch (error) {
      if (classifyRefusal(error) !== 'denied') throw error;
    }
  }

  return revisionOnly;
}

interface NamedObject {
  readonly resource: string;
  readonly path: string;
}

/** Whether the object existed at the revision. Undefined for an unknown resource or an invalid name. */
async function objectExists(
  { get, findTarget }: ServerLookup,
  { resource, path }: NamedObject,
  revision: bigint,
): Promise<boolean | undefined> {
  try {
    const target = await findTarget(resource);
    return (await readAtRevision(metadataOnlyRead(get), target, path, revision)) !== undefined;
  } catch (error) {
    const isInvalid = error instanceof RequestError || isStoreError(error, 'invalidKey');
    if (isInvalid || error instanceof TargetError) return undefined;

    throw error;
  }
}

/** Splits an etcd key into its resource and the object's path. */
function splitKey(key: Uint8Array): NamedObject | undefined {
  const parts = utf8Lossy(key)
    .slice(DEFAULT_ROOT.length + 1)
    .split('/');

  // The prefix of a resource has one or two parts.
  for (const length of [2, 1]) {
    const owner = resourceOfPrefix(parts.slice(0, length).join('/'));
    if (owner.type !== 'resource') continue;
    return { resource: qualifiedName(owner.resource), path: parts.slice(length).join('/') };
  }

  return undefined;
}

const classifyRefusal: KeyLookup['refusal'] = (error) => {
  if (isExpiredAnswer(error)) return 'compacted';
  if (isStoreError(error, 'tooLargeResourceVersion')) return 'future';
  return isForbidden(error) ? 'denied' : undefined;
};
