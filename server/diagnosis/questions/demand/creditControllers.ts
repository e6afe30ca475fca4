/**
 * Part of step 4: finds whose writes trigger the work of Kubernetes' components. A client that scales a
 * Deployment sends one request, and the controllers then send hundreds. Those count as its load.
 */
import { sum } from '#common/collections/sum';
import {
  compareRate,
  extraWork,
  secondsOf,
  workOf,
  type PricedInput,
  type RateChange,
} from './changes';
import type { Episode } from '../traffic/episodes';
import { LEASES, type CountedRow, type Period, type Traffic } from '../model';
import { Places } from './places';
import { datesOf, rowsWithin, timeBefore, widened } from '../traffic/periods';
import { countOf, isHalfOrMore, wasServed } from '../traffic/rows';
import { AFFECTED, FEW_REQUESTS, REACTION_MS, RISE, WINDOW_MS, WORK_PER_NODE } from '../tuning';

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

/** Those of `CONTROLLED` whose edits rarely make new Pods. */
const WITHOUT_PODS: ReadonlySet<string> = new Set(['namespaces', 'nodes', 'services']);

/** Writes count as the trigger of controllers' work above this score of `chooseTrigger` (0 to 1). */
const MIN_TRIGGER_FIT = 0.1;
/** Up to this multiple of their earlier rate, the controllers only do their routine. */
const MAX_ROUTINE_RISE = 2;
/** One write may keep the controllers busy for good, so the fit in time is never below this. */
const MIN_TIME_FIT = 0.5;
/** A write of a Deployment makes one ReplicaSet. This many for each write are a loop. */
const LOOP_REPLICASETS_PER_WRITE = 3;
/** A component's writes are large if their extra work, times this, reaches that of the busiest traffic. */
const LARGE_WRITES_FACTOR = 3;

export const triggersControllers = ({ kind, resource }: Traffic): boolean =>
  kind === 'write' && CONTROLLED.has(resource);

const createsPods = ({ traffic: { resource, subresource, traits } }: RateChange): boolean =>
  resource === 'pods' && subresource === '' && traits?.verb === 'create';

/** The controller that evicts Pods for a NoExecute taint calls as `node-controller`. */
const evictsForTaint = ({ traffic: { resource, traits } }: RateChange): boolean =>
  resource === 'pods' &&
  traits?.verb === 'delete' &&
  traits.program?.includes('node-controller') === true;

/** Work of Kubernetes' own components in an episode, other than their heartbeats. */
export interface ControllerWork extends RateChange {
  /** The writes that trigger this work; undefined if there are none. */
  readonly trigger: Traffic | undefined;
  /** The trigger of `trigger`, if that is a controller's work too. Otherwise `trigger` itself. */
  readonly rootTrigger: Traffic | undefined;
  /** The requests that were served in the namespaces of `trigger`; 0 if the input cannot tell them from the others. */
  readonly served: number;
}

export class Controllers {
  private readonly components: readonly Traffic[];
  private readonly clientWrites: readonly Traffic[];

  constructor(private readonly input: PricedInput) {
    const { traffic } = input;
    this.components = traffic.filter(
      (each) => each.sender.isKubernetes && each.resource !== LEASES,
    );
    this.clientWrites = traffic.filter(
      (each) => !each.sender.isKubernetes && triggersControllers(each),
    );
  }

  /** The components' extra work in an episode, each part with its trigger. */
  during(episode: Episode): ControllerWork[] {
    const changes = this.beyondRoutine(episode);

    // A controller that loops needs no client to keep it busy.
    const loop = changes.find((change) => isReplicaSetLoop(change, this.input))?.traffic;
    const firstWriter = loop ?? findFirstWriter(changes);
    const mayTrigger = (writer: Traffic): boolean =>
      this.writesAtStart(writer, episode) ||
      (firstWriter !== undefined && this.jumpsAfter(writer, changes, episode));
    const hasNewPods = changes.some(createsPods);
    const hasEvictions = changes.some(evictsForTaint);
    const isRuledOut = (writer: Traffic): boolean => {
      // One taint on a Node replaces all of its Pods.
      const mayBeTaint = hasEvictions && writer.resource === 'nodes';
      return hasNewPods && !mayBeTaint && this.isMereEdit(writer, episode);
    };

    const writers = loop
      ? []
      : this.clientWrites.filter((each) => mayTrigger(each) && !isRuledOut(each));
    const hasTrigger = changes.length > 0 && (writers.length > 0 || firstWriter !== undefined);
    const places = new Places(hasTrigger ? this.input.namespacesDuring : undefined, episode);
    const credited = changes.map((change) => {
      const trigger = this.chooseTrigger(change, writers, episode, places);
      if (trigger !== undefined) {
        const extraShare = change.extraShare * places.overlap(change.traffic, trigger);
        return { ...change, trigger, extraShare, served: places.countServed(change, trigger) };
      }

      // Without a client's write, the other components react to the one that began.
      const reacts =
        firstWriter !== undefined &&
        change.traffic.sender !== firstWriter.sender &&
        places.overlap(change.traffic, firstWriter) > 0;
      if (!reacts) return { ...change, trigger: undefined, served: 0 };
      return { ...change, trigger: firstWriter, served: places.countServed(change, firstWriter) };
    });
    const triggers = new Map(credited.map(({ traffic, trigger }) => [traffic, trigger]));
    const rootOf = (trigger: Traffic): Traffic => triggers.get(trigger) ?? trigger;
    return credited.map((each) => ({ ...each, rootTrigger: each.trigger && rootOf(each.trigger) }));
  }

