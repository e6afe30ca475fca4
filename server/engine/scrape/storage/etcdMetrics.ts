/** What etcd's own `/metrics` say of its members. Upstream: `server/etcdserver`, `storage` and `rafthttp`. */
import { sum } from '#common/collections/sum';
import type { Cluster } from '#protocol/reports/etcdUsage';
import { uptime } from '../increases';
import type { ServerScrape } from '../model';
import type { Sample } from '../read/sampleParser';
import { DELAYS, MEMBER, type Delay } from '../names/storageRoles';

export interface Histogram {
  readonly meanMs: number;
  readonly count: number;
  /** Without `_count` or the bucket `+Inf`, more may have taken longer than the last bound. */
  readonly hasTotal: boolean;
  /** The share that certainly took longer than each bound. The lowest bound comes first. */
  readonly above: readonly { readonly ms: number; readonly share: number }[];
}

export interface ScrapedMember {
  readonly name: string;
  /** The counters cover the time since an older scrape, not since the member's start. */
  readonly isBetween: boolean;
  /** A lower bound on the time that the counters cover. */
  readonly seconds: number | undefined;
  /** The member restarted between the scrapes. */
  readonly hasRestarted: boolean;
  readonly hasLeader: boolean | undefined;
  /** The member's database file and alarms. */
  readonly cluster: Cluster | undefined;
  readonly leaderChanges: number | undefined;
  readonly delays: Readonly<Partial<Record<Delay, Histogram>>>;
}

const named = (samples: Iterable<Sample>, name: string): Sample[] =>
  [...samples].filter((sample) => sample.name === name && Number.isFinite(sample.value));

const gauge = ({ samples }: ServerScrape, name: string): number | undefined =>
  named(samples.values(), name)[0]?.value;

/** Reads database sizes and alarms from etcd's metrics. Undefined without the size of any member's file. */
export function clusterOf(members: readonly ServerScrape[]): Cluster | undefined {
  const databases = members.flatMap((member) => {
    const sizeBytes = gauge(member, MEMBER.size) ?? gauge(member, MEMBER.oldSize) ?? 0;
    const quota = gauge(member, MEMBER.quota) ?? 0;
    const inUseBytes = gauge(member, MEMBER.inUse) ?? 0;
    const rest = { quotaBytes: quota > 0 ? quota : undefined, oldBytes: undefined };
    return sizeBytes > 0 ? [{ endpoint: member.name, sizeBytes, inUseBytes, ...rest }] : [];
  });
  const alarms = members
    .flatMap(({ samples }) => named(samples.values(), MEMBER.alarm))
    .filter(({ value }) => value > 0)
    .map(({ labels }) => ({ alarm: labels.get('alarm_type') ?? '', memberId: '' }))
    .filter(({ alarm }) => alarm === 'NOSPACE' || alarm === 'CORRUPT');

  // A file does not show whether it has all members.
  return databases.length === 0 ? undefined : { databases, alarms, members: [], isKine: false };
}

export const lacksLeader = (member: ServerScrape): boolean => gauge(member, MEMBER.hasLeader) === 0;

/**
 * Reads each etcd member's leader state and latencies, since the older scrape if possible. `seconds`
 * is the time between the scrapes, if the user gives it.
 */
export function membersOf(
  newer: readonly ServerScrape[],
  older: readonly ServerScrape[],
  seconds: number | undefined,
): ScrapedMember[] {
  const members = newer.map((member, i): ScrapedMember => {
    const same = older.find(({ name, startedAt = NaN }) =>
      member.isInstance ? name === member.name : startedAt === member.startedAt,
    );
    const atSamePosition = older.length === newer.length ? older[i] : undefined;
    const before = same ?? atSamePosition;
    const added = [...member.samples].map(([key, sample]) => ({
      ...sample,
      value: sample.value - (before?.samples.get(key)?.value ?? 0),
    }));
    const hasNewStart = Math.abs((member.startedAt ?? 0) - (before?.startedAt ?? 0)) > 1;

    // Counters fall if the member has restarted.
    const hasFallen = added.some(({ name, value }) => value < 0 && isCounter(name));
    const hasRestarted = before !== undefined && (hasNewStart || hasFallen);
    const isBetween = before !== undefined && !hasRestarted;
    const samples = isBetween ? added : [...member.samples.values()];
    const between = before?.at && member.at && (member.at - before.at) / 1000;
    const hasLeader = gauge(member, MEMBER.hasLeader);
    const delays = Object.entries(DELAYS).map(([delay, name]) => [delay, histogram(samples, name)]);
    return {
      name: member.name,
      isBetween,
      hasRestarted,
      seconds: isBetween ? (seconds ?? between) : uptime(member),
      hasLeader: hasLeader === undefined ? undefined : hasLeader > 0,
      cluster: clusterOf([member]),
      leaderChanges: named(samples, MEMBER.leaderChanges)[0]?.value,
      delays: Object.fromEntries(delays) as ScrapedMember['delays'],
    };
  });
  return members.filter(({ hasLeader, leaderChanges, delays }) =>
    [hasLeader, leaderChanges, ...Object.values(delays)].some((each) => each !== undefined),
  );
}

const isCounter = (name: string): boolean => /_(?:total|count)$/.test(name);

/** Reads a histogram. If it has a series for each peer, returns the slowest. */
function histogram(samples: readonly Sample[], name: string): Histogram | undefined {
  const own = samples.filter((sample) => sample.name.startsWith(name));
  const peers = [...Map.groupBy(own, ({ labels }) => labels.get('To')).values()].map((series) => {
    const buckets = named(series, `${name}_bucket`);
    const count = Math.max(
      0,
      ...[...named(series, `${name}_count`), ...buckets].map(({ value }) => value),
    );
    const seconds = named(series, `${name}_sum`).map(({ value }) => value);
    const above = buckets
      .map(({ labels, value }) => ({
        ms: 1000 * Number(labels.get('le')),
        share: 1 - value / count,
      }))
      .filter(({ ms }) => Number.isFinite(ms))
      .sort((a, b) => a.ms - b.ms);
    const hasTotal = named(series, `${name}_count`).length > 0 || above.length < buckets.length;
    return {
      count,
      hasTotal,
      meanMs: seconds.length === 0 ? NaN : (1000 * sum(seconds)) / count,
      above,
    };
  });

  // Without a sum, the buckets still give a lower bound on the mean.
  const leastMs = ({ meanMs, above }: Histogram): number =>
    meanMs || Math.max(0, ...above.map(({ ms, share }) => ms * share));
  return peers
    .filter(({ count, meanMs, above }) => count > 0 && (meanMs >= 0 || above.length > 0))
    .sort((a, b) => leastMs(b) - leastMs(a))[0];
}
