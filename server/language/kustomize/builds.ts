/** Works out the labels and selectors in each build, without running Kustomize, and checks them. */
import { dirname, relative } from 'node:path';
import { groupBy } from '../../common/groupBy';
import type { Span } from '../../kube/selectors';
import { cached } from '../cached';
import {
  diagnostic,
  isError,
  sortByPosition,
  type Diagnostic,
  type RelatedPlace,
} from '../diagnostics';
import { mayChangeLabels, UNKNOWN_EDIT } from './patchEdits';
import { TARGETS, UNREAD_FILE } from '../manifest/summary';
import { BuildIndex, findMiss, usesOfLabel, type Break, type LabelUses } from './buildIndex';
import { ownSteps } from './buildSteps';
import {
  afterSteps,
  finalObject,
  unbuilt,
  type BuiltObject,
  type FinalObject,
} from './builtObject';
import { editReader } from './kustomizeContext';
import type { IndexedObject, ObjectIndex } from '../across/objectIndex';
import { MAX_OVERLAYS, touchesKey } from './overlays';
import { atSelector, describeEntry, relatedTo } from '../across/places';
import { Search } from '../across/search';

/** A larger build is not checked. Counts only the objects of the index. */
export const MAX_BUILT_OBJECTS = 2_000;

const MAX_RELATED = 20;

/** Such a resource without objects in the index has none that matter. A URL has a colon. */
const LOCAL_FILE = /^(?:\w:)?[^:]*\.(?:ya?ml|json)$/i;

/** Stands for remote resources, charts, and whatever else we cannot see. */
const UNREAD = UNREAD_FILE.objects.map((object) => unbuilt({ path: '', folder: '', object }));

/** What a build does to a selector. */
const Outcome = { unknown: 0, matched: 1, deleted: 2 } as const;

interface CheckedBuild {
  /** By the file that wrote the label. */
  readonly marks: ReadonlyMap<string, readonly Diagnostic[]>;
  /** By the anchor of a selector, and by the position of a deleted object. */
  readonly outcomes: ReadonlyMap<object | undefined, number>;
}

/** Checks each build once for each version of the index. */
export class Builds {
  private readonly bases = new Map<string, readonly BuiltObject[]>();
  private readonly checked = new Map<string, CheckedBuild>();
  private read = editReader();
  private version = -1;
  private order = 0;

  /** `openTexts` replace the saved patches, by path. */
  constructor(
    private readonly index: ObjectIndex,
    private readonly openTexts?: ReadonlyMap<string, string>,
  ) {}

  /** Whether the file is a kustomization, or a patch of one. */
  mayWriteLabels(path: string): boolean {
    const { overlays } = this.index;
    return overlays.at(path) !== undefined || overlays.editFiles.has(path);
  }

  /** Adds the selectors that the file's labels break, and leaves out the warnings that no build has. */
  apply(diagnostics: readonly Diagnostic[], path: string): Diagnostic[] {
    const kept = diagnostics.filter((found) => !this.disproves(found, path));
    const marks = this.mayWriteLabels(path) ? this.marksIn(path) : [];
    // A patch with both a selector and Pod labels has that error already.
    const isNew = (mark: Diagnostic): boolean =>
      !isError(mark) || kept.every(({ code }) => code !== mark.code);
    return marks.length > 0 ? sortByPosition([...kept, ...marks.filter(isNew)]) : kept;
  }

  /** One diagnostic of each code for each label in a kustomization or patch that breaks selectors. */
  private marksIn(path: string): Diagnostic[] {
    const all = this.buildsOf(path).flatMap(({ marks }) => marks.get(path) ?? []);
    const groups = groupBy(all, ({ code, span }) => `${code} ${span.start}`);
    return [...groups.values()].flatMap((same) => {
      const related = distinct(same.flatMap((it) => it.related ?? [])).slice(0, MAX_RELATED);
      return same.slice(0, 1).map((first) => ({ ...first, related }));
    });
  }

  /** Whether every build deletes an object that the warning is about, or gives its selector a match. */
  private disproves(found: Diagnostic, path: string): boolean {
    const { start } = found.anchor ?? found.span;
    const anchorsAt = ({ object: { selections, offset } }: IndexedObject): Span[] =>
      selections.flatMap(({ anchor }) => (offset + anchor.start === start ? anchor : []));
    const [anchor] = isError(found) ? [] : this.index.entriesOf(path).flatMap(anchorsAt);
    const outcomes = (anchor ? this.buildsOf(path) : []).map(
      ({ outcomes }) => outcomes.get(anchor) ?? outcomes.get(found.related?.[0]?.start),
    );
    const isMiss = Object.values(TARGETS).some(({ code }) => code === found.code);
    const needed = isMiss ? Outcome.matched : Outcome.deleted;
    return outcomes.length > 0 && outcomes.every((it = Outcome.unknown) => it >= needed);
  }

  /** The label at an offset of a kustomization or patch, and the selectors that use it in any build. */
  usesOfLabel(path: string, offset: number): LabelUses | undefined {
    this.refresh();
    const tops = this.index.overlays.topsOf(path);
    const uses = tops.flatMap((top) =>
      usesOfLabel(finalObjects(this.objectsOf(top)), path, offset),
    );
    const places = distinct(uses.flatMap((it) => it.places));
    return uses[0] && { span: uses[0].span, places };
  }

  private refresh(): void {
    if (this.version === this.index.version) return;
    this.version = this.index.version;
    this.read = editReader(this.openTexts);
    this.bases.clear();
    this.checked.clear();
  }

  private buildsOf(path: string): CheckedBuild[] {
    this.refresh();
    const tops = this.index.overlays.topsOf(path);
    return tops.map((top) => cached(this.checked, top, () => this.check(top)));
  }

