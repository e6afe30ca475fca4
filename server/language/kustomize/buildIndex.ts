/** The objects of one Kustomize build, indexed as if they were one file, like the output of Kustomize. */
import { contains, type Span } from '../../common/sourceText/span';
import { diagnostic, type Diagnostic, type RelatedPlace } from '../diagnostics';
import { mismatchMessage } from '../manifest/checkTemplateLabels';
import type { ObjectSelection } from '../manifest/summary';
import type { FinalObject, PlacedStep } from './builtObject';
import { checkSelection } from '../across/rules/selectsNoPod';
import { ObjectIndex, type IndexedObject } from '../across/objectIndex';
import { atSelector, placeOfEntry, relatedTo } from '../across/places';
import { Distance, isMet, mayBeMet, Search, some, unlessTooMany } from '../across/search';

/** A step that writes the label `key`, with which a selector misses. */
export interface Break extends PlacedStep {
  readonly key: string;
  readonly owner: FinalObject;
  readonly selection: ObjectSelection;
  /** What the usual rule reports for the selector. */
  readonly found: Diagnostic;
}

export class BuildIndex {
  private readonly search: Search;

  /** Messages name the files of the objects as seen from `path`. */
  constructor(
    private readonly objects: readonly FinalObject[],
    path: string,
  ) {
    this.search = new Search(new ObjectIndex(), path);
    this.search.index.set(path, { objects: objects.map(({ object }) => object), editedKeys: [] });
  }

  hasMatch(selection: ObjectSelection): boolean {
    return unlessTooMany(() => some(this.search.matches(selection, Distance.file))) === true;
  }

  breaks(): Break[] {
    return this.search.index.entriesOf(this.search.path).flatMap((entry, i) =>
      entry.object.selections.flatMap((selection) => {
        const [owner, found] = [this.objects[i], findMiss(this.search, entry, selection)];
        return (owner && found && this.blame(owner, selection, found)) ?? [];
      }),
    );
  }

  /** The last step that changed a label in which the selector and its near miss differ. */
  private blame(
    owner: FinalObject,
    selection: ObjectSelection,
    found: Diagnostic,
  ): Break | undefined {
    const missed = [owner, ...this.objects].find(
      ({ object }) => object.position === found.related?.[0]?.start,
    );
    // A policy has a warning of its own about a label for the Pods of another namespace.
    const own = selection.namesNamespace ? undefined : owner.selectors.get(selection.anchor);
    const [last] = selection.requirements
      .filter((each) => missed && !mayBeMet(each, missed.object))
      .flatMap(({ key }) =>
        [missed?.labels, own]
          .flatMap((it) => it?.get(key)?.changedBy ?? [])
          .map((it) => ({ ...it, key })),
      )
      .sort((a, b) => b.order - a.order);
    return last && { ...last, owner, selection, found };
  }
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

/** The rule for this selector. A workload's own selector must match its template. */
export function findMiss(
  search: Search,
  owner: IndexedObject,
  selection: ObjectSelection,
): Diagnostic | undefined {
  const { purpose, requirements, anchor } = selection;
  const { object } = owner;
  if (purpose === 'namespaceName') return undefined;
  if (purpose !== 'workload')
    return unlessTooMany(() => checkSelection(search, owner, selection)[0]);
  if (object.isFragment || requirements.every((each) => mayBeMet(each, object))) return undefined;
  const found = diagnostic('template-labels', mismatchMessage(object.labels), anchor);
  return { ...found, related: [relatedTo(owner)] };
}
