/** `NetworkPolicies`: the resource's name has the plural's spelling, and the kind has its capitals. */
export function pluralKind(kind: string, resource: string): string {
  let shared = 0;
  while (shared < kind.length && kind[shared]?.toLowerCase() === resource[shared]) shared++;
  return kind.slice(0, shared) + resource.slice(shared);
}
