/** What is inferred after a run: its cost plan, and on a context the pages that it would take from etcd. */
import * as v from 'valibot';
import { flag, listOf, record, type TypeOf } from '../messages/schema';
import { CostPlan } from './costPlan';
import { olderCostMembers } from './olderCost';
import { WorkedOut, type EtcdPages, type PageServers } from './served';
import { ownRequestsText } from '../wording/workedOutText';

export const EtcdCost = record({
  /** One for the first list of the run, and one for each that continued it. Empty for a run on etcd. */
  lists: listOf(WorkedOut, Infinity),
  /** Absent in the runs that version 1.6.0 and earlier stored, and if an earlier page is lost. */
  plan: v.exactOptional(CostPlan),
  isMetricsForbidden: v.exactOptional(flag),
  ...olderCostMembers,
});
export type EtcdCost = TypeOf<typeof EtcdCost>;

/** The etcd pages of each list. Empty unless every list was inferred: a part would pass for the whole. */
export function etcdPagesOf(lists: readonly WorkedOut[] = []): EtcdPages[] {
  const all = lists.flatMap(({ etcd }) => etcd ?? []);
  return all.length === lists.length ? all : [];
}

/** Joins the etcd pages of several lists. It has none if a list lacks them, as one of several requests does. */
export function joinEtcdPages(lists?: readonly WorkedOut[]): EtcdPages | undefined {
  const all = etcdPagesOf(lists);
  const [first] = all;
  if (first === undefined) return undefined;

  return {
    keys: first.keys,
    evaluated: all.reduce((sum, { evaluated }) => sum + evaluated, 0),
    pages: all.every(({ pages }) => pages.length > 0) ? all.flatMap(({ pages }) => pages) : [],
  };
}

/** Joins who served the pages of several lists. The last entry of a list with several pages counts once. */
export function joinPageServers(lists: readonly WorkedOut[]): PageServers {
  const servedBy = lists.flatMap((list) => list.servedBy ?? [null]);
  const isProbed = lists.some((list) => list.isProbed);
  return { servedBy, ...(isProbed && { isProbed }) };
}

/** `2 extra requests (2.1 kB) to infer what etcd read`; empty if none. */
export function countingReadsText(cost: EtcdCost | undefined): string {
  const sent = ownRequestsText({
    ownRequests: cost?.lists.flatMap((list) => list.ownRequests) ?? [],
  });
  return sent && `${sent} to infer what etcd read`;
}
