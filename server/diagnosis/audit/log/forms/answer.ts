/** What an audit event says about why its request failed or waited. */
import { maskMessage, maskNamedSecrets, maskSecrets } from '#common/secrets/maskSecrets';
import { truncate } from '#common/text/escape';
import {
  reasonById,
  reasonOfAnnotation,
  reasonOfAnswer,
  reasonOfLatencies,
  stated,
  type Answer,
} from '#diagnosis/reasons/findReason';
import type { StatedReason } from '#diagnosis/reasons/model';
import { isFailedCode, NAME_SEPARATOR, type LoggedRequest } from '../loggedRequest';
import { textOf, type Fields } from './fields';
import { parseGoDuration } from './times';

const MAX_READ_LENGTH = 4000;
const MAX_QUOTED_LENGTH = 200;
const DECISION = 'authorization.k8s.io/decision';
const READS = ['get', 'list', 'watch'];
const SECRETS = /\/secrets(?:[/?]|$)/;
const MENTIONS_SECRET = /\bsecrets?\b/i;
/** JSON or a value as Go prints it, which may be a part of the request's body. */
const PRINTED_VALUE = /(?:\{|\bmap\[).*/s;

export const latencyOf = (annotations: Fields, name: string): number | undefined =>
  parseGoDuration(annotations[`apiserver.latency.k8s.io/${name}`]);

export function failedWebhook(name: string): StatedReason | undefined {
  const reason = reasonById('admission-webhook-fails');
  return reason && stated(reason, name);
}

/** Kubernetes annotates the calls of mutating webhooks, but not those of validating ones. */
export const WEBHOOK_ANNOTATION = 'mutation.webhook.admission.k8s.io/';
const WEBHOOK_NAME = /"webhook":"([\w.-]+)"/;

export function webhooksOf(annotations: Fields): string | undefined {
  const names = Object.keys(annotations)
    .filter((key) => key.startsWith(WEBHOOK_ANNOTATION))
    .flatMap((key) => WEBHOOK_NAME.exec(textOf(annotations[key]))?.[1] ?? []);
  return joinWebhooks(names);
}

/** Joins the names of a request's webhooks without repeats, since one may be called twice. */
export const joinWebhooks = (names: readonly string[]): string | undefined =>
  names.length > 1 ? [...new Set(names)].join(NAME_SEPARATOR) : names[0];

/**
 * Finds the reason and the error message in a request's response and annotations. `answer` is
 * undefined if the log does not keep messages, so that a missing one means nothing.
 */
export function readAnswer(
  answer: Answer | undefined,
  annotations: Fields | undefined,
): Pick<LoggedRequest, 'stated' | 'message' | 'statusMessage' | 'isThrottledElsewhere'> {
  const isError = answer !== undefined && isFailedCode(answer.code);
  const isThrottledElsewhere =
    answer?.code === 429 ? annotations?.[DECISION] !== undefined : undefined;
  const ofAnswer = isError ? reasonOfAnswer(answer) : undefined;
  const isRuledOut = isThrottledElsewhere && ofAnswer?.reason.fault === 'flowControl';
  const found =
    (isRuledOut ? undefined : ofAnswer) ??
    (annotations && reasonOfAnnotations(annotations, isError));
  const isUnknown = isError && found === undefined && (answer.code >= 500 || answer.code === 429);
  const statusMessage = isError ? answer.message : undefined;
  return {
    stated: found,
    message: isUnknown ? quoted(answer) : undefined,
    statusMessage,
    isThrottledElsewhere,
  };
}

function reasonOfAnnotations(annotations: Fields, isError: boolean): StatedReason | undefined {
  for (const [key, value] of Object.entries(annotations)) {
    // Nearly every event has the authorizer's decision, which matters only for an error.
    if (!isError && key.startsWith('authorization.k8s.io/')) continue;

    const found = reasonOfAnnotation(key, textOf(value));
    if (found !== undefined) return found;
  }

  return reasonOfLatencies((name) => latencyOf(annotations, name));
}

/**
 * A request's error message, masked for display. Validation and admission quote the values of a body,
 * so a write that they refuse has no message.
 */
export function safeStatusMessage(request: LoggedRequest): string | undefined {
  const { verb, uri, code = 0, statusMessage: message = '' } = request;
  const mayQuoteBody = !READS.includes(verb) && code < 500 && code !== 429;
  return mayQuoteBody ? undefined : quoted({ code, message, uri });
}

/** Masks and shortens an error message. Undefined for one about a Secret, which may quote its data. */
function quoted({ message, uri }: Answer): string | undefined {
  if (message === '' || SECRETS.test(uri)) return undefined;

  const start = message.slice(0, MAX_READ_LENGTH);
  if (MENTIONS_SECRET.test(start)) return undefined;

  const masked = maskNamedSecrets(maskSecrets(maskMessage(start.replace(PRINTED_VALUE, '…'))));
  return truncate(masked, MAX_QUOTED_LENGTH);
}
