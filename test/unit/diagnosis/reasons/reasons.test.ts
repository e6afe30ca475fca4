import { describe, expect, it } from 'vitest';
import { countedReasons } from '#diagnosis/metrics/counters/countedReasons';
import {
  reasonOfAnnotation,
  reasonOfAnswer,
  reasonOfCheck,
  reasonOfLatencies,
  reasonOfLine,
  reasonOfQuote,
  reasonOfStep,
} from '#diagnosis/reasons/findReason';
import type { StatedReason } from '#diagnosis/reasons/model';
import { REASONS } from '#diagnosis/reasons/reasons';
import { read } from '../../engine/scrape/texts';

type Found = StatedReason | undefined;

const message = (text: string): Found => reasonOfAnswer({ code: 500, message: text, uri: '/' });
const status = (code: number, uri: string): Found => reasonOfAnswer({ code, message: '', uri });
const line = reasonOfLine;
const latency = (name: string, ms: number): Found =>
  reasonOfLatencies((each) => ({ total: 2000, [name]: ms })[each]);
/** Takes lines of a scrape. */
const counter = (...lines: string[]): Found =>
  countedReasons(read(`${lines.join('\n')}\n`).servers)[0]?.stated;
const grpcLine = (error: string, address = '10.0.0.1:2379'): Found =>
  line(
    `W0908 09:00:00.000000 1 logging.go:55] [core] [Channel #1 SubChannel #2]grpc: addrConn.createTransport failed to connect to {Addr: "${address}", ServerName: "${address}", }. Err: connection error: desc = "transport: ${error}"`,
  );
const etcdClientLine = (error: string, method?: string): Found =>
  line(
    `{"level":"warn","logger":"etcd-client","caller":"v3@v3.6.4/retry_interceptor.go:65","msg":"retrying of unary invoker failed","target":"etcd-endpoints://0xc000/10.0.0.1:4001",${method ? `"method":"/etcdserverpb.KV/${method}",` : ''}"attempt":0,"error":"rpc error: ${error}"}`,
  );
const slowRead = (took: string, range = '', size = 480): Found =>
  line(
    JSON.stringify({
      msg: 'apply request took too long',
      took,
      'expected-duration': '100ms',
      prefix: 'read-only range ',
      request: `key:"/registry/leases/a/b" ${range}`,
      response: `range_response_count:1 size:${size}`,
    }),
  );

const REFUSED = 'dial tcp 10.0.0.7:443: connect: connection refused';
const RECEIVED = 'code = ResourceExhausted desc = grpc: received message larger than max';

