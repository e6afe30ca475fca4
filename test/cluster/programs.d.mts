export const kubernetesRelease: string;
export const controlPlaneReleases: readonly string[];
export const newestRelease: string;
export const drillReleases: readonly string[];
export function minorOf(release: string): number;
export function findKubernetes(): string | undefined;
export function findControlPlane(release: string): string | undefined;
export function installKubernetes(releases: readonly string[]): string[];
