/** Remembers which objects each row has just asked for, to tell a loop from a backup or a rollout. */
import { LEASES, type RequestOutcome } from '#diagnosis/questions/model';
import { CALM_BEFORE_MS, PAUSE_MS, REPEATS } from '#diagnosis/questions/tuning';
import type { CountedRequests } from '../log/loggedRequest';
import { copied } from './keep';
import { isEvents, readsCollection, type RequestShape, type ShapedRequest } from './requestShape';
import type { TallyRow } from './row';

/** A full table is emptied, so a loop over more objects than this looks like ordinary work. */
const MAX_OBJECTS = 50_000;
/** A leader renews its Lease every 2 s, and a Node every 10 s. Only a faster renewal is a loop. */
const MIN_HEARTBEAT_MS = 1500;

/** Requests for one object, without a long pause between them. */
interface Run {
  lastAt: number;
  count: number;
}

export class RecentObjects {
  /** By the row's id, then by object. */
  private readonly runs = new Map<number, Map<string, Run>>();
  private runCount = 0;

  /** 1 if the row has just asked for the same object several times, else 0. Lists are counted by walk. */
  countAgain(
    row: TallyRow,
    { shape, name, object }: ShapedRequest,
    at: number,
    outcome: RequestOutcome,
  ): number | undefined {
    if (readsCollection(shape)) return undefined;
    if (shape.resource === LEASES && row.program.isKubernetes) return 0;

    const isEvent = isEvents(shape);

    // The server generates the name of a new object.
    if (name === '' && shape.kind === 'write' && outcome === 'served' && !isEvent) return 0;

    // An Event is named after its object. A kubelet rightly records several for each Pod.
    const target =
      isEvent && !row.program.isKubernetes ? object.replace(/\.[\da-f]+$/, '') : object;
    return this.extendRun(row, shape, target, at, 1) >= REPEATS.object ? 1 : 0;
  }

  /**
   * Like `countAgain`, for a query's row that ends at `at`. It names only the object that is written
   * most, and one example of its reads. Undefined if that does not show whether the requests repeat.
   */
  countAgainIn(
    row: TallyRow,
    { shape, object }: ShapedRequest,
    at: number,
    outcome: RequestOutcome,
    counted: CountedRequests,
  ): number | undefined {
    const { count, target, targetWrites, isJoined } = counted;
    if (readsCollection(shape)) return undefined;
    if (shape.resource === LEASES && row.program.isKubernetes) return 0;

    if (shape.resource === LEASES && target !== '') {
      const length = this.extendRun(row, shape, copied(target), at, targetWrites);
      return length >= REPEATS.object ? count : 0;
    }

    // If the example read repeats that of an earlier period, assume that all reads repeat.
    if (shape.kind !== 'write') {
      return this.extendRun(row, shape, object, at, 1) > 1 ? count : undefined;
    }

    // Served creates without a name each make a new object, so none repeats.
    const hasGeneratedNames =
      isJoined && shape.verb === 'create' && target === '' && outcome === 'served';
    return hasGeneratedNames && !isEvents(shape) ? 0 : undefined;
  }

  /** Adds `count` requests for an object, the last one at `at`. Returns the length of their run. */
  private extendRun(
    row: TallyRow,
    shape: RequestShape,
    object: string,
    at: number,
    count: number,
  ): number {
    const run = this.runs.get(row.id)?.get(object);
    if (run === undefined) {
      const isFull = this.runCount % MAX_OBJECTS === 0;
      if (isFull) this.runs.clear();
      this.runCount++;
      const ofRow = this.runs.get(row.id) ?? new Map<string, Run>();
      this.runs.set(row.id, ofRow.set(object, { lastAt: at, count: 1 }));
      return 1;
    }

    const continuesRun = Math.abs(at - run.lastAt) < count * maxPauseMs(shape);
    run.count = continuesRun ? run.count + count : 1;
    run.lastAt = at;
    return run.count;
  }
}

/** The longest pause within a run of repeated requests for one object. A pipeline may deploy every few minutes. */
function maxPauseMs({ resource, kind }: RequestShape): number {
  if (resource === LEASES) return MIN_HEARTBEAT_MS;
  return kind === 'write' ? PAUSE_MS : CALM_BEFORE_MS;
}
