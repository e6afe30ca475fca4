/** Finds the requests in the blocks of a query file, among the other lines of a script or runbook. */
import { splitShell } from '#common/shell/splitCommand';
import { lineAt, linesBetween, skipBlanks, trimEnd } from '#common/sourceText/lines';
import type { Span } from '#common/sourceText/span';
import { diagnostic, withReason, type Diagnostic } from '../../diagnostics';
import { readNames, type Block } from './blocks';
import type { ParsedQuery } from '../checks/checkQueries';
import { checkRequest, isError } from '../checks/checkRequest';
import { parseCopiedRequest } from '../forms/copiedRequest';
import { parseGetRequest, startsGetRequest } from '../forms/getRequest';
import { parseKubectlGet } from '../forms/kubectlRequest';
import { findListInScript, type ListInScript } from './listInScript';
import { parseListCommand } from '../forms/listRequest';
import { MAX_BLOCKS, MAX_REQUEST_LENGTH, type QueryFileOptions } from '../options';
import { asDelete, optionText, type ParsedRequestAndEnd } from '../parsedRequest';
import { QueryNames } from '../references';
import { BEFORE_KUBECTL, promptLength, startsAddress, startsCommand } from './requestStart';
import {
  changesTarget,
  findQuotedTextEnd,
  HereDocuments,
  isFraming,
  looksLikeSelector,
  mentionsList,
} from './scriptLines';
import { unknownStart, unparsed, type Unparsed } from './unknownStart';

export interface ParsedBlock extends Block {
  readonly query?: ParsedQuery;
}

export interface ParsedBlocks {
  /** Each query has a block of its own, which includes the comments above it. */
  readonly blocks: readonly ParsedBlock[];
  /** The marks of lines that belong to no query. */
  readonly otherLines: readonly Diagnostic[];
  /** Where the first command beyond the limit begins. */
  readonly skippedFrom: number | undefined;
}

/** A request or any other command, with the lines that continue it. */
interface Command extends Unparsed, Pick<ParsedQuery, 'changesTarget' | 'listEnd'> {
  readonly end: number;
  /** It lists nothing and changes no target, as `set -eu` or a sentence. */
  readonly isOtherLine?: boolean;
  /** Its list runs, but this one of its lines changes the cluster or namespace. From 0. */
  readonly switchLine?: number | undefined;
}

interface PlacedCommand extends Omit<Command, 'switchLine'>, Pick<ParsedQuery, 'stopReason'> {
  readonly start: number;
  /** From 0. */
  readonly line: number;
  /** The start of its line, or of the comments right above it. */
  readonly top: number;
}

export function parseBlocks(
  text: string,
  written: readonly Block[],
  options: QueryFileOptions,
): ParsedBlocks {
  const reader = new CommandReader(text, options);
  const found = written.map((block) => reader.commandsIn(block));
  const all = found.flat();

  // A text without any query gets one with an error, which says what a query looks like.
  const standIn = all.every(({ isOtherLine }) => isOtherLine) ? all[0] : undefined;
  const isQuery = (command: Command): boolean => !command.isOtherLine || command === standIn;
  const marksOf = (other: PlacedCommand): readonly Diagnostic[] => {
    const line = text.slice(other.start, Math.min(other.end, other.start + START_LENGTH));
    const isScriptOrProse = !looksLikeSelector(line) && !LOOSE_OPTION.test(line);
    return options.isInEditor && isScriptOrProse
      ? other.diagnostics.map(asHint)
      : other.diagnostics;
  };

  return {
    blocks: written.flatMap((block, i) => cutBlock(text, block, found[i]?.filter(isQuery) ?? [])),
    otherLines: all.flatMap((command) => (isQuery(command) ? [] : marksOf(command))),
    skippedFrom: reader.skippedFrom,
  };
}

const SKIPPED_LINE =
  'This line is no query, so Run all skips it. "etcd-list run" needs --keep-going to skip it.';

/** Turns the error on a line of shell or prose into a hint, unless a fix can make the line a query. */
function asHint(found: Diagnostic): Diagnostic {
  if (found.code !== 'query' || found.fixes.length > 0) return found;
  return { ...found, severity: 'hint', message: SKIPPED_LINE };
}

