/**
 * `package.json` and `package.nls.json` with the commands, settings and activation events of the code.
 * Other fields, such as a command's icon or a setting's group, order and description, stay as written.
 */
import written from '../../package.json';
import writtenTexts from '../../package.nls.json';
import { DIAGNOSTICS } from '../../server/language/rules';
import { FEATURE_GATES } from '../../server/protocol/kubernetes';
import {
  commands,
  panelViewType,
  reportKinds,
  serverLanguages,
  settingsSection,
} from '../../server/protocol/names';
import { defaultSettings, settings, SEVERITY_SETTINGS } from '../../server/protocol/settings';
import { settingsOf } from '../../test/support/manifest';
import { sentence } from './markdown';

const { contributes } = written;

const hoverOrServer = new Set([...defaultSettings.hoverLanguages, ...serverLanguages]);

const activationEvents = [
  ...[...hoverOrServer].map((language) =>
    language === '*' ? 'onLanguage' : `onLanguage:${language}`,
  ),
  `onWebviewPanel:${panelViewType}`,
  ...reportKinds.map((kind) => `onWebviewPanel:etcdList.${kind}`),
];

const commandEntries = Object.entries(commands).map(([name, command]) => ({
  ...contributes.commands.find((each) => each.command === command),
  command,
  title: `%command.${name}%`,
  category: '%category%',
}));

const SEVERITY_TEXT = 'setting.diagnostics.severity';

const textKeyOf = (code: string): string =>
  `${SEVERITY_TEXT}.${code.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase())}`;

const only = (members: readonly (readonly [string, object])[]) => ({
  additionalProperties: false,
  properties: Object.fromEntries(members),
});

/** Schemas for the members of object settings. */
const MEMBERS: Readonly<Record<string, object>> = {
  featureGates: only(
    FEATURE_GATES.map((gate) => [
      gate,
      { type: 'boolean', description: `%setting.featureGates.${gate}%` },
    ]),
  ),
  'diagnostics.severity': only(
    Object.entries(DIAGNOSTICS).map(([code, { severity }]) => [
      code,
      { enum: SEVERITY_SETTINGS, default: severity, description: `%${textKeyOf(code)}%` },
    ]),
  ),
};

interface Setting {
  readonly default: unknown;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly choices?: readonly string[];
}

function typeOf(value: unknown): string {
  if (Array.isArray(value)) return 'array';
  return typeof value === 'number' ? 'integer' : typeof value;
}

const writtenSettings: Readonly<Record<string, object>> = settingsOf(written);

const properties = Object.fromEntries(
  Object.entries<Setting>(settings).map(([name, { default: value, minimum, maximum, choices }]) => {
    const id = `${settingsSection}.${name}`;
    const schema = { type: typeOf(value), enum: choices, minimum, maximum, default: value };
    return [id, { ...writtenSettings[id], ...schema, ...MEMBERS[name] }];
  }),
);

/** A new setting joins the last group, until it is moved in `package.json`. */
const groupOf = (id: string): object | undefined =>
  contributes.configuration.find((group) => id in group.properties) ??
  contributes.configuration.at(-1);

const configuration = contributes.configuration.map((group) => ({
  ...group,
  properties: Object.fromEntries(
    Object.entries(properties).filter(([id]) => groupOf(id) === group),
  ),
}));

export const manifest = {
  ...written,
  activationEvents,
  contributes: {
    ...contributes,
    commands: commandEntries,
    configuration,
  },
} as unknown as typeof written;

const diagnosticTexts = Object.entries(DIAGNOSTICS).map(([code, { about }]): [string, string] => [
  textKeyOf(code),
  sentence(about.replace(/^./, (first) => first.toUpperCase())),
]);

/** The texts of the diagnostics follow the text of their setting. */
export const texts = Object.fromEntries(
  Object.entries(writtenTexts)
    .filter(([key]) => !key.startsWith(`${SEVERITY_TEXT}.`))
    .flatMap((entry) => (entry[0] === SEVERITY_TEXT ? [entry, ...diagnosticTexts] : [entry])),
);
