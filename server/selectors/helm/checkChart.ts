/**
 * Checks the selectors of a Helm chart. Start here. Helm renders a copy with the given values, and
 * again with the optional objects switched on; the checks of plain manifests read the output.
 */
import { join } from 'node:path';
import { LineIndex } from '#common/sourceText/lines';
import { contains, type Span } from '#common/sourceText/span';
import { diagnostic, type Diagnostic, isError } from '#selectors/language/diagnostics';
import type { DocumentAnalysis } from '#selectors/language/documentAnalysis';
import { despiteFail, inDependency, otherFiles, outlastsFail, unsetValue } from './chartNotes';
import { isUnread, RenderChecker, type RenderedTemplate } from './checkRender';
import { findHelperCalls } from './helperCalls';
import {
  CHART_LIMITS,
  ChartError,
  type AppliedTemplate,
  type ChartRequest,
  type CheckedChart,
  type CheckedTemplate,
  failedChart,
  type Finding,
  type RenderedRelease,
} from './model';
import { Origins } from './origins';
import { blockOf, mainPlace, spanOf, Output, PROBE } from './output';
import { ChartFiles, type Part } from './readChart';
import { isNeeded, Renderer } from './renderer';
import { withWrittenNumber } from './writtenNumber';
import {
  GuardReader,
  hasMadeUpFields,
  nextGuards,
  valuesFile,
  type Guard,
  type Switch,
} from './switches';
import {
  isPartial,
  isRelevant,
  isSelectorKey,
  mayBe,
  mayHold,
  parseTemplate,
  selectorHelpers,
  TEMPLATE,
  type Action,
  type Key,
  type Template,
} from './template';
import { digestInLabel, missesOnceRenamed, RENAME, valueProbes } from './valueProbes';

/** Renders with a label in `podLabels`: for the defaults, and for the first switches. */
const MAX_PROBES = 2;
const POD_LABELS = /\.Values\.((?:\w+\.){0,9}\w{0,20}[pP]od(?:Extra)?Labels)\b/g;
/** Renders that only confirm errors, for each set of switches. */
const MAX_PROOFS = 4;
const MAX_NAMED_SWITCHES = 6;
/** Not worth a note: the chart leaves such a value to its user. */
const INVENTED = 'we made this value up';
const REFUSED =
  'Not checked: the chart calls fail with the values that were tried. Set values that it accepts.';
const UNCONFIRMED = 'Not checked: too many templates need another render to confirm an error.';
const WITH_SECRET = 'Not checked: a List that holds a Secret is not read.';

/** A condition that `helm upgrade` may decide in another way than `helm template`. */
const ASKS_CLUSTER = /\blookup\s|\.Release\.(?:IsUpgrade|IsInstall|Revision)/;

const NOWHERE = { start: 0, end: 0 };

const placeOf = ({ code, span }: Diagnostic): string => `${code} ${span.start}`;

/** Whether a list or map that we made up may have caused the finding. It cannot cause `template-labels`. */
const dependsOnFields = (found: Diagnostic): boolean =>
  found.code !== 'template-labels' &&
  (isError(found) || found.code === 'read-as-other' || found.code === 'unset-value');

/** Renders a chart and checks its output. Rejects with the signal's reason. Leaves no process or folder behind. */
export async function checkChart(request: ChartRequest): Promise<CheckedChart> {
  let renderer: Renderer | undefined;
  const chart = new ChartFiles(request);
  const { nearby } = chart;
  try {
    await chart.read();
    if (chart.isLibrary) return { templates: new Map() };

    renderer = new Renderer(request, chart);
    const check = new ChartCheck(request, chart, renderer);
    return { templates: await check.run(), helperCalls: findHelperCalls(check.templates), nearby };
  } catch (error) {
    request.signal.throwIfAborted();

    // Whatever a chart's files cause, the other charts are still checked.
    return { ...failedChart(error), nearby };
  } finally {
    renderer?.dispose();
  }
}

interface Result extends RenderedTemplate {
  /** Findings that do not count, since the chart refuses these values or we made up their fields. */
  readonly doubtful?: readonly Diagnostic[];
  /** Errors with the given values, which the chart seems to refuse for another reason. */
  readonly likely?: readonly Finding[];
  readonly isRefused?: boolean;
  /** No render was left to confirm or disprove the doubtful findings. */
  readonly isPastLimit?: boolean;
  readonly guards: readonly Guard[];
}

