/** Checks `matchExpressions`, `matchFields` and other lists of requirements. */
import { isMap, isScalar, isSeq } from 'yaml';
import { nearest } from '#common/input/nearest';
import {
  labelValueErrors,
  parseInt64,
  type FieldError,
  type LabelSelectorExpression,
  type Span,
  child,
  notSupported,
  validateLabelExpression,
  validateNodeFieldRequirement,
  validateNodeRequirement,
  type Operator,
} from '#engine/kube/selectors/index';
import type { DiagnosticCode, CodeAction } from '../../diagnostics';
import type { TextLocation, SelectorRequirement, CompletionChoice } from '../../model';
import { contradictionText, withLocations } from '../../selectors/checkSelector';
import { scalarValue, type YamlNode, type YamlTree, type YamlValue } from '../../yaml/yamlTree';
import { LABEL_PATTERN, withoutSource } from './checkLabels';
import { checkType, checkString } from './checkType';
import type { DiagnosticCollector } from '../diagnosticCollector';
import { keyFixes, replaceScalarFix, valueFixes, scalarLocation } from '../editing/scalarFixes';
import type { OperatorSet } from '../fields/selectorFields';

export interface ExpressionRules {
  readonly kind: RequirementKind;
  /** The field path of the list. */
  readonly path: string;
  /** How the decoder calls the list's items, such as `LabelSelectorRequirement.spec.selector.matchExpressions`. */
  readonly goField: string | undefined;
  readonly hasWildcards: boolean;
  /** A key may start with its source. */
  readonly isCilium?: boolean;
  /** The API server does not validate these. */
  readonly isUnchecked: boolean;
  /** The API server does not validate the values. */
  readonly isLenient: boolean;
}

export interface ParsedExpression {
  /** Undefined if a part is unknown. */
  readonly expression: LabelSelectorExpression | undefined;
  /** Undefined if a part is unknown or invalid. */
  readonly requirement: SelectorRequirement | undefined;
}

export function parseExpressions(
  collector: DiagnosticCollector,
  list: YamlValue,
  rules: ExpressionRules,
): ParsedExpression[] {
  return collector.tree
    .items(list)
    .map((value, i) =>
      new ExpressionParser(collector, value, rules, `${rules.path}[${i}]`).parse(),
    );
}

/** A string without templates or placeholders. */
interface ScalarPart {
  readonly text: string;
  readonly node: YamlNode;
  readonly span: Span;
  /** False if the value comes from an alias or a merge. */
  readonly isEditable: boolean;
}

/** `open` if a template or placeholder sets the final value. */
type ExpressionPart = ScalarPart | 'absent' | 'open';

class ExpressionParser {
  private readonly tree: YamlTree;
  private readonly key: ExpressionPart;
  private readonly operator: ExpressionPart;
  private readonly values: readonly ExpressionPart[] | 'absent' | 'open';

  constructor(
    private readonly collector: DiagnosticCollector,
    private readonly value: YamlValue,
    private readonly rules: ExpressionRules,
    private readonly path: string,
  ) {
    this.tree = collector.tree;
    this.key = this.field('key');
    this.operator = this.field('operator');
    this.values = this.parseValues();
  }

  parse(): ParsedExpression {
    const { value } = this;

    // The API server reads null as a requirement without fields.
    const isNull = isScalar(value.node) && scalarValue(value.node)?.as === 'null';
    if (!isMap(value.node) && !isNull) return { expression: undefined, requirement: undefined };

    const isWhole = this.tree.hasCertainKeys(value);
    const expression = this.expression();
    const parts = this.knownParts();
    const key = this.rules.isCilium ? withoutSource(parts.key) : parts.key;
    const faults = validateRequirement(this.rules.kind, { ...parts, key }, this.path);
    for (const fault of faults) this.reportError(fault, isWhole);
    const isValid = isWhole && expression !== undefined && faults.length === 0;
    return {
      expression: isWhole ? expression : undefined,
      requirement: isValid ? this.requirement(expression) : undefined,
    };
  }

