/** Follows a row's links to other lists, and goes back. */
import { selectorFields } from '#protocol/queries/check';
import { linkTitles, type LinkName } from '#protocol/messages/links';
import type { ListQuery, ListRow, ObjectLinks } from '#protocol/model';
import type { PanelRequests } from '#protocol/messages/panel';
import type { PanelClient } from '#protocol/messages/panelRpc';
import {
  MAX_KEPT_ROWS,
  PLAIN_VIEW,
  type ListToRun,
  type PanelList,
} from '#protocol/queries/panelList';
import { exactRevision } from '#protocol/wording/queryText';
import { attempt } from '../host/failures';
import type { Arrival, KeptScreen, TrailStep } from '../state/panelState';
import { sameSelection } from '../query/query';
import { isElsewhere, isRunning, requestsOf, type Run } from '../run/run';
import { shownList } from '../run/shownList';
import type { Store } from '../state/store';
import { isOn } from '../watch/watchState';

const MAX_STEPS = 50;

interface TrailGrid {
  readonly keys: { readonly activeRow: Pick<ListRow, 'key'> | undefined };
  /** Applies a filter that is still being typed. */
  applyFilter(): void;
}

interface Navigator {
  /** Calls `onBegin` just before the list replaces the shown one, so not if the user declines it. */
  run(list: ListToRun, onBegin: () => void): void;
  /** Shows a list again without reading it. */
  restore(list: PanelList, kept: KeptScreen): void;
}

type Way = Partial<Omit<ListToRun, 'query'>> & Pick<Arrival, 'isLink' | 'next'>;

export class Trail {
  /** Set once the page has a grid. */
  grid: TrailGrid | undefined;
  private last: Arrival | undefined;

  constructor(
    private readonly store: Store,
    private readonly rpc: PanelClient,
    private readonly navigator: Navigator,
  ) {}

  /** The run's list as the user has it now, with the selected row. */
  listOf(run: Run): PanelList {
    this.grid?.applyFilter();
    const list = shownList(run, this.store.state);
    return { ...list, view: { ...list.view, selected: this.grid?.keys.activeRow?.key } };
  }

  /** Reads the row's object, since a row has neither its selector nor its owner. */
  async follow(name: LinkName, object: PanelRequests['links']['params']): Promise<void> {
    const { store } = this;
    const { run, connectionChanges } = store.state;
    const jobs = name === 'pods' && { jobsAt: this.linkedRevision() };
    const links = await attempt(store, () => this.rpc.call('links', { ...object, ...jobs }));
    const hasMovedOn =
      store.state.run?.query !== run?.query || store.state.connectionChanges !== connectionChanges;
    if (links && !hasMovedOn) this.followLink(name, links);
  }

  followLink(name: LinkName, links: ObjectLinks): void {
    const link = links[name] ?? { whyNot: `${linkTitles[name]} is not available for this object.` };

    // If Pods were never created, an Event of their owner says why.
    const nextName = links.replicaSets ? 'replicaSets' : 'events';
    const next = name === 'pods' ? links[nextName] : undefined;
    const offer: Arrival['next'] =
      next && 'query' in next ? { name: nextName, query: this.linked(next.query) } : undefined;
    if ('query' in link) {
      this.goTo(this.linked(link.query), { isLink: true, next: offer });
    } else if ('whyNot' in link) {
      this.store.dispatch({
        type: 'trouble',
        failure: { code: 'badRequest', sentence: link.whyNot },
      });
    }
  }

  /** A link's query. From a list of an earlier revision, it leads to the objects of that time. */
  linked(query: ListQuery): ListQuery {
    const resourceVersion = this.linkedRevision();
    return resourceVersion ? { ...query, resourceVersion, resourceVersionMatch: 'Exact' } : query;
  }

  /** Empty if links lead to the latest objects. */
  private linkedRevision(): string {
    const { state } = this.store;
    return state.run ? exactRevision(shownList(state.run, state)) : '';
  }

  /** Runs another list, from which Back returns to the shown one. */
  goTo(query: ListQuery, way: Way = { isLink: true }): void {
    const { extent = 1, view = PLAIN_VIEW, ...arrival } = way;
    this.store.dispatch({ type: 'tab', tab: 'rows' });
    this.navigator.run({ query, extent, view }, () =>
      this.arrive({ query, ...arrival }, this.withShownList()),
    );
  }

  private withShownList(): readonly TrailStep[] {
    const { run, status, trail, watch } = this.store.state;
    if (!run || isElsewhere(run, status)) return trail;

    const step: TrailStep = {
      list: this.listOf(run),
      arrival: { ...this.stepOf(run.query), query: run.query, wasWatched: isOn(watch) },
      kept: isRunning(run) ? undefined : { run, watch },
    };
    return withinBudget([...trail, step].slice(-MAX_STEPS));
  }

  /** Undefined unless a link or Back led to this query. */
  stepOf(query: ListQuery): Arrival | undefined {
    return this.last && sameSelection(this.last.query, query) ? this.last : undefined;
  }

  /** True once, after Back has returned to a list that was watched. */
  takeWatch(query: ListQuery): boolean {
    const step = this.stepOf(query);
    if (!step?.wasWatched) return false;

    this.last = { ...step, wasWatched: false };
    return true;
  }

  /** A query that the user chose in another way ends the trail: Back would skip a list. */
  endUnlessAt(query: ListQuery): void {
    if (!this.stepOf(query)) this.arrive(undefined, []);
  }

  /** The edit that clears the selectors that a link filled in, since they fit only its resource. */
  clearSelectors(): Partial<ListQuery> {
    const { last, store } = this;
    if (!last?.isLink) return {};

    this.last = { ...last, isLink: false };
    const filled = selectorFields.filter((name) => store.state.query[name] === last.query[name]);
    return Object.fromEntries(filled.map((name) => [name, '']));
  }

  back(): void {
    const { trail } = this.store.state;
    const step = trail.at(-1);
    if (!step) return;

    const { list, arrival, kept } = step;
    const stepBack = (): void => this.arrive(arrival, this.store.state.trail.slice(0, -1));
    this.grid?.applyFilter();
    this.store.dispatch({ type: 'tab', tab: 'rows' });
    if (kept) {
      stepBack();
      this.navigator.restore(list, kept);
    } else this.navigator.run(list, stepBack);
  }

  private arrive(arrival: Arrival | undefined, trail: readonly TrailStep[]): void {
    this.last = arrival;
    this.store.dispatch({ type: 'trail', trail });
  }
}

/** Drops the rows that do not fit into memory. The latest steps keep theirs first. */
function withinBudget(steps: readonly TrailStep[]): TrailStep[] {
  let room = MAX_KEPT_ROWS;
  const latestFirst = steps.toReversed().map((step) => {
    if (!step.kept) return step;

    const { run, watch } = step.kept;
    const size = run.rowCount + requestsOf(run).length + (watch.rows?.length ?? 0);
    if (size > room) return { ...step, kept: undefined };

    room -= size;
    return step;
  });
  return latestFirst.toReversed();
}
