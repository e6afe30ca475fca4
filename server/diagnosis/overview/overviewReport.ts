/** Joins the answers of `metrics` and `usage`. They do the judging and the wording. */
import { counted } from '#common/text/numbers';
import { DUMP_PATH, ruleText } from '#engine/scrape/live/requestsInFlight';
import type { LiveScrapes, ServerHealth } from '#engine/scrape/live/serverHealth';
import type { ServerReading, Watching } from '#engine/scrape/live/serverReading';
import type { EtcdReading, Overview, OverviewPart } from '#protocol/reports/overview';
import type { Status } from '#protocol/reports/report';
import { NOT_COUNTED, type UsageReport } from '#protocol/reports/usage';
import { SEVERITY_RANKS, sortBySeverity } from '#diagnosis/questions/verdict';
import { newerServerText } from '#explain/facts/newerServer';
import { describeMetrics } from '#diagnosis/metrics/output/describeMetrics';
import { periodText } from '#diagnosis/metrics/period';
import { metricsReport } from '#diagnosis/metrics/report';
import type { MetricsReport } from '#diagnosis/metrics/reportModel';
import { etcdReport } from '#diagnosis/usage/etcdReport';
import { describeFailedReads, judgeEtcd } from '#diagnosis/usage/etcdVerdict';
import { serverReport } from '#diagnosis/usage/serverReport';
import { describeLostGroups, judgeServer } from '#diagnosis/usage/serverVerdict';
import { accountBars, etcdGauge, MAX_BARS, resourceBars, serverGauge } from './overviewBars';

/** What one question adds to an overview. */
interface Answer extends Pick<Overview, 'health' | 'blindSpots'> {
  readonly part?: OverviewPart;
}

const MAX_ROWS = 3;
const MAX_FINDINGS = 3;

/** Builds the overview of a cluster from a reading of etcd or of an API server. `demoLoad` is from `sampleLoad`. */
export const overviewReport = (
  reading: EtcdReading | ServerReading,
  demoLoad?: OverviewPart,
): Overview => ('etcdUsage' in reading ? etcdOverview(reading, demoLoad) : serverOverview(reading));

function usagePart(
  status: Status,
  sentences: readonly string[],
  report: UsageReport,
): OverviewPart {
  return {
    question: 'usage',
    status,
    verdict: [sentences.join(' ')],
    // The facts are in the full report.
    findings: sortBySeverity(report.findings)
      .slice(0, MAX_FINDINGS)
      .map(({ facts: _facts, ...finding }) => finding),
    bars: resourceBars(report),
    tables: report.tables.slice(0, 1).map((table) => ({
      ...table,
      rows: table.rows.slice(0, MAX_ROWS).map(({ cells }) => ({ cells })),
      more: 0,
    })),
    notes: [],
  };
}

function etcdOverview({ name, etcdUsage: usage }: EtcdReading, load?: OverviewPart): Overview {
  const { status, health, sentences, contents, blindSpots, doubts } = judgeEtcd(usage);
  const report = etcdReport(usage, { top: MAX_BARS });
  const largestFirst = report.databases.toSorted((a, b) => b.sizeBytes - a.sizeBytes);
  const notes = largestFirst.slice(0, 1).map(({ text }) => text);
  const part = {
    ...usagePart(status, [...sentences, ...contents], report),
    gauge: etcdGauge(usage),
    notes,
  };
  const gaps = [...blindSpots, ...describeFailedReads(usage), ...doubts];
  const overview = { about: [name], health, blindSpots: gaps };
  if (load) return { ...overview, parts: [part, load] };

  const noLoad =
    'etcd cannot show who loads the API server: that needs a kubeconfig context or an audit log.';
  return { ...overview, parts: [part], blindSpots: [noLoad, ...overview.blindSpots] };
}

/** A sort key that puts the part with the gravest finding first. */
const rankOf = ({ status, findings: [first] }: OverviewPart): number =>
  SEVERITY_RANKS[status === 'trouble' && first ? first.severity : 'note'];

