/** What settings and connection say about the API server. Sends nothing. */
import { systemClock } from '../common/clock';
import { gateProblem, gatesOf, setGates } from '../cache/versions/gates';
import { cellText } from '../common/text/escape';
import { createFeatureChecker } from '../etcd/features';
import { UNKNOWN_SERVER, type Fact, type ServerFacts } from '../explain/explainRequest';
import type { ConnectionStatus } from '../protocol/status';
import type { Settings } from '../protocol/settings';
import type { ConnectionHolder } from './connectionHolder';

type Connected = Extract<ConnectionStatus, { state: 'connected' }>;

/** The settings that describe the assumed API server. */
type Supposed = Pick<Settings, 'kubernetesVersion' | 'featureGates'>;

export async function serverFacts(
  holder: Pick<ConnectionHolder, 'status' | 'rangeStreamGate'>,
  supposed: Supposed,
): Promise<ServerFacts> {
  const server: ServerFacts = { ...UNKNOWN_SERVER, ...supposedServer(supposed, holder) };
  const { status } = holder;
  if (status.state !== 'connected') return server;
  const { root } = status;
  return {
    ...server,
    root,
    progress: await progressOf(status),
    rangeStream: rangeStreamOf(status),
  };
}

/** Drops and reports gates that the version refuses. The engine's gates follow the newest one. */
function supposedServer(
  { kubernetesVersion: version, featureGates }: Supposed,
  { rangeStreamGate }: Pick<ConnectionHolder, 'rangeStreamGate'>,
): Pick<ServerFacts, 'version' | 'gates' | 'notes'> {
  const taken = new Map<string, boolean>();
  const notes: string[] = [];
  for (const [name, on] of Object.entries(featureGates)) {
    const problem = gateProblem(version, name, on);
    if (problem === undefined) taken.set(name, on);
    else notes.push(`etcdList.featureGates: ${name} is ignored: ${problem}.`);
  }
  if (gatesOf(version).has('EtcdRangeStream')) taken.set('EtcdRangeStream', rangeStreamGate);
  return { version, gates: setGates(version, taken), notes };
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
