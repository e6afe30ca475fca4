/** Checks one field that holds a selector or labels. */
import { isMap, isSeq } from 'yaml';
import { invalid, labelKeyErrors, required, missingNodeTerms } from '#engine/kube/selectors/index';
import type { SelectorInfo, SelectorRequirement } from '../../model';
import { contradictionText, DUPLICATE } from '../../selectors/checkSelector';
import { findContradictions, findDuplicates } from '../../selectors/contradictions';
import { removeListItem } from '../../yaml/editYaml';
import { findUnknownTag } from '../../yaml/unknownTag';
import {
  scalarValue,
  type YamlTree,
  type YamlValue,
  type YamlEntry,
  stringValue,
} from '../../yaml/yamlTree';
import { parseExpressions, type ParsedExpression, type RequirementKind } from './checkExpressions';
import {
  noLabels,
  parseLabels,
  type ParsedLabels,
  labelRequirement,
  type LabelRules,
  type LabelEntry,
} from './checkLabels';
import { ADVICE } from '../../advice';
import { checkEmptyValues } from './checkEmptyValues';
import { ciliumSelector } from '../summaries/ciliumSelector';
import { checkIndentation } from './checkIndentation';
import { checkType, type ValueType, checkString } from './checkType';
import { checkMatchLabelKeys } from './checkMatchLabelKeys';
import { checkSpreadSelector, checkSpread, EMPTY_SPREAD } from './checkSpread';
import { checkGeneratedSelector, checkTemplateLabels } from './checkTemplateLabels';
import {
  reportDeprecatedKey,
  reportDeprecatedExpressions,
  reportDeprecatedLabels,
} from './deprecatedLabels';
import type { DiagnosticCollector } from '../diagnosticCollector';
import { isWorkloadSelector, mayRewrite } from '../editing/immutableSelectors';
import { goFieldPath, type KubeObject } from '../fields/kubeObject';
import { reportRepeatedKey } from './repeatedKeys';
import {
  checkMembers,
  LABEL_SELECTOR_MEMBERS,
  reportUnknownFields,
  reportMisspelledField,
} from './unknownFields';
import { keyFixes } from '../editing/scalarFixes';
import {
  type SelectorForm,
  type ManifestSelectorField,
  visitSelectorFields,
} from '../fields/selectorFields';
import {
  emptyMeaning,
  selectorTarget,
  alternatives,
  selectorSpan,
  type ParsedSelector,
} from '../fields/selectorInfo';
import {
  type SelectableFieldLookup,
  type TextSelectorPlace,
  checkTextSelector,
} from './textSelectors';
import type { LintDocument } from '../lintDocument';
import { optionalFix } from '../../diagnostics';

/** Checks the fields that the table lists for the object's kind. */
export function checkSelectorFields(
  collector: DiagnosticCollector,
  object: KubeObject,
  { fields }: LintDocument,
): void {
  const checker = new FieldChecker(collector, object, fields);
  visitSelectorFields(collector.tree, object.selectorFields, object.value, {
    visitField: (field) => {
      checkIndentation(collector, object, field);
      if (hasExpectedType(collector, object, field)) checker.check(field);
    },
    visitRepeated: (entry, later) => reportRepeatedKey(collector, entry, later),
    visitMisspelled: (entry, path, meant) => {
      if (object.isBuiltIn) reportMisspelledField(collector, entry, path, meant);
    },
    visitContainer: (value, anchor, type) => {
      if (object.isBuiltIn) checkType(collector, value, anchor, { type });
    },
  });
}

export class FieldChecker {
  private readonly tree: YamlTree;

  constructor(
    private readonly collector: DiagnosticCollector,
    private readonly object: KubeObject,
    private readonly fields: SelectableFieldLookup,
  ) {
    this.tree = collector.tree;
  }

  check(field: ManifestSelectorField): void {
    const { rule, value, path } = field;
    switch (rule.form) {
      case 'labels':
        this.checkLabels(field);
        break;
      case 'labelText':
      case 'fieldText':
      case 'annotationText':
        this.checkText(field);
        break;
      case 'members':
        reportUnknownFields(this.collector, this.object, field);
        break;
      case 'key':
        this.checkKey(field, value, path);
        checkSpreadSelector(this.collector, field);
        break;
      case 'keys':
        this.tree.items(value).forEach((item, i) => this.checkKey(field, item, `${path}[${i}]`));
        checkMatchLabelKeys(this.collector, this.object, field);
        break;
      case 'topology':
        this.checkTopology(field);
        break;
      case 'object':
        if (isMapOrNull(value)) this.finishSelector(field, this.parseLabelSelector(field));
        break;
      case 'map':
        if (isMapOrNull(value)) this.finishSelector(field, this.parseMap(field));
        break;
      case 'requirements':
        if (isSeq(value.node)) this.finishSelector(field, this.parseRequirements(field));
        break;
      case 'nodes':
        this.checkNodeSelector(field);
        break;
      case 'term':
        if (isMap(value.node)) {
          const term = this.parseNodeTerm(field, value, path);
          this.addSelector(field, 'terms', [term], rule.emptyMeaning);
        }

        break;
    }
  }

