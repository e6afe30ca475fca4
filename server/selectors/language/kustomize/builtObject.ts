/** Follows the labels and selectors of one object through the steps of a build. */
import { labelValueErrors, type Span } from '#engine/kube/selectors/index';
import { mayChangeLabels, splitApiVersion } from './patchEdits';
import type { FieldEdit, FieldPath, PatchTarget } from './patchEdits';
import type { AddedLabel } from './kustomization';
import { NAMESPACE_NAME_LABEL, templatePath } from '../manifest/summaries/roles';
import type { ClaimTemplate, ObjectSummary, ObjectSelection } from '../manifest/summaries/summary';
import {
  silences,
  firstId,
  GETS_SELECTOR,
  hasLabelledFields,
  ID_FIELDS,
  overlaps,
  OWN_LABELS,
  Reach,
  renamed,
  selects,
  sets,
} from './buildSteps';
import type { ObjectId, Renaming } from './buildSteps';
import type { IndexedObject } from '../across/objectIndex';
import { TEMPLATED_NAME } from '../across/search';
import type { DiagnosticCode } from '../rules';

export interface PlacedStep<T = FieldEdit | AddedLabel> {
  readonly step: T;
  /** The kustomization or patch that holds it. */
  readonly file: string;
  /** Higher for the later steps of a build. */
  readonly order: number;
  /** We cannot tell whether the patch's target selects the object. */
  readonly mayMiss?: boolean;
}

export interface BuiltObject {
  readonly source: IndexedObject;
  readonly id: ObjectId;
  /** Those that reach it. An edit that may or may not has an unknown text. */
  readonly steps: readonly PlacedStep[];
  readonly isDeleted?: boolean;
}

export function unbuilt(source: IndexedObject): BuiltObject {
  const id = firstId({ ...source.object, ...splitApiVersion(source.object.apiVersion) }, undefined);
  return { source, id, steps: [] };
}

export function afterSteps(
  built: BuiltObject,
  all: readonly PlacedStep<FieldEdit | AddedLabel | Renaming>[],
): BuiltObject {
  const [{ source }, steps] = [built, [...built.steps]];
  let { id } = built;
  let [target, reach]: [PatchTarget, number] = [{}, Reach.none];
  for (const { step, file, order } of all) {
    if ('affixes' in step) id = renamed(id, step);
    else if ('key' in step) steps.push({ step, file, order });
    else {
      // A patch finds its objects before it changes them.
      if (step.target !== target) {
        target = step.target;
        reach = selects(
          target,
          target.requirements?.[0] ? { ...id, labels: ownLabels({ source, id, steps }) } : id,
        );
      }

      if (reach === Reach.none) continue;

      // If the patch may miss this object, the field's value is unknown (null).
      const text = reach === Reach.certain ? step.text : null;

      // A removal of the empty path is `$patch: delete` on the whole object.
      if (step.path.length === 0 && text === undefined) return { ...built, isDeleted: true };

      if (ID_FIELDS.some((field) => overlaps(step.path, field))) id = { ...id, isUnsure: true };
      steps.push({ step: { ...step, text }, file, order, mayMiss: reach !== Reach.certain });
    }
  }

  return { ...built, id, steps };
}

export function ownLabels(built: BuiltObject): ObjectId['labels'] {
  const { object } = built.source;
  const labels = labelsAfter(built, OWN_LABELS, object.ownLabels ?? object.labels);
  return labels && [...labels.values()].every(({ text }) => text !== null)
    ? textsOf(labels)
    : undefined;
}

interface BuiltLabel {
  /** Undefined once it is removed, null if it is unknown. */
  readonly text?: string | null | undefined;
  /** It may have changed along with the same label in another map. */
  readonly isShared?: boolean;
  readonly writtenBy?: PlacedStep;
  readonly changedBy?: PlacedStep | undefined;
  /** What it was before its removal. A patch that replaces a map may write that again. */
  readonly removed?: BuiltLabel | undefined;
}

type BuiltLabels = ReadonlyMap<string, BuiltLabel>;

function textsOf(labels: BuiltLabels): Map<string, string> {
  return new Map(
    [...labels].flatMap(([key, { text }]) => (typeof text === 'string' ? [[key, text]] : [])),
  );
}

