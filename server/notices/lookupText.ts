import { cellText as cell } from '../kube/print/cellText';
import type { LookupNotice, SomeDefinitions } from '../targets/lookupNotice';

export function lookupText(notice: LookupNotice): string {
  switch (notice.kind) {
    case 'readingDefinition':
      return `reading the definition of ${cell(notice.name)}`;
    case 'searching':
      return `${reading(notice.definitions)} to find "${cell(notice.word)}"`;
    case 'checkingShortName':
      return `${reading(notice.definitions)} to check the short name "${cell(notice.word)}"`;
    case 'searchEnded':
      return `the search ended at ${notice.limitMiB} MiB, after ${share(notice)}: ${useFullName(notice)}`;
    case 'unreadableDefinitions':
      return `${share(notice)} cannot be read: ${useFullName(notice)}`;
    case 'noDefinition':
      return `${cell(notice.name)} has no definition here: only its metadata can be selected`;
    case 'failedGroups':
      return `discovery failed for ${notice.groups.map((group) => cell(group || 'the core group')).join(', ')}: the resource may be there`;
    case 'noColumns':
      return `the columns of ${cell(notice.name)} are missing, because its definition cannot be read: ${notice.error.message}`;
    case 'encryptedDefinition':
      return `${notice.error.message}. Only metadata can be selected`;
    case 'resolved':
      return `"${cell(notice.word)}" is ${cell(notice.name)}${notServed(notice.unserved)}`;
    case 'alsoMatches':
      // In kubectl's words.
      return `${notice.byShortName ? 'short name ' : ''}"${cell(notice.word)}" could also match lower priority resource ${cell(notice.name)}`;
    case 'storedVersion':
      return `showing ${cell(notice.name)} in the stored version ${cell(notice.shown)}: a webhook converts it to ${cell(notice.wanted)} for kubectl`;
  }
}

const reading = (count: number): string =>
  `reading ${count} ${count === 1 ? 'definition' : 'definitions'} of custom resources`;

const share = ({ count, total }: SomeDefinitions): string => `${count} of ${total} definitions`;

const useFullName = ({ example }: SomeDefinitions): string =>
  `use the full name, such as ${cell(example)}`;

const notServed = (name: string | undefined): string =>
  name === undefined ? '' : `, since this cluster does not serve ${name}`;
