import { describe, expect, it } from 'vitest';
import {
  defaultGates,
  gatesInVersion,
  knownGates,
  setGates,
} from '#engine/store/cache/versions/gates';
import {
  KUBERNETES_VERSIONS,
  kubernetesVersion,
  type KubernetesVersion,
} from '#engine/store/cache/versions/version';
import { versionAnswers } from '../../../../support/versionAnswers';

const set = (version: KubernetesVersion, given: Record<string, boolean>) =>
  setGates(version, new Map(Object.entries(given)));

describe('kubernetesVersion', () => {
  it.each([
    ['1.33', '1.33'],
    [' v1.33 ', '1.33'],
    ['v1.33.5', '1.33'],
    ['v1.33.5-gke.1162000', '1.33'],
    ['1.34.1+k3s1', '1.34'],
    ['1.29', '1.30'],
    ['1.99', KUBERNETES_VERSIONS.at(-1)],
    ['1.3', undefined],
    ['1.330', undefined],
    ['', undefined],
    ['1', undefined],
    ['1.33 ; rm', undefined],
  ])('parses %j as %j', (text, version) => {
    expect(kubernetesVersion(text)).toBe(version);
  });
});

describe('feature gates', () => {
  it.each(KUBERNETES_VERSIONS)('match upstream’s defaults, locks and stages in %s', (version) => {
    const ours = [...gatesInVersion(version)].map(([name, { on, stage, locked = false }]) => [
      name,
      { on, stage: stage === 'GA' ? stage : stage.toUpperCase(), locked },
    ]);
    // The recorded answers lack this gate. The next test has its stages.
    const recorded = ours.filter(([name]) => name !== 'ShardedListAndWatch');
    expect(Object.fromEntries(recorded)).toEqual(versionAnswers(version)?.gates);
    expect(knownGates(version, defaultGates(version))).toEqual(
      Object.fromEntries([...gatesInVersion(version)].map(([name, { on }]) => [name, on])),
    );
  });

  it('have sharded lists as alpha from 1.36, and turned on from 1.38', () => {
    const versions = ['1.35', '1.36', '1.37', '1.38'] as const;
    expect(versions.map((version) => gatesInVersion(version).get('ShardedListAndWatch'))).toEqual([
      undefined,
      { since: '1.36', stage: 'alpha', on: false },
      { since: '1.36', stage: 'alpha', on: false },
      { since: '1.38', stage: 'beta', on: true },
    ]);
  });

  it('can be set by name or by stage, and the name wins', () => {
    expect(set('1.33', { ListFromCacheSnapshot: true }).ListFromCacheSnapshot).toBe(true);
    const beta = set('1.34', { AllBeta: false, WatchList: true });
    expect([beta.ListFromCacheSnapshot, beta.WatchList]).toEqual([false, true]);
    expect(beta.ConsistentListFromCache).toBe(true);
    expect(set('1.30', { AllAlpha: true }).ConsistentListFromCache).toBe(true);
    expect(set('1.30', { AllAlpha: true }).ListFromCacheSnapshot).toBe(false);
  });

  it('keep their last value once removed, and are off before they are added', () => {
    const { ConsistentListFromCache, ResilientWatchCacheInitialization } = defaultGates('1.37');
    expect([ConsistentListFromCache, ResilientWatchCacheInitialization]).toEqual([true, true]);
    expect(defaultGates('1.36').EtcdRangeStream).toBe(false);
  });

  it.each([
    [
      '1.36',
      'EtcdRangeStream',
      true,
      'unrecognized feature gate: EtcdRangeStream (it was added in 1.37)',
    ],
    ['1.32', 'ListFromCacheSnapshot', false, '(it was added in 1.33)'],
    ['1.37', 'ConsistentListFromCache', true, '(it was removed in 1.37)'],
    [
      '1.34',
      'ConsistentListFromCache',
      false,
      'kube-apiserver 1.34 refuses it: cannot set feature gate ConsistentListFromCache to false, feature is locked to true',
    ],
    ['1.33', 'ListFromCacheSnapshots', true, 'did you mean ListFromCacheSnapshot?'],
    ['1.33', 'InPlacePodVerticalScaling', true, 'it is not a gate of 1.33 that changes lists'],
    ['1.33', '__proto__', true, 'it is not a gate of 1.33'],
  ] as const)('in %s reject %s=%s', (version, name, on, said) => {
    expect(() => setGates(version, new Map([[name, on]]))).toThrow(said);
  });

  it('accept the value they are locked to', () => {
    expect(set('1.34', { ConsistentListFromCache: true })).toEqual(defaultGates('1.34'));
  });
});
