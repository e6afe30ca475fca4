/** What a run costs the user's API server, and what a run through that server would take from etcd. */
import * as v from 'valibot';
import { flag, listOf, number, record, text, type TypeOf } from '../messages/schema';
import { CostPlan } from './costPlan';
import { WorkedOut, type EtcdPages } from './served';
import { ClusterWork } from './serverWork';
import { ownRequestsText, whyNoPagesText } from '../wording/workedOutText';

export const EtcdCost = record({
  /** One for the first list of the run, and one for each that continued it. Empty for a run on etcd. */
  lists: listOf(WorkedOut, Infinity),
  /** Absent in the runs that version 1.6.0 and earlier stored, and if an earlier page is lost. */
  plan: v.exactOptional(CostPlan),
  /** Who serves the run; empty if that is unknown. */
  summary: v.exactOptional(text()),
  /** etcd serves the whole run, as it does for Events. */
  isFromEtcd: v.exactOptional(flag),
  /** The objects that the watch cache scans, if it serves the run and their number is known. */
  scanned: v.exactOptional(number),
  /** Absent for a list that no API server could send, and in the history of version 1.5.0. */
  cluster: v.exactOptional(ClusterWork),
  isMetricsForbidden: v.exactOptional(flag),
});
export type EtcdCost = TypeOf<typeof EtcdCost>;

/** The etcd pages of each list. Empty unless every list was worked out: a part would pass for the whole. */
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

/** The summary, and why there are no pages. A list of one name needs no reason. */
export function etcdCostText({ lists, summary = '' }: EtcdCost): string {
  const failed = lists.find(({ why }) => why !== undefined && why !== 'oneKey');
  return `${summary} ${failed ? whyNoPagesText(failed) : ''}`.trim();
}

/** `2 one-row requests of our own (2.1 kB)`; empty if none. */
export const countingReadsText = (cost: EtcdCost | undefined): string =>
  ownRequestsText({ ownRequests: cost?.lists.flatMap((list) => list.ownRequests) ?? [] });