/** One map of labels at the end of the build. Undefined if a step may have written anything to it. */
export function labelsAfter(
  { source, steps }: BuiltObject,
  map: FieldPath,
  written: ReadonlyMap<string, string>,
): BuiltLabels | undefined {
  const labels = new Map<string, BuiltLabel>([...written].map(([key, text]) => [key, { text }]));
  const write = (key: string, text: BuiltLabel['text'], writtenBy: PlacedStep): void => {
    const old = labels.get(key)?.removed ?? labels.get(key);
    const changedBy = text === old?.text ? old?.changedBy : writtenBy;
    labels.set(key, { text, writtenBy, changedBy, removed: text === undefined ? old : undefined });
  };

  const { kind } = source.object;
  const isCreated = map.at(-1) === 'labels' || (map[1] === 'selector' && GETS_SELECTOR.test(kind));
  for (const placed of steps) {
    const { step } = placed;
    if ('key' in step) {
      const isValid = step.value !== undefined && labelValueErrors(step.value).length === 0;

      // Kustomize creates a missing map of labels, but a missing selector only for some kinds.
      if ((isCreated || labels.size > 0) && sets(step, kind, [...map, step.key])) {
        write(step.key, isValid ? step.value : null, placed);
      }
    } else if (overlaps(step.path, map)) {
      const key = step.path[map.length];

      // We lose track if the edit is inside a list, may hit any key, or writes the whole map.
      if (map.includes('*') || key === '*' || (key === undefined && step.text !== undefined)) {
        return undefined;
      }

      for (const each of key === undefined ? labels.keys() : [key]) write(each, step.text, placed);
    } else if (map.at(-1) !== 'labels' && changesSelectorOtherwise(step)) return undefined;
    loseSharedValue(labels, written, sharedValueChange(step, source.object));
  }

  return labels;
}

/** Makes the value of a label unknown if a step added it, and `change` has altered that label in another place. */
function loseSharedValue(
  labels: Map<string, BuiltLabel>,
  written: ReadonlyMap<string, string>,
  change: ReturnType<typeof sharedValueChange>,
): void {
  const [key = '', text] = change ?? [];
  const old = written.has(key) ? undefined : labels.get(key);
  if (old?.writtenBy && 'key' in old.writtenBy.step && old.text !== text) {
    labels.set(key, { text: null, isShared: true });
  }
}

/**
 * When Kustomize adds a new label to several maps of an object, they may share one value. A later
 * label or merge patch for one map then changes them all. Returns the key and text of such a step.
 */
function sharedValueChange(
  step: PlacedStep['step'],
  { labels, ownLabels: own = labels, selections }: IndexedObject['object'],
): readonly [string, BuiltLabel['text']] | undefined {
  if ('key' in step) return [step.key, step.value];
  if (step.isJsonPatch || step.text === undefined) return undefined;

  const [map, key = ''] = step.path.slice(-2);
  if (map !== 'labels' && map !== 'matchLabels' && map !== 'selector') return undefined;

  // A value that the file itself has in this map is not shared.
  const writtenLabels = step.path[0] === 'metadata' ? own : labels;
  const hasKey = ({ purpose, requirements }: ObjectSelection): boolean =>
    purpose !== 'antiAffinity' && requirements.some((each) => each.key === key);
  const isWritten = map === 'labels' ? writtenLabels.has(key) : selections.some(hasKey);
  return isWritten ? undefined : [key, step.text];
}

/** Whether an edit may change a selector apart from its labels: by expressions, or by making its Service an alias. */
function changesSelectorOtherwise(edit: FieldEdit): boolean {
  const [top, field = ''] = edit.path;
  if (top !== 'spec' || /template/i.test(field)) return false;
  return edit.text === 'ExternalName' || field === 'policyTypes' || mayChangeLabels(edit);
}

/** Where the labels of a selector are. A `*` stands for a list, in which we do not follow edits. */
function mapOf(kind: string, { purpose, target }: ObjectSelection): FieldPath {
  if (purpose === 'antiAffinity') {
    return `${templatePath(kind)}spec.affinity.*.labelSelector.matchLabels`.split('.');
  }

  if (kind === 'Service' || kind === 'ReplicationController') return ['spec', 'selector'];
  if (target === 'namespaces') return ['spec', '*', 'namespaceSelector', 'matchLabels'];

  const field = kind === 'NetworkPolicy' ? 'podSelector' : 'selector';
  return ['spec', ...(purpose === 'peer' ? ['*'] : []), field, 'matchLabels'];
}

interface FinalClaim extends ClaimTemplate {
  readonly builtLabels: BuiltLabels;
}

const CLAIMS = ['spec', 'volumeClaimTemplates'];

