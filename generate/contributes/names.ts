/** The names of the code as types, so that a misspelt one fails the type check. */
import { commands, settingsSection, type views } from '../../server/protocol/names';
import type { Settings } from '../../server/protocol/settings';

export type CommandName = keyof typeof commands;
export type ViewName = keyof typeof views;
export type SettingName = keyof Settings;

export const settingId = (name: SettingName): string => `${settingsSection}.${name}`;

/** A Markdown link that runs a command. Alone on a line, it becomes a button. */
export function commandLink(label: string, name: CommandName, ...args: string[]): string {
  const query = args.length > 0 ? `?${encodeURIComponent(JSON.stringify(args))}` : '';
  return `[${label}](command:${commands[name]}${query})`;
}
