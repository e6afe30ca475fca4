/** Messages that depend on the state. */
import { truncate } from '#common/text/escape';
import type { QueryProblem } from '#protocol/queries/check';
import type { Failure } from '#protocol/messages/errors';
import type { ListQuery } from '#protocol/model';
import type { Run } from '../run/run';
import type { PanelState } from './panelState';

/** Characters shown on either side of the offending ones. */
const around = 24;

/** The text before, in and after an error, shortened on both sides. */
export function shortExcerpt(
  text: string,
  start: number,
  end: number,
): readonly [string, string, string] {
  const from = Math.max(0, Math.min(start, text.length));
  const to = Math.max(from, Math.min(end, text.length));
  const before = text.slice(0, from);
  const after = text.slice(to);
  return [
    before.length > around ? `…${before.slice(-around)}` : before,
    text.slice(from, to),
    truncate(after, around),
  ];
}

/** A smaller limit to retry with: half of this one and at least 1, or 500 if there is no limit. */
export function suggestedLimit(limit: string): string {
  const value = /^\d+$/.test(limit) ? Number(limit) : 0;
  return String(value === 0 ? 500 : Math.max(1, Math.floor(value / 2)));
}

/** A retry for a list that was too large. A smaller limit does not help a watch cache. */
export function smallerQuery({ limit, serveFrom }: ListQuery): {
  readonly text: string;
  readonly over: Partial<ListQuery>;
} {
  if (serveFrom !== undefined) return { text: 'Read from etcd', over: { serveFrom: undefined } };

  const smaller = suggestedLimit(limit);
  return { text: `Run again with limit ${smaller}`, over: { limit: smaller } };
}

/** The error for a list that cannot be copied in some form. A plain prefix, for example, is no Kubernetes request. */
export function noCommand(what: string): Failure {
  const sentence = `This list has no ${what}. Copy it as etcd-list instead.`;
  return { code: 'badRequest', sentence };
}

export function connectFirst({ connection }: Run): Failure {
  const sentence = `Connect to "${connection}" first, so that the command can name it.`;
  return { code: 'notConnected', sentence };
}

export const tokenNotStored: Failure = {
  code: 'badRequest',
  sentence: 'This run began at a continue token, which was not stored. Run the list again first.',
};

/** The error for continuing a run on another connection. */
export function otherConnectionText({ past, connection }: Run, connected: string): string {
  if (past) {
    return `This run is from "${connection}". Connect to it, or run again to list from "${connected}".`;
  }

  return connection === connected
    ? `These rows are from an earlier connection to "${connection}". Run the list again.`
    : `These rows are from "${connection}". Run again to list from "${connected}".`;
}

/** Why nothing can be listed now, and what to do; empty when it can. */
export function whyNoRun({ status, server, trusted }: PanelState): string {
  if (server === 'gone') {
    return 'The language server is not running. Run the list again when it is back.';
  }

  switch (status.state) {
    case 'connected':
      return '';
    case 'connecting':
      return `Still connecting to "${status.name}". Run the list again when it is connected.`;
    case 'disconnected':
      return trusted
        ? 'Not connected. Choose a connection, then run the list again.'
        : 'Not connected. Connect to the demo cluster, or trust this workspace to connect to your own cluster.';
  }
}

export const connectionChanged: Failure = {
  code: 'cancelled',
  sentence: 'The connection changed before the list ran. Run it again.',
};

/** The message without its closing "Did you mean…?", if a button beside it asks the same. */
export function messageBesideFixes({
  message,
  fixes = [],
}: Pick<QueryProblem, 'message' | 'fixes'>): string {
  const [question] = /Did you mean .*\?$/.exec(message) ?? [];
  const isRepeated = question && fixes.some(({ title }) => title.startsWith(question));
  return isRepeated ? message.slice(0, -question.length).trimEnd() : message;
}
