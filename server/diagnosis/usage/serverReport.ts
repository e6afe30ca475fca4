/** The report on what an API server says about its etcd. */
import { perSecondText, shareText } from '#common/text/figures';
import { bytesText, counted, thousands } from '#common/text/numbers';
import { SERVER_LEASES } from '#engine/scrape/requests/ownReads';
import type {
  ReportedResource,
  ResourceWrites,
  ServerUsage,
} from '#engine/scrape/storage/serverUsage';
import type { Table } from '#protocol/reports/report';
import type { UsageItem, UsageReport } from '#protocol/reports/usage';
import {
  estimated,
  measured,
  numberColumn,
  tableOf,
  textColumn,
  type ColumnOf,
} from '#protocol/reportLayout/table';
import type { Top } from './chooseTables';
import { describeDatabase } from './etcdReport';
import { commandsNote } from './maintenance';
import {
  briefNotes,
  isHeartbeat,
  isUncounted,
  judgeServer,
  knownBytes,
  lacksSize,
  serverNotes,
  spanText,
} from './serverVerdict';

interface ServerReportOptions {
  readonly top: Top;
  /** Milliseconds since 1970. */
  readonly now: number;
  /** Names the gaps of an API server's metrics without their reasons. */
  readonly isBrief?: boolean;
}

/** Maximum rows of each kind, without `top`. */
const SHOWN = { all: 8, sized: 5, unsized: 3, uncounted: 3, written: 3 };
/** Without `top`, resources below this share of the known sizes are left out. */
const MIN_SHARE = 0.01;

const SNAPSHOT_STEP = 'If you run etcd, a snapshot shows more: "etcd-list usage --snapshot FILE".';
const ETCD_STEP =
  'To see what takes the space, run "etcd-list usage" with --endpoints or --snapshot.';
const AUDIT_STEP = 'An audit log names the clients: "etcd-list audit AUDIT_LOG".';

export function serverReport(usage: ServerUsage, options: ServerReportOptions): UsageReport {
  const { top, now } = options;
  const isBrief = options.isBrief && usage.hasMetrics && usage.etcd === undefined;
  const { sentences, remarks, health, findings, caveats } = judgeServer(usage);

  // A cloud provider gives no access to etcd, so its users cannot take a snapshot.
  const ofServer = usage.provider === undefined ? [SNAPSHOT_STEP, AUDIT_STEP] : [AUDIT_STEP];
  const steps = usage.isFromEtcd ? [ETCD_STEP] : ofServer;
  const hasCommands = findings.some(({ advice }) => advice.some(({ commands }) => commands));
  return {
    health,
    verdict: findings.length > 0 ? [...sentences.slice(0, 1), ...caveats] : sentences,
    findings,
    tables: [
      resourceTable(usage, top),
      ...(usage.writes.length > 0 ? [writesTable(usage, top)] : []),
    ],
    notes: [
      ...(usage.rows.length > 0 ? [totalText(usage)] : []),
      ...(isBrief ? [] : [[...remarks, ...steps].join(' ')]),
      ...(hasCommands ? [commandsNote()] : []),
      ...(isBrief ? briefNotes(usage, now) : serverNotes(usage, now)),
    ],
    objects: [],
    databases: usage.etcd?.databases.map((database) => describeDatabase(database)) ?? [],
    hasAlarm: Boolean(usage.etcd?.alarms.length),
    ...(usage.offersCount && { offersCount: true }),
  };
}

export function averageBytes({ keys, bytes }: ReportedResource): number | undefined {
  if (keys === undefined || bytes === undefined) return undefined;
  return keys === 0 ? 0 : Math.round(bytes / keys);
}

/** The large resources, and then those of unknown size, since they may be what fills etcd. */
function leadingRows(usage: ServerUsage, top: number | undefined): ReportedResource[] {
  const { rows } = usage;
  const minBytes = top === undefined ? MIN_SHARE * knownBytes(usage) : 0;
  const sized = rows.filter(({ bytes = 0 }) => bytes > minBytes).slice(0, top ?? SHOWN.sized);
  const unsized = rows.filter((row) => lacksSize(row) && !isUncounted(row));
  const room = Math.max(
    (top ?? SHOWN.all) - sized.length,
    Math.min(top ?? Infinity, SHOWN.unsized),
  );
  const uncounted = rows.filter((row) => isUncounted(row) && !sized.includes(row));
  return [
    ...sized,
    ...unsized.filter(({ resource }, i) => i < room || resource === 'events'),
    ...uncounted.slice(0, Math.max(top ?? 0, SHOWN.uncounted)),
  ];
}

function shownRows(usage: ServerUsage, top: Top): ReportedResource[] {
  if (top !== 'page' && top !== Infinity) return leadingRows(usage, top);

  const rest = usage.rows.filter(({ keys }) => keys !== 0 || top === Infinity);
  return [...new Set([...leadingRows(usage, undefined), ...rest])];
}

function resourceTable(usage: ServerUsage, top: Top): Table<UsageItem> {
  const total = knownBytes(usage);
  const shown = shownRows(usage, top);
  const sizes: ColumnOf<ReportedResource>[] = [
    numberColumn('Size', ({ bytes }) => estimated(bytes, bytesText)),
    numberColumn('Share', ({ bytes }) =>
      estimated(bytes && bytes / total, (share) => shareText(share, 1), ''),
    ),
    numberColumn('Average', (row) => estimated(averageBytes(row), bytesText)),
  ];
  return tableOf<ReportedResource, UsageItem>(shown, {
    title: 'Resources',
    more: top === 'page' ? 0 : usage.rows.length - shown.length,
    columns: [
      textColumn('Resource', ({ resource }) => resource),
      numberColumn('Objects', ({ keys }) => measured(keys, thousands)),
      ...(total > 0 ? sizes : []),
    ],
    item: ({ resource, keys = 0, bytes = 0 }) => ({
      bar: {
        // Without any sizes, the bars compare the numbers of objects.
        live: total > 0 ? bytes : keys,
        history: 0,
        margin: 0,
        isEstimated: total > 0,
        isCount: total === 0,
      },
      measure: { resource, namespace: usage.namespace ?? '' },
    }),
  });
}

function writtenName(row: ResourceWrites): string {
  if (row.resource === SERVER_LEASES) return `${row.resource} (API server's heartbeats)`;
  return isHeartbeat(row) ? `${row.resource} (heartbeats)` : row.resource;
}

function writesTable(usage: ServerUsage, top: Top): Table<never> {
  const count = (
    header: string,
    field: 'writes' | 'create' | 'update' | 'delete',
  ): ColumnOf<ResourceWrites> => numberColumn(header, (row) => measured(row[field], thousands));
  const rows = top === 'page' ? 5 : (top ?? SHOWN.written);
  return tableOf(usage.writes.slice(0, rows), {
    title: `Most written ${spanText(usage)}`,
    columns: [
      textColumn('Resource', writtenName),
      count('Writes', 'writes'),
      numberColumn('Per second', ({ perSecond }) => measured(perSecond, perSecondText)),
      count('Creates', 'create'),
      count('Updates', 'update'),
      count('Deletes', 'delete'),
    ],
  });
}

function totalText(usage: ServerUsage): string {
  const { rows, hasAllResources } = usage;
  const objects = rows.reduce((sum, { keys = 0 }) => sum + keys, 0);
  const atLeast = hasAllResources && !rows.some(isUncounted) ? '' : 'at least ';
  const bytes = knownBytes(usage);
  const size = bytes > 0 ? `, ${bytesText(bytes)} where the size is known` : '';
  return `Total: ${atLeast}${counted(objects, 'object')}${size}.`;
}