class ChartCheck {
  /** Includes those of subcharts. */
  readonly templates: readonly Template[];
  /** The templates, with a result for each render in which they print something. */
  private readonly results = new Map<Template, Result[]>();
  /** The warning for each template that fails with a switch. */
  private readonly broken = new Map<Template, Finding>();
  /** What only another name or a digest breaks. */
  private readonly fragile = new Map<Template, Finding[]>();
  private readonly analyses = new Map<string, DocumentAnalysis>();
  /** The values that the chart's calls of `fail` ask for. */
  private demands: readonly Guard[] = [];
  private readonly selectorHelpers: ReadonlySet<string | undefined>;

  constructor(
    private readonly request: ChartRequest,
    private readonly chart: ChartFiles,
    private readonly renderer: Renderer,
  ) {
    const names = [...chart.files.keys()].filter((name) => TEMPLATE.test(name));
    this.templates = names.map((name) => parseTemplate(name, chart.text(name)));
    this.selectorHelpers = selectorHelpers(this.templates);
    for (const each of this.templates.filter(isNeeded)) {
      if (!isPartial(each.name)) this.results.set(each, []);
    }
  }

  async run(): Promise<Map<string, CheckedTemplate>> {
    const { chart, renderer, templates, results } = this;
    renderer.copy(templates);
    const invented = renderer.unknowns.word(INVENTED);
    const reader = new GuardReader(templates, (path) => chart.defaultOf(path), invented);
    const own = [...results.keys()].filter(({ name }) => chart.own.has(name));
    const all = own.flatMap((each) =>
      partsOf(chart, each).flatMap((part) => reader.guardsOf(each, part.values, part.conditions)),
    );
    this.demands = templates.flatMap((each) =>
      partsOf(chart, each).flatMap((part) => reader.demandsOf(each, part.values)),
    );
    const defaults: Guard[] = [];
    const sets = [defaults];
    const probed: Result[] = [];
    await this.add(defaults);

    // Our own switches may stop Helm too, which is no fault of the chart.
    const failed = { stopped: new Map(renderer.stopped), leftOut: new Map(renderer.leftOut) };
    const release = await this.renderedRelease();

    // Leave room for the renders of `tryValues` (one) and of the `podLabels` probes.
    while (sets.length < CHART_LIMITS.renders - MAX_PROBES - 1) {
      const waiting = all.filter((guard) => !this.isRendered(guard));
      const guards = nextGuards(waiting, sets.flat());
      if (guards.length === 0) break;

      sets.push(guards);
      if (!(await this.add(guards).then(() => true, ignoreChartError))) break;
    }

    await this.tryValues(sets.slice(0, 2));
    const probes = podLabelProbes(chart, templates);
    for (const guards of probes.length > 0 ? sets.slice(0, MAX_PROBES) : []) {
      probed.push(...((await this.check(guards, probes).catch(ignoreChartError)) ?? []));
    }

    const inDependencies = [...results]
      .filter(([template]) => !own.includes(template))
      .flatMap(([template, each]) => {
        const found = each.flatMap(({ diagnostics }) => diagnostics);
        return inDependency(firstOfEach(found, placeOf), template, chart, this.request.chart);
      });
    return new Map([
      ...own.map(
        (each) => [this.pathOf(each), { ...this.merge(each, probed, failed), release }] as const,
      ),
      ...otherFiles(chart, this.request.chart, inDependencies),
    ]);
  }

