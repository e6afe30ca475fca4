/** What a reload keeps of a run: its query and figures, but no rows, keys or tokens. */
import * as v from 'valibot';
import type { CostPlan } from '#protocol/costs/costPlan';
import type { EtcdCost } from '#protocol/costs/etcdCost';
import { toHistoryEntry } from '#protocol/costs/storedRun';
import { HistoryEntry } from '#protocol/model';
import { listOf, number, record, valueIfValid, type TypeOf } from '#protocol/messages/schema';
import { PLAIN_VIEW, storedView } from '#protocol/queries/panelList';
import { canPin } from './pinnedRun';
import { pastRun, wholeEtcdCost, type Run } from './run';
import { pagesOf } from './runPages';
import { NOT_KEPT } from './shownList';

/** Maximum length of one run's JSON. VS Code writes the state at every edit. */
export const MAX_SAVED_RUN_LENGTH = 200_000;
/** A stream with more chunks comes back without its chart. */
const MAX_CHUNKS = 2000;

const Chunks = listOf(record({ keys: number, matched: number }), MAX_CHUNKS);

export const SavedRun = v.pipe(
  record({ entry: HistoryEntry, chunks: v.fallback(v.optional(Chunks), undefined) }),
  v.check(({ entry }) => !Number.isNaN(new Date(entry.at).getTime())),
  v.check((saved) => JSON.stringify(saved).length <= MAX_SAVED_RUN_LENGTH),
);
export type SavedRun = TypeOf<typeof SavedRun>;

/**
 * The texts of requests and totals that name no object. Keys, tokens and error messages do.
 * @internal
 */
export const KEPT_TEXTS: ReadonlySet<string> = new Set([
  'operation',
  'revision',
  'resourceVersion',
  'servedBy',
  'form',
  'code',
  'whyUncounted',
  'why',
  // Of a list of every kind. The query has the namespace too.
  'kinds',
  'groups',
  'computed',
  'missingNamespace',
  // Of a run that 1.6.0 stored. A placeholder for `basis` would make the whole run invalid.
  'basis',
  'summary',
  'from',
  'to',
]);

/**
 * Replaces the texts that must not be stored, such as keys and tokens, with a placeholder. An empty
 * text stays, since an empty token means that the list is complete.
 */
function withoutNames<T>(value: T, name = ''): T {
  const mayBeName = typeof value === 'string' && value !== '' && !KEPT_TEXTS.has(name);
  if (mayBeName) return NOT_KEPT as T;
  if (typeof value !== 'object' || value === null) return value;

  // The items of an array go by its name.
  if (Array.isArray(value)) return value.map((item: unknown) => withoutNames(item, name)) as T;

  const members = Object.entries(value).filter(([, member]) => member !== undefined);
  return Object.fromEntries(members.map(([key, member]) => [key, withoutNames(member, key)])) as T;
}

/** A plan's only free texts are the server's origin and a lane's message, which may name a host or a user. */
function savedCost({ plan, ...cost }: EtcdCost): EtcdCost {
  if (!plan) return withoutNames(cost);

  const replace = (name: string, value: unknown): unknown => {
    if (name === 'message') return undefined;
    return name === 'server' ? '' : value;
  };

  return { ...withoutNames(cost), plan: JSON.parse(JSON.stringify(plan, replace)) as CostPlan };
}

/** What to keep of a run across a reload. Undefined if it has not ended, has failed or is too large. */
export function savedRun(run: Run | null, shown = PLAIN_VIEW): SavedRun | undefined {
  if (!canPin(run) || !run.record) return undefined;

  const { connection, source, query } = run;

  // A note may name a key, or quote an error. The one on mixed revisions is a fixed text, and stays.
  const whole = run.entry ?? toHistoryEntry(run.record);
  const { notes: _notes, view: _view, failure: _failure, ...stored } = whole;
  const etcdCost = wholeEtcdCost(run);
  const view = storedView(shown);
  const entry: HistoryEntry = {
    ...stored,
    connection,
    query: { ...query, continueToken: query.continueToken && NOT_KEPT },
    requests: withoutNames(stored.requests),
    total: withoutNames(stored.total),
    ...(etcdCost && { etcdCost: savedCost(etcdCost) }),
    ...(source && { source }),
    ...(view && { view }),
    ...(run.phase === 'stopped' && { failure: { code: 'cancelled', sentence: '' } }),
  };
  const { unit, pages } = pagesOf(run);
  return valueIfValid(SavedRun, { entry, chunks: unit === 'chunk' ? pages : undefined });
}

export function restoredRun({ entry, chunks }: SavedRun): Run {
  const run = pastRun(entry);
  const requests = run.requests.map((request) =>
    chunks && request.operation === 'listStream' ? { ...request, chunkSizes: chunks } : request,
  );
  return { ...run, requests, tokens: [] };
}
