import { MarkdownString, StatusBarAlignment, window } from 'vscode';
import * as names from '../../server/protocol/names';
import { disposeAll } from '../common/emitter';
import type { StatusStore } from './statusStore';
import { statusView } from './statusText';

/** The status bar item: the connection, and whether it streams lists. */
export class StatusItem {
  private readonly item = window.createStatusBarItem(
    names.commands.statusMenu,
    StatusBarAlignment.Left,
  );
  private readonly subscriptions;
  private tooltip = '';

  constructor(private readonly store: StatusStore) {
    this.item.name = 'etcd LIST';
    this.item.command = names.commands.statusMenu;
    this.subscriptions = [
      this.item,
      store.changed.on(() => {
        this.show();
      }),
    ];
    this.show();
    this.item.show();
  }

  dispose(): void {
    disposeAll(this.subscriptions);
  }

  private show(): void {
    const view = statusView(this.store.current);
    this.item.text = view.text;
    // Setting it again would close a tooltip that is being read.
    if (view.tooltip !== this.tooltip) this.item.tooltip = new MarkdownString(view.tooltip);
    this.tooltip = view.tooltip;
    this.item.accessibilityInformation = { label: view.label, role: 'button' };
  }
}
