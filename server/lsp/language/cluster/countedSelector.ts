/** Narrows a manifest's selector to the namespaces in which it selects, so that its counts are true. */
import type { StoredObjects } from '#selectors/checks/cluster/storedObjects';
import type { IndexedPath } from '#selectors/language/across/checkAcross';
import { isMet } from '#selectors/language/across/search';
import type { DocumentAnalysis } from '#selectors/language/documentAnalysis';
import { NAMESPACE_NAME_LABEL } from '#selectors/language/manifest/summaries/roles';
import { wantedValues } from '#selectors/language/manifest/summaries/summary';
import type { SelectorInfo } from '#selectors/language/model';
import type { OpenCluster } from './openCluster';

export function withCountedSelectors(
  analysis: DocumentAnalysis,
  { index, path }: IndexedPath,
  cluster: OpenCluster,
): DocumentAnalysis {
  const { connection } = cluster.store;
  if (connection === undefined) return analysis;

  const byAnchor = new Map(analysis.selectors.map((each) => [each.anchor.start, each]));
  const monitored = new Map(
    analysis.summary?.objects.flatMap(({ selections, offset }) =>
      selections.map(({ anchor, matchNames }) => [offset + anchor.start, matchNames?.names]),
    ),
  );
  const built = index.overlays.namespacesOf(path);

  // A kustomization's namespace takes precedence over that of the context.
  const own = built.length > 0 ? built : [cluster.namespace ?? []].flat();
  const selectors = analysis.selectors.map((selector) => {
    const { anchor, target } = selector;
    if (target.usesContextNamespace) return own.length > 0 ? within(selector, own) : selector;

    const names = monitored.get(anchor.start);
    if (names !== undefined) return within(selector, names);

    const beside = target.namespacesAt && byAnchor.get(anchor.start + target.namespacesAt);

    // An empty namespace selector matches all namespaces, so it narrows nothing.
    if (!beside || (beside.isComplete && beside.requirements.length === 0)) return selector;
    return within(selector, selectedNamespaces(beside, connection.objectsRead?.stored));
  });
  return { ...analysis, selectors };
}

/** The names of the namespaces that a namespace selector matches. Undefined if they are unknown. */
function selectedNamespaces(
  { requirements, isComplete }: SelectorInfo,
  stored: StoredObjects | undefined,
): readonly string[] | undefined {
  const [first, ...others] = requirements;
  if (!isComplete || first === undefined) return undefined;

  const named = first.key === NAMESPACE_NAME_LABEL ? wantedValues(first) : [];

  // A selector by name alone lists its namespaces itself, so none need to have been read.
  if (named.length > 0 && others.length === 0) return named;
  if (stored?.isComplete('namespaces', '') !== true) return undefined;

  return stored.objects
    .filter((each) => each.role === 'namespaces' && requirements.every((it) => isMet(it, each)))
    .flatMap(({ name }) => name ?? []);
}

/** Limits a selector to the named namespaces. Several become alternatives, counted in the index of all namespaces. */
function within(selector: SelectorInfo, names: readonly string[] | undefined): SelectorInfo {
  const namespace = names?.length === 1 ? names[0] : undefined;
  const target = { ...selector.target, namespace, ...(names && { namespaces: names }) };
  if (namespace !== undefined) return { ...selector, target };

  const [only] = selector.alternatives ?? [];
  const alternatives =
    only && names?.map((name) => ({ labels: only.labels, fields: `metadata.namespace=${name}` }));
  return { ...selector, target, alternatives };
}
