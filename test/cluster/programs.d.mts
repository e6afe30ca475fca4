export const kubernetesRelease: string;
export const controlPlaneReleases: readonly string[];
export function findKubernetes(): string | undefined;
export function findControlPlane(release: string): string | undefined;
export function installKubernetes(): string[];
