/** Requests that compare ways to read a list. */
import { prefixEnd } from '../common/bytes';
import type { Clock } from '../common/clock';
import type { Log } from '../common/log';
import { compareWays, type CompareHooks } from '../compare/compare';
import { forecastOf } from '../compare/forecast';
import { ComparisonFailedError, wayNames, type Comparison } from '../compare/model';
import { sampleList } from '../compare/sample';
import { comparisonTable } from '../compare/table';
import { comparisonFailure, hasFigures, samenessText, wayTexts } from '../compare/words';
import { prepareList, storeConfig, type PreparedList } from '../lists/prepare';
import { createStoreMetrics } from '../metrics/storeMetrics';
import type { CompareParams, WaysCompared, WaysForecast } from '../protocol/compare';
import type { Failure } from '../protocol/errors';
import { queryText } from '../protocol/queryText';
import { createStore } from '../store/list';
import type { ConnectionHolder } from './connectionHolder';
import { engineGates } from './engineGates';
import { failureOf, badRequest } from './failures';
import { onConnection } from './onConnection';
import type { OpenConnection } from './openConnection';
import type { Progress, StartProgress } from './progress';
import { requestOf } from './query';
import type { Router } from './router';
import type { ServerSettings } from './settings';

export interface CompareDeps {
  readonly holder: ConnectionHolder;
  readonly settings: Pick<ServerSettings, 'current'>;
  readonly startProgress: StartProgress;
  readonly clock: Clock;
  readonly log: Log;
}

export function registerCompare(router: Router, deps: CompareDeps): void {
  router.handle('etcdList/forecastWays', (params, call) => {
    const connection = deps.holder.required();
    return onConnection(connection, call.signal, (signal) => forecast(params, connection, signal));
  });
  router.handle('etcdList/compareWays', async (params, call) => {
    const connection = deps.holder.required();
    const progress = deps.startProgress('Comparing ways to read a list');
    try {
      const asked = AbortSignal.any([call.signal, progress.signal]);
      return await onConnection(connection, asked, (signal) =>
        compare(params, connection, deps, { signal, progress }),
      );
    } finally {
      progress.end();
    }
  });
}

/** Throws `FailureError` for what has no pages to compare. */
async function prepared(
  { query, toTheEnd }: CompareParams,
  connection: OpenConnection,
  signal: AbortSignal,
): Promise<PreparedList> {
  const request = requestOf(query, toTheEnd);
  const list = await prepareList(request, connection, { signal, notice: () => undefined });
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
  const { target, options, keyPrefix } = await prepared(params, connection, signal);
  const sample = await sampleList({
    etcd: connection.reader,
    decoder: target.decoder({ readsFields: true, onNonObject: () => undefined }),
    predicate: options.predicate,
    start: keyPrefix,
    end: prefixEnd(keyPrefix),
    signal,
  });
  const limit = Number(options.predicate.limit);
  const ways = forecastOf(sample, { ways: wayNames, limit, toTheEnd: params.toTheEnd });
  return {
    keys: String(sample.keys),
    ways: ways.map(({ way, requests, keys, bytes }) => ({ way, requests, keys, bytes })),
  };
}

interface Running {
  readonly signal: AbortSignal;
  readonly progress: Progress;
}

async function compare(
  params: CompareParams,
  connection: OpenConnection,
  deps: CompareDeps,
  { signal, progress }: Running,
): Promise<WaysCompared> {
  const list = await prepared(params, connection, signal);
  const { toTheEnd } = params;
  const { holder, settings, clock, log } = deps;
  const gates = engineGates(holder, settings);
  const engine = { clock, log, gates, metrics: createStoreMetrics(), guardUnlimitedReads: true };
  const store = createStore(storeConfig(list, connection, engine));
  const hooks: CompareHooks = {
    signal,
    onRunStarted: ({ way, nth, of }) => {
      progress.report(`${way}, ${nth} of ${of}`);
    },
  };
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
    return { text: textOf(params, comparison, `${samenessText(comparison, toTheEnd)}.`) };
  } catch (error) {
    if (!(error instanceof ComparisonFailedError)) throw error;
    const failure = failureOfComparison(error);
    const { comparison } = error;
    const text = hasFigures(comparison) ? textOf(params, comparison, failure.sentence) : '';
    return { text, failure };
  }
}

function failureOfComparison(failed: ComparisonFailedError): Failure {
  const found = comparisonFailure(failed);
  if (found === undefined) return failureOf(failed.cause);
  const { kind, sentence } = found;
  const begun = `${sentence.charAt(0).toUpperCase()}${sentence.slice(1)}.`;
  return { code: kind === 'expired' ? 'expired' : 'etcd', sentence: begun };
}

const OVER_FETCHED = 'keys that were fetched after the list was already full';

function textOf({ query, toTheEnd }: CompareParams, comparison: Comparison, end: string): string {
  const what = toTheEnd ? 'all lists to the end' : 'one list';
  const legend = wayNames.map((way) => `${way.padEnd(8)}  ${wayTexts[way]}`);
  return [
    `${queryText({ ...query, serveFrom: undefined })}: ${what}, read in ${wayNames.length} ways`,
    '',
    ...comparisonTable(comparison, toTheEnd),
    '',
    end,
    '',
    ...legend,
    `OVER-FETCHED: ${OVER_FETCHED}.`,
    'Each way ran once. Use "etcd-list compare --repeat" for medians.',
    '',
  ].join('\n');
}
