/** Reads Kubernetes' audit event, and the rows of Azure's table AKSAudit, which renames its fields. */
import {
  NAME_SEPARATOR,
  type Latencies,
  type LoggedRequest,
  type ObjectRef,
  type Stage,
} from '../loggedRequest';
import { latencyOf, readAnswer, webhooksOf } from './answer';
import { fieldsOf, numberOf, textOf, type Fields } from './fields';
import { differInPrecision, parseTime } from './times';

export function fromAuditEvent(event: Fields): LoggedRequest | undefined {
  const { requestURI: uri, verb } = event;
  if (typeof uri !== 'string' || typeof verb !== 'string') return undefined;

  const impersonated = userOf(event.impersonatedUser);
  const status = fieldsOf(event.responseStatus);
  const annotations = fieldsOf(event.annotations);
  const [code, message] = [numberOf(status.code), textOf(status.message)];

  // A table may have only the column of the code.
  const hasAnswer = code !== undefined && (message !== '' || 'metadata' in status);
  const isOneRounded = differInPrecision(event.requestReceivedTimestamp, event.stageTimestamp);
  return {
    id: textOf(event.auditID),
    stage: stageOf(event.stage),
    verb,
    uri,
    hasQuery: true,
    objectRef: objectRefOf(fieldsOf(event.objectRef)),
    user: impersonated || userOf(event.user),
    impersonator: impersonated === '' ? undefined : userOf(event.user),
    groups: groupsOf(impersonated === '' ? event.user : event.impersonatedUser),
    pod: impersonated === '' ? podOf(event.user) : undefined,
    webhooks: webhooksOf(annotations),
    agent: textOf(event.userAgent),
    address: firstAddress(event.sourceIPs),
    receivedAt: parseTime(event.requestReceivedTimestamp),
    stageAt: isOneRounded ? undefined : parseTime(event.stageTimestamp),
    code,
    file: undefined,
    ...readAnswer(hasAnswer ? { code, message, uri } : undefined, annotations),
    latencies: latenciesOf(annotations),
  };
}

export function fromAksRow(row: Fields): LoggedRequest | undefined {
  if (row.RequestUri === undefined) return undefined;

  return fromAuditEvent({
    auditID: row.AuditId,
    stage: row.Stage,
    verb: row.Verb,
    requestURI: row.RequestUri,
    objectRef: row.ObjectRef,
    user: row.User,
    userAgent: row.UserAgent,
    sourceIPs: row.SourceIps,
    requestReceivedTimestamp: row.RequestReceivedTime ?? row.TimeGenerated,
    stageTimestamp: row.StageReceivedTime,
    responseStatus: row.ResponseStatus,
    annotations: row.Annotations,
  });
}

const STAGES: readonly Stage[] = [
  'ResponseComplete',
  'RequestReceived',
  'ResponseStarted',
  'Panic',
];

/** Reads an audit stage, by default `ResponseComplete`. The constant compares faster than a slice of the log. */
export const stageOf = (stage: unknown): Stage =>
  STAGES.find((each) => each === stage) ?? 'ResponseComplete';

/** Reads the name from an event's `user` object. A query may have put the name itself into the column. */
const userOf = (user: unknown): string =>
  textOf(fieldsOf(user).username) || textOf(user).replace(/^(?:\s*\{.*|None|null)$/s, '');

/** The key in `user.extra` that names the Pod of a service account's token. */
export const POD_KEY = 'authentication.kubernetes.io/pod-name';
/** An authenticator may put any text there, so only a possible name of a Pod counts. */
export const POD_NAME = '[a-z0-9.-]{1,253}';
const WHOLE_POD_NAME = new RegExp(`^${POD_NAME}$`);

function podOf(user: unknown): string | undefined {
  const name = textOf(fieldsOf(fieldsOf(fieldsOf(user).extra)[POD_KEY])[0]);
  return WHOLE_POD_NAME.test(name) ? name : undefined;
}

const groupsOf = (user: unknown): string | undefined =>
  Object.values(fieldsOf(fieldsOf(user).groups))
    .filter((name) => typeof name === 'string')
    .join(NAME_SEPARATOR) || undefined;

/** The first of an event's source IPs. A table may have the list as `10.0.0.7, 10.0.0.1`. */
const firstAddress = (list: unknown): string =>
  textOf(fieldsOf(list)[0] ?? /^[\da-f.:]+/i.exec(textOf(list))?.[0]);

function objectRefOf(ref: Fields): ObjectRef | undefined {
  const resource = textOf(ref.resource);
  if (resource === '') return undefined;

  return {
    group: textOf(ref.apiGroup),
    resource,
    subresource: textOf(ref.subresource),
    namespace: textOf(ref.namespace),
    name: textOf(ref.name),
  };
}

export function latenciesOf(annotations: Fields): Latencies | undefined {
  if (annotations['apiserver.latency.k8s.io/total'] === undefined) return undefined;

  const latency = (name: string): number | undefined => latencyOf(annotations, name);
  const mutating = latency('mutating-webhook');
  return {
    etcd: latency('etcd'),
    queue: latency('apf-queue-wait'),
    webhook: (mutating ?? 0) + (latency('validating-webhook') ?? 0) || undefined,
    mutating,
    serialize: latency('serialize-response-object'),
    write: latency('response-write'),
  };
}
