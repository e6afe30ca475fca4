import { describe, expect, it } from 'vitest';
import { isAtLeast, parseSemantic } from '#engine/etcd/semver';

describe('semantic versions', () => {
  it.each(['3.5.13', ' v3.5.13 ', '3.5.13\r', '3.5.13-rc.1+build.7', '18446744073709551615.0.0'])(
    'reads %j',
    (text) => {
      expect(parseSemantic(text)).toBeDefined();
    },
  );

  it.each([
    '',
    '3',
    '3.5',
    '3.5.1.0',
    '03.5.1',
    '3.5.1\n',
    '3.5.1-01',
    '3.5.1-',
    '3.5.1 x',
    '18446744073709551616.0.0',
    '3.5.1-é',
  ])('refuses %j', (text) => {
    expect(parseSemantic(text)).toBeUndefined();
  });

  it.each([
    ['1.0.0', false],
    ['1.9.99', false],
    ['1.10.1-alpha', false],
    ['1.10.1-beta.11', false],
    ['1.10.1', true],
    ['1.10.1+build.7', true],
    ['1.10.2-alpha', true],
    ['2.0.0', true],
  ])('orders %s and the release 1.10.1 as upstream does', (text, isLater) => {
    expect(isAtLeast(parseSemantic(text)!, [1n, 10n, 1n])).toBe(isLater);
  });
});