  private checkLabels(field: ManifestSelectorField): void {
    const { rule, value, anchor, path } = field;
    const shown = rule.options.errorPath;
    const named = shown === undefined ? path : path.replace(/metadata\.labels$/, shown);
    const rules = this.labelRules(field, 'ObjectMeta', named);
    parseLabels(this.tree, value, rules, this.collector);
    if (rule.options.isDeprecated === true) {
      this.collector.add(anchor, 'common-labels', COMMON_LABELS);
    }
  }

  private checkText(field: ManifestSelectorField): void {
    const { rule, value, anchor } = field;
    if (value.node === undefined || this.collector.wasAlreadyRead(value.node)) return;

    const text = this.tree.mappedText(value.node);
    if (text === undefined || stringValue(value) === undefined) return;

    const place: TextSelectorPlace = {
      kind: rule.form === 'fieldText' ? 'field' : 'label',
      anchor,
      target: selectorTarget(this.tree, this.object, field),
      emptyMeaning: emptyMeaning(field),
      isOfAnnotations: rule.form === 'annotationText',
      tag: findUnknownTag(this.tree.text, value.node),
    };
    checkTextSelector(this.collector, text, place, this.fields);
  }

  private checkKey(field: ManifestSelectorField, value: YamlValue, path: string): void {
    const { goType } = field.rule.options;
    const goField = goFieldPath(this.object, path, goType);
    const expected = { type: 'string', goField, goType: 'string' } as const;
    if (!checkType(this.collector, value, value.span, expected)) return;

    const key = checkString(this.collector, value, goField);

    // Upstream: `validatePodAffinityTerm`, `ValidateTopologyKey`.
    if (key === '' && path.endsWith('.topologyKey')) {
      this.collector.add(value.span, 'request', required(path, 'can not be empty').message);
    }

    if (key === undefined || key === '') return;

    const [error] = labelKeyErrors(key);
    if (error === undefined) reportDeprecatedKey(this.collector, field, value, path);
    else if (field.rule.options.isUnchecked !== true) {
      const { message } = invalid(path, { text: key }, error);
      this.collector.add(value.span, 'label-key', message, keyFixes(this.tree, value.node, key));
    }
  }

  /** Kubernetes looks at no more than the keys, and that the values are texts. */
  private checkTopology(field: ManifestSelectorField): void {
    const { tree } = this;
    const { value, path } = field;
    tree.itemsAt(value, 'matchLabelExpressions').forEach((item, i) => {
      const at = `${path}.matchLabelExpressions[${i}]`;
      const key = tree.field(item, 'key');
      if (key !== undefined) this.checkKey(field, key, `${at}.key`);
      const goField = goFieldPath(this.object, `${at}.values`, field.rule.options.goType);
      for (const each of tree.itemsAt(item, 'values')) checkString(this.collector, each, goField);
    });
  }

  // Selectors written as objects.

  /** Rules for the labels of a map, whose field is called `path` by upstream. */
  private labelRules(
    { rule, path }: ManifestSelectorField,
    holder: string | undefined,
    shown = path,
  ): LabelRules {
    const { isTyped = false, hasWildcards = false, isUnchecked = false } = rule.options;
    const goField = goFieldPath(this.object, path, holder);
    const isSelector = rule.form !== 'labels';
    const isCilium = rule.options.isCilium === true;
    return { isTyped, hasWildcards, isCilium, isUnchecked, isSelector, path: shown, goField };
  }

  private parseMap(field: ManifestSelectorField): ParsedSelector {
    const isOfService = this.object.resource === 'services';
    const rules = { ...this.labelRules(field, field.rule.options.goType), isOfService };
    const read = parseLabels(this.tree, field.value, rules, this.collector);
    const { labels } = read;
    reportDeprecatedLabels(this.collector, field, labels);
    const isValid = labels.every((label) => label.isValid);
    return {
      requirements: this.equalities(labels),
      labels,
      unknownValues: read.unknownValues,
      expressions: [],
      isComplete: read.isComplete && isValid,
      isValid,
    };
  }

