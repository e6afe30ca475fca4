/** The figures of a run that the user has pinned, and how a later run differs. Its rows are not kept. */
import { ratioText, shareText, UNKNOWN } from '#common/text/figures';
import { appliedFilters } from '#common/text/listFilters';
import { bytesText, counted, thousands } from '#common/text/numbers';
import { timeText } from '#common/text/time';
import { isKnown, likelyOf, servedByOf, toFigure, type Lane } from '#protocol/costs/costPlan';
import type { PageRead } from '#protocol/costs/estimate';
import { listCost } from '#protocol/costs/listCost';
import { missingLane } from '#protocol/costs/measuredPlan';
import { SOME_KINDS_MISSED } from '#protocol/wording/kindsText';
import { amountText } from '#protocol/wording/planFigures';
import { keysLabel } from '#protocol/wording/planLabels';
import { listText } from '#protocol/wording/queryText';
import { sameSource } from '#protocol/connections/sources';
import type { ConnectionStatus } from '#protocol/connections/status';
import { isServed, lacksKinds } from '#protocol/costs/served';
import type { ResourceEntry } from '#protocol/model';
import { fullResourceName } from '../query/query';
import { isOfOtherSource, isRunning, ownReadsOf, progressOf, type Run } from './run';
import { barsOf } from './runPages';
import { planOfRun } from './runPlan';
import { listOfRun } from './shownList';

export interface PinnedFigures {
  /** Without its rows. */
  readonly run: Run;
  /** The lane that ran: our own on etcd, and the API server's on a context. */
  readonly lane: Lane;
  /** The lane's work in a few words. */
  readonly work: string;
  /** Read from etcd. Undefined unless the lane has one figure. */
  readonly keys: number | undefined;
  /** Objects that a watch cache scanned, if it served the whole run. */
  readonly scanned: number | undefined;
  readonly etcdRequests: number | undefined;
  /** Our own requests, to etcd or to the API server. */
  readonly requests: number;
  readonly bytes: number;
  readonly returned: number;
  readonly pages: readonly PageRead[];
}

export const canPin = (run: Run | null): run is Run =>
  run !== null && !isRunning(run) && !run.failure;

export function figuresOf(run: Run): PinnedFigures {
  const plan = planOfRun(run);
  const { ran, got, state } = plan;
  const lane = (ran === 'yours' ? plan.yours?.lane : plan.uncached) ?? missingLane(state);
  const scanned = isKnown(lane) && servedByOf(lane) === 'cache' ? lane.work.scanned : undefined;

  // The history may have dropped some of the requests, but the totals have them all.
  const { requests, bytes, returned } = progressOf(run);
  const total = isRunning(run) ? null : run.total;
  return {
    run: { ...run, rowChunks: [] },
    lane,
    work: scanned === undefined ? keysLabel(plan, lane) : `${amountText(scanned)} scanned`,
    keys: likelyOf(lane, 'keys'),
    scanned: scanned === undefined ? undefined : toFigure(scanned).likely,
    etcdRequests: likelyOf(lane, 'requests'),
    requests: total ? listCost(total).requests : requests,
    bytes: toFigure(got.bytes ?? bytes).likely,
    // The plan has the objects that an API server sent, of which a search keeps only some.
    returned: total?.returned ?? returned,
    pages: barsOf(run),
  };
}

/** Whether this run is the pinned one. It no longer is once its next page is read. */
export const isPinned = (run: Run, pinned: PinnedFigures | null): boolean =>
  canPin(run) && run.total === pinned?.run.total;

/** The label of a run's row. It names the source unless that is the open one. */
export function runLabel(run: Run, status: ConnectionStatus): string {
  const { total, connection } = run;
  const label = listText(
    listOfRun(run),
    total && !isServed(total) && total.streamed ? 'streamed' : '',
    lacksKinds(total) ? SOME_KINDS_MISSED : '',
  );
  const isOpen = status.state === 'connected' && !isOfOtherSource(run, status);
  return isOpen ? label : `${label} · ${connection}`;
}

/** The names by which a run's resource is known. `resources` is empty until the user enters its box. */
export const resourceNamesOf = (run: Run, resources: readonly ResourceEntry[]): string[] => [
  fullResourceName(run.query, resources),
  ...(run.columns ? [run.columns.resource] : []),
];

