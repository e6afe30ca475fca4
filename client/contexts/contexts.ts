/** The commands for kubeconfig contexts. A context has no open connection: each command runs kubectl. */
import { plainText } from '../../server/common/text/escape';
import type { ContextQuery } from '../../server/protocol/contexts';
import { FailureError } from '../../server/protocol/errors';
import { confirmed, showProgress } from '../common/notices';
import { untrusted } from '../connections/connections';
import { contextOf } from '../explorer/nodes';
import { refused } from '../lsp/failure';
import type { LspCaller } from '../lsp/lspClient';
import type { ListPanel } from '../panel/listPanel';
import type { PageKind, ResultDocuments } from '../queries/resultDocuments';
import type { SettingsReader } from '../settings/settings';
import { chooseContext, chooseInterval, editQuery } from './contextPrompts';

export const contextPages: PageKind = {
  scheme: 'etcd-list-context',
  title: 'list.txt',
  gone: 'This list is from an earlier session. Run it again.\n',
  takesFocus: true,
};

export interface ContextsSetup {
  readonly lsp: LspCaller;
  readonly settings: Pick<SettingsReader, 'read' | 'addContext' | 'removeContext'>;
  readonly panel: Pick<ListPanel, 'showMetrics'>;
  readonly documents: Pick<ResultDocuments, 'open' | 'dispose'>;
  readonly isTrusted: () => boolean;
}

const FIRST_PAGE = {
  namespace: '',
  labelSelector: '',
  fieldSelector: '',
  limit: 100,
  continueToken: '',
};

export class Contexts {
  /** The last list of each context, with the token of its next page. */
  private readonly lastQueries = new Map<string, ContextQuery>();

  constructor(private readonly setup: ContextsSetup) {}

  /** The contexts in the settings. */
  names(): readonly string[] {
    return [...new Set(this.setup.settings.read().contexts)];
  }

  /** Saves a context of the kubeconfig without contacting its server. False if the user chose none. */
  async add(): Promise<boolean> {
    const { lsp, settings } = this.setup;
    this.requireTrust();
    const all = await lsp.request('etcdList/contexts', null);
    if (all.length === 0) {
      throw refused(
        'kubectl has no contexts. Check ~/.kube/config, or KUBECONFIG as VS Code sees it.',
      );
    }
    const context = await chooseContext(all);
    if (context === undefined) return false;
    if (!this.names().includes(context)) await settings.addContext(context);
    return true;
  }

  async remove(node: unknown): Promise<void> {
    const context = await this.choose(node);
    if (context === undefined) return;
    const question = `Remove the context "${plainText(context)}" from the view? Your kubeconfig does not change.`;
    if (await confirmed(question, 'Remove')) await this.setup.settings.removeContext(context);
  }

  async analyze(node: unknown): Promise<void> {
    const { lsp, panel } = this.setup;
    this.requireTrust();
    const context = await this.choose(node);
    if (context === undefined) return;
    const seconds = await chooseInterval();
    if (seconds === undefined) return;
    const twice = seconds === 0 ? '' : ` twice, ${seconds} s apart`;
    const title = `etcd LIST: Reading the metrics of ${plainText(context)}${twice}`;
    await showProgress(title, async ({ token }) => {
      panel.showMetrics(await lsp.request('etcdList/contextMetrics', { context, seconds }, token));
    });
  }

  /** Asks for selectors, reads one page, and opens it with its cost. */
  async list(node: unknown): Promise<void> {
    const { lsp, documents } = this.setup;
    this.requireTrust();
    const context = await this.choose(node);
    if (context === undefined) return;
    const query = await editQuery(this.suggestedQuery(context, node));
    if (query === undefined) return;
    // If the list fails, the user corrects it instead of typing it again.
    this.lastQueries.set(context, query);
    const title = `etcd LIST: Listing ${plainText(query.resource)} in ${plainText(context)}`;
    const { text, continueToken } = await showProgress(title, ({ token }) =>
      lsp.request('etcdList/contextList', query, token),
    );
    this.lastQueries.set(context, { ...query, continueToken });
    const path = [context, query.resource].map(encodeURIComponent).join('/');
    await documents.open(`context:/contexts/${path}`, text);
  }

  dispose(): void {
    this.setup.documents.dispose();
  }

  private suggestedQuery(context: string, node: unknown): ContextQuery {
    const { resource } = (node ?? {}) as { readonly resource?: unknown };
    const last = this.lastQueries.get(context) ?? { ...FIRST_PAGE, context, resource: 'pods' };
    const isOther = typeof resource === 'string' && resource !== last.resource;
    return isOther ? { ...FIRST_PAGE, context, resource } : last;
  }

  private async choose(node: unknown): Promise<string | undefined> {
    const names = this.names();
    return contextOf(node) ?? (names.length === 1 ? names[0] : chooseContext(names));
  }

  private requireTrust(): void {
    if (this.setup.isTrusted()) return;
    throw new FailureError({ ...untrusted, sentence: 'Trust this workspace to run kubectl.' });
  }
}
