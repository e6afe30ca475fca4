/** The schemas of what the larger settings contain. */
import { DIAGNOSTICS } from '../../server/selectors/language/rules';
import { FEATURE_GATES, type FeatureGate } from '../../server/protocol/kubernetes';
import { SEVERITY_SETTINGS, type ConnectionSetting } from '../../server/protocol/settings';
import { sentence } from '../docs/markdown';
import { Text } from './texts';

/** The parts of JSON Schema that we use. */
export interface Schema {
  readonly type?: 'string' | 'boolean' | 'array' | 'object';
  readonly description?: Text;
  readonly default?: unknown;
  readonly defaultSnippets?: readonly { readonly body: object }[];
  readonly enum?: readonly string[];
  readonly minLength?: number;
  readonly items?: Schema;
  readonly minItems?: number;
  readonly uniqueItems?: true;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | false;
  readonly required?: readonly string[];
}

type Fields<T> = Readonly<Record<keyof T, Schema & { readonly description: Text }>>;

const about = (field: string, text: string): Text => new Text(`setting.connections.${field}`, text);

export const TLS_FIELDS: Fields<Required<ConnectionSetting>['tls']> = {
  ca: { type: 'string', description: about('tls.ca', 'CA certificate file.') },
  cert: { type: 'string', description: about('tls.cert', 'Client certificate file.') },
  key: {
    type: 'string',
    description: about(
      'tls.key',
      'Key file of the client certificate. VS Code asks for the passphrase of an encrypted key.',
    ),
  },
  serverName: {
    type: 'string',
    description: about(
      'tls.serverName',
      "Host name to expect in the server certificate instead of the endpoint's.",
    ),
  },
  skipVerify: {
    type: 'boolean',
    default: false,
    description: about('tls.skipVerify', "Don't verify the server certificate. Insecure."),
  },
};

export const CONNECTION_FIELDS: Fields<ConnectionSetting> = {
  name: {
    type: 'string',
    minLength: 1,
    description: about('name', 'Name shown in the panel and the status bar.'),
  },
  endpoints: {
    type: 'array',
    minItems: 1,
    items: { type: 'string' },
    description: about(
      'endpoints',
      'Members of one cluster as host:port, http://host:port or https://host:port.',
    ),
  },
  root: {
    type: 'string',
    default: '/registry',
    description: about('root', 'Storage root of the API server (--etcd-prefix).'),
  },
  tls: {
    type: 'object',
    additionalProperties: false,
    description: about(
      'tls',
      'TLS files are PEM; a relative path starts from the workspace folder.',
    ),
    properties: TLS_FIELDS,
  },
  user: { type: 'string', description: about('user', 'etcd user. VS Code asks for the password.') },
  encryptionConfig: {
    type: 'string',
    description: about(
      'encryptionConfig',
      "File with the API server's EncryptionConfiguration, to read encrypted objects. A relative path starts from the workspace folder.",
    ),
  },
  serializable: {
    type: 'boolean',
    default: false,
    description: about('serializable', 'Use serializable reads: faster, but may be stale.'),
  },
};

export const CONNECTION: Schema = {
  type: 'object',
  required: ['name', 'endpoints'],
  additionalProperties: false,
  defaultSnippets: [{ body: { name: '$1', endpoints: ['${2:127.0.0.1:2379}'] } }],
  properties: CONNECTION_FIELDS,
};

const only = (members: readonly (readonly [string, Schema])[]): Schema => ({
  additionalProperties: false,
  properties: Object.fromEntries(members),
});

export const GATE_TEXTS: Readonly<Record<FeatureGate, string>> = {
  EtcdRangeStream: 'Stream lists from etcd when it supports RangeStream. Since 1.37 (beta, on).',
  WatchList:
    'Let clients stream a list through a watch. On in 1.32 and since 1.34, locked since 1.38. Has no effect on lists.',
  ListFromCacheSnapshot:
    'Serve exact revisions and continue tokens from snapshots of the watch cache. Since 1.33, on since 1.34.',
  ConsistentListFromCacheSkipTimeoutFallback:
    'Answer 429 instead of reading etcd when the watch cache does not catch up. Since 1.37 (alpha, off).',
  AllowUnsafeMalformedObjectDeletion:
    'Report all unreadable objects when a list fails. When off, the list fails at the first one. Since 1.32, on since 1.37.',
  ConsistentGetFromCache:
    'Serve gets without a resourceVersion from the watch cache, unless the server has an encryption configuration. Since 1.38 (beta, on).',
  ShardedListAndWatch:
    'Apply the shardSelector of a list or watch. When off, the server ignores it. Since 1.36, on since 1.38.',
  ConsistentListFromCache:
    'Serve consistent reads from the watch cache. On since 1.31, locked since 1.34, removed in 1.37.',
  ResilientWatchCacheInitialization:
    'Refuse lists while the watch cache is not ready, instead of letting them wait. On since 1.31, locked since 1.34, removed in 1.37.',
};

export const GATES = only(
  FEATURE_GATES.map((gate) => [
    gate,
    { type: 'boolean', description: new Text(`setting.featureGates.${gate}`, GATE_TEXTS[gate]) },
  ]),
);

function describeDiagnostic(code: string, text: string): Text {
  const name = code.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());
  const capitalized = text.replace(/^./, (first) => first.toUpperCase());
  return new Text(`setting.diagnostics.severity.${name}`, sentence(capitalized));
}

export const SEVERITIES = only(
  Object.entries(DIAGNOSTICS).map(([code, rule]) => [
    code,
    {
      enum: SEVERITY_SETTINGS,
      default: rule.severity,
      description: describeDiagnostic(code, rule.about),
    },
  ]),
);
