/** The objects of one Kustomize build, indexed as if they were one file, like the output of Kustomize. */
import { contains, type Span } from '#common/sourceText/span';
import { diagnostic, type Diagnostic, type RelatedPlace } from '../diagnostics';
import { describeMismatch, mismatchMessage } from '../manifest/checks/checkTemplateLabels';
import type { ObjectSelection } from '../manifest/summaries/summary';
import type { FinalObject, PlacedStep } from './builtObject';
import { ObjectIndex, type IndexedObject } from '../across/objectIndex';
import { atSelector, placeOfEntry, relatedTo } from '../across/places';
import { Distance, isMet, mayBeMet, Search, some, unlessTooMany } from '../across/search';
import { runRulesOn } from '../across/runRules';
import { ruleOf } from '../rules';

export interface BuiltFinding {
  readonly owner: FinalObject;
  readonly selection: ObjectSelection;
  readonly found: Diagnostic;
  /** The objects at its related places. */
  readonly others: readonly FinalObject[];
}

/** A step that causes a finding by writing the label `key`. */
export interface Break extends PlacedStep, BuiltFinding {
  readonly key: string;
}

export class BuildIndex {
  private readonly search: Search;
  /** By the position that a finding's related place has. */
  private readonly byPosition = new Map<object, FinalObject>();

  /** Messages name the files of the objects as seen from `path`. */
  constructor(
    readonly objects: readonly FinalObject[],
    path: string,
  ) {
    this.search = new Search(new ObjectIndex(), path);
    const summaries = objects.map((each) => {
      const { object } = each;

      // Two overlays of one base build copies of an object, which need positions that tell them apart.
      const isCopy = this.byPosition.has(object.position);
      const summary = isCopy ? { ...object, position: { ...object.position } } : object;
      this.byPosition.set(summary.position, each);
      return summary;
    });
    this.search.index.set(path, { objects: summaries, editedKeys: [] });
  }

  /** Whether a limit has kept the searches so far from seeing every object. */
  get isCutShort(): boolean {
    return this.search.isExhausted || this.search.index.isLeftOut(this.search.path);
  }

  hasMatch(selection: ObjectSelection): boolean {
    return unlessTooMany(() => some(this.search.matches(selection, Distance.file))) === true;
  }

  /** Runs the rules on the selectors of all objects, or of those of one file. */
  findings(file?: string): BuiltFinding[] {
    return this.search.index.entriesOf(this.search.path).flatMap((entry, i) => {
      const owner = this.objects[i];
      if (owner === undefined || (file ?? owner.source.path) !== owner.source.path) return [];

      return entry.object.selections.flatMap((selection) =>
        checkSelector(this.search, entry, selection)
          .map((found) => ({ owner, selection, found, others: this.namedBy(found) }))
          .filter(
            ({ found, others }) =>
              !needsBuild(found) || ![owner, ...others].some((it) => it.isUnsure),
          ),
      );
    });
  }

  private namedBy({ related = [] }: Diagnostic): FinalObject[] {
    return related.flatMap(({ start }) => this.byPosition.get(start) ?? []);
  }

  breaks(): Break[] {
    return this.findings().flatMap((it) => blame(it) ?? []);
  }
}

export const needsBuild = ({ code }: Diagnostic): boolean => ruleOf(code).needsBuild === true;

/** Finds the Kustomize step to blame: the last to change a label by which the selector misses or gains an object. */
function blame(finding: BuiltFinding): Break | undefined {
  const { owner, selection, found, others } = finding;
  const written = owner.source.object.selections.find(({ anchor }) => anchor === selection.anchor);

  // A policy has a warning of its own about a label for the Pods of another namespace.
  const own = selection.namesNamespace ? undefined : owner.selectors.get(selection.anchor);
  const made = selection.anchor === owner.object.selectorGap ? selection.requirements : [];
  const steps = others
    .filter(({ object }) => object.role === selection.target)
    .flatMap(({ object, source, labels }) => {
      const unmet = needsBuild(found)
        ? (written?.requirements.filter((each) => !isMet(each, source.object)) ?? made)
        : selection.requirements.filter((each) => !mayBeMet(each, object));
      return unmet.flatMap(({ key }) =>
        [labels, own].flatMap((it) => it?.get(key)?.changedBy ?? []).map((it) => ({ ...it, key })),
      );
    });
  const [last] = steps.sort((a, b) => b.order - a.order);
  return last && { ...last, ...finding };
}

/** A label that a kustomization or patch writes, and the selectors that select an object with it. */
export interface LabelUses {
  readonly span: Span;
  readonly places: readonly RelatedPlace[];
}

export function usesOfLabel(
  objects: readonly FinalObject[],
  path: string,
  offset: number,
): LabelUses[] {
  return objects.flatMap(({ object, labels }) =>
    [...(labels ?? [])].flatMap(([key, { writtenBy, text }]) => {
      const span =
        writtenBy?.file === path && typeof text === 'string' ? writtenBy.step.span : undefined;
      if (span === undefined || !contains(span, offset)) return [];

      const places = objects.flatMap((owner) =>
        owner.object.selections
          .filter(
            (it) =>
              it.target === object.role && (it.purpose !== 'workload' || owner.object === object),
          )
          .filter(
            ({ requirements: all }) =>
              all.some((it) => it.key === key) && all.every((it) => isMet(it, object)),
          )
          .map((it) => placeOfEntry(atSelector(owner.source, it))),
      );
      return { span, places };
    }),
  );
}

/** Runs the rules on a built selector, and checks that a workload's selector matches its template. */
export function checkSelector(
  search: Search,
  owner: IndexedObject,
  selection: ObjectSelection,
): Diagnostic[] {
  const { purpose, requirements, anchor } = selection;
  const { object } = owner;
  const isJudged = purpose === 'workload' && !object.isFragment;
  const unmet = isJudged ? requirements.find((it) => !mayBeMet(it, object)) : undefined;
  if (unmet === undefined) return runRulesOn(search, owner, selection) ?? [];

  const found = diagnostic('template-labels', mismatchMessage(object.labels), anchor);
  const advice = describeMismatch(unmet, object.labels, object.kind === 'ReplicationController');
  return [{ ...found, advice, related: [relatedTo(owner)] }];
}