  /** Describes the release. Call it after the render with the user's values, and before any other. */
  private async renderedRelease(): Promise<RenderedRelease | undefined> {
    const { chart, renderer, results } = this;
    const { name, namespace } = this.request.release ?? {};
    if (name === undefined || namespace === undefined) return undefined;

    const hidesObject = ({ output, analysis, summary }: Result): boolean =>
      output.hidesSelector ||
      analysis.diagnostics.some(isUnread) ||
      summary?.objects.some((each) => each.name === undefined) === true;
    const mayPrintMore = (template: Template): boolean =>
      isRelevant(template) &&
      ASKS_CLUSTER.test(template.text) &&
      template.keys.some((key) => key.kind !== undefined && !this.isRendered({ template, key }));
    const hasGaps =
      chart.missing.length + chart.skippedLinks.length > 0 ||
      renderer.failed.size + renderer.requiredCount > 0 ||
      [...results].some(([template, all]) => all.some(hidesObject) || mayPrintMore(template)) ||
      (await renderer.isRefused());
    const dependencies = [...results]
      .filter(([template]) => !chart.own.has(template.name))
      .map(
        ([template, [plain]]) => [this.pathOf(template), plain?.summary?.objects ?? []] as const,
      );
    return { name, namespace, isPartial: hasGaps, dependencies: new Map(dependencies) };
  }

  private pathOf({ name }: Template): string {
    return join(this.request.chart, name);
  }

  private isRendered({ template, key }: Pick<Guard, 'template' | 'key'>): boolean {
    const all = this.results.get(template) ?? [];
    return all.some(({ output }) => output.marks.some((mark) => mark.key === key));
  }

  private async add(guards: readonly Guard[]): Promise<void> {
    const all = await this.check(guards);
    const failures = this.failures(all, guards);
    const hasFields = guards.some(hasMadeUpFields);
    const hasFault = failures.size > 0 || all.some(({ diagnostics }) => diagnostics.some(isError));
    const isRefused = hasFault && (await this.renderer.isRefused());
    const needsProof = (found: Diagnostic): boolean =>
      (isRefused && isError(found)) || (hasFields && dependsOnFields(found));
    const proofs = new Map<string, Result[]>();
    for (const each of all) {
      const { template } = each.output;
      const known = this.results.get(template)?.flatMap(({ diagnostics }) => diagnostics) ?? [];

      // An error may come from values that we made up, or that the chart refuses. It counts only
      // if an earlier render showed it, or another render confirms it.
      const open = without(each.diagnostics.filter(needsProof), known);
      const again = open.length > 0 ? await this.prove(template, guards, isRefused, proofs) : [];
      const likely = again || guards.length > 0 ? [] : open.filter((it) => outlastsFail(it, each));
      const doubtful = without(open, again ?? likely);
      const proven = again ? without(again, without(again, open)) : [];
      const diagnostics = [...each.diagnostics.filter((found) => !needsProof(found)), ...proven];
      const isPastLimit = !isRefused && again === undefined && proofs.size === MAX_PROOFS;
      const doubts = { doubtful, likely, isRefused, isPastLimit };
      this.results.get(template)?.push({ ...each, diagnostics, ...doubts });
    }

    if (!isRefused) for (const [template, found] of failures) this.broken.set(template, found);
  }

  /**
   * The findings of a template with only its own switches, and with the values that a `fail` asks for.
   * An error that stays is not caused by another switch, a made-up field or a missing value.
   * Undefined without such a render.
   */
  private async prove(
    template: Template,
    guards: readonly Guard[],
    isRefused: boolean,
    proofs: Map<string, Result[]>,
  ): Promise<readonly Finding[] | undefined> {
    const own = guards.filter((each) => each.template === template && !hasMadeUpFields(each));
    const few = isRefused ? [...this.demands, ...own] : own;
    const values = valuesFile(few.flatMap(({ switches }) => switches));
    if (!proofs.has(values) && proofs.size < MAX_PROOFS) {
      const results = await this.check(few).catch(ignoreChartError);

      // With the given values, a `fail` may still refuse the value that we made up for it.
      const isAnswered = guards.length === 0 && values !== valuesFile([]);
      const isAccepted = results && (isAnswered || !(await this.renderer.isRefused()));
      proofs.set(values, isAccepted ? results : []);
    }

    return proofs.get(values)?.find(({ output }) => output.template === template)?.diagnostics;
  }

