/** Regular expressions that all engines share. None has a backslash. */
import { SHAPE_OPTIONS } from './columns';

const SEGMENT = '[^/?;#]+';

/** Captures the API, the namespace, the resource, the name and the subresource of a path. */
export const PLACE = `^(/(?:api|apis/${SEGMENT})/${SEGMENT}/(?:watch/)?)(?:namespaces/(${SEGMENT})/)?(${SEGMENT})(?:/(${SEGMENT}))?(/${SEGMENT})?`;

/** The part that is kept of a path without a resource, such as `/healthz`. */
export const PATH_START = '^(/[^/?;#]*)';

export const OPTION = `[?&]((?:${SHAPE_OPTIONS.join('|')})=[^&?;#]*)`;
export const TOKEN = '[?&]continue=([^&]+)';
export const STREAM = '/(?:attach|exec|log|portforward|proxy)(?:[/?]|$)';
export const WEBHOOK = 'failed calling webhook .{1,2}?([A-Za-z0-9][A-Za-z0-9_.-]*)';
/** The annotation that names a webhook whose failure was ignored. */
export const FAILED_OPEN = '"failed-open[.][^"]*": ?"([^"]*)';

/** A value in a selector, whose commas may be escaped. */
const VALUE = '(?:[^%,&]|%[^2]|%2[^Cc])+';
const EQUALS = '(?:=|%3[Dd])+';

/** What differs between the pages or the copies of one list. Group 1 is the part to keep. */
export const VERSION = '(resourceVersion=)[1-9][0-9]*';
export const FIELD_NAME = `(fieldSelector=[^&]*?(?:[nN]ame|uid|podIP|hostIP)${EQUALS})${VALUE}`;

/** What differs between the selectors of one shape. */
export const VALUE_SET = '(?:[(]|%28).*?(?:[)]|%29)';
export const SELECTED = `((?:Selector=|,|%2[Cc])[^&=,]*?${EQUALS})${VALUE}`;

/** The parts of a duration as Go prints it, with their milliseconds. */
export const DURATION_PARTS = [
  ['([0-9]+)m[0-9]', 60_000],
  ['([0-9.]+)s', 1000],
  ['([0-9.]+)ms', 1],
] as const;

/** The annotations below `apiserver.latency.k8s.io/` that each column adds up. */
export const LATENCIES = Object.entries({
  queueMs: ['apf-queue-wait'],
  etcdMs: ['etcd'],
  sendingMs: ['response-write'],
  webhookMs: ['mutating-webhook', 'validating-webhook'],
});
