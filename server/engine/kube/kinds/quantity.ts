/**
 * Quantities such as `1500m` or `2Gi` as upstream prints what it has parsed.
 *
 * Upstream: `apimachinery/pkg/api/resource` (`ParseQuantity`, `CanonicalizeBytes`), whose texts
 * these are.
 */
import { DecodeError } from '../decode/errors';

type Format = 'decimal' | 'exponent' | 'binary';

interface Parts {
  readonly isNegative: boolean;
  /** The number with its sign, as written. */
  readonly value: string;
  /** Digits before the point, without leading zeros. */
  readonly whole: string;
  /** Digits after the point. */
  readonly fraction: string;
  readonly suffix: string;
}

interface Unit {
  readonly format: Format;
  /** A power of ten, or of two for binary units. */
  readonly exponent: number;
}

/** `unscaled` times ten to the power of `exponent`. */
interface Amount {
  readonly unscaled: bigint;
  readonly exponent: number;
}

const WRONG_FORMAT =
  "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'";
const WRONG_NUMBER = 'unable to parse numeric part of quantity';
const WRONG_SUFFIX = "unable to parse quantity's suffix";

const DECIMAL: ReadonlyMap<string, number> = new Map([
  ['n', -9],
  ['u', -6],
  ['m', -3],
  ['', 0],
  ['k', 3],
  ['M', 6],
  ['G', 9],
  ['T', 12],
  ['P', 15],
  ['E', 18],
]);
const BINARY: readonly string[] = ['', 'Ki', 'Mi', 'Gi', 'Ti', 'Pi', 'Ei'];

const MAX_INT64 = (1n << 63n) - 1n;
/** Digits that always fit an int64. */
const INT64_DIGITS = 18;
const NANO = -9;
const MAX_INT32 = 2 ** 31 - 1;
/** Upstream rounds a number up to this many digits. */
const SIGNIFICANT_DIGITS = { decimal: 29, exponent: 29, binary: 70 };
/** Beyond this power of ten, those digits round to one nano, or exceed the largest binary amount. */
const FAR_SCALE = 100;

/** Most quantities are like these, which are canonical already. */
const USUAL = /^(?:0|[1-9]\d{0,2}(?:[mkMG]|[KMG]i)?)$/;

/** Writes a quantity in canonical form: `1000m` becomes `1`. Throws `DecodeError` when upstream refuses the text. */
export function printQuantity(text: string): string {
  if (text === '') throw new DecodeError(WRONG_FORMAT);
  if (USUAL.test(text)) return text;

  const parts = split(text);
  const unit = unitOf(parts);
  return printSmall(text, parts, unit) ?? printLarge(parts, unit);
}

function split(text: string): Parts {
  const found = /^([+-]?0*(\d*)(?:\.(\d*))?)([eEinumkKMGTP]*[-+]?\d*)$/.exec(text);
  if (found === null) throw new DecodeError(WRONG_FORMAT);

  const [, value = '', whole = '', fraction = '', suffix = ''] = found;
  const isNegative = text.startsWith('-');
  return { isNegative, value, whole: whole === '' ? '0' : whole, fraction, suffix };
}

function unitOf({ whole, fraction, suffix }: Parts): Unit {
  const decimal = DECIMAL.get(suffix);
  if (decimal !== undefined) return { format: 'decimal', exponent: decimal };

  const binary = BINARY.indexOf(suffix);
  if (binary > 0) return { format: 'binary', exponent: binary * 10 };

  const [, sign, digits] = /^[eE](?:\+|(-))?0*(\d{1,19})$/.exec(suffix) ?? [];
  if (digits === undefined) throw new DecodeError(WRONG_SUFFIX);

  const exponent = BigInt((sign ?? '') + digits);
  if (BigInt.asIntN(64, exponent) !== exponent) throw new DecodeError(WRONG_SUFFIX);

  // Before 1.38 the exponent wrapped around. That still decides which texts are refused.
  const wrapped = Number(BigInt.asIntN(32, exponent));
  if (!/[1-9]/.test(whole + fraction)) return { format: 'exponent', exponent: wrapped };

  const isInt64 = (all: string): boolean => all.length <= 19 && BigInt(all) <= MAX_INT64;
  if (wrapped < -MAX_INT32 && (fraction === '' || !isInt64(whole + fraction))) {
    throw new DecodeError(WRONG_SUFFIX);
  }

  return { format: 'exponent', exponent: Number(exponent) };
}

