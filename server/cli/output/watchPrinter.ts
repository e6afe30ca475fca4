/** `get --watch`: prints a list, and then its changes. */
import { latin1 } from '#common/cluster/bytes';
import { duration } from '#common/text/time';
import {
  followList,
  type FollowHandlers,
  type FollowState,
  type WatchCost,
} from '#engine/lists/followList';
import type { ListNotice } from '#engine/lists/notices';
import type { ListEngine, PreparedList } from '#engine/lists/prepare';
import { watchCostText } from '#protocol/wording/costText';
import { catchUpText, fieldsText, replayCostText, writerText } from '#protocol/reports/history';
import { packItem } from '#engine/sources/apiServer/servedItem';
import { compareVersions } from '#engine/sources/history/compareStates';
import { shownForm, type ShownForm } from '#engine/sources/shownForm';
import type { Source } from '#engine/sources/source';
import { parseRequestedVersion } from '#engine/store/options/resourceVersion';
import type { GetPlan } from '../args/plan';
import { closedByReader, note, warn, type Context } from '../context';
import { describeError } from '../errors/describeError';
import { noticePrinter } from '../notes/notices';
import { FORMATS } from './formats';
import type { PrintedItem, RowWriter } from './rows';
import { SkippedObjects } from './unreadable';

const STATUS_INTERVAL_MS = 250;

type RowsByKey = Map<string, PrintedItem>;

export class WatchPrinter {
  /** Kept to name each change's fields, and to print what changed during a gap, as an informer does. */
  private rows: RowsByKey = new Map();
  private isAsking = false;

  constructor(
    private readonly writer: RowWriter,
    private readonly plan: Pick<GetPlan, 'watch' | 'receipt' | 'output' | 'verbose'>,
    private readonly context: Context,
  ) {}

  /** For the first list. */
  listWriter(): RowWriter {
    const rows = async (items: readonly PrintedItem[]): Promise<void> => {
      addRows(this.rows, items);
      if (this.plan.watch?.printsList === true) await this.writer.rows(items);
    };

    return { ...this.writer, rows };
  }

  /**
   * Prints the list's changes after `revision`, and what the watch cost when it ends. Always
   * rejects: with the reason of the context's signal, or with what ended the watch.
   */
  async follow(
    source: Source,
    list: PreparedList,
    revision: bigint,
    engine: ListEngine,
  ): Promise<void> {
    const { context } = this;
    const { notes, signal } = context;
    let cost: WatchCost = { read: 0, matched: 0, bytes: 0 };
    const costText = (): string => watchCostText(cost, source.cannot.receipt !== undefined);
    let state: FollowState | undefined;
    const form = shownForm(source, list);
    let hasStarted = false;
    let answer: Promise<boolean> | undefined;
    let agreedUpTo = 0n;
    let listed: RowsByKey = new Map();
    const skipped = new SkippedObjects((text) => warn(context, text));

    // The first count is printed at once, and a higher total at the end.
    let hasWarned = false;
    let allUnsearched: ListNotice | undefined;
    const handlers: FollowHandlers = {
      // The user decides only about the start at a revision that they named. That replay may
      // resume, as after a pause of the reader. Once it is over, we list again.
      mayReplay: async (revisions, after) => {
        const isNamed = parseRequestedVersion(list.request.resourceVersion) === revision;
        if (isNamed && !hasStarted) {
          // Ask only once.
          answer ??= this.confirmReplay(revisions);
          if (await answer) agreedUpTo = after + BigInt(revisions);
        }

        return after < agreedUpTo;
      },
      change: async ({ type, item }) => {
        const before = this.rows.get(latin1(item.key));
        if (type === 'DELETED') this.rows.delete(latin1(item.key));
        else addRows(this.rows, [item]);

        await this.print([{ ...item, event: type }]);
        if (type === 'MODIFIED' && before && this.namesFields) this.printFields(before, item, form);
      },
      rows: (items) => addRows(listed, items),
      state: async (next) => {
        reportState(next, state, context);
        state = next;
        hasStarted ||= next.kind !== 'broken';
        if (next.kind === 'listing') listed = new Map();
        if (next.kind !== 'listed') return;

        await this.print([...differences(this.rows, listed)]);
        this.rows = listed;
      },
      cost: (total) => {
        cost = total;
      },
      skipped: ({ key, error }) => skipped.add(key, error),
      unsearched: (notice) => {
        if (hasWarned) allUnsearched = notice;
        else noticePrinter(context)(notice);
        hasWarned = true;
      },
    };
    const timer = setInterval(() => {
      // A program behind a pipe may write to the same terminal.
      if (!context.rows.isTTY || this.isAsking) return;

      notes.status(`${state?.kind === 'watching' ? 'watching' : 'not current'}: ${costText()}`);
    }, STATUS_INTERVAL_MS);
    try {
      await followList(source, list, handlers, { revision, signal, engine });
      signal.throwIfAborted();
    } finally {
      clearInterval(timer);
      skipped.end();
      if (allUnsearched !== undefined) noticePrinter(context)(allUnsearched);
      const total =
        this.plan.receipt === 'json'
          ? JSON.stringify({ type: 'watch', ...cost })
          : `watch: ${costText()}`;
      if (!closedByReader(signal)) notes.line(total);
    }
  }

