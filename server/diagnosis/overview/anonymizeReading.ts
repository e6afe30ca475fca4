/**
 * Replaces the names in what an overview has read, before anything is worded. A text stays only if
 * its field or its value is listed here, so a new field cannot leak.
 */
import { BUILT_IN } from '#engine/kube/resources/resources';
import { ROLES } from '#engine/scrape/names/families';
import { DUMP_PATH } from '#engine/scrape/live/requestsInFlight';
import type { ServerReading } from '#engine/scrape/live/serverReading';
import type { EtcdReading } from '#protocol/reports/overview';
import { Anonymizer } from '#diagnosis/audit/anonymize';
import {
  PUBLIC_FLOWS,
  PUBLIC_GROUPS,
  PUBLIC_KINDS,
  PUBLIC_SUBRESOURCES,
  PUBLIC_USERS,
  words,
} from '#diagnosis/audit/publicNames';
import { isKubernetes } from '#diagnosis/questions/traffic/isKubernetes';
import { familyOf } from '#diagnosis/metrics/findings/describeSample';

/** Fields and labels whose values Kubernetes or we choose, never a user. */
const KEPT_FIELDS: ReadonlySet<string> = new Set(
  words(`
    code dialect failure fallback operation outcome provider reason role scope status storage
    streamed success verb`),
);

/** Kubernetes' kinds of object, and our own kinds of query, family, history and error. */
const KINDS: ReadonlySet<string> = new Set([
  ...PUBLIC_KINDS,
  ...words('rate count open helm events owner name exact estimated unknown noLeader other'),
]);

/** Fields that Kubernetes names. Users name annotations, entries and the fields of custom objects. */
const OBJECT_FIELDS: ReadonlySet<string> = new Set(
  words('metadata managedFields annotations labels spec status data binaryData'),
);

/** The parts of the paths that we request, other than groups and resources. */
const PATH_PARTS: ReadonlySet<string> = new Set([
  ...words('api apis version metrics readyz livez'),
  ...DUMP_PATH.split('/'),
]);
const API_VERSION = /^v\d+(?:(?:alpha|beta)\d+)?$/;

const PUBLIC_WORDS: ReadonlySet<string> = new Set([
  ...PUBLIC_FLOWS,
  ...PUBLIC_GROUPS,
  ...PUBLIC_SUBRESOURCES,
  ...BUILT_IN.flatMap(({ resource, prefix }) => [resource, ...prefix.split('/')]),
  ...words(`
    registry apiServerIPInfo bindings componentstatuses metrics.k8s.io
    compact_rev_key masterleases peerserverleases ranges
    authentication.k8s.io authorization.k8s.io tokenreviews subjectaccessreviews selfsubjectreviews
    localsubjectaccessreviews selfsubjectaccessreviews selfsubjectrulesreviews
    etcd etcd-readiness informer-sync kms-providers ping shutdown NOSPACE CORRUPT webhook
    LimitRanger NamespaceLifecycle PodSecurity ResourceQuota ValidatingAdmissionPolicy
    MutatingAdmissionWebhook ValidatingAdmissionWebhook`),
]);

/** An error may quote a host or a user. */
const HIDDEN_ERROR = 'the error is hidden, since it may have names';

export function anonymizeReading<Reading extends EtcdReading | ServerReading>(
  reading: Reading,
): Reading {
  const names = new Anonymizer();
  const walk = (value: unknown, field: string): unknown => {
    if (typeof value === 'string') return anonymizeText(value, field, names);
    if (typeof value !== 'object' || value === null) return value;
    if (Array.isArray(value)) return value.map((each) => walk(each, field));

    const isMap = value instanceof Map;

    // We only look labels and gates up by their keys, and never show those.
    const keepsKeys = !isMap || field === 'labels' || field === 'gates';
    const given = isMap ? [...(value as Map<string, unknown>)] : Object.entries(value);
    const entries = given.map(([key, each]: [string, unknown]): [string, unknown] => {
      if (!keepsKeys) return [anonymizeText(key, field, names), walk(each, '')];

      // An APIService's name holds its API group, which stays if it is public.
      const isApiService = field === 'labels' && key === 'name';
      return [key, walk(each, isApiService ? 'apiService' : key)];
    });
    return isMap ? new Map(entries) : Object.fromEntries(entries);
  };

  return { ...(walk(reading, '') as Reading), name: 'the cluster' };
}

function anonymizeText(text: string, field: string, names: Anonymizer): string {
  if (text === '' || KEPT_FIELDS.has(field)) return text;

  const word = (part: string): string => names.replace('name', part, PUBLIC_WORDS);
  switch (field) {
    case 'user':
      return anonymizeUser(text, names);
    case 'namespace':
      return names.namespace(text);
    case 'fields':
      return names.replace('field', text);
    case 'steps':
      return names.replace('field', text, OBJECT_FIELDS);
    case 'kind':
      return names.replace('kind', text, KINDS);
    case 'path':
      return text.replace(/[^/]+/g, (part) =>
        PATH_PARTS.has(part) || API_VERSION.test(part) ? part : word(part),
      );
    case 'reporter':
    case 'writer':
      return names.program(text);
    case 'key':
    case 'name':
      return ROLES.has(text) ? text : names.object(text);
    case 'id':
    case 'memberId':
      return names.replace('member', text);
    case 'clientUrl':
    case 'endpoint':
    case 'silent':
      return names.address(text);
    case 'prefix':
    case 'resource':
    case 'root':
    case 'stored':
    case 'withoutCrd':
    case 'index':
    case 'subresource':
      if (text.includes('/') || field === 'index') return text.split('/').map(word).join('/');
      return text.replace(/^[^.]+|(?<=\.).+/gs, word);
    case 'apiService':
      return `v1.${word(text.replace(/^[^.]*\./, ''))}`;
    case 'failedChecks':
      return word(text.startsWith('kms-provider') ? 'kms-providers' : text);
    case 'version':
      return /^v\d+\.\d+\.\d+(?:-(?:eks|gke)\b)?/.exec(text)?.[0] ?? '';
    case 'error':
    case 'why':
    case 'whyIncomplete':
      return HIDDEN_ERROR;
    case 'alarm':
    case 'group':
      return word(text);
    default:
      return names.replace(field, text);
  }
}

/** An alias such as `user-b-2`. It still shows which accounts are alike, or Kubernetes' own. */
function anonymizeUser(user: string, names: Anonymizer): string {
  if (PUBLIC_USERS.has(user)) return user;

  // `familyOf` ignores digits, so the number of a family must be written in letters.
  const family = names
    .replace('user', familyOf(user))
    .replace(/\d/g, (digit) => 'jabcdefghi'.charAt(Number(digit)));
  return `${isKubernetes({ user }) ? 'system:kube-' : ''}${names.replace(family, user)}`;
}
