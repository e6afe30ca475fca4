/** Part of step 4: the controllers' work belongs to the sender whose writes set it off. */
import { groupBy } from '../../common/groupBy';
import { sum } from '../../common/sum';
import { compare, extraWork, secondsOf, type PricedInput, type RateChange } from './changes';
import type { Episode } from './episodes';
import { isHalfOrMore } from './majority';
import { wasServed, LEASES, type CountedRow, type Period, type Traffic } from './model';
import { countOf, datesOf, rowsWithin, timeBefore, widened } from './periods';
import { AFFECTED, REACTION_MS, RISE, WINDOW_MS, WORK_PER_NODE } from './tuning';

/** Writing one of these resources makes controllers, the scheduler or kubelets write too. */
const CONTROLLED: ReadonlySet<string> = new Set([
  'cronjobs.batch',
  'daemonsets.apps',
  'deployments.apps',
  'horizontalpodautoscalers.autoscaling',
  'jobs.batch',
  'namespaces',
  'nodes',
  'persistentvolumeclaims',
  'pods',
  'replicasets.apps',
  'replicationcontrollers',
  'services',
  'statefulsets.apps',
]);

/** Writes trigger controllers' work if they fit it this well in time and namespaces (0 to 1). */
const MIN_TRIGGER_FIT = 0.1;
/** Up to this multiple of their earlier rate, the controllers only do their routine. */
const MAX_ROUTINE_RISE = 2;

export const isControlled = ({ kind, resource }: Traffic): boolean =>
  kind === 'write' && CONTROLLED.has(resource);

/** Work of Kubernetes' own components in an episode, other than their heartbeats. */
export interface ControllerWork<T extends Traffic> extends RateChange<T> {
  /** The writes that set off this work; undefined if there are none. */
  readonly trigger: T | undefined;
  /** The trigger of the trigger, if that is a controller's work too. Otherwise the trigger itself. */
  readonly origin: T | undefined;
}

export class Controllers<T extends Traffic> {
  private readonly own: readonly T[];
  private readonly writers: readonly T[];

  constructor(private readonly input: PricedInput<T>) {
    const { traffic } = input;
    this.own = traffic.filter(({ sender, resource }) => sender.isKubernetes && resource !== LEASES);
    this.writers = traffic.filter((each) => !each.sender.isKubernetes && isControlled(each));
  }

  /** The components' work beyond their calm rate or, without one, beyond what Nodes explain. */
  during(episode: Episode): ControllerWork<T>[] {
    const { input } = this;
    const all = this.own
      .map((each) => compare(each, episode, input))
      .filter(({ work }) => work > 0);
    const routine =
      input.times === undefined ? 0 : input.nodes * WORK_PER_NODE * secondsOf(episode);
    const beyondNodes = Math.max(0, 1 - routine / sum(all.map(({ work }) => work)));
    const changes = all
      .map((each) => (each.before === undefined ? { ...each, extraShare: beyondNodes } : each))
      .filter(({ extraShare }) => extraShare > 0)
      .filter(({ before, rate }) => before === undefined || rate > MAX_ROUTINE_RISE * before);
    const laterMs = episode.isFromStart ? REACTION_MS : WINDOW_MS;
    const onset = widened({ since: episode.since, until: episode.since }, REACTION_MS, laterMs);
    const runaway = changes.find((change) => isRunaway(change, input))?.traffic;
    const first = runaway ?? firstMover(changes);
    const writers = this.writers.filter(
      (writer) =>
        runaway === undefined &&
        (rowsWithin(writer.rows, onset, input).some(wasServed) ||
          (first !== undefined && this.jumpsAfter(writer, changes, episode))),
    );
    const credited = changes.map((change) => {
      const trigger = this.chooseTrigger(change, writers, episode);
      const share = trigger && sharedNamespaces(change.traffic, trigger);
      if (share !== undefined) return { ...change, trigger, extraShare: change.extraShare * share };
      const reacts =
        first !== undefined &&
        change.traffic.sender !== first.sender &&
        sharedNamespaces(change.traffic, first) > 0;
      return { ...change, trigger: reacts ? first : undefined };
    });
    const triggers = new Map(credited.map(({ traffic, trigger }) => [traffic, trigger]));
    const originOf = (trigger?: T): T | undefined => trigger && (triggers.get(trigger) ?? trigger);
    return credited.map((each) => ({ ...each, origin: originOf(each.trigger) }));
  }

