/** Looks up the words of an input in the table of reasons. */
import { BUILT_IN_GROUPS } from '#engine/kube/resources/builtIn';
import { withPlainCharacters } from '#common/input/typography';
import { ANSWERED, OWN_LINES } from './details';
import type { ClientWords, Fault, Reason, StatedReason } from './model';
import { REASONS } from './reasons';

/** Only this much of a text is searched. A longer one is an object or a stack trace. */
const MAX_TEXT_LENGTH = 4000;
const NAME = /^[\w./-]{1,253}$/;
/** Matches where an error echoes the client's own value, which may be any text. */
const ECHO = /: Invalid value: .*/s;
/** The status of these requests comes from a Pod or a Node. */
const PROXIED = /^\/api\/v1\/(?:namespaces\/[^/]+\/(?:pods|services)|nodes)\/[^/]+\/proxy\b/;

/** Whether an API group is built in, and not aggregated. `BUILT_IN_GROUPS` has only the groups that store something. */
const isServedLocally = (group: string): boolean =>
  BUILT_IN_GROUPS.has(group) || /^auth(?:entic|oriz)ation\.k8s\.io$/.test(group);

/** Pairs a reason with the name that its error gives, such as a webhook's. Drops a name that no object can have. */
export const stated = (reason: Reason, name = ''): StatedReason => ({
  reason,
  name: NAME.test(name) ? name : '',
});

/** A reason's title with its detail. `name` is the name to show, which may differ from the real one. */
export function detailedTitle(
  { reason, detail }: StatedReason,
  name: string,
  client?: ClientWords,
): string {
  if (reason.webhook && detail === ANSWERED) return `${reason.webhook(name)} answers with an error`;

  const title = reason.title(name, client);
  return detail === undefined ? title : `${title} (${detail})`;
}

/** The advice for a stated reason. Only a connection error casts doubt on a webhook's address or certificate. */
function chooseAdvice({ reason, detail }: StatedReason): string {
  if (reason.webhook === undefined || detail === undefined) return reason.advice;

  return detail === ANSWERED
    ? 'Read the answer in the message, and the log of the webhook or of a proxy in front of it.'
    : 'Check the server of the webhook, its address and its certificate.';
}

/** The advice of these reasons is for the author of a client. */
export const ADVISES_CLIENT: readonly Fault[] = ['client', 'unknown'];

/** Advice for the API server's own requests, by reason. Nobody can change their options. */
const OWN_ADVICE: Readonly<Record<string, string>> = {
  'reply-too-large':
    'gRPC carries at most 2 GiB, and no setting changes the cache\'s pages. Store fewer or smaller objects: "etcd-list usage" shows what is large. Or upgrade to Kubernetes 1.37 and etcd 3.7, where RangeStream fills the cache in small chunks.',
  'etcd-access-denied': "Check the API server's --etcd-certfile, and which keys its role may read.",
};
const CHECK_ETCD = "If it repeats, check the API server's CPU, and etcd's log of that time.";

/** Says whose line it is, if the API server logged a client's error about a request of its own. */
export function withOwner(found: StatedReason, line: string): StatedReason {
  const meaning = OWN_LINES.find(([part]) => part.test(line))?.[1];
  return meaning && ADVISES_CLIENT.includes(found.reason.fault) ? { ...found, meaning } : found;
}

/** The reason, with the fault and the advice that fit what was stated. */
export function fittedReason(found: StatedReason): Reason {
  const { reason } = found;
  const [, meaning] = OWN_LINES.find(([, words]) => words === found.meaning) ?? [];
  if (meaning === undefined) return { ...reason, advice: chooseAdvice(found) };

  const { nextStep: _, ...rest } = reason;
  return { ...rest, fault: 'apiServer', meaning, advice: OWN_ADVICE[reason.id] ?? CHECK_ETCD };
}

export const reasonById = (id: string): Reason | undefined =>
  REASONS.find((reason) => reason.id === id);

