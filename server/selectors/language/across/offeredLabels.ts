/** The labels that completion offers in a selector, from its own object and from those that it can select. */
import { basename, dirname } from 'node:path';
import { groupBy } from '#common/groupBy';
import { encodeText } from '#common/sourceText/encodeText';
import { cellText } from '#common/text/escape';
import type { ManifestCompletionContext } from '../manifest/completion';
import { isDeprecatedLabel } from '../manifest/deprecatedLabels';
import { isStableLabel, type LabelSource } from '../manifest/ownLabels';
import { NAMESPACE_NAME_LABEL } from '../manifest/roles';
import { wantedValues, type DocumentObject } from '../manifest/summary';
import type { CompletionChoice } from '../model';
import { addTo } from '../kustomize/overlays';
import { patchableObjects } from '../kustomize/patchTargets';
import type { IndexedPath } from './checkAcross';
import type { IndexedObject } from './objectIndex';
import { titleOf } from './places';
import { hasLabels, isFirstCertain, rankObjects } from './rankObjects';
import { Distance, Search } from './search';
import { likeliestKeys, standardLabels } from './standardLabels';

type Label = readonly [key: string, value: string];

export interface OfferedLabel extends CompletionChoice {
  /** The YAML to insert, if that is not the encoded `text`. */
  readonly yaml?: string;
  /** What a user would type for it. It has no colon, so that typing one closes the list. */
  readonly filter?: string;
}

interface Offer extends Omit<OfferedLabel, 'detail'> {
  /** Empty for a bare key. */
  readonly asks: readonly Label[];
}

interface Source {
  readonly labels: LabelSource;
  /** Absent if no object is known to have the labels. */
  readonly title?: string;
  readonly detail: string;
  /** Its whole selector may be the first item, which Enter accepts. */
  readonly isCertain?: boolean;
}

const STANDARD = 'standard label';
const MAX_TITLES = 3;

/** Each text once, from the likeliest source that has it. `places` are searched in order. */
export function offeredLabels(
  context: ManifestCompletionContext,
  places: readonly IndexedPath[],
): OfferedLabel[] {
  const searches = places.map(({ index, path }) => new Search(index, path));
  const objects = searches.flatMap((search) => objectSources(search, context));
  const own = ownSources(context, searches);
  const isOpen = context.selects !== 'own' && context.selects !== 'nothing';
  const mentioned =
    context.selects === 'any' ? searches.flatMap((it) => mentions(it, context)) : [];
  const describe = describer([...own, ...objects], context);
  const offers = new Map<string, OfferedLabel>();
  const add = (offer: OfferedLabel): unknown =>
    offers.has(offer.text) || offers.set(offer.text, offer);
  for (const text of likeliestKeys(context)) add({ text, detail: STANDARD });
  for (const source of isOpen ? [...own, ...objects, ...mentioned] : own) {
    const mayLead = source.isCertain === true && offers.size === 0;
    for (const offer of offersOf(source.labels, context, mayLead))
      if (!offers.has(offer.text)) add({ ...offer, detail: cellText(describe(offer, source)) });
  }
  if (context.selects === 'any')
    for (const text of standardLabels(context))
      add({ text, detail: isDeprecatedLabel(text) ? 'deprecated' : STANDARD });
  return [...offers.values()];
}

function ownSources(
  { own = [], owner, selects }: ManifestCompletionContext,
  searches: Search[],
): Source[] {
  const title = owner ? titleOf(owner) : '';
  // Only the render shows which labels a helper writes.
  const rendered = searches
    .flatMap(({ index, path }) => [...index.get('pods', 'file', path)])
    .filter(({ object }) => object.anyRelease && selects === 'own' && !own[0]?.selectorKeys);
  const sources = [
    ...(rendered.length === 1 ? rendered.map((it) => stable(it.object)) : []),
    ...own,
  ];
  return sources.map((labels) => ({
    labels,
    title,
    detail: `${title}, this file`,
    isCertain: true,
  }));
}

