/** Makes the report of the audit page, as `etcd-list audit` does. */
import { basename, dirname, relative } from 'node:path';
import { clusterName } from '#common/reports/auditNames';
import type { Clock } from '#common/time/clock';
import { cellText, plainText } from '#common/text/escape';
import { shareText } from '#common/text/figures';
import { bytesText, counted, thousands } from '#common/text/numbers';
import { asSentence } from '#common/text/sentences';
import { describeFailure } from '#engine/notices/describeFailure';
import { whyUnreadable } from '#engine/notices/unreadableFile';
import { METRICS_UNREAD } from '#engine/notices/serverWarnings';
import type {
  AuditPageReport,
  AuditParams,
  AuditRequestsParams,
} from '#protocol/reports/auditPage';
import type { FactSources } from '#diagnosis/audit/askFacts';
import { auditLogs, isEmpty, logNamer, type AuditOfLogs } from '#diagnosis/audit/auditLogs';
import { pageReport } from '#diagnosis/audit/layOutAudit';
import { UnreadableLog } from '#diagnosis/audit/log/logReport';
import type { LogProgress } from '#diagnosis/audit/log/readLogs';
import {
  COUNTED_ROWS,
  hasCountedRows,
  listRequests,
  type ListedRequest,
} from '#diagnosis/audit/requests/listRequests';
import { requestTable } from '#diagnosis/audit/requests/requestTable';
import { tryFlowSchemas } from '#diagnosis/audit/tryFlowSchemas';
import { trySample } from '#diagnosis/audit/trySample';
import type { Evidence } from '#explain/facts/evidence';
import { gatherFacts } from '#explain/facts/gatherFacts';
import { sampleLogStream } from '#engine/sources/demo/sampleAuditLog';
import { countStored } from '#engine/sources/usage/countStored';
import { connectionEvidence, settingsEvidence } from '../connections/known/connectionFacts';
import { onConnection } from '../connections/onConnection';
import type { OpenConnection } from '../connections/openConnection';
import { badRequest, cancelled } from '../editor/failures';
import type { Services } from '../requests/services';

const PROGRESS_EVERY_MS = 200;
const MICROSECOND = 0.001;
const MAX_SHOWN_REQUESTS = 10_000;

interface Work {
  readonly signal: AbortSignal;
  readonly progress: (text: string) => void;
}

export async function readAudit(
  params: AuditParams,
  parts: Services,
  work: Work,
  connection: OpenConnection | undefined,
): Promise<AuditPageReport> {
  const { range, anonymize } = params;

  // The Kubernetes version comes from the settings, or else from a context, or else from the log.
  const given = settingsEvidence(parts.settings.current);
  const warnings = new Set<string>();

  // Without a connection, nothing of the open cluster is used: the log may be from another one.
  const sources: FactSources = connection
    ? clusterSources(connection, given, parts, work, {
        anonymize,
        warn: (text) => warnings.add(text),
      })
    : { facts: (ofLog) => Promise.resolve(gatherFacts([...given, ofLog])) };
  const shown: { version?: string } = {};
  const keepVersion: FactSources['facts'] = (ofLog, toCount) => {
    if (ofLog.version !== undefined) shown.version = ofLog.version;
    return sources.facts(ofLog, toCount);
  };

  const reading = { ...sources, facts: keepVersion };
  const audit = await readLogs(params, reading, parts.clock, work);
  if (isEmpty(audit.report)) {
    throw badRequest(range ? 'This time range has no request.' : noRequests(audit));
  }

  const report = { ...audit.report, warnings: [...audit.report.warnings, ...warnings] };
  return pageReport(
    { ...audit, report },
    {
      ...shown,
      isNarrowed: range !== null,
      cluster: connection ? clusterName(connection.name, anonymize) : null,
    },
  );
}

const noRequests = ({ report: { warnings } }: AuditOfLogs): string =>
  [
    'Found no request, and no log line that states a known reason for a failure. Choose an audit log, or a log of kube-apiserver, etcd or kine.',
    ...warnings.map((text) => `${cellText(text)}.`),
  ].join(' ');

