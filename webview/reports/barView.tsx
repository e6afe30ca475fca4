import type { VNode } from 'preact';

export type Segment = readonly [className: string, from: number, to: number];

interface BarProps {
  /** The value of a full bar. */
  readonly scale: number;
  readonly segments: readonly Segment[];
}

/** A horizontal bar of segments. Screen readers skip it, since its figures are beside it. */
export function Bar({ scale, segments }: BarProps): VNode {
  const percent = (value: number): number => Math.min(100, Math.max(0, (100 * value) / scale));
  return (
    <div class="bar" aria-hidden="true">
      {segments
        .filter(([, from, to]) => to > from)
        .map(([className, from, to]) => (
          <span
            class={className}
            style={{ left: `${percent(from)}%`, width: `${percent(to) - percent(from)}%` }}
          />
        ))}
    </div>
  );
}
