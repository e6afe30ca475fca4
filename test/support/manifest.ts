import type written from '../../package.json';

/** `package.json` with its `%key%` placeholders replaced, as VS Code shows it. */
export function withTexts<T>(manifest: T, texts: Readonly<Record<string, string>>): T {
  return JSON.parse(JSON.stringify(manifest), (_, value: unknown) =>
    typeof value === 'string'
      ? value.replace(/^%(.+)%$/, (whole, key: string) => texts[key] ?? whole)
      : value,
  ) as T;
}

type OfAnyGroup = (typeof written)['contributes']['configuration'][number]['properties'];
type Id = keyof OfAnyGroup;
type AllSettings = { [Each in Id]: NonNullable<OfAnyGroup[Each]> };

/** The settings of all groups, by id. */
export const settingsOf = ({ contributes }: typeof written): AllSettings =>
  Object.assign(
    {},
    ...contributes.configuration.map(({ properties }) => properties),
  ) as AllSettings;
