/** What the status bar item says. */
import { truncate } from '../../server/common/text/escape';
import { upperFirst } from '../../server/common/text/sentences';
import { timeOfDay } from '../../server/common/text/time';
import type {
  ConnectionStatus,
  Outage,
  OutageCause,
  ProbeCause,
  RangeStreamAnswer,
} from '../../server/protocol/status';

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

const MAX_NAME_LENGTH = 40;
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

interface StateText {
  readonly icon: string;
  readonly short: string;
  /** For a screen reader. */
  readonly long: string;
}

function connected(status: Connected): StatusView {
  const name = `etcd ${shown(status.name)}`;
  const { icon, short, long } = stateText(status);
  return { text: `${icon}${name} · ${short}`, tooltip: tooltip(status), label: `${name}: ${long}` };
}

function stateText({ unreachable, probing, rangeStream }: Connected): StateText {
  if (probing) return { icon: '$(loading~spin) ', short: 'checking', long: 'checking' };
  if (unreachable) return { icon: '$(warning) ', short: 'unreachable', long: 'unreachable' };
  return { icon: '', short: shortAnswer(rangeStream), long: longAnswer(rangeStream) };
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
    ...stateSentences(status).map(escapeMarkdown),
    prompt,
  ]
    .filter((part) => part !== '')
    .join('\n\n');
}

const OUTAGE_CAUSES: Readonly<Record<OutageCause, string>> = {
  closed: 'the connection closed, and reconnecting failed',
  request: 'a request got no answer',
  probe: 'a status check got no answer',
};

const PROBE_CAUSES: Readonly<Record<ProbeCause, string>> = {
  connect: 'when you connected',
  refresh: 'when you refreshed the status',
  reconnect: 'after reconnecting',
  list: 'by a list',
};

/** The state, and how and when we learned it. */
function stateSentences(status: Connected): readonly string[] {
  const { unreachable, replaced, probedAt, probeCause } = status;
  if (unreachable) return [outageSentence(unreachable)];
  return [
    `${upperFirst(tooltipAnswer(status))}.`,
    probeCause ? `Last checked at ${timeOfDay(probedAt)}, ${PROBE_CAUSES[probeCause]}.` : '',
    replaced ? `${replaced.sentence} Noticed at ${timeOfDay(replaced.at)}.` : '',
  ];
}

function outageSentence({ since, cause }: Outage): string {
  return `Unreachable since ${timeOfDay(since)}: ${OUTAGE_CAUSES[cause]}. Retrying in the background.`;
}

/** Omits a reason that the list of members already shows. */
function tooltipAnswer({ rangeStream, members }: Connected): string {
  const { reason = '' } = rangeStream.answer === 'unknown' ? rangeStream : {};
  const isSaid = reason !== '' && members.some(({ problem }) => problem === reason);
  return isSaid ? 'RangeStream support is unknown' : longAnswer(rangeStream);
}

/** A name as the status bar may show it: short, on one line, and never an icon. */
function shown(name: string): string {
  const line = name.replace(/[\p{C}\p{Z}]+/gu, ' ').replaceAll('$(', '$ (');
  return truncate(line, MAX_NAME_LENGTH);
}

/** Text that Markdown shows as it is. */
export function escapeMarkdown(text: string): string {
  return text
    .replace(/[\p{C}\p{Zl}\p{Zp}]+/gu, ' ')
    .replace(/[\\`*_{}[\]()#+\-.!|~<>&$:@]/g, (sign) =>
      sign === '<' ? '&lt;' : sign === '&' ? '&amp;' : sign === ':' ? '&#58;' : `\\${sign}`,
    );
}
