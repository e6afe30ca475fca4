/** Changes the query in the query bar, and checks it after each change. */
import { ALL_KINDS } from '#common/text/keyPrefix';
import type { CheckResult } from '#protocol/queries/check';
import type { ListQuery } from '#protocol/model';
import type { PanelClient } from '#protocol/messages/panelRpc';
import { sameQuery } from '#protocol/queries/sameQuery';
import { Latest } from '../host/latest';
import type { Trail } from '../rows/trail';
import type { Store } from '../state/store';
import { allKindsPrefix, emptyQuery, sameSelection } from './query';
import { SelectorHelp } from './selectorHelp';

export class QueryForm {
  readonly selectors: SelectorHelp;
  private readonly checks: Latest<ListQuery, CheckResult>;

  constructor(
    private readonly store: Store,
    rpc: PanelClient,
    private readonly trail: Trail,
    debounceMs: number,
  ) {
    this.selectors = new SelectorHelp(store, rpc);
    this.checks = new Latest(
      debounceMs,
      (query, token) => rpc.call('check', query, token),
      (query, result) => store.dispatch({ type: 'checked', query, result }),
      // A failed check is ignored: running the query reports the same problem.
      () => undefined,
    );
  }

  /** Applies the user's change to the query. */
  edit(typed: Partial<ListQuery>): void {
    const { query: before, intended, status } = this.store.state;
    const isAllKinds = typed.resource === ALL_KINDS;
    const patch = isAllKinds ? { ...typed, resource: allKindsPrefix(status) } : typed;
    const isOtherResource = (patch.resource ?? before.resource) !== before.resource;
    this.set({ ...(isOtherResource && this.trail.clearSelectors()), ...patch });

    // It is no longer the query that ran elsewhere.
    if (intended?.by === 'history' && !sameQuery(before, this.store.state.query)) {
      this.store.dispatch({ type: 'intended', intended: null });
    }

    if (intended?.usesContextNamespace && patch.namespace !== undefined) {
      this.store.dispatch({
        type: 'intended',
        intended: { ...intended, usesContextNamespace: false },
      });
    }

    if (!sameSelection(before, this.store.state.query)) this.selectors.checkAfterEdit(patch);
  }

  set(patch: Partial<ListQuery>): void {
    this.store.dispatch({ type: 'edit', patch });
    this.checks.request(this.store.state.query);
  }

  replace(query: ListQuery): void {
    this.store.dispatch({ type: 'intended', intended: null });
    this.set({ ...emptyQuery, ...query });
  }

  /** A link within the context's namespace does not make that namespace the user's own choice. */
  setLinked(query: ListQuery): void {
    const { namespace, ...rest } = { ...emptyQuery, ...query };
    this.store.dispatch({ type: 'intended', intended: null });
    this.set(namespace === this.store.state.query.namespace ? rest : { ...rest, namespace });
  }

  /** Shows the result of the check, unless the query has changed since. */
  showCheck(checked: ListQuery, result: CheckResult): void {
    const { query } = this.store.state;
    if (sameQuery(checked, query)) this.store.dispatch({ type: 'checked', query, result });
  }

  /** Checks the query without waiting for a pause in typing. */
  checkNow(): void {
    this.checks.request(this.store.state.query, true);
  }

  /** Cancels debounced requests. */
  dispose(): void {
    this.checks.cancel();
    this.selectors.cancel();
  }
}
