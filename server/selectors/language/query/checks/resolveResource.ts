/** Finds the resource that a request lists. Reads nothing from etcd. */
import { utf8 } from '#common/cluster/bytes';
import { rawPrefixWord } from '#common/cluster/rawPrefix';
import { goQuote } from '#common/go/goText';
import { qualifiedName } from '#common/cluster/groupResource';
import { nearest } from '#common/input/nearest';
import { cellText } from '#common/text/escape';
import { ALL_IS_NOT_ALL, EVERY_KIND } from '#common/text/keyPrefix';
import { DOTTED_GROUPS } from '#engine/kube/resources/builtIn';
import { isMetricsGroup, NOT_STORED } from '#engine/kube/resources/notStored';
import {
  findResource,
  type FoundResource,
  type Resource,
  BUILT_IN,
  customResource,
  DEFAULT_ROOT,
  KNOWN_ROOTS,
  normalizeRoot,
  resourceOfPrefix,
} from '#engine/kube/resources/resources';
import { nearestText, suggestResources } from '#engine/kube/resources/suggest';
import {
  type Diagnostic,
  diagnostic,
  notFound,
  withReason,
  changeFixes,
  replaceValue,
} from '../../diagnostics';
import type { CustomResourcesByName } from '../../knownResources';
import type { SelectorTarget } from '../../model';
import {
  customSelectableFieldsOf,
  selectableFields,
  type KnownSelectableFields,
} from '../../selectors/selectableFields';
import { documentSpan, type MappedText } from '#common/sourceText/mappedText';
import type { QueryFileOptions, KnownCustomResource } from '../options';
import type { RequestedResource, OptionValue } from '../parsedRequest';

/** Looks up what a query names by prefix, API path or kubectl's word. Undefined, with a diagnostic, if that fails. */
export function resolveQueryResource(
  target: RequestedResource,
  options: QueryFileOptions,
  diagnostics: Diagnostic[],
): ResolvedResource | undefined {
  switch (target.kind) {
    case 'prefix':
      return resolvePrefix(target, options, diagnostics);
    case 'path':
      return resolvePathResource(target, options, diagnostics);
    case 'word':
      return resolveKubectlResource(target.resource, options, diagnostics);
  }
}

// Resources named as in kubectl.

export interface ResolvedResource {
  /** The name to pass to the engine. */
  readonly resource: string;
  readonly name: string;
  readonly isPrefix: boolean;
  /** Undefined if unknown. */
  readonly namespaced: boolean | undefined;
  /** Undefined if any field is accepted. */
  readonly fields: KnownSelectableFields | undefined;
  /** Set if `fields` come from a CRD, which may have changed since it was read. */
  readonly isFromDefinition?: boolean;
  readonly target: SelectorTarget;
}

/** Looks up a resource as kubectl names it. Undefined, with a diagnostic, if the name is empty. */
export function resolveKubectlResource(
  { text, anchor }: OptionValue,
  options: QueryFileOptions,
  diagnostics: Diagnostic[],
): ResolvedResource | undefined {
  const word = text.text.trim().toLowerCase();
  if (word === '') {
    diagnostics.push(diagnostic('query', 'Missing resource, such as pods.', anchor));
    return undefined;
  }

  const found = findResource(word);
  if (found !== undefined && !found.resource.custom) {
    const target = builtInResource(found);
    return found.resource.optional && !word.includes('.') ? maybeCustom(target, word) : target;
  }

  const custom = findCustomResource(word, found?.resource, options);
  if (custom !== undefined) return customResourceOf(custom, found?.version ?? '');
  if (found !== undefined) return unverifiedResource(word, qualifiedName(found.resource));

  diagnostics.push(unknownResourceDiagnostic(text, options));
  return unverifiedResource(word, word);
}

/** Leaves the name unresolved: where the built-in resource is not served, a custom one may have that name. */
function maybeCustom(target: ResolvedResource, word: string): ResolvedResource {
  // Two of the fields are `metadata.name` and `metadata.namespace`.
  const hasOwnFields = target.fields !== undefined && target.fields.names.length > 2;
  return { ...target, resource: word, ...(hasOwnFields ? {} : { fields: undefined }) };
}

/** A resource that is known only by its name. Custom resources are looked up when the list runs. */
export function unverifiedResource(word: string, name: string): ResolvedResource {
  return {
    resource: word,
    name,
    isPrefix: false,
    namespaced: undefined,
    fields: undefined,
    target: { resource: name, namespace: undefined },
  };
}

