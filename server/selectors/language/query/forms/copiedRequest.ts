/**
 * Finds the request in what people copy from elsewhere: output of `kubectl -v=6` to `-v=10`, logs of
 * API servers and of etcd, audit events, and `curl` commands.
 *
 * Upstream: `client-go/transport/round_trippers.go`, `apiserver/pkg/server/httplog`,
 * `apiserver/pkg/endpoints/handlers/trace_util.go`, `etcd/server/etcdserver/txn/util.go`.
 */
import type { Span } from '#engine/kube/selectors/index';
import { diagnostic, type Diagnostic } from '../../diagnostics';
import { splitShell } from '#common/shell/splitCommand';
import type { ShellWord } from '#common/shell/words';
import {
  documentSpan,
  MappedTextBuilder,
  sliceText,
  type MappedText,
} from '#common/sourceText/mappedText';
import { restHasNoEffect } from './commandRequest';
import { parseEtcdRequest } from './etcdRequest';
import { appendAddress } from './getRequest';
import { asDelete, type ParsedRequestAndEnd } from '../parsedRequest';
import { withTraceOptions } from './traceOptions';
import { parseUrlRequest } from './urlRequest';

/** A request of a log, or an address in it. */
interface CopiedRequest {
  /** The host, and the prefix that proxies such as Rancher put before the path. */
  readonly server: MappedText;
  readonly url: MappedText;
  /** Empty if unknown. */
  readonly verb: string;
  /** The `|` that ends a `curl` command. */
  readonly pipe?: Span | undefined;
}