/** Prints a quantity by upstream's int64 fast path, if it fits. Canonical text is returned unchanged. */
function printSmall(text: string, parts: Parts, unit: Unit): string | undefined {
  const { whole, fraction, isNegative } = parts;
  const power = unit.format === 'binary' ? 0 : unit.exponent;
  const scale = Math.min(power - fraction.length, MAX_INT32);
  if (!isSmall(parts, unit) || scale < NANO) return undefined;

  const shifted = whole + fraction;
  const value = BigInt(shifted);
  const unscaled = unit.format === 'binary' ? value << BigInt(unit.exponent) : value;
  if (unscaled > MAX_INT64) return undefined;

  // This is upstream's quick test. It keeps the text as written, even with a sign such as `+`.
  const isCanonical =
    unit.format === 'binary'
      ? (value & 7n) !== 0n
      : scale % 3 === 0 && !shifted.endsWith('000') && !shifted.startsWith('0');
  if (isCanonical) return text;
  return canonical({ unscaled: isNegative ? -unscaled : unscaled, exponent: scale }, unit.format);
}

/** Whether a quantity has few enough digits for the int64 fast path, by upstream's estimate. */
function isSmall({ whole, fraction }: Parts, { format, exponent }: Unit): boolean {
  if (format !== 'binary') return whole.length + fraction.length <= INT64_DIGITS;

  // Ten bits make about three decimal digits.
  return fraction === '' && whole.length + Math.trunc((exponent * 3) / 10) <= 14;
}

function printLarge({ value, whole, fraction, isNegative }: Parts, unit: Unit): string {
  if (!/\d/.test(value)) throw new DecodeError(WRONG_NUMBER);

  const digits = (whole + fraction).replace(/^0+/, '');
  const kept = digits.slice(0, SIGNIFICANT_DIGITS[unit.format]);
  const dropped = digits.slice(kept.length);
  const rounded = BigInt(kept) + (/[1-9]/.test(dropped) ? 1n : 0n);
  const isBinary = unit.format === 'binary';
  const unscaled = isBinary ? rounded << BigInt(unit.exponent) : rounded;
  const scale = (isBinary ? 0 : unit.exponent) - fraction.length + dropped.length;
  const exponent = Math.min(Math.max(scale, -FAR_SCALE), isBinary ? FAR_SCALE : MAX_INT32);
  let amount = { unscaled, exponent };
  if (isBinary || exponent < NANO) amount = roundUp(amount, NANO);
  let { format } = unit;
  if (isBinary) {
    const one = 10n ** BigInt(-NANO);
    if (amount.unscaled > MAX_INT64 * one) amount = { unscaled: MAX_INT64, exponent: 0 };
    else if (amount.unscaled > 0n && amount.unscaled < one) format = 'decimal';
  }

  const signed = isNegative ? -amount.unscaled : amount.unscaled;
  return canonical({ ...amount, unscaled: signed }, format);
}

/** The amount in units of ten to the power of `exponent`, rounded away from zero. */
function roundUp(amount: Amount, exponent: number): Amount {
  const shift = amount.exponent - exponent;
  if (shift >= 0) return { unscaled: amount.unscaled * 10n ** BigInt(shift), exponent };

  const divisor = 10n ** BigInt(-shift);
  const quotient = amount.unscaled / divisor;
  if (quotient * divisor === amount.unscaled) return { unscaled: quotient, exponent };
  return { unscaled: quotient + (amount.unscaled < 0n ? -1n : 1n), exponent };
}

function canonical(amount: Amount, format: Format): string {
  if (amount.unscaled === 0n) return '0';

  if (format === 'binary') {
    const whole = roundUp(amount, 0);
    const isExact = isSame(whole, amount);

    // Upstream prints a fraction, or an amount below 1024, with a decimal suffix instead.
    if (isExact && (whole.unscaled <= -1024n || whole.unscaled >= 1024n)) {
      const [factor, times] = withoutFactor(whole.unscaled, 1024n);
      return String(factor) + (BINARY[times] ?? '');
    }
  }

  return canonicalDecimal(amount, format);
}

function isSame(whole: Amount, amount: Amount): boolean {
  return roundUp(whole, Math.min(amount.exponent, 0)).unscaled === amount.unscaled;
}

/** Prints an amount with a power of ten that is a multiple of three. A power without a suffix becomes an exponent. */
function canonicalDecimal(amount: Amount, format: Format): string {
  const [factor, times] = withoutFactor(amount.unscaled, 10n);
  let digits = factor;
  let exponent = amount.exponent + times;
  for (; exponent % 3 !== 0 || exponent > MAX_INT32; exponent--) digits *= 10n;
  const suffix = [...DECIMAL].find(([, power]) => power === exponent)?.[0];
  const isExponent = suffix === undefined || (format === 'exponent' && exponent !== 0);
  return String(digits) + (isExponent ? `e${String(exponent)}` : suffix);
}

function withoutFactor(value: bigint, factor: bigint): [rest: bigint, times: number] {
  let rest = value;
  let times = 0;
  for (; rest % factor === 0n; times++) rest /= factor;
  return [rest, times];
}
