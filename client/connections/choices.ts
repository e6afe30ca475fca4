/** Quick picks of a source or a kubeconfig. */
import { commands, QuickPickItemKind, ThemeIcon, window } from 'vscode';
import type { QuickPickItem } from 'vscode';
import { plainText } from '#common/text/escape';
import * as names from '#protocol/names';
import type { SourceId } from '#protocol/connections/sources';
import { withoutIcons } from '../common/withoutIcons';
import { DEMO, sourceIcon, type KnownSource } from './knownSource';

type Sources = readonly KnownSource[] | Promise<readonly KnownSource[]>;

const sourceItem = ({ source, name, detail, isCurrent }: KnownSource): ValueItem<SourceId> => ({
  iconPath: new ThemeIcon(sourceIcon(source)),
  label: withoutIcons(plainText(name)),
  description: withoutIcons(plainText(isCurrent ? `current · ${detail}` : detail)),
  value: source,
});

const OTHER_CHOICES: readonly OtherChoice[] = [
  {
    icon: 'beaker',
    label: 'Connect to demo cluster',
    description: 'nothing to install or configure',
    value: DEMO.source,
  },
  {
    icon: 'file',
    label: 'Open kubeconfig…',
    description: 'such as a download from your provider',
    command: names.commands.openKubeconfig,
  },
  {
    icon: 'add',
    label: 'New etcd connection…',
    description: 'read etcd directly',
    command: names.commands.addConnection,
  },
  {
    icon: 'cloud-download',
    label: 'Import connection…',
    description: 'from kubeadm or etcdctl',
    command: names.commands.importConnection,
  },
  {
    icon: 'archive',
    label: 'Open etcd snapshot…',
    description: 'read a backup file',
    command: names.commands.openSnapshot,
  },
];

/** Reads the kubeconfig again, and says why it has no contexts. */
const FIND_CONTEXTS = {
  icon: 'search',
  label: 'Look for contexts again',
  description: 'none found in your kubeconfig',
  command: names.commands.listContext,
};

const REMOVE_KUBECONFIG = {
  icon: 'trash',
  label: 'Remove kubeconfig…',
  description: 'forget a file that you opened',
  command: names.commands.removeKubeconfig,
};

type OtherChoice = ConnectItem & { readonly icon: string };

type ConnectItem = QuickPickItem & { readonly value?: SourceId; readonly command?: names.Command };

/** Asks which source to open. Undefined if dismissed, or if the chosen row runs a command, such as adding a source. */
export async function chooseConnection(
  sources: Sources,
  hasOpenedFiles = false,
): Promise<SourceId | undefined> {
  const items = Promise.resolve(sources).then((all): ConnectItem[] => {
    const hasContexts = all.some(({ source }) => source.kind === 'context');
    const others = [...OTHER_CHOICES];
    if (!hasContexts) others.push(FIND_CONTEXTS);
    if (hasOpenedFiles) others.push(REMOVE_KUBECONFIG);
    return [
      ...all.map(sourceItem),
      { label: '', kind: QuickPickItemKind.Separator },
      ...others.map(({ icon, ...item }) => ({ ...item, iconPath: new ThemeIcon(icon) })),
    ];
  });
  const picked = await window.showQuickPick(items, {
    title: 'etcd LIST: Connect',
    placeHolder: 'Nothing is read before you connect',
    matchOnDescription: true,
  });
  if (picked?.command) await commands.executeCommand(picked.command);
  return picked?.value;
}

export async function chooseSource(title: string, sources: Sources): Promise<SourceId | undefined> {
  const items = Promise.resolve(sources).then((all) => all.map(sourceItem));
  const options = { title: `etcd LIST: ${title}`, matchOnDescription: true, ignoreFocusOut: true };
  return (await window.showQuickPick(items, options))?.value;
}

export async function chooseKubeconfig(paths: readonly string[]): Promise<string | undefined> {
  const items = paths.map((value) => ({ label: withoutIcons(plainText(value)), value }));
  return (await window.showQuickPick(items, { title: 'etcd LIST: Remove kubeconfig' }))?.value;
}

interface ValueItem<T> extends QuickPickItem {
  readonly value: T;
}
