/** Decides whether every build of a file repairs one of its errors. */
import { labelValueErrors, requirementMatcher } from '#engine/kube/selectors/index';
import type { Fault } from '../manifest/diagnosticCollector';
import { isKustomization } from '../manifest/fields/kubeObject';
import { allEdits, type AddedLabel } from './kustomization';
import { UNKNOWN_EDIT, type EditFile, type FieldEdit, type FieldPath } from './patchEdits';
import {
  firstId,
  ID_FIELDS,
  overlaps,
  OWN_LABELS,
  ownSteps,
  Reach,
  renamed,
  selects,
  sets,
  type ObjectId,
  type Step,
} from './buildSteps';
import { MAX_OVERLAYS, type Overlays } from './overlays';
import type { ReadEdits } from './editReader';

/** The object on its way through a build. */
interface Built extends ObjectId {
  readonly repair: number;
  /** Of a mismatch: the selector's value and the Pods'. Null if unknown, undefined if absent. */
  readonly sides: readonly (string | null | undefined)[];
}

/**
 * Says, as a `Reach`, how surely Kustomize repairs a fault. The build that repairs least decides, and a
 * base that an overlay includes is no build.
 */
export function findRepair(
  fault: Fault,
  path: string,
  overlays: Overlays,
  read: ReadEdits,
): number {
  const key = fault.paths[0]?.at(-1) ?? '';

  // If the file is a kustomization, the fault is in one of the labels that it adds.
  const label = overlays
    .at(path)
    ?.labels.findLast((each) => each.key === key && labelValueErrors(each.value ?? '').length > 0);

  // The step that brings the fault into a build. Only later steps can repair it.
  const isOwn = (step: Step): boolean => step === label || ('file' in step && step.file === path);
  const [starts, written] = isKustomization(path)
    ? [[path], { ...fault, kind: '', paths: [[...farthestMap(label), key]] }]
    : [overlays.usersOf(path), fault];
  let overlaysLeft = MAX_OVERLAYS;
  const inBuildsOf = (users: readonly string[], object: Built): number =>
    users.length > 0 ? Math.min(...users.map((at) => inBuildOf(at, object))) : object.repair;
  const inBuildOf = (kustomization: string, object: Built): number => {
    if (overlaysLeft <= 0) return Reach.maybe;

    overlaysLeft -= 1;
    const users = overlays.usersOf(kustomization);

    // The steps of a component are among those of its users.
    if (overlays.at(kustomization)?.isComponent && users[0]) return inBuildsOf(users, object);

    const steps = stepsOf(kustomization, overlays);
    let built = object;
    const laterSteps = steps.slice(steps.findLastIndex((it) => isOwn(it.step)) + 1);
    for (const { step, at } of laterSteps) {
      for (const each of 'file' in step ? read(step, at) : [step]) {
        built = applyStep(each, built, written);
      }
    }

    return inBuildsOf(users, built);
  };

  // With a target, a patch may have any name, and change many objects.
  const hasTarget = starts.some((at) => allEdits(overlays.at(at)).find(isOwn)?.target);
  const id = firstId(written, overlays.isPatch(path) ? undefined : fault.labels);
  const isUnsure = id.isUnsure || hasTarget;
  const sides = [fault.mismatch?.values[0] ?? '', fault.mismatch?.label];
  const atStart = fault.isAddedLabel ? Reach.certain : Reach.none;
  const repair = inBuildsOf(starts, { ...id, isUnsure, sides, repair: atStart });
  return hasTarget || fault.isUnsure ? Math.min(repair, Reach.maybe) : repair;
}

/**
 * The path of the selector, else the template's labels, else the metadata's, as far as a kustomization
 * writes this label. A label that replaces it there does so everywhere.
 */
function farthestMap(label: AddedLabel | undefined): FieldPath {
  if (label?.isInSelectors) return ['spec', 'selector', 'matchLabels'];
  return [...(label?.isInTemplates ? ['spec', 'template'] : []), 'metadata', 'labels'];
}

