/** Recognizes the envelope that Kubernetes writes around one type. */
import { isAscii, utf8 } from '#common/cluster/bytes';
import { hasDefaultLabels } from './defaults';
import { ENVELOPE_END, type ItemType } from './envelope';
import { contentStart, lengthAt } from './wirePositions';

/** Whether the fast paths support this type: short ASCII names, no labels added by defaulting. */
export function hasFastPath(item: ItemType): boolean {
  const text = item.apiVersion + item.kind;
  return isAscii(text) && text.length < 0x60 && !hasDefaultLabels(item);
}

/** Only for types that pass `hasFastPath`. */
export class PlainEnvelope {
  /** The bytes up to the length of the object's own message. */
  private readonly head: Uint8Array;

  constructor({ apiVersion, kind }: ItemType) {
    const [version, name] = [utf8(apiVersion), utf8(kind)];
    const type = [0x0a, version.length, ...version, 0x12, name.length, ...name];
    this.head = Uint8Array.of(0x6b, 0x38, 0x73, 0x00, 0x0a, type.length, ...type, 0x12);
  }

  /** The start of the object's message, which ends at `endOf(end)`; -1 for other envelopes. */
  messageAt(bytes: Uint8Array, start: number, end: number): number {
    const { head } = this;
    for (let i = 0; i < head.length; i++) if (bytes[start + i] !== head[i]) return -1;
    const at = start + head.length;
    const content = contentStart(bytes, at);
    const stop = content + lengthAt(bytes, at);
    if (stop !== end - ENVELOPE_END.length) return -1;

    for (let i = 0; i < ENVELOPE_END.length; i++) {
      if (bytes[stop + i] !== ENVELOPE_END[i]) return -1;
    }

    return content;
  }

  /** The end of the message, given the end of the value. */
  endOf(end: number): number {
    return end - ENVELOPE_END.length;
  }
}