  private field(name: 'key' | 'operator'): ExpressionPart {
    const entry = this.tree.field(this.value, name);
    return entry === undefined ? 'absent' : this.part(entry, entry.keySpan, name);
  }

  private parseValues(): readonly ExpressionPart[] | 'absent' | 'open' {
    const entry = this.tree.field(this.value, 'values');
    if (entry === undefined || this.tree.lacks(this.value, 'values')) return 'absent';

    const expected = { type: 'list', goField: this.goField('values'), goType: '[]string' } as const;
    checkType(this.collector, entry, entry.keySpan, expected);
    if (!isSeq(entry.node) || !this.tree.hasCertainKeys(entry)) return 'open';
    return this.tree.items(entry).map((item) => this.part(item, entry.keySpan, 'values'));
  }

  private part(value: YamlValue, anchor: Span, name: string): ExpressionPart {
    const { node, span, isEditable, isBesideTemplate } = value;
    const owner = this.rules.kind === 'label' ? 'LabelSelector' : 'NodeSelector';
    const goType = name === 'operator' ? `v1.${owner}Operator` : 'string';
    const goField = this.goField(name);
    checkType(this.collector, value, anchor, { type: 'string', goField, goType });
    const text = checkString(this.collector, value, goField, goType);
    const mayBeFilled = isBesideTemplate && scalarValue(node)?.as === 'null';
    return !node || text === undefined || mayBeFilled ? 'open' : { text, node, span, isEditable };
  }

  private goField(name: string): string | undefined {
    return this.rules.goField && `${this.rules.goField}.${name}`;
  }

  private expression(): LabelSelectorExpression | undefined {
    const { key, operator, values } = this;
    if (key === 'open' || operator === 'open' || values === 'open') return undefined;
    if (values !== 'absent' && values.includes('open')) return undefined;
    return this.knownParts();
  }

  /** Replaces unknown parts with empty strings. */
  private knownParts(): LabelSelectorExpression {
    const { key, operator, values } = this;
    return {
      key: textOr(key),
      operator: textOr(operator),
      values: typeof values === 'string' ? null : values.map(textOr),
    };
  }

  /** Reports a fault only if it is certain. */
  private reportError(fault: FieldError, isWhole: boolean): void {
    const about = fault.field.slice(this.path.length + 1);
    if (about === 'values') {
      this.reportValueCount(fault, isWhole);
      return;
    }

    const [name, field] = this.fieldNamed(about);
    if (field === 'open' || (field === 'absent' && !isWhole)) return;
    if (this.isPattern(field)) return;

    const span = field === 'absent' ? this.firstLine() : field.span;
    const isLenient = this.rules.isLenient && name === 'value' && field !== 'absent';
    const message = isLenient ? warningText(fault.field, field.text) : fault.message;

    // If the API server accepts the invalid requirement, the selector just matches nothing.
    const code = isLenient || this.rules.isUnchecked ? 'contradiction' : CODE_BY_PART[name];
    this.collector.add(span, code, message, this.fixes(name, field));
  }

  private reportValueCount(fault: FieldError, isWhole: boolean): void {
    const { operator, values } = this;
    if (!isWhole || typeof operator === 'string' || values === 'open') return;

    const entry = this.tree.field(this.value, 'values');
    const span = entry === undefined ? operator.span : entry.keySpan;
    const code = this.rules.isUnchecked ? 'contradiction' : 'values';
    this.collector.add(span, code, fault.message);
  }

  private fieldNamed(about: string): readonly [keyof typeof CODE_BY_PART, ExpressionPart] {
    if (about === 'key') return ['key', this.key];
    if (about === 'operator') return ['operator', this.operator];

    const index = Number(/\d+/.exec(about)?.[0]);
    const field = typeof this.values === 'string' ? 'open' : (this.values[index] ?? 'open');
    return ['value', field];
  }

  private fixes(name: keyof typeof CODE_BY_PART, field: ExpressionPart): CodeAction[] {
    if (typeof field === 'string') return [];

    const { tree, rules } = this;
    const { node, text } = field;
    if (name === 'key' && rules.kind === 'nodeField') {
      return NODE_FIELDS.flatMap((each) => replaceScalarFix(tree, node, each.text));
    }

    if (name === 'key') return keyFixes(tree, node, text);
    if (name === 'value') return valueFixes(tree, node, text);

    return similarOperators(rules.kind, text)
      .flatMap((operator) => replaceScalarFix(tree, node, operator))
      .map((fix, i) => ({ ...fix, isPreferred: i === 0 }));
  }

