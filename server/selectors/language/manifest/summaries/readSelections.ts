/** Reads the selectors of an object that are compared with other objects. */
import { isScalar } from 'yaml';
import type { SelectorInfo } from '../../model';
import { isTrue, stringValue, type YamlTree, type YamlValue } from '../../yaml/yamlTree';
import { DEFAULT_LABEL_RULES, labelRequirement, parseLabels } from '../checks/checkLabels';
import { untemplatedText, type KubeObject } from '../fields/kubeObject';
import { NAMESPACE_NAME_LABEL, templatePath } from './roles';
import { visitSelectorFields, type ManifestSelectorField } from '../fields/selectorFields';
import { isTarget, wantedValues, type DocumentObject, type ObjectSelection } from './summary';

const MAX_NAMESPACES = 20;

/** Picks, from an object's `selectors`, those that the rules compare with other objects. */
export function readSelections(
  tree: YamlTree,
  object: KubeObject,
  selectors: readonly SelectorInfo[],
  { kind, role }: Pick<DocumentObject, 'kind' | 'role'>,
): Required<Pick<DocumentObject, 'selections' | 'outerPeers' | 'affinities'>> {
  if (selectors.length === 0) return { selections: [], outerPeers: [], affinities: [] };

  const reader = new SelectionReader(tree, object, selectors);
  const selections = [
    ...reader.fromTable(),
    ...(role === 'pods' ? reader.antiAffinities(kind) : []),
    ...selectors.flatMap(namespaceNames),
  ];
  const affinities = role === 'pods' ? reader.affinities(kind) : [];
  return { selections, outerPeers: reader.outerPeers, affinities };
}

class SelectionReader {
  /** Filled by `fromTable`. */
  readonly outerPeers: ObjectSelection[] = [];
  private readonly byAnchor: ReadonlyMap<number, SelectorInfo>;
  /** Only for a NetworkPolicy. */
  private readonly traffic: ObjectSelection['traffic'];

  constructor(
    private readonly tree: YamlTree,
    private readonly object: KubeObject,
    selectors: readonly SelectorInfo[],
  ) {
    this.byAnchor = new Map(selectors.map((each) => [each.anchor.start, each]));
    const isPolicy = object.resource?.startsWith('networkpolicies.') === true;
    this.traffic = isPolicy ? this.readTraffic() : undefined;
  }

  /** The selectors whose rows have a purpose, and a workload's own. */
  fromTable(): ObjectSelection[] {
    const found: ObjectSelection[] = [];
    visitSelectorFields(this.tree, this.object.selectorFields, this.object.value, {
      visitField: (field) => {
        const { effect, hasTemplate } = field.rule.options;
        const purpose = hasTemplate ? 'workload' : field.rule.options.purpose;
        const plain = purpose && this.selection(purpose, field);
        const selection = plain && this.withDetails(plain, field);
        if (selection) found.push(effect === undefined ? selection : { ...selection, effect });
      },
    });
    return found;
  }

  /** Adds what the fields around the selector say. Undefined if they turn it off. */
  private withDetails(
    selection: ObjectSelection,
    field: ManifestSelectorField,
  ): ObjectSelection | undefined {
    const { traffic } = this;
    switch (selection.purpose) {
      case 'service':
        return this.textAt('spec.type') === 'ExternalName' ? undefined : selection;
      case 'budget':
        return { ...selection, budgetBasis: this.budgetBasis() };
      case 'monitor':
        return { ...selection, ...this.monitoredNamespaces() };
      case 'policy':
        return traffic ? { ...selection, traffic } : selection;
      case 'peer':
        return this.peer(selection, field);
      default:
        return selection;
    }
  }

  private budgetBasis(): ObjectSelection['budgetBasis'] {
    const { tree } = this;
    const spec = tree.field(this.object.value, 'spec');
    if (spec === undefined) return undefined;

    // A template may write either field.
    if (!tree.lacks(spec, 'maxUnavailable')) {
      return tree.lacks(spec, 'minAvailable') ? 'scale' : undefined;
    }

    if (this.textAt('spec.minAvailable')?.endsWith('%')) return 'scale';

    const minimum = tree.field(spec, 'minAvailable')?.node;
    return isScalar(minimum) && Number(minimum.value) > 0 ? 'count' : undefined;
  }

