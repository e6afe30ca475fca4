import { commands, window } from 'vscode';
import { menuItems } from './menu';
import type { StatusFacts } from './statusText';

/** Shows the status bar item's menu, and runs the chosen command. */
export async function runFromMenu(facts: StatusFacts, gateOn: boolean): Promise<void> {
  const items = menuItems(facts, gateOn);
  const picked = await window.showQuickPick([...items], { title: 'etcd LIST' });
  if (picked) await commands.executeCommand(picked.command);
}