  /** One more render, with the last of these sets of switches that Helm has rendered as it is. */
  private async tryValues(sets: readonly (readonly Guard[])[]): Promise<void> {
    const all = [...this.results.values()].flat();
    const isSound = (set: readonly Guard[]): boolean =>
      !set.some(hasMadeUpFields) && all.some((each) => each.guards === set);
    const guards = sets.findLast(isSound);
    const probes = valueProbes(this.chart, this.templates, all);
    if (guards === undefined || probes.length === 0) return;

    let digest: Finding | undefined;
    const probed = (await this.check(guards, probes, true).catch(ignoreChartError)) ?? [];
    const isKnown = ({ summary }: Result): boolean =>
      summary?.objects.every(
        ({ role, unknownKeys }) => role !== 'unread' && unknownKeys?.length === 0,
      ) === true;
    const known = probed.filter(isKnown).map(({ output }) => this.pathOf(output.template));

    // An object that this render lacks, or shows only in part, may still match.
    const isProven = ({ related = [] }: Finding): boolean =>
      related.slice(0, 1).every(({ path }) => known.includes(path));
    for (const after of probed) {
      const { template } = after.output;
      const earlier = this.results.get(template) ?? [];
      const before = earlier.find((each) => each.guards === guards);
      if (before === undefined || !this.chart.own.has(template.name)) continue;

      const found = probes.includes(RENAME)
        ? missesOnceRenamed(before, after, earlier).filter(isProven)
        : [];

      // One helper usually writes the label for all templates.
      if (digest === undefined) {
        digest = digestInLabel(after, probes);
        if (digest) found.push(digest);
      }

      this.fragile.set(template, found);
    }
  }

  /** A warning for each template that has just failed, although only switches of values.yaml were set. */
  private failures(all: readonly Result[], guards: readonly Guard[]): Map<Template, Finding> {
    const { chart, renderer } = this;
    const found = new Map<Template, Finding>();
    const changes = guards.flatMap(({ switches }) => switches).filter(({ isChange }) => isChange);
    const isExact = chart.missing.length === 0 && !guards.some(hasMadeUpFields);
    for (const template of isExact ? this.results.keys() : []) {
      const own = changes.filter((each) =>
        guards.some((guard) => guard.template === template && guard.switches.includes(each)),
      );

      // Null removes a value, where a user may only empty it.
      const isOffered = ({ path, value }: Switch): boolean =>
        value !== null && !isMadeUp(value) && chart.defaultOf(path) !== undefined;
      if (own.length === 0 || !own.every(isOffered) || this.broken.has(template)) continue;

      const { output, analysis } = all.find((each) => each.output.template === template) ?? {};
      const isOwnText = renderer.hasInvalidYaml && output?.unknowns.length === 0;
      const syntax = analysis?.diagnostics.find(({ code }) => isOwnText && code === 'syntax');
      const reason = renderer.requiredCount === 0 ? renderer.failed.get(template.name) : undefined;
      if (syntax === undefined && reason === undefined) continue;

      const message = syntax
        ? `Helm fails on this template, since it renders invalid YAML. ${syntax.message}`
        : `Helm fails on this template with "${reason}".`;
      const span = (syntax && output?.nearestKey(syntax.span.start)) ?? mainPlace(template);
      const switches = this.describe(guards, [this.pathOf(template)]);
      found.set(template, { ...diagnostic('template-fails', message, span), switches });
    }

    return found;
  }

