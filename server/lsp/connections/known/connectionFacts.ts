/** Gathers the facts about the API server from the settings and the connection. Sends nothing. */
import { cellText } from '#common/text/escape';
import type { VersionSource } from '#protocol/messages/explain';
import type { InitializationOptions } from '#protocol/messages/lsp';
import type { RequestInLog } from '#protocol/queries/queryToExplain';
import { defaultSettings } from '#protocol/settings';
import { sameSource } from '#protocol/connections/sources';
import type { ServerFacts } from '#explain/facts/serverFacts';
import type { Evidence } from '#explain/facts/evidence';
import { gatherFacts } from '#explain/facts/gatherFacts';
import type { FactOrigin } from '#explain/facts/origin';
import { describeMembers } from '#engine/sources/describe/describeMembers';
import { gatesInVersion } from '#engine/store/cache/versions/gates';
import type { Fact, ServerDescription } from '#engine/store/cache/versions/serverDescription';
import type { ConnectionHolder } from '../connectionHolder';
import type { OpenConnection, OpenStatus } from '../openConnection';

type ServerSettings = Pick<
  InitializationOptions,
  'kubernetesVersion' | 'isVersionSet' | 'featureGates'
>;

interface Holder extends Pick<ConnectionHolder, 'status' | 'rangeStreamGate'> {
  readonly current?: { readonly serverDescription: ServerDescription } | undefined;
}

export interface KnownServer extends ServerFacts {
  readonly versionFrom: VersionSource;
}

/**
 * Gathers what Explain knows about the API server, such as its version and gates. For a request of an
 * audit log, the connection counts only if it is the log's cluster.
 */
export function connectionFacts(
  holder: Holder,
  settings: ServerSettings,
  inLog?: RequestInLog,
): KnownServer {
  const { status, current, rangeStreamGate } = holder;
  const isConnected =
    status.state === 'connected' &&
    (!inLog || (inLog.source !== null && sameSource(inLog.source, status.source)));
  const facts = gatherFacts(
    [
      ...settingsEvidence(settings),
      { origin: { kind: 'auditLog' }, version: inLog?.version },
      ...(isConnected ? [connectionEvidence(status, current?.serverDescription)] : []),
    ],
    isConnected ? status.root : undefined,
  );

  // The panel's switch for our own engine can turn the gate off too.
  const isOff = !rangeStreamGate && gatesInVersion(facts.version).has('EtcdRangeStream');
  return {
    ...facts,
    ...(isOff && { gates: { ...facts.gates, EtcdRangeStream: false } }),
    versionFrom: versionSource(facts.origins.version),
  };
}

/** Gathers the facts about the server of a context that has run a list. */
export function servingFacts(
  { serverDescription, name }: Pick<OpenConnection, 'serverDescription' | 'name'>,
  settings: ServerSettings,
): ServerFacts {
  // The setting lets Explain speak of any version, but this server has its own.
  const hidesVersion = serverDescription.version === undefined;
  const given = settingsEvidence(settings).filter(
    ({ version }) => hidesVersion || version === undefined,
  );
  return gatherFacts([...given, { ...serverDescription, origin: { kind: 'context', name } }]);
}

export function settingsEvidence(settings: ServerSettings): Evidence[] {
  const { kubernetesVersion: version, isVersionSet, featureGates } = settings;
  const isSet = isVersionSet === true || version !== defaultSettings.kubernetesVersion;
  return [
    { origin: { kind: 'setting', name: 'etcdList.kubernetesVersion' }, ...(isSet && { version }) },
    {
      origin: { kind: 'setting', name: 'etcdList.featureGates' },
      setGates: new Map(Object.entries(featureGates)),
    },
  ];
}

export function connectionEvidence(
  status: OpenStatus,
  described: ServerDescription = {},
): Evidence {
  const { source, name, members, kubernetesVersion: version } = status;
  const kind = source.kind === 'context' || source.kind === 'snapshot' ? source.kind : 'etcd';
  return {
    ...described,
    ...describeMembers(members),
    ...(version !== undefined && { version }),
    rangeStream: rangeStreamFact(status),
    origin: { kind, name },
  };
}

function versionSource({ kind, name = '' }: FactOrigin): VersionSource {
  if (kind === 'context') return { kind, context: cellText(name) };
  if (kind === 'etcd' || kind === 'snapshot') return { kind: 'stored' };
  return { kind: kind === 'assumed' || kind === 'auditLog' ? kind : 'setting' };
}

function rangeStreamFact({ rangeStream, name }: OpenStatus): Fact | undefined {
  switch (rangeStream.answer) {
    case 'supported':
      return { answer: true, because: `${cellText(name)} answered it` };
    case 'notSupported':
      return { answer: false, because: `${cellText(name)} refused it` };
    case 'unknown':
      return { answer: undefined, because: cellText(rangeStream.reason.replace(/\.$/, '')) };
    case 'gateOff':
      return undefined;
  }
}
