/** A lease's ID as etcdctl prints and takes it. Empty for a key without a lease. */
export function leaseText(id = 0n): string {
  if (id === 0n) return '';
  return id < 0n ? id.toString(16) : id.toString(16).padStart(16, '0');
}