function objectSources(search: Search, context: ManifestCompletionContext): Source[] {
  const { target, selects, isPatchTarget, isAboutOthers } = context;
  const sourceOf = (entry: IndexedObject, file = fileOf(entry, search.path)): Source => {
    const title = titleOf(entry.object);
    // A query may well ask for one release.
    return {
      labels: selects ? stable(entry.object) : entry.object,
      title,
      detail: `${title}, ${file}`,
    };
  };
  if (isPatchTarget) return patchableObjects(search, target.resource).map((it) => sourceOf(it));
  const ranked = rankObjects(search, context);
  const isCertain = !isAboutOthers && isFirstCertain(ranked);
  const added = ranked.flatMap((entry) =>
    search
      .addedLabels(entry)
      .map((label) => ({
        ...sourceOf(entry, 'from an overlay'),
        labels: { labels: new Map([label]) },
      })),
  );
  return [
    ...ranked.map((it, i) => ({ ...sourceOf(it), isCertain: isCertain && i === 0 })),
    ...added,
  ];
}

function stable(object: DocumentObject): LabelSource {
  const labels = [...object.labels].filter(([key, value]) =>
    isStableLabel(key, value, object.name),
  );
  return { ...object, labels: new Map(labels) };
}

/** Nodes, namespaces and a policy's peers are rarely in the files, but other objects name their labels. */
function mentions(
  search: Search,
  { target, ownerName, field = '' }: ManifestCompletionContext,
): Source[] {
  const { resource } = target;
  if (field.endsWith('.topologyKey')) return [];
  const all = ['pods', 'services', 'other'].map((role) => search.index.get(role, 'all'));
  const found = [...search.scan([all])].flatMap((entry) => {
    const { object, path } = entry;
    if (path === search.path && object.name === (ownerName ?? object.name)) return [];
    const peers = [...object.selections, ...(object.outerPeers ?? [])].filter(
      (it) => it.purpose === 'peer' && it.target === resource && !object.anyRelease,
    );
    const asked = (resource === 'nodes' ? (object.requiredNodes ?? []) : peers).map(
      ({ requirements }) =>
        requirements.flatMap((it) =>
          (it.kind === 'label' ? wantedValues(it).slice(0, 1) : []).map((value): Label => [
            it.key,
            value,
          ]),
        ),
    );
    if (resource === 'namespaces' && object.namespace && !object.anyRelease)
      asked.push([[NAMESPACE_NAME_LABEL, object.namespace]]);
    return asked.map((labels) => ({ entry, labels, distance: search.distance(entry) }));
  });
  found.sort((a, b) => a.distance - b.distance);
  const groups = [...groupBy(found, ({ labels }) => labels.join()).values()];
  const isFar = ([first]: typeof found): number => Number(first?.distance === Distance.far);
  groups.sort((a, b) => isFar(a) - isFar(b) || b.length - a.length);
  return groups.flatMap((group) =>
    group.slice(0, 1).map(({ entry, labels }) => ({
      labels: { labels: new Map(labels), selectorKeys: labels.map(([key]) => key) },
      detail: `as in ${titleOf(entry.object)}, ${fileOf(entry, search.path)}`,
      isCertain: resource === 'nodes' && groups.length === 1 && group.length > 1,
    })),
  );
}

function fileOf({ path, folder }: IndexedObject, from: string): string {
  if (path === from) return 'this file';
  return folder === dirname(from) ? basename(path) : `${basename(folder)}/${basename(path)}`;
}

