/** Looks up the labels of any selector in the workspace, also those of queries and kubectl commands. */
import { cellText } from '#common/text/escape';
import { labelSelectorOf } from '#engine/kube/selectors/index';
import { contains } from '#common/sourceText/span';
import { ADVICE } from '../../advice';
import { chosenLevel, diagnostic, type Diagnostic, type Severities } from '../../diagnostics';
import { ruleOf } from '../../rules';
import { CONTROLLER_LABEL } from '../../manifest/summaries/roles';
import {
  isLostLabel,
  isTarget,
  TARGETS,
  type ObjectSummary,
  type Target,
} from '../../manifest/summaries/summary';
import type { SelectorInfo, SelectorRequirement } from '../../model';
import { findTypo } from '../../selectors/typos';
import type { IndexedPath } from '../checkAcross';
import type { IndexedObject } from '../objectIndex';
import { storedName, relatedTo } from '../places';
import {
  costOf,
  Distance,
  isMet,
  mayBeMet,
  Search,
  some,
  templateReach,
  unlessTooMany,
} from '../search';
import type { WorkspaceVerdicts } from '../../documentAnalysis';

/** Comparing two spellings takes as long as so many comparisons of labels. */
const SPELLING_COST = 20;

const ASKS_FOR_LABEL: readonly string[] = ['=', '==', 'in', 'exists'];

/**
 * Says for each requirement whether an object of the workspace meets it, or which typo it seems to have.
 * The first of `places` holds the selectors' own file.
 */
export function compareWithWorkspace(
  selectors: readonly SelectorInfo[],
  places: readonly IndexedPath[],
): WorkspaceVerdicts {
  const verdicts = new Map<SelectorRequirement, 'met' | 'unmet' | Diagnostic>();
  const searches = places.map(({ index, path }) => new Search(index, path));
  const { objects = [], overlay } = places[0]?.index.summaryOf(places[0].path) ?? {};

  // `checkPatchTargets` judges these.
  if (overlay) return verdicts;

  const judged = judgedAnchors(objects);
  unlessTooMany(() => {
    for (const selector of selectors) {
      const { target, requirements, anchor, isComplete } = selector;
      const { resource } = target;
      if (!isTarget(resource) || !isComplete) continue;

      const query = {
        target: resource,
        namespace: undefined,
        requirements: requirements.filter(isWritten),
      };

      // One match for the whole selector saves reading all objects that share a common label.
      const isMatched =
        query.requirements.length > 1 &&
        searches.some((it) => some(it.matches(query, Distance.kustomization)));
      for (const each of query.requirements) {
        const isKnown = isMatched || searches.some((search) => hasMatch(search, resource, each));
        const mayBeTypo = !isKnown && !judged.has(anchor.start);
        const typo = mayBeTypo ? typoIn(searches, resource, selector, each) : undefined;
        if (typo) verdicts.set(each, { ...typo, anchor });
        else verdicts.set(each, isKnown ? 'met' : 'unmet');
      }
    }
  });
  return verdicts;
}

/** The typos of those selectors whose miss no diagnostic explains. */
export function typosOf(
  selectors: readonly SelectorInfo[],
  verdicts: WorkspaceVerdicts,
  diagnostics: readonly Diagnostic[],
): Diagnostic[] {
  return selectors.flatMap((selector) => {
    const all = selector.requirements.map((each) => verdicts.get(each));
    const typos = all.filter((verdict) => typeof verdict === 'object');
    return typos.length === 0 || isMissExplained(selector, diagnostics) ? [] : typos;
  });
}

/** The offsets of the selectors that are left to `checkSelection`, which knows what patches and operators add. */
function judgedAnchors(objects: readonly ObjectSummary[]): Set<number> {
  return new Set(
    objects.flatMap(({ selections, offset }) =>
      selections.flatMap(({ purpose, anchor }) =>
        purpose === 'workload' ? [] : anchor.start + offset,
      ),
    ),
  );
}

