/** Chooses the Kubernetes version to explain. */
import { cellText } from '#common/text/escape';
import {
  nearestVersion,
  NEWEST_VERSION,
  patchRelease,
  type KubernetesVersion,
} from '#engine/store/cache/versions/version';
import type { Evidence } from './evidence';
import { ASSUMED, isGiven, originName, type FactOrigin } from './origin';

export interface ChosenVersion {
  readonly version: KubernetesVersion;
  readonly patch: number | undefined;
  readonly actualVersion?: string | undefined;
  /** With `actualVersion`: the one of `notes` that names both versions. */
  readonly nearestNote?: string | undefined;
  readonly origin: FactOrigin;
  readonly notes: readonly string[];
}

/** The supported version that an input's server behaves most like. */
export const behavesLike = ({
  version = '',
  emulatedVersion = '',
}: Evidence): KubernetesVersion | undefined =>
  nearestVersion(emulatedVersion) ?? nearestVersion(version);

/** Decides which Kubernetes version to assume, and notes conflicts. `evidence` has the best input first. */
export function chooseVersion(evidence: readonly Evidence[]): ChosenVersion {
  const named = evidence.filter((each) => behavesLike(each) !== undefined);
  const [best] = named;
  const version = best && behavesLike(best);
  if (best === undefined || version === undefined) {
    return { version: NEWEST_VERSION, patch: undefined, origin: ASSUMED, notes: [] };
  }

  // An input that shows only the program's version may be of a server that emulates another.
  const emulating = named.find((each) => emulates(each) && minorOf(each) === minorOf(best));
  if (emulating && !emulates(best) && !isGiven(best.origin)) {
    return chooseVersion([emulating, ...named.filter((each) => each !== emulating)]);
  }

  const patch = named
    .filter((each) => minorOf(each) === version)
    .flatMap((each) => patchRelease(each.version ?? '') ?? [])[0];

  // The same release with and without emulation is no conflict.
  const other = named.find(
    (each) => behavesLike(each) !== version && minorOf(each) !== minorOf(best),
  );
  const own = minorIn(best.emulatedVersion) ?? minorOf(best);
  const actualVersion = own === version ? undefined : own;
  const notes = differenceNotes(best, version, own === version);
  const nearestNote = actualVersion && notes[0];
  if (other) {
    // The note repeats a version that the user gave, even if it is not a supported one.
    const shown = isGiven(best.origin) ? (own ?? version) : version;
    notes.push(conflictNote(other, best.origin, shown));
  }

  return { version, patch, actualVersion, nearestNote, origin: best.origin, notes };
}

const minorIn = (text = ''): string | undefined => /^v?(1\.\d+)/.exec(text.trim())?.[1];
const minorOf = ({ version }: Evidence): string | undefined => minorIn(version);

const emulates = (input: Evidence): boolean =>
  ![undefined, minorOf(input)].includes(minorIn(input.emulatedVersion));

function differenceNotes(
  best: Evidence,
  version: KubernetesVersion,
  isSupported: boolean,
): string[] {
  if (!isSupported) {
    return [`${runsText(best)}. This explains ${version}, the nearest supported version.`];
  }

  return emulates(best) ? [`${runsText(best)}. This explains ${version}.`] : [];
}

function conflictNote(other: Evidence, origin: FactOrigin, version: string): string {
  const chosen = isGiven(origin)
    ? `${origin.name ?? 'the version'} is set to ${version}`
    : `this explains ${version}, from ${originName(origin)}`;
  return `${runsText(other)}, but ${chosen}.`;
}

function runsText(input: Evidence): string {
  const { origin, version, emulatedVersion = '' } = input;
  const name = originName(origin).replace(/^(?!etcd)./, (first) => first.toUpperCase());
  const verb = origin.kind === 'context' ? 'runs' : 'shows';
  const emulation = emulates(input) ? ` emulating ${cellText(emulatedVersion)}` : '';
  return `${name} ${verb} Kubernetes${version ? ` ${cellText(version)}` : ''}${emulation}`;
}