  private async check(
    guards: readonly Guard[],
    probes: readonly Switch[] = [],
    isOnce = false,
  ): Promise<Result[]> {
    const switches = guards.flatMap((guard) => guard.switches);
    const analyses = new Map<Output, DocumentAnalysis>();
    const file = valuesFile([...switches, ...probes]);
    const rendered = await (isOnce ? this.renderer.renderOnce(file) : this.renderer.render(file));
    for (const [name, printed] of rendered) {
      const id = this.templates.findIndex((each) => each.name === name);
      const output = new Output(this.templates[id] ?? parseTemplate(name, ''), id, printed);
      const analysis = this.analyses.get(output.text) ?? (await this.request.analyze(output.text));
      this.request.signal.throwIfAborted();
      this.analyses.set(output.text, analysis);
      analyses.set(output, analysis);
    }

    const printed = new Set(
      [...analyses.keys()].flatMap(({ marks }) => marks.map(({ key }) => key)),
    );
    const keys = [...this.results.keys()].flatMap(({ name, keys }) =>
      this.chart.own.has(name) ? keys : [],
    );
    const unprinted = keys.filter((key) => !key.isCall && !printed.has(key));
    const values = [
      ...this.chart.parts
        .flatMap(({ folder }) => [`${folder}values.yaml`, `${folder}Chart.yaml`])
        .map((name) => this.chart.text(name)),
      ...(this.request.values ?? []).map(({ text }) => text),
    ];
    for (const [output, analysis] of analyses) {
      const diagnostics = analysis.diagnostics.map((each) =>
        withWrittenNumber(each, output, this.templates, values),
      );
      analyses.set(output, { ...analysis, diagnostics });
    }

    const leftOut = this.templates.filter(({ name }) => this.renderer.leftOut.has(name));
    const checker = new RenderChecker({
      chart: this.request.chart,
      namespace: this.request.release?.namespace,
      analyses,
      templates: this.templates,
      isLeftOut: (target) => leftOut.some((each) => mayHold(each, target)),
      mayBeAbsent: (target) =>
        this.chart.missing.length > 0 ||
        (guards.length > 0 && unprinted.some(({ kind }) => mayBe(kind, target))),
      asUnset: (found, key, { template }) =>
        unsetValue(found, key, [template, ...this.templates], this.chart),
      origins: new Origins(this.chart, this.request),
      missing: this.chart.missing,
      switchesFor: (paths, namesAll) => this.describe(guards, paths, namesAll),
      withFormerLabels: (summaries) => {
        // Another release, values file or switch gives other labels without any edit.
        const { chart, release, values: given = [] } = this.request;
        const key = JSON.stringify([
          release,
          given.map(({ name }) => name.replace(chart, '')),
          file,
        ]);
        return this.request.withFormerLabels?.(key, summaries) ?? summaries;
      },
    });
    const needed = [...analyses].filter(([{ template }]) => this.results.has(template));
    return needed.map(([output, analysis]) => ({ ...checker.check(output, analysis), guards }));
  }

  /** Any switch may matter, so each is named or counted. Those that these templates use come first. */
  private describe(guards: readonly Guard[], paths: readonly string[], namesAll = false): string {
    const changesOf = (some: readonly Guard[]): Switch[] =>
      some.flatMap(({ switches }) => switches).filter(({ isChange }) => isChange);
    const all = changesOf(guards);
    const involved = this.templates.filter((each) => paths.includes(this.pathOf(each)));
    const own = guards.filter(({ template }) => involved.includes(template));
    const likely = [
      ...changesOf(own.filter(({ key }) => key.kind !== undefined)),
      ...changesOf(own),
      ...all.filter(({ path }) => involved.some(({ text }) => text.includes(`.Values.${path}`))),
    ];
    const texts = new Set([...likely, ...all].map(switchText));
    const named = [...texts].slice(0, namesAll ? undefined : MAX_NAMED_SWITCHES);
    const more = texts.size - named.length;
    return named.join(', ') + (more === 0 ? '' : ` and ${more} more`);
  }

  /** The first render that shows a finding or a selector counts, since it needs the fewest switches. */
  private merge(
    template: Template,
    probed: readonly Result[],
    { stopped, leftOut }: Pick<Renderer, 'stopped' | 'leftOut'>,
  ): CheckedTemplate {
    const all = this.results.get(template) ?? [];
    const unrendered = this.unrendered(template);
    const first = all.find(({ output }) => output.hasObjects);

    // The probe may change what a template does, so it shows nothing else.
    const ofProbes = probed
      .flatMap(({ output, diagnostics }) => (output.template === template ? diagnostics : []))
      .filter(({ code }) => code === 'pod-labels-in-selector');
    const broken = this.broken.get(template);
    const diagnostics = firstOfEach(
      [...all.flatMap((each) => each.diagnostics), ...ofProbes].concat(
        broken ?? [],
        this.fragile.get(template) ?? [],
      ),
      placeOf,
    );
    const refused = all.flatMap(({ doubtful = [], isRefused }) => (isRefused ? doubtful : []));
    const likely = without(all[0]?.likely ?? [], diagnostics);
    const [doubtful] = without(refused, [...diagnostics, ...likely]);
    const note = broken
      ? undefined
      : this.noteOn(template, stopped.get(template.name), doubtful, unrendered[0]);
    const objects = all.flatMap(({ summary }) => summary?.objects ?? []);
    return {
      text: template.text,
      diagnostics: [...diagnostics, ...likely.map((found) => despiteFail(found, template))],
      selectors: firstOfEach(
        all.flatMap((each) => each.selectors),
        ({ anchor, labels }) => `${anchor.start} ${labels}`,
      ),
      judged: judgedParts(template, all),
      inSecrets: partsAt(template, new Set(all.flatMap(({ output }) => output.secretKeys))),
      hiddenSelectors: unrendered.length + (first?.analysis.summary?.templatedSelectors ?? 0),
      note,
      summary: first && { objects, editedKeys: [] },
      applied:
        stopped.has(template.name) || leftOut.has(template.name) ? undefined : this.appliedOf(all),
    };
  }

