/** Orders the texts of cells by what they mean. */

export function byText(a: string, b: string): number {
  if (a < b) return -1;
  return a > b ? 1 : 0;
}

/** Compares two strings of digits by value, however long they are. */
export const byDigits = (a: string, b: string): number => a.length - b.length || byText(a, b);

/** Compares character codes, since a sort of 100,000 rows calls it millions of times. */
const isDigit = (code: number): boolean => code >= 0x30 && code <= 0x39;

function countDigits(text: string, start: number): number {
  let end = start;
  while (isDigit(text.charCodeAt(end))) end++;
  return end - start;
}

/** Compares two texts, and the numbers in them by value, so that `node-9` comes before `node-11`. */
export function byTextAndNumbers(a: string, b: string): number {
  if (a === b) return 0;

  let at = 0;
  while (a.charCodeAt(at) === b.charCodeAt(at)) at++;

  // The texts may begin to differ in the middle of a number.
  while (isDigit(a.charCodeAt(at - 1))) at--;
  const one = countDigits(a, at);
  const two = countDigits(b, at);
  const areNumbers = one > 0 && two > 0;
  return areNumbers && one !== two ? one - two : byText(a, b);
}

/** In seconds. */
const units: Readonly<Record<string, number>> = { y: 31_536_000, d: 86_400, h: 3600, m: 60, s: 1 };

/** Columns in which `5m` is five minutes. Elsewhere it is five thousandths, as in a CPU request. */
export const isTimeColumn = (header: string): boolean =>
  /\b(?:AGE|LAST|SEEN|SINCE|TTL)\b|DURATION|TIME|INTERVAL|PERIOD|EXPIR|RETENTION|HEARTBEAT/i.test(
    header,
  );

/** The value of a duration, of a quantity such as `5Gi`, of an IPv4 address, or of the number that starts `1/2`. */
function cellValue(text: string, isTime: boolean): number | undefined {
  const [, ...octets] = /^(\d+)\.(\d+)\.(\d+)\.(\d+)\b/.exec(text) ?? [];
  if (octets.length > 0) return octets.reduce((sum, octet) => sum * 256 + Number(octet), 0);
  if (!isTime && /^-?\d+(?:\.\d+)?m$/.test(text)) return Number.parseFloat(text) / 1000;

  if (/^(?:\d+[ydhms])+$/.test(text)) {
    const parts = [...text.matchAll(/(\d+)([ydhms])/g)];
    return parts.reduce((sum, [, count, unit = '']) => sum + Number(count) * (units[unit] ?? 0), 0);
  }

  const [, number, prefix, binary] =
    /^(-?\d+(?:\.\d+)?)(?:([kKMGTPE])(i)?)?(?![\w.-])/.exec(text) ?? [];
  if (number === undefined) return undefined;

  const power = prefix ? 'KMGTPE'.indexOf(prefix.toUpperCase()) + 1 : 0;
  return Number(number) * (binary ? 1024 : 1000) ** power;
}

/** The 32 digits of the IPv6 address that starts this text. */
function ipv6Digits(text: string): string | undefined {
  const [address] =
    /^(?:(?:[\da-f]+:){7}[\da-f]+|[\da-f:]{0,34}::[\da-f:]{0,34})(?!\w)/.exec(text) ?? [];
  const [head, tail = ''] = (address?.split('::') ?? []).map((half) =>
    half
      .split(':')
      .map((group) => group.padStart(4, '0'))
      .join(''),
  );
  return head && head.padEnd(32 - tail.length, '0') + tail;
}

/** Compares two cells for sorting: IPv6 addresses last, and numbers by value before other texts. */
export function byCell(a: string, b: string, isTime = false): number {
  const [address = '', otherAddress = ''] = [ipv6Digits(a), ipv6Digits(b)];
  if (address !== otherAddress) return byText(address, otherAddress);

  const [one = Infinity, two = Infinity] = [cellValue(a, isTime), cellValue(b, isTime)];
  return one === two ? byTextAndNumbers(a, b) : one - two;
}
