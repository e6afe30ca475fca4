/** What one sender asked for in one episode, and how that is judged. */
import type { RateChange } from './changes';
import type { Trait } from './contrast';
import type { Episode } from './episodes';
import type { NonEmpty } from './groups';
import type { Sender, Traffic } from './model';

export interface Judgement {
  /** Seconds of work per second, without what the sender did before and what healthy programs do. */
  readonly rate: number;
  /** Most of the work is on the same objects. Otherwise it is ordinary, as a backup or a rollout is. */
  readonly isRepeated: boolean;
  /** The work exceeds `MUCH_TIME`, and is a notable share of all load. */
  readonly isLarge: boolean;
  /** The work is both large and repeated, or is a controller's loop. */
  readonly isNeedless: boolean;
}

/** What one sender asked for during an episode. */
export interface SenderDemand extends Judgement {
  readonly sender: Sender;
  /** The sender's heaviest traffic, which is that of `changes[0]`. */
  readonly top: Traffic;
  /** Its traffic, and its rivals' writes of the same object, each compared with the time before. */
  readonly changes: NonEmpty<RateChange>;
  readonly episode: Episode;
  /** The controllers' work that the sender's writes trigger. */
  readonly controllerWork: readonly RateChange[];
  /** Seconds of work, and their share of all demand at that time. */
  readonly work: number;
  readonly share: number;
  /** Seconds that the sender's extra requests took. */
  readonly extraTime: number;
}

/** Programs that rose in the same seconds. */
export interface Risers {
  /** One for each program, the worst first. */
  readonly demands: readonly SenderDemand[];
  /** The address or the user that they all have, if there is one. */
  readonly shared: Trait | undefined;
}
