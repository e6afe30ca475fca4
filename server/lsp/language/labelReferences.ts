/** "Find All References" and the hover on a label: the selectors that use it to select its object. */
import type { Location, Position } from 'vscode-languageserver/node';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { LineIndex } from '#common/sourceText/lines';
import { contains, type Span } from '#common/sourceText/span';
import type { LabelUses } from '#selectors/language/kustomize/buildIndex';
import type { Builds } from '#selectors/language/kustomize/builds';
import { findSelected, type IndexedPath } from '#selectors/language/across/checkAcross';
import { titleOf } from '#selectors/language/across/places';
import { isMet } from '#selectors/language/across/search';
import type { RelatedPlace } from '#selectors/language/diagnostics';
import { isKustomization } from '#selectors/language/manifest/kubeObject';
import type { ObjectSummary } from '#selectors/language/manifest/summary';
import type { SelectorInfo } from '#selectors/language/model';
import { placesText } from '#selectors/language/stored/selectorHover';
import type { HoverText } from '#protocol/model';
import type { AnalysisCache } from './analysisCache';
import type { AnalyzedFile } from './closedProblems';
import { locationOf } from './goToSelected';
import { hoverAt } from './queryFeatures';

export interface ReferenceParts {
  readonly analyses: AnalysisCache;
  readonly builds: Builds;
  readonly saved: ReadonlyMap<string, AnalyzedFile>;
  readonly documents: { all(): TextDocument[] };
  readonly readWorkspace: () => Promise<void>;
  readonly isWorkspaceRead: () => Promise<boolean>;
}

interface Label extends IndexedPath {
  readonly object: ObjectSummary;
  readonly key: string;
  /** From the start of the object's YAML document. */
  readonly span: Span;
}

export async function labelReferences(
  parts: ReferenceParts,
  document: TextDocument,
  position: Position,
): Promise<Location[]> {
  const label = await labelAt(parts, document, position);
  await parts.readWorkspace();
  const written = writtenLabelAt(parts, document, position);
  const places = written?.places ?? (label ? await referencesTo(parts, label) : []);
  return places.map((place) => locationOf(place, document.uri));
}

export async function hoverLabel(
  parts: ReferenceParts,
  document: TextDocument,
  position: Position,
): Promise<HoverText | null> {
  const label = await labelAt(parts, document, position);
  if (!(await parts.isWorkspaceRead())) return null;
  const written = writtenLabelAt(parts, document, position);
  if (written !== undefined) {
    const none = 'Found no selector in the builds that uses this label.';
    return hoverAt(document, written.span, usersText(written.places, written.path) ?? none);
  }
  if (label === undefined) return null;
  const found = await referencesTo(parts, label);
  // Templates hide their selectors, and we may not know what a patch changes.
  const isPartial = document.getText().includes('{{') || label.index.overlays.isPatch(label.path);
  if (found.length === 0 && isPartial) return null;
  const none = 'Found no selector that selects this object with this label.';
  const { offset } = label.object;
  const span = { start: offset + label.span.start, end: offset + label.span.end };
  return hoverAt(document, span, usersText(found, label.path) ?? none);
}

function usersText(places: readonly RelatedPlace[], from: string): string | undefined {
  return places[0] && `Selected with this label by ${placesText(places, from)}.`;
}

/** A label that a kustomization or a patch writes to other objects. The document must be analyzed. */
function writtenLabelAt(
  { analyses, builds }: ReferenceParts,
  document: TextDocument,
  position: Position,
): (LabelUses & { path: string }) | undefined {
  const path = analyses.placeOf(document.uri)?.path ?? '';
  const uses = builds.mayWriteLabels(path) && builds.usesOfLabel(path, document.offsetAt(position));
  return uses ? { ...uses, path } : undefined;
}

async function labelAt(
  { analyses }: ReferenceParts,
  document: TextDocument,
  position: Position,
): Promise<Label | undefined> {
  await analyses.get(document);
  const place = analyses.placeOf(document.uri);
  if (place === undefined) return undefined;
  const at = document.offsetAt(position);
  for (const { object } of place.index.entriesOf(place.path)) {
    const label = object.labelSpans?.find(({ span }) => contains(span, at - object.offset));
    if (label !== undefined) return { ...place, object, ...label };
  }
  return undefined;
}

/** Open documents replace their saved files. */
async function referencesTo(parts: ReferenceParts, label: Label): Promise<RelatedPlace[]> {
  const files = new Map(parts.saved);
  for (const document of parts.documents.all()) {
    const result = await parts.analyses.get(document);
    const place = parts.analyses.placeOf(document.uri);
    if (result.answered && place?.index === label.index)
      files.set(place.path, { text: document.getText(), analysis: result.value });
  }
  const found = [...files].flatMap(([path, file]) => referencesIn(path, file, label));
  return found.sort((a, b) => a.path.localeCompare(b.path));
}

/** Each place is a requirement. Its message names the object that has the selector. */
function referencesIn(path: string, file: AnalyzedFile, label: Label): RelatedPlace[] {
  const { index, object } = label;
  let lines: LineIndex | undefined;
  return file.analysis.selectors.flatMap((selector) => {
    // A kustomization may add the other labels.
    const written = selector.requirements.filter(({ key }) => object.labels.has(key));
    const used = written.find(({ key }) => key === label.key);
    if (used === undefined || !written.every((each) => isMet(each, object))) return [];
    // A patch selects a copy of the object, and a workload not by the labels of its Pods.
    if (isKustomization(path) && object.ownLabels) return [];
    const selected = findSelected({ index, path }, selector);
    if (!selected.some((each) => each.object.span === object.span)) return [];
    lines ??= new LineIndex(file.text);
    const [start, end] = [lines.positionAt(used.span.start), lines.positionAt(used.span.end)];
    return { path, start, end, message: ownerTitle(file, selector) };
  });
}

/** The summary lacks most kinds, and the items of a List share one document. */
function ownerTitle({ text, analysis }: AnalyzedFile, { anchor }: SelectorInfo): string {
  const [owner, ...others] = (analysis.summary?.objects ?? []).filter(
    ({ offset }) => offset <= anchor.start && !text.slice(offset, anchor.start).includes('\n---'),
  );
  return owner?.kind && others.length === 0 ? titleOf(owner) : 'a selector';
}
