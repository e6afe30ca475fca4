/** The text of `/readyz?verbose`. As on a real server, its last checks come after 1,000 characters. */
export function readyzText(failed: readonly string[]): string {
  const hooks = Array.from({ length: 30 }, (_, i) => `poststarthook/start-some-controller-${i}`);
  const lines = ['ping', 'etcd', ...hooks, 'shutdown'].map((name) =>
    failed.includes(name) ? `[-]${name} failed: reason withheld` : `[+]${name} ok`,
  );
  return `${lines.join('\n')}\nreadyz check ${failed.length > 0 ? 'failed' : 'passed'}\n`;
}
