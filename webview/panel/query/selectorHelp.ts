/** Asks the language server about the selector inputs: completions, and whether anything matches. */
import {
  selectorFields,
  type QueryProblem,
  type SelectorCompletion,
  type SelectorField,
} from '#protocol/queries/check';
import type { ListQuery } from '#protocol/model';
import type { PanelClient } from '#protocol/messages/panelRpc';
import { Latest } from '../host/latest';
import type { Store } from '../state/store';

/** Longer than for errors: nothing matches a word that is half typed. */
const matchDelayMs = 600;

/** Failures are not shown: typing works without this help. */
export class SelectorHelp {
  private readonly matches: Latest<ListQuery, readonly QueryProblem[]>;
  private completionNumber = 0;

  constructor(
    private readonly store: Store,
    private readonly rpc: PanelClient,
  ) {
    this.matches = new Latest(
      matchDelayMs,
      (query, token) => rpc.call('checkMatches', query, token),
      (query, problems) => store.dispatch({ type: 'unmatched', query, problems }),
      () => undefined,
    );
  }

  /**
   * Checks the matches after an edit, but on a context only after one of a selector. A half-typed
   * namespace would be refused, and `secret` may be the start of `secretstores`.
   */
  checkAfterEdit(patch: Partial<ListQuery>): void {
    const { status } = this.store.state;
    const isContext = status.state === 'connected' && status.source.kind === 'context';
    if (!isContext || selectorFields.some((field) => field in patch)) this.checkMatches();
  }

  /** May read a sample of labels, so call it only after an edit or an empty list. */
  checkMatches(now = false): void {
    const { query } = this.store.state;
    const hasSelector = selectorFields.some((field) => query[field] !== '');
    if (hasSelector) this.matches.request(query, now);
    else this.matches.cancel();
  }

  /**
   * Calls `show` again while the labels are being read. An outdated request is ignored but not cancelled,
   * or each keystroke would start that read over.
   */
  async complete(
    field: SelectorField,
    offset: number,
    show: (items: readonly SelectorCompletion[], text: string, note?: string) => void,
  ): Promise<void> {
    const number = ++this.completionNumber;
    const { resource, namespace, [field]: text } = this.store.state.query;
    const position = { resource, namespace, field, text, offset };
    for (let isReading = true; isReading;) {
      const found = await this.rpc.call('completeSelector', position).catch(() => undefined);
      if (number !== this.completionNumber) return;

      show(found?.items ?? [], text, found?.note);
      isReading = found?.isReading ?? false;
    }
  }

  cancel(): void {
    this.matches.cancel();
    this.completionNumber += 1;
  }
}