/** Cuts a block above each query but the first, which keeps the title. */
function cutBlock(text: string, whole: Block, queries: readonly PlacedCommand[]): ParsedBlock[] {
  if (queries.length === 0) return [{ ...whole, request: undefined }];

  return queries.map(({ start, line, top, end, isOtherLine, ...read }, i) => {
    const { separator, title } = i === 0 ? whole : { separator: undefined, title: '' };
    const span = {
      start: i === 0 ? whole.span.start : top,
      end: queries[i + 1]?.top ?? whole.span.end,
    };
    const query = { ...read, span, line, title, names: readNames(text, span) };
    return { span, separator, title, request: start, line, query };
  });
}

/** A log line, as kubectl prints with `-v=6` and above. */
const LOG_LINE = /^[IWEF]\d{4} \d{2}:\d{2}:/;
/** A flag, a parameter or a selector's rest. Without it, the request above might read far more than was meant. */
const LOOSE_OPTION = /^(?:\p{Dash}{1,2}[A-Za-z]|[?&]\w+=|(?:\w+Selector|limit)=\S*$|, ?\w)/u;
/** A shell's prompt before the flags of a continued line. As a redirection, it would drop them. */
const SECOND_PROMPT = /^[ \t]*>[ \t]+-/m;
/** Enough characters to recognize a line. */
const START_LENGTH = 200;

const CHANGES_TARGET =
  'This line changes the cluster or namespace, so a run stops here. Remove it, and connect to the cluster that the queries below are for.';

const switchedAbove = (line: number): string =>
  `Line ${line + 1} changes the cluster or namespace, so a run stops before this query. Remove the switch, and connect to the cluster that this query is for.`;

const IN_QUOTED_TEXT =
  'This command is in a quoted text of ssh or echo, so it does not run. To run it on your connection, move it out of the quotes.';

interface LinePlace {
  readonly line: Span;
  /** Where a command that begins on the line must end. */
  readonly limit: number;
  readonly blockEnd: number;
  /** The list is only a part of the line, as in `NAME=$(kubectl get …)`. */
  readonly isInScript: boolean;
}

/** Reads the commands of a file, block after block. */
class CommandReader {
  skippedFrom: number | undefined;
  private count = 0;
  /** The end of the last command. A here-document may reach into later blocks. */
  private readTo = 0;
  /** The end of the last quoted text that spans several lines. */
  private quotedTo = 0;
  /** The block's `curl` or log was no request, so it takes no lines but its own. */
  private isScript = false;
  /** Set once a query's lines have changed the cluster or namespace. */
  private stopReason: string | undefined;
  private readonly hereDocuments: HereDocuments;

  constructor(
    private readonly text: string,
    private readonly options: QueryFileOptions,
  ) {
    this.hereDocuments = new HereDocuments(text);
  }

  commandsIn({ request: first, span, line: firstLine }: Block): PlacedCommand[] {
    const { text } = this;
    const commands: PlacedCommand[] = [];
    if (first === undefined || this.skippedFrom !== undefined) return commands;

    this.isScript = false;
    let comments: number | undefined;
    let number = firstLine - 1;
    for (const line of linesBetween(text, first, span.end)) {
      number++;
      const start = skipBlanks(text, line.start, line.end);
      if (start < this.readTo || start === line.end) continue;

      if (text.charAt(start) === '#') {
        comments ??= line.start;
        continue;
      }

      const trimmed = { start, end: trimEnd(text, start, line.end) };
      const command = this.read(trimmed, span.end, start === first);
      if (command === undefined) continue;

      if (this.count === MAX_BLOCKS) {
        this.skippedFrom = start;
        break;
      }

      this.count++;
      this.readTo = command.end;
      const { switchLine, ...read } = command;
      const { stopReason } = this;
      const top = comments ?? line.start;
      commands.push({ ...read, start, line: number, top, ...(stopReason && { stopReason }) });
      if (switchLine !== undefined) this.stopReason ??= switchedAbove(number + switchLine);

      // Like a comment, another line does not part a name from its query.
      if (!command.isOtherLine) comments = undefined;
    }

    return commands;
  }