function finalClaims(built: BuiltObject): FinalClaim[] | undefined {
  const { claims } = built.source.object;
  if (claims === undefined) return [];

  // We do not follow patches into lists.
  if (built.steps.some(({ step }) => 'path' in step && overlaps(step.path, CLAIMS))) {
    return undefined;
  }

  const final: FinalClaim[] = [];
  for (const [i, claim] of claims.entries()) {
    const labels = labelsAfter(built, [...CLAIMS, String(i), ...OWN_LABELS], claim.labels);
    if (!labels || [...labels.values()].some(({ text }) => text === null)) return undefined;

    final.push({ ...claim, labels: textsOf(labels), builtLabels: labels });
  }

  return final;
}

export interface FinalObject {
  readonly source: IndexedObject;
  /** What may have changed is left out of its selectors, and is among its `unknownKeys`. */
  readonly object: IndexedObject['object'];
  readonly labels: BuiltLabels | undefined;
  /** By the anchor of each selector. */
  readonly selectors: ReadonlyMap<Span, BuiltLabels>;
  /** A StatefulSet's `volumeClaimTemplates` after the build. Undefined if their labels are unknown. */
  readonly claims: readonly FinalClaim[] | undefined;
  /** A patch may have changed its name or namespace. */
  readonly isUnsure: boolean;
}

export function finalObjects(all: readonly BuiltObject[]): FinalObject[] {
  const kept = all.filter(({ isDeleted }) => !isDeleted);
  return kept.map((it) => finalObject(it, kept));
}

/** The object after the build, if we can work it out. It has no path, so that no guess about overlays applies. */
export function wholeObject(built: BuiltObject): IndexedObject | undefined {
  const [{ object, isUnsure }, labels] = [finalObject(built, []), ownLabels(built)];
  if (isUnsure || !labels || TEMPLATED_NAME.test(built.id.namespace.at(-1) ?? '')) return undefined;
  if (object.monitoring?.selects && isSilenced(built, 'no-prometheus')) return undefined;
  if (object.role === 'pods' && isSilenced(built, 'selects-no-node')) return undefined;
  return { path: '', folder: '', object: { ...object, ownLabels: labels } };
}

export function hasSharedChange({ labels, selectors }: FinalObject): boolean {
  const all = [labels, ...selectors.values()].flatMap((map) => [...(map?.values() ?? [])]);
  return all.some(({ isShared }) => isShared);
}

function isSilenced({ steps }: BuiltObject, code: DiagnosticCode): boolean {
  return steps.some(({ step }) => 'path' in step && silences(step, code));
}

/** An autoscaler's target after the build: Kustomize renames it along with the workload. */
function finalTarget(scaler: BuiltObject, all: readonly BuiltObject[]): ObjectSummary['scales'] {
  const { scales } = scaler.source.object;
  if (!scales || scaler.id.isUnsure || isSilenced(scaler, 'autoscaler-counts-others')) {
    return undefined;
  }

  const targets = all.filter(
    ({ id }) =>
      id.kind[0] === scales.kind &&
      id.name.includes(scales.name) &&
      id.namespace.at(-1) === scaler.id.namespace.at(-1),
  );
  const name = targets.length === 1 ? targets[0]?.id.name.at(-1) : undefined;
  return name === undefined ? undefined : { ...scales, name };
}

/** The name that a kustomization's `namespace` gives to a Namespace. Undefined without a known new name. */
export function newNamespaceName({ source, id }: BuiltObject): string | undefined {
  const name = id.name.at(-1) ?? '';
  const isRenamed = source.object.role === 'namespaces' && name !== id.name[0];
  return isRenamed && !TEMPLATED_NAME.test(name) ? name : undefined;
}

/** The labels that selectors see. The API server labels a Namespace with its name. */
function finalLabels(built: BuiltObject): BuiltLabels | undefined {
  const { kind, labels: written } = built.source.object;
  const labels = labelsAfter(built, `${templatePath(kind)}metadata.labels`.split('.'), written);
  const text = newNamespaceName(built);
  if (!labels || text === undefined || labels.get(NAMESPACE_NAME_LABEL)?.text === text) {
    return labels;
  }

  return new Map(labels).set(NAMESPACE_NAME_LABEL, { text });
}

