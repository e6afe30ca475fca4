/** A terminal whose kubectl, Helm and k9s read the open connection through the language server. */
import { randomUUID } from 'node:crypto';
import { CancellationTokenSource, window, type Terminal } from 'vscode';
import { plainText } from '#common/text/escape';
import { takeHandle, type WithHandle } from '#protocol/messages/handle';
import { FailureError } from '#protocol/messages/errors';
import type { ServeParams } from '#protocol/messages/serve';
import { disposeAll } from '../common/emitter';
import { showInformation } from '../common/notices';
import { failureOfRequest, refused } from '../common/failure';
import type { LspClient } from '../lsp/lspClient';
import { canRun, type EditorAccess } from '../status/access';

type Server = Pick<LspClient, 'request' | 'serveStarted'>;

const SECRET_CHOICES = [
  { label: 'Hide Secrets', detail: 'Clients can list Secrets, but get no values', isShown: false },
  {
    label: 'Show Secrets',
    detail: 'Clients can read their values. Helm needs this',
    isShown: true,
  },
];

export async function openKubectlTerminal(lsp: Server, access: EditorAccess): Promise<void> {
  if (!access.facts().trusted) {
    const sentence = 'Trust this workspace to open a kubectl terminal.';
    throw new FailureError({ code: 'untrusted', sentence });
  }

  await canRun(access);
  const { status } = access.facts();
  if (status.state !== 'connected') return;

  if (status.cannot.keys !== undefined) {
    throw refused('kubectl reaches a context by itself. Connect to an etcd or a snapshot first.');
  }

  const title = `kubectl on ${plainText(status.name)}`;
  const placeHolder = 'May programs in this terminal read the content of Secrets?';
  const secrets = await window.showQuickPick(SECRET_CHOICES, { title, placeHolder });
  if (!secrets) return;

  const handle = takeHandle(status);
  await serve(lsp, title, { serveId: randomUUID(), showSecrets: secrets.isShown, handle });
}

/** Serves the connection as a Kubernetes API, and opens a terminal for kubectl. Resolves once that is open. */
function serve(lsp: Server, name: string, params: WithHandle<ServeParams>): Promise<void> {
  return new Promise((resolve, reject) => {
    const stop = new CancellationTokenSource();
    let terminal: Terminal | undefined;
    const subscriptions = [
      lsp.serveStarted.on(({ serveId, variables: env, greeting }) => {
        if (serveId !== params.serveId) return;

        // A shell that redraws its first prompt may erase the line above it.
        const message = [...greeting, ''].join('\r\n');

        // A reload ends the server, so VS Code must not restore the terminal.
        terminal = window.createTerminal({ name, env, message, isTransient: true });
        terminal.show();
        resolve();
      }),
      window.onDidCloseTerminal((closed) => {
        if (closed === terminal) stop.cancel();
      }),
    ];
    lsp.request('etcdList/serve', params, stop.token).catch((error: unknown) => {
      disposeAll(subscriptions);
      const failure = failureOfRequest(error);
      if (!terminal) reject(new FailureError(failure));
      else if (!stop.token.isCancellationRequested) {
        // Without its kubeconfig, kubectl falls back to localhost or the cluster that it runs in.
        terminal.dispose();
        void showInformation(`The terminal "${name}" has ended. ${failure.sentence}`);
      }
    });
  });
}
