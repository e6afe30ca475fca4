/** The next key after an object's own, as `escapeText` shows it. */
const END_OF_KEY = String.raw`\x00`;

/** Where the escaped start key of a continue token makes a page start. */
export function tokenPosition(start: string): { where: 'after' | 'at'; key: string } {
  const isAfter = start.endsWith(END_OF_KEY);
  const key = start.slice(start.startsWith('/') ? 1 : 0, isAfter ? -END_OF_KEY.length : undefined);
  return { where: isAfter ? 'after' : 'at', key };
}

/** Whether a token's start key shows that a watch cache made it. One without a slash may be from anywhere. */
export const isFromWatchCache = (start: string): boolean => start.startsWith('/');
