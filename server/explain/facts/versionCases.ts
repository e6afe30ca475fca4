/** The servers that a cluster may have, if no input shows its version. */
import { defaultGates } from '#engine/store/cache/versions/gates';
import { isAtLeast, type KubernetesVersion } from '#engine/store/cache/versions/version';
import { KUBERNETES_VERSIONS, NEWEST_VERSION } from '#protocol/kubernetes';
import type { VersionRange } from '#protocol/costs/costPlan';
import type { ServerFacts } from './serverFacts';

export interface VersionCase {
  readonly versions: VersionRange;
  /** The oldest and the newest server of the range. They scan differently since 1.38. */
  readonly oldest: ServerFacts;
  readonly newest: ServerFacts;
}

/** The watch cache serves consistent lists since 1.31, and their later pages since 1.34. */
const RANGES: readonly { readonly from?: KubernetesVersion; readonly to?: KubernetesVersion }[] = [
  { to: '1.30' },
  { from: '1.31', to: '1.33' },
  { from: '1.34' },
];

export const isVersionKnown = ({ origins }: ServerFacts): boolean =>
  origins.version.kind !== 'assumed';

/** One case for a known version. Otherwise each range of versions that a Node does not rule out. */
export function versionCases(facts: ServerFacts): VersionCase[] {
  if (isVersionKnown(facts)) return [{ versions: {}, oldest: facts, newest: facts }];

  const [first] = KUBERNETES_VERSIONS;
  const { minVersion = first } = facts;
  return RANGES.filter(({ to = NEWEST_VERSION }) => isAtLeast(to, minVersion)).map((range) => {
    const { from = first, to = NEWEST_VERSION } = range;
    const isCut = !isAtLeast(from, minVersion);
    return {
      versions: isCut ? { ...range, from: minVersion } : range,
      oldest: withVersion(facts, isCut ? minVersion : from),
      newest: withVersion(facts, to),
    };
  });
}

/** Keeps the gates that an input has set, and takes the others from the version. */
function withVersion(facts: ServerFacts, version: KubernetesVersion): ServerFacts {
  const set = Object.entries(facts.gates).filter(([name]) => name in facts.origins.gates);
  return { ...facts, version, gates: { ...defaultGates(version), ...Object.fromEntries(set) } };
}
