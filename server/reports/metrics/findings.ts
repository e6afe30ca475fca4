/** What stands out in the metrics, most harmful first. */
import { counted } from '../../common/text/numbers';
import type { Sum } from '../../metrics/scrape/listCounts';
import type { ServerScrape } from '../../metrics/scrape/model';
import type { ResourceLoad } from '../../metrics/scrape/resourceLoads';
import { RULES, type FindingKind, type Totals } from './findingRules';
import type { Period } from './period';
import { byName, descending, resourceCosts, type ResourceCosts } from './resourceRows';
import { factsOf } from './typicalReads';

export type { FindingKind };

/** Findings that a screen shows before it folds the rest. */
export const MAX_SHOWN_FINDINGS = 5;

export interface Finding {
  readonly kind: FindingKind;
  /** Empty for all of them. */
  readonly server: string;
  /** `PLURAL.GROUP`. */
  readonly resource: string;
  /** Names the resource and the cause, with the figures. */
  readonly sentence: string;
  readonly advice: readonly string[];
}

/** Servers whose counters are summed. */
export interface ServerGroup {
  readonly servers: readonly ServerScrape[];
  /** Empty for all of them. */
  readonly server: string;
  readonly period: Period | undefined;
  readonly loads: readonly ResourceLoad[];
}

export function findingsOf(groups: readonly ServerGroup[]): Finding[] {
  return groups
    .flatMap(findInGroup)
    .sort((a, b) => b.urgency - a.urgency || descending(a.harm, b.harm) || byName(a, b))
    .map(({ kind, server, resource, sentence, advice }) => ({
      kind,
      server,
      resource,
      sentence: server === '' ? sentence : `${server}: ${sentence}`,
      advice,
    }));
}

function findInGroup({ servers, server, period, loads }: ServerGroup) {
  const subjects = loads.map((load) => ({ load, row: resourceCosts(load, server) }));
  const totals = totalsOf(
    subjects.map(({ row }) => row),
    servers,
  );
  const facts = factsOf(servers);
  return subjects.flatMap(({ load, row }) =>
    RULES.flatMap((rule) => {
      const found = rule({ load, row, period, totals, facts });
      return found === undefined ? [] : [{ urgency: 0, ...found, server, resource: row.resource }];
    }),
  );
}

function totalsOf(rows: readonly ResourceCosts[], servers: readonly ServerScrape[]): Totals {
  const sum = (of: (row: ResourceCosts) => Sum): number =>
    rows.reduce((total, row) => total + (of(row) ?? 0), 0);
  const bySchema = new Map<string, number>();
  for (const { role, index, value } of servers.flatMap(({ counters }) => [...counters.values()])) {
    if (role !== 'flowRejections' || value === 0) continue;
    bySchema.set(index, (bySchema.get(index) ?? 0) + value);
  }
  return {
    bytesSent: sum((row) => row.bytesSent),
    seconds: sum((row) => row.seconds),
    fetched: sum((row) => row.fetched),
    scanned: sum((row) => row.scanned),
    initialEvents: sum((row) => row.initialEvents),
    initialBytes: sum((row) => row.initialBytes),
    rejectingSchema: [...bySchema].sort((a, b) => b[1] - a[1])[0]?.[0],
  };
}

const MAX_NAMED = 3;

export function headline(findings: readonly Finding[]): string {
  const names = [...new Set(findings.map(({ resource }) => resource))];
  if (names.length === 0) return 'Nothing stands out.';
  const rest = names.length - MAX_NAMED;
  const parts = [
    ...names.slice(0, MAX_NAMED),
    ...(rest > 0 ? [counted(rest, 'more resource')] : []),
  ];
  const last = parts.pop() ?? '';
  return `Reads of ${parts.length === 0 ? last : `${parts.join(', ')} and ${last}`} stand out.`;
}
