/** Every tuned number of the diagnosis. The manual's table of them comes from here. */

/** The server's pace is judged in windows of this length, however long the input is. */
export const WINDOW_MS = 5000;
/** Slowness or refusals that end sooner than this are ignored, and times this close count as the same. */
export const MOMENT_MS = 10_000;
/** A longer pause ends an episode. */
export const PAUSE_MS = 60_000;
/** An episode is compared with this much time before it. */
export const CALM_BEFORE_MS = 300_000;
/** Controllers react to a write, and informers to a start of the server, within this time. */
export const REACTION_MS = 30_000;
/** Trouble that lasts longer after a start is not due to the start. */
export const WARM_UP_MS = 120_000;

/** Kubernetes' objectives: an answer that takes longer is slow on any cluster. */
export const OBJECTIVE_MS = { object: 1000, list: 30_000 } as const;
/** Requests for one object are also slow if they take this many times as long as in the calmest stretch. */
export const SLOWDOWN = 5;
/** The calmest stretch is this share of the windows. */
export const CALM_QUANTILE = 0.1;
/** Requests, and their share of the same requests around them, from which trouble is no chance. */
export const AFFECTED = { count: 10, share: 0.01 } as const;
/** So many lines of a log name the reason of requests that suffer meanwhile. */
export const MIN_STATED_LINES = 3;

/** A rate has risen if it is this many times the one before. */
export const RISE = 3;
/** The logarithm of how much likelier a rise must be than chance. */
export const RISE_EVIDENCE = 8;
/** The shares of an incident's time from which a rise explains it, is a second cause, and is named at all. */
export const SHARE = { explains: 0.25, second: 0.1, named: 0.025 } as const;
/** Writes set off the controllers' work if they fit it this well, in time and namespaces. 1 is a perfect fit. */
export const MIN_TRIGGER_FIT = 0.1;
/** Needless work is at least this share of all load, beyond what healthy programs send. */
export const NEEDLESS_SHARE = 0.05;

/** What a request costs on a calm server. A list costs its own time, if the input shows that. */
export const CALM_MS = { wideList: 100, get: 3, write: 10, watch: 5, rejected: 1 } as const;
/** A get, or a list of a part of the cluster, is small if it costs less. */
export const SMALL_READ_MS = { get: 9, list: 50 } as const;
/** A server is still ordinary if it answers in this share of those times. */
export const FASTEST_CALM = 0.4;
/** A list that takes this long while nobody waits is huge, or its client reads slowly. */
export const HUGE_LIST_MS = 5000;

/** Work is needless on a calm server from so many seconds of it a second, for so long. */
export const NEEDLESS = {
  /** The same objects again and again. */
  repeated: { rate: 0.025, ms: 30_000 },
  /** Small reads, and writes of different objects, as a backup or an installation has them. */
  ordinary: { rate: 0.1, ms: 60_000 },
  /** Kubernetes' own components, and informers that start. */
  routine: { rate: 0.25, ms: 120_000 },
} as const;
/** Work is repeated if it comes this often; less often for huge lists, and for writes of one object. */
export const REPEATS = { usual: 8, few: 4 } as const;
/** Requests per second that a healthy copy of a program sends of one shape. */
export const ROUTINE_RATE = { lease: 0.5, other: 0.1 } as const;
/** Seconds of work per second that a healthy Node causes, besides its Lease. */
export const WORK_PER_NODE = 0.002;
/** So much work per second explains suffering even if the server bore it before. */
export const OVERWHELMING_RATE = 1;

/** An account is named from this many different requests in this many samples. A list that only waits counts a tenth. */
export const SAMPLED = { requests: 3, samples: 5, waitingWeight: 0.1 } as const;
