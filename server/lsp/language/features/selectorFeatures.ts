/** Hovers, code lenses and inlay hints of selectors. */
import type { CodeLens, Command, InlayHint, Position, Range } from 'vscode-languageserver/node';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { localPath } from '#common/files/localPath';
import type { Span } from '#common/sourceText/span';
import { cellText, truncate } from '#common/text/escape';
import { duration, timeText } from '#common/text/time';
import {
  hasCount,
  isPlainSelector,
  selectorLensTitle,
  requirementInlayHint,
  selectorHover,
} from '#selectors/language/stored/selectorHover';
import { isAboutMetadata, type StoredLabels } from '#selectors/language/stored/storedLabels';
import type { SelectorInfo } from '#selectors/language/model';
import { escapeMarkdown } from '#selectors/language/tokenMarkdown';
import type { SelectedObjects } from '#protocol/messages/explorer';
import type { HoverText } from '#protocol/model';
import { commands } from '#protocol/names';
import { isStoredObjectUri } from '#protocol/messages/storedObject';
import type { LabelIndex } from '#engine/labelIndex/labelIndex';
import type { OpenConnection } from '../../connections/openConnection';
import type { AnalysisCache, AnalysisResult } from '../documents/analysisCache';
import { renderedHover } from '../charts/chartFeatures';
import { agreeingReads, clusterNote, ownersText } from '../cluster/clusterFeatures';
import { isMissExplained } from '#selectors/language/across/rules/probablyMisspelled';
import { touches } from '../documents/documentDiagnostics';
import type { DocumentWorker } from '../worker/documentWorker';
import { currentResult, rangeOf, hoverAt } from '../queryFiles/queryFeatures';
import { countedIndex, storedResource, type MatchCounts } from '../cluster/matchCounts';
import { selectedInWorkspace, type WorkspaceParts } from './selectedInWorkspace';

export interface SelectorParts extends WorkspaceParts {
  readonly worker: DocumentWorker;
  readonly stored: StoredLabels;
  readonly counts: MatchCounts;
}

/** Longest time that a hover waits for etcd, or for the workspace. */
export const WAIT_MS = 500;

/** Describes the selector at a position; null when there is none. */
export async function hoverSelector(
  parts: SelectorParts,
  document: TextDocument,
  position: Position,
  signal: AbortSignal,
): Promise<HoverText | null> {
  const { stored, analyses } = parts;
  const { uri, version } = document;
  const offset = document.offsetAt(position);
  const selector = await countedSelectorAt(parts, document, offset, signal);
  const template = analyses.charts?.templateOf(document);
  const rendered = renderedHover(template, offset, localPath(uri) ?? '');
  if (rendered && !selector?.isComplete) return hoverAt(document, rendered.span, rendered.value);
  if (selector === undefined) return null;

  if (isStoredObjectUri(uri)) {
    return hoverAt(document, selector.span, selectorHover(selector, undefined));
  }

  const inWorkspace = rendered ? undefined : selectedInWorkspace(parts, document, selector);
  const sample = await readSample(selector, stored, signal);
  const inFiles = await inWorkspace;
  if (document.version !== version) return null;

  // The selector of a query or a command is about the cluster alone.
  const connection = selector.form === 'text' ? undefined : analyses.cluster?.store.connection;
  const inCluster = describeInCluster(selector, sample, stored, connection);
  const { index, countAge, owners, failure } = inCluster;
  const matchSaysAll =
    inFiles?.isMatch === true && index === undefined && isPlainSelector(selector);
  const meaning = matchSaysAll ? undefined : selectorHover(selector, index);
  const hover = (...paragraphs: Paragraph[]): HoverText =>
    hoverAt(document, selector.span, paragraphs.filter(Boolean).join('\n\n'));

  const hasReadCluster = index !== undefined || owners !== undefined;
  if (connection === undefined || !hasReadCluster) {
    return hover(rendered?.value, meaning, countAge, inFiles?.text, failure);
  }

  // The cluster and the files may disagree, so each gets a section.
  const result = await analyses.get(document);
  return hover(
    `**In the connection "${escapeMarkdown(connection.name)}"**`,
    meaning,
    ...clusterParagraphs(selector, inCluster, result, connection),
    ...filesSection(rendered?.value, inFiles?.text, markText(selector, inCluster, result, parts)),
  );
}