function finalObject(built: BuiltObject, all: readonly BuiltObject[]): FinalObject {
  const { source, id } = built;
  const { kind, labels: written, name, role } = source.object;
  const namespace = id.namespace.length > 1 ? id.namespace.at(-1) : source.object.namespace;
  const selectors = new Map<Span, BuiltLabels>();
  const selections = withOwnSelector(built).flatMap((it): ObjectSelection[] => {
    const [map, expressions] = [
      mapOf(kind, it),
      it.requirements.filter(({ operator }) => operator !== '='),
    ];
    const pairs = it.requirements.flatMap(({ operator, key, values }) =>
      operator === '=' ? [[key, values.join()] as const] : [],
    );
    const labels = labelsAfter(built, map, new Map(pairs));

    // A new selector would replace the expressions too.
    const isReplaced = built.steps.some(
      ({ step }) => 'path' in step && step.path.length < map.length && overlaps(step.path, map),
    );
    if (labels === undefined || (isReplaced && expressions.length > 0)) return [];

    selectors.set(it.anchor, labels);
    const requirements = [...textsOf(labels)].map(
      ([key, text]) =>
        ({ kind: 'label', key, operator: '=', values: [text], span: it.anchor }) as const,
    );

    // A kustomization's `namespace` moves the object, but not a namespace that a selector names.
    const staysPut =
      it.target === 'namespaces' ||
      it.namesNamespace === true ||
      it.hasNamespaceSelector === true ||
      it.namespace !== source.object.namespace;

    // Kustomize fills an empty `matchLabels`, which the summary does not tell from a missing one.
    const mayBeFilled =
      labels.size + expressions.length === 0 &&
      built.steps.some(({ step }) => 'key' in step && step.isInSelectors);
    const isEmptied = labels.size > 0 && requirements.length + expressions.length === 0;
    const isComplete =
      it.isComplete &&
      !mayBeFilled &&
      !isEmptied &&
      [...labels.values()].every(({ text }) => text !== null);
    const budgetBasis =
      it.budgetBasis && !isSilenced(built, 'budget-selects-job') ? it.budgetBasis : undefined;
    return [
      {
        ...it,
        isComplete,
        budgetBasis,
        requirements: [...requirements, ...expressions],
        ...(!staysPut && { namespace }),
      },
    ];
  });
  const labels = finalLabels(built);
  const unknown = [...(labels ?? [])].flatMap(([key, { text }]) => (text === null ? key : []));

  // Argo Rollouts writes its labels after the build.
  const isOpen = (key: string): boolean => kind === 'Rollout' || !labels?.has(key);
  const edits = built.steps.flatMap(({ step }) => ('path' in step ? step.path.join('.') : []));
  const isKnown = labels && !edits.some((path) => ROLLOUT_LABELS.test(path));
  const unknownKeys = isKnown
    ? source.object.unknownKeys?.filter(isOpen).concat(unknown)
    : undefined;
  const getsFirstLabels = written.size === 0 && labels !== undefined && labels.size > 0;
  const object = {
    ...source.object,
    name: name && id.name.at(-1),
    ...(role !== 'namespaces' && { namespace }),
    labels: labels ? textsOf(labels) : written,
    isFragment: source.object.isFragment && !getsFirstLabels,
    unknownKeys,
    selections,
    podPorts: isSilenced(built, 'selects-extra-pods') ? undefined : source.object.podPorts,
    scales: finalTarget(built, all),
    writtenIn: source.path,
  };
  return { source, object, labels, selectors, claims: finalClaims(built), isUnsure: id.isUnsure };
}

/** The paths of the patches that may add to the labels that Argo Rollouts gives its Pods. */
const ROLLOUT_LABELS = /^spec\.strategy\.(?:canary|blueGreen)(?:$|\.\w+Metadata)/;

/** Whether the object has no selector in its file, and gets one only from the labels of kustomizations. */
export function hasMadeSelector({ source: { object }, steps }: BuiltObject): boolean {
  if (!object.selectorGap || !hasLabelledFields(object.kind)) return false;

  if (steps.some(({ step }) => 'path' in step && overlaps(step.path, ['spec', 'selector']))) {
    return false;
  }

  return steps.some(({ step }) => 'key' in step && step.isInSelectors);
}

/** The object's selectors, plus an empty one where a kustomization or patch may write the whole selector. */
function withOwnSelector(built: BuiltObject): readonly ObjectSelection[] {
  const { kind, role, selections, namespace, span, selectorGap = span } = built.source.object;
  const isComplete = hasMadeSelector(built);
  const needsOwn = role === 'pods' && GETS_SELECTOR.test(kind);
  if (!isComplete && (!needsOwn || selections.some((it) => it.purpose === 'workload'))) {
    return selections;
  }

  const purpose = needsOwn ? 'workload' : 'service';
  const anchor = isComplete ? selectorGap : span;
  return [
    ...selections,
    { purpose, target: 'pods', namespace, requirements: [], isComplete, anchor },
  ];
}
