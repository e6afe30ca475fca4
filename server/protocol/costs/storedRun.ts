/** Converts a stored run of an older release. */
import type { HistoryEntry } from '../model';
import { isKnown } from './costPlan';
import { joinEtcdPages } from './etcdCost';
import { measuredPlan } from './measuredPlan';
import { olderServer } from './olderCost';

/** Gives a run that 1.6.0 or earlier stored a plan, from the figures that it has. Call it when the run is loaded. */
export function withPlan<Entry extends Pick<HistoryEntry, 'total' | 'etcdCost'>>(
  entry: Entry,
): Entry {
  const { total, etcdCost } = entry;
  if (etcdCost === undefined || etcdCost.plan) return entry;

  // The server's counters beat any figure that was worked out.
  const measured = measuredPlan({ total, state: 'done' });
  if (isKnown(measured.yours?.lane)) return entry;

  const yours = olderServer(etcdCost, joinEtcdPages(etcdCost.lists), total.returned);
  if (yours === undefined) return entry;

  const plan = { ...measured, got: { rows: total.returned }, yours };
  return { ...entry, etcdCost: { ...etcdCost, plan } };
}
