/**
 * "Find All References" and the hover on a label: the selectors that use it to select its object.
 * From a selector's entry, the references also include the labels that it matches.
 */
import type { Location, Position } from 'vscode-languageserver/node';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { LineIndex } from '#common/sourceText/lines';
import { contains, type Span } from '#common/sourceText/span';
import type { LabelUses } from '#selectors/language/kustomize/buildIndex';
import type { Builds } from '#selectors/language/kustomize/builds';
import {
  findSelected,
  findSelectedFrom,
  type IndexedPath,
} from '#selectors/language/across/checkAcross';
import { placeOfEntry, titleOf } from '#selectors/language/across/places';
import { isMet } from '#selectors/language/across/search';
import type { RelatedPlace } from '#selectors/language/diagnostics';
import { isKustomization } from '#selectors/language/manifest/fields/kubeObject';
import type { ObjectSummary } from '#selectors/language/manifest/summaries/summary';
import type { SelectorInfo } from '#selectors/language/model';
import { placesText } from '#selectors/language/stored/selectorHover';
import type { HoverText } from '#protocol/model';
import type { Editor } from '../../editor/editor';
import type { AnalysisCache } from '../documents/analysisCache';
import { referencesInChart, usersOfRenderedLabel } from '../charts/chartReferences';
import type { AnalyzedFile } from '../workspace/closedProblems';
import { locationOf } from './goToSelected';
import { hoverAt } from '../queryFiles/queryFeatures';
import { foldersToNameFrom } from '../workspace/workspaceObjects';

export interface ReferenceParts {
  readonly analyses: AnalysisCache;
  readonly builds: Builds;
  readonly editor?: Pick<Editor, 'folders'>;
  readonly saved: ReadonlyMap<string, AnalyzedFile>;
  readonly documents: { all(): TextDocument[] };
  readonly readWorkspace: () => Promise<void>;
  readonly isWorkspaceRead: () => Promise<boolean>;
}

interface Label extends IndexedPath {
  readonly object: ObjectSummary;
  readonly key: string;
}

/** By path. */
type Files = ReadonlyMap<string, AnalyzedFile>;

export async function labelReferences(
  parts: ReferenceParts,
  document: TextDocument,
  position: Position,
): Promise<Location[]> {
  const label = await labelAt(parts, document, position);
  await parts.readWorkspace();
  const written = writtenLabelAt(parts, document, position);
  const places =
    written?.places ??
    (await (label ? referencesTo(parts, label) : entryReferences(parts, document, position)));
  const rendered = referencesInChart(parts.analyses.charts, document, document.offsetAt(position));
  return preferRendered(rendered, places).map((place) => locationOf(place, document.uri));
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

  const { charts } = parts.analyses;
  const rendered = usersOfRenderedLabel(charts, document, document.offsetAt(position));
  const found = preferRendered(rendered, await referencesTo(parts, label));

  // Templates hide their selectors, and we may not know what a patch changes.
  const isPartial = document.getText().includes('{{') || label.index.overlays.isPatch(label.path);
  if (found.length === 0 && isPartial) return null;

  const none = 'Found no selector that selects this object with this label.';
  const { offset } = label.object;
  const span = { start: offset + label.span.start, end: offset + label.span.end };
  const folders = await foldersToNameFrom(label.path, parts.editor);
  return hoverAt(document, span, usersText(found, label.path, folders) ?? none);
}

function usersText(...[places, ...from]: Parameters<typeof placesText>): string | undefined {
  return places[0] && `Selected with this label by ${placesText(places, ...from)}.`;
}

/** Adds what the text of other files shows to what Helm has rendered. */
function preferRendered(
  rendered: RelatedPlace[],
  written: readonly RelatedPlace[],
): RelatedPlace[] {
  const paths = new Set(rendered.map(({ path }) => path));
  return [...rendered, ...written.filter(({ path }) => !paths.has(path))];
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

/** The labels that the requirement at the cursor matches in the selected objects, and all selectors that use them. */
async function entryReferences(
  parts: ReferenceParts,
  document: TextDocument,
  position: Position,
): Promise<RelatedPlace[]> {
  const place = parts.analyses.placeOf(document.uri);
  if (place === undefined) return [];

  const files = await filesIn(parts, place);
  const isAt = ({ span }: { span: Span }): boolean => contains(span, document.offsetAt(position));
  const selectors = files.get(place.path)?.analysis.selectors;
  const selector = selectors?.find(({ requirements }) => requirements.some(isAt));
  const key = selector?.requirements.find(isAt)?.key;
  if (selector === undefined || key === undefined) return [];

  const selected = findSelectedFrom(parts.analyses.placesFrom(place), selector);
  if (selected === undefined) return [];

  const { index, entries } = selected;
  const targetFiles = await filesIn(parts, { ...place, index });
  const found = entries.flatMap((entry) => {
    const { object, path } = entry;
    if (!object.labels.has(key)) return [];

    const label = { index, path, object, key };
    return [
      { ...placeOfEntry(entry), ...labelRange(targetFiles, label) },
      ...referencesAmong(targetFiles, label),
    ];
  });
  return [
    ...new Map(found.map((each) => [JSON.stringify([each.path, each.start]), each])).values(),
  ];
}

/** Where an object's label is written. Undefined if the object's file does not have its line. */
function labelRange(
  files: Files,
  { path, object, key }: Label,
): Pick<RelatedPlace, 'start' | 'end'> | undefined {
  const span = object.labelSpans?.find((each) => each.key === key)?.span;
  const file = files.get(path);
  if (span === undefined || file === undefined) return undefined;

  const lines = new LineIndex(file.text);
  return {
    start: lines.positionAt(object.offset + span.start),
    end: lines.positionAt(object.offset + span.end),
  };
}

/** The object's label under the cursor. `span` counts from the start of the object's YAML document. */
async function labelAt(
  { analyses }: ReferenceParts,
  document: TextDocument,
  position: Position,
): Promise<(Label & { span: Span }) | undefined> {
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

async function referencesTo(parts: ReferenceParts, label: Label): Promise<RelatedPlace[]> {
  return referencesAmong(await filesIn(parts, label), label);
}

/** The workspace's analyzed files, by path. Open documents replace their saved files. */
async function filesIn(parts: ReferenceParts, { index }: IndexedPath): Promise<Files> {
  const files = new Map(parts.saved);
  for (const document of parts.documents.all()) {
    const result = await parts.analyses.get(document);
    const place = parts.analyses.placeOf(document.uri);
    if (result.answered && place?.index === index) {
      files.set(place.path, { text: document.getText(), analysis: result.value });
    }
  }

  return files;
}

function referencesAmong(files: Files, label: Label): RelatedPlace[] {
  const found = [...files].flatMap(([path, file]) => referencesIn(path, file, label));
  return found.sort((a, b) => a.path.localeCompare(b.path));
}

/** Finds a file's selector requirements that use the label. Each message names the object that has the selector. */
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

/**
 * Names the object that has the selector, or says "a selector" if that is unclear: the summary lacks
 * most kinds, and the items of a List share one document.
 */
function ownerTitle({ text, analysis }: AnalyzedFile, { anchor }: SelectorInfo): string {
  const [owner, ...others] = (analysis.summary?.objects ?? []).filter(
    ({ offset }) => offset <= anchor.start && !text.slice(offset, anchor.start).includes('\n---'),
  );
  return owner?.kind && others.length === 0 ? titleOf(owner) : 'a selector';
}
