/** The arguments of `audit`. */
import { cellText } from '#common/text/escape';
import { QUERY_ENGINES, type QueryEngine } from '#protocol/reports/audit';
import { usageError } from '../exit';
import { parseDuration } from './quantities';
import { CONNECTION_FLAGS } from './connection';
import { contextFlags } from './contextFlags';
import {
  givenFlags,
  oneOf,
  parsed,
  readFlags,
  repeated,
  text,
  toggle,
  type CommandSpec,
  type Given,
  type Values,
} from './flags';
import { auditHelp } from './help';
import { clusterPlan, METRICS_FLAG, VERSION_FLAG, type ClusterPlan } from './serverFlags';
import { outputFlag, topFlag } from './sharedFlags';
import type { RequestFilter } from '#protocol/reports/requestFilter';

const DEFAULT_TOP = 8;
const DETAILED_TOP = 20;

const REQUEST_FLAGS = {
  suffered: toggle(
    '--suffered',
    'Print only requests that took 1s (lists: 30s), failed or got 429',
  ),
  slow: parsed(
    '--slow <duration>',
    'Print only requests that took this long (lists: 30s), except 429s and health checks; also sets the limit of --suffered',
    parseDuration,
  ),
  status: parsed(
    '--status <codes>',
    'Print only requests with these statuses, such as 403,409',
    parseStatuses,
  ),
};

const FLAGS = {
  since: parsed(
    '--since <time>',
    'Start at a time in UTC, such as 08:15 or 2026-03-04T08:15, or a duration before the end of the log, such as 30m',
    parseTime,
  ),
  until: parsed(
    '--until <time>',
    'End at a time in UTC, or a duration before the end of the log',
    parseTime,
  ),
  caller: text('--caller <name>', 'Show only this program, user agent, user or address'),
  requests: toggle('--requests', 'Print the requests themselves, one a line'),
  ...REQUEST_FLAGS,
  verbose: toggle('--verbose', 'Show all findings with their evidence, and all advice'),
  metrics: METRICS_FLAG,
  keys: repeated(
    '--keys <resource=n>',
    'Number of objects of a resource, such as pods=20000; can be repeated',
  ),
  anonymize: toggle('--anonymize', "Replace all names except Kubernetes' own, also in selectors"),
  top: topFlag(
    `Show at most n rows, 0 for all (default: ${DEFAULT_TOP}; ${DETAILED_TOP} with --caller or --verbose)`,
  ),
  output: outputFlag(['table', 'csv', 'json', 'html']),
  printQuery: parsed(
    '--print-query <engine>',
    `Print a query that counts a large log where it is stored: ${QUERY_ENGINES.join('|')}`,
    (name, raw) => oneOf(name, raw, QUERY_ENGINES),
  ),
  kubernetesVersion: VERSION_FLAG,
  featureGates: text('--feature-gates <list>', 'Feature gates of the API server'),
  ...contextFlags('Take the version, feature gates and object counts from this context'),
  ...CONNECTION_FLAGS,
};

const QUERY_FLAGS = { since: FLAGS.since, until: FLAGS.until, printQuery: FLAGS.printQuery };

type ReportFlags = Pick<Values<typeof FLAGS>, 'anonymize' | 'verbose' | 'output'>;

export interface AuditPlan extends ClusterPlan, ReportFlags {
  readonly command: 'audit';
  /** Logs; `-` is standard input. */
  readonly files: readonly string[];
  /** The demo's sample log takes the place of standard input. */
  readonly readsSample?: true;
  readonly keys: ReadonlyMap<string, number>;
  readonly selection: Pick<Values<typeof FLAGS>, 'since' | 'until' | 'caller'>;
  /** Set with `--requests`. */
  readonly requests?: RequestFilter | undefined;
  /** Maximum number of table rows. */
  readonly top: number;
}

export interface AuditQueryPlan {
  readonly command: 'auditQuery';
  readonly engine: QueryEngine;
  /** As typed: the engine expands wildcards. */
  readonly files: readonly string[];
  /** A negative number counts back from the end of the log. */
  readonly since: number | undefined;
  readonly until: number | undefined;
}

export const auditCommand: CommandSpec<typeof FLAGS, AuditPlan | AuditQueryPlan> = {
  description: 'Find out whose lists load the API server and etcd',
  help: auditHelp,
  operands: { '[files...]': 'audit logs or logs of kube-apiserver, or - for standard input' },
  flags: FLAGS,
  plan(files, given, { env, isDemo }) {
    const { since, until, printQuery } = readFlags(QUERY_FLAGS, given);
    if (since !== undefined && until !== undefined && isLater(since, until)) {
      throw usageError('--since is later than --until: swap them');
    }

    if (printQuery !== undefined) return queryPlan(printQuery, files, given);

    if (files.length === 0 && isDemo !== true) {
      throw usageError(
        'FILE is missing: name audit logs of the API server, or - for standard input',
      );
    }

    const cluster = clusterPlan(given, env);
    const { caller, verbose, keys, anonymize, top, output } = readFlags(FLAGS, given);
    return {
      command: 'audit',
      ...(files.length === 0 ? { files: ['-'], readsSample: true } : { files }),
      ...cluster,
      keys: new Map(keys.map(parseKeyCount)),
      anonymize,
      selection: { since, until, caller },
      requests: requestFilter(given),
      verbose,
      top: top ?? (verbose || caller !== undefined ? DETAILED_TOP : DEFAULT_TOP),
      output,
    };
  },
};

