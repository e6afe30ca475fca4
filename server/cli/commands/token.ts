/** `token decode`, `token check` and `token encode`: work on text; only `check` may read a source. */
import { compareBytes, equalBytes, utf8 } from '#common/cluster/bytes';
import { isFromWatchCache } from '#common/text/tokenPosition';
import { cellText } from '#common/text/escape';
import { lowerFirst } from '#common/text/sentences';
import { keyText } from '#engine/kube/print/keyText';
import { hasWebToken, WEB_TOKEN_WARNING } from '#common/secrets/webTokens';
import {
  decodeContinue,
  encodeContinue,
  TokenError,
  tokenStartKey,
  type DecodedToken,
} from '#engine/store/tokens/continueToken';
import { decodeRawUrlBase64 } from '#engine/store/tokens/goBase64';
import { pastedToken } from '#selectors/language/continueTokens';
import { repairToken, tokenAdvice } from '#selectors/language/query/checks/repairToken';
import { describeStandIn, describeTokenOnEtcd } from '#engine/lists/targets/tokenOnEtcd';
import type { TokenPlan } from '../args/plan';
import { note, type Context } from '../context';
import { CliError, ExitCode, usageError } from '../exit';
import { readTextFile, STDIN } from '../files/readText';
import { handOver, type TokenDocument } from '../reports/handOver';
import type { ConnectionPlan } from '../args/connection';

export async function runToken(plan: TokenPlan, context: Context): Promise<ExitCode> {
  switch (plan.command) {
    case 'token decode': {
      const document = tokenDocument(await extractToken(plan.token, context), plan.prefix);
      await context.rows.write(`${plan.isJson ? JSON.stringify(document) : tokenText(document)}\n`);
      handOver(context, () => ({ kind: 'token', document }));
      return ExitCode.done;
    }
    case 'token check':
      return check({ ...plan, token: await extractToken(plan.token, context) }, context);
    case 'token encode':
      await context.rows.write(`${encode(plan)}\n`);
      return ExitCode.done;
  }
}

/**
 * Finds the token in a line, a URL or JSON. A bare token is returned unchanged, even if it is
 * damaged.
 */
async function extractToken(given: string, context: Context): Promise<string> {
  const text = given === STDIN ? (await readTextFile(STDIN, context)).trim() : given;
  const { token, place } = pastedToken(text);

  // A JSON Web Token is a credential, so the note below must not print it.
  if (place === 'raw' || hasWebToken(token)) return text;

  if (place !== 'quoted') note(context, `found in the text: ${token}`);
  return token;
}

type CheckPlan = Extract<TokenPlan, { command: 'token check' }>;

/** Prints `ok`, or the API server's own text for a token it refuses. */
async function check(plan: CheckPlan, context: Context): Promise<ExitCode> {
  let token: DecodedToken;
  try {
    token = decodeContinue(plan.token, utf8(plan.prefix));
  } catch (error) {
    if (!(error instanceof TokenError)) throw error;

    context.notes.line(refusalText(plan.token, error));
    return ExitCode.failed;
  }

  if (plan.connection === undefined) {
    note(
      context,
      "checked only the token's form; give --endpoints or --context to check that etcd still has its revision",
    );
  } else {
    await checkOnSource(token, plan.prefix, plan.connection, context);
  }

  await context.rows.write('ok\n');
  return ExitCode.done;
}

