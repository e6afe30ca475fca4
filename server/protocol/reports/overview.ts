/** The answers of `metrics` and `usage` about one cluster. */
import * as v from 'valibot';
import { plainText } from '#common/text/escape';
import type { EtcdUsage } from './etcdUsage';
import type { MetricsRead } from './metrics';
import type { Advice, Cell, Finding, HealthCheck, Report, Status } from './report';
import { flag, MAX_NAME_LENGTH, oneOf, record, text, whole, type TypeOf } from '../messages/schema';
import type { UsageReport } from './usage';

/** What an overview has read of an etcd or a snapshot. */
export interface EtcdReading {
  readonly name: string;
  readonly etcdUsage: EtcdUsage;
}

export interface Bars {
  readonly title: string;
  /** `length` is from 0 to 1. */
  readonly rows: readonly {
    readonly name: string;
    readonly length: number;
    readonly figure: Cell;
  }[];
}

/** The database file, where its limit is known. */
export interface Gauge {
  readonly text: string;
  readonly sizeBytes: number;
  readonly limitBytes: number;
}

interface OverviewFinding extends Finding {
  /** `kind` and `reason` have the same values as in the JSON of `metrics`. */
  readonly kind?: string;
  readonly reason?: string | undefined;
}

/** The beginning of a report. Only JSON has its table; the screen has its bars. */
export interface OverviewPart extends Report {
  readonly question: 'load' | 'usage';
  readonly status: Status;
  readonly findings: readonly OverviewFinding[];
  readonly gauge?: Gauge | undefined;
  readonly bars?: Bars | undefined;
}

export interface Overview extends Pick<UsageReport, 'offersCount'> {
  /** Such as `prod`, `Kubernetes v1.34.3`, `2 API servers` and `watched for 30.0 s`. */
  readonly about: readonly string[];
  readonly health: readonly HealthCheck[];
  /** Sentences for an account that may not read the metrics: what it misses, and what still works. */
  readonly missing?: string | undefined;
  /** Sentences about a damaged snapshot, for the page in VS Code. */
  readonly damage?: string;
  /** The namespace that the context sets. */
  readonly namespace?: string | undefined;
  /** The most urgent first. A question without an answer has no part. */
  readonly parts: readonly OverviewPart[];
  /** Sentences about what could not be seen, and how to see it. */
  readonly blindSpots: readonly string[];
}

export const QUESTIONS = { load: 'API server load', usage: 'What fills etcd' } as const;

export const overviewTitle = (name: string): string => `Overview: ${plainText(name)}`;

export const OverviewParams = record({
  /** Chosen by the caller; progress carries it. */
  runId: text(200),
  /** How long to watch the API servers of a context. */
  seconds: whole(1, 3600),
  mayCountAll: v.exactOptional(flag),
});

/** The step that runs now, the answers so far, or the whole report behind the answer about usage. */
export type OverviewProgress = { readonly runId: string } & (
  { readonly text: string } | { readonly overview: Overview } | { readonly usage: UsageReport }
);

export interface OverviewRead extends Overview {
  /** The whole report of the interval that the load's answer is about. */
  readonly metrics?: MetricsRead;
  /** The whole report on an etcd. That of a context arrives earlier, as progress. */
  readonly usage?: UsageReport;
}

export interface OverviewPageReport extends Overview {
  /** True only for an API server: no other source shows its load. */
  readonly hasMetrics?: boolean;
}

export const OverviewAction = v.union([
  record({ kind: oneOf(['openMetrics', 'openUsage', 'openAuditLog', 'countAll']) }),
  record({
    kind: oneOf(['list']),
    resource: text(MAX_NAME_LENGTH),
    namespace: text(MAX_NAME_LENGTH),
    labelSelector: text(),
  }),
  /** `advice` is an index into `allAdvice`. */
  record({ kind: oneOf(['copy']), advice: whole(0, 100) }),
]);
export type OverviewAction = TypeOf<typeof OverviewAction>;

export const allAdvice = ({ parts }: Overview): Advice[] =>
  parts.flatMap(({ findings }) => findings.flatMap(({ advice }) => advice));