  private monitoredNamespaces(): Pick<ObjectSelection, 'matchNames' | 'hasNamespaceSelector'> {
    const { tree } = this;
    const selector = tree.fieldAt(this.object.value, 'spec.namespaceSelector');
    if (selector === undefined) return {};

    const list = tree.field(selector, 'matchNames');
    if (!list || !tree.isCertain(selector) || isTrue(tree.field(selector, 'any'))) {
      return { hasNamespaceSelector: true };
    }

    const names = tree.items(list).map((item) => untemplatedText(tree, item) ?? '');
    const isKnown = names.length > 0 && names.length <= MAX_NAMESPACES && !names.includes('');
    const matchNames = { names, span: list.keySpan };
    return { hasNamespaceSelector: true, ...(isKnown && { matchNames }) };
  }

  antiAffinities(kind: string): ObjectSelection[] {
    const { tree } = this;
    const path = `${templatePath(kind)}spec.affinity.podAntiAffinity`;
    const items = (name: string): YamlValue[] =>
      this.items(`${path}.${name}DuringSchedulingIgnoredDuringExecution`);
    const preferred = items('preferred').flatMap((at) => tree.field(at, 'podAffinityTerm') ?? []);
    return this.localTerms('antiAffinity', [...items('required'), ...preferred]);
  }

  affinities(kind: string): ObjectSelection[] {
    const path = `${templatePath(kind)}spec.affinity.podAffinity`;
    const required = this.items(`${path}.requiredDuringSchedulingIgnoredDuringExecution`);
    return this.localTerms('affinity', required).filter(({ isComplete }) => isComplete);
  }

  /** Skips terms about other namespaces. */
  private localTerms(purpose: ObjectSelection['purpose'], terms: YamlValue[]): ObjectSelection[] {
    const { tree } = this;
    return terms
      .filter((term) => !tree.field(term, 'namespaces') && !tree.field(term, 'namespaceSelector'))
      .flatMap((term) => tree.field(term, 'labelSelector') ?? [])
      .flatMap((value) => this.selection(purpose, { value, anchor: value.keySpan }) ?? []);
  }

  /** Upstream: `SetDefaults_NetworkPolicy` (`k8s.io/kubernetes/pkg/apis/networking/v1`). */
  private readTraffic(): ObjectSelection['traffic'] {
    const rules = { Ingress: this.items('spec.ingress'), Egress: this.items('spec.egress') };
    const withRules = Object.entries(rules).flatMap(([type, all]) => (all.length > 0 ? type : []));
    const types = this.items('spec.policyTypes').flatMap((each) => stringValue(each) ?? []);
    const restricts = types.length > 0 ? types : ['Ingress', ...withRules];
    return { restricts, allows: withRules.filter((type) => restricts.includes(type)) };
  }

  /** Skips the Pods of namespaces that are not selected by name. */
  private peer(
    selection: ObjectSelection,
    { path, parent, value }: ManifestSelectorField,
  ): ObjectSelection | undefined {
    const direction = path.startsWith('spec.ingress') ? 'Ingress' : 'Egress';
    if (this.traffic?.restricts.includes(direction) === false) return undefined;

    const peer: ObjectSelection = this.traffic ? { ...selection, direction } : selection;
    const isOuter = peer.namespace !== undefined && peer.namespace !== this.object.namespace;
    if (isOuter) return { ...peer, namesNamespace: true };

    const entry = this.tree.field(parent, 'namespaceSelector');
    if (this.traffic === undefined || peer.target !== 'pods') return peer;
    if (entry === undefined) return { ...peer, ...this.namespacesBeside(path) };

    const namespaces = this.selection('peer', { value: entry, anchor: entry.keySpan });
    const [first, ...others] = (namespaces?.requirements ?? []).flatMap((each) =>
      each.key === NAMESPACE_NAME_LABEL ? wantedValues(each) : [],
    );
    const namespace = others.length > 0 ? undefined : first;
    if (this.tree.field(value, 'matchLabels')) {
      this.outerPeers.push({
        ...peer,
        namespace,
        path: path.split(/\W+/),
        namespacesBeside: namespaces?.requirements ?? [],
      });
    }

    return namespace === undefined ? undefined : { ...peer, namespace, namesNamespace: true };
  }

