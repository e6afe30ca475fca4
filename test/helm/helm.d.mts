export const newestHelm: string;
export const olderHelm: string;
export const helmReleases: string[];
export function findHelm(release: string): string | undefined;
export function installHelm(release: string): string[];
