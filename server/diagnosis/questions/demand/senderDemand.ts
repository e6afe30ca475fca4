/** What one sender asked for in one episode, and how that is judged. */
import type { RateChange } from './changes';
import type { Trait } from '../symptoms/contrast';
import type { ControllerWork } from './creditControllers';
import type { Episode } from '../traffic/episodes';
import type { NonEmpty } from '../traffic/groups';
import type { Sender, Traffic } from '../model';

export interface Judgement {
  /** Seconds of work per second, without what the sender did before and what healthy programs do. */
  readonly rate: number;
  /** Most of the work asks for the same objects again, unlike a backup or a rollout. */
  readonly isRepeated: boolean;
  /** `rate` reaches `MUCH_TIME`, and the work exceeds `MIN_LOAD_SHARE` or each request is heavy. */
  readonly isLarge: boolean;
  /** The work is both large and repeated, or is a controller's loop. */
  readonly isNeedless: boolean;
}

export interface SenderDemand extends Judgement {
  readonly sender: Sender;
  /** The traffic that adds the most work beyond its earlier rate. It is that of `comparedTraffic[0]`. */
  readonly mostAdded: Traffic;
  /** Its traffic, risen or steady, and rivals' writes of one object, each compared with the time before. */
  readonly comparedTraffic: NonEmpty<RateChange>;
  readonly episode: Episode;
  /** The controllers' work that the sender's writes trigger. */
  readonly controllerWork: readonly ControllerWork[];
  /** Estimated seconds: all of a client's work, plus Kubernetes' work beyond its earlier rate. */
  readonly work: number;
  /** The share of `work` in all senders' work at that time. */
  readonly share: number;
  /** Measured seconds of the requests beyond the earlier rate, including `controllerWork`. */
  readonly extraTime: number;
}

export const hasRisen = ({ comparedTraffic: [top], episode }: SenderDemand): boolean =>
  top.hasRisen && !episode.isFromStart;

/** `controllerWork` without the API server's own requests, such as those for admission. */
export const workOfControllers = ({ controllerWork }: SenderDemand): ControllerWork[] =>
  controllerWork.filter(({ traffic }) => !traffic.traits?.program?.startsWith('kube-apiserver'));

/** Programs that rose in the same seconds. */
export interface Risers {
  /** One for each program, the worst first. */
  readonly demands: readonly SenderDemand[];
  /** The address or the user that they all have, if there is one. */
  readonly shared: Trait | undefined;
}
