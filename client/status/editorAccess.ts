/** Implements `EditorAccess` with VS Code's own notices and commands. */
import { commands } from 'vscode';
import { commands as names } from '#protocol/names';
import { showInformation } from '../common/notices';
import type { StatusStore } from './statusStore';
import type { EditorAccess } from './access';

const commandIds = {
  choose: names.connect,
  demo: names.connectDemo,
  trust: 'workbench.trust.manage',
} as const;

export const editorAccess = (status: Pick<StatusStore, 'current'>): EditorAccess => ({
  facts: () => status.current,
  ask: showInformation,
  connect: (way) => commands.executeCommand(commandIds[way]),
});
