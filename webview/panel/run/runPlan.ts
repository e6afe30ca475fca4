/** The cost plan of a run: what the run has measured, and the lanes that the language server inferred. */
import { cellText } from '#common/text/escape';
import { isEveryKind, isKeyPrefix } from '#common/text/keyPrefix';
import { findOwnFilter } from '#common/text/listFilters';
import { isKnown, type CostPlan, type Lane, type YourServer } from '#protocol/costs/costPlan';
import { measuredPlan, missingLane } from '#protocol/costs/measuredPlan';
import { isRunning, progressOf, wholeEtcdCost, type Run } from './run';

/** Whether the run reads etcd as no API server can. */
const isDirect = ({ query, served }: Run): boolean =>
  !served && (isKeyPrefix(query.resource) || findOwnFilter(query) !== undefined);

/** Whether the user has an API server that can send this list. */
export function hasYourServer(run: Run): boolean {
  // An older entry of the history has only the name of its source.
  const isDemo = (run.source?.kind ?? run.connection) === 'demo';
  return run.served || (!isDemo && !isDirect(run));
}

/** What the rows are. Without a kind, they go by the resource's name, as in `100 widgets`. */
export function kindOf(run: Run): NonNullable<CostPlan['kind']> {
  const { columns, kind, query } = run;
  if (kind) return { one: cellText(kind.one), many: cellText(kind.many) };
  if (isEveryKind(query)) return { one: 'object', many: 'objects' };
  if (isKeyPrefix(query.resource)) return { one: 'key', many: 'keys' };

  // What the user typed may be a short name, such as `cm`, and the kind may still arrive.
  const typed = isRunning(run) ? '' : query.resource;
  const [resource = ''] = (columns?.resource ?? typed).trim().split('.');
  return { one: 'object', many: cellText(resource) || 'objects' };
}

/** The plan to draw. It has all its lanes from the start, so that the rows below do not move. */
export function planOfRun(run: Run): CostPlan {
  const measured = measuredSoFar(run);
  if (!hasYourServer(run)) return measured;

  const worked = wholeEtcdCost(run)?.plan;
  if (worked) return { ...worked, ...measured, ...lanesOf(worked, measured) };

  // While Next page runs, the earlier pages still name the server and show whether it has a second lane.
  const { yours: earlier, uncached: second } = run.etcdCost?.plan ?? {};
  const lane = laneUntilWorkedOut(run, measured.state);
  const version = earlier?.version;
  const unknown: YourServer = { server: '', settings: 'defaults', lane };
  const yours = measured.yours && isKnown(measured.yours.lane) ? measured.yours : unknown;
  return {
    ...(second && { uncached: lane }),
    ...measured,
    yours: { ...yours, ...(version !== undefined && { version }) },
  };
}

/** The inferred part of a plan. A run from the history does not know how many pages it had. */
function lanesOf({ yours, got }: CostPlan, measured: CostPlan): Pick<CostPlan, 'yours' | 'got'> {
  const { pages } = got;
  return {
    ...(yours && { yours }),
    got: { ...measured.got, ...(pages !== undefined && { pages }) },
  };
}

function laneUntilWorkedOut(run: Run, state: CostPlan['state']): Lane {
  if (run.isWorkingOut) return missingLane('running');

  const { why, message } = wholeEtcdCost(run)?.lists.find((list) => list.why) ?? {};

  // A search with a limit chooses its own pages, so running it again would not show its keys.
  const isServedSearch = run.served && Boolean(run.query.contains) && state === 'done';
  if (why === undefined && isServedSearch) return { is: 'unknown', why: 'notCounted' };
  if (why === undefined) return missingLane(state);
  return { is: 'unknown', why, ...(message !== undefined && { message }) };
}

/** The plan by the run's totals. Until the list has ended, it adds up the requests. */
function measuredSoFar(run: Run): CostPlan {
  const { total, phase, skipped, pagesRead: pages } = run;
  const state = phase === 'stopping' ? 'running' : phase;
  const common = { state, kind: kindOf(run), isDirect: isDirect(run) };
  const { requests, fetched, returned, bytes } = progressOf(run);
  if (total && !isRunning(run)) {
    return measuredPlan({ ...common, total, pages, bytes, skipped, form: run.pages[0]?.form });
  }

  if (run.served) return { ...common, ran: 'yours', got: { rows: returned, bytes } };

  const work = { servedBy: 'etcd', keys: fetched, requests, bytes } as const;
  return {
    ...common,
    ran: 'uncached',
    got: { rows: returned },
    uncached: { is: 'measured', work },
  };
}
