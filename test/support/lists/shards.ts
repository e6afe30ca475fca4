/** Shard selectors for tests. */

/** The end of the last shard. */
export const END = '1'.padEnd(17, '0');

/** A bound is given by its first hex digits. */
export const range = (start: string, end: string, field = 'uid'): string =>
  `shardRange(object.metadata.${field}, '0x${start.padEnd(16, '0')}', '0x${end.padEnd(16, '0')}')`;

const HALF = range('0', '8');
const startingAt = (bound: string): string => HALF.replace(/'0x0+'/, bound);
const ofField = (path: string): string => HALF.replace('object.metadata.uid', path);
const ZERO = '0'.repeat(16);

/** Unusual spellings of a valid shard. */
export const SPELLINGS = [
  ` ( (${HALF}) ||\n(${range('7', 'c')} || ${range('f', END)}) ) // rest`,
  HALF.replaceAll("'", '"'),
  ofField('(object . metadata).uid'),
  `any.${HALF}`,
  ...[`r'0x${ZERO}'`, `'''0x${ZERO}'''`, `('0x${ZERO}')`].map(startingAt),
  ...['\\x30', '\\060', '\\u0030', '\\U00000030'].map((zero) => startingAt(`'${zero}x${ZERO}'`)),
];

/** One for each of upstream's messages. */
export const INVALID = [
  ' ',
  'x',
  'a.b',
  "'x'",
  'other(1)',
  `${HALF} && ${HALF}`,
  'shardRange()',
  HALF.replace(')', ', 1)'),
  range('8', '8'),
  range('0', '8', 'name'),
  range('0', 'G'),
  `${HALF} || ${range('8', END, 'namespace')}`,
  `${HALF} || ${range('8', END, 'namespace')} || x`,
  ...["'object.metadata.uid'", 'f().uid', 'uid'].map(ofField),
  ...['x', 'f()', '0', '0x0', '1u', '1.5', 'true', "''", "'0x'", "'0x0'", "'0xä'"].map(startingAt),
  ...[`'0x00${ZERO}'`, `'0x0${ZERO}'`].map(startingAt),
];

/** We word these errors ourselves. */
export const BAD_SYNTAX = [
  HALF.slice(0, -1),
  `${HALF} ||`,
  `${HALF} | ${HALF}`,
  `${HALF},${HALF}`,
  HALF.replace(')', ',)'),
  HALF.replace("')", ')'),
  `(${HALF}`,
  'a.',
  `${'('.repeat(300)}${HALF}${')'.repeat(300)}`,
];
