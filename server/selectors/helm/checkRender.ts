/** Runs the checks of plain manifests on one render of a chart, and places the results in its templates. */
import { dirname, join } from 'node:path';
import { lineStart, LineIndex } from '#common/sourceText/lines';
import { contains } from '#common/sourceText/span';
import { findSelected } from '#selectors/language/across/checkAcross';
import { nameStem, ObjectIndex } from '#selectors/language/across/objectIndex';
import type { CodeAction, Diagnostic, RelatedPlace } from '#selectors/language/diagnostics';
import { isError } from '#selectors/language/diagnostics';
import type { DocumentAnalysis } from '#selectors/language/documentAnalysis';
import { ruleOf } from '#selectors/language/rules';
import { narrowestAt } from '#selectors/language/manifest/fields/selectorInfo';
import {
  isTarget,
  wantedValues,
  type FileSummary,
  type ObjectSummary,
  type Target,
} from '#selectors/language/manifest/summaries/summary';
import { isSlip, misspelledLabel } from '#selectors/language/selectors/typos';
import { checkChartRules } from './chartRules';
import { inDefault, namesDefault, newLabelFindings } from './inDefault';
import {
  RELEASE,
  type AppliedTemplate,
  type CheckedTemplate,
  type Finding,
  type Origin,
  type RenderSummaries,
} from './model';
import { lineOf, linkTo, type Origins } from './origins';
import { blockOf, type Output } from './output';
import { helperKeys, labelTemplates, writtenSelector } from './selectorLines';
import type { Template } from './template';
import { isMet } from '#selectors/language/across/search';
import { forAnyNamespace, placeOfEntry, titleOf } from '#selectors/language/across/places';
import { runRules } from '#selectors/language/across/runRules';

export interface Render {
  readonly chart: string;
  /** That of the release. */
  readonly namespace: string | undefined;
  readonly analyses: ReadonlyMap<Output, DocumentAnalysis>;
  readonly templates: readonly Template[];
  /** Whether a template that failed may hold such objects. */
  readonly isLeftOut: (target: Target) => boolean;
  /** Whether a missing subchart, or a template that our switches did not reach, may hold such objects. */
  readonly mayBeAbsent: (target: Target) => boolean;
  /** Turns the warning about a label without a value into a remark, if the user is meant to set it. */
  readonly asUnset: (found: Finding, key: string, output: Output) => Finding | undefined;
  readonly origins: Origins;
  /** The names of the dependencies that are missing. */
  readonly missing: readonly string[];
  /** The switches of this render, first those of the templates at these paths. */
  readonly switchesFor: (paths: readonly string[], namesAll?: boolean) => string;
  /** Adds the labels that the objects had before an edit. */
  readonly withFormerLabels: (summaries: RenderSummaries) => RenderSummaries;
}

export interface RenderedTemplate extends Pick<
  CheckedTemplate,
  'diagnostics' | 'selectors' | 'summary' | 'applied'
> {
  readonly output: Output;
  readonly analysis: DocumentAnalysis;
}

/**
 * Whether the diagnostic says that Helm's output could not be read. Such output gets a note in place of
 * an error: our own changes may be the cause.
 */
export const isUnread = ({ code }: Diagnostic): boolean => ruleOf(code).isUnread === true;

export class RenderChecker {
  /** Helm applies all templates together. */
  private readonly index = new ObjectIndex(undefined, () => this.render.chart);
  /** Set if the chart writes `default`, and the user named no namespace. */
  private readonly indexInDefault: ObjectIndex | undefined;

  constructor(private readonly render: Render) {
    const placed = new Map<string, FileSummary | undefined>();
    for (const [output, { summary }] of render.analyses) {
      placed.set(this.pathOf(output), summary && placedSummary(summary, output, render));
    }

    const summaries = render.withFormerLabels(placed);
    for (const [path, summary] of summaries) this.index.set(path, summary);
    const writesDefault = [...summaries.values()].some((each) => each && namesDefault(each));
    if (render.namespace !== undefined || !writesDefault) return;

    this.indexInDefault = new ObjectIndex(undefined, () => render.chart);
    for (const [path, each] of summaries) this.indexInDefault.set(path, each && inDefault(each));
  }

