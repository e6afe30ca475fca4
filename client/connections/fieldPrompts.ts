/** Single fields of a connection: files with a picker, texts, and the choice among them. */
import { homedir } from 'node:os';
import { Uri, window, workspace, type QuickPickItem } from 'vscode';
import type { ConnectionField } from '#protocol/connections/connections';
import type { ConnectionSetting } from '#protocol/settings';
import { askPath, askText, whileBusy } from '../common/notices';
import type { FileField, FormPrompts, FormTextField } from './connectionForm';
import { DEFAULT_ROOT } from './address';

const title = 'etcd LIST: Connection';

const fileLabels: Readonly<Record<FileField, string>> = {
  ca: 'CA certificate',
  cert: 'Client certificate',
  key: 'Key of the client certificate',
};

const textLabels: Readonly<Record<FormTextField, readonly [string, string]>> = {
  serverName: ['Server name', 'A name in the server certificate, if the endpoint has another.'],
  user: ['User', 'Name of an etcd user. You enter the password next.'],
  root: [
    'Storage root',
    `Storage prefix of the API server (--etcd-prefix), such as ${DEFAULT_ROOT}.`,
  ],
};

export const fieldPrompts: Pick<FormPrompts, 'file' | 'text' | 'chooseField' | 'whileChecking'> = {
  whileChecking: (work) => whileBusy('Checking the connection…', work),
  file: (field, given, why) => askFile(fileLabels[field], given, why),
  text: async (field, given, why) => {
    const [label, prompt] = textLabels[field];
    return askText({
      title: `${title}: ${label}`,
      prompt: why === '' ? prompt : why,
      value: given,
    });
  },
  chooseField: async (connection) => {
    const picked = await window.showQuickPick(fieldItems(connection), {
      title: `etcd LIST: Edit ${connection.name}`,
      placeHolder: 'Field to change',
      ignoreFocusOut: true,
    });
    return picked?.field;
  },
};

type FieldItem = QuickPickItem & { readonly field: ConnectionField | 'connect' };

function fieldItems({ endpoints, tls, user = '', root = '' }: ConnectionSetting): FieldItem[] {
  const plain = (text: string): string => text.replaceAll('$(', '$ (');
  const { ca = '', cert = '', serverName = '' } = tls ?? {};
  return [
    { label: '$(check) Connect and save', field: 'connect' },
    { label: 'Endpoints', description: plain(endpoints.join(', ')), field: 'endpoints' },
    { label: 'CA certificate', description: plain(ca), field: 'ca' },
    { label: 'Client certificate and key', description: plain(cert), field: 'clientCertificate' },
    { label: 'Server name', description: plain(serverName), field: 'serverName' },
    { label: 'User', description: plain(user), field: 'user' },
    { label: 'Storage root', description: plain(root || DEFAULT_ROOT), field: 'root' },
  ];
}

/** Whether to show `why` as a prompt, not as an error, because the user has not given a file yet. */
const isFirstQuestion = (given: string, why: string): boolean => given === '' && why !== '';

/** Asks for the path of a PEM file. What was typed stays until another file is picked. */
const askFile = (label: string, given: string, why: string): Promise<string | undefined> =>
  askPath({
    title: `${title}: ${label}`,
    prompt: isFirstQuestion(given, why)
      ? why
      : 'Type a path, or choose a file with the folder button.',
    problem: isFirstQuestion(given, why) ? '' : why,
    value: given,
    placeHolder: 'Path of a PEM file',
    pick: (path) => pickFile(label, path),
  });

export async function pickFile(label: string, given: string): Promise<string | undefined> {
  const folder = workspace.workspaceFolders?.find(({ uri }) => uri.scheme === 'file')?.uri;
  const isWhole = /^(?:\/|[a-z]:\\)/i.test(given);
  const defaultUri = isWhole ? Uri.file(given) : (folder ?? Uri.file(homedir()));
  const picked = await window.showOpenDialog({ title: label, openLabel: 'Choose', defaultUri });
  return picked?.[0]?.fsPath;
}
