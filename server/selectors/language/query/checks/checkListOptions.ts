/**
 * The one check of a list's options, for flags, query files and the query bar. An error is what
 * Kubernetes refuses, in its words. Selectors are checked in `selectors/checkSelector.ts`.
 */
import { utf8 } from '#common/cluster/bytes';
import { goQuote } from '#common/go/goText';
import { hasWebToken, WEB_TOKEN_WARNING } from '#common/secrets/webTokens';
import { goParseInt } from '#engine/kube/goNumbers';
import { namespaceNameErrors, pathSegmentNameErrors } from '#engine/kube/selectors/index';
import { decodeContinue, TokenError } from '#engine/store/tokens/continueToken';
import { StoreError } from '#engine/store/errors';
import { requestProblems } from '#engine/store/options/requestOptions';
import { parseRequestedVersion } from '#engine/store/options/resourceVersion';
import { diagnostic } from '../../diagnostics';
import { startsWithCurlyQuote } from '#common/input/typography';
import { firstSentence } from '../../firstSentence';

/** As the user wrote them, under the API's names. A missing option is not checked. */
export interface OptionTexts {
  readonly namespace?: string | undefined;
  readonly limit?: string | undefined;
  readonly timeoutSeconds?: string | undefined;
  readonly resourceVersion?: string | undefined;
  readonly resourceVersionMatch?: string | undefined;
  readonly continue?: string | undefined;
  /** The token will come from an earlier query, so `continue` has only a reference to it. */
  readonly isTokenPending?: boolean;
  readonly watch?: boolean;
  readonly sendInitialEvents?: boolean | undefined;
}

export interface OptionProblem {
  readonly option: Exclude<keyof OptionTexts, 'isTokenPending' | 'watch'>;
  /** Kubernetes refuses a `request`, and accepts an option that has `no-effect`. */
  readonly code: 'request' | 'no-effect';
  readonly message: string;
}

const refused = (option: OptionProblem['option'], message: string): OptionProblem => ({
  option,
  code: 'request',
  message,
});

export function checkListOptions(texts: OptionTexts): OptionProblem[] {
  return [
    ...checkNamespace(texts.namespace ?? ''),
    ...checkToken(texts),
    ...checkMatch(texts),
    ...checkVersion(texts),
    ...checkNumber('timeoutSeconds', texts.timeoutSeconds),
    ...checkNumber('limit', texts.limit),
  ];
}

/** The problem in plain words, where Kubernetes' text is hard to read. */
export function plainProblem({ code, message }: OptionProblem, value: string): string {
  const span = { start: 0, end: value.length };
  return firstSentence(diagnostic(code, message, span), value) ?? message;
}

function checkNamespace(namespace: string): OptionProblem[] {
  if (namespace === '') return [];

  const wrong = pathSegmentNameErrors(namespace);
  if (wrong.length > 0) {
    return [refused('namespace', `invalid namespace ${goQuote(namespace)}: [${wrong.join(' ')}]`)];
  }

  const [odd] = namespaceNameErrors(namespace);
  if (odd === undefined) return [];

  const message = `No namespace has this name: ${adviseNamespace(namespace) ?? odd}`;
  return [{ option: 'namespace', code: 'no-effect', message }];
}

/** Names what a document left in a namespace's name. */
function adviseNamespace(namespace: string): string | undefined {
  if (startsWithCurlyQuote(namespace)) return 'remove the curly quotes.';

  return /^[<{[].*[>}\]]$/.test(namespace)
    ? 'it is a placeholder, so fill in the name.'
    : undefined;
}

const WRITE_WHOLE_NUMBER = 'write a whole number of at most 9223372036854775807, such as 500';

function checkNumber(option: 'limit' | 'timeoutSeconds', text?: string): OptionProblem[] {
  if (text === undefined) return [];

  const parsed = goParseInt(text);
  if ('problem' in parsed) return [refused(option, `${parsed.problem}: ${WRITE_WHOLE_NUMBER}`)];
  if (option !== 'limit' || parsed.value >= 0n) return [];
  return [{ option, code: 'no-effect', message: 'A negative limit means no limit.' }];
}

/** Reports a continue token that a list refuses, which does not depend on its prefix. A watch decodes no token. */
function checkToken({ continue: token = '', watch, isTokenPending }: OptionTexts): OptionProblem[] {
  if (token === '' || watch === true || isTokenPending === true) return [];
  if (hasWebToken(token)) return [refused('continue', WEB_TOKEN_WARNING)];

  try {
    decodeContinue(token, utf8('/'));
    return [];
  } catch (error) {
    if (!(error instanceof TokenError)) throw error;
    return [refused('continue', `invalid continue token: ${error.message}`)];
  }
}

/** Reports the combinations of `resourceVersionMatch` and other options that the API server refuses. */
function checkMatch(texts: OptionTexts): OptionProblem[] {
  const { resourceVersion = '', resourceVersionMatch = '', watch = false } = texts;

  // The server first turns a plain watch without a specific version into one that sends initial
  // events. Upstream: `SetListOptionsDefaults`.
  const isPlainWatch =
    watch && resourceVersionMatch === '' && texts.sendInitialEvents === undefined;
  const isDefaulted = isPlainWatch && (resourceVersion === '' || resourceVersion === '0');
  return requestProblems({
    watch,
    resourceVersion,
    resourceVersionMatch: isDefaulted ? 'NotOlderThan' : resourceVersionMatch,
    continueToken: texts.continue ?? '',
    sendInitialEvents: isDefaulted || texts.sendInitialEvents,
    watchListEnabled: true,
  }).map(({ field, message }) => refused(field, message));
}

function checkVersion(texts: OptionTexts): OptionProblem[] {
  const { resourceVersion = '', continue: token = '', watch = false } = texts;
  if (resourceVersion === '' || resourceVersion === '0') return [];

  if (token !== '' && !watch) {
    const message = 'specifying resource version is not allowed when using continue';
    return [refused('resourceVersion', message)];
  }

  try {
    parseRequestedVersion(resourceVersion);
    return [];
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    return [refused('resourceVersion', error.message)];
  }
}
