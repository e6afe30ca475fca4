/**
 * Checks the selectors of a Helm chart. Start here. Helm renders a copy with the given values, and
 * again with the optional objects switched on; the checks of plain manifests read the output.
 */
import { join } from 'node:path';
import { contains } from '../common/sourceText/span';
import { diagnostic } from '../language/diagnostics';
import type { DocumentAnalysis } from '../language/documentAnalysis';
import { isUnread, RenderChecker, type RenderedTemplate } from './checkRender';
import {
  CHART_LIMITS,
  ChartError,
  type ChartRequest,
  type CheckedChart,
  type CheckedTemplate,
} from './model';
import { mainPlace, Output, PROBE } from './output';
import { ChartFiles } from './readChart';
import { isNeeded, Renderer } from './renderer';
import {
  GuardReader,
  nextGuards,
  parseValues,
  valueAt,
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
  type Template,
} from './template';

const TEMPLATE = /^(?:charts\/[^/]+\/)*templates\//;
const MAX_NAMED_SWITCHES = 4;
/** Not worth a note: the chart leaves such a value to its user. */
const INVENTED = 'we made this value up';

/** Rejects with the signal's reason. Leaves no process or folder behind. */
export async function checkChart(request: ChartRequest): Promise<CheckedChart> {
  let renderer: Renderer | undefined;
  try {
    const chart = new ChartFiles(request);
    await chart.read();
    if (chart.isLibrary) return { templates: new Map() };
    renderer = new Renderer(request);
    return { templates: await new ChartCheck(request, chart, renderer).run() };
  } catch (error) {
    request.signal.throwIfAborted();
    // Whatever a chart's files cause, the other charts are still checked.
    return {
      failure: error instanceof Error ? error.message : String(error),
      templates: new Map(),
    };
  } finally {
    renderer?.dispose();
  }
}

interface Result extends RenderedTemplate {
  readonly output: Output;
  readonly analysis: DocumentAnalysis;
}

class ChartCheck {
  /** Includes those of subcharts. */
  private readonly templates: readonly Template[];
  /** The chart's own templates, with a result for each render in which they print something. */
  private readonly results = new Map<Template, Result[]>();
  private readonly analyses = new Map<string, DocumentAnalysis>();

  constructor(
    private readonly request: ChartRequest,
    private readonly chart: ChartFiles,
    private readonly renderer: Renderer,
  ) {
    const names = [...chart.files.keys()].filter((name) => TEMPLATE.test(name));
    this.templates = names.map((name) => parseTemplate(name, chart.text(name)));
    for (const each of this.templates.filter(isNeeded))
      if (each.name.startsWith('templates/') && !isPartial(each.name)) this.results.set(each, []);
  }

  async run(): Promise<Map<string, CheckedTemplate>> {
    const { renderer, templates, results } = this;
    renderer.copy(this.chart.files, templates);
    const values = parseValues(this.chart.text('values.yaml'));
    const probes = podLabelProbes(templates, values);
    const reader = new GuardReader(templates, values, renderer.unknowns.word(INVENTED));
    const all = [...results.keys()].flatMap((each) => reader.guardsOf(each));
    const tried: Guard[] = [];
    await this.check(probes, []);
    for (let i = 1; i < CHART_LIMITS.renders; i++) {
      const guards = nextGuards(
        all.filter((guard) => !this.isRendered(guard)),
        tried,
      );
      if (guards.length === 0) break;
      tried.push(...guards);
      try {
        await this.check(probes, guards);
      } catch (error) {
        // What our guesses were meant to render gets a note.
        if (error instanceof ChartError) break;
        throw error;
      }
    }
    return new Map([...results].map(([each, all]) => [this.pathOf(each), this.merge(each, all)]));
  }

  private pathOf({ name }: Template): string {
    return join(this.request.chart, name);
  }

  private isRendered({ template, key }: Pick<Guard, 'template' | 'key'>): boolean {
    const all = this.results.get(template) ?? [];
    return all.some(
      ({ output }) => key === undefined || output.marks.some((mark) => mark.key === key),
    );
  }