export function listSameResource(a: Run, b: Run, resources: readonly ResourceEntry[]): boolean {
  if (a.resource && b.resource) return a.resource === b.resource;

  // An older entry of the history knows only its kind.
  if (a.kind && b.kind) return a.kind.one === b.kind.one;

  const names = resourceNamesOf(a, resources);
  return resourceNamesOf(b, resources).some((name) => names.includes(name));
}

/** The pin whose bars belong into this run's chart: another run of the same resource. */
export function pinToDraw(
  run: Run,
  { pinned, resources }: { pinned: PinnedFigures | null; resources: readonly ResourceEntry[] },
): PinnedFigures | null {
  if (!pinned || isPinned(run, pinned)) return null;
  return listSameResource(pinned.run, run, resources) ? pinned : null;
}

/** Whether the run made etcd send the whole resource for our watch cache, which its figures leave out. */
export const hasFilledCache = ({ run }: PinnedFigures): boolean =>
  ownReadsOf(run).cacheFill !== undefined;

/** Whether both runs did the same job: neither has stopped short of the rows that the other returned. */
export function didSameJob(pinned: PinnedFigures, now: PinnedFigures): boolean {
  if (lacksKinds(pinned.run.total) || lacksKinds(now.run.total)) return false;
  if (hasFilledCache(pinned) || hasFilledCache(now)) return false;

  const most = Math.max(pinned.returned, now.returned);
  return [pinned, now].every(
    ({ run, returned }) => run.phase === 'done' && (!run.total?.continue || returned === most),
  );
}

/** When the figures on the screen were read, if that was before a reload or they are from the history. */
export function oldFiguresText(run: Run | null, pinned: PinnedFigures | null, now: number): string {
  const sentences = [];
  if (run?.sentBy !== undefined) {
    sentences.push(`Sent by ${run.sentBy} at ${timeText(run.at, now)}.`);
  } else if (run?.past) sentences.push(`Old figures: read at ${timeText(run.at, now)}.`);
  if (pinned?.run.past && !(run && isPinned(run, pinned))) {
    sentences.push(`The pinned run was read at ${timeText(pinned.run.at, now)}.`);
  }

  return sentences.join(' ');
}

/** Whether the table counts the API server's requests to etcd, and not ours to the API server. */
const countsEtcdRequests = (...runs: PinnedFigures[]): boolean =>
  runs.every(({ run, lane, etcdRequests }) => run.served && lane.is !== 'about' && etcdRequests);

function requestsText(figures: PinnedFigures, other: PinnedFigures): string {
  const { run, requests, etcdRequests = 0 } = figures;
  if (countsEtcdRequests(figures, other)) return counted(etcdRequests, 'etcd request');
  return counted(requests, run.served ? 'API request' : 'request');
}

/** The cells of a run's row. It counts the same kind of requests as the `other` run. */
export function figureTexts(figures: PinnedFigures, other = figures): string[] {
  const { cacheFill } = ownReadsOf(figures.run);

  // The requests that filled the cache are not recorded.
  if (cacheFill !== undefined) return [UNKNOWN, counted(cacheFill, 'key'), UNKNOWN];
  return [requestsText(figures, other), figures.work, bytesText(figures.bytes)];
}

function differenceText(before: number | undefined, now: number | undefined, less: string): string {
  if (before === undefined || now === undefined) return UNKNOWN;
  if (now === before) return 'the same';
  if (now === 0 || before === 0) return now === 0 ? 'none at all' : 'none before';

  if (now >= 2 * before) {
    return `${ratioText(now / before)} times as ${less === 'less' ? 'much' : 'many'}`;
  }

  // A saving must not be rounded up to 100 %.
  const share = shareText(Math.min(Math.abs(now - before), 0.99 * before), before);
  return `${share} ${now < before ? less : 'more'}`;
}

const UNLIKE = 'not comparable';

