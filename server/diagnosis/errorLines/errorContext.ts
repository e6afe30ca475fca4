/** What the lines around an error say: whose request it was, for which objects, and how long it took. */
import { maskMessage, maskSecrets } from '#common/secrets/maskSecrets';
import { cellText, truncate } from '#common/text/escape';
import { bytesText } from '#common/text/numbers';
import { duration } from '#common/text/time';
import { fieldLabelsOf } from '#engine/kube/fields/fieldLabels';
import { BUILT_IN, findResource, type Resource } from '#engine/kube/resources/resources';
import {
  eventFieldAdvice,
  otherResourcesText,
  unknownFieldAdvice,
} from '#selectors/language/selectors/fieldAdvice';
import { similarFields } from '#selectors/language/selectors/fieldSelectorFixes';
import { refusalAdvice } from '#selectors/language/selectors/selectorAdvice';
import { tokenAdvice } from '#selectors/language/query/checks/repairToken';
import { findBuiltIn } from '#diagnosis/audit/log/forms/keyRef';
import { parseGoDuration } from '#diagnosis/audit/log/forms/times';
import { reasonById, reasonOfLine, withOwner } from '#diagnosis/reasons/findReason';
import type { Reason, StatedReason } from '#diagnosis/reasons/model';
import { readField } from './cleanPaste';
import { findApiUri, findRequest, requestText, targetText } from './namedRequest';

const MAX_NAMES = 3;
const MAX_CAUSE_LENGTH = 300;