  private async check(probes: readonly Switch[], guards: readonly Guard[]): Promise<void> {
    const switches = guards.flatMap((guard) => guard.switches);
    const analyses = new Map<Output, DocumentAnalysis>();
    for (const [name, printed] of await this.renderer.render(
      valuesFile([...switches, ...probes]),
    )) {
      const id = this.templates.findIndex((each) => each.name === name);
      const output = new Output(this.templates[id] ?? parseTemplate(name, ''), id, printed);
      const analysis = this.analyses.get(output.text) ?? (await this.request.analyze(output.text));
      this.request.signal.throwIfAborted();
      this.analyses.set(output.text, analysis);
      if (/^[^\s#-]/m.test(output.text)) analyses.set(output, analysis);
    }
    const printed = new Set(
      [...analyses.keys()].flatMap(({ marks }) => marks.map(({ key }) => key)),
    );
    const keys = [...this.results.keys()].flatMap((each) => each.keys);
    const leftOut = this.templates.filter(({ name }) => this.renderer.leftOut.has(name));
    const checker = new RenderChecker({
      chart: this.request.chart,
      analyses,
      isLeftOut: (target) => leftOut.some((each) => mayHold(each, target)),
      mayBeAbsent: (target) =>
        this.chart.missing.length > 0 ||
        (guards.length > 0 && keys.some((key) => !printed.has(key) && mayBe(key.kind, target))),
      switchesFor: (paths) => describe(this.needed(guards, paths)),
    });
    for (const [output, analysis] of analyses)
      this.results
        .get(output.template)
        ?.push({ ...checker.check(output, analysis), output, analysis });
  }

  /** The switches of these templates' objects, or else those that the templates mention. */
  private needed(guards: readonly Guard[], paths: readonly string[]): Switch[] {
    const changesOf = (some: readonly Guard[]): Switch[] =>
      some.flatMap(({ switches }) => switches).filter(({ isChange }) => isChange);
    const involved = this.templates.filter((each) => paths.includes(this.pathOf(each)));
    const own = guards.filter(({ template }) => involved.includes(template));
    const mentioned = changesOf(guards).filter(({ path }) =>
      involved.some(({ text }) => text.includes(`.Values.${path}`)),
    );
    const choices = [
      changesOf(own.filter(({ key }) => key?.kind !== undefined)),
      changesOf(own),
      mentioned,
    ];
    return choices.find(({ length }) => length > 0) ?? changesOf(guards);
  }

  /** The first render that shows a finding or a selector counts, since it needs the fewest switches. */
  private merge(template: Template, all: readonly Result[]): CheckedTemplate {
    const keys = template.keys.filter((key) => isSelectorKey(key) && !key.block?.helper);
    const unrendered = keys.filter((key) => !this.isRendered({ template, key }));
    const [first] = all;
    const why = first ? this.whyPartly(first) : this.whyNot(template, keys.length);
    const reason = isRelevant(template) ? why : undefined;
    const objects = all.flatMap(({ summary }) => summary?.objects ?? []);
    return {
      text: template.text,
      diagnostics: firstOfEach(
        all.flatMap((each) => each.diagnostics),
        ({ code, span }) => `${code} ${span.start}`,
      ),
      selectors: firstOfEach(
        all.flatMap((each) => each.selectors),
        ({ anchor, labels }) => `${anchor.start} ${labels}`,
      ),
      hiddenSelectors: unrendered.length + (first?.analysis.summary?.templatedSelectors ?? 0),
      note:
        reason === undefined ? undefined : diagnostic('not-checked', reason, mainPlace(template)),
      summary: first && { objects, editedKeys: [] },
    };
  }

  private whyNot({ name }: Template, selectors: number): string | undefined {
    const failure = this.renderer.leftOut.get(name);
    if (failure !== undefined) return `Not checked: Helm fails on this template with "${failure}".`;
    return selectors === 0
      ? undefined
      : 'Not checked: this template renders nothing. Set the values that turn it on.';
  }

  private whyPartly({ output, analysis }: Result): string | undefined {
    const { diagnostics, selectors, summary } = analysis;
    const isBroken = diagnostics.some(isUnread);
    if (!isBroken && (summary?.templatedSelectors ?? 0) === 0) return undefined;
    const inSelector = output.unknowns.find(({ at }) =>
      selectors.some(({ span }) => contains(span, at)),
    );
    const reason = this.renderer.unknowns.reasons[(inSelector ?? output.unknowns[0])?.reason ?? -1];
    if (reason !== undefined && reason !== INVENTED) return `Only partly checked: ${reason}.`;
    return isBroken
      ? 'Only partly checked: what this template renders is too large, or not valid YAML.'
      : undefined;
  }
}

function podLabelProbes(templates: readonly Template[], values: unknown): Switch[] {
  return templates
    .filter(({ name }) => name.startsWith('templates/'))
    .flatMap(({ text }) => [
      ...text.matchAll(/\.Values\.((?:\w+\.){0,9}\w{0,20}[pP]od(?:Extra)?Labels)\b/g),
    ])
    .map(([, path = '']) => ({ path, current: valueAt(values, path) }))
    .filter(({ path }) => !path.includes('.') || valueAt(values, path.replace(/\.\w+$/, '')))
    .filter(({ current }) => typeof current !== 'string' && !Array.isArray(current))
    .map(({ path }) => ({ path: `${path}.${PROBE}`, value: PROBE, isChange: true }));
}

function describe(changes: readonly Switch[]): string {
  const texts = changes.map(({ path, value }) =>
    /zq\d+unknown/.test(JSON.stringify(value)) ? `a value for ${path}` : `${path}=${String(value)}`,
  );
  const all = [...new Set(texts)];
  const more = all.splice(MAX_NAMED_SWITCHES).length;
  return all.join(', ') + (more === 0 ? '' : ` and ${more} more`);
}

function firstOfEach<T>(items: readonly T[], keyOf: (item: T) => string): T[] {
  const seen = new Set<string>();
  return items.filter((item) => !seen.has(keyOf(item)) && seen.add(keyOf(item)));
}
