/** Requests about continue tokens: decode, encode, hover. */
import { findWebTokens, WEB_TOKEN_WARNING } from '../common/webTokens';
import { isEtcdError, type EtcdErrorCode } from '../etcd/errors';
import { DEFAULT_ROOT, findResource } from '../kube/resources/resources';
import {
  explainToken,
  encodeTokenFields,
  unescapeText,
  type TokenExplanation,
} from '../language/explainContinueToken';
import { tokenMarkdown } from '../language/tokenMarkdown';
import {
  listKindIn,
  resourceBeforeToken,
  mayContainToken,
  pastedToken,
  tokenAt,
  type FoundToken,
  type TokenPlace,
} from '../language/continueTokens';
import { keyPrefixOf } from '../lists/prepare';
import type { HoverToken, HoverTokenParams, TokenFacts } from '../protocol/token';
import * as names from '../protocol/names';
import type { ConnectionHolder } from './connectionHolder';
import { plainText, badRequest } from './failures';
import { knownTarget } from './knownTargets';
import type { OpenConnection } from './openConnection';
import type { Router } from './router';
import { StoreError } from '../store/errors';
import { prefixTarget } from '../targets/target';

export function registerToken(router: Router, holder: ConnectionHolder): void {
  router.handle('etcdList/decodeToken', async (params, { signal }) => {
    const found = pastedToken(params.text);
    const prefix = listPrefix(params.resource, params.namespace, holder.current);
    return factsOf(found.token, foundIn(found), prefix, (key, revision) =>
      params.askEtcd || holder.current === undefined
        ? isCompacted(holder.current, key, revision, signal)
        : 'etcd was not asked',
    );
  });
  router.handle('etcdList/encodeToken', (params) => {
    const start = unescapeText(params.start);
    if (start === undefined) {
      throw badRequest('The start key has a backslash that begins no escape: write \\\\ for one.');
    }
    const version = unescapeText(params.version) ?? params.version;
    const revision = params.resourceVersion.trim();
    if (!/^-?\d+$/.test(revision)) {
      throw badRequest(
        `The resourceVersion "${plainText(revision)}" is not a whole number: write digits.`,
      );
    }
    const token = encodeTokenFields(version, BigInt(revision), start);
    const prefix = listPrefix(params.resource, params.namespace, holder.current);
    return factsOf(token, 'edited fields', prefix, () => 'etcd is not asked about edited fields');
  });
  router.handle('etcdList/hoverToken', (params, { signal }) =>
    hoverToken({ ...params, before: '' }, holder.current, signal),
  );
}

async function factsOf(
  token: string,
  where: string,
  prefix: Uint8Array | undefined,
  ask: (key: Uint8Array, revision: bigint) => Promise<boolean | string> | string,
): Promise<TokenFacts> {
  const { accepted, ...facts } = explainToken(token, prefix);
  const pinned = accepted !== undefined && accepted.resourceVersion > 0n ? accepted : undefined;
  const compacted = pinned ? await ask(pinned.key, pinned.resourceVersion) : unpinned(facts);
  const shown = facts.verdict === 'credential' ? '' : token;
  return { token: shown, foundIn: where, ...facts, ...known(compacted) };
}

function known(answer: boolean | string): Partial<TokenFacts> {
  if (typeof answer === 'boolean') return { compacted: answer };
  return { compactedUnknown: answer, ...(answer === future && { notReached: true }) };
}

const unpinned = ({ verdict }: Pick<TokenFacts, 'verdict'>): string =>
  verdict === 'ok' ? 'the token names no revision' : 'the token is refused';

export interface HoveredText extends HoverTokenParams {
  /** The text above the line, if known. */
  readonly before: string;
}

