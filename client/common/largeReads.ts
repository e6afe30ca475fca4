import { resourceText } from '#common/text/keyPrefix';
import type { ReadQuestion } from '#protocol/queries/unlimited';
import { confirmed } from './notices';

/** Asks before a large read of the panel or a query file, once for each connection and resource. */
export class LargeReads {
  private readonly agreed = new Set<string>();

  /** `afterDialog` is called whenever a dialog has closed. */
  constructor(private readonly afterDialog: () => void) {}

  /** Filling a watch cache always asks. */
  async confirm({ text, resource, handle, isRest, fillsCache }: ReadQuestion): Promise<boolean> {
    if (fillsCache) return confirmed(text, 'Fill the watch cache').finally(this.afterDialog);

    const key = `${handle.number} ${resource.trim()}`;
    if (this.agreed.has(key)) return true;

    const button = isRest ? 'Read the rest' : 'Read everything';
    const ifCancelled = isRest ? ' If you cancel, you keep the rows that you already have.' : '';
    const question = `${text} If you agree, you will not be asked again for ${resourceText({ resource }).trim()} on this connection.${ifCancelled}`;
    const isAgreed = await confirmed(question, button).finally(this.afterDialog);
    if (isAgreed) this.agreed.add(key);
    return isAgreed;
  }
}
