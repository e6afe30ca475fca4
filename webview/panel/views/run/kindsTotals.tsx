/** In place of a plan, for a list of every kind on a context: its totals, and the kinds that it missed. */
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { bytesText, counted } from '#common/text/numbers';
import { asSentence, joined } from '#common/text/sentences';
import { duration } from '#common/text/time';
import { isServed, kindsIn } from '#protocol/costs/served';
import type { KindsSearched } from '#protocol/queries/kindsSearched';
import {
  allGapLines,
  coverageText,
  gapsHeadline,
  kindsDoneText,
  shortGapLines,
} from '#protocol/wording/kindsText';
import { keptText } from '#protocol/wording/servedText';
import { isRunning, type Run } from '../../run/run';
import { ProgressRing } from '../controls/toolkit';

export function KindsTotals({ run }: { readonly run: Run }): VNode {
  const kinds = kindsIn(run.total);
  const kept = isServed(run.total) ? keptText(run.total) : '';
  return (
    <>
      <p class="cost-line">
        {totalsLine(run)}
        {isRunning(run) && <ProgressRing />}
      </p>
      {kinds && <p class="quiet">{`${asSentence(coverageText(kinds))} ${kept}`}</p>}
      {kinds && kinds.gaps.length > 0 && <Gaps kinds={kinds} />}
    </>
  );
}

/** `192 requests · 79.3 kB of metadata · 1.9 s`, after the progress of a list that has not come to its end. */
function totalsLine({ pages: [page], phase }: Run): string {
  if (!page?.kinds) return phase === 'running' ? 'Finding the kinds…' : '';

  const { n, bytes, form, durationMs, kinds } = page;
  return joined([
    phase === 'done' ? '' : kindsDoneText(kinds),
    counted(n, 'request'),
    bytesText(bytes) + (form === 'metadata' ? ' of metadata' : ''),
    duration(durationMs),
  ]);
}

function Gaps({ kinds }: { readonly kinds: KindsSearched }): VNode {
  const [showsAll, setShowsAll] = useState(false);
  const [short, all] = [shortGapLines(kinds), allGapLines(kinds)];
  return (
    <div class="notes">
      <div class="warning">
        <p>
          {`${gapsHeadline(kinds)}. `}
          {short.join() !== all.join() && (
            <button type="button" class="link" onClick={() => setShowsAll(!showsAll)}>
              {showsAll ? 'Show less' : 'Show all'}
            </button>
          )}
        </p>
        <div class="kind-gaps" role="group" aria-label="Kinds not searched" tabIndex={0}>
          {(showsAll ? all : short).map((line) => (
            <p>{line}</p>
          ))}
        </div>
      </div>
    </div>
  );
}
