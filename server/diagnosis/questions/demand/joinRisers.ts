/** Programs that rise in the same seconds probably have one cause, such as a proxy that cuts their watches. */
import type { Trait } from '../symptoms/contrast';
import { EpisodeIndex } from '../traffic/episodeIndex';
import { spanning } from '../traffic/episodes';
import { groupsOf } from '../traffic/groups';
import type { Sender, Traffic } from '../model';
import { lengthOf } from '../traffic/periods';
import { isHalfOrMore, isMost } from '../traffic/rows';
import { hasRisen, type SenderDemand } from './senderDemand';
import type { Entry } from '../timeline';
import { TIME_SLACK_MS, WINDOW_MS } from '../tuning';

type Burst = Entry & { readonly demand: SenderDemand };

/** Programs that share nothing must be this many, and must also stop together. */
const MIN_UNRELATED = 3;
/** This many programs with one address or user get a timeline entry, however little each one sends. */
const MIN_SMALL_PROGRAMS = 3;

/** Whether an entry is a rise in the load of a program outside Kubernetes, which harmed nobody. */
function isRise(entry: Entry): entry is Burst {
  const isHarmlessBurst = entry.kind === 'burst' && entry.symptoms.length === 0;
  if (!isHarmlessBurst || entry.demand === undefined) return false;
  return !entry.demand.sender.isKubernetes && hasRisen(entry.demand);
}

/** The program that rose. Among rivals for one object, `demand.sender` is the busiest one instead. */
const programOf = ({ demand }: Burst): Sender => demand.mostAdded.sender;

const countPrograms = (bursts: readonly Burst[]): number => new Set(bursts.map(programOf)).size;

/**
 * Replaces the bursts of programs that rose together by one entry, in the place of the first. Drops
 * the small bursts that rose alone. `entries` has the worst first, and the small bursts last, unsorted.
 */
export function joinRisers(entries: readonly Entry[], traffic: readonly Traffic[]): Entry[] {
  const index = new EpisodeIndex(entries.filter(isRise));
  const handled = new Set<Entry>();
  return entries.flatMap((entry) => {
    if (handled.has(entry)) return [];

    const alone = entry.isSmall ? [] : [entry];
    if (!isRise(entry)) return alone;

    const near = index
      .near(entry.episode)
      .filter((each) => !handled.has(each) && runTogether(each, entry));
    const { bursts, shared } = findRelated(entry, near, traffic);
    for (const burst of [entry, ...bursts]) handled.add(burst);
    if (bursts.length === 0) return alone;

    const demands = groupsOf(bursts, programOf).map(([one]) => one.demand);
    const episode = spanning(bursts.map((each) => each.episode));
    return { ...entry, episode, risers: { demands, shared } };
  });
}

const distance = (a: Entry, b: Entry, end: 'since' | 'until'): number =>
  Math.abs(a.episode[end] - b.episode[end]);

/** Whether two bursts begin in the same seconds, and overlap for at least half of the shorter one. */
function runTogether(a: Entry, b: Entry): boolean {
  const bothMs =
    Math.min(a.episode.until, b.episode.until) - Math.max(a.episode.since, b.episode.since);
  const shorterMs = Math.min(lengthOf(a.episode), lengthOf(b.episode));
  return distance(a, b, 'since') <= TIME_SLACK_MS && isHalfOrMore(bothMs, shorterMs);
}

/**
 * Whether enough programs rose to join their bursts in one entry. Joining needs two large bursts, or
 * only small ones. A single large one keeps its own entry and advice.
 */
function areEnough(first: Burst, bursts: readonly Burst[]): boolean {
  if (countPrograms(bursts.filter(({ isSmall }) => !isSmall)) > 1) return true;
  return first.isSmall === true && countPrograms(bursts) >= MIN_SMALL_PROGRAMS;
}

/** The bursts that belong with `first`: those with its address or user, or else with its exact time. */
function findRelated(
  first: Burst,
  near: readonly Burst[],
  traffic: readonly Traffic[],
): { bursts: readonly Burst[]; shared?: Trait } {
  for (const kind of ['address', 'user'] as const) {
    const value = first.demand.mostAdded.traits?.[kind];
    const hasValue = ({ traits }: Traffic): boolean => traits?.[kind] === value;
    const bursts = near.filter(({ demand }) => hasValue(demand.mostAdded));
    if (!value || !areEnough(first, bursts)) continue;

    // Behind a load balancer, all programs have the same address.
    const risen = new Set(bursts.map(programOf));
    const others = traffic.filter(({ sender, traits }) => traits?.[kind] && !risen.has(sender));
    if (!isMost(others.filter(hasValue).length, others.length)) {
      return { bursts, shared: { kind, values: [value] } };
    }
  }

  // Equal times alone are weak evidence, so join only bursts with a finding, or only small bursts of watches.
  const bursts = near.filter(
    (each) =>
      (first.isSmall ? each.demand.mostAdded.kind === 'watch' : each.causes.length > 0) &&
      distance(each, first, 'since') <= WINDOW_MS &&
      distance(each, first, 'until') <= WINDOW_MS,
  );
  const isFirstExcluded = first.isSmall === true && !bursts.includes(first);
  return { bursts: isFirstExcluded || countPrograms(bursts) < MIN_UNRELATED ? [] : bursts };
}
