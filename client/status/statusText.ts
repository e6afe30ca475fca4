/** What the status bar item says. */
import { CHECK_QUORUM, NO_LEADER } from '#common/text/quorum';
import { truncate } from '#common/text/escape';
import { asSentence, upperFirst } from '#common/text/sentences';
import { timeOfDay } from '#common/text/time';
import { commands } from '#protocol/names';
import { coverageText, describeMixedStreams, nameErrors } from '#protocol/connections/members';
import type {
  ConnectionStatus,
  MemberInfo,
  Outage,
  OutageCause,
  ProbeCause,
  RangeStreamAnswer,
} from '#protocol/connections/status';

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
  /** For a screen reader: the text without icons and signs. */
  readonly label: string;
}

const MAX_NAME_LENGTH = 40;
const serverEnded = 'The language server stopped. Your next action restarts it.';

const LINKS = {
  'List resources': commands.listResources,
  Refresh: commands.probe,
  'Connect…': commands.connect,
  'Switch connection…': commands.connect,
  'Show log': commands.showLog,
} as const;

/** The only commands that a link in the tooltip may run. */
export const TOOLTIP_COMMANDS: readonly string[] = Object.values(LINKS);

const links = (...titles: (keyof typeof LINKS)[]): string =>
  titles.map((title) => `[${title}](command:${LINKS[title]})`).join(' · ');

export function statusView({ status, trusted, serverGone }: StatusFacts): StatusView {
  if (serverGone) {
    const failure = status.state === 'disconnected' ? status.failure : undefined;
    return plain('etcd LIST: stopped', failure?.sentence ?? serverEnded, '$(warning) ');
  }

  switch (status.state) {
    case 'disconnected':
      return disconnected(status.failure?.sentence, trusted);
    case 'connecting':
      return plain(`${shown(status.name)} · connecting`, 'Connecting.', '$(loading~spin) ');
    case 'connected':
      return connected(status);
  }
}

function plain(text: string, sentence: string, icon = ''): StatusView {
  return {
    text: `${icon}${text}`,
    tooltip: `${escapeTooltip(sentence)}\n\n${links('Connect…', 'List resources', 'Show log')}`,
    label: `${text}. ${sentence}`,
  };
}

function disconnected(failure: string | undefined, trusted: boolean): StatusView {
  const sentence = trusted
    ? (failure ?? 'Connect to a kubeconfig context, an etcd, a snapshot or the demo cluster.')
    : 'Restricted Mode: use the demo cluster, or trust this workspace to connect to your own.';
  return plain('etcd LIST: choose a cluster', sentence);
}

type Connected = Extract<ConnectionStatus, { state: 'connected' }>;

interface StateText {
  readonly icon: string;
  readonly short: string;
  /** For a screen reader. */
  readonly long: string;
}

/** The word before a source's name, and what the tooltip calls it. */
const WORDS = {
  etcd: { before: 'etcd ', kind: '' },
  demo: { before: 'etcd ', kind: ' (demo cluster)' },
  snapshot: { before: '', kind: ' (snapshot)' },
  context: { before: '', kind: ' (kubeconfig context)' },
} as const;

/** Whether the source is anything but a snapshot file, which has no state to check and no RangeStream. */
export const isServer = ({ source }: Connected): boolean => source.kind !== 'snapshot';

function connected(status: Connected): StatusView {
  const name = WORDS[status.source.kind].before + shown(status.name);
  const { icon, short, long } = stateText(status);
  return { text: `${icon}${name} · ${short}`, tooltip: tooltip(status), label: `${name}: ${long}` };
}

function stateText(status: Connected): StateText {
  const { unreachable, probing, rangeStream } = status;
  if (status.damage !== undefined) {
    return { icon: '$(warning) ', short: 'damaged snapshot', long: 'damaged snapshot' };
  }

  if (!isServer(status)) return { icon: '', short: 'snapshot', long: 'snapshot' };
  if (probing) return { icon: '$(loading~spin) ', short: 'checking', long: 'checking' };
  if (unreachable) return { icon: '$(warning) ', short: 'unreachable', long: 'unreachable' };
  if (status.notReady) return { icon: '$(warning) ', short: 'not ready', long: 'not ready' };

  const errors = nameErrors(status.members);
  if (errors !== '') return { icon: '$(warning) ', short: errors, long: errors };

  const mixed = mixedAnswer(status);
  if (mixed !== undefined) {
    return { icon: '', short: 'RangeStream depends on the member', long: mixed };
  }

  const long = serverAnswer(status) ?? longAnswer(rangeStream);

  // "Off" would suggest a switch, which an older API server does not have.
  const isPaged = status.source.kind === 'context' && rangeStream.answer === 'gateOff';
  return { icon: '', short: SHORT_ANSWERS[isPaged ? 'notSupported' : rangeStream.answer], long };
}

const SHORT_ANSWERS = {
  supported: 'RangeStream ✓',
  notSupported: 'RangeStream not in use',
  unknown: 'RangeStream ?',
  gateOff: 'RangeStream off',
} as const;

function longAnswer(answer: RangeStreamAnswer): string {
  switch (answer.answer) {
    case 'supported':
      if (answer.retryAt === undefined) return 'RangeStream is supported';

      // No timer redraws the tooltip, so this must stay true after that time.
      return `RangeStream is supported. After an earlier refusal, lists use it from ${timeOfDay(answer.retryAt)}`;
    case 'notSupported': {
      const who = answer.byProxy
        ? "RangeStream is not supported through etcd's proxy"
        : 'RangeStream is not supported (it needs etcd 3.7)';
      return `${who}: a list without a limit arrives as one reply`;
    }
    case 'unknown':
      return `RangeStream support is unknown: ${answer.reason.replace(/\.$/, '')}`;
    case 'gateOff':
      return 'RangeStream is turned off in this extension: a list without a limit arrives as one reply';
  }
}

