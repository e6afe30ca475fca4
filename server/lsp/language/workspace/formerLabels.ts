/**
 * Remembers the labels that objects had before the user's edits. A selector that matched them was
 * meant for that object, however much they have changed.
 *
 * A renamed object or a chart may also be a copy, whose original we do not see. A new selector for its
 * former labels means that original, so they count only for the selectors that were there at the start.
 */
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { sep } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import {
  requirementIds,
  type FileSummary,
  type ObjectSummary,
} from '#selectors/language/manifest/summaries/summary';

type FirstObject = Pick<ObjectSummary, 'kind' | 'labels'>;

const objectKey = ({ kind, namespace, name }: ObjectSummary): string =>
  [kind, namespace, name].join('/');

/** Objects whose name is a template cannot be told apart. */
const isNamed = ({ name }: ObjectSummary): boolean => name !== undefined;

/** Equal for files whose objects have the same names and labels. */
function fingerprint({ objects }: FileSummary): string {
  const json = JSON.stringify(objects.map((each) => [objectKey(each), ...each.labels]));
  return createHash('sha256').update(json).digest('base64');
}

/** Counts the names that two paths have in common at their ends. */
function sharedEnd(a: string, b: string): number {
  const others = b.split(sep).reverse();
  return a
    .split(sep)
    .reverse()
    .findIndex((name, i) => name !== others[i]);
}

export class FormerLabels {
  /** By file, and then by `objectKey`. */
  private readonly first = new Map<string, ReadonlyMap<string, FirstObject>>();
  /** By file, the fingerprint of its last version. */
  private readonly latest = new Map<string, string>();
  private readonly atStart = { files: new Set<string>(), requirements: new Set<string>() };

  constructor(private readonly scope: 'workspace' | 'chart') {}

  /** Notes that a file and its selectors were there at the start. */
  rememberStart(file: string, { objects }: FileSummary): void {
    this.atStart.files.add(file);
    const all = objects.flatMap(({ selections, outerPeers = [] }) => [
      ...selections,
      ...outerPeers,
    ]);
    for (const id of all.flatMap(requirementIds)) this.atStart.requirements.add(id);
  }

  /** Keeps the labels of a file's objects, unless it has those of an earlier version or path. */
  remember(file: string, summary: FileSummary): void {
    // A file that was there at the start has no earlier path.
    const isNew = !this.first.has(file) && !this.atStart.files.has(file);
    const former = isNew ? this.formerPath(file, summary) : undefined;
    if (former !== undefined) this.move(former, file);
    this.latest.set(file, fingerprint(summary));
    if (this.first.has(file)) return;

    const entries = summary.objects
      .filter(isNamed)
      .map((object) => [objectKey(object), { kind: object.kind, labels: object.labels }] as const);
    this.first.set(file, new Map(entries));
  }

  /**
   * The path that a new file had before a rename: that of a file with the same objects, which is gone.
   * Only the disk can tell, since the editor reports the two paths in any order.
   */
  formerPath(file: string, summary: FileSummary): string | undefined {
    if (summary.objects.length === 0) return undefined;

    const wanted = fingerprint(summary);
    const gone = [];
    for (const [path, each] of this.latest) {
      if (each === wanted && !existsSync(path)) gone.push(path);
    }

    // A renamed folder may hold several such files.
    return gone.sort((a, b) => sharedEnd(b, file) - sharedEnd(a, file))[0];
  }

  private move(from: string, to: string): void {
    this.first.set(to, this.first.get(from) ?? new Map());
    if (this.atStart.files.has(from)) this.atStart.files.add(to);
    this.latest.delete(from);
  }

  /** Sets `formerLabels` on the objects whose labels differ from the remembered ones. */
  addTo(file: string, summary: FileSummary): FileSummary {
    const first = this.first.get(file);
    if (first === undefined) return summary;

    const present = new Set(summary.objects.map(objectKey));
    const gone = [...first].flatMap(([key, object]) => (present.has(key) ? [] : object));
    const goneByKind = Map.groupBy(gone, ({ kind }) => kind);

    // An object with a new name is the only one of its kind that has left the file.
    const beforeRename = (object: ObjectSummary): FirstObject | undefined => {
      const candidates = goneByKind.get(object.kind) ?? [];
      return isNamed(object) && candidates.length === 1 ? candidates[0] : undefined;
    };

    const objects = summary.objects.map((object) => {
      const sameName = first.get(objectKey(object));
      const { labels } = sameName ?? beforeRename(object) ?? object;
      if (isDeepStrictEqual(labels, object.labels)) return object;

      const relabelled = { ...object, formerLabels: labels };
      const mayBeCopy = sameName === undefined || this.scope === 'chart';
      return mayBeCopy ? { ...relabelled, atStart: this.atStart } : relabelled;
    });
    return objects.some(({ formerLabels }) => formerLabels) ? { ...summary, objects } : summary;
  }
}
