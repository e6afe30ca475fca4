/** What must hold for an accepted offer, for the referees of manifests and of charts. */
import { parseAllDocuments } from 'yaml';

interface Manifest {
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly spec: {
    readonly selector?: Labels & { readonly matchLabels?: Labels };
    readonly podSelector?: { readonly matchLabels?: Labels };
    readonly template?: { readonly metadata: { readonly labels: Labels } };
  };
}

type Labels = Readonly<Record<string, unknown>>;

/** The objects of a text. Undefined if it does not parse. */
export function parseManifests(text: string, isJson = false): Manifest[] | undefined {
  try {
    if (isJson) return [JSON.parse(text) as Manifest];

    const documents = parseAllDocuments(text, { logLevel: 'silent' });
    if (documents.some(({ errors }) => errors.length > 0)) return undefined;
    return documents.flatMap((each) => (each.toJS() as Manifest | null) ?? []);
  } catch {
    return undefined;
  }
}

/** The workloads whose Pods the object selects, each as a row names it: `Deployment web`. */
export function selectedBy({ spec }: Manifest, all: readonly Manifest[]): string[] {
  const selector = spec.podSelector ?? spec.selector;
  const wanted = Object.entries(selector?.matchLabels ?? selector ?? {});
  return all
    .filter((each) => {
      const labels = each.spec.template?.metadata.labels;
      return labels && wanted.every(([key, value]) => labels[key] === value);
    })
    .map(({ kind, metadata }) => `${kind} ${metadata.name}`);
}

/** The workloads that a row's detail names. */
export const namedIn = (detail = ''): string[] => detail.match(/Deployment [^,;]+/g) ?? [];