  check(output: Output, alone: DocumentAnalysis): RenderedTemplate {
    const place = { index: this.index, path: this.pathOf(output) };
    const summary = this.index.summaryOf(place.path);
    const found = this.compare(alone, place.path);
    const switches = this.render.switchesFor([place.path]);
    const selectors = alone.selectors
      .filter(({ anchor }) => !output.isInTest(anchor.start))
      .map((selector) => {
        const entries = findSelected(place, selector);
        const owner = ownerAt(summary, output, selector.anchor.start);

        // The chart's rules are for a selector directly below `spec`, which is two levels deep.
        const isMain = output.parents(selector.anchor.start).length === 2;
        if (owner && isMain) found.push(...checkChartRules(output, owner, selector, entries));
        const anchor = output.nearestKey(selector.anchor.start);
        const labels = selector.alternatives?.map((each) => each.labels).join(' or ');
        const isCompared = isTarget(selector.target.resource) && labels !== undefined;
        const selected = isCompared ? entries.map(placeOfEntry) : undefined;
        const span = blockOf(output.template.text, anchor);
        const keys = selector.requirements.map(({ key }) => key);
        const values = new Map(selector.requirements.map((it) => [it.key, wantedValues(it)]));
        const title = owner && titleOf(owner);
        return { anchor, span, labels, keys, values, owner: title, selected, switches };
      });

    // The template's note covers what could not be read, but not where the comparisons stopped.
    const noted = new Set(alone.diagnostics.filter(isUnread));
    const diagnostics = found
      .filter((each) => !noted.has(each) && (isError(each) || !output.isInTest(each.span.start)))
      .filter((each) => this.isCertain(each, ownerAt(summary, output, each.span.start)))
      .filter((each) => !this.assumesNamespace(each, ownerAt(summary, output, each.span.start)))
      .filter((each) => !this.isForDependency(each, output, alone))
      .map((each) => {
        const origin = this.originOf(each, output, alone);
        const linked = origin ? each : this.withLabelLink(each, output, alone);
        const placed = { ...this.placed(linked, output, alone), origin };
        const key = each.code === 'read-as-other' ? output.emptyKeyAt(each.span.start) : undefined;
        return key === undefined ? placed : (this.render.asUnset(placed, key, output) ?? placed);
      });
    const applied: AppliedTemplate = {
      objects: summary?.objects ?? [],
      place: (each) => this.placed(each, output, alone),
      keyAt: (offset) => output.nearestKey(offset),
    };
    return { diagnostics, selectors, summary, applied, output, analysis: alone };
  }

  /** Runs the rules that compare a template with the others. */
  private compare(alone: DocumentAnalysis, path: string): Diagnostic[] {
    const findIn = (index: ObjectIndex): readonly Diagnostic[] => {
      const summary = index.summaryOf(path);
      return runRules({ ...alone, ...(summary && { summary }) }, { index, path }).diagnostics;
    };

    const found = findIn(this.index);
    const more = this.indexInDefault ? newLabelFindings(findIn(this.indexInDefault), found) : [];
    return [...found, ...more];
  }

  private pathOf({ template }: Output): string {
    return join(this.render.chart, template.name);
  }

  private isCertain({ code, related }: Diagnostic, owner: ObjectSummary | undefined): boolean {
    const target = code === 'probably-misspelled' ? 'pods' : ruleOf(code).misses;
    const near = related?.[0] && this.objectAt(related[0]);
    if (target === undefined || near === undefined || near === owner) return true;

    // The real match may be in a template that was not rendered. If that one failed, report
    // nothing. If it is only absent, report a near miss that has the owner's name.
    if (this.render.isLeftOut(target)) return false;

    return (
      !this.render.mayBeAbsent(target) ||
      nameStem(near.name ?? '') === nameStem(owner?.name ?? '\n')
    );
  }

  /** Whether a selector misses only in the namespace that we made up, and the chart may be meant for another. */
  private assumesNamespace(found: Diagnostic, owner: ObjectSummary | undefined): boolean {
    const { code, omission, related } = found;
    if (this.render.namespace !== undefined) return false;
    if (!omission?.isNamespace || omission.patchedKeys?.length) return false;

    const near = related?.[0] && this.objectAt(related[0]);

    // A chart that brings its own Prometheus is usually installed beside it.
    if (code === 'no-prometheus') {
      return [owner?.namespace, near?.namespace].includes(RELEASE.namespace);
    }

    const { selections = [] } = owner ?? {};

    // A monitor is often put beside Prometheus, so its namespace says nothing about the release's.
    if (selections.some(({ purpose }) => purpose === 'monitor')) return false;

    return [...selections.map(({ namespace }) => namespace), near?.namespace].includes(
      RELEASE.namespace,
    );
  }

  /** Whether a missing dependency may bring the Pods that a selector misses, or the value that it lacks. */
  private isForDependency(found: Diagnostic, output: Output, alone: DocumentAnalysis): boolean {
    const { code, span, anchor = span } = found;
    const { text } = output.template;
    const { start, end } = blockOf(text, output.nearestKey(span.start));
    const selector = narrowestAt(alone.selectors, anchor.start);
    const labels = selector?.requirements.flatMap(({ values }) => values).join() ?? '';
    return this.render.missing.some((name) =>
      ruleOf(code).misses
        ? labels.includes(name)
        : text.slice(start, end).includes(`.Values.${name}.`),
    );
  }