export function builtInResource({ resource: found, version }: FoundResource): ResolvedResource {
  const { group, resource, versions, namespaced } = found;
  const name = qualifiedName({ group, resource });
  const isPreferred = version === versions[0];
  const word = isPreferred ? name : versioned(resource, version, group);
  const fields = selectableFields({ group, resource }, version);
  return { ...unverifiedResource(word, name), namespaced, fields };
}

function versioned(resource: string, version: string, group: string): string {
  return group === '' ? `${resource}.${version}` : `${resource}.${version}.${group}`;
}

/** What a custom resource can be selected by; undefined where its definition is not known. */
export function customFieldsOf(
  written: string,
  byName: CustomResourcesByName,
): KnownSelectableFields | undefined {
  const word = written.toLowerCase();
  const resource = findResource(word)?.resource;
  const customResources = byName.get(resource?.resource ?? word) ?? [];
  const found = findCustomResource(word, resource, { customResources });
  return found && customResourceOf(found, '').fields;
}

function findCustomResource(
  word: string,
  resource: Resource | undefined,
  { customResources = [] }: QueryFileOptions,
): KnownCustomResource | undefined {
  if (resource !== undefined) {
    return customResources.find(
      ({ group, plural, otherNames }) =>
        group === resource.group && [plural, ...otherNames].includes(resource.resource),
    );
  }

  return customResources.find(
    ({ plural, otherNames }) => plural === word || otherNames.includes(word),
  );
}

/** Resolves a custom resource from its definition. `version` is empty where none is asked for. */
export function customResourceOf(known: KnownCustomResource, version: string): ResolvedResource {
  const { group, plural, namespaced, selectablePaths } = known;
  const name = qualifiedName({ group, resource: plural });
  const word = version === '' ? name : versioned(plural, version, group);
  const fields =
    selectablePaths && customSelectableFieldsOf(namespaced ?? true, selectablePaths, plural);
  return { ...unverifiedResource(word, name), namespaced, fields, isFromDefinition: true };
}

/** Built-in names to consider; distant ones are dropped again. */
const MAX_SUGGESTIONS = 8;

export function nearestQueryResources(
  word: string,
  { customResources = [] }: QueryFileOptions,
): string[] {
  const names = new Map(suggestResources(word, MAX_SUGGESTIONS).map((name) => [name, name]));
  for (const { group, plural, otherNames } of customResources) {
    const name = qualifiedName({ group, resource: plural });
    for (const each of [name, plural, ...otherNames]) names.set(each, name);
  }

  const near = nearest(word.toLowerCase(), names.keys(), 3).map((each) => names.get(each) ?? each);
  return [...new Set(near)];
}

function unknownResourceDiagnostic(word: MappedText, options: QueryFileOptions): Diagnostic {
  // This is no error either, since a custom resource may have that short name.
  if (word.text.trim().toLowerCase() === 'all') {
    const message = `${ALL_IS_NOT_ALL}. For every kind, list the prefix ${EVERY_KIND}.`;
    return diagnostic('unknown-resource', message, documentSpan(word));
  }

  const names = options.suggests === false ? [] : nearestQueryResources(word.text, options);
  const hint = names.length === 0 ? '' : `: ${nearestText(names)}`;
  const fixes = changeFixes(names, (name) => replaceValue(word, name));
  const message = `"${cellText(word.text)}" is not a built-in resource${hint}. Custom resources are looked up when the list runs.`;
  return diagnostic('unknown-resource', message, documentSpan(word), fixes);
}

// Resources named by the path of a URL.

type PathResource = Extract<RequestedResource, { kind: 'path' }>;

/** Looks up the resource of an API path. Undefined, with a diagnostic, if it is unknown or not stored in etcd. */
export function resolvePathResource(
  target: PathResource,
  options: QueryFileOptions,
  diagnostics: Diagnostic[],
): ResolvedResource | undefined {
  const { group, version, resource } = target;
  const word = resource.text.text;
  const builtIn = BUILT_IN.find((each) => each.group === group && each.resource === word);
  if (builtIn !== undefined) {
    if (!builtIn.versions.includes(version)) {
      diagnostics.push(unservedVersion(target, builtIn.versions));
    }

    const known = builtIn.versions.includes(version) ? version : (builtIn.versions[0] ?? '');
    return builtInResource({ resource: builtIn, version: known });
  }

  const name = qualifiedName({ group, resource: word });
  const isBuiltInGroup = !group.includes('.') || DOTTED_GROUPS.has(group);
  const custom = isBuiltInGroup ? undefined : customResource(group, word);

  // The name of an external metric can be any text.
  if (NOT_STORED.has(name) || (custom === undefined && isMetricsGroup(group))) {
    const message = `etcd does not store ${cellText(name)}: the API server or an aggregated server computes them.`;
    const error = diagnostic('query', message, documentSpan(resource.text));
    diagnostics.push(withReason('notStored', error));
    return undefined;
  }

  if (custom !== undefined) return resolveCustomResource(target, options);

  diagnostics.push(unknownPathResource(target));
  return undefined;
}

