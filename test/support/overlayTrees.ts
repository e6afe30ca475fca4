/** Writes a tree of kustomizations, and lints it. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { PlacedDiagnostic } from '#cli/lint/report';
import { runCommand } from '../cli/inProcess';

/** Texts by path. */
export type Files = Readonly<Record<string, string>>;

export interface LintResult {
  readonly findings: PlacedDiagnostic[];
  readonly selectors: number;
  readonly coverage: { readonly matched: number };
  readonly hidden: { readonly selectors: number; readonly commands: string[] };
}

/** Returns the folder, which is removed after the test. */
export function write(files: Files): string {
  const root = mkdtempSync(join(tmpdir(), 'overlays-'));
  onTestFinished(() => {
    rmSync(root, { recursive: true });
  });
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
  return root;
}

export async function lint(files: Files): Promise<LintResult> {
  const { stdout } = await runCommand(['lint', '-o', 'json', write(files)]);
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
