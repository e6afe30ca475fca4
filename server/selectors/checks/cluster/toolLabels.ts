/** Argo CD and Flux remove the labels that a file lacks, unless they add them themselves. */
import type { IndexedObject, ObjectIndex } from '#selectors/language/across/objectIndex';
import { appliesFile } from '#selectors/language/kustomize/repository';
import type { Diagnostic } from '#selectors/language/diagnostics';
import { templatePath } from '#selectors/language/manifest/summaries/roles';
import type {
  ObjectSelection,
  ObjectSummary,
  PodLabels,
  ToolChange,
} from '#selectors/language/manifest/summaries/summary';
import type { SelectorRequirement } from '#selectors/language/model';

/** The selectors to which Kustomize adds its common labels. */
const LABELLED: readonly ObjectSelection['purpose'][] = ['workload', 'service', 'budget', 'policy'];

/**
 * A file's object as an Application or Kustomization applies it. The labels that it adds get their
 * stored values, since several may apply one folder to different clusters.
 */
export function appliedByTool(
  object: ObjectSummary,
  twin: ObjectSummary,
  path: string,
  workspace: ObjectIndex,
): ObjectSummary {
  if (!twin.stored?.tool) return object;

  const changes = toolChangesTo([path, ...workspace.overlays.above(path)], workspace);
  const addedTo = (reach: ToolChange['reach']): string[] =>
    changes.flatMap((each) => (each.reach === reach ? each.keys : []));
  const inSelectors = addedTo('selectors');
  const inTemplates = [...inSelectors, ...addedTo('templates')];
  const inMetadata = [...inTemplates, ...addedTo('metadata')];
  const { labels, ownLabels } = object;
  if (object.kind === 'Namespace') inMetadata.push(...addedTo('namespace'));
  const claims = (object.claims ?? []).map((claim) => {
    const stored = twin.claims?.find(({ name }) => name === claim.name);
    return { ...claim, labels: withStored(claim.labels, stored?.labels, inTemplates) };
  });
  const isAdded = ({ key, operator }: SelectorRequirement): boolean =>
    operator === '=' && inSelectors.includes(key);
  const selections = object.selections.map((own) => {
    const stored = twin.selections.find(({ purpose }) => purpose === own.purpose);
    if (!stored || !LABELLED.includes(own.purpose)) return own;

    const added = stored.requirements.filter(isAdded).map(({ kind, key, operator, values }) => ({
      kind,
      key,
      operator,
      values,
      span: own.anchor,
    }));
    const rest = own.requirements.filter(
      (it) => !isAdded(it) || !added.some(({ key }) => key === it.key),
    );
    return { ...own, requirements: [...rest, ...added] };
  });
  return {
    ...object,
    labels: withStored(labels, twin.labels, templatePath(object.kind) ? inTemplates : inMetadata),
    claims,
    selections,
    ...(ownLabels && { ownLabels: withStored(ownLabels, twin.ownLabels, inMetadata) }),
    ...(findForcing(changes) && { isRecreated: true }),
  };
}

/** What the objects of Flux and Argo CD change when they apply any of these files. Each has its object's `file`. */
export function toolChangesTo(
  files: readonly string[],
  workspace: ObjectIndex,
): (ToolChange & { readonly file: string })[] {
  return [...workspace.get('applies')].flatMap((applier) =>
    (applier.object.toolChanges ?? [])
      .filter(({ folder }) => files.some((file) => appliesFile(applier, folder, file, workspace)))
      .map((change) => ({ ...change, file: applier.path })),
  );
}

/** The name that `flux bootstrap` gives the repository's own source. */
const OWN_SOURCE = 'flux-system';

/** Of the changes to a file, finds the Flux Kustomization that applies it with `force`. The nearest one decides. */
export function findForcing<Change extends ToolChange>(
  changes: readonly Change[],
): Change | undefined {
  // The same path in another source, such as a vendor's OCIRepository, means other files.
  const ofOwnSource = changes.filter(({ flux }) => flux?.sourceName === OWN_SOURCE);
  const ofGit = changes.filter(
    ({ flux }) => flux && (flux.sourceKind ?? 'GitRepository') === 'GitRepository',
  );
  const applying = ofOwnSource.length > 0 ? ofOwnSource : ofGit;

  // Several clusters may apply one folder. One without `force` refuses the change.
  const longest = Math.max(...applying.map(({ folder }) => folder.length));
  const nearest = applying.filter(({ folder }) => folder.length === longest);
  return nearest.every(({ flux }) => flux?.isForced) ? nearest[0] : undefined;
}

const withStored = (own: PodLabels, stored: PodLabels | undefined, keys: string[]): PodLabels =>
  new Map([...own, ...[...(stored ?? [])].filter(([key]) => keys.includes(key))]);

/** Ends a message about labels that a file lacks. Empty unless a tool applies the stored object. */
export function toolNote(twin: ObjectSummary | undefined, missingKeys: readonly string[]): string {
  const tool = twin?.stored?.tool;
  if (tool === undefined || missingKeys.length === 0) return '';
  return ` ${tool} may add ${missingKeys.join(', ')} when it applies the file; if so, nothing changes.`;
}

/** Adds the `toolNote` to a finding of the other rules, if a file has dropped the label that it misses. */
export function withToolNote(
  found: Diagnostic,
  entries: readonly IndexedObject[],
  { index, twins }: { index: ObjectIndex; twins: ReadonlyMap<ObjectSummary, ObjectSummary> },
): Diagnostic {
  const { label, patchedKeys = [] } = found.omission ?? {};
  const [near] = found.related ?? [];

  // A selector misses the label of the related object, and a monitor lacks one itself.
  const lacking = label
    ? index.entriesOf(near?.path ?? '').find((it) => it.object.position.line === near?.start.line)
    : entries.findLast(({ object }) => object.offset <= found.span.start);
  const twin = lacking && twins.get(lacking.object);
  if (!twin) return found;

  const part = label ? 'labels' : 'ownLabels';
  const isDropped = (key: string): boolean =>
    twin[part]?.has(key) === true && !lacking.object[part]?.has(key);
  const dropped = (label ? [label] : [...new Set(patchedKeys)]).filter(isDropped);
  return { ...found, message: found.message + toolNote(twin, dropped) };
}