function resolveCustomResource(
  { group, version, resource }: PathResource,
  options: QueryFileOptions,
): ResolvedResource {
  const plural = resource.text.text;
  const asked = /^v\d+(?:(?:alpha|beta)\d+)?$/.test(version) ? version : '';
  const known = options.customResources?.find(
    (each) => each.group === group && each.plural === plural,
  );
  if (known !== undefined) return customResourceOf(known, asked);

  const name = qualifiedName({ group, resource: plural });
  return unverifiedResource(asked === '' ? name : versioned(plural, asked, group), name);
}

function unservedVersion(
  { group, version, resource }: PathResource,
  versions: readonly string[],
): Diagnostic {
  const name = qualifiedName({ group, resource: resource.text.text });
  const message = `The newest API server has ${name} in ${versions.join(', ')}, not in ${cellText(version)}. The stored objects are the same.`;
  return diagnostic('unknown-resource', message, documentSpan(resource.text));
}

function unknownPathResource({ group, resource }: PathResource): Diagnostic {
  const word = resource.text.text;
  const known = BUILT_IN.filter((each) => each.group === group);
  const lower = word.toLowerCase();
  const meant = known.filter(
    ({ singular, shortNames }) => singular === lower || shortNames.includes(lower),
  );
  const plurals = known.map((each) => each.resource);
  const names = new Set([...meant.map((each) => each.resource), ...nearest(word, plurals)]);
  const span = documentSpan(resource.text);
  const fixes = changeFixes([...names], (text) => [{ span, text }]);
  const where = group === '' ? 'the core group' : `the group ${cellText(group)}`;
  return notFound(`there is no resource "${cellText(word)}" in ${where}.`, span, fixes);
}

// Prefixes of etcd keys.

/** Objects under a prefix can be selected only by their metadata. */
const NO_RESOURCE = { group: '', resource: '' };

function resolvePrefix(
  { prefix: { text }, isRaw }: Extract<RequestedResource, { kind: 'prefix' }>,
  options: QueryFileOptions,
  diagnostics: Diagnostic[],
): ResolvedResource | undefined {
  const prefix = isRaw ? rawPrefixWord(utf8(text.text)) : text.text;

  // A prefix in double quotes is raw, as etcdctl takes it, so it need not look like a path.
  const wrong = prefix.startsWith('"') ? undefined : prefixProblem(prefix);
  if (wrong !== undefined) {
    diagnostics.push(diagnostic('query', wrong, documentSpan(text)));
    return undefined;
  }

  return {
    resource: prefix,
    name: prefix,
    isPrefix: true,
    namespaced: false,
    fields: selectableFields(NO_RESOURCE, ''),
    target: targetOfPrefix(prefix, options),
  };
}

function prefixProblem(prefix: string): string | undefined {
  if (!prefix.startsWith('/')) {
    return 'A prefix of keys begins with a slash, such as /registry/pods/.';
  }

  if (/^[/\s]*$/.test(prefix)) {
    return 'Enter a prefix such as /registry/pods/: an empty one would read every key.';
  }

  const isWalking = prefix.split('/').some((part) => part === '.' || part === '..');
  return isWalking ? `invalid key: ${goQuote(prefix)}` : undefined;
}

const UNKNOWN: SelectorTarget = { resource: undefined, namespace: undefined };

/** The resource and the namespace whose keys a prefix holds: `/registry/services/specs/web/`. */
function targetOfPrefix(prefix: string, { root = DEFAULT_ROOT }: QueryFileOptions): SelectorTarget {
  if (prefix.length > 1000) return UNKNOWN;

  const roots = [normalizeRoot(root), ...KNOWN_ROOTS];
  const below = roots.find((each) => prefix.startsWith(each));
  if (below === undefined) return UNKNOWN;

  const parts = prefix.slice(below.length).split('/');

  // A resource's prefix has two segments, as `services/specs`, or one, as `pods`.
  for (const depth of [2, 1]) {
    const owner = resourceOfPrefix(parts.slice(0, depth).join('/'));
    if (owner.type !== 'resource') continue;

    const { group, resource, namespaced } = owner.resource;
    const name = qualifiedName({ group, resource });

    // A list's key ends in a slash, written or not: what follows is one whole segment.
    const namespace = namespaced === true ? parts[depth] : undefined;
    return { resource: name, namespace: namespace === '' ? undefined : namespace };
  }

  return UNKNOWN;
}
