/** The resources in an API server's aggregated discovery. */
import type { ApiClient } from './apiServer';

export interface ServedResource {
  readonly group: string;
  readonly version: string;
  /** Plural name. */
  readonly resource: string;
  readonly kind: string;
  readonly singular: string;
  readonly shortNames: readonly string[];
  readonly namespaced: boolean;
  readonly verbs: readonly string[];
  /** Whether kubectl uses this version when none is named. */
  readonly preferred: boolean;
}

interface GroupList {
  readonly items: readonly {
    readonly metadata: { readonly name?: string };
    readonly versions: readonly {
      readonly version: string;
      readonly resources?: readonly {
        readonly resource: string;
        readonly responseKind?: { readonly kind: string };
        readonly scope: string;
        readonly singularResource: string;
        readonly shortNames?: readonly string[];
        readonly verbs: readonly string[];
      }[];
    }[];
  }[];
}

const ACCEPT = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList';

/** Every resource in every version, without subresources. */
export async function servedResources(api: ApiClient): Promise<ServedResource[]> {
  const replies = await Promise.all(['/api', '/apis'].map((path) => api.get(path, ACCEPT)));
  const groups = replies.flatMap(({ text }) => (JSON.parse(text) as GroupList).items);
  const seen = new Set<string>();
  return groups.flatMap(({ metadata: { name: group = '' }, versions }) =>
    versions.flatMap(({ version, resources = [] }) =>
      resources.map(({ resource, responseKind, scope, singularResource, shortNames, verbs }) => {
        const name = `${resource}.${group}`;
        const preferred = !seen.has(name);
        seen.add(name);
        return {
          group,
          version,
          resource,
          kind: responseKind?.kind ?? '',
          singular: singularResource,
          shortNames: shortNames ?? [],
          namespaced: scope === 'Namespaced',
          verbs,
          preferred,
        };
      }),
    ),
  );
}

/** `pods`, `deployments.apps`. */
export const qualified = ({ resource, group }: ServedResource): string =>
  group === '' ? resource : `${resource}.${group}`;

/** The path of all its objects, or of those in one namespace. */
export function resourcePath(served: ServedResource, namespace = ''): string {
  const { group, version, resource } = served;
  const root = group === '' ? `/api/${version}` : `/apis/${group}/${version}`;
  return namespace === '' ? `${root}/${resource}` : `${root}/namespaces/${namespace}/${resource}`;
}

/**
 * Kubernetes 1.38 prefers v1 of these, but stores an older version so that a cluster can be
 * downgraded. `get` prints that one by default, so kubectl asks for it too.
 */
const STORED_IN_38: Readonly<Record<string, string>> = {
  'clustertrustbundles.certificates.k8s.io': 'v1beta1',
  'devicetaintrules.resource.k8s.io': 'v1beta2',
  'podcertificaterequests.certificates.k8s.io': 'v1beta1',
  'storageversionmigrations.storagemigration.k8s.io': 'v1beta1',
};

export function inStoredVersion(served: ServedResource, minor: number): ServedResource {
  const stored = minor === 38 ? STORED_IN_38[qualified(served)] : undefined;
  return { ...served, version: stored ?? served.version };
}
