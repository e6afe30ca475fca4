import { UNKNOWN } from '../../server/common/text/figures';
import { h } from '../dom';

/** Screen readers skip a bare dash, so it gets a name. */
export function figureView(text: string): HTMLElement | string {
  if (text !== UNKNOWN) return text;
  return h('span', { role: 'img', 'aria-label': 'unknown', title: 'Unknown' }, text);
}
