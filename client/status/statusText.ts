/** What the status bar item says. */
import { timeOfDay } from '../../server/protocol/format';
import type { ConnectionStatus, RangeStreamAnswer } from '../../server/protocol/status';

export interface StatusFacts {
  readonly status: ConnectionStatus;
  readonly trusted: boolean;
  /** The language server ended and does not run yet. */
  readonly serverGone: boolean;
}

export interface StatusView {
  readonly text: string;
  /** Markdown; all that comes from outside is escaped. */
  readonly tooltip: string;
  /** For a screen reader: the same without icons and signs. */
  readonly label: string;
}

const longestName = 40;
const prompt = 'Click for actions.';
const serverEnded = 'The language server stopped. Your next action restarts it.';

export function statusView({ status, trusted, serverGone }: StatusFacts): StatusView {
  if (serverGone) {
    const failure = status.state === 'disconnected' ? status.failure : undefined;
    return plain('etcd LIST: stopped', failure?.sentence ?? serverEnded, '$(warning) ');
  }
  switch (status.state) {
    case 'disconnected':
      return disconnected(status.failure?.sentence, trusted);
    case 'connecting':
      return plain(
        `etcd ${shown(status.name)} · connecting`,
        'Connecting to etcd.',
        '$(loading~spin) ',
      );
    case 'connected':
      return connected(status);
  }
}

function plain(text: string, sentence: string, icon = ''): StatusView {
  return {
    text: `${icon}${text}`,
    tooltip: `${escapeMarkdown(sentence)}\n\n${prompt}`,
    label: `${text}. ${sentence}`,
  };
}

function disconnected(failure: string | undefined, trusted: boolean): StatusView {
  if (!trusted) {
    return plain(
      'etcd: not connected',
      'Restricted Mode: use the demo cluster, or trust this workspace to connect to etcd.',
    );
  }
  return plain('etcd: not connected', failure ?? 'Not connected to etcd.');
}

type Connected = Extract<ConnectionStatus, { state: 'connected' }>;

function connected(status: Connected): StatusView {
  const name = `etcd ${shown(status.name)}`;
  const answer = status.probing ? 'checking' : shortAnswer(status.rangeStream);
  return {
    text: `${status.probing ? '$(loading~spin) ' : ''}${name} · ${answer}`,
    tooltip: tooltip(status),
    label: `${name}: ${status.probing ? 'checking' : longAnswer(status.rangeStream)}`,
  };
}

function shortAnswer({ answer }: RangeStreamAnswer): string {
  switch (answer) {
    case 'supported':
      return 'RangeStream ✓';
    case 'notSupported':
      return 'no RangeStream';
    case 'unknown':
      return 'RangeStream ?';
    case 'gateOff':
      return 'RangeStream off';
  }
}

function longAnswer(answer: RangeStreamAnswer): string {
  switch (answer.answer) {
    case 'supported':
      return 'RangeStream is supported';
    case 'notSupported': {
      const who = answer.byProxy
        ? "RangeStream is not supported through etcd's proxy"
        : 'RangeStream is not supported';
      const at = answer.retryAt;
      const next = at === undefined ? '' : `; next try at ${timeOfDay(at)}`;
      return `${who}: lists are read in pages${next}`;
    }
    case 'unknown':
      return `RangeStream support is unknown: ${answer.reason.replace(/\.$/, '')}`;
    case 'gateOff':
      return 'the EtcdRangeStream feature gate is off: lists are read in pages';
  }
}

function tooltip(status: Connected): string {
  const members = status.members.map(
    ({ endpoint, version, problem }) =>
      `- ${escapeMarkdown(endpoint)}: ${escapeMarkdown(problem === '' ? `etcd ${version}` : problem)}`,
  );
  const endpoints = status.endpoints.map((endpoint) => `- ${escapeMarkdown(endpoint)}`);
  return [
    `**${escapeMarkdown(status.name)}**${status.isDemo ? ' (demo cluster)' : ''}, root ${escapeMarkdown(status.root)}`,
    (members.length > 0 ? members : endpoints).join('\n'),
    escapeMarkdown(`${capital(tooltipAnswer(status))}.`),
    status.probedAt > 0 ? `Last checked: ${timeOfDay(status.probedAt)}.` : '',
    prompt,
  ]
    .filter((part) => part !== '')
    .join('\n\n');
}

/** Omits a reason that the list of members already shows. */
function tooltipAnswer({ rangeStream, members }: Connected): string {
  const { reason = '' } = rangeStream.answer === 'unknown' ? rangeStream : {};
  const isSaid = reason !== '' && members.some(({ problem }) => problem === reason);
  return isSaid ? 'RangeStream support is unknown' : longAnswer(rangeStream);
}

const capital = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** A name as the status bar may show it: short, on one line, and never an icon. */
function shown(name: string): string {
  const line = name.replace(/[\p{C}\p{Z}]+/gu, ' ').replaceAll('$(', '$ (');
  return line.length > longestName ? `${line.slice(0, longestName)}…` : line;
}

/** Text that Markdown shows as it is. */
export function escapeMarkdown(text: string): string {
  return text
    .replace(/[\p{C}\p{Zl}\p{Zp}]+/gu, ' ')
    .replace(/[\\`*_{}[\]()#+\-.!|~<>&$:@]/g, (sign) =>
      sign === '<' ? '&lt;' : sign === '&' ? '&amp;' : sign === ':' ? '&#58;' : `\\${sign}`,
    );
}
