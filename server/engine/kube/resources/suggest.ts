import { editDistance } from '#common/input/nearest';
import { BUILT_IN, type Resource } from './resources';

/** No name is longer; the rest of a long text would only cost time. */
const MAX_NAME_LENGTH = 100;

/**
 * The names nearest to one that is not known, best first, at most `count`: plural names, with the
 * group where the plural alone would mean another resource.
 */
export function suggestResources(text: string, count: number): readonly string[] {
  const wanted = text.trim().toLowerCase().slice(0, MAX_NAME_LENGTH);
  const scored = BUILT_IN.map((resource) => ({
    name: displayName(resource),
    distance: Math.min(...namesOf(resource).map((name) => editDistance(wanted, name))),
  }));
  scored.sort((a, b) => a.distance - b.distance || (a.name < b.name ? -1 : 1));
  return scored.slice(0, count).map(({ name }) => name);
}

/** The plural, with its group unless the plural alone names this very built-in resource. */
export function displayName(resource: Resource): string {
  const first = BUILT_IN.find((other) => other.resource === resource.resource);
  return first === resource ? resource.resource : `${resource.resource}.${resource.group}`;
}

function namesOf({ resource, singular, group, shortNames }: Resource): readonly string[] {
  return [resource, singular, `${resource}.${group}`, ...shortNames];
}

/** Suggests one or more similar names: `the closest name is pods`. */
export function nearestText(names: readonly string[]): string {
  return `the closest ${names.length === 1 ? 'name is' : 'names are'} ${names.join(', ')}`;
}
