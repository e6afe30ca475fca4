/** The columns of pods. Upstream: `printPod` in `pkg/printers/internalversion/printers.go`. */
import { printAge } from '../../common/text/time';
import type { JsonObject, JsonValue } from '../decode/jsonText';
import { columns } from './resourceColumns';
import {
  conditionAt,
  isDeleted,
  isTrueAt,
  listAt,
  NONE,
  numberAt,
  textAt,
  valueAt,
} from './values';

export const podColumns = columns(
  'Ready|Status|Restarts|IP|Node|Nominated Node|Readiness Gates',
  (pod, now) => {
    const { ready, total, reason, restarts, restartedAt } = podState(pod);
    const ago = restarts > 0 && restartedAt > 0 ? ` (${printAge(now - restartedAt)} ago)` : '';
    return [
      `${ready}/${total}`,
      reason,
      `${restarts}${ago}`,
      textAt(listAt(pod, 'status.podIPs')[0], 'ip', NONE),
      textAt(pod, 'spec.nodeName', NONE),
      textAt(pod, 'status.nominatedNodeName', NONE),
      readinessGates(pod),
    ];
  },
);

interface PodState {
  readonly ready: number;
  readonly total: number;
  readonly reason: string;
  readonly restarts: number;
  /** Milliseconds since 1970, or 0. */
  readonly restartedAt: number;
}

const isSidecar = (container: JsonValue | undefined): boolean =>
  textAt(container, 'restartPolicy') === 'Always';

function podState(pod: JsonObject): PodState {
  const initContainers = listAt(pod, 'spec.initContainers');
  const total = listAt(pod, 'spec.containers').length + initContainers.filter(isSidecar).length;
  const init = initState(pod, initContainers);
  const isInitialized = conditionAt(pod, 'Initialized') === 'True';
  if (init.reason !== undefined && !isInitialized) {
    const { reason, ready, all } = init;
    return { total, ready, reason: deletedReason(pod) ?? reason, ...restartsOf(all) };
  }
  const statuses = listAt(pod, 'status.containerStatuses');
  const reason = runningReason(pod, init.reason ?? firstReason(pod), statuses);
  return {
    total,
    ready: init.ready + statuses.filter(isRunning).length,
    reason: deletedReason(pod) ?? reason,
    ...restartsOf([...init.sidecars, ...statuses]),
  };
}

function firstReason(pod: JsonObject): string {
  const isGated = listAt(pod, 'status.conditions').some(
    (one) => textAt(one, 'type') === 'PodScheduled' && textAt(one, 'reason') === 'SchedulingGated',
  );
  return isGated ? 'SchedulingGated' : textAt(pod, 'status.reason', textAt(pod, 'status.phase'));
}

interface InitState {
  /** Undefined when every init container is done or runs as a sidecar. */
  readonly reason: string | undefined;
  readonly ready: number;
  /** Statuses that were looked at, and those of sidecars among them. */
  readonly all: readonly JsonValue[];
  readonly sidecars: readonly JsonValue[];
}

/** Looks no further than the first container that holds the others up. */
function initState(pod: JsonObject, initContainers: readonly JsonValue[]): InitState {
  const sidecarNames = new Set(
    initContainers.filter(isSidecar).map((container) => textAt(container, 'name')),
  );
  const statuses = listAt(pod, 'status.initContainerStatuses');
  const isOfSidecar = (status: JsonValue): boolean => sidecarNames.has(textAt(status, 'name'));
  const passes = (status: JsonValue): boolean =>
    isDone(status) || (isOfSidecar(status) && isTrueAt(status, 'started'));
  const at = statuses.findIndex((status) => !passes(status));
  const all = at < 0 ? statuses : statuses.slice(0, at + 1);
  const passed = at < 0 ? statuses : statuses.slice(0, at);
  return {
    reason: at < 0 ? undefined : initReason(statuses[at], `${at}/${initContainers.length}`),
    ready: passed.filter((status) => !isDone(status) && isTrueAt(status, 'ready')).length,
    all,
    sidecars: all.filter(isOfSidecar),
  };
}

const isDone = (status: JsonValue): boolean =>
  valueAt(status, 'state.terminated') !== undefined &&
  numberAt(status, 'state.terminated.exitCode') === 0;

function initReason(status: JsonValue | undefined, progress: string): string {
  if (valueAt(status, 'state.terminated') !== undefined) return `Init:${endReason(status)}`;
  const waiting = textAt(status, 'state.waiting.reason');
  return `Init:${waiting === '' || waiting === 'PodInitializing' ? progress : waiting}`;
}

function endReason(status: JsonValue | undefined): string {
  const reason = textAt(status, 'state.terminated.reason');
  if (reason !== '') return reason;
  const signal = numberAt(status, 'state.terminated.signal');
  return signal === 0
    ? `ExitCode:${numberAt(status, 'state.terminated.exitCode')}`
    : `Signal:${signal}`;
}

const isRunning = (status: JsonValue): boolean =>
  stateReason(status) === undefined &&
  isTrueAt(status, 'ready') &&
  valueAt(status, 'state.running') !== undefined;

/** Why the container does not run. */
function stateReason(status: JsonValue): string | undefined {
  const waiting = textAt(status, 'state.waiting.reason');
  if (waiting !== '') return waiting;
  return valueAt(status, 'state.terminated') === undefined ? undefined : endReason(status);
}

/** The first container that does not run gives the reason. */
function runningReason(pod: JsonObject, before: string, statuses: readonly JsonValue[]): string {
  const reason = statuses.map(stateReason).find((one) => one !== undefined) ?? before;
  if (reason !== 'Completed') return reason;
  const hasRunning = statuses.some(isRunning);
  if (hasRunning && conditionAt(pod, 'Ready') === 'True') return 'Running';
  const failed = statuses.find(
    (status) =>
      textAt(status, 'state.waiting.reason') === '' &&
      numberAt(status, 'state.terminated.exitCode') !== 0,
  );
  if (failed !== undefined) return endReason(failed);
  return hasRunning ? 'NotReady' : reason;
}

function deletedReason(pod: JsonObject): string | undefined {
  if (!isDeleted(pod)) return undefined;
  if (textAt(pod, 'status.reason') === 'NodeLost') return 'Unknown';
  return ['Succeeded', 'Failed'].includes(textAt(pod, 'status.phase')) ? undefined : 'Terminating';
}

function restartsOf(statuses: readonly JsonValue[]): Pick<PodState, 'restarts' | 'restartedAt'> {
  const times = statuses.map((one) => Date.parse(textAt(one, 'lastState.terminated.finishedAt')));
  return {
    restarts: statuses.reduce((sum: number, one) => sum + numberAt(one, 'restartCount'), 0),
    restartedAt: Math.max(0, ...times.filter((time) => !Number.isNaN(time))),
  };
}

function readinessGates(pod: JsonObject): string {
  const gates = listAt(pod, 'spec.readinessGates');
  if (gates.length === 0) return NONE;
  const open = gates.filter((gate) => conditionAt(pod, textAt(gate, 'conditionType')) === 'True');
  return `${open.length}/${gates.length}`;
}
