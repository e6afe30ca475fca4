export type VSCodeVersion = '1.151' | '1.105';
export const vscodeVersions: readonly VSCodeVersion[];
export const newestVSCode: VSCodeVersion;
/** The exact releases used for a VS Code version. */
export function releaseOf(version: VSCodeVersion): {
  codeServer: string;
  node: string;
  replaced?: { ripgrep: string; watcher: string };
};
export const nodePackage: string;
export function codeServerDir(version: VSCodeVersion): string;
export function findCodeServer(
  version: VSCodeVersion,
): { readonly node: string; readonly entry: string } | undefined;
export function findChromium(): string | undefined;
export function onPath(...names: string[]): string | undefined;