  private parseLabelSelector(field: ManifestSelectorField): ParsedSelector {
    const { tree, collector } = this;
    this.reportRepeated(field);
    const at = { ...field, path: `${field.path}.matchLabels` };
    const read = this.parseMatchLabels(at);
    const list = tree.field(field.value, 'matchExpressions');
    const expressions = this.parseExpressions(field, list, 'label');
    const { labels, unknownValues, isComplete } = read;
    reportDeprecatedLabels(collector, at, labels);
    const unknown = reportUnknownFields(collector, this.object, field);
    const isValid =
      unknown.length === 0 &&
      labels.every((label) => label.isValid) &&
      expressions.every(({ expression, requirement }) => !expression || requirement);
    const isWhole = isCompleteList(tree, list, expressions) && tree.hasCertainKeys(field.value);
    return {
      requirements: [...this.equalities(labels), ...requirementsOf(expressions)],
      labels,
      expressions: expressions.flatMap(({ expression }) => expression ?? []),
      unknownValues,
      isComplete: isComplete && isWhole && isValid,
      isValid,
    };
  }

  private reportRepeated({ value }: ManifestSelectorField): void {
    const entries = this.tree.entries(
      value,
      (key) => typeof key === 'string' && LABEL_SELECTOR_MEMBERS.includes(key),
    );
    entries.forEach((entry, i) => {
      const later = entries.slice(i + 1).find(({ key }) => key.value === entry.key.value);
      if (later !== undefined) reportRepeatedKey(this.collector, entry, later);
    });
  }

  private parseMatchLabels(field: ManifestSelectorField): ParsedLabels {
    const { tree, collector } = this;
    const value = tree.field(field.value, 'matchLabels');
    if (value === undefined) return noLabels(true);

    const rules = this.labelRules(field, 'LabelSelector');
    const expected = { type: 'map', goField: rules.goField, goType: LABELS_TYPE } as const;
    checkType(collector, value, value.keySpan, expected);
    return parseLabels(tree, value, rules, collector);
  }

  private equalities(labels: readonly LabelEntry[]): SelectorRequirement[] {
    return labels
      .filter(({ isValid }) => isValid)
      .map((label) => labelRequirement(this.tree, label));
  }

  private parseRequirements(field: ManifestSelectorField): ParsedSelector {
    const kind = field.rule.options.operators ?? 'label';
    const { value } = field;
    const expressions = this.parseExpressions(field, value, kind, field.path);
    const isComplete = isCompleteList(this.tree, value, expressions);
    return {
      requirements: requirementsOf(expressions),
      labels: [],
      unknownValues: [],
      expressions: expressions.flatMap(({ expression }) => expression ?? []),
      isComplete,
      isValid: isComplete,
    };
  }

  private parseExpressions(
    field: ManifestSelectorField,
    list: YamlEntry | YamlValue | undefined,
    kind: RequirementKind,
    path = `${field.path}.matchExpressions`,
  ): ParsedExpression[] {
    if (list === undefined) return [];

    const holder = kind === 'label' ? 'LabelSelectorRequirement' : 'NodeSelectorRequirement';
    const anchor = 'keySpan' in list ? list.keySpan : field.anchor;
    const listHolder = kind === 'label' ? 'LabelSelector' : 'NodeSelectorTerm';
    const goList = goFieldPath(this.object, path, listHolder);
    const goType = `v1.${holder}`;
    const expected = { type: 'list', goField: goList, goType: `[]${goType}` } as const;
    checkType(this.collector, list, anchor, expected);
    const members = ['key', 'operator', 'values', ...(kind === 'karpenter' ? ['minValues'] : [])];
    for (const [i, item] of this.tree.items(list).entries()) {
      this.checkMembers(field, item, `${path}[${i}]`, members);
      checkType(this.collector, item, item.span, { type: 'map', goField: goList, goType });
    }

    const goField = goFieldPath(this.object, path, holder);
    const { hasWildcards = false, isUnchecked = false, isLenient = false } = field.rule.options;
    const isCilium = field.rule.options.isCilium === true;
    const rules = { kind, path, goField, hasWildcards, isCilium, isUnchecked, isLenient };
    reportDeprecatedExpressions(this.collector, this.object, field, list, path);
    return parseExpressions(this.collector, list, rules);
  }

