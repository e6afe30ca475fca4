/** Parses and checks a map of labels. */
import { isMap } from 'yaml';
import { invalid, labelKeyErrors, labelValueErrors, type Span } from '#engine/kube/selectors/index';
import type { SelectorRequirement } from '../../model';
import { withLocations } from '../../selectors/checkSelector';
import { mapKeyText, toText, type ScalarValue } from '../../yaml/scalarValue';
import { hasPlaceholder } from '../../yaml/templates';
import {
  scalarValue,
  nodeSpan,
  type YamlEntry,
  type YamlTree,
  type YamlValue,
} from '../../yaml/yamlTree';
import { addSpaceFix } from '../../yaml/missingSpace';
import { moveLabelsFix } from '../editing/shapeFixes';
import { checkType, mapForStringText } from './checkType';
import type { DiagnosticCollector } from '../diagnosticCollector';
import { reportRepeatedKey } from './repeatedKeys';
import {
  keyFixes,
  quoteFix,
  readAsText,
  valueFixes,
  wrongTypeText,
  scalarLocation,
} from '../editing/scalarFixes';

export interface LabelEntry {
  readonly key: string;
  readonly value: string;
  /** Kubernetes accepts both the key and the value. */
  readonly isValid: boolean;
  readonly entry: YamlEntry;
  /** From the key to the value's end. */
  readonly span: Span;
}

/** Converts a valid label of a selector's map into the requirement `key=value`. */
export function labelRequirement(
  tree: YamlTree,
  { key, value, span, entry }: LabelEntry,
): SelectorRequirement {
  const isNull = scalarValue(entry.node)?.as === 'null';
  const placed = { kind: 'label', span, key, operator: '=', values: [value] } as const;
  const isKeyHere = nodeSpan(entry.key)?.start === entry.keySpan.start;
  const keyPart = isKeyHere ? scalarLocation(tree, entry.key, entry) : undefined;
  const valuePart = scalarLocation(tree, entry.node, entry);
  return withLocations(
    isNull ? { ...placed, isNull } : placed,
    keyPart,
    valuePart ? [valuePart] : [],
  );
}

export interface ParsedLabels {
  /** The known labels, valid or not. The last of duplicate keys wins. */
  readonly labels: readonly LabelEntry[];
  /** `labels` has every label of the map. */
  readonly isComplete: boolean;
  /** Labels whose values are templated, or not strings. */
  readonly unknownValues: readonly Pick<LabelEntry, 'key' | 'entry'>[];
  /** The keys of `unknownValues`. Undefined if the map may have more keys, or fewer. */
  readonly invalidKeys: ReadonlySet<string> | undefined;
}

/** A wildcard, as Kyverno has them, or a label with its source, as in Cilium's `k8s:app`. */
export const LABEL_PATTERN = /[*?]|^(?:k8s|any|reserved|container|cidr|node):/;

export const withoutSource = (key: string): string => key.replace(/^[a-z\d-]+:/, '');

export interface LabelRules {
  readonly isTyped: boolean;
  readonly hasWildcards: boolean;
  /** A key may start with its source. */
  readonly isCilium?: boolean;
  /** The API server does not validate these. */
  readonly isUnchecked: boolean;
  /** The map selects objects; otherwise they get its labels. */
  readonly isSelector: boolean;
  readonly isOfService?: boolean;
  /** The field's name in upstream's errors. */
  readonly path: string;
  /** The name in Go's decoder, such as `ObjectMeta.metadata.labels`; undefined if unknown. */
  readonly goField: string | undefined;
}

export const DEFAULT_LABEL_RULES: LabelRules = {
  isTyped: false,
  hasWildcards: false,
  isUnchecked: false,
  isSelector: false,
  path: '',
  goField: undefined,
};

export function noLabels(isComplete: boolean): ParsedLabels {
  const invalidKeys = isComplete ? new Set<string>() : undefined;
  return { labels: [], unknownValues: [], isComplete, invalidKeys };
}

/** Reads a map of labels, and notes which of them are unknown. Reports invalid labels only if a collector is given. */
export function parseLabels(
  tree: YamlTree,
  value: YamlValue,
  rules: LabelRules,
  collector?: DiagnosticCollector,
): ParsedLabels {
  const isCertain = tree.hasCertainKeys(value);
  if (!isMap(value.node)) return noLabels(isCertain && scalarValue(value.node)?.as === 'null');

  const labels = new Map<string, LabelEntry>();
  const unread = new Map<string, YamlEntry>();
  let areKeysKnown = isCertain;
  for (const entry of tree.entries(value)) {
    const { key, label } = new LabelParser(tree, value, entry, rules, collector).parse();
    reportRepeatedKey(collector, labels.get(key ?? '')?.entry, entry);
    reportBareKey(collector, value, entry);
    if (key === undefined) areKeysKnown = false;
    else if (label === undefined) {
      labels.delete(key);
      unread.set(key, entry);
    } else {
      labels.set(key, label);
      unread.delete(key);
    }
  }

  const isComplete = areKeysKnown && unread.size === 0;
  return {
    labels: [...labels.values()],
    unknownValues: [...unread].map(([key, entry]) => ({ key, entry })),
    isComplete,
    invalidKeys: areKeysKnown ? new Set(unread.keys()) : undefined,
  };
}

