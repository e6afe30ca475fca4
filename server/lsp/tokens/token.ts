/** Requests about continue tokens: decode, encode, hover. */
import { parseRawPrefix } from '#common/cluster/rawPrefix';
import { equalBytes } from '#common/cluster/bytes';
import { plainMessage } from '#engine/notices/failureText';
import { otherScopeText } from '#engine/notices/noticeText';
import { hasEscapedMark } from '#engine/store/tokens/continueToken';
import { hasWebToken } from '#common/secrets/webTokens';
import {
  pastedToken,
  resourceBeforeToken,
  type FoundToken,
} from '#selectors/language/continueTokens';
import {
  encodeTokenFields,
  explainToken,
  unescapeTokenText,
} from '#selectors/language/explainContinueToken';
import type { DecodeTokenParams, EncodeTokenParams, TokenFacts } from '#protocol/messages/token';
import type { ConnectionHolder } from '../connections/connectionHolder';
import { badRequest } from '../editor/failures';
import type { OpenConnection } from '../connections/openConnection';
import type { Router } from '../requests/router';
import { hoverToken } from './tokenHover';
import { fitsScope, listText, otherListWarning, tokenList, type TokenList } from './tokenList';
import { findTokenRequest } from './tokenRequest';
import { checkRevision } from './tokenRevision';

export function registerToken(router: Router, holder: ConnectionHolder): void {
  router.handle('etcdList/decodeToken', (params, { signal }) =>
    decodeToken(params, holder.current, signal),
  );
  router.handle('etcdList/encodeToken', (params) => encodeToken(params, holder.current));
  router.handle('etcdList/hoverToken', (params, { signal }) =>
    hoverToken({ ...params, before: '' }, holder.current, signal),
  );
}

const MAX_WAIT_MS = 5000;

async function decodeToken(
  params: DecodeTokenParams,
  connection: OpenConnection | undefined,
  signal: AbortSignal,
): Promise<TokenFacts> {
  const { text, askEtcd } = params;
  const found = pastedToken(text);
  const list = queryList(params, connection);
  const { accepted, ...explained } = explainToken(found.token, list?.prefix);
  const request = accepted && (await findTokenRequest(text, found));
  const facts = {
    ...shownToken(found, text, explained),
    ...explained,
    ...(request && { request }),
  };
  if (accepted === undefined) return facts;

  const { start, resourceVersion } = accepted;
  const pasted = ifFits(start, listOfUrl(text, found, connection));
  const ofText = pasted ?? ifFits(start, request && queryList(request, connection));

  // The key is that of the list which the text names.
  const place = ofText && {
    resumesAt: explainToken(found.token, ofText.prefix).resumesAt,
    listed: listText(ofText),
    isListOfText: true,
  };
  if (!askEtcd || connection === undefined || resourceVersion < 0n) {
    return { ...facts, ...compareLists(start, list, pasted), ...place };
  }

  // If the start is escaped, only the revision can be checked.
  const isEscaped = parseRawPrefix(params.resource.trim()) ?? hasEscapedMark(found.token);
  const search = isEscaped
    ? { prefix: undefined, guess: false }
    : { prefix: (pasted ?? ifFits(start, list))?.prefix, guess: pasted === undefined };
  const { check, guessed } = await checkRevision(connection, accepted, search, signal, MAX_WAIT_MS);
  const origin = pasted ?? tokenList(guessed ?? '', '', connection);
  return { ...facts, ...compareLists(start, list, origin), ...place, onEtcd: check };
}

function shownToken(
  { token }: FoundToken,
  text: string,
  { verdict }: Pick<TokenFacts, 'verdict'>,
): Pick<TokenFacts, 'token' | 'besideCredential'> {
  if (verdict === 'credential') return { token: '' };
  return hasWebToken(text) ? { token, besideCredential: true } : { token };
}

function listOfUrl(
  text: string,
  { start }: FoundToken,
  connection: OpenConnection | undefined,
): TokenList | undefined {
  const url = resourceBeforeToken(text, start);
  return url && tokenList(url.resource, url.namespace, connection);
}

const ifFits = (start: string, list: TokenList | undefined): TokenList | undefined =>
  list && fitsScope(start, list) ? list : undefined;

function encodeToken(
  params: EncodeTokenParams,
  connection: OpenConnection | undefined,
): TokenFacts {
  const start = unescapeTokenText(params.start);
  if (start === undefined) {
    throw badRequest('The start key has a backslash that begins no escape: write \\\\ for one.');
  }

  const version = unescapeTokenText(params.version) ?? params.version;
  const revision = params.resourceVersion.trim();
  if (!/^-?\d+$/.test(revision)) {
    throw badRequest(
      `The resourceVersion "${plainMessage(revision)}" is not a whole number: write digits.`,
    );
  }

  const token = encodeTokenFields(version, BigInt(revision), start);
  const list = queryList(params, connection);
  const { accepted, ...explained } = explainToken(token, list?.prefix);
  const scope = accepted && compareLists(start, list, undefined);
  return { token, ...explained, ...scope };
}

/**
 * The query's list, against which a token is read; Pods by default. A field selector does not narrow a
 * list that has a token (rule N1).
 */
function queryList(
  { resource, namespace }: Pick<DecodeTokenParams, 'resource' | 'namespace'>,
  connection: OpenConnection | undefined,
): TokenList | undefined {
  return tokenList(resource.trim() === '' ? 'pods' : resource.trim(), namespace, connection);
}

/**
 * Names the query's list, and warns if the token seems to be from another. `origin` is the list that
 * made the token, if a pasted URL or etcd shows it.
 */
function compareLists(
  start: string,
  list: TokenList | undefined,
  origin: TokenList | undefined,
): Pick<TokenFacts, 'listed' | 'otherList'> {
  if (list === undefined) return {};

  const listed = listText(list);
  if (origin !== undefined && !equalBytes(origin.prefix, list.prefix)) {
    return { listed, otherList: otherListWarning(listText(origin), list) };
  }

  if (fitsScope(start, list)) return { listed };

  return {
    listed,
    otherList: otherListWarning(otherScopeText(list.scope === 'allNamespaces'), list),
  };
}