  private checkMembers(
    { rule }: ManifestSelectorField,
    value: YamlValue,
    path: string,
    members: readonly string[],
  ): void {
    const isAccepted = this.object.isOpen || rule.options.isUnchecked === true;
    checkMembers(this.collector, value, { members, path, isAccepted });
  }

  /** Checks the selector as a whole, after its requirements are read. */
  private finishSelector(field: ManifestSelectorField, read: ParsedSelector): void {
    const { collector, object } = this;
    const { value, rule } = field;
    this.checkRequirements(field, value, read.requirements);

    // A workload's own template shows which value is meant.
    if (rule.options.kindInError === undefined) {
      checkEmptyValues(collector, value, read.requirements);
    }

    const isEmpty = read.requirements.length === 0 && read.isComplete;
    if (isEmpty) this.reportEmptySelector(field);
    else {
      checkTemplateLabels(collector, field, read);
      checkSpread(collector, object, field, read);
    }

    checkGeneratedSelector(collector, field, read);
    if (rule.options.isCilium) {
      collector.addSelector(ciliumSelector(this.tree, object, field, read));
    } else this.addSelector(field, reportedForm(rule.form), [read], emptyMeaning(field));
  }

  private addSelector(
    field: ManifestSelectorField,
    form: SelectorInfo['form'],
    read: readonly Pick<ParsedSelector, 'requirements' | 'isComplete'>[],
    empty: SelectorInfo['emptyMeaning'],
  ): void {
    this.collector.addSelector({
      form,
      span: selectorSpan(field),
      anchor: field.anchor,
      target: selectorTarget(this.tree, this.object, field),
      requirements: read.flatMap(({ requirements }) => requirements),
      alternatives: alternatives(read, empty),
      isComplete: read.every(({ isComplete }) => isComplete),
      emptyMeaning: emptyMeaning(field),
      ...(isWorkloadSelector(this.tree, field) && { isOfWorkload: true }),
    });
  }

  private checkRequirements(
    field: ManifestSelectorField,
    value: YamlValue,
    all: readonly SelectorRequirement[],
  ): void {
    if (all.length < 2) return;

    const { collector, tree } = this;

    // A guessed selector may end up in any field.
    const isEditable = !collector.isGuessing && mayRewrite(tree, this.object, field);

    // Only workloads have `kindInError`, and the API server refuses a change of their selector.
    const isImmutable = field.rule.options.kindInError !== undefined;
    for (const kind of ['label', 'field'] as const) {
      const requirements = all.filter((each) => each.kind === kind);
      for (const each of findContradictions(requirements, kind)) {
        collector.addIfCertain(value, each.at.span, 'contradiction', contradictionText(each));
      }

      for (const { span } of findDuplicates(requirements)) {
        const edit = isEditable ? removeListItem(tree.text, span) : undefined;
        const fixes = optionalFix('Remove', edit && [edit]);
        const message = isImmutable ? `${DUPLICATE} ${ADVICE.changeSelector}` : DUPLICATE;
        collector.addIfCertain(value, span, 'duplicate-requirement', message, fixes);
      }
    }
  }

  private reportEmptySelector(field: ManifestSelectorField): void {
    const { rule, value, path } = field;
    if (!isMap(value.node)) return;

    // The server adds the Pod's own values for these keys to the selector.
    if (this.tree.itemsAt(field.parent, 'matchLabelKeys').length > 0) return;

    const { kindInError, isSurprising } = rule.options;
    const span = selectorSpan(field);
    if (kindInError !== undefined) {
      const detail = `empty selector is invalid for ${kindInError}`;
      const { message } = invalid(path, { json: '{}' }, detail);
      this.collector.addOmission({ isSelector: true }, span, 'request', message);
    } else if (isSurprising === true && rule.emptyMeaning !== 'unknown') {
      this.collector.addOmission({}, span, 'empty-selector', emptySelectorText(field));
    }
  }

  private checkNodeSelector(field: ManifestSelectorField): void {
    const { tree, collector } = this;
    if (!isMap(field.value.node)) return;

    const list = tree.field(field.value, 'nodeSelectorTerms');
    if (list === undefined || isEmptyOrNull(list)) {
      const span = list ? selectorSpan({ anchor: list.keySpan, value: list }) : field.anchor;
      const { message } = missingNodeTerms(field.path);
      if (tree.isCertain(field.value)) collector.addOmission({}, span, 'values', message);
    }

    if (list === undefined) return;

    const path = `${field.path}.nodeSelectorTerms`;
    const goField = goFieldPath(this.object, path, 'NodeSelector');
    const goType = '[]v1.NodeSelectorTerm';
    checkType(collector, list, list.keySpan, { type: 'list', goField, goType });
    const read = tree
      .items(list)
      .map((term, i) => this.parseNodeTerm(field, term, `${path}[${i}]`));

    // An empty term in a list matches no node, while an empty preference matches all.
    this.addSelector(field, 'terms', read, 'none');
  }