  private appliedOf(results: readonly Result[]): AppliedTemplate | undefined {
    const { name, namespace } = this.request.release ?? {};
    if (name === undefined || namespace === undefined) return undefined;

    const plain = results.find(({ guards }) => guards.length === 0);

    // A template that is off applies nothing.
    if (!plain?.applied) return { objects: [], place: (found) => found, keyAt: () => NOWHERE };
    if (!ASKS_CLUSTER.test(plain.output.template.text)) return plain.applied;

    // We render an installation. An upgrade may leave such a Job out, or give it another name.
    const objects = plain.applied.objects.map((each) =>
      each.kind === 'Job' ? { ...each, isRecreated: true } : each,
    );
    return { ...plain.applied, objects };
  }

  /** Gives the first reason why a template was not checked, or only in part. */
  private noteOn(
    template: Template,
    stop?: string,
    doubtful?: Diagnostic,
    off?: Key,
  ): Diagnostic | undefined {
    const note = (text: string, span = mainPlace(template)) =>
      diagnostic('not-checked', text, span);
    const all = this.results.get(template) ?? [];
    const first = all.find(({ output }) => output.hasObjects);
    const failure = isRelevant(template) && !first && this.renderer.leftOut.get(template.name);
    if (failure) return note(`Not checked: Helm fails on this template with "${failure}".`);

    if (stop && isRelevant(template)) {
      return note(
        `Helm stops on this template with "${stop}". It was checked as if that value were empty.`,
      );
    }

    if (all.some(({ output }) => output.hidesSelector)) return note(WITH_SECRET);
    if (doubtful) return note(REFUSED, doubtful.anchor);

    const unconfirmed = all.find(({ isPastLimit }) => isPastLimit)?.doubtful?.[0];
    if (unconfirmed) return note(UNCONFIRMED, unconfirmed.anchor);

    const partly = isRelevant(template) && first && this.whyPartly(first);
    if (partly) return note(partly);

    const what = first ? 'part stays off' : 'template renders nothing';
    return off && note(`Not checked: this ${what}. Set the values that turn it on.`, spanOf(off));
  }

  /** For each selector that is not wholly rendered: its key, its helper's call, or a label in a branch. */
  private unrendered(template: Template): Key[] {
    const keys = template.keys.filter(({ block }) => !block?.helper);
    const isOff = (key: Key): boolean => !this.isRendered({ template, key });
    return keys.flatMap((key) => {
      if (key.isCall) return this.selectorHelpers.has(key.name) && isOff(key) ? key : [];
      if (!isSelectorKey(key)) return [];

      const block = blockOf(template.text, key);
      return keys.find((each) => !each.isCall && contains(block, each.start) && isOff(each)) ?? [];
    });
  }

  private whyPartly({ output, analysis, guards }: Result): string | undefined {
    const { diagnostics, selectors, summary } = analysis;
    const fault = diagnostics.find(isUnread);
    const inPodLabels = output.unknowns.find(({ at }) => {
      const [, parent, ...above] = output.parents(at);

      // A Pod template's labels are nested deeper than the object's own `metadata.labels`.
      return above.length > 2 && /^ *labels:/.test(output.text.slice(parent));
    });
    if (!fault && !inPodLabels && (summary?.templatedSelectors ?? 0) === 0) return undefined;

    const inSelector = output.unknowns.find(({ at }) =>
      selectors.some(({ span }) => contains(span, at)),
    );
    const unknown = inSelector ?? inPodLabels ?? output.unknowns[0];
    const reason = unknown && this.renderer.unknowns.reasons[unknown.reason];
    if (reason !== undefined && reason !== INVENTED) return `Only partly checked: ${reason}.`;
    if (fault === undefined) return undefined;

    const { line } = new LineIndex(output.template.text).positionAt(
      output.nearestKey(fault.span.start).start,
    );
    const values = this.describe(guards, [this.pathOf(output.template)]) || 'the given values';
    const cause =
      reason === undefined ? fault.message : 'A value that we made up may be the cause.';
    return `Only partly checked: with ${values}, what is rendered near line ${line} cannot be read. ${cause}`;
  }
}

