import type { Clock } from '#common/time/clock';
import type { Arriving } from '#common/text/arrivingText';
import { asSentence } from '#common/text/sentences';
import { kindNames } from '#engine/lists/targets/kindNames';
import { serverOfOwnRun } from '#explain/answer/plan/planOfRun';
import { unrunServerText } from '#protocol/wording/planLines';
import { compareWays, type CompareHooks } from '#explain/compare/compare';
import { forecastOf } from '#explain/compare/forecast';
import { describeComparison } from '#explain/compare/describeComparison';
import { describeForecast } from '#explain/compare/describeForecast';
import { ComparisonFailedError, wayNames } from '#explain/compare/model';
import { comparisonFailure, type ComparedSubject } from '#explain/compare/words';
import { probeRangeStream } from '#engine/etcd/probe';
import { prepareList, storeConfig, type PreparedList } from '#engine/lists/prepare';
import { createStoreMetrics } from '#engine/ownMetrics/storeMetrics';
import type {
  CompareParams,
  CompareProgress,
  WaysCompared,
  WaysForecast,
} from '#protocol/reports/compare';
import type { Failure } from '#protocol/messages/errors';
import { sampleKeys } from '#explain/answer/measure/measure';
import { createStore } from '#engine/store/list/list';
import { isUnfiltered } from '#engine/store/items/predicate';
import { connectionFacts } from '../connections/known/connectionFacts';
import { engineGates } from '../connections/known/engineGates';
import { failureOf, badRequest } from '../editor/failures';
import type { OpenConnection } from '../connections/openConnection';
import { toListRequest } from '../queries/query';
import type { Router } from '../requests/router';
import type { Notify, Services } from '../requests/services';

export function registerCompare(router: Router, services: Services, notify: Notify): void {
  const { clock } = services;
  router.handle('etcdList/forecastWays', (params, { signal, connection }) =>
    forecast(params, connection, signal),
  );
  router.handle('etcdList/compareWays', (params, { signal, connection }) =>
    compare(params, connection, services, { signal, ...progressHooks(params, clock, notify) }),
  );
}

const PROGRESS_INTERVAL_MS = 100;

/**
 * Reports a comparison's progress to the client, at intervals.
 * @internal
 */
export function progressHooks(
  { runId }: Pick<CompareParams, 'runId'>,
  clock: Pick<Clock, 'monotonic'>,
  notify: Notify,
): Omit<CompareHooks, 'signal'> {
  if (runId === undefined) return {};

  let [fetched, nextAt] = [0, 0];
  const report = (way: CompareProgress['way'], keys: number, arriving?: Arriving): void => {
    nextAt = clock.monotonic() + PROGRESS_INTERVAL_MS;
    notify('etcdList/compareProgress', { runId, way, keys, ...(arriving && { arriving }) });
  };

  return {
    onRunStarted: ({ way }) => {
      fetched = 0;
      report(way, 0);
    },
    onRequest: ({ way }, { keys, arriving }, state) => {
      if (clock.monotonic() >= nextAt) report(way, fetched + keys, arriving);
      if (state === 'done') fetched += keys;
    },
  };
}

/** Prepares the list that Compare reads in several ways. Throws `FailureError` if it has no pages to compare. */
async function prepareComparedList(
  { query, toTheEnd }: CompareParams,
  connection: OpenConnection,
  signal: AbortSignal,
): Promise<PreparedList> {
  const request = toListRequest(query, toTheEnd);
  const list = await prepareList(request, connection.requireEtcd('compare'), {
    signal,
    notice: () => undefined,
  });
  const { limit, continueToken } = list.options.predicate;
  if (limit <= 0n) {
    throw badRequest('Set a limit to compare page sizes.');
  }

  if (continueToken !== '') {
    throw badRequest('Remove the continue token to compare.');
  }

  if (!list.options.recursive) {
    throw badRequest('This query reads one object: there is only one way to read it.');
  }

  return list;
}

async function forecast(
  params: CompareParams,
  connection: OpenConnection,
  signal: AbortSignal,
): Promise<WaysForecast> {
  const list = await prepareComparedList(params, connection, signal);
  const etcd = connection.requireEtcd('compare');
  const sample = await sampleKeys(list, etcd, signal);
  const limit = Number(list.options.predicate.limit);
  const { answer } = await probeRangeStream(etcd.reader, list.keyPrefix, { signal });
  const lacksStream = answer === 'notSupported';
  const subject = subjectOf(list, params, connection);
  const ways = forecastOf(sample, { ...subject, ways: wayNames, limit, lacksStream });
  return {
    report: describeForecast(ways, sample, subject),
    ways: ways.filter(({ estimate }) => estimate).map(({ way }) => way),
  };
}

function subjectOf(
  { options }: PreparedList,
  { toTheEnd }: CompareParams,
  { name }: OpenConnection,
): ComparedSubject {
  return { source: name, filtered: !isUnfiltered(options.predicate), toTheEnd };
}

async function compare(
  params: CompareParams,
  connection: OpenConnection,
  { holder, settings, clock, log }: Services,
  hooks: CompareHooks,
): Promise<WaysCompared> {
  const list = await prepareComparedList(params, connection, hooks.signal);
  const { toTheEnd } = params;
  const gates = engineGates(holder, settings);
  const engine = { clock, log, gates, metrics: createStoreMetrics(), guardUnlimitedReads: true };
  const store = createStore(storeConfig(list, connection.requireEtcd('compare'), engine));
  const subject = subjectOf(list, params, connection);
  try {
    const comparison = await compareWays(
      {
        list: { ...list, store, toEnd: toTheEnd },
        ways: wayNames,
        rounds: 1,
        valueOf: ({ value }) => value,
      },
      hooks,
    );
    const compared = { ...list, request: { ...list.request, toEnd: toTheEnd } };
    const facts = connectionFacts(holder, settings.current);
    const yours = connection.id.kind === 'demo' ? undefined : await serverOfOwnRun(compared, facts);
    const userServer = yours && unrunServerText(yours, kindNames(list.target));
    return { report: describeComparison(comparison, { ...subject, userServer }, true) };
  } catch (error) {
    if (!(error instanceof ComparisonFailedError)) throw error;

    return {
      report: describeComparison(error.comparison, subject, false),
      failure: toFailure(error),
    };
  }
}

function toFailure(failed: ComparisonFailedError): Failure {
  const known = comparisonFailure(failed);
  if (known === undefined) return failureOf(failed.cause);

  const { kind, sentence } = known;
  return { code: kind === 'expired' ? 'expired' : 'etcd', sentence: asSentence(sentence) };
}