/** Reports `{app}`, `{app=web}` and `{app:web}`, which YAML reads as a key without a value. */
export function reportBareKey(
  collector: DiagnosticCollector | undefined,
  { node }: YamlValue,
  { key, keySpan, isMissingColon, isBesideTemplate }: YamlEntry,
): void {
  if (!isMissingColon || isBesideTemplate || !isMap(node) || node.flow !== true) return;
  if (hasPlaceholder(String(key.value))) return;

  const message =
    'Without a colon and a space, this is a key without a value, which kubectl apply drops.';
  const fixes = collector && addSpaceFix(collector.tree.text, keySpan, true);
  collector?.add(keySpan, 'read-as-other', message, fixes);
}

class LabelParser {
  private isValid = true;

  constructor(
    private readonly tree: YamlTree,
    private readonly map: YamlValue,
    private readonly entry: YamlEntry,
    private readonly rules: LabelRules,
    private readonly collector: DiagnosticCollector | undefined,
  ) {}

  /** Each result is undefined if unknown. `label` is also undefined if the value is not a string. */
  parse(): { readonly key: string | undefined; readonly label: LabelEntry | undefined } {
    const { entry } = this;
    if (entry.isMissingColon) return { key: undefined, label: undefined };

    const key = this.key();
    const value = this.parseValue();
    if (key === undefined || value === undefined) return { key, label: undefined };

    const { keySpan, span } = entry;
    const end = Math.max(span.end, keySpan.end);
    const whole = { start: keySpan.start, end };
    return { key, label: { key, value, isValid: this.isValid, entry, span: whole } };
  }

  private key(): string | undefined {
    const { key, keySpan } = this.entry;
    const read = scalarValue(key);
    const text = read && mapKeyText(read);
    if (text === undefined || this.tree.isTemplated(text, keySpan) || this.isReplacedByYtt(text)) {
      return undefined;
    }

    const written = typeof key.value === 'string' ? key.value : '';
    if (text !== written) {
      this.addDiagnostic(keySpan, 'read-as-other', readAsText(written, text));
    }

    const errors = labelKeyErrors(this.rules.isCilium ? withoutSource(text) : text);
    this.checkText('label-key', keySpan, text, errors);
    return text;
  }

  private parseValue(): string | undefined {
    const { node, span } = this.entry;
    const read = scalarValue(node);
    if (read === undefined && !this.rules.isTyped) this.checkType();
    const text = read && this.labelText(read);
    if (text === undefined || this.tree.isTemplated(text, span)) return undefined;

    this.checkText('label-value', span, text, labelValueErrors(text));
    return text;
  }

  private checkType(): void {
    const { tree, entry, rules, collector } = this;
    if (collector === undefined) return;

    const isWrapped = entry.key.value === 'matchLabels' && isMap(entry.node);
    if (isWrapped) {
      const owner = rules.isOfService === true ? 'A Service' : 'This field';
      const advice = `${owner} takes the labels directly, without matchLabels.`;
      const fixes = moveLabelsFix(tree, this.map, entry);
      collector.add(entry.keySpan, 'not-a-string', mapForStringText(rules.goField), fixes, advice);
      return;
    }

    const expected = { type: 'string', goField: rules.goField, goType: 'string' } as const;
    checkType(collector, entry, entry.keySpan, expected);
  }

  /** Returns the value as a string, or reports its type and returns undefined. */
  private labelText(read: ScalarValue): string | undefined {
    const { rules } = this;
    if (read.as === 'string') return read.text;

    if (read.as === 'null') {
      if (this.entry.isBesideTemplate) return undefined;

      if (!rules.isTyped) this.reportMissingValue();
      return '';
    }

    if (read.as === 'unknown') return undefined;

    const { node, span } = this.entry;
    const written = String(this.tree.mappedText(node)?.text);
    const fixes = quoteFix(this.tree, node);
    if (!rules.isTyped) {
      this.addDiagnostic(span, 'not-a-string', wrongTypeText(written, read, rules.goField), fixes);
      return undefined;
    }

    const text = toText(read);
    if (text !== undefined && text !== written) {
      this.addDiagnostic(span, 'read-as-other', readAsText(written, text));
    }

    return text;
  }

  private reportMissingValue(): void {
    const { keySpan, span } = this.entry;
    const dropped = this.rules.isSelector
      ? 'drops this label, so that the selector matches more objects'
      : 'drops this label';
    const message = `The value is missing: kubectl apply ${dropped}; kubectl create stores an empty value.`;
    const at = span.end > span.start ? span : keySpan;

    // In a patch, null removes the label.
    this.collector?.addOmission({}, at, 'read-as-other', message);
  }

  /** ytt puts a whole map in the place of such an entry. */
  private isReplacedByYtt(key: string): boolean {
    return key === '_' && this.tree.overlapsTemplate(this.entry.span);
  }

  private checkText(
    code: 'label-key' | 'label-value',
    span: Span,
    text: string,
    [error]: readonly string[],
  ): void {
    if (error === undefined) return;

    this.isValid = false;
    const { tree, entry, rules } = this;
    if (rules.hasWildcards && LABEL_PATTERN.test(text)) return;

    const { message } = invalid(rules.path, { text }, error);
    const fixes =
      code === 'label-key' ? keyFixes(tree, entry.key, text) : valueFixes(tree, entry.node, text);

    // An invalid selector that the API server accepts matches nothing.
    this.addDiagnostic(span, rules.isUnchecked ? 'contradiction' : code, message, fixes);
  }

  private addDiagnostic(
    ...[span, code, message, fixes]: Parameters<DiagnosticCollector['add']>
  ): void {
    this.collector?.addForLabel(String(this.entry.key.value), span, code, message, fixes);
  }
}
