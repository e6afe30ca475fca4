/** What etcd's own log shows. It names no client, but has the size of each slow range. */
import { sum } from '#common/collections/sum';
import { bytesText, counted } from '#common/text/numbers';
import { lowerFirst } from '#common/text/sentences';
import { duration } from '#common/text/time';
import type { AuditFinding } from '#protocol/reports/audit';
import type { Card } from '#protocol/reports/report';
import { splitRows } from '#diagnosis/questions/traffic/episodes';
import { groupsOf, type NonEmpty } from '#diagnosis/questions/traffic/groups';
import { kindsText } from '#diagnosis/questions/wording/kindsText';
import type { CountedRow } from '#diagnosis/questions/model';
import { datesOf } from '#diagnosis/questions/traffic/periods';
import { countOf, meanMs, msPerRequest, totalMs } from '#diagnosis/questions/traffic/rows';
import { AFFECTED, OBJECTIVE_MS } from '#diagnosis/questions/tuning';
import { reasonById } from '#diagnosis/reasons/findReason';
import type { Reason } from '#diagnosis/reasons/model';
import type { Anonymizer } from '../anonymize';
import type { TallyRow } from '../count/row';
import type { RequestTally } from '../count/tally';
import { DISK_SYNC, KEYS_ONLY } from '../log/forms/etcdLines';
import { advice } from './advise';
import { episodeText } from './cardWords';
import { inWholeMs } from './describeTimes';
import { betweenText, clockFor } from './words';

/** A slow range below this size is slow because it waits, not because it is large. */
const LARGE_RANGE_BYTES = 1e6;
/** etcd reads one key from memory, so a read is slow sooner than a write. */
const SLOW_KEY_MS = 500;

const isLarge = ({ shape, slow }: TallyRow): boolean =>
  (shape.kind === 'list' || shape.verb === KEYS_ONLY) &&
  slow.sized > 0 &&
  slow.bytes >= LARGE_RANGE_BYTES * slow.sized;

/** The findings in etcd's own log: a slow disk, then large ranges, and slow small requests if the disk is fine. */
export function etcdLogFindings(tally: RequestTally, anonymizer?: Anonymizer): AuditFinding[] {
  const all = [...tally.table.rows.values()];
  const countedRows = (rows: readonly TallyRow[]): CountedRow[] =>
    rows.flatMap(({ series }) => series.rows(tally.span));
  const ranges = groupsOf(all.filter(isLarge), rangeKey)
    .map((rows) => ({ rows, counts: countedRows(rows) }))
    .filter(({ counts }) => totalMs(counts) >= OBJECTIVE_MS.object)
    .sort((a, b) => totalMs(b.counts) - totalMs(a.counts))
    .map(({ rows, counts }) => rangeFinding(rows, counts, anonymizer));
  const syncs = countedRows(all.filter(({ shape }) => shape.verb === DISK_SYNC));
  const disk = reasonById('etcd-slow-disk');
  if (disk !== undefined && syncs.length > 0) return [diskFinding(syncs, disk), ...ranges];

  const small = all
    .filter((row) => !isLarge(row))
    .flatMap((row) => {
      const slowMs = row.shape.verb === 'get' ? SLOW_KEY_MS : OBJECTIVE_MS.object;
      return countedRows([row]).filter((each) => msPerRequest(each) >= slowMs);
    });
  return countOf(small) >= AFFECTED.count ? [...ranges, smallRequestsFinding(small)] : ranges;
}

const rangeKey = ({ shape }: TallyRow): string =>
  `${shape.verb} ${shape.resource} ${shape.scope} ${String(shape.limit === '0')}`;

function diskFinding(syncs: readonly CountedRow[], disk: Reason): AuditFinding {
  const writes = counted(countOf(syncs), 'slow write');
  const found = finding('etcd', syncs, {
    title: disk.title(''),
    figures: [writes],
    what: `etcd logged ${writes} to disk`,
    change: disk.advice,
    evidence: disk.meaning,
  });
  return { ...found, basis: 'stated', reason: disk.id };
}