/** Whether a diagnostic that is shown says already why the selector matches nothing. */
export function isMissExplained(
  selector: SelectorInfo,
  diagnostics: readonly Diagnostic[],
  severities: Severities = {},
): boolean {
  return diagnostics.some((found) => {
    const { start } = found.anchor ?? found.span;
    const isAbout = contains(selector.span, start) || start === selector.anchor.start;
    return (
      isAbout && ruleOf(found.code).explainsNoMatch && chosenLevel(found, severities) !== 'off'
    );
  });
}

/** Whether the requirement asks for a label that somebody writes into a manifest. */
function isWritten({ kind, key, operator }: SelectorRequirement): boolean {
  return kind === 'label' && ASKS_FOR_LABEL.includes(operator) && !CONTROLLER_LABEL.test(key);
}

function hasMatch(search: Search, target: Target, requirement: SelectorRequirement): boolean {
  const { index, path } = search;
  const query = { target, namespace: undefined, requirements: [requirement] };

  // With a match in its own folder, the check depends on fewer files.
  if (index.readers && some(search.matches(query, Distance.folder))) return true;
  if (some(search.matches(query, Distance.far)) || search.matchesStoredPod(query)) return true;
  if (some(search.labelledMatches(query, requirement.key))) return true;
  if (search.matchesEntry({ ...query, selectsEntries: target === 'pods' })) return true;

  // Searches skip patches, but a patch may select by a label that it adds itself.
  if (!index.overlays.isPatch(path)) return false;

  const own = index.get(target, 'file', path);
  search.count(own.size * costOf([requirement]));
  return some(own, ({ object }) => isMet(requirement, object));
}

function typoIn(
  searches: readonly Search[],
  target: Target,
  selector: SelectorInfo,
  requirement: SelectorRequirement,
): Diagnostic | undefined {
  // A workload that misses its own Pods has an error already, which saves a search of all others.
  const own = selector.isOfWorkload ? searches[0]?.index.entriesOf(searches[0].path) : [];
  if (own?.some(({ object }) => isLostLabel(requirement, object))) return undefined;

  const cost = SPELLING_COST * costOf([requirement]);
  const { usesContextNamespace, namespace: written } = selector.target;

  // A query without a namespace gets `default`, so that counts as any namespace.
  const namespace = usesContextNamespace || written === 'default' ? undefined : written;
  const query = { target, namespace, requirements: [requirement] };
  const reach = templateReach(selector);
  const mayBeTemplated = searches.some((search) => some(search.uncertainMatches(query, reach)));
  for (const search of searches) {
    for (const entry of search.scan([search.within(target, Distance.far)], cost)) {
      const typo = findTypo(requirement, search.withAddedLabels(entry, [requirement]));
      if (typo === undefined || !search.mayShareNamespace(namespace, entry)) continue;
      if (isLostLabel(requirement, entry.object)) return undefined;
      if (search.mayBePatched(requirement, entry, entry, typo.part === 'value')) return undefined;

      search.count(SPELLING_COST * costOf(selector.requirements));
      if (!typo.isSpelling && (mayBeTemplated || !lacksOnly(requirement, selector, entry))) {
        continue;
      }

      const label = cellText(labelSelectorOf([requirement]).toString());
      const near = typo.isSpelling
        ? ADVICE.spelling(typo.meant)
        : `One has that value under ${typo.meant}.`;
      const where = storedName(entry.object) ? 'cluster' : 'workspace';
      const message = `No ${TARGETS[target].kind} in the ${where} matches ${label}. ${near}`;

      // A workload's selector is immutable, so the API server might refuse a fixed one.
      const fixes = selector.isOfWorkload ? [] : typo.fixes;
      const found = diagnostic('probably-misspelled', message, typo.span, fixes);
      return { ...found, related: [relatedTo(entry)] };
    }
  }

  return undefined;
}

/**
 * Whether the object fails only this requirement, apart from typos. A related key, such as `name` for
 * `app`, is a mistake only if the selector is clearly for this object.
 */
function lacksOnly(
  requirement: SelectorRequirement,
  { requirements }: SelectorInfo,
  { object }: IndexedObject,
): boolean {
  const others = requirements.filter((each) => each !== requirement && isWritten(each));
  const fits = (each: SelectorRequirement): boolean =>
    mayBeMet(each, object) || findTypo(each, object) !== undefined;
  return !mayBeMet(requirement, object) && others.every(fits);
}
