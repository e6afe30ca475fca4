/** Opens the manifests for recovery in an unsaved editor. */
import { window, workspace } from 'vscode';
import type { ConnectionHandle, WithHandle } from '#protocol/messages/handle';
import { replayQuestion } from '#protocol/reports/history';
import { RecoverySubject, type RecoverParams } from '#protocol/messages/historyParams';
import { fits, type TypeOf } from '#protocol/messages/schema';
import { confirmed, showWarning } from '../common/notices';
import { refused } from '../common/failure';
import type { LspCaller } from '../lsp/lspClient';
import type { ObjectDocuments } from './objectDocuments';

const SECRET_CHOICES = [
  { label: 'Leave Secrets out', detail: 'The recovery will be incomplete', isShown: false },
  {
    label: 'Include Secrets',
    detail: 'The editor shows their values, and VS Code backs up unsaved editors on disk',
    isShown: true,
  },
];

/**
 * Opens the manifests that would restore an object or a namespace. `argument` is a row with a
 * `recovery` or a `namespace`, a lens's document, or nothing for the active one. A namespace is
 * read on the `open` connection.
 */
export async function showRecovery(
  lsp: LspCaller,
  objects: Pick<ObjectDocuments, 'recoverySubject'>,
  argument: unknown,
  open: ConnectionHandle,
): Promise<void> {
  const row =
    typeof argument === 'object' ? argument : { recovery: objects.recoverySubject(argument) };
  const { recovery, namespace } = (row ?? {}) as { recovery?: WithHandle; namespace?: unknown };
  const { handle, ...subject } = recovery ?? { namespace, handle: open };
  if (!fits(RecoverySubject, subject)) throw refused('Choose an object or a namespace.');

  await openRecovery(lsp, { handle, subject, confirmed: false, showSecrets: false });
}

async function openRecovery(
  lsp: LspCaller,
  first: WithHandle<TypeOf<typeof RecoverParams>>,
): Promise<void> {
  let params = first;
  let result = await lsp.request('etcdList/recover', params);
  if (result.toReplay && (await confirmed(replayQuestion(result.toReplay), 'Search'))) {
    params = { ...params, confirmed: true };
    result = await lsp.request('etcdList/recover', params);
  }

  if (result.lacksSecrets) {
    const options = { title: 'Include Secrets in the manifests?', ignoreFocusOut: true };
    const choice = await window.showQuickPick(SECRET_CHOICES, options);
    if (choice === undefined) return;

    if (choice.isShown) {
      result = await lsp.request('etcdList/recover', { ...params, showSecrets: true });
    }
  }

  const document = await workspace.openTextDocument({ language: 'yaml', content: result.text });
  await window.showTextDocument(document);

  if (result.earlier === undefined) return;

  const { revision, reason } = result.earlier;
  const button = `Show revision ${revision}`;
  if ((await showWarning(reason, button)) === button) {
    await openRecovery(lsp, { ...params, subject: { ...params.subject, revision } });
  }
}