/** The id of a reason, the name that it must give, and what the table finds in a text of upstream. */
// prettier-ignore
const TEXTS: readonly (readonly [string, string, Found])[] = [
  ['admission-denied', 'owner.example.com', message('admission webhook "owner.example.com" denied the request: etcdserver: no leader')],
  ['admission-denied', 'frozen', message(`configmaps "a" is forbidden: ValidatingAdmissionPolicy 'frozen' with binding 'frozen-all' denied request: failed expression: false`)],
  ['admission-denied', 'sidecar', message('pods "a" is forbidden: policy "sidecar" denied request: no such key')],
  ['admission-denied', '', message('pods "a" is forbidden: violates PodSecurity "restricted:latest": runAsNonRoot != true')],
  ['conversion-webhook', 'Gadget', message('storage is (re)initializing: failed to list example.com/v2, Kind=Gadget: conversion webhook for example.com/v1, Kind=Gadget failed: Post "https://10.0.0.7/convert?timeout=30s": EOF')],
  ['conversion-webhook', 'Gadget', message('conversion webhook for example.com/v1, Kind=GadgetList returned 0 objects, expected 2')],
  ['conversion-webhook-slow', 'gadgets.example.com', reasonOfStep('["Call conversion webhook" custom-resource-definition:gadgets.example.com,desired-api-version:example.com/v2,object-count:1,UID:1 2003ms')],
  ['admission-webhook-fails', 'check.example.com', message(`Internal error occurred: failed calling webhook "check.example.com": failed to call webhook: Post "https://check.policy.svc:443/v?timeout=10s": ${REFUSED}`)],
  ['admission-webhook-fails', 'open.example.com', line('E0908 dispatcher.go:214] "Unhandled Error" err="failed calling webhook \\"open.example.com\\": failed to call webhook: context deadline exceeded"')],
  ['admission-webhook-fails', 'open.example.com', reasonOfAnnotation('failed-open.mutation.webhook.admission.k8s.io/round_0_index_1', 'open.example.com')],
  ['admission-webhook-slow', 'slow.example.com', reasonOfStep('["Call validating webhook" configuration:policy,webhook:slow.example.com,resource:/v1, Resource=configmaps,subresource:,operation:UPDATE,UID:1 2033ms')],
  ['audit-webhook-fails', '', line("E0908 metrics.go:110] Error in audit plugin 'webhook' affecting 1 audit events: the server is currently unable to handle the request")],
  ['audit-webhook-fails', '', counter('apiserver_audit_error_total{plugin="webhook"} 153')],
  ['encryption', '', line('E0908 transformer.go:179] "failed to encrypt data" err="rpc error: code = Unknown desc = the vault is sealed"')],
  ['open-files', '', line('http: Accept error: accept tcp 10.0.0.1:6443: accept4: too many open files; retrying in 5ms')],
  ['unauthorized', '', line('E0908 authentication.go:75] "Unable to authenticate the request" err="[invalid bearer token, service account UID (1) does not match claim (2)]"')],
  ['admission-webhook-slow', '', latency('mutating-webhook', 1900)],
  ['authorization-webhook-fails', '', line(`E0908 webhook.go:269] Failed to make webhook authorizer request: Post "https://10.0.0.7/authz?timeout=30s": ${REFUSED}`)],
  ['authorization-webhook-fails', '', line(`Error from server (InternalError): an error on the server ("Internal Server Error: \\"/api\\": Post \\"https://10.0.0.7/authz?timeout=30s\\": ${REFUSED}") has prevented the request from succeeding`)],
  ['authorization-webhook-fails', '', reasonOfAnnotation('authorization.k8s.io/reason', 'internal error')],
  ['authentication-webhook-fails', '', line(`E0908 webhook.go:154] Failed to make webhook authenticator request: Post "https://10.0.0.7/authn?timeout=30s": ${REFUSED}`)],
  ['authentication-webhook-fails', '', line(`E0908 authentication.go:75] "Unable to authenticate the request" err="[invalid bearer token, Post \\"https://10.0.0.7/authn?timeout=30s\\": x509: certificate has expired]"`)],
  ['authorization-webhook-slow', '', latency('authorization', 1900)],
  ['authentication-webhook-slow', '', latency('authentication', 1900)],
  ['aggregated-api', 'metrics.k8s.io', status(503, '/apis/metrics.k8s.io/v1beta1/pods')],
  ['aggregated-api', 'metrics.k8s.io', line(`E0908 remote_available_controller.go:462] "Unhandled Error" err="v1beta1.metrics.k8s.io failed with: failing or missing response from https://10.0.0.7:443/apis/metrics.k8s.io/v1beta1: ${REFUSED}"`)],
  ['aggregated-api', 'metrics.k8s.io', line('E0908 controller.go:102] loading OpenAPI spec for "v1beta1.metrics.k8s.io" failed with: failed to download v1beta1.metrics.k8s.io: failed to retrieve openAPI spec, http error: ResponseCode: 503')],
  ['aggregated-api', 'metrics.k8s.io', line('unable to retrieve the complete list of server APIs: metrics.k8s.io/v1beta1: stale GroupVersion discovery: metrics.k8s.io/v1beta1')],
  ['aggregated-api', 'metrics.k8s.io', line('Error from server (ServiceUnavailable): the server is currently unable to handle the request (get pods.metrics.k8s.io)')],
  ['no-openapi', 'dials.example.org', line('E0908 controller.go:102] loading OpenAPI spec for "v1.dials.example.org" failed with: failed to download v1.dials.example.org: resource not found')],
  ['no-openapi', 'dials.example.org', line('E0908 controller.go:146] Error updating APIService "v1.dials.example.org" with err: failed to download v1.dials.example.org: failed to retrieve openAPI spec, http error: ResponseCode: 406, Body: no')],
  ['etcd-full', '', message('etcdserver: mvcc: database space exceeded')],
  ['etcd-full', '', line('{"level":"warn","msg":"message exceeded backend quota; raising alarm","quota-size":"2.1 GB"}')],
  ['etcd-full', '', line('{"level":"warn","msg":"failed to apply request","response":"","error":"etcdserver: no space"}')],
  ['etcd-full', '', line('{"level":"warn","msg":"alarm raised","alarm":"NOSPACE","from":"8e9e05c52164694d"}')],
  ['etcd-full', '', line('{"level":"warn","msg":"serving /health false due to an alarm","alarm":"memberID:1654818993570247861 alarm:NOSPACE "}')],
  ['etcd-full', '', line('{"health":"false","reason":"ALARM NOSPACE"}')],
  ['etcd-full', '', line('etcdserver:\u00a0mvcc:\u00a0database\u00a0space\u202fexceeded')],
  ['etcd-corrupt', '', line('{"level":"warn","msg":"found hash mismatch","revision-1":7}')],
  ['etcd-corrupt', '', line('{"level":"error","msg":"Detected compaction hash mismatch","leader-revision":7}')],
  ['etcd-corrupt', '', line('{"level":"warn","msg":"alarm raised","alarm":"CORRUPT","from":"0"}')],
  ['etcd-corrupt', '', line('[-]data_corruption failed: alarm activated: CORRUPT')],
  ['etcd-damaged-file', '', line('panic: assertion failed: Page expected to be: 412, but self identifies as 0')],
  ['etcd-damaged-file', '', line('panic: assertion failed: page 412: has unexpected type/flags: 0')],
  ['etcd-damaged-file', '', line('panic: freepages: failed to get all reachable pages (page 77: multiple references)')],
  ['etcd-damaged-file', '', line('Sep 08 09:00:00 cp-1 etcd[812]: panic: freepages: failed to get all reachable pages (page 7310868735: out of bounds: 208)')],
  ['etcd-damaged-file', '', line('{"log":"panic: freepages: failed to get all reachable pages (key[0]=(hex)00 on leaf page(9) needs to be >= the key in the ancestor\\n","stream":"stderr"}')],
  ['etcd-no-leader', '', line('{"level":"info","logger":"raft","msg":"8e9e05c52164694d no leader at term 2; dropping index reading msg"}')],
  ['etcd-no-leader', '', line('{"level":"warn","logger":"raft","msg":"8e9e05c52164694d stepped down to follower since quorum is not active"}')],
  ['etcd-no-leader', '', line('{"level":"warn","msg":"serving /health false; no leader"}')],
  ['etcd-timeout', '', line('{"level":"warn","msg":"timed out waiting for read index response (local node might have slow network)","timeout":"7s"}')],
  ['etcd-slow-disk', '', line('2026-09-08 09:00:00.000000 W | wal: sync duration of 2.1s, expected less than 1s')],
  ['admission-webhook-fails', 'a-b.example.com', line('failed calling webhook \u201ca\u2011b.example.com\u201d: EOF')],
  ['etcd-corrupt', '', message('etcdserver: corrupt cluster')],
  ['etcd-no-leader', '', message('etcdserver: leader changed')],
  ['etcd-no-leader', '', line('{"level":"info","logger":"raft","msg":"raft.node: 8e9e05c52164694d lost leader 8e9e05c52164694d at term 2"}')],
  ['etcd-unreachable', '', message('rpc error: code = Unavailable desc = connection error: desc = "transport: Error while dialing: dial tcp 10.0.0.1:2379: connect: connection refused"')],
  ['etcd-unreachable', '', grpcLine('Error while dialing: dial tcp 10.0.0.1:4001: i/o timeout', 'etcd-a.internal:4001')],
  ['etcd-unreachable', '', grpcLine('authentication handshake failed: tls: failed to verify certificate: x509: certificate has expired or is not yet valid')],
  ['etcd-unreachable', '', etcdClientLine('code = DeadlineExceeded desc = latest balancer error: last connection error: connection error: desc = \\"transport: Error while dialing: dial tcp 10.0.0.1:4001: connect: connection refused\\"')],
  ['etcd-unreachable', '', line('"msg":"retrying of unary invoker failed","error":"rpc error: code = DeadlineExceeded desc = latest balancer error: all SubConns are in TransientFailure"')],
  ['etcd-check-fails', '', reasonOfCheck('etcd-readiness')],
  ['etcd-timeout', '', message('etcdserver: request timed out, possibly due to connection lost')],
  ['etcd-timeout', '', etcdClientLine('code = DeadlineExceeded desc = context deadline exceeded')],
  ['etcd-timeout', '', message('rpc error: code = Unavailable desc = keepalive ping failed to receive ACK within timeout')],
  ['etcd-overloaded', '', message('etcdserver: too many requests')],
  ['etcd-write-errors', '', counter('etcd_request_errors_total{operation="create",resource="pods"} 9', 'etcd_request_errors_total{operation="update",resource="nodes"} 9')],
  ['etcd-slow-disk', '', line('{"level":"warn","caller":"wal/wal.go:845","msg":"slow fdatasync","took":"2.1s","expected-duration":"1s"}')],
  ['kine-compaction', '', line('time="2026-09-08T09:00:00Z" level=error msg="Compact failed: failed to compact to revision 9: database is locked"')],
  ['kine-slow-sql', '', line('level=info msg="Slow SQL (started: 2026-09-08 09:00:00.0 +0000 UTC m=+900.1) (total time: 1.61s): SELECT 1"')],
  ['kine-slow-sql', '', line('level=warning msg="Slow SQL: SELECT MAX(id) FROM kine" duration=6s')],
  ['encryption', '', message('storage is (re)initializing: failed to list *core.Secret: unable to transform key "/registry/secrets/a/b": no matching prefix found')],
  ['encryption', '', message('Internal error occurred: failed to decrypt DEK, error: rpc error: code = Unavailable')],
  ['encryption', '', message('Internal error occurred: encryptedDEKSource with keyID hash "sha256:1" expired at 2026-09-08T09:00:00Z')],
  ['encryption', '', message('Internal error occurred: identity transformer tried to read encrypted data')],
  ['encryption', '', reasonOfCheck('kms-providers')],
  ['encryption', '', message('Internal error occurred: unable to transform key "/registry/secrets/a/b": rpc error: code = Unknown desc = no such key')],
  ['encryption', '', message('StorageError: corrupt object, Code: 7, Key: /registry/secrets/a/b, ResourceVersion: 0, AdditionalErrorMsg: data from the storage is not transformable revision=0: invalid padding on input')],
  ['encryption', '', line('E0908 watcher.go:567] failed to prepare current and previous objects: cipher: message authentication failed')],
  ['undecodable-object', '', message('StorageError: corrupt object, Code: 7, Key: /registry/pods/a/b, ResourceVersion: 0, AdditionalErrorMsg: object not decodable revision=7: unexpected EOF')],
  ['undecodable-object', '', line('E0908 watcher.go:567] failed to prepare current and previous objects: illegal base64 data at input byte 4')],
  ['cache-behind', '6120', message('Timeout: Too large resource version: 7000, current: 6120')],
  ['cache-not-ready', '', message('storage is (re)initializing')],
  ['quota-conflict', 'compute', message('Operation cannot be fulfilled on resourcequotas "compute": the object has been modified; please apply your changes to the latest version and try again')],
  ['undecodable-object', '', line('E0908 cacher.go:482] cacher (secrets): unexpected ListAndWatch error: failed to list *core.Secret: illegal base64 data at input byte 3; reinitializing...')],
  ['reply-too-large', '', line('cacher (secrets): unexpected ListAndWatch error: failed to list *core.Secret: rpc error: code = ResourceExhausted desc = grpc: message too large (5100000000 bytes); reinitializing...')],
  ['etcd-access-denied', '', line('cacher (pods): unexpected ListAndWatch error: failed to list *core.Pod: etcdserver: permission denied; reinitializing...')],
  ['cache-not-ready', 'pods', line('E0908 cacher.go:482] cacher (pods): unexpected ListAndWatch error: failed to list *core.Pod: context deadline exceeded; reinitializing...')],
  ['roles-not-loaded', '', message('pods is forbidden: User "a" cannot list resource "pods" in API group "" at the cluster scope: RBAC: [clusterrole.rbac.authorization.k8s.io "system:basic-user" not found, clusterrole.rbac.authorization.k8s.io "view" not found]')],
  ['list-expired', '', message('The provided continue parameter is too old to display a consistent list result.')],
  ['disruption-budget', '', message("Cannot evict pod as it would violate the pod's disruption budget.")],
  ['selector-immutable', '', line('The Deployment "kiln" is invalid: spec.selector: Invalid value: {"matchLabels":{"app":"kiln"}}: field is immutable')],
  ['selector-immutable', '', line('Error: UPGRADE FAILED: cannot patch "kiln" with kind DaemonSet: DaemonSet.apps "kiln" is invalid: [spec.template.metadata.labels: Invalid value: map[string]string{"a":"b"}: `selector` does not match template `labels`, spec.selector: Invalid value: v1.LabelSelector{MatchLabels:map[string]string{"app":"kiln"}, MatchExpressions:[]v1.LabelSelectorRequirement(nil)}: field is immutable]')],
  ['selector-misses-template', '', line('The Deployment "kiln" is invalid: spec.template.metadata.labels: Invalid value: {"a":"b"}: `selector` does not match template `labels`')],
  ['etcd-slow-request', '', reasonOfQuote('apply request took too long')],
  ['several-budgets', '', line('error when evicting pods/"kiln-0" -n "shop": This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.')],
  ['several-budgets', '', line('Pod "shop"/"kiln-0" matches multiple PodDisruptionBudgets.  Chose "kiln" arbitrarily.')],
  ['several-autoscalers', '', line('pods by selector app=kiln are controlled by multiple HPAs: [shop/a shop/b]')],
  ['several-autoscalers', '', line('  ScalingActive  False   AmbiguousSelector')],
  ['cache-stalled', '61', line('"Error getting keys" err="Timeout: Too large resource version: 70, current: 61"')],
  ['cache-differs', 'pods', line('E0302 delegator.go:345] "Cache consistency check failed" group="" resource="pods" resourceVersion="7001" etcdDigest="1a2b" cacheDigest="8b7a"')],
  ['cache-ahead', '61', line('"Cache consistency check error" err="failed calculating etcd digest: Timeout: Too large resource version: 70, current: 61" group="" resource="nests"')],
  ['cache-check-fails', 'nests', line('"Cache consistency check error" err="failed calculating cache digest: Timeout: Too large resource version: 70, current: 61" group="" resource="nests"')],
  ['flow-control', '', line('Waited for 1.0s, retries: 1, retry-after: 1s - retry-reason: due to server-side throttling, FlowSchema UID: "f" - request: GET:https://10.0.0.1/api')],
  ['flow-control', '', status(429, '/api/v1/pods')],
  ['flow-control', '', line('Error from server (TooManyRequests): the server has received too many requests and has asked us to try again later (get pods)')],
  ['quota', 'few-pods', message('pods "a" is forbidden: exceeded quota: few-pods, requested: pods=1, used: pods=0, limited: pods=0')],
  ['quota', 'compute', message('pods "a" is forbidden: failed quota: compute: must specify limits.cpu for: c')],
  ['limit-range', '', message('pods "a" is forbidden: maximum cpu usage per Container is 1, but limit is 2')],
  ['namespace-terminating', '', message('pods "a" is forbidden: unable to create new content in namespace old because it is being terminated')],
  ['too-large', '', message('Request entity too large: limit is 3145728')],
  ['too-large', '', message('etcdserver: request is too large')],
  ['too-large', '', message('rpc error: code = ResourceExhausted desc = trying to send message larger than max (2500700 vs. 2097152)')],
  ['write-forbidden', '', counter('apiserver_request_total{code="403",resource="pods",verb="POST"} 9')],
  ['service-range-full', '', message('Internal error occurred: failed to allocate a serviceIP: range is full')],
  ['missing-permission', '', message('secrets is forbidden: User "a" cannot list resource "secrets" in API group "" at the cluster scope: RBAC: clusterrole.rbac.authorization.k8s.io "reader" not found')],
  ['no-credentials', '', message('forbidden: User "system:anonymous" cannot get path "/metrics"')],
  ['no-credentials', '', message('pods is forbidden: User "system:anonymous" cannot list resource "pods" in API group "" at the cluster scope')],
  ['node-forbidden', '', message('nodes "b" is forbidden: User "system:node:a" cannot get resource "nodes" in API group "" at the cluster scope')],
  ['missing-permission', '', message('users "system:anonymous" is forbidden: User "a" cannot impersonate resource "users" in API group "" at the cluster scope')],
  ['flow-control', '', message('Too many requests, please try again later.')],
  ['flow-control', '', line('Error from server (TooManyRequests): Too many requests, please try again later.')],
  ['etcd-timeout', '', line('Error from server: rpc error: code = Unavailable desc = keepalive ping failed to receive ACK within timeout')],
  ['unauthorized', '', status(401, '/api')],
  ['unauthorized', '', message('Unauthorized')],
  ['unauthorized', '', line('E0908 authentication.go:75] "Unable to authenticate the request" err="[invalid bearer token, service account token has expired]"')],
  ['conflict', '', message('Operation cannot be fulfilled on configmaps "a": the object has been modified; please apply your changes to the latest version and try again')],
  ['client-rate-limit', '', line('I0908 request.go:697] Waited for 1.1s due to client-side throttling, not priority and fairness, request: GET:https://10.0.0.1/api')],
  ['client-rate-limit', '', line('I0908 request.go:752] "Waited before sending request" delay="1.1s" reason="client-side throttling, not priority and fairness" verb="GET"')],
  ['client-rate-limit', '', line('client rate limiter Wait returned an error: rate: Wait(n=1) would exceed context deadline')],
  ['service-range-full', '', message('Internal error occurred: failed to allocate a serviceIP for Service "a": range is full')],
  ['unauthorized', '', line('Error: Kubernetes cluster unreachable: the server has asked for the client to provide credentials')],
  ['unauthorized', '', line('Error: UPGRADE FAILED: query: failed to query with labels: Unauthorized')],
  ['unauthorized', '', line('failed to list *v1.Pod: Unauthorized')],
  ['undecodable-object', '', line('watch ended with: saw a DELETED event, but object data is corrupt - unexpected EOF')],
  ['cache-behind', '', reasonOfStep('["cacher list" audit-id:1,type:pods 3002ms (09:00:00.000)]')],
  ['cache-behind', '', reasonOfStep('---"watchCache fresh enough" 2400ms (09:00:02.400)')],
  ['etcd-slow-read', '', slowRead('612.5ms')],
  ['etcd-slow-read', '', slowRead('1m2.1s')],
  ['etcd-slow-read', '', line(String.raw`W | etcdserver: read-only range request "key:\"/registry/health\" " with result "range_response_count:0 size:6" took too long (1.2s) to execute`)],
  ['revision-too-old', '', line('watch of *v1.Pod ended with: too old resource version: 5 (9)')],
  ['revision-too-old', '', line('watch chan error: etcdserver: mvcc: required revision has been compacted')],
  ['revision-too-new', '', line('Error: etcdserver: mvcc: required revision is a future revision')],
  ['stream-unsupported', '', line('rpc error: code = Unimplemented desc = unknown method RangeStream for service etcdserverpb.KV')],
  ['stream-unsupported', '', line('rpc error: code = Unimplemented desc = RangeStream is not supported by the gRPC proxy')],
  ['watch-progress-off', '', line('a watch stream was requested by the client but the required storage feature RequestWatchProgress is disabled')],
  ['watch-list-off', '', line('ListOptions.meta.k8s.io "" is invalid: sendInitialEvents: Forbidden: sendInitialEvents is forbidden for watch unless the WatchList feature gate is enabled')],
  ['invalid-continue-token', '', line('Error from server (BadRequest): invalid continue token: continue key is not valid: illegal base64 data at input byte 4')],
  ['unsupported-field', 'spec.color', line('Error from server (BadRequest): Unable to find "/v1, Resource=pods" that match label selector "", field selector "spec.color=red": field label not supported: spec.color')],
  ['unsupported-field', 'spec.replicas', line('"spec.replicas" is not a known field selector: only "metadata.name", "metadata.namespace"')],
  ['invalid-list-options', '', line(`unable to parse requirement: found '(', expected: in, notin, =, ==, !=, gt, lt`)],
  ['invalid-list-options', '', line(`invalid selector: 'phase'; can't understand 'phase'`)],
  ['unknown-resource', '', line('failed to list *v1beta1.Ingress: the server could not find the requested resource')],
  ['unknown-resource', '', line(`error: the server doesn't have a resource type "gadgets"`)],
  ['reply-too-large', '', line('rpc error: code = ResourceExhausted desc = grpc: trying to send message larger than max (2200000000 vs. 2147483647)')],
  ['etcd-access-denied', '', line('Error: etcdserver: permission denied')],
  ['unexpected-state', '', line('an error on the server ("This request caused apiserver to panic. Look in the logs for details.") has prevented the request from succeeding')],
  ['watch-closed', '', line('watch of *v1.Pod ended with: very short watch: a.go:1: Unexpected watch close - watch lasted less than a second and no items received')],
  ['watch-closed', '', line('an error on the server ("unable to decode an event from the watch stream: http2: client connection lost") has prevented the request from succeeding')],
  ['watch-closed', '', line('Forcing pods watcher close due to unresponsiveness: key: "/pods", labels: "", fields: ""')],
  ['initial-events-late', '', line(`"Warning: event bookmark expired" err="a.go:1: hasn't received required bookmark event marking the end of initial events stream, received last event 20s ago"`)],
  ['write-timeout', '', line('Timeout: request did not complete within requested timeout - context deadline exceeded')],
  ['write-timeout', '', line('the server was unable to return a response in the time allotted, but may still be processing the request (post pods)')],
  ['server-timeout', '', line('Timeout: request did not complete within the allotted timeout')],
  ['server-timeout', '', line('The list operation against pods could not be completed at this time, please try again.')],
  ['server-timeout', '', line('Error from server: rpc error: code = DeadlineExceeded desc = context deadline exceeded')],
  ['client-timeout', '', line('context deadline exceeded')],
  ['client-timeout', '', line('client rate limiter Wait returned an error: context deadline exceeded')],
  ['client-timeout', '', line('unexpected error when reading response body. Please retry. Original error: net/http: request canceled (Client.Timeout or context cancellation while reading body)')],
  ['response-cut', 'Pod', line('failed to list *v1.Pod: unexpected error when reading response body. Please retry. Original error: unexpected EOF')],
  ['response-cut', '', line('Unable to connect to the server: stream error: stream ID 1; INTERNAL_ERROR; received from peer')],
  ['invalid-list-options', '', line('Error from server (BadRequest): strconv.ParseInt: parsing "x": invalid syntax')],
  ['unknown-resource', '', line('Error from server (NotFound): the server could not find the requested resource')],
  ['response-cut', '', line('apiserver was unable to write a JSON response: http2: stream closed')],
  ['aggregated-api', 'gauge.example.com', line('Discovery failed for some groups, 1 failing: unable to retrieve the complete list of server APIs: gauge.example.com/v1: the server is currently unable to handle the request')],
  ['discovery-fails', 'gauge.example.com', line('unable to retrieve the complete list of server APIs: gauge.example.com/v1: received empty response for: gauge.example.com/v1')],
  ['discovery-fails', 'apps', line('unable to retrieve the complete list of server APIs: apps/v1: the server is currently unable to handle the request')],
  ['namespace-has-content', 'vaults.a.example', line('Some resources are remaining: vaults.a.example has 2 resource instances')],
  ['namespace-has-content', 'pods', line('Some resources are remaining: pods. has 1 resource instances')],
  ['namespace-has-finalizers', 'a.example/guard', line('Some content in the namespace has finalizers remaining: a.example/guard in 2 resource instances')],
  ['server-unavailable', '', line('The apiserver is shutting down, please try again later.')],
  ['server-unavailable', '', line("couldn't get resource list for apps/v1: the server is currently unable to handle the request")],
  ['connection-fails', '', line(`failed to list *v1.Pod: Get "https://10.0.0.7/api/v1/pods?limit=500": ${REFUSED}`)],
  ['undecodable-object', '', line('E0908 cacher.go:272] unexpected ListAndWatch error: storage/cacher.go:/pods: Failed to list *core.Pod: proto: illegal wireType 7')],
  ['missing-permission', '', line('E0908 reflector.go:148] factory.go:150: Failed to watch *v1.Service: unknown (get services)')],
  ['aggregated-api', 'custom.example.com', line('I0908 round_trippers.go:553] GET https://10.0.0.7/apis/custom.example.com/v1?timeout=32s 503 Service Unavailable in 12 milliseconds')],
  ['watch-read-fails', '', line('  File "/app/kubernetes/watch/watch.py", line 56, in iter_resp_lines')],
  ['watch-read-fails', '', line('\tat io.kubernetes.client.util.Watch.hasNext(Watch.java:200)')],
  ['client-gone', '', line('E0908 writers.go:123] apiserver was unable to write a JSON response: write tcp 10.0.0.7:6443->10.0.0.9:4000: write: broken pipe')],
  ['connection-fails', '', line('Unable to connect to the server: net/http: TLS handshake timeout')],
  ['too-large', '', etcdClientLine(`${RECEIVED} (3100000 vs. 2621440)`, 'Txn')],
  ['too-large', '', etcdClientLine(`${RECEIVED} (3100000 vs. 2621440)`)],
  ['too-large', '', message(`rpc error: ${RECEIVED} (3100000 vs. 2621440)`)],
  ['too-large', '', line(`Error from server: error when replacing "dial.yaml": rpc error: ${RECEIVED} (3100000 vs. 2621440)`)],
  ['reply-too-large', '', etcdClientLine(`${RECEIVED} (5000000 vs. 4194304)`, 'Range')],
  ['reply-too-large', '', etcdClientLine('code = ResourceExhausted desc = grpc: trying to send message larger than max (2200000000 vs. 2147483647)')],
  ['etcd-slow-read', '', slowRead('700ms', ' limit:1')],
  ['unknown-kind', 'Dial', line('unable to recognize "dial.yaml": no matches for kind "Dial" in version "example.org/v2"')],
  ['unknown-kind', 'Dial', line('failed to get restmapping: no matches for kind "Dial" in group "example.org"')],
  ['unknown-resource', '', line('no matches for example.org/v2, Resource=dials')],
  ['response-cut', '', line('I0908 request.go:1198] "Stream error when reading response body, may be caused by closed connection" err="stream error"')],
  ['response-cut', 'Dial', line('failed to list example.org/v2, Kind=Dial: unexpected error when reading response body. Please retry.')],
  ['client-cannot-decode', 'spec.size', line('failed to list *v2.Dial: json: cannot unmarshal number 1.5 into Go struct field DialSpec.items.spec.size of type int64')],
  ['client-cannot-decode', 'spec.size', line('unable to decode an event from the watch stream: unable to decode watch event: json: cannot unmarshal bool into Go struct field DialSpec.spec.size of type int64')],
  ['client-cannot-decode', '', line('failed to list *v2.Dial: time: unknown unit "d" in duration "7d"')],
  ['etcd-slow-raft', '', line('{"level":"warn","msg":"leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk","exceeded-duration":"80ms"}')],
  ['etcd-slow-raft', '', line('{"level":"warn","msg":"waiting for ReadIndex response took too long, retrying","retry-timeout":"500ms"}')],
  ['missing-index', 'spec.nodeName', line('"Reconciler error" err="Index with name field:spec.nodeName does not exist"')],
  ['lease-lost', '', line('leaderelection.go:297] failed to renew lease shop/cart: context deadline exceeded')],
  ['lease-lost', '', line('"Failed to renew lease" lock="shop/cart" err="context deadline exceeded"')],
  ['request-canceled', '', line('apiserver received an error that is not an metav1.Status: &errors.errorString{s:"context canceled"}: context canceled')],
  ['reply-too-large', '', line('rpc error: code = ResourceExhausted desc = grpc: message too large (4400000000 bytes)')],
  ['client-rate-limit', '', line('request.go:621] Throttling request took 1.2s, request: GET:https://10.0.0.1/api')],
  ['cache-cannot-page', '', line('"Reconciler error" err="continue list option is not supported by the cache"')],
  ['informer-not-synced', 'Dial', line('Timeout: failed waiting for *v2.Dial Informer to sync')],
  ['informer-not-synced', '', line('Timeout: failed waiting for *unstructured.Unstructured Informer to sync')],
  ['informer-not-synced', 'Dial', line('failed to wait for dial caches to sync kind source: *v2.Dial: timed out waiting for cache to be synced for kind source: *v2.Dial')],
  ['informer-not-synced', 'Dial', line('failed to wait for dial caches to sync: timed out waiting for cache to be synced for Kind *v2.Dial')],
  ['unknown-kind', 'Dial', line('failed to wait for dial caches to sync: no matches for kind "Dial" in version "example.org/v2"')],
];

