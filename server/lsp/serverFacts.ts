/** What settings and connection say about the API server. Sends nothing. */
import { systemClock } from '../common/clock';
import { gateProblem, gatesOf, setGates } from '../store/cache/versions/gates';
import { cellText } from '../common/text/escape';
import {
  KUBERNETES_VERSIONS,
  kubernetesVersion,
  NEWEST_VERSION,
  patchRelease,
} from '../store/cache/versions/version';
import { createFeatureChecker } from '../etcd/features';
import { UNKNOWN_SERVER, type Fact, type ServerFacts } from '../reports/explain/explainRequest';
import type { VersionSource } from '../protocol/explain';
import type { InitializationOptions } from '../protocol/lsp';
import type { ConnectionStatus } from '../protocol/status';
import { defaultSettings } from '../protocol/settings';
import type { ConnectionHolder } from './connections/connectionHolder';

type Connected = Extract<ConnectionStatus, { state: 'connected' }>;

/** The settings that describe the assumed API server. */
type Supposed = Pick<InitializationOptions, 'kubernetesVersion' | 'isVersionSet' | 'featureGates'>;

export interface KnownServer extends ServerFacts {
  readonly versionFrom: VersionSource;
}

type ChosenVersion = Pick<KnownServer, 'version' | 'patch' | 'versionFrom' | 'notes'>;

export async function serverFacts(
  holder: Pick<ConnectionHolder, 'status' | 'rangeStreamGate'>,
  supposed: Supposed,
): Promise<KnownServer> {
  const { status } = holder;
  const chosen = chooseVersion(supposed, status);
  const server = { ...UNKNOWN_SERVER, ...chosen, ...supposedGates(chosen, supposed, holder) };
  if (status.state !== 'connected') return server;
  const { root } = status;
  return {
    ...server,
    root,
    // Snapshots and API servers have no members to ask.
    ...(status.members.length > 0 && { progress: await progressOf(status) }),
    rangeStream: rangeStreamOf(status),
  };
}

/** The setting comes first, then the version of the open context, then the default. */
function chooseVersion(supposed: Supposed, status: ConnectionStatus): ChosenVersion {
  const { kubernetesVersion: version, isVersionSet } = supposed;
  const isSet = isVersionSet === true || version !== defaultSettings.kubernetesVersion;
  const bySettings = { version, versionFrom: { kind: isSet ? 'setting' : 'assumed' } } as const;
  if (status.state !== 'connected' || status.kubernetesVersion === undefined) return bySettings;
  const reported = status.kubernetesVersion;
  const context = cellText(status.name);
  const runs = `Context ${context} runs Kubernetes ${cellText(reported)}`;
  const checked = kubernetesVersion(reported);
  if (isSet) {
    const note = `${runs}, but etcdList.kubernetesVersion is set to ${version}.`;
    return checked === version
      ? { ...bySettings, patch: patchRelease(reported) }
      : { ...bySettings, notes: [note] };
  }
  const versionFrom = { kind: 'context', context } as const;
  if (checked) return { version: checked, patch: patchRelease(reported), versionFrom };
  const minor = /^v?1\.(\d+)/.exec(reported)?.[1];
  if (minor === undefined) return bySettings;
  const nearest =
    KUBERNETES_VERSIONS.find((each) => Number(each.slice(2)) >= Number(minor)) ?? NEWEST_VERSION;
  const note = `${runs}. This explains ${nearest}, the nearest supported version.`;
  return { version: nearest, versionFrom, notes: [note] };
}

/** Drops and reports gates that the version refuses. The engine's gates follow the newest one. */
function supposedGates(
  { version, notes: versionNotes = [] }: ChosenVersion,
  { featureGates }: Supposed,
  { rangeStreamGate }: Pick<ConnectionHolder, 'rangeStreamGate'>,
): Pick<ServerFacts, 'gates' | 'notes'> {
  const taken = new Map<string, boolean>();
  const notes = [...versionNotes];
  for (const [name, on] of Object.entries(featureGates)) {
    const problem = gateProblem(version, name, on);
    if (problem === undefined) taken.set(name, on);
    else notes.push(`etcdList.featureGates: ${name} is ignored: ${problem}.`);
  }
  if (gatesOf(version).has('EtcdRangeStream')) taken.set('EtcdRangeStream', rangeStreamGate);
  return { gates: setGates(version, taken), notes };
}

async function progressOf({ members }: Connected): Promise<Fact> {
  const answered = members.filter(({ version }) => version !== '');
  const checker = createFeatureChecker(systemClock);
  for (const { endpoint, version } of answered) {
    await checker.checkEndpoint(endpoint, () => Promise.resolve({ version }));
  }
  const supports = checker.supports('RequestWatchProgress');
  const versions = answered.map((each) => `${each.endpoint} is ${cellText(each.version)}`);
  const isKnown = answered.length > 0 && (!supports || answered.length === members.length);
  return isKnown
    ? { answer: supports, because: versions.join(', ') }
    : { answer: undefined, because: ['not all members have answered', ...versions].join('; ') };
}

function rangeStreamOf({ rangeStream, name }: Connected): Fact {
  switch (rangeStream.answer) {
    case 'supported':
      return { answer: true, because: `${cellText(name)} answered it` };
    case 'notSupported':
      return { answer: false, because: `${cellText(name)} refused it` };
    case 'unknown':
      return { answer: undefined, because: cellText(rangeStream.reason.replace(/\.$/, '')) };
    case 'gateOff':
      return UNKNOWN_SERVER.rangeStream;
  }
}
