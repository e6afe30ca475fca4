/** The texts of a run in the Recent view. */
import { plainText } from '#common/text/escape';
import { bytesText, counted, thousands } from '#common/text/numbers';
import { timeOfDay } from '#common/text/time';
import { rowsCostText } from '#protocol/costText';
import { notCountedText } from '#protocol/listCost';
import type { HistoryEntry, ListTotal } from '#protocol/model';
import { selectionText } from '#protocol/queryText';
import { isServed } from '#protocol/served';
import { serverCountsText } from '#protocol/servedText';

export function runEnding({ failure }: HistoryEntry): 'done' | 'stopped' | 'failed' {
  if (failure === undefined) return 'done';
  return failure.code === 'cancelled' ? 'stopped' : 'failed';
}

function figuresText(total: ListTotal): string {
  return isServed(total)
    ? `${counted(total.returned, 'row')}, ${bytesText(total.bytes)}`
    : `${thousands(total.fetched)} → ${thousands(total.returned)}`;
}

/** `12,700 → 100 · 18:31`: keys read and rows returned. Through an API server, rows and bytes. */
export function runText(entry: HistoryEntry): string {
  const { at, total } = entry;
  const figures = figuresText(total);
  const result = { done: figures, stopped: `stopped · ${figures}`, failed: 'failed' };
  return `${result[runEnding(entry)]} · ${timeOfDay(at)}`;
}

/** The options in which two runs of one selection may differ. Empty for a default. */
function traitsOf({ query, follow }: HistoryEntry): string[] {
  const { limit, resourceVersion, resourceVersionMatch, continueToken, readMode } = query;
  return [
    Number(limit) > 0 ? `limit ${limit}` : 'no limit',
    follow ? 'all pages' : '',
    readMode === 'auto' ? '' : `as ${readMode}`,
    resourceVersion && `at ${resourceVersion}`,
    resourceVersionMatch,
    continueToken && `token …${continueToken.slice(-8)}`,
    query.serveFrom ? 'watch cache' : '',
    query.skipUnreadable ? 'skips unreadable' : '',
  ].map(plainText);
}

const withSameSelection = (
  { query }: HistoryEntry,
  others: readonly HistoryEntry[],
): HistoryEntry[] => others.filter((other) => selectionText(other.query) === selectionText(query));

/** `limit 5 · pods -l app=web`. Options that tell runs apart come first, since a narrow view cuts the end. */
export function runTitle(entry: HistoryEntry, others: readonly HistoryEntry[]): string {
  const alike = withSameSelection(entry, others).map(traitsOf);
  const own = traitsOf(entry).filter((trait, i) => alike.some((traits) => traits[i] !== trait));
  return [...own, selectionText(entry.query)].filter(Boolean).join(' · ');
}

/** The connection comes first if it tells runs apart. */
export function runDescription(entry: HistoryEntry, others: readonly HistoryEntry[]): string {
  const differs = withSameSelection(entry, others).some(
    ({ connection }) => connection !== entry.connection,
  );
  const parts = [runText(entry), plainText(entry.connection)].filter(Boolean);
  return (differs ? parts.toReversed() : parts).join(' · ');
}

export function runTooltip(entry: HistoryEntry): string {
  const { at, connection, query, total, failure } = entry;
  const cost = `${rowsCostText(total)}.`;
  const result = {
    done: cost,
    stopped: `Stopped after ${cost}`,
    failed: `Failed: ${plainText(failure?.sentence ?? '')}`,
  };
  return [
    selectionText(query),
    `${plainText(connection)} · ${timeOfDay(at)}`,
    entry.sentBy === undefined ? '' : `Sent by ${entry.sentBy}`,
    result[runEnding(entry)],
    isServed(total) ? serverCountsText(total) : notCountedText(total),
  ]
    .filter((line) => line !== '')
    .join('\n');
}
