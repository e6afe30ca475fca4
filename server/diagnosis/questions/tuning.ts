/** The main thresholds of the diagnosis, many of them in the manual. More are beside their rules. */

/** The server's response times are judged in windows of this length, however long the input is. */
export const WINDOW_MS = 5000;
/** Anything shorter is too brief to show a trend: a healthy server also stalls for a few seconds. */
export const MIN_EPISODE_MS = 10_000;
/** Times this close count as the same: requests are counted in buckets, and logged only when they end. */
export const TIME_SLACK_MS = 10_000;
/** A longer pause ends an episode. */
export const PAUSE_MS = 60_000;
/** An episode is compared with this much time before it. */
export const CALM_BEFORE_MS = 300_000;
/** A passing event, such as a rollout or a backup, is over within this time. */
export const LASTING_MS = 300_000;
/** Controllers react to a write, and informers to a server's start, within this time. */
export const REACTION_MS = 30_000;
/** Trouble that lasts longer than this after a server's start is not due to the start. */
export const WARM_UP_MS = 120_000;

/** Kubernetes' objectives: an answer that takes longer is slow on any cluster. */
export const OBJECTIVE_MS = { object: 1000, list: 30_000 } as const;
/** A window is slow at this multiple of the calmest stretch; a request in it, of the fixed `CALM_MS`. */
export const SLOWDOWN = 5;
/** The calmest stretch is the fastest tenth of the windows: this quantile of their times. */
export const CALM_QUANTILE = 0.1;
/** An incident needs this many affected requests, and this share of similar ones around them. */
export const AFFECTED = { count: 10, share: 0.01 } as const;
/** This many log lines are enough to name the reason why requests suffer at the same time. */
export const MIN_STATED_LINES = 3;
/** A harmless error, such as an expired watch, is a finding if one episode has this many lines. */
export const FREQUENT_LINES = 100;

/** A rate or a duration has risen if it is this many times the earlier one. */
export const RISE = 3;
/** A rise counts only if its log-likelihood ratio against a steady rate is at least this. */
export const RISE_EVIDENCE = 8;
/** A rise needs this share of an incident's measured time to explain it, or for a card to name it at all. */
export const TIME_SHARE = { explains: 0.1, named: 0.05 } as const;
/** A sender can slow others only if the server works for it during this share of the time. */
export const BUSY_SHARE = 0.5;
/** A title or a rate speaks of all its requests, so it must hold for more than this share of them. */
export const NEARLY_ALL = 0.9;
/** Fewer requests than this show no pattern. */
export const FEW_REQUESTS = 4;

/** Default costs on a calm server. `wideList` may read all objects; `rejected` reads none, as with 429 or 403. */
export const CALM_MS = { wideList: 100, get: 3, write: 10, watch: 5, rejected: 1 } as const;
/** No answer that takes less than this is slow, however fast the server usually is. */
export const MIN_SLOW_MS = SLOWDOWN * CALM_MS.write;
/** A list that takes this long on a server that is not slow is huge, or its client reads slowly. */
export const HUGE_LIST_MS = 5000;

/**
 * Seconds of work per second from which one sender's load is large. Small reads keep nobody
 * else busy, and the work of Kubernetes' components and of starting informers grows with the cluster.
 */
export const MUCH_TIME = { client: 0.025, smallReads: 0.1, kubernetes: 0.25 } as const;
/** A sender's work matters only above this share of all load. */
export const MIN_LOAD_SHARE = 0.05;
/** From this many requests per object, work is repeated. Lists get more: a person may rerun one a few times. */
export const REPEATS = { object: 4, list: 8 } as const;
/** Requests per second that a healthy copy of a program sends of one shape. */
export const ROUTINE_RATE = { lease: 0.5, other: 0.1 } as const;
/** Seconds of work per second that a healthy Node causes, besides its Lease. */
export const WORK_PER_NODE = 0.002;

/** To name an account, we must see this many of its requests in all, and see it in this many samples. */
export const SAMPLED = { requests: 3, samples: 5 } as const;