  private isPattern(field: ExpressionPart): boolean {
    return this.rules.hasWildcards && typeof field !== 'string' && LABEL_PATTERN.test(field.text);
  }

  /** The first line of what is written. */
  private firstLine(): Span {
    const { start, end } = this.value.span;

    // Search only the value: the whole document may be on one line.
    const line = this.tree.text.slice(start, end).indexOf('\n');
    return { start, end: line < 0 ? end : start + line };
  }

  private requirement(expression: LabelSelectorExpression): SelectorRequirement | undefined {
    const { value, rules } = this;
    const { key } = expression;
    if (this.hasInvalidBound(expression)) return undefined;

    const asText = toTextOperator(expression);
    const kind = rules.kind === 'nodeField' ? 'field' : 'label';
    return asText && this.withParts({ kind, span: value.span, key, ...asText });
  }

  /** The values' places where they are written as they are asked for. */
  private withParts(requirement: SelectorRequirement): SelectorRequirement {
    const written = typeof this.values === 'string' ? [] : this.values;
    const isSame = requirement.values.every((text, i) => text === textOr(written[i] ?? 'absent'));
    const parts = written.flatMap((field) => this.partOf(field) ?? []);
    return withLocations(requirement, this.partOf(this.key), isSame ? parts : []);
  }

  private partOf(field: ExpressionPart): TextLocation | undefined {
    return typeof field === 'string' ? undefined : scalarLocation(this.tree, field.node, field);
  }

  /** Kubernetes accepts a bound that is not a number, but no label matches it. */
  private hasInvalidBound({ key, operator, values }: LabelSelectorExpression): boolean {
    if (!/^[GL]te?$/.test(operator) || parseInt64(values?.[0] ?? '') !== undefined) return false;

    const field = typeof this.values === 'string' ? undefined : this.values[0];
    if (field === undefined || typeof field === 'string') return true;

    const text = contradictionText({ key, why: 'the value is not a whole number' });
    this.collector.add(field.span, 'contradiction', text);
    return true;
  }
}

const CODE_BY_PART = {
  key: 'label-key',
  operator: 'operator',
  value: 'label-value',
} as const satisfies Record<string, DiagnosticCode>;

/**
 * The API server's warning about an invalid value in a node selector. Upstream:
 * `GetWarningsForNodeSelectorTerm` (`k8s.io/kubernetes/pkg/api/node/util.go`).
 */
function warningText(field: string, value: string): string {
  return `${field}: ${value} is invalid, ${labelValueErrors(value)[0] ?? ''}`;
}

function textOr(field: ExpressionPart): string {
  return typeof field === 'string' ? '' : field.text;
}

// Operators.

/** What a list of requirements is about; `nodeField` is `matchFields` of a node selector term. */
export type RequirementKind = OperatorSet | 'nodeField';

const OPERATORS_WITH_DETAILS: readonly CompletionChoice[] = [
  { text: 'In', detail: 'label has one of these values' },
  { text: 'NotIn', detail: 'label is missing or has another value' },
  { text: 'Exists', detail: 'label exists' },
  { text: 'DoesNotExist', detail: 'label is missing' },
  { text: 'Gt', detail: 'label is a number greater than the value' },
  { text: 'Lt', detail: 'label is a number less than the value' },
  { text: 'Gte', detail: 'label is a number, at least the value' },
  { text: 'Lte', detail: 'label is a number, at most the value' },
];

const OPERATOR_COUNTS: Readonly<Record<RequirementKind, number>> = {
  nodeField: 2,
  inOnly: 2,
  label: 4,
  review: 4,
  node: 6,
  karpenter: 8,
};

/** Upstream: `nodeFieldSelectorValidators` (`k8s.io/kubernetes/pkg/apis/core/validation`). */
export const NODE_FIELDS: readonly CompletionChoice[] = [
  { text: 'metadata.name', detail: 'the only supported field' },
];