const smallRequestsFinding = (rows: readonly CountedRow[]): AuditFinding =>
  finding('etcd', rows, {
    title: 'etcd is slow even for small requests',
    figures: [counted(countOf(rows), 'slow request')],
    what: `etcd was slow to answer ${counted(countOf(rows), 'small request')}`,
    change: 'Look at the disk, the CPU and the leader of etcd.',
    evidence: 'Their size does not explain it.',
  });

function slowRangeNoun({ verb, limit }: TallyRow['shape']): string {
  if (verb === KEYS_ONLY) return 'slow keys-only range';
  return limit === '0' ? 'slow range' : 'slow page';
}

/** Words the finding about slow ranges over one resource. etcd's log names no client for them. */
function rangeFinding(
  rows: NonEmpty<TallyRow>,
  counts: readonly CountedRow[],
  anonymizer: Anonymizer | undefined,
): AuditFinding {
  const { verb, resource, scope } = rows[0].shape;
  const isKeysOnly = verb === KEYS_ONLY;
  const total = (name: keyof TallyRow['slow']): number => sum(rows.map(({ slow }) => slow[name]));
  const sizePer = (rangeCount: number): string =>
    `${counted(Math.round(total('keys') / rangeCount), 'key')} and ${bytesText(total('bytes') / rangeCount)}`;
  const name = anonymizer?.resource(resource) ?? resource;
  const rangeOf = (objects: string): string =>
    scope === 'all' ? `all ${objects}` : `the ${objects} of a namespace`;
  const ranges = counted(countOf(counts), slowRangeNoun(rows[0].shape));
  return finding('etcdLoad', counts, {
    title: `A client of etcd reads ${isKeysOnly ? 'the keys of ' : ''}${rangeOf(kindsText(name))}`,
    figures: [ranges, `${sizePer(total('sized'))} on average`],
    ...(isKeysOnly && {
      nextStep: "Check the API server's size estimates, and tools that reach etcd directly.",
    }),
    what: `etcd read ${ranges} of ${rangeOf(name)}, with ${sizePer(total('sized'))} on average`,
    change: isKeysOnly
      ? 'No audit log has its client: the API server reads keys for its size estimates, and so do tools that reach etcd directly.'
      : "Look for a client in the audit log of that time. These may also be the API server's own reads.",
    evidence: `Together, they returned ${sizePer(1)}.`,
  });
}

interface Words extends Pick<Card, 'title' | 'figures'> {
  /** The start of the summary. */
  readonly what: string;
  /** The advice. */
  readonly change: string;
  /** A short form of `change`. */
  readonly nextStep?: string;
  readonly evidence: string;
}

/** Builds a finding from its words, and adds the times and the mean duration of its rows. */
function finding(
  kind: 'etcd' | 'etcdLoad',
  rows: readonly CountedRow[],
  { title, figures, what, change, nextStep = change, evidence }: Words,
): AuditFinding {
  const dates = datesOf(rows);
  const runs = splitRows(rows);
  const ms = meanMs(rows);
  const took = Number.isNaN(ms) ? [] : [`Each took ${duration(ms)} on average.`];
  const time = clockFor(dates);
  const between = dates ? betweenText(time(dates.since), time(dates.until)) : '';
  const inEpisodes = runs.length > 1 ? `, in ${counted(runs.length, 'episode')}` : '';
  const program = kind === 'etcd' ? 'etcd' : 'unknown';
  return {
    kind,
    severity: kind === 'etcd' ? 'error' : 'warning',
    title,
    when: dates ? episodeText(dates) + inEpisodes : '',
    figures: Number.isNaN(ms) ? figures : [...figures, `${duration(ms)} on average`],
    nextStep,
    basis: 'measured',
    program,
    caller: program,
    summary: `${what}${between}: ${lowerFirst(change)}`,
    evidence: [...took, evidence],
    ...(dates ? inWholeMs(dates) : { since: null, until: null }),
    isFromStart: false,
    isOngoing: false,
    episodes: runs.flatMap((run) => datesOf(run) ?? []).map(inWholeMs),
    changes: [],
    advice: advice(change),
    uri: null,
    auditIDs: [],
  };
}
