/** Quick picks of the commands for query files. */
import { ThemeIcon, window, workspace, type QuickPickItem, type Uri } from 'vscode';
import { plainText } from '#common/text/escape';
import { withoutIcons } from '../common/withoutIcons';
import { copyForms, type CopyForm } from './copies';

interface FileItem extends QuickPickItem {
  readonly value: Uri | 'new';
}

export async function chooseQueryFile(files: readonly Uri[]): Promise<Uri | 'new' | undefined> {
  const items = files.map((value): FileItem => ({
    label: withoutIcons(plainText(workspace.asRelativePath(value))),
    value,
  }));
  items.push({ label: 'New query file', iconPath: new ThemeIcon('new-file'), value: 'new' });
  const options = { title: 'etcd LIST: Save as query', ignoreFocusOut: true };
  return (await window.showQuickPick(items, options))?.value;
}

/** Asks which format to copy a query in; undefined if dismissed. */
export async function chooseForm(): Promise<CopyForm | undefined> {
  const forms = Object.entries(copyForms) as [CopyForm, string][];
  const items = forms.map(([form, label]) => ({ label, form }));
  const picked = await window.showQuickPick(items, { title: 'etcd LIST: Copy query as' });
  return picked?.form;
}
