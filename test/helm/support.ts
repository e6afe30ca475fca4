import { dirname } from 'node:path';
import { gzipSync } from 'node:zlib';
import { buffer } from 'node:stream/consumers';
import tar from 'tar-stream';
import { describe } from 'vitest';
import type { LintedChart, PlacedDiagnostic } from '#cli/lint/report';
import { runCommand } from '#test/processes/inProcess';
import { requireOrSkip } from '#test/requireOrSkip';
import { tempFolder } from '#test/tempFolder';
import { below, OVEN, type Files } from './charts';
import { findHelm, helmReleases } from './helm.mjs';

/** Runs the tests with each release of Helm. */
export function describeHelm(title: string, tests: (helm: string) => void): void {
  for (const release of helmReleases) {
    const helm = findHelm(release);
    const isMissing = requireOrSkip(`Helm ${release}`, helm, 'see node test/programs/get.mjs');
    describe.skipIf(isMissing)(`${title}, with Helm ${release}`, () => tests(helm ?? ''));
  }
}

/** A folder that lasts for one test. */
export function folderWith(files: Files): string {
  return tempFolder(files, 'my charts-');
}

/** A folder with the chart `oven`, in which these files are added or replaced. */
export const ovenWith = (files: Files, beside: Files = {}): string =>
  folderWith({ ...below('oven', { ...OVEN, ...files }), ...beside });

export async function packed(files: Readonly<Record<string, string>>): Promise<Buffer> {
  const pack = tar.pack();
  for (const [name, text] of Object.entries(files)) pack.entry({ name }, text);
  pack.finalize();
  return gzipSync(await buffer(pack as AsyncIterable<Buffer>));
}

interface LintJson {
  readonly findings: PlacedDiagnostic[];
  readonly charts: LintedChart[];
  readonly hidden: { readonly selectors: number };
}

/** `found` has a line such as `service.yaml:6 selects-no-pod` for each finding, except the `notes` on Chart.yaml. */
export async function lintHelm(helm: string, args: readonly string[], env: object = {}) {
  // The sample workloads of one chart share their selector.
  const ignored = '--ignore=overlapping-workloads';
  const result = await runCommand(['lint', '--helm', '-ojson', ignored, ...args], {
    env: { PATH: dirname(helm), ...env },
  });
  const json = JSON.parse(result.stdout) as LintJson;
  const isOfChart = ({ file }: PlacedDiagnostic): boolean => file.endsWith('Chart.yaml');
  const notes = json.findings.filter(isOfChart).map(({ message }) => message);
  const findings = json.findings.filter((each) => !isOfChart(each));
  const found = findings.map(
    ({ file, start, code }) => `${file.split('templates/').at(-1)}:${start.line} ${code}`,
  );
  return {
    ...result,
    ...json,
    notes,
    allFindings: json.findings,
    findings,
    found,
    message: findings[0]?.message,
  };
}
