/** Decides whether every build of a file repairs one of its errors. */
import { labelValueErrors, requirementMatcher } from '../../kube/selectors';
import type { Fault } from '../manifest/diagnosticCollector';
import { isKustomization } from '../manifest/kubeObject';
import { allEdits, type AddedLabel, type Kustomization } from '../manifest/kustomization';
import {
  ID_PARTS,
  NAME_PATH,
  UNKNOWN_EDIT,
  type EditFile,
  type FieldEdit,
  type FieldPath,
  type PatchTarget,
} from '../manifest/patchEdits';
import { MAX_OVERLAYS, type Overlays, type ReadEdits } from './overlays';

export const Repair = { none: 0, maybe: 1, certain: 2 } as const;

/** The object on its way through a build. A target may use any id that it has had. */
interface Built extends Record<(typeof ID_PARTS)[number], readonly string[]> {
  /** Undefined for a patch, which does not show them. */
  readonly labels: ReadonlyMap<string, string> | undefined;
  /** Its id or labels may be others than these. */
  readonly isUnsure: boolean;
  readonly repair: number;
  /** Of a mismatch: the selector's value and the Pods'. Null if unknown, undefined if absent. */
  readonly sides: readonly (string | null | undefined)[];
}

type Step = FieldEdit | EditFile | AddedLabel | Pick<Kustomization, 'affixes' | 'namespace'>;

/** The result of the build that repairs least. A base that an overlay includes is no build. */
export function findRepair(
  fault: Fault,
  path: string,
  overlays: Overlays,
  read: ReadEdits,
): number {
  const key = fault.paths[0]?.at(-1) ?? '';
  const label = overlays
    .at(path)
    ?.labels.findLast((each) => each.key === key && labelValueErrors(each.value ?? '').length > 0);
  const isOwn = (step: Step): boolean => step === label || ('file' in step && step.file === path);
  const [starts, written] = isKustomization(path)
    ? [[path], { ...fault, kind: '', paths: [[...farthestMap(label), key]] }]
    : [overlays.usersOf(path), fault];
  let left = MAX_OVERLAYS;
  const inBuildsOf = (users: readonly string[], object: Built): number =>
    users.length > 0 ? Math.min(...users.map((at) => from(at, object))) : object.repair;
  const from = (kustomization: string, object: Built): number => {
    if (left-- <= 0) return Repair.maybe;
    const users = overlays.usersOf(kustomization);
    // The steps of a component are among those of its users.
    if (overlays.at(kustomization)?.isComponent && users[0]) return inBuildsOf(users, object);
    const steps = stepsOf(kustomization, overlays);
    let built = object;
    for (const { step, at } of steps.slice(steps.findLastIndex((it) => isOwn(it.step)) + 1))
      for (const each of 'file' in step ? read(step, at) : [step])
        built = compared(each, built, written);
    return inBuildsOf(users, built);
  };
  // With a target, a patch may have any name, and change many objects.
  const hasTarget = starts.some((at) => allEdits(overlays.at(at)).find(isOwn)?.target);
  const { kind = '', group = '', version = '', name = '', namespace = 'default' } = written;
  const id = {
    kind: [kind],
    group: [group],
    version: [version],
    name: [name],
    namespace: [namespace],
  };
  const labels = overlays.isPatch(path) ? undefined : fault.labels;
  const isUnsure = !kind || !name || !version || hasTarget;
  const sides = [fault.mismatch?.values[0] ?? '', fault.mismatch?.label];
  const repair = inBuildsOf(starts, { ...id, labels, isUnsure, sides, repair: Repair.none });
  return hasTarget || fault.isUnsure ? Math.min(repair, Repair.maybe) : repair;
}

/** A label that replaces another in this map does so everywhere. */
function farthestMap(label: AddedLabel | undefined): FieldPath {
  if (label?.isInSelectors) return ['spec', 'selector', 'matchLabels'];
  return [...(label?.isInTemplates ? ['spec', 'template'] : []), 'metadata', 'labels'];
}

/** Upstream: `configureBuiltinTransformers` (`sigs.k8s.io/kustomize/api/internal/target`). */
function stepsOf(kustomization: string, overlays: Overlays): { step: Step; at: string }[] {
  return overlays.withComponents(kustomization).flatMap(([at, it]) => {
    const steps: Step[] = it ? [...it.edits, it, ...it.labels, ...it.lateEdits] : [UNKNOWN_EDIT];
    return steps.map((step) => ({ step, at }));
  });
}

const ID_FIELDS = [NAME_PATH, ['metadata', 'namespace'], ['metadata', 'labels'], ['kind']];

function after(step: Exclude<Step, EditFile>, object: Built, { kind = '', paths }: Fault): Built {
  if ('affixes' in step) {
    const name = [...object.name, step.affixes.join(object.name.at(-1))];
    return { ...object, name, namespace: object.namespace.concat(step.namespace ?? []) };
  }
  if ('key' in step) {
    const labels = object.labels && new Map(object.labels).set(step.key, step.value ?? '');
    if (paths.some((it) => sets(step, kind, it)))
      return { ...object, labels, repair: Repair.certain };
    // The real objects may lack the field that stays wrong.
    const mayDo = paths.some((it) => it.length === 0 || (!kind && it.at(-1) === step.key));
    return { ...object, labels, repair: Math.max(object.repair, mayDo ? Repair.maybe : 0) };
  }
  const touches = (all: readonly FieldPath[]) => all.some((path) => overlaps(step.path, path));
  const reach = selects(step.target, object);
  if (reach === Repair.none) return object;
  // We do not know which item of a list a `*` stands for.
  const best = Math.max(object.repair, step.path.includes('*') ? Repair.maybe : reach);
  const repair = !touches(paths) ? object.repair : step.mayBeInvalid ? Repair.maybe : best;
  return { ...object, repair, isUnsure: object.isUnsure || touches(ID_FIELDS) };
}