  /** Reads the command that begins on a line. Undefined for a line such as `fi` or a Markdown fence. */
  private read(line: Span, blockEnd: number, isFirst: boolean): Command | undefined {
    const { text } = this;
    const { start } = line;
    const limit = Math.min(blockEnd, start + MAX_REQUEST_LENGTH);
    const begin = text.slice(start, Math.min(line.end, start + START_LENGTH));
    const part = this.findList(start, limit, isFirst);
    const read = part
      ? parseListInScript(text, part)
      : this.readRequest(begin, start, limit, isFirst);
    if (read === undefined && isFraming(begin)) return undefined;
    if (read && limit < blockEnd && read.end >= limit) return { ...tooLong(start), end: blockEnd };

    // A log below a script's line is not its output, and must not hide the queries that follow.
    const mayHaveOutput = part === undefined || isRequestLine(text, start, limit);
    const command = read
      ? {
          ...withLinesBelow(text, read, line, blockEnd, { mayHaveOutput }),
          ...(part && { listEnd: part.list.end }),
        }
      : noRequest(text, start, limit);
    const isQuoted = start < this.quotedTo;
    if (!read && !isQuoted) this.quotedTo = findQuotedTextEnd(text, start, limit) ?? 0;
    if (read && isQuoted && !hasErrors(read)) {
      const error = diagnostic('query', IN_QUOTED_TEXT, line);
      return { ...unparsed(command.anchor, error), end: Math.min(read.end, this.quotedTo) };
    }

    // A line of shell may go on with a command that matters to the queries below. An address or a
    // log is no shell, and a `curl` has taken the lines below it.
    if (read?.request.form === 'get' && !hasErrors(read)) {
      const shell = startsCommand(begin)
        ? text.slice(start, splitShell(text, start, limit).end)
        : '';
      if (!changesTarget(shell)) {
        return {
          ...command,
          switchLine: findSwitchLine(text, start, Math.min(command.end, limit)),
        };
      }
    }

    return this.withRestOfShell(command, read, { line, limit, blockEnd, isInScript: !!part });
  }

  /** Adds what the shell around a command does: it may change the cluster, or begin a here-document. */
  private withRestOfShell(
    command: Command,
    read: ParsedRequestAndEnd | undefined,
    place: LinePlace,
  ): Command {
    const { text } = this;
    const { line, limit, blockEnd, isInScript } = place;
    const { start } = line;
    const ownEnd = read?.end ?? command.end;
    const scriptEnd = this.hereDocuments.endOf({ start, end: ownEnd }, blockEnd);
    const end = Math.max(scriptEnd, command.end);
    if (changesTarget(text.slice(start, Math.min(scriptEnd, limit)))) {
      // A list still runs if only the command after its pipe changes the cluster or namespace.
      const isValid = read !== undefined && !isInScript && !hasErrors(read);
      if (isValid) return { ...command, end, switchLine: 0 };

      const error = diagnostic('query', CHANGES_TARGET, line);
      return { ...unparsed(command.anchor, error), end, changesTarget: true };
    }

    if (scriptEnd === ownEnd) {
      const hasOutput = command.end > ownEnd;
      const switchLine = hasOutput ? findSwitchLine(text, start, Math.min(end, limit)) : undefined;
      return { ...command, switchLine };
    }

    const mark = diagnostic('no-effect', 'The text of the here-document does not run.', line);
    return { ...command, diagnostics: [...(read ? [] : command.diagnostics), mark], end };
  }

  /** Finds the list in a script's line, unless the line only begins a pasted `curl` command or log. */
  private findList(start: number, limit: number, isFirst: boolean): ListInScript | undefined {
    const part = this.options.isOutput ? undefined : findListInScript(this.text, start, limit);
    if (part === undefined || !isFirst) return part;

    // A `curl` often follows `TOKEN=$(kubectl get secret …)`, and is then the request that was meant.
    const copied = parseCopiedRequest(this.text, start, limit);
    if (copied && this.takesBlock(copied, start, limit)) return undefined;

    this.isScript = copied !== undefined && !isRequestLine(this.text, start, limit);
    return part;
  }

  /** Reads a line that is a request as a whole. `begin` is its first characters. */
  private readRequest(
    begin: string,
    start: number,
    limit: number,
    isFirst: boolean,
  ): ParsedRequestAndEnd | undefined {
    const { text } = this;

    // At the start of a block, any line may begin a pasted log.
    const mayBeRequest = isFirst || startsCommand(begin) || startsAddress(begin);
    const plain = mayBeRequest
      ? (parseRequest(text, start, limit) ?? this.readCopied(start, limit))
      : undefined;

    // The prompt comes last: in a pasted session with a log, the logged request is the one to run.
    const prompt = this.options.isOutput ? 0 : promptLength(begin);
    return plain ?? (prompt > 0 ? parseAfterPrompt(text, start + prompt, limit) : undefined);
  }

