/** Finds the resource for a word, as kubectl does, from stored definitions or from discovery. */
import { qualifiedName } from '#common/cluster/groupResource';
import { nearest } from '#common/input/nearest';
import { cellText } from '#common/text/escape';
import { isEtcdError } from '#engine/etcd/errors';
import { DecodeError, TransformError } from '#engine/kube/decode/errors';
import { findResource, type FoundResource } from '#engine/kube/resources/resources';
import { nearestText, suggestResources } from '#engine/kube/resources/suggest';
import { kubectlVersion, servedVersions, shownVersion, type Crd } from './crd';
import { TargetError } from './errors';
import type { LookupNotice } from './lookupNotice';
import {
  hasVersion,
  isInGroup,
  matchCrds,
  mayMatch,
  definitionName,
  splitDefinitionName,
  parseResourceWord,
  type DefinitionMatch,
} from './matchCrds';
import { checkShortName } from './shortNames';
import { builtInTarget, customTarget, type ListTarget } from './target';
import type { Lookup } from './lookup';

/** Finds the resource that a word names. A custom one wins over a built-in one that this cluster does not serve. */
export async function resolveResource(word: string, lookup: Lookup): Promise<ListTarget> {
  const found = findResource(word);
  const builtIn = found?.resource.custom === false ? found : undefined;
  if (builtIn !== undefined && !(await mayBeCustom(word, builtIn, lookup))) {
    const custom = await checkShortName(word, builtIn.resource, lookup);
    if (custom !== undefined) return targetForMatch(word, custom, undefined, lookup);

    const version = await builtInVersion(word, builtIn, lookup);
    return builtInTarget({ ...builtIn, version }, lookup.root);
  }

  try {
    return await resolveCustom(word, builtIn, lookup);
  } catch (error) {
    if (error instanceof DecodeError) return resolveUnreadable(word, error, lookup);

    const isFullName = found?.resource.custom === true;

    // A full name can only be a custom resource, so there is nothing to fall back to.
    if (!lookup.catalog.isReadFailure(error) || isFullName) throw error;
    if (builtIn !== undefined) return builtInTarget(builtIn, lookup.root);

    // A user who may read only some keys has probably mistyped a built-in resource.
    if (!isEtcdError(error, 'permissionDenied')) throw error;

    throw unknownResource(word, [], ', and custom resources could not be looked up in etcd', error);
  }
}

/** The version in the word, or else the cluster's preferred version, or else our default. */
async function builtInVersion(
  word: string,
  { resource, version }: FoundResource,
  { catalog }: Lookup,
): Promise<string> {
  const served = await catalog.builtInVersions(resource).catch((error: unknown): string[] => {
    if (catalog.isReadFailure(error)) return [];

    throw error;
  });
  if (parseResourceWord(word)[0]?.version !== version) return served[0] ?? version;
  if (served.length === 0 || served.includes(version)) return version;

  throw unservedVersion(qualifiedName(resource), version, served);
}

/**
 * Whether a custom resource may replace an unserved built-in one. Never if the word names a group.
 */
async function mayBeCustom(
  word: string,
  { resource }: FoundResource,
  lookup: Lookup,
): Promise<boolean> {
  const name = qualifiedName(resource);
  if (!resource.optional || word.includes('.') || lookup.servedBuiltIns?.has(name)) return false;

  try {
    if (!(await lookup.catalog.isServed(resource))) return true;

    lookup.servedBuiltIns?.add(name);
    return false;
  } catch (error) {
    if (!lookup.catalog.isReadFailure(error)) throw error;
    return false;
  }
}

async function resolveCustom(
  word: string,
  builtIn: FoundResource | undefined,
  lookup: Lookup,
): Promise<ListTarget> {
  const { catalog, root, notice } = lookup;
  const full = await findByFullName(word, lookup);
  const names = full === undefined ? await catalog.definitionNames() : [];
  const isPlural = builtIn?.resource.resource === word.trim().toLowerCase();
  const match = full ?? (await findDefinition(word, names, lookup, isPlural));
  if (match !== undefined) return targetForMatch(word, match, builtIn, lookup);
  if (builtIn !== undefined) return builtInTarget(builtIn, root);

  const other = await catalog.findOther(word, names, notice);
  if (other !== undefined) return other;

  const emptyRoot = names.length === 0 ? await catalog.findEmptyRoot() : undefined;
  throw unknownResource(word, names, '', undefined, emptyRoot);
}

