/** Writes a tree of kustomizations, and lints it. */
import type { PlacedDiagnostic } from '#cli/lint/report';
import { runCommand } from '../processes/inProcess';
import { tempFolder } from '../tempFolder';

/** Texts by path. */
export type Files = Readonly<Record<string, string>>;

export interface LintResult {
  readonly findings: PlacedDiagnostic[];
  readonly selectors: number;
  readonly coverage: { readonly matched: number };
  readonly hidden: { readonly selectors: number; readonly commands: string[] };
}

export async function lint(files: Files): Promise<LintResult> {
  const { stdout } = await runCommand(['lint', '-o', 'json', tempFolder(files)]);
  return JSON.parse(stdout) as LintResult;
}

export const codes = async (files: Files): Promise<string[]> =>
  (await lint(files)).findings.map(({ code }) => code);

export const withOverlay = (base: string, overlay: string, more: Files = {}): Files => ({
  'base/kustomization.yaml': 'resources: [all.yaml]',
  'base/all.yaml': base,
  'prod/kustomization.yaml': `resources: [../base]\n${overlay}`,
  ...more,
});