function findMatch(
  text: string,
  patternsOf: (reason: Reason) => readonly (RegExp | undefined)[],
): StatedReason | undefined {
  const start = text.slice(0, MAX_TEXT_LENGTH).replace(ECHO, '');
  for (const reason of REASONS) {
    for (const pattern of patternsOf(reason)) {
      const groups: (string | undefined)[] | undefined = pattern?.exec(start)?.slice(1);
      if (groups === undefined) continue;

      const found = stated(reason, groups.find(Boolean));

      // The patterns fit any API group, but a built-in one has no aggregated server to blame.
      if (reason.fault === 'aggregatedApi' && isServedLocally(found.name)) continue;

      const detail = reason.details?.find(([part]) => part.test(start))?.[1];
      const meaning = reason.meanings?.find(([part]) => part.test(start))?.[1];
      const storedKeys = reason.storedKey?.exec(start)?.slice(1);
      return { ...found, detail, meaning, storedKeys, asked: reason.asked?.exec(start)?.[1] };
    }
  }

  return undefined;
}

export interface Answer {
  readonly code: number;
  /** Empty if the server sent none. */
  readonly message: string;
  readonly uri: string;
}

export function reasonOfAnswer({ code, message, uri }: Answer): StatedReason | undefined {
  if (message !== '') return findMatch(message, (reason) => [reason.message]);

  // The status of a proxied request says nothing about the API server.
  if (PROXIED.test(uri)) return undefined;
  return findMatch(uri, ({ status }) => (status?.code === code ? [status.path ?? /^/] : []));
}

/** Finds the known reason in a line of any log, or a pasted error. It may have escaped quotes and no-break spaces. */
export function reasonOfLine(text: string): StatedReason | undefined {
  const plain = withPlainCharacters(text.slice(0, MAX_TEXT_LENGTH)).replace(/\\{1,7}"/g, '"');

  // The space keeps `^` from matching: any program may have written the line.
  const found = findMatch(` ${plain}`, ({ message, line }) => [message, line]);
  const cause = found?.reason.id === 'cache-not-ready' ? causeOfFailedFill(plain) : undefined;
  if (found !== undefined) return withOwner(cause ?? found, plain);

  // `findMatch` cuts off the value that a validation error echoes, and these patterns need it.
  const reason = REASONS.find(({ invalidValue }) => invalidValue?.test(plain));
  return reason && stated(reason);
}

/** The reason in the error that a watch cache quotes when it cannot fill. It says more than "not ready". */
function causeOfFailedFill(text: string): StatedReason | undefined {
  const quoted = /cacher \([^) ]+\): unexpected ListAndWatch error:( .*)/s.exec(text)?.[1];
  const cause = asCause(findMatch(quoted ?? '', ({ message, line }) => [message, line]));
  return cause?.reason.isHarmless ? undefined : cause;
}

/** Drops a reason that says only how a request ended: a diagnosis must go on to find out why. */
export const asCause = (found: StatedReason | undefined): StatedReason | undefined =>
  found?.reason.fault === 'unknown' ? undefined : found;

export const reasonOfQuote = (text: string): StatedReason | undefined =>
  findMatch(text, ({ quote }) => [quote]);

export const reasonOfStep = (text: string): StatedReason | undefined =>
  findMatch(text, ({ step }) => [step]);

export const reasonOfCheck = (name: string): StatedReason | undefined =>
  findMatch(name, ({ check }) => [check]);

export const reasonOfAnnotation = (key: string, value: string): StatedReason | undefined =>
  findMatch(`${key}=${value}`, ({ annotation }) => [annotation]);

/**
 * The reason whose steps took more than half of a request's time. `msOf` gives the time of an
 * annotation below `apiserver.latency.k8s.io/`.
 */
export function reasonOfLatencies(
  msOf: (name: string) => number | undefined,
): StatedReason | undefined {
  const total = msOf('total') ?? Infinity;
  const reason = REASONS.find(
    ({ latencies = [] }) => 2 * latencies.reduce((ms, name) => ms + (msOf(name) ?? 0), 0) > total,
  );
  return reason && stated(reason);
}