  /** Reads the peer before the one at `path`, or the other one of two. */
  private namespacesBeside(path: string): Pick<ObjectSelection, 'namespacesBeside'> {
    const { tree } = this;
    const [, rules = '', rule, side = '', at] = /^(.*)\[(\d+)\]\.(\w+)\[(\d+)\]/.exec(path) ?? [];
    const parent = this.items(rules)[Number(rule)];
    const peers = parent ? tree.itemsAt(parent, side) : [];
    const other = peers[at === '0' && peers.length === 2 ? 1 : Number(at) - 1];
    const entry =
      other && tree.lacks(other, 'podSelector') && tree.field(other, 'namespaceSelector');
    const selector = entry && this.byAnchor.get(entry.keySpan.start);
    return selector ? { namespacesBeside: selector.requirements } : {};
  }

  private items(path: string): YamlValue[] {
    return this.tree.itemsAt(this.object.value, path);
  }

  private textAt(path: string): string | undefined {
    const entry = this.tree.fieldAt(this.object.value, path);
    return entry && untemplatedText(this.tree, entry);
  }

  private selection(
    purpose: ObjectSelection['purpose'],
    { value, anchor }: Pick<ManifestSelectorField, 'value' | 'anchor'>,
  ): ObjectSelection | undefined {
    const selector = this.byAnchor.get(anchor.start);
    if (selector === undefined) return undefined;

    const { target, isComplete } = selector;
    const requirements = isComplete ? selector.requirements : this.knownPart(value, selector);

    // An empty budget or policy selector that selects all Pods is still compared with others.
    const selectsAll =
      selector.alternatives?.length === 1 && ['budget', 'policy'].includes(purpose);
    if (!isTarget(target.resource) || (requirements.length === 0 && !selectsAll)) return undefined;

    const { resource, namespace, usesContextNamespace } = target;
    const place = { namespace, ...(usesContextNamespace && { usesContextNamespace }) };
    const selection = { purpose, target: resource, ...place, requirements, isComplete, anchor };

    // Istio applies the selectors of Services, and of its own kinds, to WorkloadEntries too.
    const selectsEntries =
      purpose === 'service' || this.textAt('apiVersion')?.includes('.istio.io/');
    return selectsEntries ? { ...selection, selectsEntries } : selection;
  }

  /** The labels without templates, unless a template decides which labels there are. */
  private knownPart(
    value: YamlValue,
    { form, requirements }: SelectorInfo,
  ): ObjectSelection['requirements'] {
    const { tree } = this;
    const map = form === 'map' ? value : tree.field(value, 'matchLabels');
    if (map === undefined) return [];

    const { labels, invalidKeys } = parseLabels(tree, map, DEFAULT_LABEL_RULES);
    const isKnown = invalidKeys !== undefined && labels.every(({ isValid }) => isValid);
    const known = isKnown ? labels.map((label) => labelRequirement(tree, label)) : [];
    return known.filter(({ key }) => requirements.some((each) => each.key === key));
  }
}

function namespaceNames({ target, requirements, form }: SelectorInfo): ObjectSelection[] {
  if (target.resource !== 'namespaces' || form === 'text') return [];

  return requirements
    .filter(({ key, values }) => key === 'name' && values.length > 0)
    .map((requirement) => ({
      purpose: 'namespaceName',
      target: 'namespaces',
      namespace: undefined,
      requirements: [requirement],
      isComplete: true,
      anchor: requirement.span,
    }));
}
