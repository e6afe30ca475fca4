import type { UnreadScrapes } from '../model';
import type { RequestSample } from './requestsInFlight';
import type { LiveScrapes, ServerHealth } from './serverHealth';
import type { ServerUsage } from '../storage/serverUsage';

/** The samples so far, of servers that are still watched. */
export interface Watching {
  readonly sample: RequestSample;
  /** The part of the interval that has passed, from 0 to 1. */
  readonly progress: number;
}

interface NoUsage extends UnreadScrapes, Pick<ServerUsage, 'offersCount'> {
  /** The everyday resources were refused, so the others were not tried. */
  readonly isLockedOut?: boolean;
}

/** What an overview has read of the API servers of a context. */
export interface ServerReading {
  readonly name: string;
  /** The namespace that the context sets. */
  readonly namespace?: string | undefined;
  readonly serverUsage?: ServerUsage;
  /** Why `serverUsage` is missing for good. */
  readonly noUsage?: NoUsage;
  /** `health` and `watching` are known before `scrapes`. */
  readonly health?: ServerHealth;
  readonly watching?: Watching;
  /** Absent while the servers are still watched. */
  readonly scrapes?: LiveScrapes | UnreadScrapes;
}
