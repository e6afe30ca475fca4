import type { ConnectionHandle, WithHandle } from '#protocol/messages/handle';
import type { ReadQuestion } from '#protocol/queries/unlimited';
import { confirmed } from './notices';

export type LargeRead = WithHandle<ReadQuestion>;

const keyOf = (resource: string, { number }: ConnectionHandle): string =>
  `${number} ${resource.trim()}`;

/** Asks before a large read of the panel or a query file, once for each connection and resource. */
export class LargeReads {
  private readonly agreed = new Set<string>();

  async confirm(
    { text, resource, handle, isRest }: LargeRead,
    afterDialog?: () => void,
  ): Promise<boolean> {
    if (this.agreed.has(keyOf(resource, handle))) return true;

    const button = isRest ? 'Read the rest' : 'Read everything';
    const question = `${text} If you agree, you will not be asked again for ${resource.trim()} on this connection.`;
    const isAgreed = await confirmed(question, button).finally(afterDialog);
    if (isAgreed) this.agreed.add(keyOf(resource, handle));
    return isAgreed;
  }
}
