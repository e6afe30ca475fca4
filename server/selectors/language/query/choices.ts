import type { CompletionChoice } from '../model';

export const START_CHOICES: readonly CompletionChoice[] = [
  { text: 'kubectl get', detail: 'pages to the end, as kubectl does' },
  { text: 'GET', detail: 'exactly this API request, as in an audit log' },
  { text: 'list', detail: 'exactly one LIST of a resource or a prefix of keys' },
];

export const MATCH_CHOICES: readonly CompletionChoice[] = [
  { text: 'Exact', detail: 'read at exactly this version' },
  { text: 'NotOlderThan', detail: 'read at this version or a newer one' },
];

export const STREAM_CHOICES: readonly CompletionChoice[] = [
  { text: 'auto', detail: 'as the API server chooses' },
  { text: 'on', detail: 'by RangeStream' },
  { text: 'off', detail: 'in pages' },
];

export const BOOLEAN_CHOICES: readonly CompletionChoice[] = [
  { text: 'true', detail: '' },
  { text: 'false', detail: '' },
];

/** Parameters of a LIST, under their names in a URL and in `ListOptions`. */
export const PARAMETER_CHOICES: readonly CompletionChoice[] = [
  { text: 'labelSelector', detail: 'select objects by label' },
  { text: 'fieldSelector', detail: 'select objects by field' },
  { text: 'shardSelector', detail: 'select objects by a hash of their UID or namespace' },
  { text: 'limit', detail: 'maximum number of objects' },
  { text: 'continue', detail: 'start at this continue token' },
  { text: 'resourceVersion', detail: 'read at this resource version, or a later one' },
  { text: 'resourceVersionMatch', detail: 'Exact or NotOlderThan' },
  { text: 'watch', detail: 'a watch: its initial list is run' },
  { text: 'allowWatchBookmarks', detail: 'for a watch' },
  { text: 'sendInitialEvents', detail: 'for a watch' },
  { text: 'timeoutSeconds', detail: 'timeout of the request' },
  { text: 'pretty', detail: 'indent the output' },
];
