/** The servers that a cluster may have, if no input shows its version. */
import { capabilitiesOf } from '#engine/store/cache/versions/capabilities';
import { defaultGates } from '#engine/store/cache/versions/gates';
import { isAtLeast, type KubernetesVersion } from '#engine/store/cache/versions/version';
import { KUBERNETES_VERSIONS, NEWEST_VERSION } from '#protocol/kubernetes';
import type { VersionRange } from '#protocol/costs/costPlan';
import { shownCache, type ServerFacts } from './serverFacts';

export interface VersionCase {
  readonly versions: VersionRange;
  /** The oldest and the newest server of the range. They may scan differently. */
  readonly oldest: ServerFacts;
  readonly newest: ServerFacts;
}

export const isVersionKnown = ({ origins }: ServerFacts): boolean =>
  origins.version.kind !== 'assumed';

/**
 * Groups the versions that no Node or token rules out into ranges, the oldest first. Neighbours share a
 * range if `answerOf` is equal for them.
 */
export function versionCases(
  facts: ServerFacts,
  answerOf: (server: ServerFacts) => string,
): VersionCase[] {
  const { minVersion = KUBERNETES_VERSIONS[0] } = facts;
  const groups: { answer: string; oldest: ServerFacts; newest: ServerFacts }[] = [];
  const hasMarkedToken = shownCache(facts) === true;
  const isPossible = (version: KubernetesVersion): boolean =>
    isAtLeast(version, minVersion) && (!hasMarkedToken || capabilitiesOf(version).marksCacheTokens);
  for (const version of KUBERNETES_VERSIONS.filter(isPossible)) {
    const server = withVersion(facts, version);
    const answer = answerOf(server);
    const last = groups.at(-1);
    if (last?.answer === answer) last.newest = server;
    else groups.push({ answer, oldest: server, newest: server });
  }

  // The oldest and the newest version that we know also stand for those beyond them.
  return groups.map(({ oldest, newest }) => ({
    versions: {
      ...(oldest.version !== KUBERNETES_VERSIONS[0] && { from: oldest.version }),
      ...(newest.version !== NEWEST_VERSION && { to: newest.version }),
    },
    oldest,
    newest,
  }));
}

/** Keeps the gates that an input has set, and takes the others from the version. */
function withVersion(facts: ServerFacts, version: KubernetesVersion): ServerFacts {
  const set = Object.entries(facts.gates).filter(([name]) => name in facts.origins.gates);
  return { ...facts, version, gates: { ...defaultGates(version), ...Object.fromEntries(set) } };
}
