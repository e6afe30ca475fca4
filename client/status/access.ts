/** Whether lists can be run now; a user who is not connected may connect first. */
import { takeHandle, type ConnectionHandle } from '#protocol/messages/handle';
import { untrusted } from '../connections/connections';
import { refused } from '../common/failure';
import type { StatusFacts } from './statusText';

export type ConnectWay = 'choose' | 'demo' | 'trust';

const buttons: Readonly<Record<ConnectWay, string>> = {
  choose: 'Connect…',
  demo: 'Connect to demo cluster',
  trust: 'Manage workspace trust',
};

export interface EditorAccess {
  /** Returns the current status on each call. */
  facts(): StatusFacts;
  /** Resolves with the action that was chosen. */
  ask(text: string, ...actions: string[]): Promise<string | undefined>;
  /** Runs the command, which reports its own errors. */
  connect(way: ConnectWay): PromiseLike<unknown>;
}

/**
 * Checks that a source is connected, and otherwise offers to connect. False if the user did not
 * connect. Throws while a connection is still opening.
 */
export async function canRun(access: EditorAccess): Promise<boolean> {
  const { status, trusted } = access.facts();
  if (status.state === 'connected') return true;

  if (status.state === 'connecting') {
    throw refused(
      `Still connecting to "${status.name}". Run the query again when it is connected.`,
    );
  }

  const ways: readonly ConnectWay[] = trusted ? ['choose'] : ['demo', 'trust'];
  const text = trusted ? 'Not connected to a cluster.' : untrusted.sentence;
  const choice = await access.ask(text, ...ways.map((way) => buttons[way]));
  const chosen = ways.find((way) => buttons[way] === choice);
  if (chosen === undefined) return false;

  await access.connect(chosen);
  return access.facts().status.state === 'connected';
}

/** Like `canRun`, for a job that begins now. Undefined if the user did not connect. */
export async function askForHandle(access: EditorAccess): Promise<ConnectionHandle | undefined> {
  return (await canRun(access)) ? takeHandle(access.facts().status) : undefined;
}