/**
 * Builds the target for a matched custom resource, and sends the notices about that match.
 * `builtIn` is a built-in resource of this name that the cluster does not serve.
 */
function targetForMatch(
  word: string,
  match: DefinitionMatch,
  builtIn: FoundResource | undefined,
  { root, notice, onDefinition }: Lookup,
): ListTarget {
  onDefinition?.(match.definition);
  for (const each of matchNotices(word, match, builtIn)) notice(each);
  return customTarget(match.definition, match.version, root);
}

/** Finds a custom resource in one read, by a name such as `widgets.example.com` or `widgets.v1.example.com`. */
async function findByFullName(word: string, lookup: Lookup): Promise<DefinitionMatch | undefined> {
  const found = findResource(word);
  if (found?.resource.custom !== true) return undefined;

  const name = qualifiedName(found.resource);
  lookup.notice({ kind: 'readingDefinition' });
  const definition = await lookup.catalog.readDefinition(name);
  if (definition === undefined) return undefined;
  return checkedMatch(definition, found.version, []);
}

function checkedMatch(
  definition: Crd,
  version: string,
  others: readonly string[],
): DefinitionMatch {
  if (version !== '' && !hasVersion(definition, version)) {
    const served = servedVersions(definition).map(({ name }) => name);
    throw unservedVersion(definitionName(definition), version, served);
  }

  return { definition, version, others, byShortName: false };
}

function unservedVersion(name: string, version: string, served: readonly string[]): TargetError {
  const advice = served.length === 0 ? '' : `: use ${served.map(cellText).join(' or ')}`;
  const message = `${cellText(name)} is not served in version ${cellText(version)}${advice}`;
  return new TargetError('unservedVersion', message);
}

/**
 * Finds which of the definitions in `names` the word means. Reads as few definitions as it can: one
 * for a plural, all for a short name. Set `isPlural` if the word can only be a plural.
 */
async function findDefinition(
  word: string,
  names: readonly string[],
  lookup: Lookup,
  isPlural: boolean,
): Promise<DefinitionMatch | undefined> {
  const plurals = namesOfPlural(word, names);
  const [plural, ...others] = plurals.names;
  if (plural !== undefined) {
    const definition = await lookup.catalog.readDefinition(plural);
    if (definition !== undefined) return checkedMatch(definition, plurals.version, others);
  }

  if (isPlural) return undefined;

  const cached = lookup.known && matchCrds(word, [...lookup.known]);
  if (cached !== undefined) {
    // The cached definition may have changed, so read it again and check that it still matches.
    const definition = await lookup.catalog.readDefinition(definitionName(cached.definition));
    const current = definition && matchCrds(word, [definition]);
    if (current !== undefined) return { ...cached, definition: current.definition };
  }

  return searchAllDefinitions(word, names, lookup);
}

/** Maximum size of the definitions to read. Few clusters have more. */
export const MAX_DEFINITIONS_MIB = 64;

async function searchAllDefinitions(
  word: string,
  names: readonly string[],
  lookup: Lookup,
): Promise<DefinitionMatch | undefined> {
  const read = (some: readonly string[]) =>
    lookup.catalog.readDefinitions(some, names, MAX_DEFINITIONS_MIB * 1024 * 1024);
  const inGroup = names.filter((name) => mayMatch(word, name));
  const first = await read(inGroup.filter((name) => mayBeSingularOf(word, name)));
  const match = matchCrds(word, first.definitions);

  // A short name loses to the singular or plural of any definition that is not read yet.
  if (match !== undefined && !match.byShortName) return match;

  const rest = inGroup.filter((name) => !mayBeSingularOf(word, name));
  if (rest.length > 0) {
    lookup.notice({ kind: 'searching', word, definitions: rest.length });
  }

  const more = await read(rest);
  const all = [...first.definitions, ...more.definitions];
  for (const definition of all) lookup.onDefinition?.(definition);
  const found = matchCrds(word, all);
  const skipped = first.left + more.left;
  const unreadable = inGroup.length - skipped - all.length;
  const searched = { total: inGroup.length, example: inGroup[0] ?? '' };
  if (skipped > 0) {
    const count = inGroup.length - skipped;
    lookup.notice({ kind: 'searchEnded', limitMiB: MAX_DEFINITIONS_MIB, count, ...searched });
  }

  if (found === undefined && unreadable > 0) {
    lookup.notice({ kind: 'unreadableDefinitions', count: unreadable, ...searched });
  }

  return found;
}

