/** Keeps a query with `--context` from running on any other source. */
import type { CancellationToken } from 'vscode';
import { plainText } from '#common/text/escape';
import type { ConnectionHandle } from '#protocol/messages/handle';
import { contextSource, sameSource } from '#protocol/connections/sources';
import { OTHER_KUBECONFIG, type FileRequest } from '#protocol/queries/queryFiles';
import type { Connections } from '../connections/connections';
import { refused } from '../common/failure';

export class NamedContexts {
  constructor(private readonly connections: Pick<Connections, 'ensureOpen' | 'isOpen'>) {}

  /**
   * The context that all requests name, unless it is open. None for a mix, since opening one would
   * move the queries without `--context` to another cluster.
   */
  toOpen(requests: readonly FileRequest[]): string | undefined {
    const [first] = requests;
    if (first?.context === undefined) return undefined;
    if (requests.some(({ context }) => context !== first.context)) return undefined;
    if (first.kubeconfig !== undefined) throw refused(OTHER_KUBECONFIG);

    return this.connections.isOpen(contextSource(first.context)) ? undefined : first.context;
  }

  async open(context: string, token: CancellationToken): Promise<void> {
    await this.connections.ensureOpen(contextSource(context), token);
  }

  /** Throws a sentence if the request names a context other than the handle's. */
  require({ context, kubeconfig }: FileRequest, { source }: ConnectionHandle): void {
    if (context === undefined) return;
    if (kubeconfig !== undefined) throw refused(OTHER_KUBECONFIG);
    if (source && sameSource(source, contextSource(context))) return;

    throw refused(
      `This query is for the context "${plainText(context)}", which is not connected. Run it on its own, or connect to that context.`,
    );
  }
}
