import { h } from '../dom';

type Segment = readonly [className: string, from: number, to: number];

/** A bar on a scale from 0 to `scale`. Screen readers skip it: its figures are beside it. */
export function bar(scale: number, ...segments: readonly Segment[]): HTMLElement {
  const percent = (value: number): number => Math.min(100, Math.max(0, (100 * value) / scale));
  const parts = segments
    .filter(([, from, to]) => to > from)
    .map(([className, from, to]) => {
      const part = h('span', { class: className });
      part.style.left = `${percent(from)}%`;
      part.style.width = `${percent(to) - percent(from)}%`;
      return part;
    });
  return h('div', { class: 'bar', 'aria-hidden': 'true' }, ...parts);
}
