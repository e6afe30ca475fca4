/** Stores a run's record, and opens a stored run of any release. */
import * as v from 'valibot';
import { listEnding } from '../messages/failure';
import { HistoryEntry, type Extent, type RunRecord } from '../model';
import { isKnown } from './costPlan';
import { joinEtcdPages } from './etcdCost';
import { measuredPlan } from './measuredPlan';
import { olderServer } from './olderCost';

/** A list may have a note for every page. Those about the whole run come last. */
const MAX_STORED_NOTES = 20;

/** History keeps only the flag `isDamaged`, and not what the damage was. */
export const DAMAGED_RUN = 'This run read a damaged snapshot, so rows may be missing.';

/** What History keeps of a run. */
export function toHistoryEntry(run: RunRecord): HistoryEntry {
  // The schema drops the members that are never stored.
  return v.parse(HistoryEntry, { ...run, notes: run.notes.slice(-MAX_STORED_NOTES) });
}

/** The members of a record before anything is read. */
export const nothingRead = () => ({
  isContinued: false,
  requests: [],
  skipped: 0,
  notes: [],
  snapshots: [],
  tokens: [],
  resume: null,
  complete: null,
  interrupted: [],
  unreadable: [],
});

/** Opens a stored run, and fills in what its release did not store. It cannot go on, since it has no rows. */
export function toRunRecord(entry: HistoryEntry): RunRecord {
  const { continue: token, returned: rows } = entry.total;
  const tokens = token === '' ? [] : [{ token, rows }];
  return { ...nothingRead(), listId: '', follow: false, ...withPlan(entry), tokens };
}

/** What to read in order to repeat a run. */
export function extentOf(run: HistoryEntry): Extent {
  const { query, follow, isContinued, failure, total, pagesRead } = run;
  const ending = listEnding(failure);

  // Only Stop makes a list that was to be read to its end a shorter one.
  if (follow && ending !== 'stopped') return 'all';
  if (ending === 'done' && total.continue === '') return isContinued ? 'all' : 1;

  const limit = Number(query.limit);
  const filled = limit > 0 ? total.returned / limit : 1;

  // 1.9.0 and earlier stored no page count, so derive it from the rows. An interrupted page does not count.
  const pages = pagesRead ?? (ending === 'done' ? Math.ceil(filled) : Math.floor(filled));

  // On its way to the end, a search through an API server does not fill its pages.
  return Math.max(1, query.contains ? Math.min(pages, Math.ceil(filled)) : pages);
}

/** Gives a run that 1.6.0 or earlier stored a plan, from the figures that it has. */
function withPlan(entry: HistoryEntry): HistoryEntry {
  const { total, etcdCost } = entry;
  if (etcdCost === undefined || etcdCost.plan) return entry;

  // The server's counters beat any figure that was inferred.
  const measured = measuredPlan({ total, state: 'done' });
  if (isKnown(measured.yours?.lane)) return entry;

  const yours = olderServer(etcdCost, joinEtcdPages(etcdCost.lists), total.returned);
  if (yours === undefined) return entry;

  const plan = { ...measured, got: { rows: total.returned }, yours };
  return { ...entry, etcdCost: { ...etcdCost, plan } };
}
