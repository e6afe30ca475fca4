/** The questions of `Connections`, asked in VS Code. */
import { isAbsolute } from 'node:path';
import { cellText, plainText } from '#common/text/escape';
import type { ConnectionSetting } from '#protocol/settings';
import type { ConnectSnapshotParams } from '#protocol/connections/sources';
import { askText, confirmed, showError, showInformation, showWarning } from '../common/notices';
import { importPrompts } from './importPrompts';
import { fieldPrompts, pickFile } from './fieldPrompts';
import type { Refused } from './connectionForm';
import type { Prompts } from './connectionPrompts';
import { endpointsProblem, nameProblem, suggestName } from './endpointText';
import type { SecretKind } from './secrets';

const title = 'etcd LIST: New etcd connection';

const labels: Record<SecretKind, (connection: ConnectionSetting) => string> = {
  password: ({ name, user = '' }) => `Password of etcd user "${user}" for connection "${name}"`,
  passphrase: ({ name }) => `Passphrase of the client key of connection "${name}"`,
};

const refusals: Record<SecretKind, string> = {
  password: 'That user or password was refused. ',
  passphrase: 'That passphrase was refused. ',
};

/** The name to offer for a connection: the one that the user chose before, or else one from its endpoints. */
function nameFor(endpoints: string, taken: readonly string[], refused?: Refused): string {
  // A name that differs from our earlier suggestion is the user's own.
  const chosen = refused && refused.name !== suggestName(refused.endpoints, taken);
  return chosen ? refused.name : suggestName(endpoints, taken);
}

async function snapshotOptions(
  before: ConnectSnapshotParams,
): Promise<ConnectSnapshotParams | undefined> {
  const root = await askText({
    title: 'etcd LIST: Edit snapshot (1/2)',
    prompt: 'Storage prefix of the API server (--etcd-prefix). Leave it empty for /registry.',
    value: before.root ?? '',
  });
  if (root === undefined) return undefined;

  const file = await askText({
    title: 'etcd LIST: Edit snapshot (2/2)',
    prompt:
      "Path of the API server's EncryptionConfiguration. Leave it empty if nothing is encrypted.",
    value: before.encryptionConfig ?? '',
    problem: (text) =>
      text.trim() === '' || isAbsolute(text.trim()) ? undefined : 'Enter an absolute path.',
  });
  if (file === undefined) return undefined;

  return {
    path: before.path,
    ...(before.skipsDamage && { skipsDamage: true }),
    ...(root.trim() !== '' && { root: root.trim() }),
    ...(file.trim() !== '' && { encryptionConfig: file.trim() }),
  };
}

export const prompts: Prompts = {
  ...fieldPrompts,
  ...importPrompts,
  endpoints: async (refused) =>
    askText({
      title: refused ? `etcd LIST: Endpoints of "${refused.name}"` : `${title} (1/2)`,
      prompt: refused?.sentence ?? 'Enter etcd endpoints, separated by commas',
      ...(refused && { value: refused.endpoints }),
      placeHolder: '127.0.0.1:2379',
      problem: endpointsProblem,
    }),
  name: async (endpoints, taken, refused) =>
    askText({
      title: `${title} (2/2)`,
      prompt: 'Enter a name for this connection',
      value: nameFor(endpoints, taken, refused),
      problem: (text) => nameProblem(text, taken),
    }),
  newName: async (name, taken) =>
    askText({
      title: 'etcd LIST: Rename connection',
      prompt: 'New name',
      value: name,
      problem: (text) => nameProblem(text, taken),
    }),
  contextName: async (name, taken) =>
    askText({
      title: 'etcd LIST: Rename context',
      prompt: 'Name to show. Leave it empty for the default. Your kubeconfig does not change.',
      value: name,
      problem: (text) => (text.trim() === '' ? undefined : nameProblem(text, taken)),
    }),
  snapshotOptions,
  encryptionConfig: (snapshot) => pickFile("The API server's EncryptionConfiguration", snapshot),
  warnOfDamage: (sentences) => {
    void showWarning(cellText(sentences));
  },
  noteNoChecksum: (sentence) => {
    void showInformation(sentence);
  },
  confirmSkipDamage: (sentences) => confirmed(cellText(sentences), 'Read what is left'),
  confirmSwitch: (from, to) =>
    confirmed(
      `Switch from "${plainText(from)}" to "${plainText(to)}"? This stops what is running there.`,
      'Switch',
    ),
  keepAnyway: async (name) => {
    const keep = 'Keep in settings';
    const choice = await showWarning(
      `"${plainText(name)}" did not connect. Save it anyway and edit its settings?`,
      keep,
    );
    return choice === keep;
  },
  notKept: (sentence) => {
    void showError(sentence);
  },
  secret: async (kind, connection, again, canGoBack) =>
    askText({
      title: `etcd LIST: Connect to ${connection.name}`,
      prompt: (again ? refusals[kind] : '') + labels[kind](connection),
      password: true,
      canGoBack,
    }),
  remember: async (kind, { name }) => {
    const choice = await showInformation(
      `Save the ${kind} for "${name}" in VS Code's secret storage?`,
      'Save',
      'Not now',
    );
    return choice === 'Save';
  },
  notRemembered: (error) => {
    const why = plainText(error instanceof Error ? error.message : String(error));
    void showWarning(
      `Could not save the secret (${why.replace(/\.$/, '')}). You will need to enter it again after you restart VS Code.`,
    );
  },
};