  private originOf(found: Diagnostic, output: Output, alone: DocumentAnalysis): Origin | undefined {
    const { code, span } = found;
    const { origins } = this.render;
    if (ruleOf(code).misses || code === 'template-labels') {
      const [wanted, present] = this.spellings(found, output, alone) ?? ['', ''];
      return isSlip(wanted, present) ? origins.ofTypo(wanted, present) : undefined;
    }

    if (!ruleOf(code).isAboutOneWord || output.literal(span)) return undefined;

    const word = output.text.slice(span.start, span.end).replace(/^["']|["']$/g, '');

    // A number needs its quotes where it is printed, and not where it is set.
    const ofWord = code === 'not-a-string' ? undefined : origins.ofWord(word);
    if (ofWord || output.hasOwnKey(span.start)) return ofWord;

    return origins.ofLine(
      output.text.slice(lineStart(output.text, span.start), span.end + 2),
      word,
    );
  }

  /** Links to the line of the values whose label makes the selector miss, or match too much. */
  private withLabelLink(found: Diagnostic, output: Output, alone: DocumentAnalysis): Diagnostic {
    const { code, span, related = [] } = found;
    const isMiss = ruleOf(code).misses !== undefined || code === 'template-labels';
    const object = isMiss || related[0] ? this.comparedObject(found, output) : undefined;
    for (const asked of narrowestAt(alone.selectors, span.start)?.requirements ?? []) {
      if (object === undefined || (isMiss && isMet(asked, object))) continue;

      const [key = asked.key] = misspelledLabel(asked, object) ?? [];
      const value = object.labels.get(key);
      const origin = value && this.render.origins.ofLabel(key, value);
      if (!origin) continue;

      const link = linkTo(origin, `Sets ${key}=${value}`);
      const message = `${found.message.replace(/\.$/, '')}. ${key}=${value} is set in ${lineOf(link, dirname(this.pathOf(output)))}.`;
      return { ...found, message, related: [...related, link] };
    }

    return found;
  }

  private comparedObject({ span, related }: Diagnostic, output: Output): ObjectSummary | undefined {
    const own = this.index.summaryOf(this.pathOf(output));
    return related?.[0] ? this.objectAt(related[0]) : ownerAt(own, output, span.start);
  }

  /** The key or value that a selector asks for, and the similar one of the object that it misses. */
  private spellings(
    found: Diagnostic,
    output: Output,
    { selectors }: DocumentAnalysis,
  ): readonly [string, string] | undefined {
    const { span } = found;
    const missed = this.comparedObject(found, output);
    const requirements = narrowestAt(selectors, span.start)?.requirements;
    const asked = requirements?.find((each) => contains(each.span, span.start));
    const label = asked && missed && misspelledLabel(asked, missed);
    if (!label) return undefined;
    return label[0] === asked.key ? [asked.values.join(), label[1]] : [asked.key, label[0]];
  }

  private objectAt({ path, start }: RelatedPlace): ObjectSummary | undefined {
    return this.index.summaryOf(path)?.objects.find(({ position }) => position === start);
  }

  private placed(found: Diagnostic, output: Output, { selectors }: DocumentAnalysis): Finding {
    const selector = narrowestAt(selectors, found.span.start);
    const anchor = output.nearestKey((selector?.anchor ?? found.anchor ?? found.span).start);

    // A monitor's port or namespace keeps its own line, also if a value fills it in.
    const isBesideSelector = !selector && found.code === 'selects-no-service';
    const key = isBesideSelector ? output.nearestKey(found.span.start) : anchor;
    const paths = [this.pathOf(output), ...(found.related ?? []).map(({ path }) => path)];
    return {
      ...found,
      // Any rule may quote a label's value, and so our placeholder.
      message: forAnyNamespace(found.message),
      ...(found.advice && { advice: forAnyNamespace(found.advice) }),
      switches: this.render.switchesFor(paths, isError(found)),
      span: output.literal(found.span) ?? key,
      anchor,
      fixes: found.fixes.flatMap((fix) => literalFix(fix, output)),
    };
  }
}

/** Gives each object the release's namespace, as Helm does, and its position in the template. */
function placedSummary(
  summary: FileSummary,
  output: Output,
  { namespace = RELEASE.namespace, templates }: Render,
): FileSummary {
  const lines = new LineIndex(output.template.text);
  const objects = summary.objects
    .filter(({ offset, span }) => !output.isInTest(offset + span.start))
    .map((object) => ({
      ...object,
      namespace: object.namespace ?? (object.isNamespaceTemplated ? undefined : namespace),
      anyRelease: RELEASE.name,
      ...writtenSelector(object, output),
      helperKeys: helperKeys(object, output),
      labelTemplates: labelTemplates(object, output, templates),
      position: lines.positionAt(output.nearestKey(object.offset + object.span.start).start),
    }));
  return { ...summary, objects };
}

function ownerAt(
  summary: FileSummary | undefined,
  { text }: Output,
  at: number,
): ObjectSummary | undefined {
  const object = summary?.objects.findLast(({ offset }) => offset <= at);

  // An object from before the last `---` belongs to another document.
  return object && object.offset >= text.lastIndexOf('\n---', at) ? object : undefined;
}

/** Maps a fix to the template, if the wrong word is written there and the right one suits every release. */
function literalFix(fix: CodeAction, output: Output): CodeAction[] {
  const edits = fix.edits.flatMap(({ span, text }) => {
    const literal = output.literal(span);
    const hasRelease = [RELEASE.name, RELEASE.namespace].some((name) => text.includes(name));
    return literal === undefined || hasRelease ? [] : { span: literal, text };
  });
  return edits.length === fix.edits.length ? [{ ...fix, edits }] : [];
}