// prettier-ignore
const LOOK_ALIKES: readonly (readonly [string, Found])[] = [
  ['another immutable field', line('The Service "a" is invalid: spec.clusterIP: Invalid value: "": field is immutable')],
  ['an immutable field after an invalid selector', line('[spec.selector: Invalid value: {}: empty selector is invalid for deployment, spec.template: Invalid value: {"selector":"a"}: field is immutable]')],
  ['the selector of a Job', line('* spec.selector: Invalid value: {"matchLabels":{"batch.kubernetes.io/controller-uid":"7"}}: field is immutable')],
  ['an aggregated API that refuses the API server', line('failed to download v1.dials.example.org: failed to retrieve openAPI spec, http error: ResponseCode: 401, Body: Unauthorized')],
  ['a canceled connection of a healthy server', grpcLine('Error while dialing: dial tcp 10.0.0.1:2379: operation was canceled')],
  ["another program's JSON", line('cannot load settings: json: cannot unmarshal string into Go struct field Settings.port of type int')],
  ['a name that is too long', message('Service "a" is invalid: metadata.name: Too long: may not be more than 63 bytes')],
  ['a disarmed alarm', line('{"level":"warn","msg":"alarm disarmed","alarm":"NOSPACE","from":"8e9e05c52164694d"}')],
  ['a request that disarms an alarm', line('{"msg":"apply request took too long","request":"header:<ID:1 > alarm:<action:DEACTIVATE memberID:16 alarm:NOSPACE > "}')],
  ['a full disk', line('etcdserver: no space left on device')],
  ['a canceled handshake', grpcLine('authentication handshake failed: context canceled')],
  ['a dead collector of traces', grpcLine('Error while dialing: dial tcp 10.0.0.2:4317: connect: connection refused', '10.0.0.2:4317')],
  ['a dead socket', grpcLine('Error while dialing: dial unix /run/csi.sock: connect: no such file or directory')],
  ["another program's gRPC server", line(`rpc error: code = Unavailable desc = connection error: desc = "transport: Error while dialing: ${REFUSED}"`)],
  ['a canceled request to etcd', etcdClientLine('code = Canceled desc = context canceled')],
  ['a dead kubelet', message('Get "https://10.0.0.9:10250/containerLogs/a/b/c": dial tcp 10.0.0.9:10250: connect: connection refused')],
  ['a proxy to a dead Pod', message('error trying to reach service: dial tcp 10.0.0.1:2379: connect: connection refused')],
  ['a 503 of a Service', status(503, '/api/v1/namespaces/a/services/b.c/proxy/')],
  ['a 429 of a Service', status(429, '/api/v1/namespaces/a/services/b/proxy/x')],
  ['a 401 of a kubelet', status(401, '/api/v1/nodes/a/proxy/metrics')],
  ['a 503 for a built-in group', status(503, '/apis/coordination.k8s.io/v1/leases')],
  ['a 503 for a group that stores nothing', status(503, '/apis/authorization.k8s.io/v1/subjectaccessreviews')],
  ["an error text in the client's own object", message('ConfigMap "a" is invalid: metadata.labels: Invalid value: "etcdserver: mvcc: database space exceeded": too long')],
  ['a client that hangs up during authorization', line('Failed to make webhook authorizer request: Post "https://10.0.0.7/authz?timeout=30s": context canceled')],
  ['a client that hangs up during authentication', line('"Unable to authenticate the request" err="[invalid bearer token, context canceled]"')],
  ['a read of one key in 120 ms', slowRead('120.5ms')],
  ['a slow read of a range', slowRead('2s', 'range_end:"/registry/leases0" ')],
  ['a slow read of a large key', slowRead('700ms', '', 900_000)],
  ['a list that the cacher filters for 3 s', reasonOfStep('["cacher.GetList" audit-id:1,type:pods 3010ms (09:00:00.000)')],
  ['a list that takes 13 s in the cacher', reasonOfStep('["cacher.GetList" audit-id:1,type:pods 13010ms (09:00:00.000)]')],
  ['a kubelet that refuses the API server', line('error: You must be logged in to the server (the server has asked for the client to provide credentials ( pods/log web))')],
  ["a container runtime's limit", line('failed to list containers: rpc error: code = ResourceExhausted desc = grpc: received message larger than max (16800000 vs. 16777216)')],
  ["another program's API", line(`Get "http://prices.shop/api/v1/items": ${REFUSED}`)],
  ["another program's key", line('cannot sign in: invalid key: "abc"')],
  ["a wait for the server's Retry-After", line('Waited for 1.0s, retries: 1, retry-after: 1s - retry-reason: 503 - request: GET:https://10.0.0.1/api')],
  ['a retry of an eviction', line('Waited for 10s, retries: 1, retry-after: 10s - retry-reason: due to server-side throttling, FlowSchema UID: "f" - request: POST:https://10.0.0.1/api/v1/namespaces/a/pods/b/eviction')],
  ['a warning of PodSecurity', line('Warning: would violate PodSecurity "restricted:latest": runAsNonRoot != true')],
  ['errors of etcd for one resource', counter('etcd_request_errors_total{operation="create",resource="pods"} 9')],
  ['conflicts in etcd', counter(...['pods', 'nodes'].map((name) => `etcd_request_errors_total{operation="update",reason="Conflict",resource="${name}"} 9`))],
  ['an expired watch', message('too old resource version: 5 (9)')],
  ['a timeout without a reason', message('Timeout: request did not complete within the allotted timeout')],
  ["another program's compaction", line('level=error msg="TSDB Compact failed: no space left"')],
  ["another program's gRPC client", grpcLine(`Error while dialing: ${REFUSED}`, 'prices.shop.svc:443')],
  ["another gRPC client's certificate", grpcLine('authentication handshake failed: tls: failed to verify certificate: x509: certificate signed by unknown authority', 'prices.shop.svc:443')],
  ["another gRPC client's ping", line('rpc error: code = Unavailable desc = keepalive ping failed to receive ACK within timeout')],
  ["another gRPC server's limit", line('rpc error: code = ResourceExhausted desc = grpc: received message larger than max (2500700 vs. 2097152)')],
  ["another database's Raft", line('level=info msg="raft.node: 2c1f7a lost leader 5be01d at term 4" module=raft')],
  ["another database's quorum", line('W260908 09:00:00.000000 88 raft/raft.go:1004 [n1,s1,r7] 1 stepped down to follower since quorum is not active')],
  ["another database's compaction", line('level=error msg="Compact failed: disk quota exceeded"')],
  ["another program's slow query", line('level=warning msg="Slow SQL: SELECT * FROM orders"')],
  ['a client that names itself', line('the peer self identifies as 10.0.0.7')],
  ["a crawler's pages", line('crawl: failed to get all reachable pages of shop.example.com')],
  ["another program's checksum", line('{"level":"warn","msg":"found hash mismatch","file":"a.tar"}')],
  ["another server's open files", line('http: Accept error: accept tcp [::]:9090: accept4: too many open files; retrying in 1s')],
  ["a web server's rate limit", line('POST /login 429 Too many requests, please try again later.')],
  ["a proxy's 401", line('Unauthorized')],
  ["another program's cipher", line('cannot open the session: cipher: message authentication failed')],
  ["another program's data", line('E0908 backup.go:31] "failed to decrypt data" err="invalid padding on input"')],
  ["another program's data key", line('failed to decrypt DEK: access denied')],
  ["a router's prefixes", line('lookup of 10.0.0.7: no matching prefix found')],
  ['a KMS call of a server that stops', line('E0908 transformer.go:164] "failed to decrypt data" err="failed to decrypt DEK, error: rpc error: code = Canceled desc = grpc: the client connection is closing"')],
  ['a kubelet that cannot ask the API server about access', line(`E0908 webhook.go:269] Failed to make webhook authorizer request: Post "https://10.0.0.7/apis/authorization.k8s.io/v1/subjectaccessreviews": ${REFUSED}`)],
  ['an add-on that cannot ask the API server about a token', line(`E0908 webhook.go:154] Failed to make webhook authenticator request: Post "https://10.0.0.7/apis/authentication.k8s.io/v1/tokenreviews": ${REFUSED}`)],
  ['an allowed request', reasonOfAnnotation('authorization.k8s.io/reason', 'RBAC: allowed by ClusterRoleBinding "internal error"')],
  ['a webhook that takes a small part of the time', latency('validating-webhook', 900)],
];

