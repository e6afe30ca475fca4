/** Runs the rules of `language/across` on the cluster as it will be, and adds what only a cluster shows. Start here. */
import { groupBy } from '../../common/groupBy';
import { withChecksAcross } from '../../language/across/checkAcross';
import type { IndexedObject } from '../../language/across/objectIndex';
import { Distance, Search, some, unlessTooMany } from '../../language/across/search';
import { sortByPosition, type Diagnostic } from '../../language/diagnostics';
import { EMPTY_ANALYSIS } from '../../language/documentAnalysis';
import { shiftDiagnostic } from '../../language/manifest/manifestFile';
import type { ObjectSelection, ObjectSummary } from '../../language/manifest/summary';
import { ruleOf } from '../../language/rules';
import { canonicalRequirement } from '../../language/selectors/contradictions';
import type { AppliedFiles } from './appliedFiles';
import { AppliedIndex, namespacesOf } from './appliedIndex';
import { findBroken, reportBroken } from './checkChange';
import { checkImmutable } from './checkImmutable';
import type { ClusterReader } from './clusterReader';
import { MONITOR_READERS, RARE_WORKLOADS } from './storedKinds';
import { isMiss, startOf, type ClusterFindings } from './withCluster';
import { ALL, type StoredObjects } from './storedObjects';

/** What to report on: some files, or the stored objects of a namespace or of `ALL`. */
export type Subject = { readonly paths: readonly string[] } | { readonly namespace: string };

/** Reads the subject's namespaces, then those that its selectors name, then Pods where one matches nothing. */
export async function readCluster(
  reader: ClusterReader,
  files: AppliedFiles,
  subject: Subject,
): Promise<ClusterView> {
  const view = (): ClusterView => new ClusterView(reader.stored, files);
  const written =
    'paths' in subject ? subject.paths.flatMap((at) => files.objects.get(at) ?? []) : [];
  const own =
    'paths' in subject ? written.flatMap((it) => it.namespace ?? []) : [subject.namespace];
  const rare = new Set(written.flatMap(({ kind }) => RARE_WORKLOADS.get(kind) ?? []));
  await reader.namespaceNames();
  await reader.readNamespaces(own, [...rare]);
  const entries = view().entriesOf(subject);
  if (entries.some(({ object }) => object.requiredNodes)) await reader.readNodes();
  const selections = entries.flatMap(({ object }) => object.selections);
  await reader.readNamespaces(selections.flatMap(namespacesOf).filter((each) => each !== ALL));
  await reader.readPods(view().suspectNamespaces(subject));
  return view();
}

/** Reads nothing. Make a new one after an edit. */
export class ClusterView {
  readonly applied: AppliedIndex;

  constructor(
    readonly stored: StoredObjects,
    readonly files: AppliedFiles,
  ) {
    this.applied = new AppliedIndex(stored.objects, files);
  }

  /** Leaves out stored objects that an operator owns: nobody edits those. */
  entriesOf(subject: Subject): IndexedObject[] {
    const { index, stored } = this.applied;
    if ('paths' in subject) return subject.paths.flatMap((path) => index.entriesOf(path));
    return stored.filter(
      ({ object }) =>
        !object.stored?.controller && [ALL, object.namespace].includes(subject.namespace),
    );
  }

  /** The findings about a stored object, or about the objects of a file. */
  check(path: string): Diagnostic[] {
    const entries = this.applied.index.entriesOf(path);
    const doubtful = new Set(
      selectionsOf(entries).flatMap(({ selection, start }) =>
        this.isKnown(selection) && !this.isMetByOtherFile(path, selection) ? [] : start,
      ),
    );
    const lacksReader = this.stored.unread.some((it) => MONITOR_READERS.includes(it.resource));
    const found = [
      ...this.checkAcross(entries)
        .filter((each) => !ruleOf(each.code).misses || !doubtful.has(startOf(each)))
        .filter(({ code }) => code !== 'no-prometheus' || !lacksReader),
      ...entries.flatMap((entry) => this.checkChange(entry)),
      ...entries.flatMap(({ object }) => object.stored?.findings ?? []),
    ];
    return sortByPosition(found.map((each) => ({ ...each, cluster: this.stored.cluster })));
  }

  /** For `checkFile`. */
  findingsOf(path: string): ClusterFindings {
    const isCertain = ({ unknownKeys }: ObjectSummary): boolean => unknownKeys !== undefined;
    const matched = selectionsOf(this.applied.index.entriesOf(path)).flatMap(
      ({ selection, start }) => (this.applied.hasMatch(selection, isCertain) ? start : []),
    );
    const isCompared = this.files.objects.has(path) && !this.files.notCompared.has(path);
    return { diagnostics: this.check(path), matched, isCompared };
  }