/** A hover skips a paragraph that is false, undefined or empty. */
type Paragraph = string | false | undefined;

interface Sample {
  readonly resource: string | undefined;
  readonly index: LabelIndex | undefined;
  readonly ageMs: number | undefined;
}

/** The labels of the objects that the selector may match. Waits briefly if they are being read. */
async function readSample(
  selector: SelectorInfo,
  stored: StoredLabels,
  signal: AbortSignal,
): Promise<Sample> {
  const { namespace, isOnSomeNodes } = selector.target;
  const resource = isOnSomeNodes ? undefined : storedResource(selector.target, stored);
  const index =
    resource === undefined || stored.listsSecrets(resource) || !isSampled(selector, stored)
      ? countedIndex(selector, stored)
      : await stored.whenReady(resource, namespace, signal, WAIT_MS);

  // Take the age at once: a read in the background may soon replace this index.
  return { resource, index, ageMs: stored.ageMs(resource ?? '', namespace) };
}

interface InCluster extends Readonly<ReturnType<typeof agreeingReads>> {
  readonly countAge: Paragraph;
  /** Names the objects that the selector matches. */
  readonly owners: string | undefined;
  /** Why there is no count. */
  readonly failure: Paragraph;
}

function describeInCluster(
  selector: SelectorInfo,
  sample: Sample,
  stored: StoredLabels,
  connection: OpenConnection | undefined,
): InCluster {
  const { index, objects } = agreeingReads(selector, sample, connection);
  const { target } = selector;
  const { resource } = sample;
  const read = resource === undefined ? undefined : stored.state(resource, target.namespace);
  const gap = index ? undefined : secretsGap(selector, stored);
  return {
    index,
    objects,
    countAge: index && hasCount(selector, index) && ageText('Counted', sample.ageMs),
    owners: objects && ownersText(selector, objects.stored, connection?.id),
    failure: read?.state === 'failed' ? escapeMarkdown(read.sentence) : gap,
  };
}

function clusterParagraphs(
  selector: SelectorInfo,
  { countAge, owners, objects, failure }: InCluster,
  result: AnalysisResult,
  { clock }: OpenConnection,
): Paragraph[] {
  return [
    countAge,
    owners,
    owners && objects && ageText('These matches were read', clock.monotonic() - objects.readAt),
    isUnmonitored(selector, result) && `This has no effect: ${UNMONITORED}.`,
    failure,
  ];
}

/** Explains a mark on a selector that does match in the cluster. */
function markText(
  selector: SelectorInfo,
  { index, owners }: InCluster,
  result: AnalysisResult,
  { counts }: SelectorParts,
): Paragraph {
  const diagnostics = result.answered ? result.value.diagnostics : [];
  const isMatch = owners !== undefined || (index && counts.of(selector, index));
  return isMatch && isMissExplained(selector, diagnostics) ? MARK_IS_ABOUT_FILES : undefined;
}

const filesSection = (...paragraphs: Paragraph[]): Paragraph[] =>
  paragraphs.some(Boolean) ? ['**In the files**', ...paragraphs] : [];

/** Whether a sample is worth reading for this selector. */
function isSampled(selector: SelectorInfo, stored: StoredLabels): boolean {
  const { target, requirements, isComplete } = selector;
  if (!stored.isMetadataOnly || requirements.some(isAboutMetadata)) return true;

  // Without requirements it gives only a total, which is not worth reading Events from etcd.
  return isComplete && requirements.length === 0 && target.resource?.split('.')[0] !== 'events';
}

const secretsGap = ({ target }: SelectorInfo, stored: StoredLabels): string | undefined =>
  stored.listsSecrets(storedResource(target, stored) ?? '')
    ? 'Not counted: Secrets are listed only if you ask'
    : undefined;

/** A hover gives the age of anything that was read longer ago. */
const RECENT_MS = 15_000;

const ageText = (start: string, ageMs = 0): string | undefined =>
  ageMs < RECENT_MS ? undefined : `${start} ${duration(ageMs)} ago.`;

const MARK_IS_ABOUT_FILES =
  'The mark on this selector is about the objects as the files describe them, not as they are stored now.';

