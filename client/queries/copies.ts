/** A query of a file as the command of another tool. */
import type { ConnectionHandle } from '#protocol/messages/handle';
import type { ListQuery, QueryCommands } from '#protocol/model';
import type { FileRequest } from '#protocol/queries/queryFiles';
import { refused } from '../common/failure';
import type { LspCaller } from '../lsp/lspClient';

export type CopyForm = Exclude<keyof QueryCommands, 'queryFile'>;

/** The label of each form in the picker. */
export const copyForms: Readonly<Record<CopyForm, string>> = {
  kubectl: 'kubectl',
  kubectlRaw: 'kubectl --raw',
  apiPath: 'API path',
  etcdctl: 'etcdctl',
  etcdList: 'etcd-list',
};

/** Writes a query in the form to copy, such as a kubectl command. Throws if it has no such equivalent. */
export async function copyText(
  lsp: LspCaller,
  query: ListQuery,
  request: FileRequest,
  form: CopyForm,
  handle: ConnectionHandle,
): Promise<string> {
  const { context, kubeconfig, follow, usesContextNamespace } = request;

  // A path names no cluster, so it can be copied during a switch.
  const source =
    context === undefined || form === 'etcdctl' || form === 'etcdList'
      ? { handle: form === 'apiPath' ? undefined : handle }
      : { handle: undefined, cluster: { context, kubeconfig }, usesContextNamespace };
  const commands = await lsp.request('etcdList/commands', { ...query, follow, ...source });
  const text = commands[form] ?? '';
  if (text !== '') return text;

  // etcd-list can express every query, so its command is empty only if the namespace is unknown.
  if (commands.etcdList === '') {
    throw refused("The namespace of this query's context is unknown. Add -n or -A to the query.");
  }

  throw refused(`This query has no ${copyForms[form]} equivalent. Copy it as etcd-list instead.`);
}
