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
