/** Reads the labels that an object's own text suggests for its selector, its Pods or their placement. */
import { columnOf } from '#common/sourceText/lines';
import type { Span } from '#common/sourceText/span';
import { stringValue, type YamlEntry, type YamlTree, type YamlValue } from '../../yaml/yamlTree';
import { isReleaseLabel } from '../checks/checkVersionLabels';
import { CONTROLLER_LABEL, templatePath } from '../summaries/roles';
import type { SelectorRule } from '../fields/selectorFields';
import type { DocumentObject } from '../summaries/summary';

/** Labels to offer. With `selectorKeys`, they can also fill a whole selector. */
export type LabelSource = Pick<
  DocumentObject,
  'labels' | 'labelTemplates' | 'helperKeys' | 'selectorKeys' | 'selectorLines'
> & {
  /** Each key has the object's name as its value, and one of them is enough. */
  readonly isName?: boolean;
};

/** The field at the cursor. `placement` is topology spread or anti-affinity. */
type OwnField = 'selector' | 'podLabels' | 'placement';

/** Keys whose value usually is the workload's name. */
export const NAME_KEYS = ['app', 'app.kubernetes.io/name', 'k8s-app', 'name'];

/** With the instance and the component, which tell apart the workloads of one app. */
export const NAMING_KEYS = [
  ...NAME_KEYS,
  ...['instance', 'component'].flatMap((key) => [key, `app.kubernetes.io/${key}`]),
];

/** A template that writes whole lines, such as `{{- include "shop.labels" . | nindent 4 }}`. */
const CALL = /\{\{-? *([^{}\n]{1,300}\|) *n?indent (\d+) *-?\}\}/g;

/** Whether a selector may ask for the label: neither a controller nor the next release changes it. */
export function isStableLabel(key: string, value: string, name?: string): boolean {
  return !CONTROLLER_LABEL.test(key) && !isReleaseLabel(key, value, name);
}

/** `web` for the Deployments `web-deployment` and `web-deploy`. */
export function nameWithoutKind(name: string, kind: string): string {
  return name.replace(/-([a-z]{3,})$/, (ending, word: string) =>
    kind.toLowerCase().startsWith(word) ? '' : ending,
  );
}

/** Keeps the labels that name the object. Others may change, such as a switch for a sidecar. */
export function withNamingSelector(source: LabelSource, names: readonly string[]): LabelSource {
  const { labels, labelTemplates, selectorKeys, selectorLines } = source;
  if (selectorKeys === undefined) return source;

  const written = (key: string): string => labelTemplates?.get(key) ?? labels.get(key) ?? '';
  const usual = selectorKeys.filter(
    (key) => NAMING_KEYS.includes(key) || written(key).includes('.Release.Name'),
  );
  const hasName = (key: string): boolean => names.some((name) => name === labels.get(key));
  const kept = usual.length > 0 || selectorLines ? usual : selectorKeys.filter(hasName);
  const isKept = (line: string): boolean =>
    line.startsWith('{{') || kept.some((key) => line.startsWith(`${key}:`));
  return { ...source, selectorKeys: kept, selectorLines: selectorLines?.filter(isKept) };
}

/** Says how a workload's field relates to its own Pods: as their labels, selector or placement, or not at all. */
export function ownFieldOf({ path, form, resource, options }: SelectorRule): OwnField | undefined {
  if (resource !== 'pods') return undefined;
  if (form === 'labels') return 'podLabels';
  if (options.hasTemplate) return 'selector';
  return form === 'keys' || /topologySpread|podAntiAffinity/.test(path) ? 'placement' : undefined;
}

export class OwnLabels {
  constructor(
    private readonly tree: YamlTree,
    /** The tree's text with its templates. */
    private readonly text: string,
    private readonly object: YamlValue,
  ) {}