/** Says that only some members have RangeStream. Undefined if they agree, or if no list could stream anyway. */
function mixedAnswer({ rangeStream, members }: Connected): string | undefined {
  const isByProxy = rangeStream.answer === 'notSupported' && rangeStream.byProxy === true;
  if (isByProxy || rangeStream.answer === 'gateOff') return undefined;

  const mixed = describeMixedStreams(members);
  return mixed && `RangeStream ${mixed}`;
}

function memberText({ version, problem, errors }: MemberInfo): string {
  if (problem !== '') return problem;

  const name = `etcd ${version || 'of unknown version'}`;
  return errors ? `${name}; it reports: ${errors.join(', ')}` : name;
}

/** Says what a missing leader means, and which members we did not read. */
function memberSentences({ members, coverage }: Connected): string[] {
  const sentences: string[] = [];
  if (members.some(({ errors }) => errors?.includes(NO_LEADER))) {
    sentences.push(
      `A member without a leader has lost its quorum, or is cut off: ${CHECK_QUORUM}. Refresh asks again.`,
    );
  }

  if (coverage) {
    const advice = coverage.endpoints
      ? ` To read all, use the endpoints ${coverage.endpoints}`
      : '';
    sentences.push(`${coverageText(coverage)}.${advice}`);
  }

  return sentences;
}

function tooltip(status: Connected): string {
  const members = status.members.map(
    (member) => `- ${escapeTooltip(member.endpoint)}: ${escapeTooltip(memberText(member))}`,
  );
  const endpoints = status.endpoints.map((endpoint) => `- ${escapeTooltip(endpoint)}`);
  const { source, name, root, cannot, kubernetesVersion } = status;
  const facts = [
    ...(source.kind === 'context' && source.id !== name ? [source.id] : []),
    ...(source.kubeconfig === undefined ? [] : [source.kubeconfig]),
    ...(kubernetesVersion === undefined ? [] : [`Kubernetes ${kubernetesVersion}`]),
    ...(cannot.keys === undefined ? [`root ${root}`] : []),
  ];
  return [
    `**${escapeTooltip(status.name)}**${WORDS[status.source.kind].kind}${facts.map((fact) => `, ${escapeTooltip(fact)}`).join('')}`,
    (members.length > 0 ? members : endpoints).join('\n'),
    ...stateSentences(status).map(escapeTooltip),
    isServer(status)
      ? links('List resources', 'Refresh', 'Switch connection…')
      : links('List resources', 'Switch connection…'),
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

const WHAT_STREAMS =
  'Unless a list has both a limit and a selector, RangeStream sends it in chunks instead of one reply.';

/** Describes the connection's state for the tooltip, and how and when we learned it. */
function stateSentences(status: Connected): readonly string[] {
  const { unreachable, replaced, probedAt, probeCause } = status;
  if (!isServer(status)) return snapshotSentences(status);
  if (unreachable) return [outageSentence(unreachable)];

  const mayStream = ['supported', 'unknown'].includes(status.rangeStream.answer);
  return [
    status.notReady ? notReadySentence(status.notReady) : '',
    ...memberSentences(status),
    serverAnswer(status) ?? `${mixedAnswer(status) ?? upperFirst(tooltipAnswer(status))}.`,
    mayStream ? WHAT_STREAMS : '',
    probeCause ? `Last checked at ${timeOfDay(probedAt)}, ${PROBE_CAUSES[probeCause]}.` : '',
    replaced ? `${replaced.sentence} Noticed at ${timeOfDay(replaced.at)}.` : '',
  ];
}

function snapshotSentences({ damage = '', noChecksum = '', writeTime }: Connected): string[] {
  const time = writeTime && `${asSentence(writeTime)} Ages include the time since then.`;
  return [damage, time ?? '', noChecksum];
}

function notReadySentence(checks: readonly string[]): string {
  return `The API server is not ready. These checks of /readyz failed: ${checks.join(', ')}. Retrying in the background.`;
}

function outageSentence({ since, cause }: Outage): string {
  return `Unreachable since ${timeOfDay(since)}: ${OUTAGE_CAUSES[cause]}. Retrying in the background.`;
}

/** Says whether an API server uses RangeStream, which our setting does not affect. Undefined for other sources. */
function serverAnswer({
  rangeStream,
  rangeStreamEvidence: evidence,
}: Connected): string | undefined {
  if (evidence === undefined) return undefined;
  return `RangeStream ${SERVER_ANSWERS[rangeStream.answer]}. ${evidence}`;
}

/** What an API server does, as far as its metrics show. */
const SERVER_ANSWERS = {
  supported: 'is in use',
  notSupported: 'is not supported',
  unknown: 'support is unknown',
  gateOff: 'is not in use',
} as const;

/** Says whether etcd has RangeStream. Omits a reason that the list of members already shows. */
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

const ENTITIES: Readonly<Record<string, string>> = { '<': '&lt;', '&': '&amp;', ':': '&#58;' };

/** Text that Markdown shows as it is. */
export function escapeTooltip(text: string): string {
  return text
    .replace(/[\p{C}\p{Zl}\p{Zp}]+/gu, ' ')
    .replace(/[\\`*_{}[\]()#+\-.!|~<>&$:@]/g, (sign) => ENTITIES[sign] ?? `\\${sign}`);
}
