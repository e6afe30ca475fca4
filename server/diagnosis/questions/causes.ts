/** What a finding can be about. */
import { sum } from '#common/collections/sum';
import type { Episode } from './traffic/episodes';
import type { Link } from './demand/links';
import type { Location } from './symptoms/locate';
import type { Traffic } from './model';
import { downtime, type Restart } from './symptoms/restart';
import type { SenderDemand } from './demand/senderDemand';
import type { StatedCause } from './symptoms/statedCauses';
import type { Suspect } from './demand/suspects';
import type { Symptom } from './symptoms/symptoms';

/** A sender whose load is needless or does harm. It may also be a Kubernetes component. */
export interface ClientCause {
  readonly kind: 'client';
  readonly demand: SenderDemand;
  /** The symptoms that this client explains. */
  readonly symptoms: readonly Symptom[];
  /** How well the input shows that it did the harm. Undefined if it did none. */
  readonly link?: Link;
}

/** A symptom that no client explains, and the part of the server that it points to. */
export interface ServerCause extends Location {
  readonly symptom: Symptom;
}

/** Requests do not get through: those of one sender, or of all that share a reason. */
export interface Victim {
  readonly kind: 'victim';
  readonly symptom: Symptom;
  /** The client whose load explains the symptom, if one does. It has a finding of its own. */
  readonly culprit?: Suspect | undefined;
}

export type Cause = StatedCause | ClientCause | ServerCause | Restart | Victim;

/** The requests that a cause is about, whether they do harm or suffer. */
export function trafficOf(cause: Cause): readonly Traffic[] {
  if (cause.kind === 'restart') return [];
  if (cause.kind === 'client') return cause.demand.comparedTraffic.map(({ traffic }) => traffic);
  return cause.symptom?.affected.map(({ traffic }) => traffic) ?? [];
}

export function symptomsOf(cause: Cause): readonly Symptom[] {
  if (cause.kind === 'client') return cause.symptoms;
  if (cause.kind === 'restart') return [];

  const own = cause.symptom === undefined ? [] : [cause.symptom];
  return cause.kind === 'stated' ? [...own, ...(cause.slowness ?? [])] : own;
}

export function episodeOfCause(cause: Cause): Episode {
  if (cause.kind === 'restart') return { ...downtime(cause), isFromStart: false, isToEnd: false };
  if (cause.kind === 'stated') return cause.episode;
  return cause.kind === 'client' ? cause.demand.episode : cause.symptom.episode;
}

export const isServerCause = (cause: Cause): cause is ServerCause => 'clue' in cause;

/** Whether the cause is that the server answered nothing for a while. */
export const isOutage = (cause: Cause): boolean =>
  cause.kind === 'restart' && cause.gap !== undefined;

/** How many different senders suffer. */
export const countSenders = (symptoms: readonly Symptom[]): number =>
  new Set(symptoms.flatMap(({ affected }) => affected.map(({ traffic }) => traffic.sender))).size;

/** How many log lines state these causes. */
export const countStatedLines = (causes: readonly Cause[]): number =>
  sum(causes.map((cause) => (cause.kind === 'stated' ? cause.lines : 0)));
