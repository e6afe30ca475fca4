/** The pinned run beside the current one. */
import type { VNode } from 'preact';
import { lacksKinds } from '#protocol/costs/served';
import {
  apiRequestsText,
  canPin,
  cautions,
  didSameJob,
  differenceTexts,
  figuresOf,
  figureTexts,
  hasFilledCache,
  isPinned,
  largestReplyText,
  listSameResource,
  otherRowsText,
  runLabel,
  type PinnedFigures,
} from '../../run/pinnedRun';
import { focusById, type ViewProps } from '../view';

const UNEQUAL_WORK = 'The runs are not compared, because one was stopped or has more to read.';
const MISSED_KINDS = 'The runs are not compared, because one did not search every kind.';
const OTHER_RESOURCE = 'The runs are not compared, because they list different resources.';
const FILLED_CACHE =
  'The runs are not compared, because one filled the watch cache. Run that list again to see what it costs with a full cache.';

function whyNotCompared(...runs: PinnedFigures[]): string {
  if (runs.some(({ run }) => lacksKinds(run.total))) return MISSED_KINDS;
  return runs.some(hasFilledCache) ? FILLED_CACHE : UNEQUAL_WORK;
}

export function Pinned({ state, controller: { store } }: ViewProps): VNode | null {
  const { pinned, run, status } = state;
  if (!pinned) return null;

  const now = run && !run.failure && !isPinned(run, pinned) ? figuresOf(run) : undefined;
  const ended = canPin(run) ? now : undefined;
  const isOfOtherResource = ended && !listSameResource(pinned.run, ended.run, state.resources);
  const compared = ended && !isOfOtherResource && didSameJob(pinned, ended) ? ended : undefined;
  const changes = ended && [
    otherRowsText(pinned, ended),
    ...(compared
      ? [apiRequestsText(pinned, ended), largestReplyText(pinned, ended)]
      : [whyNotCompared(pinned, ended)]),
  ];
  const lead = isOfOtherResource ? OTHER_RESOURCE : changes?.filter(Boolean).join(' ');
  const unpin = (): void => {
    store.dispatch({ type: 'pin', isOn: false });
    focusById('more-button');
  };

  const row = (name: string, query: string, figures: readonly string[], button?: VNode): VNode => (
    <tr class={name.toLowerCase()}>
      <th scope="row">{name}</th>
      <td class="query" title={query}>
        {query}
      </td>
      {figures.map((text) => (
        <td>{text}</td>
      ))}
      <td>{button}</td>
    </tr>
  );
  return (
    <div class="pinned-runs">
      {lead && <p>{lead}</p>}
      <table aria-label="Pinned run">
        <tr>
          <th scope="col">Run</th>
          <td class="query" />
          <th scope="col">Requests</th>
          <th scope="col">Objects read</th>
          <th scope="col">Size of replies</th>
        </tr>
        {row(
          'Pinned',
          runLabel(pinned.run, status),
          figureTexts(pinned, ended),
          <button
            type="button"
            class="menu-button"
            aria-label="Unpin"
            title="Unpin"
            onClick={unpin}
          >
            ×
          </button>,
        )}
        {now && row('Now', runLabel(now.run, status), figureTexts(now, pinned))}
        {compared && row('Difference', '', differenceTexts(pinned, compared))}
      </table>
      {ended && !isOfOtherResource && <p class="quiet">{cautions(pinned, ended).join(' ')}</p>}
      {run && isPinned(run, pinned) && (
        <p class="quiet">Run another query to compare it with this one.</p>
      )}
    </div>
  );
}
