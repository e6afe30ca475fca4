export function checkAlteredPackages(files: readonly string[]): void;