  /** Reads a `curl` command or a log, with the rest of its block if it takes that. */
  private readCopied(start: number, limit: number): ParsedRequestAndEnd | undefined {
    const { text } = this;
    const { end } = splitShell(text, start, limit);
    if (!this.isScript) {
      const read = parseCopiedRequest(text, start, limit);
      if (read === undefined || this.takesBlock(read, end, limit)) return read;

      this.isScript = true;
    }

    return parseCopiedRequest(text, start, end);
  }

  /** A `curl` command or a log reaches to the end of its block, unless it cannot run and would hide a query. */
  private takesBlock({ request }: ParsedRequestAndEnd, from: number, limit: number): boolean {
    // The names of the other queries are not known yet.
    if (optionText(request.options, 'continue').includes('{{')) return true;

    const context = { options: this.options, names: new QueryNames(), index: 0 };
    const checked = checkRequest(request, context);
    if (checked.request !== undefined) return true;

    // A delete or a refused list can still be explained, so it outranks the lists in a script's lines.
    const withScriptLines = checked.sent === undefined;
    return findQueryLine(this.text, from, limit, { withScriptLines }) === undefined;
  }
}

/** Whether a line is a request as a whole, and does not only contain one. */
const isRequestLine = (text: string, start: number, limit: number): boolean =>
  parseRequest(text, start, limit) !== undefined;

const hasErrors = ({ request }: ParsedRequestAndEnd): boolean => request.diagnostics.some(isError);

/** Finds the line of a pasted `curl` command or log that changes the cluster or namespace. Counts from 0. */
function findSwitchLine(text: string, start: number, end: number): number | undefined {
  const index = [...linesBetween(text, start, end)].findIndex((span) => {
    const line = text.slice(span.start, span.end).trim();
    const isShell = !LOG_LINE.test(line) && !startsAddress(line);
    return isShell && changesTarget(line);
  });
  return index < 0 ? undefined : index;
}

/** Reads a line that is no request. It counts as a query if it was meant to list something. */
function noRequest(text: string, start: number, limit: number): Command {
  const { end } = splitShell(text, start, limit);
  const unknown = unknownStart(text, start, lineAt(text, start, limit).end);
  const isOtherLine = !mentionsList(text.slice(start, end));
  return { ...unknown, end: lineAt(text, end, text.length).end, isOtherLine };
}

/** Adds what the lines below a request mean for it: they may be its output, or a part that came loose. */
function withLinesBelow(
  text: string,
  { request, end }: ParsedRequestAndEnd,
  firstLine: Span,
  blockEnd: number,
  { mayHaveOutput }: { mayHaveOutput: boolean },
): Command {
  const { anchor } = request;
  const below = nextText(text, end, blockEnd);
  const begin = below ? text.slice(below.start, below.end) : '';

  // A pasted `curl` command or log has taken the lines up to `end`.
  const unread = request.form === 'get' ? firstLine.end : end;
  if (below && mayHaveOutput && LOG_LINE.test(begin)) {
    const output = diagnostic('no-effect', 'The output of the command has no effect.', below);
    const diagnostics = [output, ...skippedCommand(text, unread, blockEnd)];
    return { anchor, request, diagnostics, end: blockEnd };
  }

  const diagnostics = skippedCommand(text, unread, end);
  if (below && LOOSE_OPTION.test(begin)) {
    const message =
      'This text is not part of the request: join it to the line above, or remove it.';
    diagnostics.push(diagnostic('query', message, below));
    return { anchor, request, diagnostics, end: below.end };
  }

  return { anchor, request, diagnostics, end };
}

/** The next line, or rest of a line, that is neither blank nor a comment. */
function nextText(text: string, from: number, end: number): Span | undefined {
  for (const line of linesBetween(text, from, end)) {
    const start = skipBlanks(text, line.start, line.end);
    if (start < line.end && text.charAt(start) !== '#') {
      return { start, end: trimEnd(text, start, line.end) };
    }
  }

  return undefined;
}