const QUOTED_ADDRESS =
  /\b(?:url|URI|requestURI)["']?[ \t]*[:=][ \t]*"((?:\\?\/|https?:)(?:[^"\\\n]|\\.)*)/;
const PLAIN_ADDRESS = /\b(?:url|requestURI):[ \t]*'?(\/[^\s,']+)/;
/** client-go's log line for a response before Kubernetes 1.33, and an error of Go's HTTP client. */
const OLD_RESPONSE = /\b(?:(?:GET|POST|PUT|PATCH|DELETE) |Get \\?")(https?:\/\/(?:[^\s"\\]|\\u)+)/;
/** A request as Python's urllib3, proxies and load balancers log it. */
const REQUEST_LINE = /"(?:GET|POST|PUT|PATCH|DELETE) ((?:\/|https?:)\S+)(?= HTTP\/\d)/;
const ADDRESSES = [QUOTED_ADDRESS, PLAIN_ADDRESS, OLD_RESPONSE, REQUEST_LINE].map(
  ({ source }) => source,
);
const CURL = /(?:^|[\s"'`(/])(curl(?:\.exe)?)[ \t]/;
const FOUND = new RegExp([...ADDRESSES, CURL.source].join('|'), 'g');

const READS = /^(?:get|list|watch|)$/i;

const DELETES = /^delete(?:collection)?$/i;

/** More are hardly copied by hand. */
const MAX_REQUESTS = 1000;

/** Parses a request that was pasted, as from a log, in all of the text up to `limit`. Undefined if there is none. */
export function parseCopiedRequest(
  text: string,
  start: number,
  limit: number,
): ParsedRequestAndEnd | undefined {
  const copied = text.slice(start, limit);
  const found = [...requestsIn(copied, text, start, limit)];
  const lists = found.filter(({ url, verb }) => READS.test(verb) && hasApiPath(url.text));
  const chosen = lists[0] ?? found.find(({ verb }) => DELETES.test(verb)) ?? found[0];
  if (chosen === undefined) {
    const request = parseEtcdRequest(text, start, limit);
    return request && { request, end: limit };
  }

  const span = documentSpan(chosen.url);
  const parsed = parseUrlRequest(chosen.url, { form: 'get', anchor: span, span });
  const request = withTraceOptions({ ...parsed, server: chosen.server }, text, span.start, limit);
  const more = lists.length === 0 ? notARead(chosen, span) : otherRequests(chosen, lists);
  if (chosen.pipe) more.push(diagnostic('no-effect', restHasNoEffect('|'), chosen.pipe));
  if (DELETES.test(chosen.verb)) return { request: asDelete(request, more), end: limit };
  return { request: { ...request, diagnostics: [...request.diagnostics, ...more] }, end: limit };
}

/** Whether a text that begins as YAML or JSON is a copied request. */
export function isCopiedRequest(text: string): boolean {
  return /\b(?:requestURI|URI|url)["']?[ \t]*[:=][ \t]*["']?(?:https?:\/)?\/|"apply request took too long"/.test(
    text.slice(0, 100_000),
  );
}

/** Finds the addresses and `curl` commands in `copied`, the part of `text` from `start` to `limit`. */
function* requestsIn(
  copied: string,
  text: string,
  start: number,
  limit: number,
): Generator<CopiedRequest> {
  let count = 0;
  for (const match of copied.matchAll(FOUND)) {
    count += 1;
    if (count > MAX_REQUESTS) return;

    const [whole, quoted, plain, oldResponse, requestLine, curl] = match;
    if (curl !== undefined) {
      yield* curlRequest(text, start + match.index + whole.lastIndexOf(curl), limit);
      continue;
    }

    const address = quoted ?? plain ?? oldResponse ?? requestLine ?? '';

    // Each pattern ends with its address.
    const at = start + match.index + whole.length - address.length;
    const builder = new MappedTextBuilder();
    appendAddress(builder, text, { start: at, end: at + address.length });
    const url = builder.build(at + address.length, undefined);
    yield {
      ...splitAtApiPath(url),
      verb: verbAround(copied, match.index, match.index + whole.length),
    };
  }
}

const VERB = /\bverb["']?[ \t]*[:=][ \t]*["']?(\w+)/;

/** Finds the verb right before the URL, or else after it in the same record. */
function verbAround(copied: string, start: number, end: number): string {
  const before = /\bverb["']?[:=][ \t]*["']?(\w+)["']?,?[ \t"]*$/.exec(
    copied.slice(Math.max(0, start - 60), start),
  );
  if (before !== null) return before[1] ?? '';

  const [old] = /(?:GET|POST|PUT|PATCH|DELETE)(?= http| \/)/.exec(copied.slice(start, end)) ?? [];
  const [record = ''] = copied.slice(end, end + 2000).split(/\brequestURI\b|\n[A-Z]\d{4} /, 1);
  return old ?? VERB.exec(record)?.[1] ?? '';
}

function splitAtApiPath(url: MappedText): Omit<CopiedRequest, 'verb'> {
  const path = /^[^?]*?(?=\/apis?\/)/.exec(url.text)?.[0].length ?? 0;
  const server = sliceText(url, 0, path, url.encoding);
  return { server, url: path === 0 ? url : sliceText(url, path, url.text.length, url.encoding) };
}

function hasApiPath(url: string): boolean {
  return /^\/(?:api\/[^/?]+|apis\/[^/?]+\/[^/?]+)\/[^/?]/.test(url);
}

function notARead({ verb }: CopiedRequest, span: Span): Diagnostic[] {
  if (READS.test(verb)) return [];
  return [diagnostic('query', `Only reads can be run: this request is a ${verb}.`, span)];
}

/** Reports a second list in the pasted text, which is not run. Pages of one list are one request. */
function otherRequests(chosen: CopiedRequest, lists: readonly CopiedRequest[]): Diagnostic[] {
  const withoutToken = ({ url }: CopiedRequest): string =>
    url.text.replace(/continue=[^&]*&?/, '').replace(/[?&]$/, '');
  const other = lists.find((each) => withoutToken(each) !== withoutToken(chosen));
  if (other === undefined) return [];

  const message = 'Only the first list of this text is run: copy others into queries of their own.';
  return [diagnostic('no-effect', message, documentSpan(other.url))];
}

// curl.

const DATA = /^(?:-d|--data|--data-urlencode|--data-raw|--url-query)$/;

function* curlRequest(text: string, start: number, limit: number): Generator<CopiedRequest> {
  const all = splitShell(text, start, limit).words;
  const pipe = all.find(({ span }) => text.charAt(span.start) === '|')?.span;

  // The next program's flags are not curl's: `tr -d` sends no data.
  const words = all.filter(({ span }) => span.start < (pipe?.start ?? limit));
  const address = words.find(({ text: { text: word } }) => /^[^-].*\/apis?\//.test(word));
  const plain = address ?? words.find(({ text: { text: word } }) => /^https?:\/\//.test(word));
  if (plain === undefined) return;

  const parameters = words.filter((_, i) => DATA.test(words[i - 1]?.text.text ?? ''));
  const isGet = words.some(({ text: { text: word } }) => /^(?:-[a-zA-Z]*G|--get)$/.test(word));
  const verb = methodOf(words) ?? (isGet || parameters.length === 0 ? 'GET' : 'POST');
  yield { ...splitAtApiPath(withParameters(plain.text, isGet ? parameters : [])), verb, pipe };
}

function methodOf(words: readonly ShellWord[]): string | undefined {
  const texts = words.map(({ text }) => text.text);
  const joined = texts.find((text) => /^(?:-X.|--request=)/.test(text));
  const apart = texts[texts.findIndex((text) => text === '-X' || text === '--request') + 1];
  const isApart = texts.includes('-X') || texts.includes('--request');
  return joined?.replace(/^(?:-X|--request=)/, '') ?? (isApart ? apart : undefined);
}

/** Adds the parameters to the URL, as `curl --get` does. */
function withParameters(url: MappedText, parameters: readonly ShellWord[]): MappedText {
  if (parameters.length === 0) return url;

  const builder = new MappedTextBuilder();
  const end = documentSpan(url).end;
  appendMapped(builder, url, (character) => character);
  parameters.forEach(({ text }, i) => {
    const nameEnd = text.text.indexOf('=') + 1;
    builder.append(i > 0 || url.text.includes('?') ? '&' : '?', end, end);
    appendMapped(builder, text, (character, at) =>
      at < nameEnd || /[%&]/.test(character) ? character : encoded(character),
    );
  });
  return builder.build(end, undefined);
}

function appendMapped(
  builder: MappedTextBuilder,
  mapped: MappedText,
  write: (character: string, at: number) => string,
): void {
  let at = 0;
  for (const character of mapped.text) {
    const { start, end } = mapped.toDocument({ start: at, end: at + character.length });
    builder.append(write(character, at), start, end);
    at += character.length;
  }
}

function encoded(character: string): string {
  // `encodeURIComponent` throws on a lone surrogate, so U+FFFD takes its place.
  return /[\ud800-\udfff]/.test(character) && character.length === 1
    ? '%EF%BF%BD'
    : encodeURIComponent(character);
}
