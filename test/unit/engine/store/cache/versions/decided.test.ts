/** Compares our functions with those of each Kubernetes release, over a grid of requests. */
import { describe, expect, it } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { setGates } from '#engine/store/cache/versions/gates';
import { rulesForVersion } from '#engine/store/cache/versions/rulesByVersion';
import type { VersionFacts } from '#engine/store/cache/versions/rules';
import { capabilitiesOf } from '#engine/store/cache/versions/capabilities';
import {
  CHECKED_RELEASES,
  KUBERNETES_VERSIONS,
  type KubernetesVersion,
} from '#engine/store/cache/versions/version';
import { listOptions } from '#test/lists/testStore';
import {
  CACHED,
  requestsOf,
  versionAnswers,
  type AskedOfCache,
} from '../../../../support/versionAnswers';

const factsWith = (progress: boolean): VersionFacts => ({
  keyPrefix: utf8('/pods/'),
  supportsProgress: () => progress,
  hasSeen: (revision) => revision <= CACHED,
  hasSnapshotFor: (revision) => revision >= CACHED,
});

const optionsOf = ({ resourceVersion, match, limit, token, recursive }: AskedOfCache) =>
  listOptions({
    recursive,
    resourceVersion,
    resourceVersionMatch: match,
    limit,
    continueToken: token,
  });

/** The grid's notation: `e` for etcd, `c` for the cache, upper case for a consistent read. */
function letter(decide: () => { toEtcd: boolean; consistentRead: boolean }): string {
  try {
    const { toEtcd, consistentRead } = decide();
    const way = toEtcd ? 'e' : 'c';
    return consistentRead ? way.toUpperCase() : way;
  } catch {
    return '!';
  }
}

function decidedBy(version: KubernetesVersion) {
  const answers = versionAnswers(version);
  if (answers === undefined) throw new Error(`no answers of ${version}`);
  return answers;
}

describe.each(KUBERNETES_VERSIONS)('Kubernetes %s', (version) => {
  it('has answers recorded from the documented release', () => {
    const { release, gates: known } = decidedBy(version);
    expect(release).toBe(CHECKED_RELEASES[version]);
    expect(Object.keys(known).length).toBeGreaterThan(1);
  });

  it("marks its cache's tokens as our capabilities say", () => {
    const { marksCacheTokens, paginates } = capabilitiesOf(version);
    const start = (key: string): string =>
      paginates ? `${marksCacheTokens ? '/' : ''}${key}\0` : '';
    expect(decidedBy(version).cacheToken).toEqual({ all: start('ns/a'), namespace: start('a') });
  });

  it('makes the same decisions as our shouldDelegateList', () => {
    const { decided } = decidedBy(version);
    const { shouldDelegateList } = rulesForVersion(version);
    const requests = requestsOf(decided.axes);
    let compared = 0;
    for (const { gates, progress, answers } of decided.runs) {
      expect(answers).toHaveLength(requests.length);
      const on = setGates(version, new Map(Object.entries(gates)));
      requests.forEach((request, index) => {
        const ours = letter(() => shouldDelegateList(optionsOf(request), factsWith(progress), on));
        const same = decided.tellsConsistent ? ours : ours.toLowerCase();
        if (same !== answers[index]) {
          const where = { ...request, limit: String(request.limit), gates, progress };
          expect.fail(`${JSON.stringify(where)}: ${same}, not ${answers[index]}`);
        }
        compared++;
      });
    }
    expect(compared).toBeGreaterThan(1000);
  });
});
