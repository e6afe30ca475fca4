/** Lists the workloads that plain files and Kustomize builds apply. */
import { dirname } from 'node:path';
import { isTemplate } from '#selectors/helm/find';
import type { ObjectIndex } from '#selectors/language/across/objectIndex';
import type { Builds } from '#selectors/language/kustomize/builds';
import type { FinalObject } from '#selectors/language/kustomize/builtObject';
import { LOCAL_FILE, type Overlays } from '#selectors/language/kustomize/overlays';
import type { ObjectSummary } from '#selectors/language/manifest/summaries/summary';
import { workloadSelector, type Refusal } from '../cluster/checkImmutable';
import { findForcing, toolChangesTo } from '../cluster/toolLabels';
import { isKnown, isWorkload, type Gap, type Mark, type Side, type Workload } from './model';

/** The files of one revision. */
export interface Tree {
  readonly index: ObjectIndex;
  readonly builds: Builds;
  /** Includes the kustomizations that are not in the index. */
  readonly overlays: Overlays;
  /** All files that were read, also those without objects. */
  readonly paths: ReadonlySet<string>;
  /** Names a path alike in both revisions. */
  readonly nameOf: (path: string) => string;
}

export function fileWorkloads(tree: Tree): Side {
  const workloads: Workload[] = [];
  const gaps: Gap[] = [];
  const partialGroups = new Set<string>();
  const addGap = (gap: Gap): void => {
    gaps.push(gap);
    partialGroups.add(tree.nameOf(dirname(gap.path)));
  };

  for (const [path, { summary }] of tree.index.overlays.files) {
    const { overlay, objects } = summary;
    if (isTemplate(path)) continue;

    if (overlay) {
      // A component is no build by itself.
      const built = overlay.isComponent ? [] : tree.builds.finalObjectsOf(path);
      const lacksFile = overlay.resources.some((it) => LOCAL_FILE.test(it) && !tree.paths.has(it));
      const hasUnread = built.some(({ object }) => object.role === 'unread');
      if (lacksFile || hasUnread) addGap({ path, reason: 'build' });
      for (const each of built.filter(({ object }) => isWorkload(object))) {
        workloads.push(builtWorkload(each, path, tree));
        if (each.claims === undefined) gaps.push({ path, reason: 'build' });
      }
    } else if (tree.index.overlays.usersOf(path).length === 0) {
      if (objects.some(({ role }) => role === 'unread')) addGap({ path, reason: 'unknown' });
      workloads.push(...objects.filter(isWorkload).map((it) => plainWorkload(it, path, tree)));
    }
  }

  for (const { object, group } of workloads) {
    if (object.name === undefined) partialGroups.add(group);
  }

  const builtGroups = new Set([...tree.index.overlays.byFolder.keys()].map(tree.nameOf));
  const applied = workloads.map((it) => withTools(it, tree.index));
  return { workloads: applied, gaps, partialGroups, builtGroups };
}

function plainWorkload(object: ObjectSummary, file: string, tree: Tree): Workload {
  const { index, overlays, nameOf } = tree;
  const folder = dirname(file);

  // The kustomization beside it does not list it, so it is not applied with that build.
  const isUnlisted = index.overlays.byFolder.has(folder);

  // A kustomization outside the checked paths may change it.
  const isInOtherBuild = overlays.usersOf(file).length > 0;

  let doubt: Workload['doubt'];
  if (overlays.usesAsPatch(file)) doubt = 'build';
  else if (!isKnown(object)) doubt = 'unknown';
  return {
    object,
    file,
    folder,
    group: nameOf(isUnlisted ? file : folder),
    isBase: isUnlisted || isInOtherBuild,
    shownPath: file,
    doubt,
    marksOf: (refusal) => markInFile(file, object, refusal),
  };
}

/** Marks the label, and then the selector or claim template that has it. */
function markInFile(path: string, { offset }: ObjectSummary, { span, anchor }: Refusal): Mark[] {
  return [span, anchor].map(({ start, end }) => ({
    path,
    span: { start: start + offset, end: end + offset },
  }));
}

function builtWorkload(built: FinalObject, build: string, tree: Tree): Workload {
  const { source, selectors, claims, isUnsure } = built;
  const object = { ...built.object, claims: claims ?? [] };
  const anchor = workloadSelector(object)?.anchor;
  const selector = anchor && selectors.get(anchor);
  const builtKeys = [...(selector ?? [])].flatMap(([key, it]) => (it.writtenBy ? key : []));

  const marksOf = (refusal: Refusal, before: Workload): Mark[] => {
    const { key = '', part } = refusal;
    const claim = claims?.find(({ span }) => span === refusal.anchor);
    const label = (part === 'Selector' ? selector : claim?.builtLabels)?.get(key);

    // The selector of a build has no places of its own.
    const written = workloadSelector(source.object)?.requirements.find((it) => it.key === key);
    const span = (part === 'Selector' && written?.span) || refusal.span;
    const inSource = markInFile(source.path, object, { ...refusal, span });

    const writer = label?.changedBy ?? label?.writtenBy;
    if (writer) {
      return [{ path: writer.file, span: writer.step.span }, ...inSource, { path: build }];
    }

    // A label that a kustomization no longer adds has no line.
    const isDropped = part === 'Selector' && before.builtKeys?.includes(key) === true;
    return isDropped ? [{ path: build }, ...inSource] : [...inSource, { path: build }];
  };

  const folder = dirname(build);
  return {
    object,
    file: source.path,
    folder,
    group: tree.nameOf(folder),
    build,
    isBase: tree.overlays.usersOf(build).length > 0,
    builtKeys,
    shownPath: build,
    doubt: isUnsure || !isKnown(object) ? 'build' : undefined,
    marksOf,
  };
}

/** Adds what the objects of Flux and Argo CD say about how the workload is applied. */
function withTools(workload: Workload, index: ObjectIndex): Workload {
  const changes = toolChangesTo([workload.build ?? workload.file], index);
  const toolKeys = changes.flatMap(({ reach, keys }) => (reach === 'selectors' ? keys : []));
  return { ...workload, toolKeys, forcedBy: findForcing(changes)?.file };
}
