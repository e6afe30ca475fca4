/** The last runs as a menu; choosing one shows its receipt and fills the query bar. */
import { joined } from '#common/text/sentences';
import { timeOfDay } from '#common/text/time';
import { rowsCostText } from '#protocol/wording/costText';
import type { HistoryEntry } from '#protocol/model';
import type { Controller } from '../../controller';
import { listOfEntry } from '#protocol/queries/panelList';
import { listText } from '#protocol/wording/queryText';
import type { MenuEntry } from '../controls/menuList';

const most = 50;

/** The time of day, with the date when that is not today's. */
export function whenOf(at: number, now: number): string {
  const date = new Date(at);
  if (date.toDateString() === new Date(now).toDateString()) return timeOfDay(at);
  return `${date.toLocaleDateString([], { month: 'short', day: 'numeric' })}, ${timeOfDay(at)}`;
}

export function outcome(entry: HistoryEntry, now: number): string {
  const { total, at, connection, failure } = entry;
  const when = whenOf(at, now);
  const ended = failure?.code === 'cancelled' ? 'stopped, ' : '';
  const what = failure && ended === '' ? 'failed' : `${ended}${rowsCostText(total)}`;
  return joined([connection, when, what, entry.isDamaged ? 'damaged snapshot' : '']);
}

export function historyEntries(controller: Controller): MenuEntry[] {
  const { history } = controller.store.state;
  if (history.length === 0) return [{ text: 'No runs yet', act: () => undefined }];

  return history
    .toSorted((a, b) => b.at - a.at)
    .slice(0, most)
    .map((entry) => ({
      text: listText(listOfEntry(entry)),
      detail: outcome(entry, Date.now()),
      act: () => controller.lists.showPast(entry),
    }));
}
