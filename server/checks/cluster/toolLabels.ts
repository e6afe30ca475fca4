/** Argo CD and Flux remove the labels that a file lacks, unless they add them themselves. */
import type { IndexedObject, ObjectIndex } from '../../language/across/objectIndex';
import { appliesFile } from '../../language/across/repository';
import type { Diagnostic } from '../../language/diagnostics';
import { templatePath } from '../../language/manifest/roles';
import type { AddedLabels, ObjectSummary } from '../../language/manifest/summary';

/** Lets a stored object keep the labels that an Application or Kustomization adds to its file. */
export function withToolLabels(
  twin: ObjectSummary,
  path: string,
  workspace: ObjectIndex,
): ObjectSummary {
  const { stored, kind, labels, ownLabels = labels, claims = [] } = twin;
  if (!stored?.tool || !stored.kept) return twin;
  const files = [path, ...workspace.overlays.above(path)];
  const keys = [labels, ownLabels, ...claims.map((it) => it.labels)].flatMap((it) => [
    ...it.keys(),
  ]);
  const appliers = new Set(keys.flatMap((key) => [...workspace.get('adds', key)]));
  const added = [...appliers].flatMap((applier) =>
    (applier.object.addedLabels ?? []).filter(({ folder }) =>
      files.some((file) => appliesFile(applier, folder, file, workspace)),
    ),
  );
  const addedTo = (...reaches: AddedLabels['reach'][]): string[] =>
    added.flatMap((each) => (reaches.includes(each.reach) ? each.keys : []));
  const inTemplates = addedTo('selectors', 'templates');
  const inMetadata = [...inTemplates, ...addedTo('metadata')];
  if (kind === 'Namespace') inMetadata.push(...addedTo('namespace'));
  const kept = {
    ...stored.kept,
    labels: [...stored.kept.labels, ...(templatePath(kind) ? inTemplates : inMetadata)],
    ownLabels: [...stored.kept.ownLabels, ...inMetadata],
    matchLabels: [...stored.kept.matchLabels, ...addedTo('selectors')],
    claimLabels: inTemplates,
  };
  return { ...twin, stored: { ...stored, kept } };
}

/** Ends a message about labels that a file lacks. Empty unless a tool applies the stored object. */
export function toolNote(twin: ObjectSummary | undefined, missingKeys: readonly string[]): string {
  const tool = twin?.stored?.tool;
  if (tool === undefined || missingKeys.length === 0) return '';
  return ` ${tool} may add ${missingKeys.join(', ')} when it applies the file; if so, nothing changes.`;
}

/** Adds that note to a finding of the other rules, if a file has dropped the label that it misses. */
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