const UNMONITORED = 'no Prometheus selects this object';

/** Whether the selector belongs to a monitor that is marked as having no effect. */
function isUnmonitored({ anchor }: SelectorInfo, result: AnalysisResult): boolean {
  if (!result.answered) return false;

  const { diagnostics, summary } = result.value;
  const objectAt = (at: number): unknown => summary?.objects.findLast(({ offset }) => offset <= at);
  return diagnostics.some(
    ({ code, span }) => code === 'no-prometheus' && objectAt(span.start) === objectAt(anchor.start),
  );
}

/** The selector at an offset, with the namespaces that its lens counts in. */
async function countedSelectorAt(
  parts: SelectorParts,
  document: TextDocument,
  offset: number,
  signal: AbortSignal,
): Promise<SelectorInfo | undefined> {
  const found = await currentResult(parts.worker, document, 'selectorAt', offset, signal);
  if (!found || found.form === 'text' || !parts.analyses.cluster?.store.connection) return found;

  const all = await selectorsOf(parts, document);
  return all.find(({ anchor }) => anchor.start === found.anchor.start) ?? found;
}

/** The lens that says why a template, or a part of it, was not checked. */
export async function chartLens(parts: SelectorParts, document: TextDocument): Promise<CodeLens[]> {
  const { charts } = parts.analyses;
  const note = charts?.templateOf(document)?.note;
  if (note) return [lensAt(document, note.span, note.message)];

  const failure = charts?.failureOf(document);
  const [first] = failure === undefined ? [] : await selectorsOf(parts, document);
  return first ? [lensAt(document, first.anchor, `Chart not checked: ${failure}`)] : [];
}

/** Says once, above the first selector of a manifest, what was not compared with the cluster. */
export async function clusterLens(
  parts: SelectorParts,
  document: TextDocument,
): Promise<CodeLens[]> {
  const { cluster } = parts.analyses;
  const first = (await selectorsOf(parts, document)).find(({ form }) => form !== 'text');
  const note = first && cluster && clusterNote(cluster, document.uri);
  return first && note ? [lensAt(document, first.anchor, note)] : [];
}

/** One lens above each selector whose objects were counted, or are Secrets that we did not list. */
export async function selectorLenses(
  parts: SelectorParts,
  document: TextDocument,
): Promise<CodeLens[]> {
  const { stored, counts } = parts;
  const all = await selectorsOf(parts, document);
  const selectors = all.slice(0, MAX_WITH_LENSES);
  requestIndexes(selectors, document, stored);
  const { version } = document;
  await counts.prepare(selectors, stored, () => document.version === version);
  const result = await parts.analyses.get(document);
  if (document.version !== version) return [];

  const lineOf = ({ anchor }: SelectorInfo): number => document.positionAt(anchor.start).line;
  const byLine = Map.groupBy(selectors, lineOf);
  const lenses = selectors.flatMap((selector) => {
    const index = countedIndex(selector, stored);
    const title = index
      ? selectorLensTitle(selector, index, counts.of)
      : secretsGap(selector, stored);
    if (title === undefined) return [];

    const but = isUnmonitored(selector, result) ? `, but ${UNMONITORED}` : '';
    const time = countTime(selector, stored);
    const isOld = time && stored.isOld(selector.target.resource ?? '', selector.target.namespace);
    const when = isOld ? ` (counted at ${time})` : '';
    const action = { ...listCommand(selector), ...(time && { tooltip: `Counted at ${time}` }) };
    const isAlone = byLine.get(lineOf(selector))?.length === 1;
    const which = isAlone ? '' : `${selectorName(selector, document)}: `;
    return [lensAt(document, selector.anchor, which + title + but + when, action)];
  });
  const next = all
    .slice(MAX_WITH_LENSES)
    .find((selector) => countedIndex(selector, stored) !== undefined);
  return next ? [...lenses, lensAt(document, next.anchor, NO_MORE_LENSES)] : lenses;
}

const MAX_NAME_LENGTH = 40;

/** Tells a selector from the others on its line: by its requirements, or by its key if it has none. */
function selectorName({ alternatives = [], anchor }: SelectorInfo, document: TextDocument): string {
  const texts = alternatives.map(({ labels, fields }) => [labels, fields].filter(Boolean).join());
  const name = texts.join(' or ') || document.getText(rangeOf(document, anchor));
  return cellText(truncate(name, MAX_NAME_LENGTH));
}