async function readLogs(
  { paths, range, anonymize }: AuditParams,
  sources: FactSources,
  clock: Clock,
  work: Work,
): Promise<AuditOfLogs> {
  const nameLog = logNamer(anonymize);
  const folder = dirname(paths?.[0] ?? '');
  try {
    return await auditLogs(paths ?? ['-'], {
      ...sources,
      // The end of a range is the start of the timeline's next bucket.
      ...(range && { since: range.since, until: range.until - MICROSECOND }),
      ...(paths === null && { stdin: sampleLogStream }),
      anonymize,
      nameLog: (file) => nameLog({ ...file, path: relative(folder, file.path) }),
      onProgress: progressReporter(clock, work),
      clock,
      signal: work.signal,
    });
  } catch (error) {
    throw readFailure(error, work);
  }
}

/** The text of `etcd-list audit --requests`, in the order of time. */
export async function readRequests(
  { paths, filter }: AuditRequestsParams,
  clock: Clock,
  work: Work,
): Promise<{ text: string }> {
  const shown: ListedRequest[] = [];
  const { count, logs } = await listRequests(paths ?? ['-'], filter, {
    ...(paths === null && { stdin: sampleLogStream }),
    onProgress: progressReporter(clock, work),
    clock,
    signal: work.signal,
    write: (requests) => {
      shown.push(...requests.slice(0, MAX_SHOWN_REQUESTS - shown.length));
      return Promise.resolve();
    },
  }).catch((error: unknown) => {
    throw readFailure(error, work);
  });
  if (count === 0) {
    throw badRequest(
      hasCountedRows(logs)
        ? asSentence(COUNTED_ROWS)
        : 'The log has no such request now. Refresh the page.',
    );
  }

  shown.sort((a, b) => Date.parse(a.time ?? '') - Date.parse(b.time ?? '') || 0);
  const rest =
    count > shown.length
      ? `. These are the log's first ${thousands(shown.length)}: etcd-list audit --requests prints all.`
      : '';
  return { text: `# ${counted(count, 'request')}${rest}\n${requestTable()(shown)}` };
}

function readFailure(error: unknown, { signal }: Work): unknown {
  if (signal.aborted) return cancelled();
  if (!(error instanceof UnreadableLog)) return error;

  const why = whyUnreadable(error.cause, Infinity);
  return badRequest(`${fileName(error.path)} cannot be read: ${why}.`);
}

function clusterSources(
  connection: OpenConnection,
  given: readonly Evidence[],
  { holder }: Services,
  work: Work,
  { anonymize, warn }: { anonymize: boolean; warn: (text: string) => void },
): FactSources {
  const { source, root } = connection;
  const facts: FactSources['facts'] = (ofLog, toCount) =>
    onConnection(connection, work.signal, async (signal) => {
      work.progress(`Counting the objects of ${plainText(connection.name)}…`);
      const status = connection.status(holder.rangeStreamGate);
      const described = connectionEvidence(
        status,
        await source.describeServer(signal, () => warn(METRICS_UNREAD)),
      );
      const evidence = [...given, ofLog, described];
      const known = gatherFacts(evidence, root);
      const { etcd } = source;
      if (etcd === undefined) return known;

      const stored = await countStored(etcd.reader, etcd, toCount(known), signal);
      return gatherFacts([...evidence, { origin: described.origin, stored }], root);
    });
  const describe = (error: unknown): string => describeFailure(error, connection.remedies).text;
  const sample: FactSources['sample'] = (request, known, isLimited) =>
    onConnection(connection, work.signal, (signal) => {
      work.progress(`Measuring the heaviest lists in ${plainText(connection.name)}…`);
      return trySample(request, source, known, { signal, anonymize, describe, warn, isLimited });
    });
  const flowSchemas: FactSources['flowSchemas'] = () =>
    onConnection(connection, work.signal, (signal) =>
      tryFlowSchemas(source, { signal, anonymize, describe, warn }),
    );
  return { facts, sample, flowSchemas };
}

function progressReporter(clock: Clock, { progress }: Work): (read: LogProgress) => void {
  let nextAt = 0;
  return ({ done, total, path }) => {
    if (clock.monotonic() < nextAt) return;

    nextAt = clock.monotonic() + PROGRESS_EVERY_MS;
    const part =
      total === undefined ? bytesText(done) : `${shareText(done, total)} of ${bytesText(total)}`;
    progress(`Reading ${fileName(path)}: ${part}…`);
  };
}

const fileName = (path: string): string =>
  path === '-' ? 'the sample log' : plainText(basename(path));
