/** Finds a request in a log of an unknown format, whose lines show only the request's path. */
import { counted } from '#common/text/numbers';
import { findBuiltIn } from '#diagnosis/audit/log/forms/keyRef';
import type { NamedRequest } from '#diagnosis/audit/log/forms/pathRef';
import { readEntries, unescapeQuotes } from './cleanPaste';
import { findRequest } from './namedRequest';

export interface LastRequest {
  /** The request as a query, such as `GET /api/v1/pods?limit=500`. */
  readonly query: string;
  /** Sentences that say which request this is. Empty if the text has only one. */
  readonly notes: readonly string[];
}

interface LoggedPath extends NamedRequest {
  /** The real URI is longer or has other values, so an answer would be about another request. */
  readonly isPartial: boolean;
}

/** How a line of source code begins. A shell script's lines do not count, since its commands have whole URLs. */
const SOURCE_LINE =
  /^(?:#!(?!.*sh\b)|import [\w({"*]|from [\w.]+ import |package [\w.]+;?$|(?:def|func|fn) \w+\(|function \w+\([^)]|(?:const|let|var) \w+ = )/m;
/** A time or a level. Behind it, a log may have anything, such as a function's call. */
const LOG_MARK =
  /\b\d\d:\d\d:\d\d|T\d\d:\d\d|^\[?(?:TRACE|DEBUG|INFO|WARN|WARNING|ERROR)\b(?! ?=)/m;
/** A request as it was sent, or a stack trace. A report may have either beside the program's code. */
const OUTPUT_LINE = /^(?:GET (?:\/|https?:)|Traceback \()/m;

/** Whether a text is a program, which may add a limit or a selector far from a path. */
export const isSourceCode = (text: string): boolean =>
  SOURCE_LINE.test(text) && !LOG_MARK.test(text) && !OUTPUT_LINE.test(text);

/** The last request of a text that reads objects. A request without a method counts as a GET. */
export function findLastRequest(text: string): LastRequest | undefined {
  const lines = [...readEntries(text)].flatMap((entry) => entry.lines);
  const requests = lines.flatMap((line) => requestOfLine(unescapeQuotes(line)) ?? []);
  const last = requests.findLast(readsObjects);
  if (last === undefined || last.isPartial) return undefined;

  const query = `GET ${withoutPunctuation(last.uri)}`;
  if (requests.length === 1) return { query, notes: [] };

  const which = last === requests.at(-1) ? 'the last' : 'the last list, get or watch';
  return { query, notes: [`This is ${which} of ${counted(requests.length, 'request')}.`] };
}

const RESOURCE_NAME = /^[a-z][a-z\d-]*$/;
/** The end of a text in which the next slash continues a file's path or an import path. */
const IN_PATH = /[\w.~@-]$/;
/** The end of a text in which it continues a URL. */
const IN_URL = /\bhttps?:\/\/[^\s"']*$/;
/** The end of a text in which the next path is an object's field. */
const SELF_LINK = /selfLink\W{1,4}$/i;
/** The end of a line of code in which the next path is an argument or a variable's value. */
const IN_CODE = /(?:\w\((?:[^()]{0,80}, ?)?| :?= | \+ |\breturn )f?["'`]$/;
/** A word such as `deleting` before a path takes the place of the method. */
const WRITING = /\b(?:creat|updat|patch|delet)(?:e|ed|ing)?[:" ]{1,3}$/i;

/** Go projects have folders such as `pkg/apis/apps/v1`, so a path alone is no request. */
function requestOfLine(line: string): LoggedPath | undefined {
  const request = findRequest(line);
  if (request?.objectRef === undefined) return undefined;

  const start = line.indexOf(request.uri);
  const before = line.slice(0, start);
  if (IN_PATH.test(before) && !IN_URL.test(before)) return undefined;
  if (SELF_LINK.test(before)) return undefined;

  // The group of a custom resource has a dot.
  const { group, resource } = request.objectRef;
  const isCustom = group.includes('.') && RESOURCE_NAME.test(resource);
  if (!isCustom && !findBuiltIn(request.objectRef)) return undefined;

  const verb = WRITING.test(before) ? 'write' : request.verb;
  const after = line.slice(start + request.uri.length);
  const isCode = IN_CODE.test(before) && !LOG_MARK.test(before);
  return { ...request, verb, isPartial: isCode || isPartial(request.uri, after) };
}

/** Such as `/:name`, `=%d` or `=${name}`, in source code or in a route. */
const PLACEHOLDER = /\/:|=(?:%[sdv](?![\da-f])|\$?\{)/i;
/** After a path: a placeholder, or the end of a string to which the program adds a name. */
const PATH_GOES_ON = /^(?:[-./]{0,2}[%${<*]|\/["'`])/;
/** After a query: the rest of a selector that has spaces. */
const QUERY_GOES_ON = /^ +(?:(?:not)?in ?\(|!?=|[^\s&]*&\w+=)/;

/** Whether the URI has a placeholder, is cut off, or goes on in the text `after` it. */
function isPartial(uri: string, after: string): boolean {
  if (PLACEHOLDER.test(uri)) return true;
  if (!uri.includes('?')) return PATH_GOES_ON.test(after);
  return /(?:\.{3}|…)$/.test(uri) || QUERY_GOES_ON.test(after);
}

const readsObjects = ({ verb, objectRef }: NamedRequest): boolean =>
  ['list', 'get', 'watch'].includes(verb) && objectRef?.subresource === '';

/** Drops what closes the sentence or the brackets around a URI. A selector may have parentheses of its own. */
const withoutPunctuation = (uri: string): string =>
  uri.replace(uri.includes('(') ? /[.,;:\]}>]{1,9}$/ : /[.,;:\]}>)]{1,9}$/, '');
