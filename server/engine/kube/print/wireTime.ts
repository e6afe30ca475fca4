/** Prints a stored `Time` straight from its bytes: a Pod has about ten, and strings are slow. */
import type { WireReader } from '../decode/wire';
import type { TextBuffer } from './textBuffer';

const DAY_SECONDS = 86_400;
const ZERO = 0x30;

/** Whether the value at the reader is `08 08`, five bytes of seconds (1978 to 3058), and `10 00`. */
export const isUsualTime = ({ at, end }: WireReader, source: DataView): boolean =>
  at + 9 <= end &&
  (source.getInt32(at) & 0xffff8080) === 0x08088080 &&
  (source.getInt32(at + 4) & 0x808080ff) === (0x80800010 | 0) &&
  source.getUint8(at + 8) === 0;

export class WireTime {
  /** An object's times are mostly of one day. */
  private day = -1;
  private dayText = '';

  /** The value at `at` must have passed `isUsualTime`. */
  write(out: TextBuffer, source: DataView, at: number): void {
    let seconds = 0;
    for (let i = 6; i > 1; i--) seconds = seconds * 128 + (source.getUint8(at + i) & 0x7f);
    const day = Math.floor(seconds / DAY_SECONDS);
    if (day !== this.day) this.dayText = `"${new Date(seconds * 1000).toISOString().slice(0, 11)}`;
    this.day = day;
    out.add(this.dayText);
    const time = (seconds - day * DAY_SECONDS) | 0;
    for (let unit = 3600; unit > 0; unit = (unit / 60) | 0) {
      const count = ((time / unit) | 0) % 60;
      out.addByte(ZERO + ((count / 10) | 0));
      out.addByte(ZERO + (count % 10));
      out.add(unit > 1 ? ':' : 'Z"');
    }
  }
}
