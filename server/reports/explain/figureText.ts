/** Figures of a cost as text, so that a reader can tell exact ones from estimates and bounds. */
import { counted, roughBytes, thousands } from '../../common/text/numbers';
import type { RequestCost } from '../cost/model';
import type { Figure } from './estimateModel';

function mark({ likely, low, high }: Figure): string {
  if (low === high) return '';
  return likely === 1 && high === 1 ? 'at most ' : '~';
}

/** `100`, or `~100` for an estimate. */
export const numberText = (figure: Figure): string => mark(figure) + thousands(figure.likely);

/** `100 keys`, or `~100 keys` for an estimate. */
export const countText = (figure: Figure, one: string, many?: string): string =>
  mark(figure) + counted(Math.round(figure.likely), one, many);

/** Sizes come from an average, so they are always estimates. */
export const sizeText = ({ likely, high }: Figure): string =>
  high === 0 ? '0 B' : `~${roughBytes(likely)}`;

/** Puts `up to` or `at least` before figures of etcd that are bounds. */
export function bounded({ isWorstCase, isPartial }: RequestCost, text: string): string {
  if (isPartial) return `at least ${text.replaceAll('~', '')}`;
  return isWorstCase ? `up to ${text.replace(/(^|, )~/g, '$1')}` : text;
}
