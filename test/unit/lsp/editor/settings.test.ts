import { expect, it } from 'vitest';
import { isTrusted, ServerSettings } from '#lsp/editor/settings';
import { defaultSettings, settings } from '#protocol/settings';

function taken(value: unknown) {
  const warned: string[] = [];
  const server = new ServerSettings((text) => warned.push(text));
  server.update(value);
  return { ...server.current, warned };
}

it('uses the defaults for missing or malformed settings', () => {
  for (const value of [{}, null, 5, 'x', []]) {
    expect(taken(value)).toEqual({ ...defaultSettings, schemaCompletion: false, warned: [] });
  }
});

it('accepts each minimum and maximum, and warns about other values', () => {
  for (const [name, setting] of Object.entries(settings)) {
    if (!('minimum' in setting)) continue;
    const { minimum, maximum } = setting;
    for (const value of [minimum, maximum]) {
      expect(taken({ [name]: value })).toMatchObject({ [name]: value, warned: [] });
    }
    for (const value of [minimum - 1, maximum + 1, 1.5, NaN, '5', null]) {
      const { warned, ...used } = taken({ [name]: value });
      expect(warned).toEqual([
        expect.stringContaining(`etcdList.${name} must be a whole number from ${minimum} to`),
      ]);
      expect(used).toMatchObject({ [name]: setting.default });
    }
  }
});

it('accepts only known versions and gates', () => {
  const given = {
    kubernetesVersion: '1.33',
    featureGates: { WatchList: false, Other: true, EtcdRangeStream: 'on' },
  };
  const { kubernetesVersion, featureGates } = taken(given);
  expect([kubernetesVersion, featureGates]).toEqual(['1.33', { WatchList: false }]);
  expect(taken({ kubernetesVersion: '1.29', featureGates: [] })).toMatchObject({
    kubernetesVersion: defaultSettings.kubernetesVersion,
    featureGates: {},
  });
});

it('trusts the workspace only for the boolean true', () => {
  expect([{ trusted: true }, { trusted: 'true' }, {}, null].map(isTrusted)).toEqual([
    true,
    false,
    false,
    false,
  ]);
});

it.each([
  [{ nope: 'off' }, /unknown code "nope": remove it. Each diagnostic shows/],
  [{ 'empty-selectr': 'off' }, /"empty-selectr": change it to empty-selector, or remove it/],
  [{ 'empty-selector': 'loud' }, /empty-selector is ignored: write "error", "warn/],
  [{ toString: 'off' }, /unknown code "toString"/],
])('says what to do about the severities %j', (severities, sentence) => {
  const { warned, 'diagnostics.severity': used } = taken({ 'diagnostics.severity': severities });
  expect(warned).toEqual([expect.stringMatching(sentence)]);
  expect(used).toEqual({});
});