/** Reports the first query that counts as part of a pasted text, and so does not run. */
function skippedCommand(text: string, from: number, end: number): Diagnostic[] {
  const line = findQueryLine(text, from, end, { withScriptLines: true });
  const message =
    'A command after a curl command or a log is not run. In a query file, put ### before it.';
  return line ? [diagnostic('no-effect', message, line)] : [];
}

/** Finds the first line that begins a query. With `withScriptLines`, `NAME=$(kubectl get …)` counts too. */
function findQueryLine(
  text: string,
  from: number,
  end: number,
  { withScriptLines }: { withScriptLines: boolean },
): Span | undefined {
  for (const line of linesBetween(text, from, end)) {
    const start = skipBlanks(text, line.start, line.end);
    const begin = text.slice(start, Math.min(line.end, start + START_LENGTH));
    const mayBeGet = BEFORE_KUBECTL.test(begin) && /\sget\b|\\$/.test(begin);
    const isQuery = mayBeGet || promptLength(begin) > 0 || /^(?:list |GET \/)/.test(begin);
    if (isQuery || (withScriptLines && findListInScript(text, start, end))) {
      return { start, end: trimEnd(text, start, line.end) };
    }
  }

  return undefined;
}

function tooLong(start: number): Unparsed {
  const message = `This request is too long to check: more than ${MAX_REQUEST_LENGTH / 1024} KiB.`;
  const anchor = { start, end: start + 1 };
  return unparsed(anchor, diagnostic('not-checked', message, anchor));
}

/** Parses the list in a script's line. The rest of the line is marked only if it has another list. */
function parseListInScript(text: string, { list, end }: ListInScript): ParsedRequestAndEnd {
  const { request } = parseKubectlGet(text, list.start, list.end);
  if (!mentionsList(text.slice(list.end, end))) return { request, end };

  const message = 'Only the first list is run: make each a query of its own.';
  const mark = diagnostic('no-effect', message, { start: list.end, end });
  return { request: { ...request, diagnostics: [...request.diagnostics, mark] }, end };
}

/** Parses the command after a `$ `. One that was copied from a terminal may have further prompts. */
function parseAfterPrompt(
  text: string,
  start: number,
  limit: number,
): ParsedRequestAndEnd | undefined {
  const read = parseRequest(text, start, limit);
  const found = read && SECOND_PROMPT.exec(text.slice(start, read.end));
  if (!found) return read;

  const prompt = unknownStart(text, text.indexOf('>', start + found.index), read.end);
  const diagnostics = [...prompt.diagnostics, ...read.request.diagnostics];
  return { ...read, request: { ...read.request, diagnostics } };
}

/** Parses the kubectl command behind `before`, which may set variables. `KUBECONFIG=` counts as `--kubeconfig` does. */
function parseAfterVariables(
  text: string,
  start: number,
  before: string,
  limit: number,
): ParsedRequestAndEnd {
  const read = parseKubectlGet(text, start + before.length, limit);
  const at = before.search(/\bKUBECONFIG=/);
  if (at < 0) return read;

  const name = { start: start + at, end: start + at + 'KUBECONFIG'.length };
  const mark = diagnostic('no-effect', 'KUBECONFIG has no effect in a query.', name);
  const diagnostics = [withReason('callerOnly', mark), ...read.request.diagnostics];
  return { ...read, request: { ...read.request, diagnostics } };
}

/** Parses a request that is written in one of our forms. Undefined for any other text. */
function parseRequest(text: string, start: number, end: number): ParsedRequestAndEnd | undefined {
  const lineEnd = lineAt(text, start, end).end;
  const line = text.slice(start, Math.min(lineEnd, start + START_LENGTH));
  const [word = ''] = line.split(/[ \t\\]/, 1);
  if (word === 'list') return parseListCommand(text, start, end);

  if (/^DELETE[ \t]+(?:\/|https?:)/.test(line)) {
    const read = parseGetRequest(text, start + word.length, end);
    const { anchor, diagnostics } = unknownStart(text, start, lineEnd);
    const request = { ...read.request, anchor };
    return { ...read, request: asDelete(request, diagnostics) };
  }

  const before = BEFORE_KUBECTL.exec(line)?.[0];
  if (before !== undefined) return parseAfterVariables(text, start, before, end);

  // Python's urllib3 logs the server's address, then the request in quotes.
  return startsGetRequest(line) && !/^https?:\S+ "[A-Z]+ /.test(line)
    ? parseGetRequest(text, start, end)
    : undefined;
}
