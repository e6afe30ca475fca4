/** Programs that rise in the same seconds probably have one cause, such as a proxy that cuts their watches. */
import { groupBy } from '../../common/groupBy';
import type { Trait } from './contrast';
import { spanning } from './episodes';
import { isHalfOrMore, isMost } from './majority';
import type { Traffic } from './model';
import { indexByEpisode } from './periodIndex';
import { lengthOf } from './periods';
import { hasRisen } from './suspects';
import type { Entry } from './timeline';
import { MOMENT_MS, WINDOW_MS } from './tuning';
import type { SenderDemand } from './senderDemand';

type Burst<T extends Traffic> = Entry<T> & { readonly demand: SenderDemand<T> };

/** Programs that share nothing must be this many, and must also stop together. */
const MIN_UNRELATED = 3;
/** This many programs with one address or user get a line, however little each one sends. */
const MIN_SMALL = 3;

const isRise = <T extends Traffic>(entry: Entry<T>): entry is Burst<T> =>
  entry.kind === 'burst' &&
  entry.symptoms.length === 0 &&
  entry.demand !== undefined &&
  !entry.demand.sender.isKubernetes &&
  hasRisen(entry.demand);

const sendersIn = (bursts: readonly Burst<Traffic>[]): number =>
  new Set(bursts.map(({ demand }) => demand.sender)).size;

/** Replaces the bursts of such programs by the worst of them. Keeps the order of the entries. */
export function joinRisers<T extends Traffic>(
  entries: readonly Entry<T>[],
  traffic: readonly T[],
): Entry<T>[] {
  const rises = entries.filter(isRise);
  const index = indexByEpisode(rises);
  const replaced = new Map<Entry<T>, Entry<T>[]>();
  for (const worst of rises) {
    if (replaced.has(worst)) continue;
    const near = index
      .near(worst.episode)
      .filter((each) => !replaced.has(each) && runTogether(each, worst));
    const { bursts, shared } = related(worst, near, traffic);
    replaced.set(worst, worst.isSmall ? [] : [worst]);
    if (bursts.length === 0) continue;
    const demands = [...groupBy(bursts, ({ demand }) => demand.sender).values()].map(
      (own) => (own[0] as Burst<T>).demand,
    );
    const episode = spanning(bursts.map((each) => each.episode));
    for (const burst of bursts) replaced.set(burst, []);
    replaced.set(worst, [{ ...worst, episode, risers: { demands, shared } }]);
  }
  return entries.flatMap((entry) => replaced.get(entry) ?? (entry.isSmall ? [] : entry));
}

const distance = (a: Entry<Traffic>, b: Entry<Traffic>, end: 'since' | 'until'): number =>
  Math.abs(a.episode[end] - b.episode[end]);

/** Whether two bursts begin in the same seconds, and neither only follows the other. */
function runTogether(a: Entry<Traffic>, b: Entry<Traffic>): boolean {
  const bothMs =
    Math.min(a.episode.until, b.episode.until) - Math.max(a.episode.since, b.episode.since);
  const shorterMs = Math.min(lengthOf(a.episode), lengthOf(b.episode));
  return distance(a, b, 'since') <= MOMENT_MS && isHalfOrMore(bothMs, shorterMs);
}

/** Small bursts do not join a single large one: it would lose its requests and its advice. */
function areEnough(worst: Burst<Traffic>, bursts: readonly Burst<Traffic>[]): boolean {
  if (sendersIn(bursts.filter(({ isSmall }) => !isSmall)) > 1) return true;
  return worst.isSmall === true && sendersIn(bursts) >= MIN_SMALL;
}

function related<T extends Traffic>(
  worst: Burst<T>,
  near: readonly Burst<T>[],
  traffic: readonly T[],
): { bursts: readonly Burst<T>[]; shared?: Trait } {
  for (const kind of ['address', 'user'] as const) {
    const value = worst.demand.top.traits?.[kind];
    const hasValue = ({ traits }: T): boolean => traits?.[kind] === value;
    const bursts = near.filter(({ demand }) => hasValue(demand.top));
    if (!value || !areEnough(worst, bursts)) continue;
    // Behind a load balancer, all programs have the same address.
    const risen = new Set(bursts.map(({ demand }) => demand.sender));
    const rest = traffic.filter(({ sender, traits }) => traits?.[kind] && !risen.has(sender));
    if (!isMost(rest.filter(hasValue).length, rest.length))
      return { bursts, shared: { kind, values: [value] } };
  }
  const bursts = near.filter(
    (each) =>
      (worst.isSmall ? each.demand.top.kind === 'watch' : each.causes.length > 0) &&
      distance(each, worst, 'since') <= WINDOW_MS &&
      distance(each, worst, 'until') <= WINDOW_MS,
  );
  const isOutsider = worst.isSmall === true && !bursts.includes(worst);
  return { bursts: isOutsider || sendersIn(bursts) < MIN_UNRELATED ? [] : bursts };
}