function requestFilter(given: Given<typeof FLAGS>): RequestFilter | undefined {
  const { requests, since, until, caller, suffered, slow, status } = readFlags(FLAGS, given);
  const [filter] = givenFlags(REQUEST_FLAGS, given);
  if (!requests && filter) {
    throw usageError(`${filter.name} selects single requests: add --requests`);
  }

  if (!requests) return undefined;

  if (given.top !== undefined) {
    throw usageError('--requests prints all requests that match: leave out --top');
  }

  return { since, until, caller, suffered, slowMs: slow, statuses: status };
}

function parseStatuses(flag: string, raw: string): number[] {
  if (/^[1-5]\d\d(?:[, ]+[1-5]\d\d)*$/.test(raw)) return raw.split(/[, ]+/).map(Number);

  throw usageError(`${flag} "${cellText(raw)}": write HTTP statuses, such as 429 or 403,409`);
}

function queryPlan(
  engine: QueryEngine,
  files: readonly string[],
  given: Given<typeof FLAGS>,
): AuditQueryPlan {
  const { since, until } = readFlags(QUERY_FLAGS, given);
  const own = givenFlags(QUERY_FLAGS, given).map(({ name }) => name);
  const other = givenFlags(FLAGS, given).find(({ name }) => !own.includes(name));
  if (other !== undefined) {
    throw usageError(`${other.name} does not change the query: add it when audit reads the result`);
  }

  // A time of day is parsed as one on 1970-01-01. Only reading the log would give its date.
  if ([since, until].some((at) => at !== undefined && at >= 0 && at < DAY_MS)) {
    throw usageError(
      '--print-query needs a time with a date, such as 2026-03-04T08:15, or a duration, such as 30m',
    );
  }

  if (engine !== 'duckdb' && files.length > 0) {
    throw usageError(
      `--print-query ${engine} takes no file: the query's comments say what it reads`,
    );
  }

  if (engine === 'duckdb' && (files.length === 0 || files.includes('-'))) {
    throw usageError('--print-query duckdb needs the names of the logs, such as "logs/*.gz"');
  }

  return { command: 'auditQuery', engine, files, since, until };
}

/** Whether time `a` is surely after `b`. False for times of day, which may lie on both sides of midnight. */
const isLater = (a: number, b: number): boolean => a > b && (a < 0 || b >= DAY_MS);

const TIME =
  /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?))? ?(?:Z|UTC|([+-]\d\d:\d\d))?$/i;
const DURATION = /^(?=.)(?:(\d+)d)?((?:[\d.]+(?:h|m|s|ms))*)$/;
const DAY_MS = 86_400_000;

/**
 * Parses `--since` or `--until` into milliseconds. A duration counts back from the end of the log,
 * and is returned as a negative number.
 */
function parseTime(flag: string, raw: string): number {
  const isTimeOfDay = /^\d\d:[\d:.]+ ?(?:Z|UTC)?$/i.test(raw);
  const at = parseDate(isTimeOfDay ? `1970-01-01T${raw}` : raw) ?? parseAge(flag, raw);
  if (at === undefined) {
    throw usageError(
      `${flag} "${cellText(raw)}" is not a time, such as 2026-03-04T08:15, or a duration, such as 30m`,
    );
  }

  return at;
}

function parseDate(raw: string): number | undefined {
  const [, date, time = '00:00', zone = 'Z'] = TIME.exec(raw) ?? [];
  const at = Date.parse(`${date ?? ''}T${time}${zone}`);
  return at >= 0 ? at : undefined;
}

function parseAge(flag: string, raw: string): number | undefined {
  const found = DURATION.exec(raw);
  if (found === null) return undefined;

  const [, days = '0', rest = ''] = found;

  // Even a duration of 0 must be negative, since 0 is the time of day 00:00.
  return -Math.max(Number.MIN_VALUE, Number(days) * DAY_MS + parseDuration(flag, rest || '0'));
}

function parseKeyCount(raw: string): readonly [string, number] {
  const [, resource, count] = /^([^=]+)=(\d{1,12})$/.exec(raw.trim()) ?? [];
  if (resource !== undefined) return [resource.toLowerCase(), Number(count)];

  throw usageError(`--keys "${cellText(raw)}": write a resource and a number, such as pods=20000`);
}
