/** Reports Services, budgets, monitors, policies and anti-affinity terms that miss their objects. */
import { labelSelectorOf, type Span } from '#engine/kube/selectors/index';
import { diagnostic, type CodeAction, type Diagnostic } from '../../diagnostics';
import type { SelectorRequirement } from '../../model';
import { findTypo, misspelledLabel } from '../../selectors/typos';
import {
  findNearMiss,
  isInSelectorOf,
  isTypo,
  Likeness,
  wasSelected,
  type NearMiss,
} from '../nearMiss';
import { nameStem, type IndexedObject } from '../objectIndex';
import { describeEffect, mayLabelNamespace } from '../policies';
import { describeEntry, describeNamespace, forAnyRelease, relatedTo } from '../places';
import { NAMING_KEYS } from '../../manifest/editing/ownLabels';
import { CONTROLLER_LABEL, templatePath } from '../../manifest/summaries/roles';
import { Distance, isSameObject, mayBeMet, some, take, type Search } from '../search';
import {
  isLostLabel,
  TARGETS,
  wantedValues,
  type ObjectSummary,
  type ObjectSelection,
} from '../../manifest/summaries/summary';
import { alsoMissingPortText } from './missesPort';

/** Matching copies in other environments that are passed over. */
const MAX_COPIES = 100;

export function checkSelection(
  search: Search,
  owner: IndexedObject,
  written: ObjectSelection,
): Diagnostic[] {
  const requirements = written.requirements.filter(({ key }) => !CONTROLLER_LABEL.test(key));
  const selection = { ...written, requirements };
  if (requirements.length === 0 || isMatchedBeside(search, owner, selection)) return [];

  const miss =
    selection.purpose === 'antiAffinity'
      ? missOfOwnPods(search, owner, selection)
      : findNearMiss(search, owner, selection);
  if (miss === undefined) return [];

  const open = miss.failing.filter((each) => mayBeAdded(search, owner, each, miss));
  if (maySelectSomething(search, owner, selection, miss, open)) return [];

  const failing = miss.failing.filter((each) => !open.includes(each));
  const found = report(search, owner, selection, { ...miss, failing });

  // No label is wrong, so only the namespace differs.
  if (failing.length === 0) {
    return search.unlessMoved(found, miss.entry, written.hasNamespaceSelector);
  }

  if (search.index.overlays.above(owner.path).size > 0) return [found];

  // A kustomization that is not in the index may still add the label.
  return [{ ...found, omission: { label: failing[0]?.key } }];
}

/**
 * Whether the selector has a match in its file or folder, which saves the search for a near miss. Only
 * the file counts if it has a target with the owner's name. Always false for an anti-affinity.
 */
function isMatchedBeside(
  search: Search,
  owner: IndexedObject,
  selection: ObjectSelection,
): boolean {
  if (selection.purpose === 'antiAffinity') return false;

  const hasOwn = some(search.named(selection.target, owner.object.name, Distance.file));
  return some(search.matches(selection, hasOwn ? Distance.file : Distance.folder));
}

/** Finds a term that seems meant for the workload's own Pods, but misses them. Skips one for another workload. */
function missOfOwnPods(
  search: Search,
  owner: IndexedObject,
  { requirements }: ObjectSelection,
): NearMiss | undefined {
  const { object } = owner;
  const failing = requirements.filter((each) => !mayBeMet(each, object));
  const looksOwn = failing.every(
    (each) =>
      wantedValues(each).some((value) => isOwnName(each.key, value, requirements, object)) ||
      misspelledLabel(each, object) ||
      hasUnusedKey(search, each, object),
  );
  if (failing.length === 0 || !looksOwn || object.isFragment) return undefined;
  return { entry: owner, likeness: Likeness.name, distance: Distance.file, failing };
}

const RELEASE_KEYS = ['release', 'app.kubernetes.io/instance'];

/** All workloads of a release share the instance. */
const WORKLOAD_KEYS = NAMING_KEYS.filter((key) => !key.endsWith('instance'));

/** Whether the requirement asks for the workload's name, as its Pod labels have it, under a key that no Pod has. */
function hasUnusedKey(search: Search, asked: SelectorRequirement, own: ObjectSummary): boolean {
  // An operator labels the Pods that it creates with a key of its own domain.
  if (asked.key.includes('/') && !asked.key.startsWith('app.kubernetes.io/')) return false;

  const names = WORKLOAD_KEYS.flatMap((key) => own.labels.get(key) ?? []);
  if (!wantedValues(asked).some((value) => names.includes(value))) return false;

  const pods = search.scan([search.within('pods', Distance.far)]);
  return !some(pods, ({ object }) => object.labels.has(asked.key));
}

