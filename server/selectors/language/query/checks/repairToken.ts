/** Diagnoses and restores continue tokens that were changed on their way through URLs, logs and terminals. */
import { utf8 } from '#common/cluster/bytes';
import { hasWebToken } from '#common/secrets/webTokens';
import { cellText } from '#common/text/escape';
import { decodeContinue } from '#engine/store/tokens/continueToken';
import { readCutToken } from '../../cutTokens';

/** What programs print for a variable that has no value. */
const UNSET = new Set(['', 'undefined', 'null', 'none', 'nil', '<nil>', '<none>', '<no value>']);

export const CACHE_PLACEHOLDER = 'continue-not-supported';

/** The start of a shell variable, or of a command in its place. */
export const VARIABLE = /\$\(|\$\{|\$[A-Za-z_]/;

const UNKNOWN_FORMAT =
  'The format is unknown: kube-apiserver would refuse this token, but another server may have made it.';

/** The likely cause of a token's refusal, and what to do. Undefined if there is no common one. */
export const tokenAdvice = (text: string): string | undefined =>
  tokenMistake(text) ?? (hasUnknownFormat(text) ? UNKNOWN_FORMAT : undefined);

/** Names a mistake in copying the token, which any server would refuse. */
export function tokenMistake(text: string): string | undefined {
  if (UNSET.has(text.trim().toLowerCase())) return 'The variable was not set.';

  if (text.trim() === CACHE_PLACEHOLDER) {
    return "This is not a token: controller-runtime's cache cannot page, and returns this text instead. List without a limit, or page with the manager's APIReader.";
  }

  if (VARIABLE.test(text)) {
    return 'The variable was not set: paste the token, or use {{name.continue}} in a query file.';
  }

  if (repairToken(text) !== undefined) {
    return 'The token was altered: remove the padding, encoding or spaces.';
  }

  const cut = readCutToken(text.replace(/(?:\.{3}|…)$/, ''));
  if (cut === undefined) return undefined;

  const facts: string[] = [];
  if (Number(cut.resourceVersion) > 0) facts.push(`revision ${cut.resourceVersion}`);
  if (cut.key !== '') facts.push(`a key that starts with "${cellText(cut.key)}"`);
  const shows = facts.length > 0 ? `, but shows ${facts.join(' and ')}` : '';
  return `The token is cut off at ${cut.length} characters${shows}: copy it again from the list's metadata.`;
}

/** Whether the text could be a token, but shows no sign of being one of kube-apiserver. */
function hasUnknownFormat(text: string): boolean {
  if (/\s/.test(text) || hasWebToken(text) || isToken(text)) return false;

  return !text
    .split(/[^\w-]/)
    .some((part) => Buffer.from(part, 'base64').includes('"meta.k8s.io/v1"'));
}

/** No continue token is longer than this. */
const MAX_LENGTH = 4096;

/**
 * Restores an altered continue token: removes padding, percent-encoding and whitespace, and uses the
 * alphabet of URLs. Undefined if this changes nothing or makes no token.
 */
export function repairToken(text: string): string | undefined {
  if (text.length > MAX_LENGTH) return undefined;

  const token = percentDecoded(text)
    .replace(/\s+/g, '')
    .replace(/=+$/, '')
    .replaceAll('+', '-')
    .replaceAll('/', '_');
  return token !== text && isToken(token) ? token : undefined;
}

/** Returns the text unchanged if it has an invalid escape. */
export function percentDecoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

function isToken(text: string): boolean {
  try {
    decodeContinue(text, utf8('/'));
    return true;
  } catch {
    return false;
  }
}