/** The cells of the row Difference. Keys are not compared with scans, nor etcd's replies with JSON. */
export function differenceTexts(pinned: PinnedFigures, now: PinnedFigures): string[] {
  const isSameUnit = (pinned.scanned === undefined) === (now.scanned === undefined);
  const [before, after] = [pinned, now].map(({ scanned, keys }) => scanned ?? keys);
  const hasBoth = before !== undefined && after !== undefined;
  const work = hasBoth && !isSameUnit ? UNLIKE : differenceText(before, after, 'fewer');
  if (pinned.run.served !== now.run.served) return [UNLIKE, work, UNLIKE];

  const requests = countsEtcdRequests(pinned, now) ? 'etcdRequests' : 'requests';
  return [
    differenceText(pinned[requests], now[requests], 'fewer'),
    work,
    differenceText(pinned.bytes, now.bytes, 'less'),
  ];
}

/** Says that the runs returned different numbers of rows; empty if they did not. */
export function otherRowsText(pinned: PinnedFigures, now: PinnedFigures): string {
  if (pinned.returned === now.returned) return '';
  return `The pinned run returned ${counted(pinned.returned, 'object')}, and this one ${thousands(now.returned)}.`;
}

const isSameSource = (a: Run, b: Run): boolean =>
  a.source && b.source ? sameSource(a.source, b.source) : a.connection === b.connection;

/** Compares the requests to the API server, if the table counts those to etcd instead. */
export function apiRequestsText(pinned: PinnedFigures, now: PinnedFigures): string {
  if (!countsEtcdRequests(pinned, now) || pinned.requests === now.requests) return '';
  return `The list now takes ${counted(now.requests, 'request')} to the API server instead of ${thousands(pinned.requests)}.`;
}

/** The keys in etcd's largest reply to an API server; 0 if that is unknown. */
function largestReply({ run, lane, keys = 0, pages }: PinnedFigures): number {
  if (!run.served || servedByOf(lane) !== 'etcd') return 0;
  if (pages.length > 0) return pages.reduce((most, page) => Math.max(most, page.keys), 0);

  // Only a selector makes a page larger than the limit.
  return appliedFilters(run.query).length === 0 ? Math.min(keys, Number(run.query.limit)) : 0;
}

/** Says what another limit has changed for etcd's memory, if etcd reads the same keys. */
export function largestReplyText(pinned: PinnedFigures, now: PinnedFigures): string {
  const [before, after] = [largestReply(pinned), largestReply(now)];
  if (!before || !after || before === after || pinned.keys !== now.keys) return '';
  return `etcd's largest reply now has ${counted(after, 'key')} instead of ${thousands(before)}.`;
}

const hasReadTwice = ({ phase, interrupted }: Run): boolean =>
  phase === 'done' && interrupted.length > 0;
const READ_TWICE = 'read an interrupted page again, and its figures count both reads.';

/** Sentences about why the two runs are not alike. */
export function cautions(pinned: PinnedFigures, now: PinnedFigures): string[] {
  const sentences = [];
  const [before, after] = [pinned.run, now.run];
  if (!isSameSource(before, after)) {
    sentences.push(
      `The runs are from different connections: ${before.connection} and ${after.connection}.`,
    );
  }

  if (before.served !== after.served) {
    sentences.push(
      "One run counts etcd's requests and stored bytes, the other an API server's requests and JSON.",
    );
  }

  if (before.served && !after.served && pinned.pages.length > 0) {
    sentences.push("The pinned run's bars are inferred, not measured.");
  }

  if (before.isDamaged) sentences.push('The pinned run read a damaged snapshot.');
  if (hasReadTwice(before)) sentences.push(`The pinned run ${READ_TWICE}`);
  if (hasReadTwice(after)) sentences.push(`This run ${READ_TWICE}`);

  const keepsRows =
    before.query.resource === after.query.resource && pinned.returned === now.returned;
  if (keepsRows && before.query.namespace === '' && after.query.namespace !== '') {
    sentences.push('A list in one namespace would miss later matches elsewhere.');
  }

  const workedOut = [pinned, now].find(({ lane }) => isKnown(lane) && lane.is !== 'measured');
  if (workedOut) {
    sentences.push(
      `The API server's ${workedOut.scanned === undefined ? 'keys' : 'scans'} are inferred, not measured.`,
    );
  }

  return sentences;
}
