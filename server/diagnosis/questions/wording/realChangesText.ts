/** Names from a log go into a command only if no shell can misread them. */
const PLAIN_NAME = /^[a-z0-9][\w.:-]*$/;

/** Gives the command that shows which write requests change an object. `object` is `NAMESPACE/NAME` or `NAME`. */
export function realChangesText(resource: string, object?: string): string {
  const parts = object?.split('/').reverse() ?? [];
  const [name, namespace] = parts.every((part) => PLAIN_NAME.test(part)) ? parts : [];
  const words = ['etcd-list get', PLAIN_NAME.test(resource) ? resource : 'RESOURCE', name ?? '-A'];
  if (namespace !== undefined) words.push('-n', namespace);
  return `A successful update or patch may change nothing. To see the real changes, run "${words.join(' ')} -w --context .".`;
}
