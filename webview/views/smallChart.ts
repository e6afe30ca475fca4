/** A bar for each request beside the sentence: pointing at one names it, a click opens it under Requests. */
import { layoutChart } from '../chartLayout';
import type { Controller } from '../controller';
import { counted, duration, thousands } from '../../server/protocol/format';
import { h, replaceChildren, setHidden, svg } from '../dom';
import type { Run, RunRequest } from '../run';
import type { View } from './view';

const width = 128;
const height = 34;
/** A single wide bar would look like a button. */
const widestSlot = 12;

function titleOf({ n, keys, matched, durationMs }: RunRequest, tripsPerBar: number): string {
  if (tripsPerBar > 1)
    return `Up to ${thousands(tripsPerBar)} requests, starting with request ${thousands(n)}`;
  return `Request ${thousands(n)}: ${counted(keys, 'key')}, ${thousands(matched)} matched, ${duration(durationMs)}`;
}

export function smallChart(controller: Controller): View {
  const picture = svg('svg', { class: 'small-chart', width, height, 'aria-hidden': 'true' });
  const element = h('div', { class: 'small-chart-box' }, picture);
  let drawn: Run['requests'] | null = null;
  const draw = (requests: Run['requests']): void => {
    const room = Math.min(width, requests.length * widestSlot);
    const { bars, tripsPerBar } = layoutChart(requests, room, height);
    const drawnBars = bars.map(({ x, width: wide, keysHeight, matchedHeight }, index) => {
      const request = requests[index * tripsPerBar];
      const rectangle = (name: string, top: number, tall: number): SVGElement =>
        svg('rect', { class: name, x, y: top, width: wide, height: tall });
      const bar = svg(
        'g',
        {},
        rectangle('reach', 0, height),
        rectangle('fetched', height - keysHeight, keysHeight),
        rectangle('matched', height - matchedHeight, matchedHeight),
        request ? svg('title', {}, titleOf(request, tripsPerBar)) : null,
      );
      bar.addEventListener('click', () => {
        if (request) controller.store.dispatch({ type: 'request', n: request.n });
      });
      return bar;
    });
    replaceChildren(picture, ...drawnBars);
  };
  return {
    element,
    update({ run }) {
      const requests = run?.requests ?? [];
      setHidden(
        element,
        requests.every(({ keys }) => keys === 0),
      );
      if (requests === drawn) return;
      drawn = requests;
      draw(requests);
    },
  };
}