function stepsOf(kustomization: string, overlays: Overlays): { step: Step; at: string }[] {
  return overlays.withComponents(kustomization).flatMap(([at, it]) => {
    const steps = it ? ownSteps(it) : [UNKNOWN_EDIT];
    return steps.map((step) => ({ step, at }));
  });
}

/** Applies one step without comparing values: a step that overwrites a faulty field repairs it. */
function applyToFields(step: Exclude<Step, EditFile>, object: Built, fault: Fault): Built {
  const { kind = '', paths, isAddedLabel } = fault;
  if ('affixes' in step) return renamed(object, step);

  if ('key' in step) {
    const labels = object.labels && new Map(object.labels).set(step.key, step.value ?? '');
    if (paths.some((it) => sets(step, kind, it))) {
      return { ...object, labels, repair: isAddedLabel ? Reach.none : Reach.certain };
    }

    // The real objects may lack the field that stays wrong.
    const mayRepair = paths.some((it) => it.length === 0 || (!kind && it.at(-1) === step.key));
    return {
      ...object,
      labels,
      repair: Math.max(object.repair, mayRepair ? Reach.maybe : Reach.none),
    };
  }

  const touches = (all: readonly FieldPath[]) => all.some((path) => overlaps(step.path, path));
  const reach = selects(step.target, object);
  if (reach === Reach.none) return object;

  // After a change of its name, namespace, kind or labels, other targets may select the object.
  const isUnsure = object.isUnsure || touches([...ID_FIELDS, OWN_LABELS]);
  if (!touches(paths)) return { ...object, isUnsure };

  // An invalid or unknown value may also undo an earlier repair.
  if (step.mayBeInvalid) return { ...object, isUnsure, repair: Reach.maybe };

  // We do not know which item of a list a `*` stands for.
  const repair = Math.max(object.repair, step.path.includes('*') ? Reach.maybe : reach);
  return { ...object, isUnsure, repair };
}

/** Applies one Kustomize step to a faulty object. A selector mismatch is repaired only if the new values match. */
function applyStep(step: Exclude<Step, EditFile>, object: Built, fault: Fault): Built {
  const { mismatch, paths, kind = '' } = fault;
  const built = applyToFields(step, object, fault);
  if (!mismatch || fault.isUnsure || 'affixes' in step) return built;

  const reach = 'key' in step ? Reach.certain : selects(step.target, object);

  // A mismatch has two paths: that of the selector's value, and that of the Pods' label.
  const isSet = paths.map((it) => ('key' in step ? sets(step, kind, it) : overlaps(step.path, it)));
  if (reach === Reach.none || !isSet.includes(true)) return built;

  const [setsSelector] = isSet;

  // One text can stand for the selector's side only if its operator is `=`.
  const isPatchKnown = reach === Reach.certain && (!setsSelector || mismatch.operator === '=');
  const text = writtenText(step, isPatchKnown);
  const sides = object.sides.map((old, i) => (isSet[i] ? text : old));

  // No comparison is needed if both sides get one value, or the object is deleted.
  const setsBothSides = 'key' in step && setsSelector;
  const deletesObject = !('key' in step) && step.path.length === 0;
  if (setsBothSides || deletesObject) return { ...built, sides };

  const [wanted, label] = sides;
  const isComparable = typeof wanted === 'string' && label !== null;
  if (!isComparable) return { ...built, sides, repair: Reach.maybe };

  const values = mismatch.operator === '=' ? [wanted] : mismatch.values;
  const labels = new Map(label === undefined ? [] : [[mismatch.key, label]]);
  const isMet = requirementMatcher({ ...mismatch, values })(labels);
  return { ...built, sides, repair: isMet ? Reach.certain : Reach.none };
}

/** The value that a step leaves in a field. Null if unknown, undefined if the step removes the field. */
function writtenText(
  step: AddedLabel | FieldEdit,
  isPatchKnown: boolean,
): string | null | undefined {
  if ('key' in step) return step.value ?? null;
  return isPatchKnown ? step.text : null;
}
