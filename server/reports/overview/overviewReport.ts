/** Joins the answers of `metrics` and `usage`. They do the judging and the wording. */
import { counted } from '../../common/text/numbers';
import type { UnreadScrapes } from '../../metrics/scrape/model';
import { DUMP_PATH, ruleText } from '../../metrics/scrape/requestsInFlight';
import { isSick, type LiveScrapes, type ServerHealth } from '../../metrics/scrape/serverHealth';
import type { ServerUsage } from '../../metrics/scrape/serverUsage';
import type { EtcdUsage } from '../../protocol/etcdUsage';
import type { Overview, OverviewPart } from '../../protocol/overview';
import type { Report, Status } from '../../protocol/report';
import { newerServerText } from '../facts/newerServer';
import { describeMetrics } from '../metrics/describeMetrics';
import { periodText } from '../metrics/period';
import { metricsReport, type MetricsReport } from '../metrics/report';
import { describeTrouble } from '../usage/describeTrouble';
import { etcdReport } from '../usage/etcdReport';
import { judgeEtcd } from '../usage/etcdVerdict';
import { serverReport } from '../usage/serverReport';
import { judgeServer } from '../usage/serverVerdict';

interface EtcdReading {
  readonly name: string;
  readonly etcdUsage: EtcdUsage;
}

interface ServerReading {
  readonly name: string;
  readonly serverUsage?: ServerUsage;
  readonly whyNoUsage?: string;
  /** What is known before `scrapes`. */
  readonly health?: ServerHealth;
  /** Absent while the servers are still watched. */
  readonly scrapes?: LiveScrapes | UnreadScrapes;
}

const MAX_ROWS = 3;
const MAX_FINDINGS = 3;

export const overviewReport = (reading: EtcdReading | ServerReading): Overview =>
  'etcdUsage' in reading ? etcdOverview(reading) : serverOverview(reading);

/** Without its remedies: a part of them may be unsafe. */
function usagePart(status: Status, sentences: readonly string[], { tables }: Report): OverviewPart {
  return {
    question: 'usage',
    status,
    verdict: [sentences.join(' ')],
    findings: [],
    tables: tables.slice(0, 1).map((table) => ({
      ...table,
      rows: table.rows.slice(0, MAX_ROWS).map(({ cells }) => ({ cells })),
      more: 0,
    })),
    notes: [],
  };
}

function etcdOverview({ name, etcdUsage: usage }: EtcdReading): Overview {
  const { sentences, remedies, doubts } = judgeEtcd(usage);
  const isTrouble = remedies.length > 0 || describeTrouble(usage, usage.isSnapshot) !== '';
  const isSure = doubts.length === 0 && usage.silent.length === 0;
  const status = isTrouble ? 'trouble' : isSure ? 'healthy' : 'unknown';
  const report = etcdReport(usage, { top: MAX_ROWS });
  const databases = report.databases.slice(0, 1).map(({ text }) => text);
  return {
    about: [name],
    parts: [{ ...usagePart(status, sentences, report), notes: databases }],
    blindSpots: [
      'etcd cannot show who loads the API server: that needs a kubeconfig context or an audit log.',
      ...doubts,
    ],
  };
}

function serverOverview(reading: ServerReading): Overview {
  const { name, health, scrapes } = reading;
  if (scrapes === undefined) {
    const { parts, blindSpots } = storedOverview(reading, health, []);
    const load = health && loadPart(reportOn({ older: [], newer: [], health }));
    return { about: [name], parts: load ? [load, ...parts] : parts, blindSpots };
  }
  if ('why' in scrapes) {
    const { parts, blindSpots } = storedOverview(reading, health, []);
    const why = scrapes.isForbidden
      ? `this account needs ${ruleText('/metrics', DUMP_PATH)}`
      : scrapes.why;
    const unknown = `Who loads the cluster is unknown: ${why}.`;
    return { about: [name], parts, blindSpots: [unknown, ...blindSpots] };
  }
  const metrics = reportOn(scrapes);
  const load = loadPart(metrics);
  const versions = [...new Set(metrics.servers.flatMap(({ version }) => version || []))];
  const { parts, blindSpots } = storedOverview(reading, scrapes.health, versions);
  // A database at its limit explains writes that fail, but not a client's load or a sick server.
  const kind = metrics.verdict.findings[0]?.kind ?? 'etcd';
  const usageLeads =
    parts[0]?.status === 'trouble' &&
    (kind === 'etcd' || kind === 'failed') &&
    !isSick(scrapes.health);
  const about = [name];
  if (versions.length > 0) about.push(`Kubernetes ${versions.join(', ')}`);
  if (metrics.servers.length > 0) about.push(counted(metrics.servers.length, 'API server'));
  if (metrics.period && metrics.span === 'between')
    about.push(`watched for ${periodText(metrics.period)}`);
  return {
    about,
    parts: usageLeads ? [...parts, load] : [load, ...parts],
    // Without findings, the verdict has them.
    blindSpots: [...(load.findings.length > 0 ? metrics.blindSpots : []), ...blindSpots],
  };
}

function reportOn(scrapes: LiveScrapes): MetricsReport {
  const options = { sort: undefined, top: undefined, byServer: false, seconds: undefined };
  return metricsReport(scrapes.newer, scrapes.older, { ...options, ...scrapes });
}

function loadPart(metrics: MetricsReport): OverviewPart {
  const { verdict, findings } = describeMetrics(metrics);
  return {
    question: 'load',
    status: metrics.status,
    verdict: verdict.slice(0, 1),
    findings: findings.slice(0, MAX_FINDINGS).map((finding, i) => {
      const found = metrics.verdict.findings[i];
      return {
        ...finding,
        ...(found && { kind: found.kind, basis: found.basis, reason: found.reason }),
      };
    }),
    tables: [],
    notes: metrics.notes,
  };
}

/** `versions` are those that the load's verdict is about, which names a newer server itself. */
function storedOverview(
  { serverUsage, whyNoUsage, scrapes }: ServerReading,
  health: ServerHealth | undefined,
  versions: readonly string[],
): Pick<Overview, 'parts' | 'blindSpots'> {
  if (serverUsage === undefined) {
    const blindSpots =
      whyNoUsage === undefined ? [] : [`What fills etcd is unknown: ${whyNoUsage}.`];
    return { parts: [], blindSpots };
  }
  const { sentences, blindSpots, status, writes } = judgeServer(serverUsage);
  const report = serverReport(serverUsage, { top: undefined, now: serverUsage.scrapedAt ?? 0 });
  const newerServer = newerServerText(versions);
  // Beside the load of this moment, the writes since the start would mislead.
  const stored = sentences.filter(
    (text, i) => (i === 0 || text !== writes) && text !== newerServer,
  );
  // A server that is not ready, or has not said so yet, may report old figures.
  const isInDoubt =
    health === undefined
      ? scrapes === undefined
      : health.readiness.failures > 0 || health.outage !== undefined;
  const shown = status === 'healthy' && isInDoubt ? 'unknown' : status;
  return { parts: [usagePart(shown, stored, report)], blindSpots };
}
