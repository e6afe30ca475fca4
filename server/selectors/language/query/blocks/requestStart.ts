/** Recognizes how a request begins, without parsing it. */

/** Variables and programs that run kubectl on the same cluster, such as k3s, up to the name of kubectl or oc. */
export const BEFORE_KUBECTL =
  /^(?:[A-Za-z_]\w*=[^\s'"]*[ \t]+|(?:sudo(?: -E)?|env|time|timeout \d+[sm]?|k3s|rke2|microk8s)[ \t]+)*(?=(?:[\w.~:\\/-]*[\\/])?(?:kubectl|oc)(?:\.exe)?(?:[ \t\\]|$))/;

/** Whether the line starts a `kubectl`, `list` or `curl` command. */
export const startsCommand = (line: string): boolean =>
  BEFORE_KUBECTL.test(line) || /^(?:list|curl)(?:\s|$)/.test(line);

/** The length of the `$ ` that runbooks put before `kubectl get`. 0 for any other line. */
export function promptLength(line: string): number {
  const [prompt = ''] = /^\$[ \t]+/.exec(line) ?? [];
  const command = line.slice(prompt.length);
  return BEFORE_KUBECTL.test(command) && /\sget(?:[\s\\]|$)/.test(command) ? prompt.length : 0;
}

/** Whether the line starts an API address, with or without its method. Other paths are prefixes of etcd keys. */
export const startsAddress = (line: string): boolean =>
  /^(?:(?:GET|DELETE)(?:\s|$)|https?:\/\/|\/apis?\/|\/k8s\/clusters\/)/.test(line);