  private parseNodeTerm(
    field: ManifestSelectorField,
    term: YamlValue,
    path: string,
  ): Pick<ParsedSelector, 'requirements' | 'isComplete'> {
    const { tree } = this;
    checkType(this.collector, term, term.span, { type: 'map' });
    this.checkMembers(field, term, path, ['matchExpressions', 'matchFields']);
    const labels = tree.field(term, 'matchExpressions');
    const fields = tree.field(term, 'matchFields');
    const byLabel = this.parseExpressions(field, labels, 'node', `${path}.matchExpressions`);
    const byField = this.parseExpressions(field, fields, 'nodeField', `${path}.matchFields`);
    const requirements = [...requirementsOf(byLabel), ...requirementsOf(byField)];
    this.checkRequirements(field, term, requirements);
    const isComplete =
      isCompleteList(tree, labels, byLabel) &&
      isCompleteList(tree, fields, byField) &&
      tree.isCertain(term);
    return { requirements, isComplete };
  }
}

/** Upstream: `sigs.k8s.io/kustomize/api/types/kustomization.go`. */
const COMMON_LABELS =
  "'commonLabels' is deprecated. Please use 'labels' instead. Run 'kustomize edit fix' to update your Kustomization automatically. Set includeSelectors: true there, or running workloads must be recreated.";

/** The Go type of labels. */
const LABELS_TYPE = 'map[string]string';

const EXPECTED_TYPES: Readonly<Partial<Record<SelectorForm, ValueType>>> = {
  object: 'map',
  map: 'map',
  nodes: 'map',
  term: 'map',
  topology: 'map',
  labels: 'map',
  requirements: 'list',
  keys: 'list',
  labelText: 'string',
  fieldText: 'string',
  annotationText: 'string',
  members: 'map',
};

function hasExpectedType(
  collector: DiagnosticCollector,
  object: KubeObject,
  { rule, value, anchor, path }: ManifestSelectorField,
): boolean {
  const type = EXPECTED_TYPES[rule.form];
  if (type === undefined) return true;

  const holder = rule.form === 'labels' ? 'ObjectMeta' : rule.options.goType;
  const goField = goFieldPath(object, path, holder);
  const goType = type === 'list' ? '[]string' : LABELS_TYPE;
  return checkType(collector, value, anchor, { type, goField, goType });
}

/** Whether a field that takes a map accepts this value. */
function isMapOrNull({ node }: YamlValue): boolean {
  return isMap(node) || scalarValue(node)?.as === 'null';
}

/** Whether the value is an empty list or null. */
function isEmptyOrNull({ node }: YamlValue): boolean {
  return isSeq(node) ? node.items.length === 0 : scalarValue(node)?.as === 'null';
}

function requirementsOf(expressions: readonly ParsedExpression[]): SelectorRequirement[] {
  return expressions.flatMap(({ requirement }) => requirement ?? []);
}

function isCompleteList(
  tree: YamlTree,
  list: YamlValue | undefined,
  expressions: readonly ParsedExpression[],
): boolean {
  if (list === undefined) return true;
  if (scalarValue(list.node)?.as === 'null') return tree.isCertain(list);
  if (!isSeq(list.node) || !tree.hasCertainKeys(list)) return false;
  return expressions.every(({ requirement }) => requirement !== undefined);
}

function emptySelectorText({ rule }: ManifestSelectorField): string {
  const { resource = 'objects', isOwnNamespace, emptyMeaning } = rule;
  const name = resource.split('.')[0] ?? resource;
  if (emptyMeaning === 'spread') return EMPTY_SPREAD;
  if (emptyMeaning === 'none') return `An empty selector selects no ${name} here.`;

  const where = isOwnNamespace ? ' in its namespace' : '';
  return `An empty selector selects all ${name}${where} here.`;
}

/** Converts the form of a field that is not text to the form that `SelectorInfo` reports. */
function reportedForm(form: SelectorForm): SelectorInfo['form'] {
  if (form === 'map') return 'map';
  return form === 'requirements' ? 'terms' : 'object';
}
