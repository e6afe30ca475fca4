import { OBJECTIVE_MS } from '#diagnosis/questions/tuning';

/**
 * What every engine's query returns: one row for each period, sender, request shape, status and reason.
 * Only `requestURI`, `verb`, `userAgent` and `requests` are required; an empty cell is unknown.
 * Figures "of the sender" or "of the shape" cover all periods if the engine can, else the row.
 */
export const COLUMNS = [
  /** The period's length in seconds, one of `PERIODS`. Periods start at its multiples. */
  'period',
  /** When the first and the last request began: milliseconds since 1970, or ISO 8601. */
  'firstAt',
  'lastAt',
  'userAgent',
  /** The impersonated user, if there is one. All nodes are `system:node:*`. */
  'username',
  /** Who logged in, if the user is impersonated. */
  'impersonator',
  /** The sender's distinct first source addresses, or its users if more and not impersonated. */
  'copies',
  /** One of the sender's addresses. */
  'sourceIP',
  'verb',
  /**
   * One request of the row, or a pattern with `*` for names. It has only `SHAPE_OPTIONS`, and
   * `continue=x` for a token. The row's other requests differ only in namespace, name, a
   * resourceVersion other than 0, and the values in selectors.
   */
  'requestURI',
  /** Distinct selectors of the shape, if rows do not keep them apart. Names in fields do not count. */
  'selectors',
  /** The HTTP status. */
  'code',
  /** `RequestReceived` for requests that never ended, `Panic`, or else empty. */
  'stage',
  /** The number of requests, whatever stages each has. A watch counts when it starts. */
  'requests',
  /** The sum of the requests' durations. Ignored for watches. */
  'totalMs',
  /** Sums of the annotations `apiserver.latency.k8s.io/`, which only slow requests have. */
  'queueMs',
  'etcdMs',
  'sendingMs',
  'webhookMs',
  /** Watches that ended within a minute, and the sum of their durations. */
  'shortWatches',
  'shortWatchMs',
  /** Up to 20 namespaces of the row, separated by spaces. Default: that of `requestURI`. */
  'namespaceNames',
  /** Distinct namespaces of the shape. */
  'namespaces',
  /** The most written object, as `NAMESPACE/NAME`, and its writes. */
  'target',
  'targetWrites',
  /** Requests of the shape for each distinct continue token. */
  'samePage',
  /** The admission webhook that could not be called. */
  'webhook',
  /** The sum of `requests` before the lightest rows were dropped, plus lines that the engine could not read. */
  'allRequests',
  /** The id of the stated reason, `OTHER_REASON` or `NO_MESSAGE`. Results of 0.2.0 lack it. */
  'reason',
  /** The webhook, kind or quota that one request of the row names with that reason. */
  'reasonName',
  /** The requests with `IS_FAILED` before any row was dropped. Results up to 0.3.0 lack it. */
  'allFailed',
] as const;

/** The `reason` of an error whose message is not in the table of reasons. */
export const OTHER_REASON = 'other';

/** The `reason` of all other rows. It is not empty, since readers take an empty cell for a missing column. */
export const NO_MESSAGE = 'none';

export type QueryColumn = (typeof COLUMNS)[number];

/** The most that CloudWatch Logs Insights returns. A query keeps failed rows first, then the heaviest. */
export const MAX_RESULT_ROWS = 10_000;

/** Failed or refused, in the syntax of every engine. Healthy clients often get 404. */
export const IS_FAILED = 'code >= 400 and code != 404';
/** Slower requests get rows of their own, so that the mean of a long period does not hide them. */
export const SLOW_MS = OBJECTIVE_MS.object;

/** The possible period lengths, in seconds. Each is a multiple of the one before. */
export const PERIODS = [
  1, 5, 10, 30, 60, 300, 600, 1800, 3600, 7200, 21_600, 43_200, 86_400,
] as const;

/** How many periods a query aims for. With fewer, a diagnosis cannot see when something began. */
export const PERIOD_COUNT = { min: 12, max: 120 } as const;

/** The options that change what a request costs. */
export const SHAPE_OPTIONS = [
  'labelSelector',
  'fieldSelector',
  'shardSelector',
  'limit',
  'resourceVersion',
  'resourceVersionMatch',
  'sendInitialEvents',
  'dryRun',
] as const;
