import type { ConnectionHandle } from '#protocol/messages/handle';
import { confirmed } from './notices';

const keyOf = (resource: string, { number }: ConnectionHandle): string =>
  `${number} ${resource.trim()}`;

/** Asks before a large read of the panel or a query file, once for each connection and resource. */
export class LargeReads {
  private readonly agreed = new Set<string>();

  hasAgreed(resource: string, handle: ConnectionHandle): boolean {
    return this.agreed.has(keyOf(resource, handle));
  }

  async confirm(
    text: string,
    resource: string,
    handle: ConnectionHandle,
    afterDialog?: () => void,
  ): Promise<boolean> {
    if (this.hasAgreed(resource, handle)) return true;

    const question = `${text} If you agree, you will not be asked again for ${resource.trim()} on this connection.`;
    const isAgreed = await confirmed(question, 'Read everything').finally(afterDialog);
    if (isAgreed) this.agreed.add(keyOf(resource, handle));
    return isAgreed;
  }
}
