/** Numbers of an estimate as text. */
import { thousands } from '../../common/text/numbers';
import type { Figure } from './estimateModel';

/** `7`, or `5 to 9` where it is not certain. */
export function spanText({ low, high }: Figure, of: (value: number) => string = thousands): string {
  const [from, to] = [of(low), of(high)];
  return from === to ? from : `${from} to ${to}`;
}

/** The likely one. */
export function likelyText({ likely }: Figure, of: (value: number) => string = thousands): string {
  return of(likely);
}
