import { describe, expect, it } from 'vitest';
import { applyEdits } from '#common/sourceText/mappedText';
import { check, codes, object } from '../across/support';

describe("a selector in a HelmRelease's values", () => {
  const release = (key: string, more = ''): string =>
    object(
      'helm.toolkit.fluxcd.io/v2',
      'HelmRelease',
      'shop',
      `values: {${more}spread: {labelSelector: {matchLabels: {${key}: shop}}}}`,
    );

  it.each([
    ['app.kubernets.io/name', 'app.kubernetes.io/name'],
    ['app.kubernetes.io/instnace', 'app.kubernetes.io/instance'],
    ['app.kubernetes.io/part_of', 'app.kubernetes.io/part-of'],
  ])('gets a warning and a fix for %s', (key, meant) => {
    const found = check({ 'a.yaml': release(key) });
    expect(found.map(({ code }) => code)).toEqual(['misspelled-key']);
    expect(applyEdits(release(key), found[0]!.fixes[0]!.edits)).toBe(release(meant));
  });

  it.each(['app.kubernetes.io/name', 'app.kubernetes.io/node', 'kubernetes.io/name'])(
    'gets no warning for %s',
    (key) => {
      expect(codes({ 'a.yaml': release(key) })).toEqual([]);
    },
  );

  it('gets no warning if the values give the Pods the same key', () => {
    const key = 'app.kubernets.io/name';
    expect(codes({ 'a.yaml': release(key, `podLabels: {${key}: shop}, `) })).toEqual([]);
  });
});

describe("a label in a StatefulSet's volumeClaimTemplates", () => {
  it.each([
    ['books', 'helm.sh/chart: books-1.2.0', ['version-in-claim']],
    ['books', 'app.kubernetes.io/version: "{{ .Chart.AppVersion }}"', ['version-in-claim']],
    ['books', 'version: v1', []],
    ['books', 'app: books', []],
    ['books-1-2', 'version: "1.2"', []],
  ])('of %s, such as %s, gets %j', (name, label, expected) => {
    const spec = `selector: {matchLabels: {app: a}}, template: {metadata: {labels: {app: a}}},\n volumeClaimTemplates: [{metadata: {labels: {${label}}}}]`;
    expect(codes({ 'a.yaml': object('apps/v1', 'StatefulSet', name, spec) })).toEqual(expected);
  });
});
