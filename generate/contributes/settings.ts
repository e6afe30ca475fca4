/** How VS Code shows each setting. Types, limits and defaults come from `server/protocol/settings.ts`. */
import { settings } from '../../server/protocol/settings';
import { settingId, type SettingName } from './names';
import { CONNECTION, GATES, SEVERITIES, type Schema } from './settingMembers';
import { Text } from './texts';

const GROUPS = {
  selectors: 'Selector checks',
  completion: 'Label completion',
  connections: 'Connections',
  lists: 'Lists',
  other: 'Hovers, chat and logs',
};

interface Declaration {
  readonly group: keyof typeof GROUPS;
  /** The place within its group. */
  readonly order: number;
  readonly description: string;
  readonly isMarkdown?: true;
  /** Keeps a workspace from setting it. */
  readonly scope?: 'application';
  /** Lets an untrusted workspace set it. */
  readonly isHarmless?: true;
  /** What an array or object may contain. */
  readonly members?: Schema;
}

const SETTINGS: Readonly<Record<SettingName, Declaration>> = {
  'helm.enabled': {
    group: 'selectors',
    order: 48,
    description:
      'Check the selectors of open Helm charts, by rendering them with the helm on your PATH.',
  },
  'helm.valuesFiles': {
    group: 'selectors',
    order: 49,
    description:
      'Values files to render with, relative to each chart. Files that are missing or outside the workspace are skipped.',
    members: { items: { type: 'string' } },
  },
  'diagnostics.closedFiles': {
    group: 'selectors',
    order: 39,
    description: 'Show the errors and warnings of closed manifests too.',
    isHarmless: true,
  },
  'diagnostics.severity': {
    group: 'selectors',
    order: 41,
    description: 'Severity of each diagnostic, or "off".',
    isHarmless: true,
    members: SEVERITIES,
  },
  'completion.enabled': {
    group: 'completion',
    order: 42,
    description:
      'Suggest labels and fields that are stored in the connected cluster, and count what selectors match. This takes a few small reads, never before you connect.',
  },
  'completion.sampleObjects': {
    group: 'completion',
    order: 44,
    description: 'Number of objects to sample from a large resource. Counts are then estimates.',
  },
  'completion.exactUpTo': {
    group: 'completion',
    order: 43,
    description:
      'Read all objects of a resource or namespace up to this size, for exact counts. From the watch cache of an API server, read the metadata of four times as many.',
  },
  'completion.maxAgeSeconds': {
    group: 'completion',
    order: 45,
    description: 'How long suggestions are cached, in seconds.',
  },
  'completion.maxKeys': {
    group: 'completion',
    order: 46,
    description: 'Maximum number of objects whose labels are cached, for all resources together.',
  },
  connections: {
    group: 'connections',
    order: 10,
    description:
      'Saved etcd connections. To add one, run [New etcd connection…](command:etcdList.addConnection). Passwords are stored by VS Code, not in settings. `${env:NAME}` inserts an environment variable.',
    isMarkdown: true,
    members: { items: CONNECTION },
  },
  contexts: {
    group: 'connections',
    order: 11,
    description:
      'Kubeconfig contexts to show first. They are those of your default kubeconfig, and all other contexts follow them.',
    isMarkdown: true,
    members: { items: { type: 'string', minLength: 1 }, uniqueItems: true },
  },
  contextNames: {
    group: 'connections',
    order: 12,
    description:
      'Names to show for kubeconfig contexts. The key is the name in the kubeconfig, or `PATH#NAME` for a file that you opened.',
    isMarkdown: true,
    members: { additionalProperties: { type: 'string', minLength: 1 } },
  },
  demoPods: {
    group: 'connections',
    order: 13,
    description: 'Number of Pods in the demo cluster.',
  },
  rangeStream: {
    group: 'lists',
    order: 32,
    description: `Stream lists when etcd supports it, as the API server does with the gate \`EtcdRangeStream\`. The gate in \`#${settingId('featureGates')}#\` overrides this setting.`,
    isMarkdown: true,
  },
  kubernetesVersion: {
    group: 'lists',
    order: 30,
    description:
      'Kubernetes version that Explain uses. If not set, it uses that of the open context. Lists are always read as in the newest version.',
    isHarmless: true,
  },
  featureGates: {
    group: 'lists',
    order: 31,
    description:
      'Feature gates of the API server. Gates that are not listed use the default of the version. Explain uses all gates. Lists use `EtcdRangeStream` and `AllowUnsafeMalformedObjectDeletion`. Watch caches use `ListFromCacheSnapshot` and `ConsistentListFromCacheSkipTimeoutFallback`.',
    isMarkdown: true,
    members: GATES,
  },
  byteBudgetMiB: {
    group: 'lists',
    order: 21,
    description:
      'Maximum size of a response from etcd or an API server, in MiB. Applies to new connections.',
  },
  deadlineSeconds: {
    group: 'lists',
    order: 20,
    description: 'Seconds that a request to etcd or an API server may wait without receiving data.',
  },
  'watchCache.memoryLimitMiB': {
    group: 'lists',
    order: 22,
    description:
      'Maximum memory of all watch caches together, in MiB. A cache that needs more is not filled, or is stopped.',
    isMarkdown: true,
  },
  hoverLanguages: {
    group: 'other',
    order: 40,
    description:
      'Languages in which continue tokens and error lines show a hover. `*` means all languages: remove it to limit the hover to the others in the list.',
    isMarkdown: true,
    isHarmless: true,
    members: { items: { type: 'string' }, uniqueItems: true },
  },
  'mcp.enabled': {
    group: 'other',
    order: 47,
    description:
      "Offer tools to the chat, for the open connection. What they return goes to the provider of the chat's model.",
    scope: 'application',
  },
  'metrics.port': {
    group: 'other',
    order: 50,
    description:
      "Local port for Prometheus metrics of this window's lists, at `/metrics` on 127.0.0.1. 0 disables it. With several windows, the first one uses the port. Not available in Restricted Mode.",
    isMarkdown: true,
  },
  'trace.server': {
    group: 'other',
    order: 51,
    description:
      'Log messages between VS Code and the language server. Passwords, objects and documents are never logged.',
  },
};

interface Values {
  readonly default: unknown;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly choices?: readonly string[];
}

export type DeclaredSetting = Declaration & Values & { readonly name: SettingName };

export const declaredSettings = (Object.keys(SETTINGS) as SettingName[]).map(
  (name): DeclaredSetting => ({ name, ...settings[name], ...SETTINGS[name] }),
);

function typeOf(value: unknown): string {
  if (Array.isArray(value)) return 'array';
  return typeof value === 'number' ? 'integer' : typeof value;
}

function schemaOf(setting: DeclaredSetting): object {
  const description = new Text(`setting.${setting.name}`, setting.description);
  return {
    type: typeOf(setting.default),
    enum: setting.choices,
    minimum: setting.minimum,
    maximum: setting.maximum,
    default: setting.default,
    scope: setting.scope ?? 'window',
    order: setting.order,
    [setting.isMarkdown ? 'markdownDescription' : 'description']: description,
    ...setting.members,
  };
}

export const configuration = Object.entries(GROUPS).map(([id, title], index) => ({
  title: new Text(`settings.${id}`, title),
  order: index + 1,
  properties: Object.fromEntries(
    declaredSettings
      .filter(({ group }) => group === id)
      .map((setting) => [settingId(setting.name), schemaOf(setting)]),
  ),
}));

export const restrictedConfigurations = declaredSettings
  .filter(({ isHarmless }) => !isHarmless)
  .map(({ name }) => settingId(name));
