/** Step 1 of a diagnosis: what a log cannot show. */
import { sum } from '#common/collections/sum';
import { counted, thousands } from '#common/text/numbers';
import { duration } from '#common/text/time';
import type { InputSpan } from '#diagnosis/questions/model';
import { lengthOf } from '#diagnosis/questions/traffic/periods';
import { PAUSE_MS } from '#diagnosis/questions/tuning';
import { MIN_INPUT_MS, type BlindSpot } from '#diagnosis/questions/verdict';
import type { ServerFacts } from '#explain/facts/serverFacts';
import type { Anonymizer } from './anonymize';
import { isEvents, isRead, staysOpen } from './count/requestShape';
import type { RequestTally } from './count/tally';
import { countedBlindSpots } from './countedBlindSpots';
import { UNREAD_COUNTS, type CutExport, type LogReport, type SkipKind } from './log/logReport';

const TRACES =
  'Traces show only requests of over 500 ms, without their user, selectors and status. The audit log has all requests.';
const ETCD_LOG =
  "etcd's log shows only slow requests, names no client, and lacks all that the watch cache answers. etcd 3.7 does not log slow streams. A read may be for a client or for the API server itself. The audit log has the clients, except those of keys-only reads.";
const NO_REQUESTS =
  'This log has no requests, so it cannot show who loads the server or who suffers. The audit log has them.';
const NO_READS =
  'This log has no reads, so it cannot show lists. On GKE turn on Data Access logs, on AKS use kube-audit instead of kube-audit-admin, and elsewhere log get, list and watch at the level Metadata.';
const NO_ENDS =
  'This log has only the stage RequestReceived, so it cannot show slow or failed requests.';
const NO_DURATIONS =
  'This log has no durations, so it cannot show slow requests, and its loads are rough estimates.';
const NO_AUDIT_IDS = 'This log has no audit IDs, so it cannot show requests that never ended.';
const NO_AGENTS = 'This log has no user agents, so it cannot tell programs with one account apart.';
const NO_TIMES = 'This log has no times, so it cannot show rates, or when something began.';
const NO_EVENTS =
  'This log has no request for Events, whose lists cost etcd most. EKS, GKE and OpenShift do not log them; "etcd-list metrics" counts them.';

/** Finds what this log cannot show. `missed` has the resources whose lists a scrape counts and the log lacks. */
export function findBlindSpots(
  tally: RequestTally,
  { times, bucketMs }: InputSpan,
  missed: readonly string[],
): BlindSpot[] {
  const rows = [...tally.table.rows.values()];
  if (rows.length === 0 && tally.hasWindow) {
    return [{ sentence: 'This time range has no requests.' }];
  }

  if (rows.length === 0) return [{ sentence: NO_REQUESTS }];

  const hasReads = rows.some(({ shape }) => isRead(shape)) || tally.table.dropped.reads.total() > 0;
  const ending = rows.filter(({ shape }) => !staysOpen(shape));
  const requests = sum(rows.map(({ series }) => series.total()));
  const slow = (log: 'trace' | 'etcd'): number => sum(rows.map((row) => row.slow[log]));
  const isEtcdLog = slow('etcd') > 0;
  if (isEtcdLog) return [{ sentence: ETCD_LOG }];

  const traced = slow('trace');
  const hasOnlyTraces = traced > 0 && traced === requests;
  if (hasOnlyTraces) return [{ sentence: TRACES }];

  const input = tally.hasWindow ? 'time range' : 'log';
  const spots: BlindSpot[] = [];
  if (traced > 0) {
    spots.push({
      sentence: `Only a trace shows ${counted(traced, 'slow request')}, so the rest of the log may lack fast ones too.`,
    });
  }

  if (!hasReads) spots.push({ sentence: NO_READS });
  const hasDurations = ending.some(({ series }) => series.measuredMs !== undefined);
  if (!tally.hasEnds) spots.push({ sentence: NO_ENDS });
  else if (!hasDurations) spots.push({ sentence: NO_DURATIONS });
  if (tally.hasStartsWithoutId) spots.push({ sentence: NO_AUDIT_IDS });
  const hasAgents = rows.some(({ program }) => program.agents.size > 0);
  if (!hasAgents) spots.push({ sentence: NO_AGENTS });
  if (times === undefined) spots.push({ sentence: NO_TIMES });
  else if (lengthOf(times) < MIN_INPUT_MS) {
    spots.push({
      sentence: `This ${input} covers only ${duration(lengthOf(times))}, with ${counted(requests, 'request')}. It takes at least ${MIN_INPUT_MS / 1000} seconds of data to call the server healthy.`,
    });
  }

  // Without any reads, `NO_READS` already says that no list can show.
  const lacksEvents = hasReads && !rows.some(({ shape }) => isEvents(shape));
  if (lacksEvents) spots.push({ sentence: NO_EVENTS, isMinor: true });
  if (bucketMs > PAUSE_MS) {
    spots.push({
      sentence: `This ${input} is judged in periods of ${duration(bucketMs)}, so shorter slowness or silence may not show. Choose a shorter time range to see it.`,
      isMinor: true,
    });
  }

  if (missed.length > 0) {
    spots.push({
      sentence: `Since its start, the API server has counted lists from etcd: ${missed.join(', ')}. They are from another time than this ${input}, or were not logged.`,
    });
  }

  return spots;
}

