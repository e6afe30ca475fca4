/** Decides whether every build of a file repairs one of its errors. */
import { requirementMatcher } from '../../kube/selectors';
import type { Fault } from '../manifest/diagnosticCollector';
import type { AddedLabel } from '../manifest/kustomization';
import { ID_PARTS, UNKNOWN_EDIT } from '../manifest/patchEdits';
import type { EditFile, FieldEdit, FieldPath, PatchTarget } from '../manifest/patchEdits';
import type { OverlaySummary } from '../manifest/summary';
import { MAX_OVERLAYS, type Overlays } from './overlays';

export const Repair = { none: 0, maybe: 1, certain: 2 } as const;

/** Returns the edits of a file that a kustomization names. */
export type ReadEdits = (patch: EditFile, kustomization: string) => readonly FieldEdit[];

/** The object on its way through a build. A target may use any id that it has had. */
interface Built extends Record<(typeof ID_PARTS)[number], readonly string[]> {
  readonly labels: ReadonlyMap<string, string>;
  /** Its id or labels may be others than these. */
  readonly isUnsure: boolean;
}

/** The result of the build that repairs least. A base that an overlay includes is no build. */
export function findRepair(
  fault: Fault,
  path: string,
  overlays: Overlays,
  read: ReadEdits,
): number {
  const { kind = '', name = '', namespace = 'default', labels, paths } = fault;
  let left = MAX_OVERLAYS;
  const inBuildsOf = (kustomizations: readonly string[], object: Built): number =>
    kustomizations.length > 0 ? Math.min(...kustomizations.map((at) => from(at, object))) : 0;
  const from = (kustomization: string, object: Built): number => {
    if (left-- <= 0) return Repair.maybe;
    let [repair, built]: [number, Built] = [Repair.none, object];
    for (const [at, overlay] of overlays.withComponents(kustomization)) {
      const files = overlay?.editFiles.filter(({ file }) => file !== path) ?? [];
      const edits = [...(overlay?.edits ?? [UNKNOWN_EDIT]), ...files.flatMap((it) => read(it, at))];
      if (overlay !== undefined) built = afterOverlay(built, overlay);
      const reach = (fields: readonly FieldPath[]): number =>
        edits
          .filter((edit) => fields.some((field) => overlaps(edit.path, field)))
          .reduce((best, { target }) => Math.max(best, selects(target, built)), 0);
      if (reach(ID_FIELDS) > Repair.none) built = { ...built, isUnsure: true };
      const isLabelled = overlay?.labels.some((it) => paths.some((at) => sets(it, kind, at)));
      repair = Math.max(repair, isLabelled === true ? Repair.certain : reach(paths));
    }
    if (repair === Repair.certain) return repair;
    return Math.max(repair, inBuildsOf(overlays.usersOf(kustomization), built));
  };
  // With a target, a patch may have any name.
  const isUnsure = !kind || !name || overlays.isPatch(path);
  const object = { kind: [kind], name: [name], namespace: [namespace], labels, isUnsure };
  return inBuildsOf(overlays.usersOf(path), object);
}

const ID_FIELDS = ['name', 'namespace', 'labels'].map((field) => ['metadata', field]);

function afterOverlay(object: Built, { affixes, namespace, labels }: OverlaySummary): Built {
  return {
    ...object,
    name: [...object.name, affixes.join(object.name.at(-1))],
    namespace: [...object.namespace, ...(namespace === undefined ? [] : [namespace])],
    labels: new Map([...object.labels, ...labels.map((it) => [it.key, it.value ?? ''] as const)]),
  };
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
    if (!SIMPLE_PATTERN.test(pattern)) return Repair.maybe;
    try {
      const whole = new RegExp(`^(?:${pattern})$`);
      return texts.some((text) => whole.test(text)) ? Repair.certain : Repair.none;
    } catch {
      return Repair.maybe;
    }
  };
  const [kind = 0, ...rest] = ID_PARTS.map((part) => matches(target[part] ?? '', object[part]));
  if (kind === Repair.none && object.kind[0] !== '') return kind;
  const hasLabels = requirements.every((each) => requirementMatcher(each)(object.labels));
  const found = hasLabels ? Math.min(kind, ...rest) : Repair.none;
  if (found === Repair.none) return object.isUnsure ? Repair.maybe : found;
  return isUnsure === true ? Repair.maybe : found;
}

/** Upstream: `commonLabelFieldSpecs` (`sigs.k8s.io/kustomize/api/internal/konfig`). */
const LABELLED_KIND =
  /^(?:Service|ReplicationController|Deployment|(?:Replica|Daemon|Stateful)Set|(?:Cron)?Job|PodDisruptionBudget|NetworkPolicy|)$/;
const LABELLED_SELECTOR =
  /(?:^spec\.selector|(?:\.selector|podSelector|labelSelector)\.matchLabels)$/;

/** Whether Kustomize writes the label to this field. */
function sets(label: AddedLabel, kind: string, path: FieldPath): boolean {
  if (path.at(-1) !== label.key && path.at(-1) !== '*') return false;
  const map = path.slice(0, -1).join('.');
  if (map === 'metadata.labels') return true;
  if (!LABELLED_KIND.test(kind)) return false;
  if (map.endsWith('.metadata.labels')) return label.isInTemplates;
  return label.isInSelectors && LABELLED_SELECTOR.test(map);
}