/** Checks that the source has a token's revision. Rejects when etcd has compacted it, or has not reached it. */
async function checkOnSource(
  token: DecodedToken,
  prefix: string,
  connection: ConnectionPlan,
  context: Context,
): Promise<void> {
  // The other token commands start faster without it.
  const { sourceName, withSource } = await import('../sources/session');
  await withSource(connection, context, async (source) => {
    const search = { prefix: prefix === '/' ? undefined : utf8(prefix), guess: false };
    const result = await source.checkToken(token, search, context.signal);
    const name = sourceName(source, connection);
    const standIn = describeStandIn(
      result,
      'name yours with --prefix /registry/RESOURCE/[NAMESPACE/]',
    );
    if (result.kind === 'compacted') {
      const advice = standIn === '' ? '' : `. ${standIn}`;
      throw new CliError(
        `410 Gone: ${name} has compacted revision ${token.resourceVersion}, which this token needs: start the list again${advice}`,
        ExitCode.expired,
        { cause: result.error },
      );
    }

    const { title, detail } = describeTokenOnEtcd(result, name);

    // A negative revision means the latest one, which never expires.
    if (token.resourceVersion > 0n) {
      note(context, lowerFirst(`${title}. ${detail} ${standIn}`.trim()));
    }

    if (result.kind === 'future') throw result.error;
  });
}

const NO_TOKEN = 'This text has no continue token. The last page of a list has none.';

/** Says why a continue token is invalid: the likely cause, then the API server's own text. */
function refusalText(token: string, { message }: TokenError): string {
  const isDocument = /^\s*\{\s*"|^kind: \w*List$/m.test(token);
  if (!isDocument && hasWebToken(token)) return WEB_TOKEN_WARNING;

  const upstream = `invalid continue token: ${cellText(message)}`;
  const advice = isDocument ? NO_TOKEN : tokenAdvice(token);
  if (advice === undefined) return upstream;

  const repaired = repairToken(token);
  return `${lowerFirst(advice)}${repaired === undefined ? '' : ` Use ${repaired} instead.`} ${upstream}`;
}

function decodeOrFail(token: string, prefix: string): DecodedToken {
  try {
    return decodeContinue(token, utf8(prefix));
  } catch (error) {
    if (!(error instanceof TokenError)) throw error;

    throw usageError(refusalText(token, error), { cause: error });
  }
}

const RELATIVE = "unknown without the list's prefix: add --prefix /registry/RESOURCE/[NAMESPACE/]";
const NOT_UTF8 = 'the start key contains U+FFFD: the original key was probably not UTF-8';

function tokenDocument(token: string, prefix: string | undefined): TokenDocument {
  const { resourceVersion, start } = decodeOrFail(token, prefix ?? '/');
  const key = tokenStartKey(token, utf8(prefix ?? '/'), { isOutsideRoot: true });
  const from = isFromWatchCache(start) ? 'a watch cache (the leading slash shows it)' : undefined;
  const json = Buffer.from(decodeRawUrlBase64(token)).toString('utf8');
  return {
    json: cellText(json),
    revision: revisionText(resourceVersion),
    start: cellText(start),
    'start key': prefix === undefined ? RELATIVE : keyText(key),
    ...(from && { from }),
    ...(start.includes('\ufffd') && { note: NOT_UTF8 }),
  };
}

const NAME_WIDTH = 11;

const tokenText = (document: TokenDocument): string =>
  Object.entries(document)
    .map(([name, value]) => `${name.padEnd(NAME_WIDTH)}${value}`)
    .join('\n');

function revisionText(revision: bigint): string {
  if (revision < 0n) return `${revision} (the latest revision, so pages may be inconsistent)`;
  return `${revision} (the token fails with 410 Gone once etcd compacts this revision)`;
}

function encode(plan: Extract<TokenPlan, { command: 'token encode' }>): string {
  const key = utf8(plan.key);
  const prefix = utf8(plan.prefix);
  if (compareBytes(key, prefix) <= 0) throw usageError(outsidePrefixText(plan));

  let token: string;
  try {
    token = encodeContinue(key, prefix, plan.revision);
  } catch (error) {
    throw usageError(outsidePrefixText(plan), { cause: error });
  }

  const roundTripped = decodeOrFail(token, plan.prefix);
  if (!equalBytes(roundTripped.key, key)) {
    throw usageError(`the start key ${keyText(key)} cannot be encoded in a token`);
  }

  return token;
}

function outsidePrefixText(plan: { readonly key: string; readonly prefix: string }): string {
  return `the key ${cellText(plan.key.replace(/\0$/, ''))} does not start with the prefix ${cellText(plan.prefix)}`;
}
