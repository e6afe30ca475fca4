/** What docs/settings.md says of the settings, from package.json and its texts. */
import type { FeatureGate } from '../../server/protocol/kubernetes';
import { settingsOf, withTexts } from '../../test/support/manifest';
import { manifest, texts } from './manifest';
import { count, list, plainLinks, sentence } from './markdown';

// Not from the files, which the same run may still have to update.
const properties = settingsOf(withTexts(manifest, texts));

interface Setting {
  readonly type?: string;
  readonly default?: unknown;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly enum?: readonly string[];
  readonly description?: string;
  readonly markdownDescription?: string;
}

const code = (value: unknown): string => `\`${JSON.stringify(value).replace(/^"(.*)"$/, '$1')}\``;

/** Such as "1 to 2,047, default 512". */
function valuesOf(setting: Setting): string {
  const { minimum, maximum, enum: choices, default: value } = setting;
  const shown = typeof value === 'number' ? count(value) : code(value);
  if (minimum !== undefined && maximum !== undefined) {
    return `${count(minimum)} to ${count(maximum)}, default ${shown}`;
  }
  if (choices === undefined) return `default ${shown}`;
  const isVersions = choices.every((choice) => /^1\.\d+$/.test(choice));
  const range = isVersions ? `${choices[0]} to ${choices.at(-1)}` : choices.map(code).join(', ');
  return `${range}; default ${shown}`;
}

const aboutOf = ({ description, markdownDescription = description ?? '' }: Setting): string =>
  sentence(plainLinks(markdownDescription));

const sentencesOf = (setting: Setting): string[] => aboutOf(setting).split(/(?<=\.) /);

/** The settings editor of VS Code shows the whole description. */
const summaryOf = (setting: Setting): string => sentencesOf(setting)[0] ?? '';

export const settings = (): string =>
  list(
    Object.entries<Setting>(properties).map(
      ([name, setting]) =>
        `${code(name.replace('etcdList.', ''))} (${valuesOf(setting)}): ${summaryOf(setting)}`,
    ),
  );

export function connectionFields(): string {
  const { tls, ...fields } = properties['etcdList.connections'].items.properties;
  const named: [string, Setting][] = [
    ...Object.entries<Setting>(fields),
    ...Object.entries<Setting>(tls.properties).map(([name, field]): [string, Setting] => [
      `tls.${name}`,
      field,
    ]),
  ];
  return list(named.map(([name, field]) => `${code(name)}: ${aboutOf(field)}`));
}

/** A gate's description, without its sentences about versions. */
export function gateMeaning(name: FeatureGate): string {
  return sentencesOf(properties['etcdList.featureGates'].properties[name])
    .filter((text) => !/\b1\.\d\d/.test(text))
    .join(' ');
}
