/** Explains what people type when they ask: a status, or a part of an error. */
import { lowerFirst } from '#common/text/sentences';
import { reasonById, reasonOfQuote } from '#diagnosis/reasons/findReason';
import { readEntries } from './cleanPaste';
import {
  describeError,
  describeStatus,
  explainPaste,
  paragraphsOf,
  type ExplainedError,
  type ExplainedPaste,
} from './explainErrors';
import { findStatus, SEARCH } from './findStatus';

/** A longer text was pasted, and has the whole error if it has one. */
const MAX_TYPED_LENGTH = 400;
/** A program wrote a line with a time in seconds or with JSON, so nobody shortened its error. */
const LOG_LINE = /\d\d:\d\d:\d\d|\{\s*"/;
/** The first line of `curl -i`, which headers follow. */
const STATUS_LINE = /^\s*(HTTP\/[\d.]+ \d{3})\b[^\n]*\n[\w-]+: /;
/** gRPC's error in Go, Node.js and Python. It does not name the server. */
const OVER_GRPC_LIMIT = /received message larger than max/i;

/**
 * Like `explainPaste`, for a text that the user asks us to explain. That is reason enough to accept
 * less than a whole error, which a hover over prose must not do.
 */
export function explainTyped(text: string, paste = explainPaste(text)): ExplainedPaste {
  if (paragraphsOf(paste).length > 0) return paste;

  const overLimit = describeGrpcLimit(text);
  if (overLimit !== undefined) return { ...paste, errors: [overLimit] };

  const typed = STATUS_LINE.exec(text)?.[1] ?? text;
  if (typed.length > MAX_TYPED_LENGTH || LOG_LINE.test(typed)) return paste;

  const line = [...readEntries(typed)].map((entry) => entry.text.replace(SEARCH, '')).join(' ');
  const found = reasonOfQuote(line);
  if (found !== undefined) return { ...paste, errors: [describeError(found, [line])] };

  const status = findStatus(line);
  return status === undefined ? paste : { ...paste, ...describeStatus(status) };
}

/** Explains a reply that exceeds a gRPC client's limit, in a text that shows no sign of etcd. */
function describeGrpcLimit(text: string): ExplainedError | undefined {
  const reason = reasonById('reply-too-large');
  const isStated = readEntries(text).some((entry) =>
    OVER_GRPC_LIMIT.test(entry.text.replace(SEARCH, '')),
  );
  if (reason === undefined || !isStated) return undefined;

  const error = describeError({ reason, name: '' }, []);
  return { ...error, summary: `If this was a read of etcd, ${lowerFirst(error.summary)}` };
}