  /** The best source first. */
  sourcesFor(field: OwnField, kind: string): LabelSource[] {
    const selector = this.at('spec.selector.matchLabels') ?? this.at('spec.selector');
    const pods = `${templatePath(kind)}metadata.labels`;
    if (field === 'placement') return [selector, this.stableAt(pods)].flatMap((it) => it ?? []);

    const metadata = this.stableAt('metadata.labels');
    if (field === 'podLabels' && selector) return metadata ? [selector, metadata] : [selector];

    const source = (field === 'selector' && this.stableAt(pods)) || metadata;
    return source ? [source] : this.fromName(kind);
  }

  /** Undefined if the map has no labels that pass the test. */
  at(path: string, isWanted?: (key: string, value: string) => boolean): LabelSource | undefined {
    const { tree } = this;
    const map = tree.fieldAt(this.object, path);
    if (map === undefined) return undefined;

    const entries = tree
      .entries(map)
      .filter((it) => stringValue(it) !== undefined && !tree.overlapsTemplate(it.keySpan))
      .filter((it) => tree.isSameBranch(it.keySpan, map.keySpan))
      .map((entry) => [String(entry.key.value), entry] as const)
      .filter(([key, entry]) => isWanted?.(key, this.written(entry)) !== false);
    const calls = callsIn(tree, this.text, map.keySpan, map);
    if (entries.length + calls.length === 0) return undefined;

    const source = this.sourceOf(entries);
    const lines = entries.map(
      ([key, { span }]) => `${key}: ${this.text.slice(span.start, span.end)}`,
    );
    return calls.length > 0 ? { ...source, selectorLines: [...calls, ...lines] } : source;
  }

  private stableAt(path: string): LabelSource | undefined {
    const name = this.tree.fieldAt(this.object, 'metadata.name');
    const source = this.at(path, (key, value) => isStableLabel(key, value, stringValue(name)));

    // Any other helper may write the chart's version too.
    const isSafe = (line: string): boolean =>
      !line.startsWith('{{') || /selector|match/i.test(line);
    return source?.selectorLines?.every(isSafe) === false
      ? { labels: source.labels, labelTemplates: source.labelTemplates }
      : source;
  }

  /** Offers the name without its kind first: `web-deployment` mostly has `app: web`. */
  private fromName(kind: string): LabelSource[] {
    const name = this.tree.fieldAt(this.object, 'metadata.name');
    if (name === undefined || stringValue(name) === undefined) return [];

    const full = { ...this.sourceOf(NAME_KEYS.map((key) => [key, name])), isName: true };
    const short = nameWithoutKind(this.written(name), kind);
    return [{ ...full, labels: new Map(NAME_KEYS.map((key) => [key, short])) }, full];
  }

  private sourceOf(entries: readonly (readonly [string, YamlEntry])[]): LabelSource {
    const written = ([key, entry]: (typeof entries)[number]) => [key, this.written(entry)] as const;
    const templated = entries.filter(([, { span }]) => this.tree.overlapsTemplate(span));
    return {
      labels: new Map(entries.map(written)),
      labelTemplates: new Map(templated.map(written)),
      selectorKeys: entries.map(([key]) => key),
    };
  }

  private written(entry: YamlEntry): string {
    const { start, end } = entry.span;
    return this.tree.overlapsTemplate(entry.span)
      ? this.text.slice(start, end)
      : (stringValue(entry) ?? '');
  }
}

/** The calls that write labels into a map. Skips those under a condition, and those that write the keys after it. */
export function callsIn(tree: YamlTree, text: string, key: Span, { region }: YamlValue): string[] {
  return [...text.slice(key.end, region.end).matchAll(CALL)].flatMap((call) => {
    const start = key.end + call.index;
    const isInside = Number(call[2]) > columnOf(text, key.start);
    const isCertain = tree.isSameBranch({ start, end: start }, key);
    return isInside && isCertain ? `{{- ${call[1]} nindent 0 }}` : [];
  });
}