const webhook = (error: string): Found =>
  message(
    `failed calling webhook "a.b": failed to call webhook: Post "https://a.b.svc:443/v?timeout=10s": ${error}`,
  );
const internal = (error: string): Found => message(`Internal error occurred: ${error}`);
const DATES =
  'tls: failed to verify certificate: x509: certificate has expired or is not yet valid: current time 2026-09-08T09:00:00Z';

// prettier-ignore
const DETAILS: readonly (readonly [string, string | undefined, Found])[] = [
  ['admission-webhook-fails', 'a certificate has expired', webhook(`${DATES} is after 2026-09-01T00:00:00Z`)],
  ['admission-webhook-fails', 'certificate not valid yet', webhook(`${DATES} is before 2026-09-09T00:00:00Z`)],
  ['admission-webhook-fails', 'certificate for another name', webhook('tls: failed to verify certificate: x509: certificate is valid for c, not a.b.svc')],
  ['admission-webhook-fails', 'its Service has no endpoints', webhook('no endpoints available for service "a"')],
  ['admission-webhook-fails', 'connection refused', webhook(REFUSED)],
  ['admission-webhook-fails', 'no answer in time', webhook('context deadline exceeded')],
  ['admission-webhook-fails', 'the connection fails', webhook('EOF')],
  ['etcd-unreachable', 'certificate of unknown authority', grpcLine('authentication handshake failed: tls: failed to verify certificate: x509: certificate signed by unknown authority')],
  ['encryption', 'the key does not fit', internal('invalid padding on input')],
  ['encryption', 'the key does not fit', internal('cipher: message authentication failed')],
  ['encryption', 'the key does not fit', internal('output array was not large enough for encryption')],
  ['encryption', 'a key is missing', internal('no matching key was found for the provided AES transformer')],
  ['encryption', 'key or provider missing', internal('no matching prefix found')],
  ['encryption', 'the KMS plugin fails', internal('failed to decrypt DEK, error: rpc error: code = Unknown desc = authentication failed')],
  ['encryption', 'the KMS plugin fails', internal('got unexpected nil transformer')],
  ['too-large', 'ConfigMaps hold at most 1 MiB', message('ConfigMap "maps" is invalid: []: Too long: must have at most 1048576 bytes')],
  ['too-large', 'Secrets hold at most 1 MiB', message('Secret "keys" is invalid: data: Too long: may not be more than 1048576 bytes')],
  ['too-large', 'annotations hold at most 256 KiB', message('ConfigMap "maps" is invalid: metadata.annotations: Too long: may not be more than 262144 bytes')],
  ['etcd-timeout', 'etcd is slow, or their timeout is short', etcdClientLine('code = DeadlineExceeded desc = context deadline exceeded')],
  ['etcd-timeout', undefined, message('etcdserver: request timed out')],
  ['quota', 'request or limit missing', message('pods "a" is forbidden: failed quota: compute: must specify limits.cpu for: c')],
  ['unauthorized', 'the token has expired', line('"Unable to authenticate the request" err="[invalid bearer token, service account token has expired]"')],
];