  /** Whether the work jumped at the writer's first write. Routine work may begin an episode early. */
  private jumpsAfter({ rows }: T, changes: readonly RateChange<T>[], episode: Episode): boolean {
    const { input } = this;
    const at = rowsWithin(rows, episode, input).find(wasServed)?.first;
    if (at === undefined) return false;
    const before = { since: episode.since, until: at - 1 };
    const justAfter = { since: at, until: Math.min(episode.until, at + REACTION_MS) };
    const rateIn = (period: Period): number =>
      sum(changes.map((each) => countOf(rowsWithin(each.rows, period, input)))) / secondsOf(period);
    const isEarly = !isHalfOrMore(secondsOf(before), secondsOf(episode));
    return isEarly && RISE * rateIn(before) < rateIn(justAfter);
  }

  /** Finds the writes that precede most of the work, share its namespaces, and were rare before. */
  private chooseTrigger(
    change: RateChange<T>,
    writers: readonly T[],
    episode: Episode,
  ): T | undefined {
    const { input } = this;
    const during = widened(episode, REACTION_MS, 0);
    const calm = timeBefore(during, input) ?? timeBefore(episode, input);
    let best: { writer: T; score: number } | undefined;
    for (const writer of writers) {
      const share = sharedNamespaces(change.traffic, writer);
      if (share <= (best?.score ?? MIN_TRIGGER_FIT)) continue;
      const writes = rowsWithin(writer.rows, during, input).filter(wasServed);
      const earlier =
        calm === undefined ? 0 : countOf(rowsWithin(writer.rows, calm, input)) / secondsOf(calm);
      const newShare = 1 - Math.min(1, (earlier * secondsOf(during)) / (countOf(writes) + 1));
      const isAfterWrite = ({ first }: CountedRow): boolean =>
        rowsWithin(writes, widened({ since: first, until: first }, REACTION_MS, 0), input).length >
        0;
      const shareAfterWrite = countOf(change.rows.filter(isAfterWrite)) / countOf(change.rows);
      // Count at least half of the work: one write may keep the controllers busy for good.
      const score = share * newShare * Math.max(0.5, shareAfterWrite);
      if (score > (best?.score ?? MIN_TRIGGER_FIT)) best = { writer, score };
    }
    return best?.writer;
  }
}

/** Detects a ReplicaSet loop: one workload gets far more of them than Deployment writes. */
export function isRunaway<T extends Traffic>(
  { traffic, rows }: RateChange<T>,
  input: PricedInput<T>,
): boolean {
  if (traffic.resource !== 'replicasets.apps' || !traffic.sender.isKubernetes) return false;
  const created = rows.filter(({ status }) => status === 201);
  const dates = datesOf(created);
  if (dates === undefined || input.isSummed === true) return false;
  const asked = input.traffic
    .filter((each) => isControlled(each) && each.resource === 'deployments.apps')
    .filter(({ sender, subresource }) => !sender.isKubernetes && subresource === '')
    .flatMap((each) => rowsWithin(each.rows, widened(dates, REACTION_MS, 0), input));
  const least = Math.max(AFFECTED.count, RISE * countOf(asked));
  // Counted rows name no workload, so require a client's write as proof that these are logged.
  return [...groupBy(created, ({ subject }) => subject)].some(([subject, own]) =>
    subject === undefined
      ? asked.length > 0 && countOf(own) >= least
      : sum(own.map(({ subjectLead = 0 }) => subjectLead)) >= least,
  );
}

/** Finds the components' large write load that began first. The other components react to it. */
function firstMover<T extends Traffic>(changes: readonly RateChange<T>[]): T | undefined {
  const most = changes.reduce((max, each) => Math.max(max, extraWork(each)), 0);
  const start = ({ rows }: RateChange<T>): number => rows[0]?.first ?? 0;
  return changes
    .filter((each) => isControlled(each.traffic) && each.hasRisen && RISE * extraWork(each) >= most)
    .sort((a, b) => start(a) - start(b))[0]?.traffic;
}

/** The share of the controllers' requests that is in the writer's namespaces. */
function sharedNamespaces({ namespaces }: Traffic, writer: Traffic): number {
  // Nodes and Namespaces are cluster-scoped, so their changes can cause work in any namespace.
  if (writer.namespaces.has('') || writer.resource === 'namespaces') return 1;
  const [fewer, more] = [namespaces, writer.namespaces].sort((a, b) => a.size - b.size);
  const both = [...(fewer?.keys() ?? [])].filter((name) => more?.has(name));
  if (both.length === 0) return 0;
  return sum(both.map((name) => namespaces.get(name) ?? 0)) / Math.max(1, sum(namespaces.values()));
}