/** The parts of a template that Helm has printed in a render that could be read and left no doubt. */
function judgedParts(template: Template, results: readonly Result[]): Span[] {
  const clear = results.filter(
    ({ analysis, doubtful }) => !analysis.diagnostics.some(isUnread) && !doubtful?.length,
  );
  const printed = new Set(clear.flatMap(({ output }) => output.marks.map(({ key }) => key)));
  const inHelpers = printed.size > 0 ? template.keys.filter(({ block }) => block?.helper) : [];
  return partsAt(template, new Set([...printed, ...inHelpers]));
}

/** The spans of a template from each of the `chosen` keys to the next key. */
function partsAt({ keys, text }: Template, chosen: ReadonlySet<Key>): Span[] {
  return keys.flatMap((key, i) =>
    chosen.has(key) ? { start: key.start, end: (keys[i + 1]?.start ?? text.length) - 1 } : [],
  );
}

/** The findings for which none of the `others` has the same code and place. */
function without<T extends Diagnostic>(findings: readonly T[], others: readonly Diagnostic[]): T[] {
  const places = new Set(others.map(placeOf));
  return findings.filter((each) => !places.has(placeOf(each)));
}

/** Lets a render with guessed values fail. The parts that it was meant to show get a note. */
function ignoreChartError(error: unknown): undefined {
  if (!(error instanceof ChartError)) throw error;
}

/** The chart or subchart that a template belongs to, once for each alias under which it is used. */
const partsOf = ({ parts }: ChartFiles, { name }: Template): Part[] =>
  parts.filter(({ folder }) => name.startsWith(`${folder}templates/`));

/**
 * Test values that show whether `podLabels` end up in a selector. A render takes time, so this covers
 * only those that a helper, a variable or a selector itself uses.
 */
function podLabelProbes(chart: ChartFiles, templates: readonly Template[]): Switch[] {
  const paths = templates.flatMap((template) => {
    const { name, text, keys, actions } = template;
    if (!chart.own.has(name)) return [];

    const mayReachSelector = (action: Action): boolean => {
      const key = keys.findLast((each) => isSelectorKey(each) && each.start < action.start);
      const isPassedOn = action.block?.helper !== undefined || /^\$\w+\s*:?=/.test(action.code);
      return isPassedOn || (key !== undefined && contains(blockOf(text, key), action.start));
    };

    return actions
      .flatMap((action) =>
        [...action.code.matchAll(POD_LABELS)].filter(() => mayReachSelector(action)),
      )
      .flatMap(([, path = '']) => partsOf(chart, template).map(({ values }) => values + path));
  });
  const hasParent = (path: string): boolean =>
    Boolean(chart.defaultOf(path.replace(/\.\w+$/, ''))) ||
    chart.parts.some(({ values }) => values === path.replace(/\w+$/, ''));
  const takesMap = (value: unknown): boolean => typeof value !== 'string' && !Array.isArray(value);
  return [...new Set(paths)]
    .filter((path) => hasParent(path) && takesMap(chart.defaultOf(path)))
    .map((path) => ({ path: `${path}.${PROBE}`, value: PROBE, isChange: true }));
}

const isMadeUp = (value: unknown): boolean => /zq\d+unknown/.test(JSON.stringify(value));

function switchText({ path, value }: Switch): string {
  if (isMadeUp(value)) return `a value for ${path}`;
  return `${path}=${Array.isArray(value) ? '[]' : String(value)}`;
}

function firstOfEach<T>(items: readonly T[], keyOf: (item: T) => string): T[] {
  const seen = new Set<string>();
  return items.filter((item) => !seen.has(keyOf(item)) && seen.add(keyOf(item)));
}