/** Whether `wanted` is a name of this workload. Shared words are not enough: `db-backup` may avoid an unseen `db`. */
function isOwnName(
  key: string,
  wanted: string,
  term: readonly SelectorRequirement[],
  { name, labels }: ObjectSummary,
): boolean {
  if (wanted === name) return true;

  const own = labels.get(key);
  if (own === undefined || RELEASE_KEYS.includes(key)) return false;

  const joins = (whole: string, part: string, others: readonly string[]): boolean =>
    others.some((other) => whole === `${other}-${part}` || whole === `${part}-${other}`);
  const asked = term.flatMap((each) => labels.get(each.key) ?? []);
  if (joins(wanted, own, [name ?? '', ...asked])) return true;

  // A chart's full name adds the release, or is the release alone if that contains the chart's name.
  const releases = RELEASE_KEYS.flatMap((each) => labels.get(each) ?? []);
  const asksForRelease = term.some((each) => RELEASE_KEYS.includes(each.key));
  const isFullName = (full: string, short: string): boolean =>
    joins(full, short, releases) ||
    (asksForRelease && releases.includes(full) && `-${full}-`.includes(`-${short}-`));
  return isFullName(own, wanted) || isFullName(wanted, own);
}

/** Whether something outside the file may add the label that a failing requirement asks for. */
function mayBeAdded(
  search: Search,
  owner: IndexedObject,
  requirement: SelectorRequirement,
  { entry }: NearMiss,
): boolean {
  return (
    isSetWhileRunning(requirement, entry.object) ||
    isTrackingLabel(search, requirement, entry.object) ||
    (entry.object.role === 'namespaces' && mayLabelNamespace(search, requirement, entry)) ||
    search.mayBePatched(requirement, owner, entry, isTypo(requirement, entry.object))
  );
}

/**
 * Whether Argo CD may add the wanted label. It writes the name of an Application into the metadata of
 * its objects, but not into Pod templates.
 */
function isTrackingLabel(
  search: Search,
  { key, values }: SelectorRequirement,
  { role }: ObjectSummary,
): boolean {
  if (role === 'pods' || !/^(?:app\.kubernetes|argocd\.argoproj)\.io\/instance$/.test(key)) {
    return false;
  }

  const named = search.named('operator', values[0], Distance.far);
  return some(named, ({ object }) => object.kind === 'Application');
}

/** Whether the selector may have a match after all. `open` are the failing requirements whose labels may be added. */
function maySelectSomething(
  search: Search,
  owner: IndexedObject,
  selection: ObjectSelection,
  miss: NearMiss,
  open: readonly SelectorRequirement[],
): boolean {
  const requirements = selection.requirements.filter((each) => !open.includes(each));
  const query = { ...selection, requirements };
  const isInNamespace = ({ path, object }: IndexedObject): boolean =>
    search.builtNamespaces(path, object.namespace).includes(selection.namespace ?? '\n');
  const isOtherObject = ({ object }: IndexedObject): boolean =>
    !isSameObject(object, miss.entry.object);

  // A copy of the near miss in another environment says nothing about this one.
  const counts = (entry: IndexedObject): boolean => {
    if (isOtherObject(entry) || search.distance(entry) <= miss.distance) return true;
    return isInNamespace(entry) && !isInNamespace(miss.entry);
  };

  const hasMatchAmongFirst = (reach: number): boolean =>
    take(search.matches(query, reach), MAX_COPIES).some(counts);

  const mayGetAllLabels = open.length > 0 && open.length === miss.failing.length;
  if (mayGetAllLabels) return true;
  if (search.matchesStoredPod(selection) || search.matchesEntry(query)) return true;
  if (some(search.matches(query, Distance.folder), counts)) return true;
  if (hasMatchAmongFirst(Distance.kustomization)) return true;

  // A template may give the right labels, but a typo is the likelier explanation.
  if (!isOnlyTypos(miss) && some(search.uncertainMatches(query), counts)) return true;
  if (hasMatchAmongFirst(Distance.far)) return true;

  // A kustomization may add the missing label to another object.
  if (some(search.labelledMatches(query, miss.failing[0]?.key), isOtherObject)) return true;
  return mayComeFromElsewhere(search, owner, selection, miss);
}