/** Says what the selector selects with an offer. Copies of an object count once. */
function describer(
  sources: readonly Source[],
  { otherLabels = [], target, selects }: ManifestCompletionContext,
): (offer: Offer, from: Source) => string {
  const byLabel = new Map<string, Set<Source>>();
  for (const source of sources)
    for (const label of source.labels.labels)
      for (const key of [label[0], label.join('=')]) addTo(byLabel, key, source);
  const noun = target.resource === 'pods' ? 'workloads' : 'objects';
  return ({ text, asks }, { title, detail }) => {
    if (title === undefined || selects === 'nothing') return detail;
    const keys = asks.length > 0 ? asks.map((label) => label.join('=')) : [text];
    const [rarest = []] = keys
      .map((key) => byLabel.get(key) ?? new Set<Source>())
      .sort((a, b) => a.size - b.size);
    const selected = [...rarest].filter((it) => hasLabels(it.labels, [...asks, ...otherLabels]));
    const titles = [...new Set(selected.map((it) => it.title))];
    if (titles.length <= 1) return selected[0]?.detail ?? detail;
    const rest = titles.length > MAX_TITLES ? ', …' : '';
    return `${titles.length} ${noun}: ${titles.slice(0, MAX_TITLES).join(', ')}${rest}`;
  };
}

/** Unless the whole selector may lead, its first word precedes it, whatever is typed of that word. */
function offersOf(
  source: LabelSource,
  context: ManifestCompletionContext,
  mayLead: boolean,
): Offer[] {
  const { labels, selectorKeys = [], selectorLines = [] } = source;
  const { kind, layout } = context;
  if (kind === 'labelValue') return valueOffer(source, context);
  // Beside a helper's call, the keys that are written out are the missing ones.
  const written = selectorKeys.filter((key) =>
    selectorLines.some((it) => it.startsWith(`${key}:`)),
  );
  const ordered = [
    ...(layout ? [] : written),
    ...selectorKeys.filter((key) => labels.has(key)),
    ...labels.keys(),
  ];
  const keys: Offer[] = kind === 'labelKey' ? ordered.map((text) => ({ text, asks: [] })) : [];
  const whole = wholeOffer(source, context);
  if (!layout || !whole) return keys;
  const yaml = layout.before + layout.after;
  const [first = { text: 'matchLabels:', yaml, filter: 'matchLabels', asks: [] }, ...others] = keys;
  if (kind === 'labelKey' && keys.length === 0) return [whole];
  return mayLead ? [whole, first, ...others] : [first, whole, ...others];
}

/** A chart's own text stays right with other values, such as `nameOverride`. */
function valueOffer(
  { labels, labelTemplates }: LabelSource,
  { key, encoding }: ManifestCompletionContext,
): Offer[] {
  const value = labels.get(key);
  if (value === undefined) return [];
  const template = labelTemplates?.get(key);
  const asks: Label[] = [[key, value]];
  if (template === undefined) return [{ text: value, asks }];
  const unquoted = template.replace(/^(["'])(.*)\1$/, '$2').replace(/ *\| *s?quote\b/, '');
  const yaml = encoding === 'yaml' ? template : unquoted;
  return encoding.startsWith('yaml') ? [{ text: yaml, yaml, filter: value, asks }] : [];
}

function wholeOffer(
  { labels, labelTemplates, selectorKeys, selectorLines }: LabelSource,
  { layout }: ManifestCompletionContext,
): Offer | undefined {
  if (layout === undefined || selectorKeys === undefined) return undefined;
  const { before, separator, after } = layout;
  const asks = [...labels].filter(([key]) => selectorKeys.includes(key));
  // A helper's call needs a block.
  const indent = /\n( *)$/.exec(separator)?.[1];
  const lines = asks.length === selectorKeys.length ? selectorLines : undefined;
  const yaml = (text: string): string => encodeText(text, 'yaml') ?? '';
  const entries =
    lines && indent
      ? lines.map((line) => line.replace(/nindent 0 \}\}$/, `nindent ${indent.length} }}`))
      : asks.map(([key, value]) => `${yaml(key)}: ${labelTemplates?.get(key) ?? yaml(value)}`);
  if (entries.length === 0) return undefined;
  const text = before === '' ? entries.join(', ') : `matchLabels: {${entries.join(', ')}}`;
  const word =
    before === '' ? (selectorKeys.find((key) => labels.has(key)) ?? 'app') : 'matchLabels';
  const filter = [word, ...asks.map(([, value]) => value)].join(' ');
  return { text, yaml: before + entries.join(separator) + after, filter, asks };
}