/** Picks the definition names whose plural and group match the word. An exact group wins over a prefix match. */
function namesOfPlural(
  word: string,
  names: readonly string[],
): { readonly names: readonly string[]; readonly version: string } {
  for (const reading of parseResourceWord(word)) {
    for (const exactly of [true, false]) {
      const found = names.filter((name) => {
        const [plural, group] = splitDefinitionName(name);
        return plural === reading.name && isInGroup(group, reading, exactly);
      });
      if (found.length > 0) return { names: found, version: reading.version };
    }
  }

  return { names: [], version: '' };
}

/** Whether the word may be a definition's singular, which can end differently: `policy` and `policies`. */
function mayBeSingularOf(word: string, name: string): boolean {
  const singular = parseResourceWord(word)[0]?.name ?? '';
  return singular.length > 2 && name.startsWith(singular.slice(0, -1));
}

function matchNotices(
  word: string,
  { definition, version, others, byShortName }: DefinitionMatch,
  builtIn: FoundResource | undefined,
): LookupNotice[] {
  const name = definitionName(definition);
  const notices: LookupNotice[] = [];
  if (builtIn !== undefined) {
    notices.push({ kind: 'resolved', word, name, unserved: qualifiedName(builtIn.resource) });
  } else if (!word.includes('.')) notices.push({ kind: 'resolved', word, name });
  for (const other of others) notices.push({ kind: 'alsoMatches', word, name: other, byShortName });
  const [shown, wanted] = [shownVersion(definition, version), kubectlVersion(definition, version)];
  if (shown !== undefined && wanted !== undefined && shown !== wanted) {
    notices.push({ kind: 'storedVersion', name, shown: shown.name, wanted: wanted.name });
  }

  return notices;
}

/** Lists objects by their etcd keys if their definition cannot be decrypted. */
async function resolveUnreadable(
  word: string,
  error: DecodeError,
  lookup: Lookup,
): Promise<ListTarget> {
  const message = `the CRD of "${cellText(word)}" cannot be read: ${cellText(error.message)}`;
  const { cause } = error;
  const lacksKey = cause instanceof TransformError && cause.lacksKey;
  const [name] = lacksKey ? namesOfPlural(word, await lookup.catalog.definitionNames()).names : [];
  const target =
    name === undefined ? undefined : await lookup.catalog.findOther(name, [], () => undefined);
  const unreadable = new TargetError('unreadableDefinition', message, error);
  if (target === undefined) throw unreadable;

  lookup.notice({ kind: 'encryptedDefinition', error: unreadable });
  return target;
}

function unknownResource(
  word: string,
  customNames: readonly string[],
  more = '',
  cause?: unknown,
  emptyRoot?: TargetError['emptyRoot'],
): TargetError {
  const names = nearestResources(word, customNames).map(cellText);
  const near = names.length === 0 ? '' : `: ${nearestText(names)}`;
  const message = `there is no resource "${cellText(word)}"${more}${near}`;
  return new TargetError('unknownResource', message, cause, emptyRoot);
}

/** Built-in names to consider before filtering by distance. */
const MAX_SUGGESTIONS = 8;

/** Suggests up to three resource names for a mistyped word. They are untrusted text. */
export function nearestResources(word: string, customNames: readonly string[]): string[] {
  const known = [...customNames, ...suggestResources(word, MAX_SUGGESTIONS)];
  return nearest(word.toLowerCase(), known, 3);
}