/** Whether every failing value is a typo, which explains the miss better than Pods that nobody can see. */
function isOnlyTypos({ failing, entry }: NearMiss): boolean {
  return failing.length > 0 && failing.every((each) => isTypo(each, entry.object));
}

/** Whether Pods may get the label at run time, as when a database labels its Pods with their current role. */
function isSetWhileRunning({ key, values }: SelectorRequirement, object: ObjectSummary): boolean {
  const isWritten = object.labels.has(key) && !(object.pods && templatePath(object.kind) === '');
  if (object.role !== 'pods' || isWritten || object.formerLabels?.has(key)) return false;

  // Pods that run would have the key by now, whatever their role.
  if (object.pods?.some((labels) => labels.has(key)) === false) return false;
  if (ISTIO_LABEL.test(key)) return true;
  if (object.kind === 'DeploymentConfig' && /^deployment(?:config)?$/.test(key)) return true;
  return /active|leader|primary|master/i.test(key) || values.some((value) => ROLES.test(value));
}

/** Istio adds these labels with its proxy. */
const ISTIO_LABEL = /^(?:service|security|topology|networking)\.istio\.io\/|^istio\.io\/rev$/;

const ROLES = /^(?:master|primary|leader|active|replica|slave|secondary|follower|standby)$/i;

/** Whether an operator, a chart or an unread document may hold what the selector is meant for. */
function mayComeFromElsewhere(
  search: Search,
  owner: IndexedObject,
  selection: ObjectSelection,
  miss: NearMiss,
): boolean {
  if (wasSelected(selection, miss.entry.object)) {
    return mayHaveMoved(search, selection, miss.entry.object);
  }

  const { requirements, matchNames } = selection;
  const { namespace } = miss.entry.object;
  const isElsewhere = namespace !== undefined && matchNames?.names.includes(namespace) === false;

  // The near miss is outside the watched namespaces, so the real target may be unseen.
  if (isElsewhere && !search.index.overlays.isMoved(miss.entry.path)) return true;

  const { index } = search;
  const beside = (role: string) => index.get(role, 'folder', search.folder);
  const isStrong = (miss.bestLikeness ?? miss.likeness) <= Likeness.spelling;

  // A stored object shows what was really made.
  if (isStrong && miss.entry.object.stored) return false;

  // The weaker the near miss, the more may overrule it: a strong one yields only to an unread
  // document of the same file, a weak one also to one in the folder, or to an operator there.
  const unread = isStrong ? index.get('unread', 'file', owner.path) : beside('unread');
  if (unread.size > 0 || (!isStrong && beside('operator').size > 0)) return true;
  if (isOnlyTypos(miss) || miss.entry.object.role === 'namespaces') return false;

  // The monitor has the labels of its Service's Pods, whatever else has their name.
  const isPair = miss.distance === Distance.file && miss.entry.object.name === owner.object.name;
  if (isPair && selection.target === 'services' && isOnPods(search, selection)) return false;

  // A chart may install the release that the selector asks for.
  const releases = miss.failing.filter(({ key }) => RELEASE_KEYS.includes(key));
  if (releases.flatMap(wantedValues).some((it) => index.get('installs', it).size > 0)) return true;

  const words = [owner.object.name ?? '', ...miss.failing.flatMap(({ values }) => values)];
  const names = words.slice(0, requirements.length + 1).flatMap(nameParts);
  const named = names.map((name) => index.get('operator', 'named', nameStem(name)));
  return some(
    search.scan([named, search.near('operator')]),
    (each) => named.some((set) => set.has(each)) && search.distance(each) < Distance.far,
  );
}

/** Whether a new template may match. What looks like a rename may then be a move into a chart. */
function mayHaveMoved(
  search: Search,
  { target, requirements }: ObjectSelection,
  { atStart }: ObjectSummary,
): boolean {
  if (atStart === undefined) return false;

  return some(
    search.scan([[search.index.get(target, 'uncertain')]]),
    ({ path, object }) =>
      !atStart.files.has(path) && requirements.every((each) => mayBeMet(each, object)),
  );
}

/** Each start and end of a name. Operators add words around their object's name: `shop-db-rw`, `prometheus-main`. */
function nameParts(name: string): string[] {
  const words = name.split('-');
  return words.flatMap((_, i) => [words.slice(0, i + 1).join('-'), words.slice(i).join('-')]);
}

