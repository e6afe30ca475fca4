/** The labels that completion offers in a selector, from the objects that it can select. */
import { basename, dirname } from 'node:path';
import { encodeText } from '#common/sourceText/encodeText';
import { cellText } from '#common/text/escape';
import { isReleaseLabel } from '../manifest/checkVersionLabels';
import type { ManifestCompletionContext } from '../manifest/completion';
import { CONTROLLER_LABEL, isJob } from '../manifest/roles';
import type { DocumentObject } from '../manifest/summary';
import type { CompletionChoice } from '../model';
import type { IndexedPath } from './checkAcross';
import { nameStem, type IndexedObject } from './objectIndex';
import { patchableObjects } from '../kustomize/patchTargets';
import { titleOf } from './places';
import { Distance, Search } from './search';

interface OfferedLabel extends CompletionChoice {
  /** The YAML to insert, if the offer fills a whole selector. */
  readonly yaml?: string;
}

/** Each text once, from the likeliest object that has it. `places` are searched in order. */
export function offeredLabels(
  context: ManifestCompletionContext,
  places: readonly IndexedPath[],
): OfferedLabel[] {
  const { owner, target, isPatchTarget = false } = context;
  const offers = new Map<string, OfferedLabel>();
  const addFrom = (object: DocumentObject, file: string): void => {
    const detail = cellText(`${titleOf(object)}, ${file}`);
    for (const offer of offersOf(object, context))
      if (!offers.has(offer.text)) offers.set(offer.text, { ...offer, detail });
  };
  if (owner !== undefined && owner.role === target.resource) addFrom(owner, 'this file');
  for (const place of places) {
    const search = new Search(place.index, place.path);
    const entries = isPatchTarget
      ? patchableObjects(search, target.resource)
      : selectable(search, context);
    for (const entry of entries) addFrom(entry.object, fileOf(entry, place));
    for (const entry of isPatchTarget ? [] : entries) {
      for (const label of search.addedLabels(entry))
        addFrom({ ...entry.object, labels: new Map([label]), selectorKeys: [] }, 'from an overlay');
    }
  }
  return [...offers.values()];
}

/** Those of the same file first; then those that fit the rest of the selector, or its object's name. */
function selectable(
  search: Search,
  { target, selects, ownerName, otherLabels = [] }: ManifestCompletionContext,
): IndexedObject[] {
  // A query that names no namespace gets `default`, which rarely is what its author means.
  const isOpen = selects ? target.usesContextNamespace : target.namespace === 'default';
  const written = isOpen ? '' : target.namespace;
  const namespaces = search.builtNamespaces(search.path, written);
  // In a template, only the render shows the name.
  const rendered = search.index.entriesOf(search.path).filter(({ object }) => object.anyRelease);
  const names = ownerName === undefined ? rendered.map(({ object }) => object.name) : [ownerName];
  const stems = names.map((name) => nameStem(name ?? '\n'));
  const ranked = [...search.scan([search.within(target.resource ?? '', Distance.far)])]
    .filter((entry) => written === undefined || search.mayBeBuiltIn(namespaces, entry))
    .map((entry) => ({
      entry,
      distance: search.distance(entry),
      fits: otherLabels.every(([key, value]) => entry.object.labels.get(key) === value),
      isNamed: stems.includes(nameStem(entry.object.name ?? '')),
    }));
  ranked.sort(
    (a, b) =>
      Number(b.distance === Distance.file) - Number(a.distance === Distance.file) ||
      Number(b.fits) - Number(a.fits) ||
      Number(b.isNamed) - Number(a.isNamed) ||
      a.distance - b.distance ||
      Number(isJob(a.entry.object.kind)) - Number(isJob(b.entry.object.kind)),
  );
  return ranked.map(({ entry }) => entry);
}

function fileOf({ path, folder }: IndexedObject, from: IndexedPath): string {
  if (path === from.path) return 'this file';
  return folder === dirname(from.path) ? basename(path) : `${basename(folder)}/${basename(path)}`;
}

function offersOf(
  { labels, name, selectorKeys = [], selectorLines, anyRelease }: DocumentObject,
  { kind, key: wanted, layout, selects }: ManifestCompletionContext,
): Omit<OfferedLabel, 'detail'>[] {
  // A query may well ask for one release.
  const stable = [...labels].filter(
    ([key, value]) =>
      !selects || (!CONTROLLER_LABEL.test(key) && !isReleaseLabel(key, value, name)),
  );
  if (kind === 'labelValue')
    return stable.filter(([key]) => key === wanted).map(([, text]) => ({ text }));
  const keys = kind === 'labelKey' ? stable.map(([text]) => ({ text })) : [];
  const selected = stable.filter(([key]) => selectorKeys.includes(key));
  if (layout === undefined || selected.length === 0) return keys;
  const { before, separator, after } = layout;
  // A chart's own lines stay right with other values, such as `nameOverride`. They need a block.
  const indent = /\n( *)$/.exec(separator)?.[1];
  const lines = selected.length === selectorKeys.length ? selectorLines : undefined;
  const entries =
    lines && indent
      ? lines.map((line) => line.replace(/nindent 0 \}\}$/, `nindent ${indent.length} }}`))
      : selected.map((label) => label.map((it) => encodeText(it, 'yaml')).join(': '));
  const whole = before === '' ? entries.join(', ') : `matchLabels: {${entries.join(', ')}}`;
  const text = anyRelease && name ? `${name}: ${whole}` : whole;
  return [{ text, yaml: before + entries.join(separator) + after }, ...keys];
}
