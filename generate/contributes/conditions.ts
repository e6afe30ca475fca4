/** The `when` clauses that are long or used more than once. */
import { lacksKeysContext } from '../../client/common/contextKeys';
import { queryLanguage } from '../../server/protocol/names';

export const TRUSTED = 'isWorkspaceTrusted';
export const NOT_ON_CONTEXT = `!${lacksKeysContext}`;

const QUERY_YAML = String.raw`resourceFilename =~ /\.etcdlist\.ya?ml$/i`;
export const IN_QUERIES = `editorLangId == ${queryLanguage} || ${QUERY_YAML}`;
export const TYPING_IN_QUERIES = `editorTextFocus && editorLangId == ${queryLanguage} || editorTextFocus && ${QUERY_YAML}`;
export const QUERY_FILE = `resourceLangId == ${queryLanguage} || ${QUERY_YAML}`;

export const IN_OBJECT = 'resourceScheme == etcd-list';

export const METRICS_FILE = String.raw`resourceFilename =~ /\.(prom|metrics)$/i`;

export const AUDIT_LOG = String.raw`resourceScheme =~ /^(file|vscode-remote)$/ && (explorerResourceIsFolder || resourceFilename =~ /audit|apiserver|\.log\b|\.(jsonl?|ndjson|csv|txt|gz|tgz|tar|zip)$/i)`;

const SNAPSHOT_NAMES = [
  String.raw`resourceFilename =~ /(^|\.)(db|snapshot)(\.(gz|zip))?$|^on-demand-.*\d{10}(\.zip)?$/i`,
  String.raw`resourceFilename =~ /(etcd|^snapshot).*\.(gz|zip)$/i && !(resourceFilename =~ /\.(tar|log|json)\.gz$/i)`,
  String.raw`resourceFilename =~ /snapshot/i && !(resourceExtname =~ /^\.([cm]?[jt]sx?|go|py|rs|java|sh|ya?ml|json|md|txt|log|html|png|svg|jar|gz|zip)$/i)`,
];
export const SNAPSHOT_FILE = `${TRUSTED} && (${SNAPSHOT_NAMES.join(' || ')})`;
export const DATA_FOLDER = String.raw`explorerResourceIsFolder && ${TRUSTED} && resourceFilename =~ /(^|\.)etcd$|^(member|snap)$/`;

// Rows of the Connections view, by their `contextValue`. Only the demo needs no trust.
export const CLOSED_ROW = String.raw`(viewItem =~ /^demo\..*closed$/ || viewItem =~ /^(etcd|context|snapshot)\..*closed$/ && ${TRUSTED})`;
export const SOURCE_ROW = String.raw`(viewItem =~ /^demo\./ || viewItem =~ /^(etcd|context|snapshot)\./ && ${TRUSTED})`;
export const STORED_ROW = 'viewItem =~ /^stored/';
export const OBJECTS_ROW = String.raw`viewItem =~ /^stored.*\.(resource|namespace)$/`;
export const KEYS_ROW = String.raw`viewItem =~ /^stored\.keys/`;
