/** Selects objects by a hash of their UID or namespace (rule F3). Upstream: `pkg/sharding`. */
import { utf8 } from '#common/cluster/bytes';
import { goQuote } from '#common/go/goText';
import { parseExpression, type Expression } from './shardSyntax';
import { SelectorError, type Span } from './types';

/** Protobuf can hold bytes that are not UTF-8, and upstream hashes them as they are. */
export type ObjectIdentity = Readonly<Record<'uid' | 'namespace', string | Uint8Array>>;

/** `start` is included, `end` is not. */
interface ShardRange {
  readonly field: keyof ObjectIdentity;
  readonly start: bigint;
  readonly end: bigint;
  readonly span: Span;
}

const FNV_OFFSET = 0xcbf29ce484222325n;
const FNV_PRIME = 0x100000001b3n;

/** 64-bit FNV-1a. */
const hashOf = (value: string | Uint8Array): bigint =>
  (typeof value === 'string' ? utf8(value) : value).reduce(
    (hash, byte) => BigInt.asUintN(64, (hash ^ BigInt(byte)) * FNV_PRIME),
    FNV_OFFSET,
  );

const pathOf = (field: string): string => `object.metadata.${field}`;
const boundText = (bound: bigint): string => `0x${bound.toString(16).padStart(16, '0')}`;

export class ShardSelector {
  constructor(
    readonly field: keyof ObjectIdentity,
    readonly ranges: readonly ShardRange[],
  ) {}

  matches(object: ObjectIdentity): boolean {
    const hash = hashOf(object[this.field]);
    return this.ranges.some(({ start, end }) => start <= hash && hash < end);
  }

  /** As in a list's `shardInfo`. */
  toString(): string {
    const path = pathOf(this.field);
    return this.ranges
      .map(({ start, end }) => `shardRange(${path}, '${boundText(start)}', '${boundText(end)}')`)
      .join(' || ');
  }
}

/** Throws `SelectorError`, with upstream's message unless the CEL syntax is wrong. */
export function parseShardSelector(text: string): ShardSelector {
  const start = text.search(/\S/);
  const ranges = start < 0 ? [] : rangesIn(parseExpression(text.trimEnd(), start));
  const [first] = ranges;
  if (first === undefined) {
    const message = 'empty shard selector is not allowed; omit the parameter for unfiltered lists';
    throw new SelectorError(message, { start: 0, end: text.length });
  }

  const other = ranges.find(({ field }) => field !== first.field);
  if (other === undefined) return new ShardSelector(first.field, ranges);

  const both = `"${pathOf(first.field)}" and "${pathOf(other.field)}"`;
  throw new SelectorError(`all shard ranges must use the same field, got ${both}`, other.span);
}

/** Upstream's errors name a kind of expression by its number. */
const KIND_NUMBERS = { call: 1, name: 3, literal: 5, member: 7 } as const;

function refuse({ span }: Expression, message: string): never {
  throw new SelectorError(message, span);
}

function rangesIn(term: Expression): ShardRange[] {
  if (term.kind !== 'call') {
    const kind = KIND_NUMBERS[term.kind];
    refuse(term, `unexpected expression kind ${kind}; expected shardRange() call or || operator`);
  }

  const { name, args, span } = term;
  if (name === '_||_') return args.flatMap(rangesIn);

  if (name !== 'shardRange') {
    refuse(term, `unsupported function "${name}"; only shardRange() and || are allowed`);
  }

  const [path, from, to] = args;
  if (!path || !from || !to || args.length > 3) {
    refuse(term, `shardRange() requires exactly 3 arguments, got ${args.length}`);
  }

  const field = parseField(path);
  const [start, end] = [parseBound(from, 'hexStart'), parseBound(to, 'hexEnd')];
  if (start >= end) {
    refuse(term, `shard range start ${boundText(start)} must be less than end ${boundText(end)}`);
  }

  return [{ field, start, end, span }];
}

function parseField(argument: Expression): keyof ObjectIdentity {
  let members = '';
  let root = argument;
  for (; root.kind === 'member'; root = root.of) members = `.${root.name}${members}`;
  if (root.kind !== 'name') {
    const problem = `expected field path (e.g. object.metadata.uid), got expression kind ${KIND_NUMBERS[root.kind]}`;
    refuse(argument, `shardRange() first argument: ${problem}`);
  }

  const path = root.name + members;
  const fields = ['uid', 'namespace'] as const;
  const supported = fields.map(pathOf).join(', ');
  return (
    fields.find((field) => pathOf(field) === path) ??
    refuse(argument, `unsupported field path "${path}"; supported: ${supported}`)
  );
}

function parseBound(bound: Expression, name: string): bigint {
  if (bound.kind !== 'literal') {
    const kind = KIND_NUMBERS[bound.kind];
    refuse(bound, `${name} must be a string literal (e.g. '0xff'), got expression kind ${kind}`);
  }

  if (bound.goType !== 'string') {
    refuse(bound, `${name} must be a string literal, got ${bound.goType}`);
  }

  const problem = boundProblem(bound.text);
  return problem === undefined ? BigInt(bound.text) : refuse(bound, name + problem);
}

/** Says what is wrong with a bound of a shard range. Continues a sentence that starts with the bound's name. */
function boundProblem(text: string): string | undefined {
  const [quoted, digits] = [goQuote(text), text.slice(2)];
  const { length } = utf8(digits);
  const [wrong] = /[^0-9a-f]/u.exec(digits) ?? [];
  if (!text.startsWith('0x')) return ` must have '0x' prefix, got ${quoted}`;
  if (length === 0) return ": hex value is required after '0x'";
  if (length > 17) return `: hex value too long (${length} chars, max 17): ${goQuote(digits)}`;
  if (wrong !== undefined) return `: invalid hex character ${goQuote(wrong)} in ${quoted}`;
  if (length === 16 || text === '0x10000000000000000') return undefined;

  if (length === 17) {
    return `: 17-digit hex value must be '0x10000000000000000' (2^64), got ${quoted}`;
  }

  return ` must be a 0x-prefixed 16-digit hex value, got ${quoted} (did you mean "0x${digits.padStart(16, '0')}"?)`;
}