function serverOverview(reading: ServerReading): Overview {
  const { name, namespace, scrapes, serverUsage, noUsage } = reading;
  const about = [name];
  const join = (load: Answer, usage: Answer): Overview => ({
    about,
    namespace,
    ...((serverUsage ?? noUsage)?.offersCount && { offersCount: true }),
    health: [...load.health, ...usage.health],
    parts: [load, usage].flatMap(({ part }) => part ?? []).sort((a, b) => rankOf(a) - rankOf(b)),
    blindSpots: [...load.blindSpots, ...usage.blindSpots],
  });
  if (scrapes === undefined || 'why' in scrapes) {
    const { health, watching } = reading;
    const soFar = health && loadAnswer(reportOn({ older: [], newer: [], health }), watching);
    const usage = usageAnswer(reading, health, []);
    if (scrapes === undefined) return join(soFar ?? { health: [], blindSpots: [] }, usage);

    const why = scrapes.isForbidden
      ? `this account needs ${ruleText('/metrics', DUMP_PATH)}`
      : scrapes.why;
    const blindSpots = [`Who loads the cluster is unknown: ${why}.`];
    const overview = join({ health: soFar?.health ?? [], blindSpots }, usage);
    return scrapes.isForbidden ? { ...overview, missing: missingText(reading) } : overview;
  }

  const metrics = reportOn(scrapes);
  const { sample } = scrapes;
  const versions = [...new Set(metrics.servers.flatMap(({ version }) => version || []))];
  const usage = usageAnswer(reading, scrapes.health, versions);
  if (versions.length > 0) about.push(`Kubernetes ${versions.join(', ')}`);
  if (metrics.servers.length > 0) about.push(counted(metrics.servers.length, 'API server'));
  if (metrics.period && metrics.span === 'between') {
    about.push(`watched for ${periodText(metrics.period)}`);
  }

  return join(loadAnswer(metrics, sample && { sample, progress: 1 }), usage);
}

function missingText({ namespace, serverUsage }: ServerReading): string {
  const unknown = serverUsage === undefined ? 'load and storage are' : 'load is';
  const where = namespace === undefined ? 'a namespace that it may read' : `namespace ${namespace}`;
  return `This account may not read the cluster's metrics, so its ${unknown} not shown. You can still list objects with this tool in ${where}, and see what that costs.`;
}

function reportOn(scrapes: LiveScrapes): MetricsReport {
  const options = { sort: undefined, top: undefined, byServer: false, seconds: undefined };
  return metricsReport(scrapes.newer, scrapes.older, { ...options, ...scrapes });
}

function loadAnswer(metrics: MetricsReport, watching: Watching | undefined): Answer {
  const { health = [], verdict, findings, blindSpots = [] } = describeMetrics(metrics);
  const { allClear, timeSpent = [] } = metrics.verdict;

  // The card of a slow server names no requests, and an overview has no table of them.
  const isSlow = metrics.verdict.findings.some(
    ({ kind }) => kind === 'etcd' || kind === 'apiServer',
  );
  const part: OverviewPart = {
    question: 'load',
    status: metrics.status,
    verdict: allClear === undefined ? verdict.slice(0, 1) : [allClear],
    findings: findings.slice(0, MAX_FINDINGS).map((finding, i) => {
      const found = metrics.verdict.findings[i];
      return {
        ...finding,
        ...(found && { kind: found.kind, basis: found.basis, reason: found.reason }),
      };
    }),
    bars: watching && accountBars(watching),
    tables: [],
    notes: [...(isSlow ? timeSpent : []), ...metrics.notes],
  };
  return { part, health, blindSpots: allClear === undefined ? blindSpots : metrics.blindSpots };
}

/** The overview's part on what fills etcd, as an API server reports it. */
function usageAnswer(
  { serverUsage, noUsage, scrapes }: ServerReading,
  serverHealth: ServerHealth | undefined,
  loadVersions: readonly string[],
): Answer {
  if (noUsage?.offersCount) return { health: [], blindSpots: [NOT_COUNTED] };

  if (serverUsage === undefined) {
    const refused = noUsage?.isLockedOut ? 'everyday resources' : 'objects';
    const why = noUsage?.isForbidden
      ? `this account may neither read /metrics nor list ${refused} in all namespaces`
      : noUsage?.why;
    return {
      health: [],
      blindSpots: why === undefined ? [] : [`What fills etcd is unknown: ${why}.`],
    };
  }

  const { stored, health, blindSpots, status } = judgeServer(serverUsage);
  const report = serverReport(serverUsage, { top: undefined, now: serverUsage.scrapedAt ?? 0 });

  // A server that is not ready, or has not said so yet, may report old figures.
  const isInDoubt =
    serverHealth === undefined
      ? scrapes === undefined
      : serverHealth.readiness.failures > 0 || serverHealth.outage !== undefined;
  const shown = status === 'healthy' && isInDoubt ? 'unknown' : status;

  // The load's answer already says if one of `loadVersions` is newer than we know.
  const newerServer =
    loadVersions.length > 0 ? undefined : newerServerText([serverUsage.version ?? '']);
  const part = {
    ...usagePart(shown, stored.concat(newerServer ?? []), report),
    gauge: serverGauge(serverUsage),
  };
  return { part, health, blindSpots: [...blindSpots, ...describeLostGroups(serverUsage)] };
}