/** Like `after`, but a mismatch is repaired only if the new values match. */
function compared(step: Exclude<Step, EditFile>, object: Built, fault: Fault): Built {
  const { mismatch, paths, kind = '' } = fault;
  const built = after(step, object, fault);
  if (!mismatch || fault.isUnsure || 'affixes' in step) return built;
  const reach = 'key' in step ? Repair.certain : selects(step.target, object);
  const isSet = paths.map((it) => ('key' in step ? sets(step, kind, it) : overlaps(step.path, it)));
  if (reach === Repair.none || !isSet.includes(true)) return built;
  const isRead = reach === Repair.certain && (!isSet[0] || mismatch.operator === '=');
  const text = 'key' in step ? (step.value ?? null) : isRead ? step.text : null;
  const sides = object.sides.map((old, i) => (isSet[i] ? text : old));
  // It deletes the object, or gives both sides one value.
  if ('key' in step ? isSet[0] : step.path.length === 0) return { ...built, sides };
  const [wanted, label] = sides;
  if (typeof wanted !== 'string' || label === null)
    return { ...built, sides, repair: Repair.maybe };
  const values = mismatch.operator === '=' ? [wanted] : mismatch.values;
  const labels = new Map(label === undefined ? [] : [[mismatch.key, label]]);
  const isMet = requirementMatcher({ ...mismatch, values })(labels);
  return { ...built, sides, repair: isMet ? Repair.certain : Repair.none };
}

function overlaps(a: FieldPath, b: FieldPath): boolean {
  return a.slice(0, b.length).every((step, i) => step === b[i] || step === '*' || b[i] === '*');
}

/** Backtracking over other patterns could take very long. */
const SIMPLE_PATTERN = /^(?:[^*+?{(]*(?:(?<!\))[*+?]|\()){0,3}[^*+?{(]*$/;

function selects(target: PatchTarget, object: Built): number {
  const { requirements = [], isUnsure } = target;
  const matches = (pattern: string, texts: readonly string[]): number => {
    if (pattern === '') return Repair.certain;
    const names = target.usesAnyName ? texts : [texts[0] ?? '', texts.at(-1) ?? ''];
    if (/^[\w-]+$/.test(pattern)) return names.includes(pattern) ? Repair.certain : Repair.none;
    if (!SIMPLE_PATTERN.test(pattern)) return Repair.maybe;
    try {
      const whole = new RegExp(`^(?:${pattern})$`);
      return names.some((text) => whole.test(text)) ? Repair.certain : Repair.none;
    } catch {
      return Repair.maybe;
    }
  };
  const [kind = 0, ...rest] = ID_PARTS.map((part) => matches(target[part] ?? '', object[part]));
  if (kind === Repair.none && object.kind[0] !== '') return kind;
  const { labels } = object;
  const hasLabels = !labels || requirements.every((each) => requirementMatcher(each)(labels));
  const found = hasLabels ? Math.min(kind, ...rest) : Repair.none;
  if (found === Repair.none) return object.isUnsure ? Repair.maybe : found;
  return isUnsure === true || ((!labels || object.isUnsure) && requirements[0])
    ? Repair.maybe
    : found;
}

/**
 * The kinds, and their fields that get a label. An empty kind is unknown.
 *
 * Upstream: `commonLabelFieldSpecs` (`sigs.k8s.io/kustomize/api/internal/konfig`).
 */
const LABELLED_FIELDS: readonly (readonly [kind: RegExp, map: RegExp])[] = [
  [/^(?:Service|ReplicationController)$/, /^spec\.selector$/],
  [
    /^(?:Deployment|(?:Replica|Daemon|Stateful)Set|Job|PodDisruptionBudget|)$/,
    /^spec\.selector\.matchLabels$/,
  ],
  [
    /^(?:Deployment|(?:Replica|Daemon|Stateful)Set|Job|ReplicationController|)$/,
    /^spec\.template\.metadata\.labels$/,
  ],
  [/^(?:Deployment|StatefulSet)$/, /^spec\.template\.spec\..*\.labelSelector\.matchLabels$/],
  [/^StatefulSet$/, /^spec\.volumeClaimTemplates\.\d+\.metadata\.labels$/],
  [
    /^CronJob$/,
    /^spec\.jobTemplate\.(?:(?:spec\.template\.)?metadata\.labels|spec\.selector\.matchLabels)$/,
  ],
  [/^NetworkPolicy$/, /\.podSelector\.matchLabels$/],
];

/** Whether Kustomize writes the label to this field. */
function sets(label: AddedLabel, kind: string, path: FieldPath): boolean {
  if (path.at(-1) !== label.key && path.at(-1) !== '*') return false;
  const map = path.slice(0, -1).join('.');
  if (map === 'metadata.labels') return true;
  const isWanted = map.endsWith('.metadata.labels') ? label.isInTemplates : label.isInSelectors;
  return isWanted && LABELLED_FIELDS.some(([kinds, maps]) => kinds.test(kind) && maps.test(map));
}