  /** The components' work beyond their earlier rate or, without one, beyond what Nodes explain. */
  private beyondRoutine(episode: Episode): RateChange[] {
    const { input } = this;
    const all = this.components
      .map((each) => compareRate(each, episode, input))
      .filter(({ work }) => work > 0);
    const workOfNodes =
      input.times === undefined ? 0 : input.nodes * WORK_PER_NODE * secondsOf(episode);
    const beyondNodes = Math.max(0, 1 - workOfNodes / workOf(all));
    return all
      .map((each) => (each.before === undefined ? { ...each, extraShare: beyondNodes } : each))
      .filter(({ extraShare }) => extraShare > 0)
      .filter(({ before, rate }) => before === undefined || rate > MAX_ROUTINE_RISE * before);
  }

  /** Whether these writes are one edit of an object without a Pod template, such as a new label on a Node. */
  private isMereEdit({ resource, traits, rows }: Traffic, episode: Episode): boolean {
    const isEdit = traits?.verb === 'patch' || traits?.verb === 'update';
    if (!isEdit || !WITHOUT_PODS.has(resource)) return false;

    const writes = rowsWithin(rows, widened(episode, REACTION_MS, 0), this.input).filter(wasServed);
    return countOf(writes) < FEW_REQUESTS;
  }

  private writesAtStart({ rows }: Traffic, { since, isFromStart }: Episode): boolean {
    const afterMs = isFromStart ? REACTION_MS : WINDOW_MS;
    const start = widened({ since, until: since }, REACTION_MS, afterMs);
    return rowsWithin(rows, start, this.input).some(wasServed);
  }

  /** Whether the work jumped at the writer's first write. Routine work may begin an episode early. */
  private jumpsAfter({ rows }: Traffic, changes: readonly RateChange[], episode: Episode): boolean {
    const { input } = this;
    const at = rowsWithin(rows, episode, input).find(wasServed)?.first;
    if (at === undefined) return false;

    const before = { since: episode.since, until: at - 1 };
    const justAfter = { since: at, until: Math.min(episode.until, at + REACTION_MS) };
    const rateIn = (period: Period): number =>
      sum(changes.map((each) => countOf(rowsWithin(each.rows, period, input)))) / secondsOf(period);
    const isInFirstHalf = !isHalfOrMore(secondsOf(before), secondsOf(episode));
    return isInFirstHalf && RISE * rateIn(before) < rateIn(justAfter);
  }

  /** Finds the writes that precede most of the work, share its namespaces, and were rare before. */
  private chooseTrigger(
    change: RateChange,
    writers: readonly Traffic[],
    episode: Episode,
    places: Places,
  ): Traffic | undefined {
    const { input } = this;
    const during = widened(episode, REACTION_MS, 0);
    const calm = timeBefore(during, input) ?? timeBefore(episode, input);
    let best: { writer: Traffic; score: number } | undefined;
    for (const writer of writers) {
      const share = places.overlap(change.traffic, writer);

      // The score is at most `share`, so this writer cannot win.
      if (share <= (best?.score ?? MIN_TRIGGER_FIT)) continue;

      const writes = rowsWithin(writer.rows, during, input).filter(wasServed);
      const earlierRate =
        calm === undefined ? 0 : countOf(rowsWithin(writer.rows, calm, input)) / secondsOf(calm);
      const shareOfNewWrites =
        1 - Math.min(1, (earlierRate * secondsOf(during)) / (countOf(writes) + 1));
      const isAfterWrite = ({ first }: CountedRow): boolean =>
        rowsWithin(writes, widened({ since: first, until: first }, REACTION_MS, 0), input).length >
        0;
      const shareAfterWrite = countOf(change.rows.filter(isAfterWrite)) / countOf(change.rows);
      const score = share * shareOfNewWrites * Math.max(MIN_TIME_FIT, shareAfterWrite);
      if (score > (best?.score ?? MIN_TRIGGER_FIT)) best = { writer, score };
    }

    return best?.writer;
  }
}

/** Detects a ReplicaSet loop: one workload gets far more of them than Deployment writes. */
export function isReplicaSetLoop({ traffic, rows }: RateChange, input: PricedInput): boolean {
  if (traffic.resource !== 'replicasets.apps' || !traffic.sender.isKubernetes) return false;

  const created = rows.filter(({ status }) => status === 201);
  const dates = datesOf(created);
  if (dates === undefined || input.isScrape === true) return false;

  const clientWrites = input.traffic
    .filter((each) => triggersControllers(each) && each.resource === 'deployments.apps')
    .filter(({ sender, subresource }) => !sender.isKubernetes && subresource === '')
    .flatMap((each) => rowsWithin(each.rows, widened(dates, REACTION_MS, 0), input));
  const minCreated = Math.max(AFFECTED.count, LOOP_REPLICASETS_PER_WRITE * countOf(clientWrites));

  // Counted rows name no workload, so require a client's write as proof that these are logged.
  return [...Map.groupBy(created, ({ subject }) => subject)].some(([subject, own]) =>
    subject === undefined
      ? clientWrites.length > 0 && countOf(own) >= minCreated
      : sum(own.map(({ subjectLead = 0 }) => subjectLead)) >= minCreated,
  );
}

/** Of the components' large writes that rose, finds those that began first. The other components react to it. */
function findFirstWriter(changes: readonly RateChange[]): Traffic | undefined {
  const maxWork = changes.reduce((max, each) => Math.max(max, extraWork(each)), 0);
  const start = ({ rows }: RateChange): number => rows[0]?.first ?? 0;
  return changes
    .filter((each) => triggersControllers(each.traffic) && each.hasRisen)
    .filter((each) => LARGE_WRITES_FACTOR * extraWork(each) >= maxWork)
    .sort((a, b) => start(a) - start(b))[0]?.traffic;
}
