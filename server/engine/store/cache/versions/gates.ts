/**
 * The feature gates that affect lists, by Kubernetes version. Upstream: `pkg/features/kube_features.go`
 * of `k8s.io/apiserver` at each release, and `featuregate` of `k8s.io/component-base`.
 */
import { nearest } from '#common/input/nearest';
import { FEATURE_GATES, type FeatureGate } from '#protocol/kubernetes';
import { isAtLeast, type KubernetesVersion } from './version';

interface Stage {
  /** The first version with this stage; 1.30 includes earlier ones. */
  readonly since: KubernetesVersion;
  readonly stage: 'alpha' | 'beta' | 'GA';
  readonly on: boolean;
  /** The API server refuses to set the gate to another value. */
  readonly locked?: true;
}

interface History {
  readonly stages: readonly Stage[];
  readonly removedIn?: KubernetesVersion;
}

const HISTORIES: Readonly<Record<FeatureGate, History>> = {
  EtcdRangeStream: { stages: [{ since: '1.37', stage: 'beta', on: true }] },
  WatchList: {
    stages: [
      { since: '1.30', stage: 'alpha', on: false },
      { since: '1.32', stage: 'beta', on: true },
      { since: '1.33', stage: 'beta', on: false },
      { since: '1.34', stage: 'beta', on: true },
      { since: '1.38', stage: 'GA', on: true, locked: true },
    ],
  },
  ListFromCacheSnapshot: {
    stages: [
      { since: '1.33', stage: 'alpha', on: false },
      { since: '1.34', stage: 'beta', on: true },
    ],
  },
  ConsistentListFromCacheSkipTimeoutFallback: {
    stages: [{ since: '1.37', stage: 'alpha', on: false }],
  },
  AllowUnsafeMalformedObjectDeletion: {
    stages: [
      { since: '1.32', stage: 'alpha', on: false },
      { since: '1.37', stage: 'beta', on: true },
    ],
  },
  ConsistentGetFromCache: { stages: [{ since: '1.38', stage: 'beta', on: true }] },
  ShardedListAndWatch: {
    stages: [
      { since: '1.36', stage: 'alpha', on: false },
      { since: '1.38', stage: 'beta', on: true },
    ],
  },
  ConsistentListFromCache: {
    stages: [
      { since: '1.30', stage: 'alpha', on: false },
      { since: '1.31', stage: 'beta', on: true },
      { since: '1.34', stage: 'GA', on: true, locked: true },
    ],
    removedIn: '1.37',
  },
  ResilientWatchCacheInitialization: {
    stages: [
      { since: '1.31', stage: 'beta', on: true },
      { since: '1.34', stage: 'GA', on: true, locked: true },
    ],
    removedIn: '1.37',
  },
};

/**
 * A value for every gate. Gates that do not exist yet are off; removed ones keep their last value.
 */
export type Gates = Readonly<Record<FeatureGate, boolean>>;

function isRemoved(name: FeatureGate, version: KubernetesVersion): boolean {
  const { removedIn } = HISTORIES[name];
  return removedIn !== undefined && isAtLeast(version, removedIn);
}

function stageAt(name: FeatureGate, version: KubernetesVersion): Stage | undefined {
  return HISTORIES[name].stages.findLast(({ since }) => isAtLeast(version, since));
}

/** The gates that a kube-apiserver of the version knows, with their stages. */
export function gatesInVersion(version: KubernetesVersion): ReadonlyMap<FeatureGate, Stage> {
  return new Map(
    FEATURE_GATES.flatMap((name) => {
      const stage = stageAt(name, version);
      return stage === undefined || isRemoved(name, version) ? [] : [[name, stage] as const];
    }),
  );
}

export function defaultGates(version: KubernetesVersion): Gates {
  const on = FEATURE_GATES.map((name) => [name, stageAt(name, version)?.on ?? false] as const);
  return Object.fromEntries(on) as Gates;
}

/** The values of the gates that exist in this version, for display. */
export function knownGates(version: KubernetesVersion, gates: Gates): Partial<Gates> {
  return Object.fromEntries([...gatesInVersion(version).keys()].map((name) => [name, gates[name]]));
}

/** A gate setting that this version of kube-apiserver refuses. */
export class GateError extends Error {
  override readonly name = 'GateError';
  constructor(
    readonly gate: string,
    message: string,
  ) {
    super(message);
  }
}

/** `AllAlpha` and `AllBeta` set all gates of a stage, except for gates set by name. */
const STAGES: ReadonlyMap<string, Stage['stage']> = new Map([
  ['AllAlpha', 'alpha'],
  ['AllBeta', 'beta'],
]);

/** The value of every gate on a server started with the `given` settings. Throws `GateError`. */
export function setGates(version: KubernetesVersion, given: ReadonlyMap<string, boolean>): Gates {
  return { ...defaultGates(version), ...Object.fromEntries(gatesSetBy(version, given)) };
}

/** Only the gates that `given` sets, by name or by stage. Throws `GateError`. */
export function gatesSetBy(
  version: KubernetesVersion,
  given: ReadonlyMap<string, boolean>,
): Map<FeatureGate, boolean> {
  const gates = new Map<FeatureGate, boolean>();
  const known = gatesInVersion(version);
  for (const [name, on] of given) {
    const stage = STAGES.get(name);
    if (stage === undefined) gates.set(checkGate(name, on, version), on);
    else {
      for (const [each, at] of known) {
        if (at.stage === stage && !given.has(each)) gates.set(each, on);
      }
    }
  }

  return gates;
}

/** Why this version of kube-apiserver refuses the setting; undefined if it accepts it. */
export function gateProblem(
  version: KubernetesVersion,
  name: string,
  on: boolean,
): string | undefined {
  try {
    setGates(version, new Map([[name, on]]));
    return undefined;
  } catch (error) {
    if (error instanceof GateError) return error.message;

    throw error;
  }
}

function checkGate(name: string, on: boolean, version: KubernetesVersion): FeatureGate {
  const found = FEATURE_GATES.find((each) => each === name);
  const stage = found === undefined ? undefined : gatesInVersion(version).get(found);
  if (found === undefined || stage === undefined) {
    throw new GateError(name, unknownGateText(name, version));
  }

  if (stage.locked !== true || stage.on === on) return found;

  throw new GateError(
    name,
    `kube-apiserver ${version} refuses it: cannot set feature gate ${name} to ${on}, feature is locked to ${stage.on}`,
  );
}

/**
 * Explains why a feature gate cannot be set in this version. If another version has the gate,
 * upstream is known to refuse it in this one.
 */
function unknownGateText(name: string, version: KubernetesVersion): string {
  const found = FEATURE_GATES.find((each) => each === name);
  if (found === undefined) {
    const known = [...gatesInVersion(version).keys()];
    const suggestion = nearest(name, known, 1)[0];
    const hint = suggestion === undefined ? '' : `; did you mean ${suggestion}?`;
    return `it is not a gate of ${version} that changes lists: use ${known.join(', ')}${hint}`;
  }

  const { stages, removedIn = '' } = HISTORIES[found];
  const when = isRemoved(found, version)
    ? `it was removed in ${removedIn}`
    : `it was added in ${stages[0]?.since ?? ''}`;
  return `kube-apiserver ${version} refuses it: unrecognized feature gate: ${name} (${when})`;
}