export function operatorChoices(kind: RequirementKind): readonly CompletionChoice[] {
  return OPERATORS_WITH_DETAILS.slice(0, OPERATOR_COUNTS[kind]);
}

/** Validates a selector's expression by the rules for its kind, with Kubernetes' own error texts. */
export function validateRequirement(
  kind: RequirementKind,
  expression: LabelSelectorExpression,
  path: string,
): FieldError[] {
  switch (kind) {
    case 'label':
      return validateLabelExpression(expression, path);
    case 'review':
      return validateLabelExpression(expression, path, { allowUnknownOperator: true });
    case 'node':
      return validateNodeRequirement(expression, path);
    case 'nodeField':
      return validateNodeFieldRequirement(expression, path);
    case 'inOnly':
    case 'karpenter':
      return validateCustomRequirement(kind, expression, path);
  }
}

/** Validates a requirement like a node selector's, but with the operators that the custom kind's schema lists. */
function validateCustomRequirement(
  kind: RequirementKind,
  expression: LabelSelectorExpression,
  path: string,
): FieldError[] {
  const names = operatorChoices(kind).map(({ text }) => text);
  const { operator } = expression;
  if (!names.includes(operator)) {
    return [notSupported(child(path, 'operator'), { text: operator }, [...names].sort())];
  }

  // `Gte` and `Lte` take the same values as `Gt` and `Lt`, which the validation knows.
  return validateNodeRequirement({ ...expression, operator: operator.replace(/te$/, 't') }, path);
}

/** Operators of other languages, in lowercase and without separators. */
const OTHER_NAMES: ReadonlyMap<string, string> = new Map([
  ['=', 'In'],
  ['==', 'In'],
  ['equals', 'In'],
  ['equal', 'In'],
  ['eq', 'In'],
  ['!=', 'NotIn'],
  ['notequals', 'NotIn'],
  ['notequal', 'NotIn'],
  ['ne', 'NotIn'],
  ['neq', 'NotIn'],
  ['!', 'DoesNotExist'],
  ['notexists', 'DoesNotExist'],
  ['notexist', 'DoesNotExist'],
  ['absent', 'DoesNotExist'],
  ['present', 'Exists'],
  ['>', 'Gt'],
  ['greaterthan', 'Gt'],
  ['<', 'Lt'],
  ['lessthan', 'Lt'],
  ['>=', 'Gte'],
  ['<=', 'Lte'],
]);

/** The operators that may be meant, the likeliest first. */
export function similarOperators(kind: RequirementKind, written: string): string[] {
  const names = operatorChoices(kind).map(({ text }) => text);
  const plain = written.toLowerCase().replace(/[\s_-]/g, '');
  const same = names.filter((name) => name.toLowerCase() === plain);
  const other = OTHER_NAMES.get(plain);
  const known = other !== undefined && names.includes(other) ? [other] : [];
  return [...new Set([...same, ...known, ...(same.length > 0 ? [] : nearest(written, names))])];
}

const TEXT_OPERATORS: ReadonlyMap<string, Operator> = new Map<string, Operator>([
  ['In', 'in'],
  ['NotIn', 'notin'],
  ['Exists', 'exists'],
  ['DoesNotExist', '!'],
  ['Gt', 'gt'],
  ['Lt', 'lt'],
]);

/** Converts a valid expression's operator and values to those of a text selector, if it has such a form. */
export function toTextOperator({
  operator,
  values,
}: LabelSelectorExpression): Pick<SelectorRequirement, 'operator' | 'values'> | undefined {
  const name = TEXT_OPERATORS.get(operator);
  if (name !== undefined) return { operator: name, values: values ?? [] };

  const bound = parseInt64(values?.[0] ?? '');
  if (bound === undefined) return undefined;

  // A text selector has no `>=` or `<=`, so move the bound by one.
  return operator === 'Gte'
    ? { operator: 'gt', values: [String(bound - 1n)] }
    : { operator: 'lt', values: [String(bound + 1n)] };
}