/** Says when the objects were counted. An age would go stale while the lens is shown. */
function countTime({ target }: SelectorInfo, stored: StoredLabels): string | undefined {
  const ageMs = stored.ageMs(target.resource ?? '', target.namespace);
  const now = Date.now();
  return ageMs === undefined ? undefined : timeText(now - ageMs, now);
}

/** Selectors with a lens; a generated file may have thousands. */
export const MAX_WITH_LENSES = 1_000;

const NO_MORE_LENSES = 'No counts from here on: more than 1,000 selectors';

const NO_COMMAND: Omit<Command, 'title'> = { command: '' };

function lensAt(document: TextDocument, span: Span, title: string, action = NO_COMMAND): CodeLens {
  return { range: rangeOf(document, span), command: { title, ...action } };
}

/** The lens command that lists what the selector selects. It does nothing where no single list returns that. */
function listCommand(selector: SelectorInfo): Omit<Command, 'title'> {
  const { target, requirements, emptyMeaning, alternatives = [] } = selector;
  const isNarrowed = target.namespace === undefined && target.namespaces !== undefined;
  const all = requirements.length === 0 && emptyMeaning === 'all' && !isNarrowed;
  const [selected, ...others] = all ? [{ labels: '', fields: '' }] : alternatives;
  const isNothing = requirements.length === 0 && !all;
  if (selected === undefined || others.length > 0 || isNothing) return NO_COMMAND;

  const { resource = '', namespace = '' } = target;
  const objects: SelectedObjects = {
    resource,
    namespace,
    labelSelector: selected.labels,
    fieldSelector: selected.fields,
  };
  return { command: commands.listSelected, arguments: [objects] };
}

/** Hints at how many objects each requirement matches alone, in selectors that have several. */
export async function selectorInlayHints(
  parts: SelectorParts,
  document: TextDocument,
  range: Range,
): Promise<InlayHint[]> {
  const { stored } = parts;
  const all = await selectorsOf(parts, document);
  const shown = { start: document.offsetAt(range.start), end: document.offsetAt(range.end) };
  const selectors = all.filter(({ span }) => touches(span, shown));
  requestIndexes(selectors, document, stored);
  return selectors.flatMap((selector) => {
    const index = countedIndex(selector, stored);
    if (index === undefined || selector.requirements.length < 2 || isEncoded(selector)) return [];

    return selector.requirements.flatMap((requirement) => {
      const label = requirementInlayHint(requirement, selector, index);
      if (label === undefined) return [];
      return [{ position: document.positionAt(requirement.span.end), label, paddingLeft: true }];
    });
  });
}

/** Whether the selector is percent-encoded in a URL, where a hint would look like part of it. */
function isEncoded({ requirements }: SelectorInfo): boolean {
  return requirements.some(({ keyLocation }) => keyLocation?.encoding === 'percent');
}

/** Starts to read the labels that a document's lenses and marks need. */
export async function requestLabels(
  analyses: AnalysisCache,
  document: TextDocument,
  stored: StoredLabels,
): Promise<void> {
  const all = await selectorsOf({ analyses }, document);
  requestIndexes(all.slice(0, MAX_WITH_LENSES), document, stored);
}

async function selectorsOf(
  { analyses }: Pick<SelectorParts, 'analyses'>,
  document: TextDocument,
): Promise<readonly SelectorInfo[]> {
  const { version } = document;
  const result = await analyses.get(document);
  return result.answered && document.version === version ? result.value.selectors : [];
}

/** Starts to read the labels that the selectors need and that were not read yet. */
function requestIndexes(
  selectors: readonly SelectorInfo[],
  { uri, version }: TextDocument,
  stored: StoredLabels,
): void {
  for (const each of selectors) {
    const resource = storedResource(each.target, stored);
    if (resource === undefined) continue;

    const parts = each.requirements.map(({ key, operator, values }) => [key, operator, values]);
    const selector = JSON.stringify([resource, parts]);
    const needsSample = isSampled(each, stored);
    stored.requestIndex(resource, each.target.namespace, { uri, version, selector, needsSample });
  }
}
