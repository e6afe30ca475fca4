/** Offers to run a cheaper list beside this one. */
import type { VNode } from 'preact';
import { useMemo } from 'preact/hooks';
import { chooseOffer } from '../../explain/cheaperRun';
import { isElsewhere } from '../../run/run';
import { focusById, type ViewProps } from '../view';

export function Offer({ state, controller }: ViewProps): VNode | null {
  const { run, status, tab, watch } = state;
  const offer = useMemo(() => run && chooseOffer(run), [run]);
  if (!run || !offer || status.state !== 'connected' || isElsewhere(run, status)) return null;

  // Explain has its own buttons, and a watch changes the rows.
  if (tab === 'explain' || watch.rows) return null;

  const compare = (): void => {
    controller.lists.runCheaper(offer);

    // The button goes away with its run.
    focusById(`tab-${tab}`);
  };

  return (
    <p class="offer">
      <span id="offer-reason">{offer.label}</span>{' '}
      <button type="button" class="link" aria-describedby="offer-reason" onClick={compare}>
        Compare
      </button>
    </p>
  );
}
