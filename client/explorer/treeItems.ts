/** How each row of the Connections view looks, and what a click on it does. */
import { ThemeColor, ThemeIcon, TreeItem, TreeItemCollapsibleState, Uri } from 'vscode';
import { isKeyPrefix } from '#common/text/keyPrefix';
import { cellText, plainText } from '#common/text/escape';
import { timeText } from '#common/text/time';
import { ENTER_PASSWORD, REOPEN_SNAPSHOT } from '#protocol/messages/failure';
import { commands, settingIn } from '#protocol/names';
import { CONTEXT_KIND, sourceIcon, sourceKey } from '../connections/knownSource';
import { storedTexts } from './nodes';
import type { ConnectionNode, ConnectNode, MessageNode, MoreNode, StoredNode } from './nodes';

const { Collapsed, Expanded, None } = TreeItemCollapsibleState;

const distinct = (texts: readonly string[]): string[] => [...new Set(texts)].filter(Boolean);

/** Builds a source's row in the side bar. `note` is added to the tooltip of the open connection. */
export function connectionItem(node: ConnectionNode, isPinned: boolean, note = ''): TreeItem {
  const { source, name, detail, state, description } = node;
  const isOpen = state === 'open';
  const item = new TreeItem(plainText(name), isOpen ? Expanded : Collapsed);

  // VS Code keeps a row folded or expanded by its id, so a row opens only with a new one.
  item.id = `${isOpen ? 'open' : 'closed'}:${sourceKey(source)}`;
  const kind = source.kind === 'context' ? CONTEXT_KIND : '';

  // The icon already shows the kind.
  item.description = description === kind ? '' : description;
  const id = source.kind === 'demo' ? name : source.id;
  const ending = isOpen ? ['Connected', note] : ['Not connected'];
  item.tooltip = distinct([name, id, detail, kind, ...ending].map(cellText)).join('\n');
  const label = distinct([plainText(name), description, kind]).join(' ');
  item.accessibilityInformation = { label };
  item.iconPath = connectionIcon(node);
  const file = source.kubeconfig === undefined ? '' : 'file.';
  item.contextValue = `${source.kind}.${isPinned ? 'pinned.' : file}${state}`;

  // Without a command, a click expands or folds the row.
  if (!isOpen) item.command = { command: commands.connectTo, title: 'Connect', arguments: [node] };
  return item;
}

function connectionIcon({ source, state, hasWarning }: ConnectionNode): ThemeIcon {
  if (state === 'opening') return new ThemeIcon('loading~spin');
  if (hasWarning) return new ThemeIcon('warning');

  const colour = state === 'open' ? new ThemeColor('charts.green') : undefined;
  return new ThemeIcon(sourceIcon(source), colour);
}

export function connectItem(node: ConnectNode): TreeItem {
  const item = new TreeItem('Connect', None);
  item.description = 'to see its resources';
  item.iconPath = new ThemeIcon('plug');
  item.command = { command: commands.connectTo, title: 'Connect', arguments: [node] };
  return item;
}

export function moreItem({ nodes }: MoreNode): TreeItem {
  const item = new TreeItem(`More (${nodes.length})`, Collapsed);
  item.iconPath = new ThemeIcon('ellipsis');
  return item;
}

export function otherKeysItem(): TreeItem {
  const item = new TreeItem('Other keys', Collapsed);
  item.description = 'outside the storage root';
  item.iconPath = new ThemeIcon('key');
  return item;
}

function storedIcon({ kind, resource }: StoredNode): string {
  if (kind === 'namespace' || kind === 'prefix') return 'symbol-namespace';
  return isKeyPrefix(resource) ? 'key' : 'package';
}

export function storedItem(node: StoredNode): TreeItem {
  const { kind, namespaced, prefix, keys, countedAt } = node;
  const { label, description } = storedTexts(node);
  const hasChildren = kind === 'prefix' || (kind === 'resource' && namespaced && prefix !== '');
  const item = new TreeItem(label, hasChildren ? Collapsed : None);
  item.description = description;
  const counter = keys === undefined ? 'The count is unknown' : 'Estimated by the API server';

  // Screen readers read it in place of the label.
  item.tooltip = `${label} ${description}\n${plainText(prefix) || counter}`;

  const isSizedByUs = prefix !== '' && node.bytes !== undefined;
  if (isSizedByUs) item.tooltip += '\nLarge sizes are estimated from a sample, and can be far off';

  // The row may stay for days, so the time always has its date.
  if (keys !== undefined && countedAt !== undefined) {
    item.tooltip += `\nCounted at ${timeText(countedAt, 0)}`;
  }

  item.iconPath = new ThemeIcon(storedIcon(node));
  item.contextValue = prefix === '' ? `stored.${kind}` : `stored.keys.${kind}`;
  if (!hasChildren) {
    item.command = { command: commands.listStored, title: 'List', arguments: [node] };
  }

  return item;
}

export function messageItem(node: MessageNode): TreeItem {
  const { text: sentence, failed, replacedSnapshot, needsPassword, isBusy } = node;
  const text = sentence.replace(/\s+/g, ' ');
  const item = new TreeItem(text, None);
  item.tooltip = text;
  const icon = failed === undefined ? 'info' : 'warning';
  item.iconPath = new ThemeIcon(isBusy ? 'loading~spin' : icon);
  const setting = settingIn(text);
  if (replacedSnapshot !== undefined) {
    const file = Uri.file(replacedSnapshot);
    item.command = { command: commands.openSnapshot, title: REOPEN_SNAPSHOT, arguments: [file] };
  } else if (needsPassword) {
    // The side bar cuts a row at its end, so the action comes first.
    item.label = ENTER_PASSWORD;
    item.description = text;
    item.accessibilityInformation = { label: `${ENTER_PASSWORD}: ${text}` };
    item.command = { command: commands.enterPassword, title: ENTER_PASSWORD };
  } else if (failed?.kind === 'etcd') {
    const title = 'Diagnose connection';
    item.command = { command: commands.diagnoseConnection, title, arguments: [{ source: failed }] };
  } else if (setting !== undefined) {
    const command = 'workbench.action.openSettings';
    item.command = { command, title: 'Open setting', arguments: [`@id:${setting}`] };
  } else if (failed !== undefined) {
    item.command = { command: commands.showLog, title: 'Show log' };
  }

  return item;
}