const LOST_FILES: readonly SkipKind[] = [
  'cut-file',
  'cut-json',
  'damaged-file',
  'unreadable-file',
  'deep-archive',
  'large-zip',
];
const LOST_PARTS: readonly SkipKind[] = [
  'unreadable',
  ...UNREAD_COUNTS,
  'not-text',
  'gcloud-yaml',
  'too-large',
  'too-deep',
];
/** A log that is being written or rotated has a broken line or two. */
const MAX_SKIPPED_SHARE = 0.1;

/** Finds the parts of the log that are missing. Names no file, so it suits anonymized reports. */
export function findMissingInput({ files, skipped }: LogReport): BlindSpot[] {
  const count = (kinds: readonly SkipKind[]): number =>
    sum(skipped.filter(({ kind }) => kinds.includes(kind)).map((each) => each.count));
  const [lostFiles, lostParts] = [count(LOST_FILES), count(LOST_PARTS)];
  const entries = lostParts + sum(files.map(({ events }) => events));
  const [cut, ...others] = joinPages(files.flatMap((file) => file.cut ?? []));
  const more = others.length > 0 ? ` ${counted(others.length, 'more export')} may be cut too.` : '';
  const unnamed = count(['not-broken-down']);
  const sentences: string[] = [];
  if (unnamed > 0) {
    sentences.push(
      `${counted(unnamed, 'request is', 'requests are')} not broken down, and missing from all figures here. Export more top values, so that fewer fall under "Other".`,
    );
  }

  if (count(['bad-count']) > 0) {
    sentences.push('Some counts could not be read, so the commonest requests may be missing.');
  }

  if (cut !== undefined) sentences.push(`${describeCut(cut)}${more} ${adviseCounting(cut)}`);
  if (lostFiles > 0) {
    sentences.push(
      `${counted(lostFiles, 'file')} could not be read to the end, so requests may be missing.`,
    );
  }

  if (lostParts > entries * MAX_SKIPPED_SHARE) {
    sentences.push(
      `${thousands(lostParts)} of ${counted(entries, 'entry', 'entries')} could not be read, so requests are missing.`,
    );
  }

  return [...sentences.map((sentence) => ({ sentence })), ...countedBlindSpots(files)];
}

/** Joins cut exports with the same total, which are pages of one search. Returns those that are still incomplete. */
function joinPages(cuts: readonly CutExport[]): CutExport[] {
  const joined = new Map<number | CutExport, CutExport>();
  for (const cut of cuts) {
    const key = cut.service === 'elastic' && cut.matched > 0 ? cut.matched : cut;
    const { rows = 0, isPartial = false } = joined.get(key) ?? {};
    joined.set(key, { ...cut, rows: rows + cut.rows, isPartial: isPartial || cut.isPartial });
  }

  return [...joined.values()].filter(
    // With `matched` 0 the total is unknown, so nothing shows that the export is complete.
    (cut) => cut.isPartial || cut.rows < cut.matched || cut.matched === 0,
  );
}

function describeCut({ rows, matched, isPartial }: CutExport): string {
  if (rows < matched) {
    return `The export has only ${thousands(rows)} of ${isPartial ? 'at least ' : ''}${counted(matched, 'event')}.`;
  }

  return isPartial
    ? `The export has ${counted(rows, 'row')}, and the log service says that there may be more.`
    : `The export has exactly ${counted(rows, 'row')}, a common limit, so it is probably cut.`;
}

function adviseCounting({ service }: CutExport): string {
  const query = (engine: string): string => `"etcd-list audit --print-query ${engine}"`;
  return service === 'elastic'
    ? `Export all pages, or count the log files with the query from ${query('duckdb')}.`
    : `To count all events, run the query from ${query(service ?? 'insights|kql|bigquery|athena|duckdb')}.`;
}

/** Lists that a scrape counted but the log lacks, such as `60 of events`; the most first. */
export function missedLists(
  { table }: RequestTally,
  { counted: scrape }: ServerFacts,
  names: Anonymizer | undefined,
): string[] {
  const lists = [...table.rows.values()].filter(({ shape }) => shape.kind === 'list');
  const logged = new Set(lists.map(({ shape }) => shape.resource));
  if (lists.some(({ shape }) => isEvents(shape))) logged.add('events');
  return [...(scrape?.fromEtcd ?? [])]
    .filter(([resource]) => !logged.has(resource))
    .sort(([, a], [, b]) => b.lists - a.lists)
    .map(([name, { lists: count }]) => `${thousands(count)} of ${names?.resource(name) ?? name}`);
}