  /** The selectors that match nothing that was read, while more was not read. */
  undecided(subject: Subject): number {
    return this.unmatched(this.entriesOf(subject)).filter((each) => !this.isKnown(each)).length;
  }

  /** Where only Pods can tell whether a selector misses. Those with a near miss come first. */
  suspectNamespaces(subject: Subject): Set<string> {
    const likely: ObjectSelection[] = [];
    const others: ObjectSelection[] = [];
    const parts = groupBy(this.entriesOf(subject), ({ path, folder }) => path + folder);
    for (const entries of parts.values()) {
      for (const { object } of entries)
        likely.push(...findBroken(this.applied, object).map(({ selection }) => selection));
      const unmatched = this.unmatched(entries);
      const isLikely = unmatched.length > 0 && this.checkAcross(entries).some(isMiss);
      (isLikely ? likely : others).push(...unmatched);
    }
    const ofPods = [...likely, ...others].filter(({ target }) => target === 'pods');
    return new Set(ofPods.flatMap(namespacesOf).filter((each) => each !== ALL));
  }

  private unmatched(entries: readonly IndexedObject[]): ObjectSelection[] {
    return entries
      .flatMap(({ object }) => object.selections)
      .filter(({ purpose }) => purpose !== 'workload' && purpose !== 'antiAffinity')
      .filter((each) => !this.applied.hasMatch(each));
  }

  private isKnown(selection: ObjectSelection): boolean {
    const { target, purpose } = selection;
    // A term is compared only with the Pods of its own workload.
    if (purpose === 'antiAffinity') return true;
    if (this.applied.hasMatch(selection)) return true;
    return namespacesOf(selection).every((each) => this.stored.isComplete(target, each));
  }

  /** Whether a file that is not compared with the cluster may have what the selector asks for. */
  private isMetByOtherFile(path: string, selection: ObjectSelection): boolean {
    const { workspace, notCompared, only } = this.files;
    const search = new Search(workspace, path);
    const isOther = (entry: IndexedObject): boolean =>
      notCompared.has(entry.path) || only?.has(entry.path) === false;
    const isMet = (): boolean =>
      some(search.matches(selection, Distance.far), isOther) ||
      some(search.uncertainMatches(selection), isOther);
    return (notCompared.size > 0 || only !== undefined) && unlessTooMany(isMet) !== false;
  }

  /** The entries are of one file. The rules look at one folder at a time, which is a namespace here. */
  private checkAcross(entries: readonly IndexedObject[]): Diagnostic[] {
    const { index } = this.applied;
    const path = entries[0]?.path ?? '';
    const summary = index.summaryOf(path);
    if (summary === undefined) return [];
    return [...new Set(entries.map(({ folder }) => folder))]
      .flatMap((folder) =>
        withChecksAcross({ ...EMPTY_ANALYSIS, summary }, { index, path, folder }),
      )
      .flatMap(({ diagnostics }) => diagnostics)
      .map((each) => this.unlessRenamed(each, entries));
  }

  /** A new budget with the selector of a stored one may replace it, if the old one is then removed. */
  private unlessRenamed(found: Diagnostic, entries: readonly IndexedObject[]): Diagnostic {
    if (found.code !== 'overlapping-budgets') return found;
    const own = entries.findLast(({ object }) => object.offset <= found.span.start)?.object;
    const [other] = this.applied.index.entriesOf(found.related?.[0]?.path ?? '');
    const isNew = own !== undefined && !own.stored && !this.applied.twins.has(own);
    if (!isNew || !other?.object.stored || selectorOf(own) !== selectorOf(other.object))
      return found;
    const advice = 'If this is the stored budget under a new name, remove that one afterwards.';
    return { ...found, severity: 'information', advice };
  }

  private checkChange(entry: IndexedObject): Diagnostic[] {
    const twin = this.applied.twins.get(entry.object);
    if (twin === undefined) return [];
    const broken = findBroken(this.applied, entry.object).filter(
      ({ selection }) => this.isKnown(selection) && !this.isMetByOtherFile(entry.path, selection),
    );
    const refused = checkImmutable(entry, twin).map((each) =>
      this.stored.isTarget ? each : { ...each, severity: 'warning' as const },
    );
    return [...refused, ...broken.map((each) => reportBroken(entry, each))].map((each) =>
      shiftDiagnostic(each, entry.object.offset),
    );
  }
}

/** Each with the offset of its anchor in the file. */
function selectionsOf(
  entries: readonly IndexedObject[],
): { selection: ObjectSelection; start: number }[] {
  return entries.flatMap(({ object: { selections, offset } }) =>
    selections.map((selection) => ({ selection, start: offset + selection.anchor.start })),
  );
}

function selectorOf({ selections }: ObjectSummary): string {
  return (selections[0]?.requirements ?? []).map(canonicalRequirement).sort().join();
}