  /** A component changes the objects that it is `given`. */
  private objectsOf(
    at: string,
    given: readonly BuiltObject[] = [],
    budget = { left: MAX_OVERLAYS },
  ): readonly BuiltObject[] {
    const { overlays } = this.index;
    const overlay = budget.left-- > 0 ? overlays.at(at) : undefined;
    const { resources = [], components = [], hasUnknownSelectors = true } = overlay ?? {};
    const inResource = (path: string): readonly BuiltObject[] => {
      const base = overlays.byFolder.get(path);
      if (base !== undefined)
        return cached(this.bases, base, () => this.objectsOf(base, [], budget));
      const entries = this.index.entriesOf(path);
      return entries.length > 0 || LOCAL_FILE.test(path) ? entries.map(unbuilt) : UNREAD;
    };
    const own = resources.filter((it) => !components.includes(it)).flatMap(inResource);
    let objects: readonly BuiltObject[] = [...given, ...own];
    if (objects.length > MAX_BUILT_OBJECTS) return UNREAD;
    for (const folder of components)
      objects = this.objectsOf(overlays.byFolder.get(folder) ?? folder, objects, budget);
    const steps = (overlay ? ownSteps(overlay) : [UNKNOWN_EDIT]).flatMap((it) => {
      const [file, parts] = 'file' in it ? [it.file, this.read(it, at)] : [at, [it]];
      return parts.map((step) => ({ step, file, order: this.order++ }));
    });
    const built = objects.map((it) => (it.isDeleted ? it : afterSteps(it, steps)));
    return hasUnknownSelectors ? [...built, ...UNREAD] : built;
  }

  private check(top: string): CheckedBuild {
    const all = this.objectsOf(top);
    const outcomes = new Map<object, number>();
    const marks = new Map<string, Diagnostic[]>();
    if (keepsAllMatches(all)) return { outcomes, marks };
    const objects = finalObjects(all);
    const build = new BuildIndex(objects, top);
    const selections = objects.flatMap(({ object }) => object.selections);
    // A build may have several copies of an object.
    for (const [{ object }, copies] of groupBy(all, (it) => it.source)) {
      const places = [object.position, ...object.selections.map(({ anchor }) => anchor)];
      if (copies.every((it) => it.isDeleted))
        for (const at of places) outcomes.set(at, Outcome.deleted);
    }
    for (const [anchor, copies] of groupBy(selections, (it) => it.anchor))
      if (copies.every((it) => build.hasMatch(it))) outcomes.set(anchor, Outcome.matched);
    for (const [file, breaks] of groupBy(build.breaks(), (it) => it.file)) {
      // A message names other files by their paths from the marked one.
      const seen = dirname(file) === dirname(top) ? breaks : new BuildIndex(objects, file).breaks();
      const own = seen.filter((it) => it.file === file && this.isNew(it));
      marks.set(
        file,
        own.flatMap((it) => markOf(it, top)),
      );
    }
    return { marks, outcomes };
  }

  /** False if Flux or Argo CD may repair the selector, or if it is marked in its own file. */
  private isNew({ owner: { source }, selection, key }: Break): boolean {
    if (touchesKey(this.index.overlays.anywhere, key)) return false;
    const written = source.object.selections.find(({ anchor }) => anchor === selection.anchor);
    if (written === undefined) return true;
    // The build may repair the other keys of a workload.
    const requirements = written.requirements.filter(
      (it) => written.purpose !== 'workload' || it.key === key,
    );
    return !findMiss(new Search(this.index, source.path), source, { ...written, requirements });
  }
}

/** The common case, which needs no index: the steps write only new keys, and to both sides alike. */
function keepsAllMatches(all: readonly BuiltObject[]): boolean {
  const objects = all.map(({ source }) => source.object);
  const used = new Set(
    objects.flatMap((it) => it.selections).flatMap((it) => it.requirements.map(({ key }) => key)),
  );
  const reached = groupBy(
    all.flatMap(({ steps }) => steps),
    ({ step }) => step,
  );
  const added = new Set(
    [...reached.keys()].flatMap((it) => ('key' in it && it.isInSelectors ? it.key : [])),
  );
  const isFree = (key = ''): boolean => !used.has(key) && !added.has(key);
  const labelsPods = objects.every(({ role, kind }) => role !== 'pods' || LABELLED_PODS.test(kind));
  const isHarmless = [...reached].every(([step, { length }]) => {
    if ('path' in step)
      return !mayChangeLabels(step) || (step.path.at(-2) === 'labels' && isFree(step.path.at(-1)));
    return step.isInSelectors
      ? labelsPods && length === all.length && !used.has(step.key)
      : isFree(step.key);
  });
  return isHarmless && !all.some(({ isDeleted }) => isDeleted);
}

const LABELLED_PODS = /^(?:Pod|Deployment|(?:Replica|Daemon|Stateful)Set|(?:Cron)?Job)$/;

function finalObjects(all: readonly BuiltObject[]): FinalObject[] {
  return all.filter(({ isDeleted }) => !isDeleted).map(finalObject);
}

function distinct(places: readonly RelatedPlace[]): RelatedPlace[] {
  return [...new Map(places.map((it) => [JSON.stringify(it), it])).values()];
}

function markOf({ file, step, owner, selection, found }: Break, top: string): Diagnostic[] {
  const folder = relative(dirname(file), dirname(top));
  const build = folder === '' ? 'this build' : `the build of ${folder}`;
  const entry = atSelector(owner.source, selection);
  const advice = `With this label, the selector of ${describeEntry(entry, file)} does not match in ${build}.`;
  const related = [relatedTo(entry, 'Selector')];
  return step.span
    ? [{ ...diagnostic(found.code, found.message, step.span), advice, related }]
    : [];
}
