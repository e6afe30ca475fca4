/** Recognizes errors that any Go program may log. A hover must not explain those unasked. */
import type { ExplainedError } from './explainErrors';
import { findApiUri } from './namedRequest';

/** A log collector adds the Pod, namespace and Node to the lines of any program, so those are no signs. */
const KUBERNETES_SIGNS = [
  /etcd|api-?server|\bhelm\b|:(?:6443|2379)\b/i,
  /kube(?:ctl|let|adm|config|-(?:controller-manager|scheduler|proxy|system))/i,
  /kubernetes\.default|k8s\.io/i,
  // The name as a word or a host, and not as a collector's field or its value.
  /(?<![\w=-])(?:kubernetes|k8s)(?: |: ?\w)/i,
  // The header of klog.
  /\b[IWEF]\d{4} [\d:.]+ +\d+ \w+\.go:/,
  // The words of kubectl, client-go, controller-runtime and the kubelet.
  /Error from server|Unable to connect to the server|client rate limiter|\/apis?\?timeout=/,
  /ailed to (?:list|watch) (?:\*|\S+, (?:Kind|Resource)=)|Reconciler error|probe failed/,
];

const showsKubernetes = (line: string): boolean =>
  findApiUri(line) !== undefined || KUBERNETES_SIGNS.some((sign) => sign.test(line));

/** Whether the error is one of Go's own library, in a line that shows neither Kubernetes nor etcd. */
export function isOfOtherProgram({ reason }: ExplainedError, line: string): boolean {
  const isGeneral = reason === 'client-timeout' || line.includes('http: Handler timeout');
  return isGeneral && !showsKubernetes(line);
}
