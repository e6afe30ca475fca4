/** Quick picks of the commands. */
import { commands, QuickPickItemKind, window } from 'vscode';
import type { QuickPickItem } from 'vscode';
import { menuItems } from '../status/menu';
import { copyForms, type CopyForm } from '../queries/copies';
import type { NamedEndpoints } from '../connections/connections';
import type { StatusFacts } from '../status/statusText';

type Choice =
  | { readonly kind: 'named'; readonly name: string }
  | { readonly kind: 'demo' }
  | { readonly kind: 'add' };

export async function chooseConnection(
  connections: readonly NamedEndpoints[],
): Promise<Choice | undefined> {
  const items: (QuickPickItem & { choice?: Choice })[] = [
    ...connections.map(({ name, endpoints }) => ({
      label: `$(plug) ${withoutIcons(name)}`,
      description: withoutIcons(endpoints.join(', ')),
      choice: { kind: 'named', name } as const,
    })),
    { label: '', kind: QuickPickItemKind.Separator },
    {
      label: '$(beaker) Connect to demo cluster',
      detail: 'Nothing to install or configure',
      choice: { kind: 'demo' },
    },
    {
      label: '$(add) Add connection…',
      detail: 'Nothing is read before you connect',
      choice: { kind: 'add' },
    },
  ];
  const picked = await window.showQuickPick(items, {
    title: 'etcd LIST: Connect',
    placeHolder: 'Connection',
    matchOnDescription: true,
  });
  return picked?.choice;
}

/** VS Code would draw an icon for `$(x)`. */
export function withoutIcons(text: string): string {
  return text.replaceAll('$(', '$ (');
}

export interface ValueItem<T> extends QuickPickItem {
  readonly value: T;
}

/** Undefined if the user closes the quick pick. */
export async function chooseValue<T>(
  title: string,
  items: readonly ValueItem<T>[],
): Promise<T | undefined> {
  return (await window.showQuickPick(items, { title, ignoreFocusOut: true }))?.value;
}

export const chooseConnectionKind = (): Promise<'etcd' | 'context' | undefined> =>
  chooseValue('etcd LIST: Add connection', [
    {
      label: '$(vm) etcd endpoints',
      detail: 'Read etcd directly, and see every request of a list',
      value: 'etcd',
    },
    {
      label: '$(cloud) Kubeconfig context',
      detail: 'No access to etcd needed: get sizes, metrics and lists through your kubectl',
      value: 'context',
    },
  ]);

export async function runFromMenu(facts: StatusFacts, gateOn: boolean): Promise<void> {
  const items = menuItems(facts, gateOn);
  const picked = await window.showQuickPick([...items], { title: 'etcd LIST' });
  if (picked) await commands.executeCommand(picked.command);
}

/** Asks which format to copy a query in; undefined if dismissed. */
export async function chooseForm(): Promise<CopyForm | undefined> {
  const forms = Object.entries(copyForms) as [CopyForm, string][];
  const items = forms.map(([form, label]) => ({ label, form }));
  const picked = await window.showQuickPick(items, { title: 'etcd LIST: Copy query as' });
  return picked?.form;
}
