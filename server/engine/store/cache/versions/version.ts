/** Parses and compares Kubernetes versions, and names the release at which each was checked. */
import { KUBERNETES_VERSIONS, NEWEST_VERSION, type KubernetesVersion } from '#protocol/kubernetes';

export { KUBERNETES_VERSIONS, NEWEST_VERSION, type KubernetesVersion };

/** The `k8s.io/apiserver` releases whose sources were read and run. */
export const CHECKED_RELEASES: Readonly<Record<KubernetesVersion, string>> = {
  '1.30': 'v0.30.14',
  '1.31': 'v0.31.14',
  '1.32': 'v0.32.13',
  '1.33': 'v0.33.13',
  '1.34': 'v0.34.13',
  '1.35': 'v0.35.12',
  '1.36': 'v0.36.8',
  '1.37': 'v0.37.4',
  '1.38': 'v0.38.0',
};

/** The first patch that matches the checked release, where earlier patches behave differently. */
const FIRST_MATCHING_PATCH: Readonly<Partial<Record<KubernetesVersion, number>>> = { '1.33': 3 };

/** Whether the patch release behaves differently from the checked one. False without a patch. */
export function isEarlyPatch(version: KubernetesVersion, patch: number | undefined): boolean {
  return patch !== undefined && patch < (FIRST_MATCHING_PATCH[version] ?? 0);
}

/** The release of `k8s.io/apiserver` that behaves like this patch release. */
export function checkedRelease(version: KubernetesVersion, patch: number | undefined): string {
  return isEarlyPatch(version, patch)
    ? `v0.${version.slice(2)}.${patch}`
    : CHECKED_RELEASES[version];
}

/** The supported version nearest to a typed one, such as `v1.33.5-gke.100`. Undefined for a typo. */
export function kubernetesVersion(text: string): KubernetesVersion | undefined {
  const isVersion = /^v?1\.\d\d(?:\.\d+)?(?:[-+][\w.+-]*)?$/.test(text.trim());
  return isVersion ? nearestVersion(text) : undefined;
}

/** The supported version that is nearest to a server's. Undefined if the text is not a version. */
export function nearestVersion(text: string): KubernetesVersion | undefined {
  const minor = /^v?1\.(\d+)/.exec(text.trim())?.[1];
  if (minor === undefined) return undefined;

  const isNotOlder = (version: string): boolean => Number(version.slice(2)) >= Number(minor);
  return KUBERNETES_VERSIONS.find(isNotOlder) ?? NEWEST_VERSION;
}

/** The patch release of a version such as `1.33.2`. Undefined if it has none. */
export function patchRelease(text: string): number | undefined {
  const patch = /^v?\d+\.\d+\.(\d+)/.exec(text.trim())?.[1];
  return patch === undefined ? undefined : Number(patch);
}

export function isAtLeast(version: KubernetesVersion, other: KubernetesVersion): boolean {
  return KUBERNETES_VERSIONS.indexOf(version) >= KUBERNETES_VERSIONS.indexOf(other);
}