  /** Whether a line after each change names its writer and fields. Scripts get none unless they ask. */
  private get namesFields(): boolean {
    const { output, receipt, verbose } = this.plan;
    const { shows } = FORMATS[output];

    // For names, a context lists only metadata.
    if (receipt === 'json' || shows === 'names') return false;
    return verbose || (shows === 'table' && this.context.rows.isTTY && this.context.notes.isTTY);
  }

  private printFields(before: PrintedItem, after: PrintedItem, form: ShownForm): void {
    const [older, newer] = [before.object.object, after.object.object];
    if (older === undefined || newer === undefined) return;

    const change = compareVersions(older.value, newer.value, { ...form, key: after.key });
    const writer = writerText(change);
    const origin = writer && `${change.writer === undefined ? ',' : ''} ${writer}`;
    const { notes, style } = this.context;
    notes.line(style.dim(`  ${after.modRevision}${origin}: ${fieldsText(change)}`));
  }

  private async confirmReplay(revisions: number): Promise<boolean> {
    const { confirm, notes } = this.context;
    if (this.plan.watch?.yes === true) return true;

    const cost = replayCostText(revisions);
    if (confirm === undefined) {
      warn(this.context, `${cost}. To avoid that, leave out --resource-version`);
      return true;
    }

    this.isAsking = true;
    notes.clearStatus();
    const agrees = await confirm(`Print every change since that revision? ${cost}. [y/N] `);
    this.isAsking = false;
    return agrees;
  }

  private async print(items: readonly PrintedItem[]): Promise<void> {
    await this.writer.rows(items);
    await this.writer.pageEnd();
  }
}

function addRows(rows: RowsByKey, items: readonly PrintedItem[]): void {
  for (const item of items) rows.set(latin1(item.key), packItem(item));
}

function* differences(before: RowsByKey, after: RowsByKey): Generator<PrintedItem> {
  for (const [key, item] of before) if (!after.has(key)) yield { ...item, event: 'DELETED' };
  for (const [key, item] of after) {
    const old = before.get(key);
    if (old?.modRevision !== item.modRevision) yield { ...item, event: old ? 'MODIFIED' : 'ADDED' };
  }
}

function reportState(state: FollowState, before: FollowState | undefined, context: Context): void {
  if (state.kind === 'broken' && before?.kind !== 'broken') {
    warn(context, `the watch broke, and keeps trying: ${describeError(state.error, context).text}`);
  } else if (state.kind === 'expired') {
    const when = state.retryInMs > 0 ? ` in ${duration(state.retryInMs)}` : '';
    const { refusedReplay, historyChange } = state.error;
    const gap = refusedReplay ? catchUpText(refusedReplay) : 'some changes can no longer be read';
    const reason = historyChange ?? `410 Gone: ${gap}`;
    warn(context, `${reason}. Listing again${when}, to print the differences`);
  } else if (state.kind === 'watching' && before !== undefined && before.kind !== 'watching') {
    note(context, 'watching again');
  }
}