/** With a connection, it takes one small read to find out whether the token is still valid. */
export async function hoverToken(
  { line, character, before }: HoveredText,
  connection: OpenConnection | undefined,
  signal: AbortSignal,
): Promise<HoverToken | null> {
  if (!mayContainToken(line)) return null;
  const credential = findWebTokens(line).find(
    ({ start, end }) => start <= character && character <= end,
  );
  if (credential !== undefined) return { ...credential, markdown: WEB_TOKEN_WARNING, token: '' };
  const found = tokenAt(line, character);
  if (found === undefined) return null;
  const { resource, namespace } = resourceBeforeToken(line, found.start) ?? {
    resource: listKindIn(`${before}\n${line.slice(0, found.start)}`),
    namespace: '',
  };
  const facts = explainToken(found.token, listPrefix(resource, namespace, connection));
  const markdown = tokenMarkdown(facts, {
    kind: findResource(resource)?.resource.kind ?? '',
    namespace,
    validity: await validityOf(facts, connection, signal),
  });
  const { token, start, end } = found;
  return { markdown: `${markdown}\n\n${inspectLink(token)}`, start, end, token };
}

/** Longest time that a hover waits for etcd. */
const HOVER_WAIT_MS = 2000;

/** Empty without a connection, or if etcd does not answer in time. */
async function validityOf(
  { accepted }: TokenExplanation,
  connection: OpenConnection | undefined,
  signal: AbortSignal,
): Promise<string> {
  if (accepted === undefined || accepted.resourceVersion <= 0n || !connection) return '';
  const inTime = AbortSignal.any([signal, AbortSignal.timeout(HOVER_WAIT_MS)]);
  const answer = await isCompacted(connection, accepted.key, accepted.resourceVersion, inTime);
  if (typeof answer === 'boolean') return answer ? 'Expired (compacted).' : 'Still valid.';
  return answer === stopped ? '' : `Not known whether it is still valid: ${answer}.`;
}

const places: Readonly<Record<TokenPlace, string>> = {
  raw: 'the token alone',
  quoted: 'a quoted text',
  parameter: "a URL's continue parameter",
  metadata: "a list's metadata",
  text: 'a longer text',
};

function foundIn({ place, percentEncoded }: FoundToken): string {
  return percentEncoded ? `${places[place]}, percent-encoded` : places[place];
}

/** Undefined where the resource is not known, or the namespace cannot be one. */
function listPrefix(
  resource: string,
  namespace: string,
  connection: OpenConnection | undefined,
): Uint8Array | undefined {
  const word = resource.trim() === '' ? 'pods' : resource.trim();
  const known = knownTarget(word, connection);
  if (known.kind === 'unknown') return undefined;
  const target =
    known.kind === 'target'
      ? known.target
      : prefixTarget(`${connection?.root ?? DEFAULT_ROOT}${known.path}`);
  const isScoped = namespace !== '' && (known.kind === 'custom' || target.namespaced);
  try {
    return keyPrefixOf(target, isScoped ? `${target.path}/${namespace}` : target.path);
  } catch (error) {
    if (error instanceof StoreError) return undefined;
    throw error;
  }
}

/** Makes one count-only read at that revision. Returns the reason if it is inconclusive. */
async function isCompacted(
  connection: OpenConnection | undefined,
  key: Uint8Array,
  revision: bigint,
  signal: AbortSignal,
): Promise<boolean | string> {
  if (connection === undefined) return 'no etcd is connected';
  const both = AbortSignal.any([signal, connection.closed]);
  try {
    const request = { key, revision, limit: 1n, countOnly: true };
    await connection.reader.range(request, { signal: both });
    return false;
  } catch (error) {
    if (!isEtcdError(error)) throw error;
    return error.code === 'compacted' ? true : (reasons.get(error.code) ?? 'etcd did not answer');
  }
}

const stopped = 'the question was stopped';
const future = 'etcd has not reached the revision yet';

const reasons: ReadonlyMap<EtcdErrorCode, string> = new Map([
  ['futureRevision', future],
  ['permissionDenied', 'etcd does not permit this user to read there'],
  ['authentication', 'etcd refused the user'],
  ['userEmpty', 'etcd asks for a user'],
  ['invalidAuthToken', 'etcd refused the user'],
  ['cancelled', stopped],
]);

/** A Markdown link that opens the token inspector on this token, whatever characters it holds. */
export function inspectLink(token: string): string {
  const argument = encodeURIComponent(JSON.stringify([token])).replace(
    /[()'*]/g,
    (sign) => `%${sign.charCodeAt(0).toString(16).toUpperCase()}`,
  );
  return `[Inspect](command:${names.commands.inspectToken}?${argument})`;
}