/** A type as client-go's reflector names it: `*v1.Pod`, or `example.com/v1, Kind=Widget`. */
const TYPE = String.raw`(?:\*\w+\.|[\w.-]*/v\w+, (?:Kind|Resource)=)(\w+)`;
const INFORMER = new RegExp(
  String.raw`(?:ailed to (?:list|watch) |watch of |^(?=.*(?:Failed to watch|watch ended with error)").*\btype"?[=:] ?")${TYPE}`,
);
const INFORMER_CAUSE = new RegExp(
  String.raw`^.*(?:ailed to (?:list|watch) (?:${TYPE}|<unspecified>): |watch of .{1,200}? ended with: )(?<cause>.+)|"Objects listed" error:(?!<nil>)(?<step>.+) \d+ms \(`,
);
/** The error of Go's HTTP client. */
const REQUEST_CAUSE = /\b(?:Get|Put|Post|Patch|Delete) "https?:[^"]+": (.+)/;
/** An error may quote an object as JSON or as Go prints it, and with it the data of a Secret. */
const OBJECT = /(?:\{ ?"|\bmap\[).*/;
/** The innermost error of a connection that etcd's client could not make, without Go's guess at an x509 error. */
const BALANCER_CAUSE =
  /latest balancer error: (?:.{0,99}?(?:last|latest) connection error: )?(?:connection error: desc = ")?(.+?)(?:"| \(possibly |$)/;
const DISCOVERY = /\/(?:apis?|version)\?timeout=\d/;
/** The watch cache logs as an informer does. */
export const CACHER = /\bcacher(?: \(|\.go)/;
const QUOTED_SELECTORS = /that match label selector "(.*?)", field selector "(.*?)": /;
const REFUSED_OPTION =
  /(resourceVersionMatch|sendInitialEvents)(?=: Forbidden|: Unsupported| value)|invalid (resource version|timeout)/i;
const DENIED =
  /User "([\w:@./+-]{1,253})" cannot (\w+) resource "([\w./-]+)" in API group "([\w.-]*)"(?: in the namespace "([\w-]+)")?/;

/** Lists the first few names, as `a, b, c and 2 more`. Skips what is empty or repeated. */
function someNames(all: readonly (string | undefined)[]): string {
  const names = [...new Set(all.filter(Boolean))];
  const more = names.length > MAX_NAMES ? ` and ${names.length - MAX_NAMES} more` : '';
  return names.slice(0, MAX_NAMES).join(', ') + more;
}

/** Makes a cause from the user's text safe to show. */
const causeText = (cause: string): string =>
  truncate(cellText(maskMessage(cause.replace(OBJECT, '…'))), MAX_CAUSE_LENGTH);

/** Builds a reason from the cause that an informer's or a request's error quotes, if none matches the whole line. */
export function reasonOfUnknownCause(line: string): StatedReason | undefined {
  const { cause, step } = INFORMER_CAUSE.exec(line)?.groups ?? {};
  const ofInformer =
    cause ??
    step ??
    (/Failed to watch(?:"|\s+\{)|watch ended with error"/.test(line)
      ? readField(line, 'err|error')
      : undefined);
  const isRequest = findApiUri(line) !== undefined || DISCOVERY.test(line);
  const text = ofInformer ?? (isRequest ? REQUEST_CAUSE.exec(line)?.[1] : undefined);
  if (!text) return undefined;

  const message = text.replace(/"(?: \w+=|,"[\w-]+":|\}).*|^Get "[^"]+": |"$(?<=^[^"]*")/g, '');

  // Many programs use the words of some causes, so the table knows them only after an informer's.
  const known = reasonOfLine(`failed to list *v1.Object: ${message}`);
  if (known) return withOwner({ ...known, name: '' }, line);

  const quoted = causeText(message);
  const informer = CACHER.test(line) ? 'the watch cache' : 'an informer';
  const isStopped = message === 'context canceled';
  const reason: Reason = {
    id: ofInformer ? 'informer-fails' : 'request-fails',
    fault: 'unknown',
    title: () => `${ofInformer ? informer : 'a request'} fails with "${quoted}"`,
    ...(isStopped && { isHarmless: true }),
    meaning: isStopped
      ? 'Its own program stopped it, as it does when it shuts down.'
      : 'That cause is not among the known reasons.',
    advice: isStopped
      ? 'Look earlier in its log for why it stopped.'
      : "Send the same request with kubectl, as the same account, and read the API server's log of that time.",
  };
  return withOwner({ reason, name: '' }, line);
}

/** The kind of objects of the informer that logged a line. */
const informerKind = (line: string): string | undefined =>
  CACHER.test(line) ? undefined : INFORMER.exec(line)?.[1];

/** Says what the error means for the informer that logged these lines. Empty if none did. */
export function informerText(lines: readonly string[]): string {
  const kinds = lines.map(informerKind);
  if (!kinds.some(Boolean)) return '';

  const named = someNames(
    kinds.filter((kind) => !/^(?:Unstructured|PartialObjectMetadata)$/.test(kind ?? '')),
  );
  return `The informer${named && ` for ${named} objects`} tries again. If the line repeats, it is stuck, and its cache is empty or stale.`;
}

/** The latest sizes that etcd or k3s logged. k3s compares what is in use with the file, not the quota. */
function databaseText(text: string): string {
  const [file, used, quota] = [
    /(?:"current-db-size-bytes":|datastore using \d+ of )(\d{1,15})/g,
    /(?:"current-db-size-in-use-bytes":|datastore using )(\d{1,15})/g,
    /"quota-size-bytes":(\d{1,15})/g,
  ].map((pattern) => Number([...text.matchAll(pattern)].at(-1)?.[1]));
  return [
    file && `its file has ${bytesText(file)}`,
    file && used && `of which ${bytesText(used)} are in use`,
    quota && `its quota is ${bytesText(quota)}`,
  ]
    .filter(Boolean)
    .join(', ');
}

/** The account, the requests and the longest time in the lines of one reason. Empty if they have none. */
export function subjectText(
  { id, fault, storedKey }: Reason,
  lines: readonly string[],
  all: readonly string[],
): string {
  if (storedKey) return someNames(lines.map((line) => storedKey.exec(line)?.[1]));
  if (id === 'etcd-full') return databaseText(all.join('\n'));

  if (id === 'etcd-unreachable') {
    return someNames(
      lines
        .map((line) => BALANCER_CAUSE.exec(line)?.[1])
        .map((cause) => cause && `"${causeText(cause)}"`),
    );
  }

  const denials = lines.flatMap((line) => {
    const [, user, verb, resource = '', group = '', namespace = ''] = DENIED.exec(line) ?? [];
    const target = { group, resource, namespace, name: '', subresource: '' };
    return user === undefined ? [] : { user, what: `${verb ?? ''} ${targetText(target)}` };
  });
  const user = denials[0]?.user;
  if (user !== undefined) {
    return `${user} cannot ${someNames(denials.map((each) => (each.user === user ? each.what : '')))}`;
  }

  const timeFields = id === 'kine-slow-sql' ? 'duration' : 'delay|took|exceeded-duration';
  const times = lines.map((line) => {
    const inSentence = /(?:Waited for|request took|Slow SQL .{0,99}?total time:) (\d[\w.]+)/.exec(
      line,
    )?.[1];
    return parseGoDuration(inSentence ?? readField(line, timeFields)) ?? 0;
  });
  const ms = Math.max(...times);
  const upTo = lines.length > 1 ? 'up to ' : '';
  const time = ms > 0 ? `${upTo}${duration(ms)}` : '';
  const requestsIn = (texts: readonly string[]): string[] => [
    ...new Set(texts.flatMap((text) => findRequest(text) ?? []).map(requestText)),
  ];

  // The URL in another part's error is that of a webhook or of another server.
  const own = ['client', 'unknown', 'flowControl', 'watchCache'].includes(fault)
    ? requestsIn(lines.filter((_, i) => times[i] === ms))
    : [];
  const others = own.length === 0 && fault === 'unknown' ? requestsIn(all) : [];
  const requests = someNames(others.length === 1 ? others : own);
  return [time, requests].filter(Boolean).join(' for ');
}

/** Advice for an unsupported field selector: the fields that a built-in resource has, or else the resources that have the field. */
export function adviseField(field: string, all: readonly string[]): string | undefined {
  const resource = findNamedResource(all.join('\n'));

  // A kind alone does not say which of the two API groups of Events was asked.
  const ofEvents = eventFieldAdvice(field);
  if (ofEvents !== undefined && resource?.kind === 'Event') return ofEvents;

  if (ofEvents !== undefined && resource === undefined) {
    return `${ofEvents} Only Events have this field.`;
  }

  const others = resource === undefined ? otherResourcesText(field) : '';
  if (others !== '') return `${reasonById('unsupported-field')?.advice ?? ''} ${others}`;
  if (resource === undefined || resource.custom || field === '') return undefined;

  const names = fieldLabelsOf(resource);

  // An older server lacks some fields, and a list of all fields would then advise the refused one.
  if (names.includes(field)) return undefined;

  const [near] = similarFields(field, names);
  const advice = unknownFieldAdvice(field, { names }, near);
  const needsOtherWay = near === undefined && /^(?:metadata(?!\.labels)|spec|status)\./.test(field);
  return needsOtherWay ? `${advice} Select by a label, or filter in the client.` : advice;
}

/** The resource that an error is about, from its request, its message or the command above it. */
function findNamedResource(text: string): Resource | undefined {
  const target = findRequest(text)?.objectRef;
  const [, group, plural] = /"([\w.-]*)\/v\w+, Resource=(\w+)"/.exec(text) ?? [];
  const kind = /ailed to (?:list|watch) \*v1\.(\w+)/.exec(text)?.[1];
  const word = plural ? `${plural}.${group ?? ''}` : /\bkubectl get ([a-z][\w.]*)/.exec(text)?.[1];
  return target
    ? findBuiltIn(target)
    : (findResource(word ?? '')?.resource ?? BUILT_IN.find((each) => each.kind === kind));
}

/** A parameter of the refused request. Undefined unless the line has it whole, and it is no secret. */
function sentValue(line: string, name: string, quoted?: string): string | undefined {
  // Only a closing quote shows that the URL is whole.
  const query = /\?([^\s"]+)"/.exec(line)?.[1];
  const value = quoted ?? new URLSearchParams(query).get(name);

  // Each log that passes a backslash on may double it.
  return value && !/\.{3}|…|\\/.test(value) && maskMessage(maskSecrets(value)) === value
    ? value
    : undefined;
}

/** Names the refused option, or checks the selector or token that the line quotes, as `get` would. */
export function adviseRequest(id: string, line: string): string | undefined {
  const token = id === 'invalid-continue-token' && sentValue(line, 'continue');
  if (token) return tokenAdvice(token);
  if (id !== 'invalid-list-options') return undefined;

  const option = REFUSED_OPTION.exec(line)?.slice(1).find(Boolean);
  if (option) {
    return `Correct the request's ${option}; "etcd-list explain" checks a command or a URL.`;
  }

  const [, labels, fields = /invalid selector: '(.*?)'; /.exec(line)?.[1]] =
    QUOTED_SELECTORS.exec(line) ?? [];
  const advice =
    refusalAdvice('labelSelector', sentValue(line, 'labelSelector', labels) ?? '', '') ??
    refusalAdvice('fieldSelector', sentValue(line, 'fieldSelector', fields) ?? '', '');
  return advice?.replace(/\p{C}/gu, (hidden) => cellText(hidden));
}
