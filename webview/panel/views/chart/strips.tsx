/** A strip of parts to scale, and the one beside the chart: how far the run came in its keys. */
import type { ComponentChildren, VNode } from 'preact';
import { counted, thousands } from '#common/text/numbers';
import type { KeyRange } from '../../chart/keyRange';
import type { Run } from '../../run/run';
import { sum } from '../../run/runPages';

export interface LegendItem {
  readonly kind: string;
  readonly label: string;
}

interface Part extends LegendItem {
  readonly size: number;
}

interface StripProps {
  readonly title: string;
  readonly parts: readonly Part[];
  /** Lines across the strip, as shares of its width. */
  readonly ticks?: readonly number[];
  /** The marks of the chart's bars, which share the strip's legend. */
  readonly marks?: readonly LegendItem[];
  /** The line above the strip. */
  readonly children: ComponentChildren;
}

const percentage = (share: number): string => `${100 * share}%`;

/** Draws the items of the chart's legend. A screen reader gets the bars' own summary instead. */
export const markItems = (marks: readonly LegendItem[]): VNode[] =>
  marks.map(({ kind, label }) => (
    <li class="mark quiet" aria-hidden="true">
      <span class={`swatch ${kind}`} />
      {label}
    </li>
  ));

export function Strip({ title, parts, ticks = [], marks = [], children }: StripProps): VNode {
  const shown = parts.filter(({ size }) => size > 0);
  const whole = sum(shown.map(({ size }) => size));
  const widthOf = ({ size }: Part) => ({ flexGrow: (100 * size) / whole });
  return (
    <div class="strip">
      <p class="strip-title quiet">{title}</p>
      <p class="strip-caption">{children}</p>
      <div class="strip-bar">
        {shown.map((part) => (
          <span class={`swatch ${part.kind}`} style={widthOf(part)} />
        ))}
        {ticks.map((share) => (
          <span class="tick" style={{ left: percentage(share) }} />
        ))}
      </div>
      <ul class="strip-labels">
        {shown.map((part) => (
          <li style={widthOf(part)}>
            <span class={`swatch ${part.kind}`} />
            {part.label}
          </li>
        ))}
        {markItems(marks)}
      </ul>
    </div>
  );
}

/** A request with a smaller share of the range gets no line of its own. */
const MIN_TICK_SHARE = 0.004;
/** The width of an open end, as a share of the keys so far. */
const OPEN_END_SHARE = 0.25;

function ticksOf({ steps }: KeyRange, whole: number): number[] {
  let keys = 0;
  return steps.slice(0, -1).flatMap((step) => {
    keys += step;
    return step / whole < MIN_TICK_SHARE ? [] : keys / whole;
  });
}

function keyParts(range: KeyRange, run: Run): Part[] {
  const { evaluated, unused, unread, refetched, discarded } = range;
  const unusedName = run.phase === 'done' ? 'not needed' : 'not checked';
  const extras: string[] = [];
  if (refetched > 0) {
    extras.push(`${counted(refetched, 'leftover key')} fetched again for later pages`);
  }

  if (discarded) extras.push(`${thousands(discarded)} more in interrupted pages`);
  const again = extras.length > 0 ? ` (${extras.join(', ')})` : '';
  return [
    { kind: 'fetched', size: evaluated, label: `${thousands(evaluated)} checked${again}` },
    { kind: 'unused', size: unused, label: `${thousands(unused)} fetched, ${unusedName}` },
    unread === undefined
      ? { kind: 'open', size: 1 + evaluated * OPEN_END_SHARE, label: 'end unknown' }
      : { kind: 'unread', size: unread, label: `${thousands(unread)} not read` },
  ];
}

const ENDINGS: Readonly<Record<Run['phase'], string>> = {
  running: 'Reading…',
  stopping: 'Stopping…',
  stopped: 'The list was stopped here.',
  failed: 'The list failed here.',
  done: 'The list reached the last key, so there is no next page.',
};

/** Says how the list ended. A watch cache looks ahead, and gives no token if no match follows. */
const endingText = ({ served, phase }: Run, share: number): string =>
  served && phase === 'done' && share < 1
    ? 'No later object matches, so there is no next page.'
    : ENDINGS[phase];

interface KeyStripProps {
  readonly run: Run;
  readonly range: KeyRange;
  readonly marks: readonly LegendItem[];
  readonly onToken: () => void;
}

export function KeyStrip({ run, range, marks, onToken }: KeyStripProps): VNode {
  const parts = keyParts(range, run);
  const whole = sum(parts.map(({ size }) => size));
  const share = range.evaluated / whole;
  const which = run.query.continueToken === '' ? 'all' : 'last';
  const title = range.unread === undefined ? 'keys' : `${which} ${counted(whole, 'key')}`;
  const tokenText = `Continue token: the next page starts after key ${thousands(range.evaluated)}`;
  return (
    <Strip title={title} parts={parts} ticks={ticksOf(range, whole)} marks={marks}>
      {/* The two spacers keep the text above the last key evaluated. */}
      <span style={{ flexGrow: share }} />
      {run.phase === 'done' && run.total?.continue ? (
        <button
          type="button"
          class="link"
          title={tokenText}
          aria-label={tokenText}
          onClick={onToken}
        >
          Continue token
          <span class="token-mark" style={{ left: percentage(share) }} />
        </button>
      ) : (
        endingText(run, share)
      )}
      <span style={{ flexGrow: 1 - share }} />
    </Strip>
  );
}
