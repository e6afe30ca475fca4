/** What follows a page of a run. Only what the run has read counts, so nothing here is estimated. */
import {
  expiryTexts,
  FOLLOWS,
  lifetimeText,
  mayOutlastRevision,
  paceText,
  readsEarlierState,
} from '#common/text/laterPages';
import { isKeyPrefix } from '#common/text/keyPrefix';
import { counted } from '#common/text/numbers';
import { listCost } from '#protocol/costs/listCost';
import type { ListTotal } from '#protocol/model';
import type { Run } from './run';
import { listReads } from './runPages';

/** The count of objects after `run.tokens[index]`, and then any paragraphs on its expiry. */
export function afterPageTexts(run: Run, index: number): string[] {
  const { complete: total, query, tokens, snapshots, pagesRead = 1 } = run;
  const rows = tokens[index]?.rows;

  // The pages of a later revision do not show what followed this token.
  if (!total || rows === undefined || snapshots.some(({ at }) => at >= rows)) return [];

  // `total` lacks the rows that a failed page delivered, but the tokens count them.
  const readSince = (total.continue === '' ? run.rowCount : (tokens.at(-1)?.rows ?? rows)) - rows;
  const unread = countUnread(run, total);

  // The first revision of a list that continued at the latest one has expired already.
  const isLive = run.source?.kind !== 'snapshot' && snapshots.length === 0;

  // A prefix may be on an etcd that no API server compacts.
  const mayExpire = isLive && !isKeyPrefix(query.resource);
  const isEarlier = readsEarlierState(query, query.continueToken !== '');
  if (unread === null) {
    const keys = keysLeft(run, total);
    const count =
      keys === null
        ? 'How many more objects match'
        : `At most ${counted(readSince + keys, ...FOLLOWS)}. The exact number`;
    const lifetime = mayExpire ? [lifetimeText(isEarlier)] : [];
    return [`${count} is unknown until the last page is read.`, ...lifetime];
  }

  const likely = pagesRead + Math.ceil(unread / Number(query.limit));
  const pages = { likely, text: counted(likely, 'page'), isMinimum: false };
  const since = query.continueToken === '' ? '' : " from the query's token on";
  const pageMs = listCost(total).durationMs / pagesRead;
  const rest = `${counted(readSince + unread, ...FOLLOWS)}. The list has ${pages.text}${since}.`;
  if (!mayExpire) return [rest];

  const expiry = expiryTexts(pages, pageMs, isEarlier);

  // Only the first paragraph is shown unfolded, so a warning about this run's pace joins it.
  if (mayOutlastRevision(pages, pageMs)) {
    return [`${rest} ${paceText(pageMs, pages)}`, ...expiry.slice(0, 1)];
  }

  return [rest, ...expiry];
}

/** The rows after the run's last page; null if unknown. */
function countUnread({ query }: Run, total: ListTotal): number | null {
  if (total.continue === '') return 0;

  // The count includes the objects that will be skipped.
  return query.skipUnreadable ? null : total.remainingItemCount;
}

/** The keys after the run's last page; null if its requests do not show them. */
function keysLeft(run: Run, total: ListTotal): number | null {
  const keys = listReads(run)[0]?.counted;
  const isOneRange = total.servedBy === undefined && run.snapshots.length === 0;
  return keys !== undefined && isOneRange ? keys - total.examined : total.remainingItemCount;
}
