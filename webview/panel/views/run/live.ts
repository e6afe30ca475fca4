/** Announces progress and results to screen readers. */
import { arrivingText } from '#common/text/arrivingText';
import { counted } from '#common/text/numbers';
import type { ConnectionStatus } from '#protocol/connections/status';
import { listCost } from '#protocol/costs/listCost';
import { isServed, kindsIn } from '#protocol/costs/served';
import { gapsHeadline } from '#protocol/wording/kindsText';
import { arrivingIn, hasEnded, isOtherList, isRunning, progressOf, type Run } from '../../run/run';
import { intendedText } from '../../query/sourceChoices';
import type { PanelState } from '../../state/panelState';

const quietMs = 4000;

export function announcement(run: Run): string {
  const { total } = run;
  if (run.failure) return run.failure.sentence;

  if (isRunning(run) || !total) {
    const { requests, fetched } = progressOf(run);
    const state = run.phase === 'stopped' ? 'Stopped. ' : '';
    const keys = run.served ? '' : `${counted(fetched, 'key')} fetched, `;
    const arriving = arrivingIn(run);
    const bytes = arriving ? `${arrivingText(arriving)}, ` : '';
    return `${state}${counted(requests, 'request')}, ${bytes}${keys}${counted(run.rowCount, 'row')} so far.`;
  }

  const what = run.phase === 'stopped' ? 'Stopped. ' : '';
  const later = run.snapshots.length > 0 ? ' Some rows were read at a later revision.' : '';
  const more = total.continue === '' ? '' : ' More rows are available.';
  const damaged = run.damage === undefined ? '' : ' The snapshot is damaged.';
  const kinds = kindsIn(total);
  const gaps = kinds?.gaps.length ? ` ${gapsHeadline(kinds)}.` : '';
  const keys = isServed(total) ? '' : ` from ${counted(total.fetched, 'key')}`;
  return `${what}${counted(total.returned, 'row')}${keys} in ${counted(listCost(total).requests, 'request')}.${later}${more}${damaged}${gaps}`;
}

function connectionNews(status: ConnectionStatus): string {
  if (status.state === 'connected') return `Connected to ${status.name}.`;
  return status.state === 'disconnected' ? (status.failure?.sentence ?? 'Disconnected.') : '';
}

/** Chooses the text of the live region. */
export class Announcer {
  text = '';
  count = 0;
  private saidAt = -Infinity;

  follow(state: PanelState, previous: PanelState | null): void {
    const { run } = state;
    const news = newsOf(state, previous);
    if (news !== undefined) this.say(news);
    const before = previous?.run ?? null;
    if (!run || run === before) return;

    // A short list says its result only.
    if (isOtherList(run, before)) this.saidAt = performance.now();
    if (hasEnded(run, before) || (isRunning(run) && performance.now() - this.saidAt >= quietMs)) {
      this.say(announcement(run));
    }
  }

  private say(text: string): void {
    this.saidAt = performance.now();
    this.text = text;
    this.count += 1;
  }
}

/** The announcement for the end of Measure. A failure has an alert of its own. */
function measuredNews({ explain }: PanelState): string | undefined {
  const isThere = explain.failure === null && explain.answer?.estimate !== undefined;
  return isThere ? 'The estimate is ready.' : undefined;
}

/** The announcement for watch caches that became ready or stopped. */
function cacheNews(state: PanelState, previous: PanelState): string | undefined {
  const before = new Map(previous.watchCaches.map((each) => [each.resource, each.state]));
  const changed = state.watchCaches.filter((each) => before.get(each.resource) !== each.state);
  const news = changed.flatMap(({ resource, state: now, objects, failure = '' }) => {
    if (now === 'ready') {
      return [`The watch cache of ${resource} is ready: ${counted(objects, 'object')}.`];
    }

    return now === 'stopped' ? [`The watch cache of ${resource} stopped. ${failure}`] : [];
  });
  return news.length === 0 ? undefined : news.join(' ');
}

/** The announcement for a change outside the list, if any. */
function newsOf(state: PanelState, previous: PanelState | null): string | undefined {
  const { status, trouble, counting } = state;
  if (counting && !previous?.counting) return 'Counting objects before listing.';

  if (previous?.server === 'gone' && state.server !== 'gone') {
    return 'The language server restarted.';
  }

  if (trouble && trouble !== previous?.trouble) return trouble.sentence;
  if (!previous) return undefined;
  if (status.state !== previous.status.state) return connectionNews(status);
  return otherNews(state, previous);
}

/** Announcements for the intended source, pasted errors, Explain and watch caches. */
function otherNews(state: PanelState, previous: PanelState): string | undefined {
  const { intended, pastedErrors } = state;
  if (intended?.isShown && intended !== previous.intended) return intendedText(intended, state);

  if (pastedErrors.length > 0 && pastedErrors !== previous.pastedErrors) {
    return pastedErrors.map(({ summary, advice }) => `${summary} ${advice}`).join(' ');
  }

  if (previous.explain.measuring && !state.explain.measuring) return measuredNews(state);
  if (state.watchCaches !== previous.watchCaches) return cacheNews(state, previous);
  return undefined;
}
