/** What one sender asked for in one episode, and how that is judged. */
import type { RateChange } from './changes';
import type { Episode } from './episodes';
import type { Sender, Traffic } from './model';
import type { Trait } from './contrast';

export interface Judgement {
  /** Seconds of work per second, without what the sender did before and what healthy programs do. */
  readonly rate: number;
  /** Most of the work is on the same objects. Otherwise it is ordinary, as a backup or a rollout is. */
  readonly isRepeated: boolean;
  /** The work exceeds `MUCH_TIME`, and is a notable share of all load. */
  readonly isLarge: boolean;
  readonly isNeedless: boolean;
}

/** What one sender asked for during an episode. */
export interface SenderDemand<T extends Traffic> extends Judgement {
  readonly sender: Sender;
  /** The heaviest entry of `traffic`, which is sorted by work and includes rivals' writes. */
  readonly top: T;
  readonly traffic: readonly T[];
  /** Each entry of `traffic`, compared with the time before. */
  readonly changes: readonly [RateChange<T>, ...RateChange<T>[]];
  readonly episode: Episode;
  /** The controllers' work that the sender's writes trigger. */
  readonly controllerWork: readonly RateChange<T>[];
  /** Seconds of work, and their share of all demand at that time. */
  readonly work: number;
  readonly share: number;
  /** Seconds that the sender's extra requests took. */
  readonly extraTime: number;
}

export interface Risers<T extends Traffic> {
  /** One for each program, the worst first. */
  readonly demands: readonly SenderDemand<T>[];
  readonly shared: Trait | undefined;
}
