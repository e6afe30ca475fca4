/** The texts of a run in the Recent view. */
import { counted, thousands, timeOfDay } from '../../server/protocol/format';
import { listCost, notCountedText } from '../../server/protocol/listCost';
import type { HistoryEntry } from '../../server/protocol/model';
import { plainText } from '../../server/protocol/plainText';
import { selectionText } from '../../server/protocol/queryText';

export function runEnding({ failure }: HistoryEntry): 'done' | 'stopped' | 'failed' {
  if (failure === undefined) return 'done';
  return failure.code === 'cancelled' ? 'stopped' : 'failed';
}

/** `12,700 → 100 · 18:31`: keys read and rows returned. */
export function runText(entry: HistoryEntry): string {
  const { at, total } = entry;
  const figures = `${thousands(total.fetched)} → ${thousands(total.returned)}`;
  const result = { done: figures, stopped: `stopped · ${figures}`, failed: 'failed' };
  return `${result[runEnding(entry)]} · ${timeOfDay(at)}`;
}

export function runTooltip(entry: HistoryEntry): string {
  const { at, connection, query, total, failure } = entry;
  const requests = counted(listCost(total).requests, 'request');
  const cost = `${counted(total.returned, 'row')} from ${counted(total.fetched, 'key')} in ${requests}.`;
  const result = {
    done: cost,
    stopped: `Stopped after ${cost}`,
    failed: `Failed: ${plainText(failure?.sentence ?? '')}`,
  };
  return [
    selectionText(query),
    `${plainText(connection)} · ${timeOfDay(at)}`,
    result[runEnding(entry)],
    notCountedText(total),
  ]
    .filter((line) => line !== '')
    .join('\n');
}
