/** What `etcd-list metrics` must find between the drill's first and last scrape. */
import { expect } from 'vitest';
import { runCommand } from '#test/processes/inProcess';

interface Report {
  readonly verdict: { readonly findings: readonly { kind: string; resource: string }[] };
}

/** The lists of event-exporter take about 25 ms a second, so they are a finding only on a slower machine. */
const FINDINGS = [
  'rejected pods', // retry-storm
  'heavy pods', // inventory
  'heavy secrets', // secret-scanner
  'watchReads events', // event-watcher
];

/** Both arguments are files. */
export async function expectVerdict(before: string, after: string): Promise<void> {
  // Findings depend on rates, and a busy machine must not lower them.
  const args = ['metrics', after, '--since', before, '--interval=1m', '-o', 'json'];
  const { code, stdout, stderr } = await runCommand(args);
  expect(code, stderr).toBe(0);
  const { findings } = (JSON.parse(stdout) as Report).verdict;
  const found = findings.map(({ kind, resource }) => `${kind} ${resource}`);
  // On a busy machine, the time of their lists can add findings for the same resources.
  expect(found).toEqual(expect.arrayContaining(FINDINGS));
  expect(found[0]).toBe('rejected pods');
  const named = new Set(findings.map(({ resource }) => resource));
  expect([...named].sort()).toEqual(['events', 'pods', 'secrets']);
}