function report(
  search: Search,
  owner: IndexedObject,
  selection: ObjectSelection,
  miss: NearMiss,
): Diagnostic {
  const { entry, failing } = miss;
  const [first] = failing;

  // Of several differences, only a typo is known to be the wrong one.
  const marked =
    failing.length === 1 ? first : failing.find((each) => findTypo(each, entry.object));
  const fixes = marked ? spellingFixes(marked, selection, miss) : [];
  const related = [relatedTo(entry)];
  const wrong = marked && wrongWord(marked, entry.object);
  if (entry === owner) {
    const message = `This term misses its own Pods, so they may all run in one place: the Pod template ${difference(miss)}.`;
    const anchor = first?.span ?? selection.anchor;
    return { ...diagnostic('selects-no-pod', message, wrong ?? anchor, fixes), anchor, related };
  }

  const { kind, code } = TARGETS[selection.target];
  const hint = monitorHint(search, owner.object, selection, entry);
  const isClearlyMeant = miss.likeness <= Likeness.spelling;
  const port = isClearlyMeant ? alsoMissingPortText(search, owner, selection, miss) : '';
  const effect = describeEffect(search, owner, selection, entry);
  const subject = selection.purpose === 'peer' ? 'peer' : owner.object.kind;
  const message = `This ${subject} selects no ${kind}: ${describeEntry(entry, owner.path)} ${difference(miss)}.${hint}${port}${effect ? ` ${effect}` : ''}`;
  const { anchor } = selection;
  return { ...diagnostic(code, message, wrong ?? anchor, fixes), anchor, related };
}

/** The part of a failing requirement to underline. Undefined if it is written elsewhere, as behind an alias. */
function wrongWord(requirement: SelectorRequirement, object: ObjectSummary): Span | undefined {
  const { key, keyLocation, valueLocations = [], span } = requirement;
  if (keyLocation === undefined) return undefined;

  const isValue = object.labels.has(key) && valueLocations.length === 1;
  return findTypo(requirement, object)?.span ?? (isValue ? valueLocations[0]?.span : span);
}

function monitorHint(
  search: Search,
  { kind }: ObjectSummary,
  selection: ObjectSelection,
  service: IndexedObject,
): string {
  if (selection.purpose !== 'monitor' || selection.target !== 'services') return '';

  if (isOnPods(search, selection)) {
    return ` Only Pods have these labels, and a ${kind} reads those of Services.`;
  }

  return isInSelectorOf(service.object, selection)
    ? ` A ${kind} reads the Service's metadata.labels, not its selector.`
    : '';
}

function isOnPods(search: Search, selection: ObjectSelection): boolean {
  return some(search.matches({ ...selection, target: 'pods' }, Distance.kustomization));
}

/** Differences that a message names. */
const MAX_DIFFERENCES = 3;

/** Words how the near miss differs from what the selector asks for. */
function difference({ entry: { object }, failing }: NearMiss): string {
  if (failing.length === 0) return `has these labels, but is in ${describeNamespace(object)}`;

  const parts = failing.slice(0, MAX_DIFFERENCES).map((each) => {
    const values = each.values.map((it) => forAnyRelease(it, object));
    const wanted = labelSelectorOf([{ ...each, values }]).toString();
    const value = object.labels.get(each.key);
    const label =
      value === undefined ? misspelledLabel(each, object) : ([each.key, value] as const);
    if (label) return `has ${label[0]}=${forAnyRelease(label[1], object)} instead of ${wanted}`;
    return each.operator === '=' ? `has no label ${wanted}` : `does not match ${wanted}`;
  });
  const more = failing.length - parts.length;
  return parts.join(', and ') + (more > 0 ? `, and differs in ${more} more` : '');
}

function spellingFixes(
  requirement: SelectorRequirement,
  { requirements }: ObjectSelection,
  { entry: { object }, likeness }: NearMiss,
): readonly CodeAction[] {
  if (likeness > Likeness.spelling || isLostLabel(requirement, object)) return [];

  const typo = findTypo(requirement, object);

  // The fix must not repeat a key that the selector already has.
  const isUsed = typo?.part === 'key' && requirements.some(({ key }) => key === typo.meant);
  return typo === undefined || isUsed ? [] : typo.fixes;
}