describe('the table of reasons', () => {
  it.each(TEXTS)('recognizes %s %s (row %#)', (id, name, found) => {
    expect([found?.reason.id, found?.name]).toEqual([id, name]);
  });

  it.each(LOOK_ALIKES)('finds no reason in %s', (_, found) => {
    expect(found?.reason.id).toBeUndefined();
  });

  it.each(DETAILS)('says of %s: %s (row %#)', (id, detail, found) => {
    expect([found?.reason.id, found?.detail]).toEqual([id, detail]);
  });

  it.each([
    ['unauthorized', 'Unauthorized'],
    ['flow-control', 'Too many requests, please try again later.'],
    ['missing-permission', 'unknown (get dials.example.org)'],
    ['unknown-resource', 'the server could not find the requested resource'],
    ['connection-fails', REFUSED],
    ['response-cut', 'stream error: stream ID 5; INTERNAL_ERROR'],
    ['reply-too-large', `rpc error: ${RECEIVED} (5000000 vs. 4194304)`],
    ['client-cannot-decode', 'json: cannot unmarshal array into Go value of type string'],
  ])("recognizes %s in every form of an informer's error", (id, cause) => {
    const forms = [
      `Failed to watch *v2.Dial: ${cause}`,
      `failed to list example.org/v2, Kind=Dial: ${cause}`,
      `failed to list example.org/v2, Resource=dials: ${cause}`,
      `"Failed to watch" err="${cause}" type="*v2.Dial"`,
      `"Failed to watch" err="failed to list example.org/v2, Kind=Dial: ${cause}"`,
      JSON.stringify({ msg: 'Failed to watch', type: '*v2.Dial', err: cause }),
      `ERROR\tFailed to watch\t{"type": "*v2.Dial", "error": "${cause}"}`,
    ];
    expect(forms.map((text) => line(text)?.reason.id)).toEqual(forms.map(() => id));
  });

  it('claims no more than a text shows', () => {
    const behind = message('Timeout: Too large resource version: 7000, current: 61');
    expect(behind?.reason.title(behind.name)).toBe(
      'the server is at revision 61, behind what clients ask for',
    );
    expect(message('etcdserver: corrupt cluster')?.reason.meaning).toMatch(
      /refuses writes\. Reads still work but may be wrong/,
    );
  });

  it('never advises to delete anything or to weaken a check', () => {
    const advice = REASONS.flatMap(({ advice, nextStep = '' }) => [advice, nextStep]);
    const harmful = /\b(?:delete(?! nothing)|relax|narrow|disable|turn off)\b/i;
    expect(advice.filter((text) => harmful.test(text))).toEqual([]);
  });

  it('has a text for each entry, and each id once', () => {
    expect(REASONS.map(({ id }) => id).sort()).toEqual(
      [...new Set(TEXTS.map(([id]) => id))].sort(),
    );
  });

  it('keeps the patterns of queries within RE2, which cannot look around or back', () => {
    const sources = REASONS.flatMap((each) => [each.message?.source, each.status?.path?.source]);
    expect(sources.filter((source = '') => /\(\?[=!<]|\\\d/.test(source))).toEqual([]);
  });

  it('does not assume that a webhook runs in the cluster, since it may have a URL', () => {
    const advice = REASONS.filter(({ fault }) => fault === 'webhook').map((each) => each.advice);
    expect(advice.filter((text) => /Pod|Service/.test(text))).toEqual([]);
  });

  it('drops a name that no object can have', () => {
    expect(message('failed calling webhook "a\u001b[2J b"')?.name).toBe('');
  });
});
