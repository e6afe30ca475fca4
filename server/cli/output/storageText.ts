/** The text of `resources --storage`: the findings, and then the counts. */
import { groupBy } from '../../common/groupBy';
import { sum } from '../../common/sum';
import { cellText } from '../../common/text/escape';
import { counted, thousands } from '../../common/text/numbers';
import { alignTable } from '../../common/text/table';
import { formCells } from '../../lists/targets/storedForm';
import type { NamedKeys, ResourceStorage } from '../../sources/countStorage';

type Counts = ResourceStorage['stored'];

const SHOWN_KEYS = 5;

const total = (counts: Counts): number => sum(counts.map(({ objects }) => objects));

export function storageText(
  resources: readonly ResourceStorage[],
  { grouped, hasConfig }: { grouped: boolean; hasConfig: boolean },
): string {
  const lines = resources.flatMap(findings);
  if (lines.length === 0) lines.push('No resource mixes encryption keys or known versions.');
  const all = resources.flatMap(({ stored }) => stored);
  const closed = total(all.filter((each) => each.encryption && each.apiVersion === undefined));
  if (closed > 0) {
    const advice = hasConfig ? '' : ' --encryption-config FILE decrypts all providers but kms.';
    lines.push(`The version of ${counted(closed, 'encrypted object')} is unknown.${advice}`);
  }
  const unchecked = resources.filter((each) => each.isCustom && each.storageVersion === undefined);
  if (unchecked.length > 0) {
    const names = unchecked.map(({ resource }) => cellText(resource)).join(', ');
    lines.push(`No readable definition names the storage version of ${names}.`);
  }
  const digits = grouped ? thousands : String;
  const rows = resources.flatMap(({ resource, stored }) =>
    stored.map((each) => [resource, digits(each.objects), ...formCells(each)].map(cellText)),
  );
  const table = [['RESOURCE', 'OBJECTS', 'STORED AS', 'ENCRYPTION'], ...rows];
  return [...lines, '', ...alignTable(table, { isRight: (i) => i === 1 }), ''].join('\n');
}

function findings({ resource, storageVersion = '', stored, ...keys }: ResourceStorage): string[] {
  const known = stored.filter(({ apiVersion }) => apiVersion !== undefined);
  const outdated = `not in the storage version ${cellText(storageVersion)}`;
  return [
    ...mixed(
      'encryption',
      groupBy(stored, (each) => formCells(each)[1]),
    ),
    ...mixed(
      'versions',
      groupBy(known, (each) => formCells(each)[0]),
    ),
    ...listKeys(outdated, keys.notInStorageVersion),
    ...listKeys('unreadable', keys.unreadable),
  ].map((text) => `${cellText(resource)}: ${text}`);
}

function mixed(what: string, groups: ReadonlyMap<string, Counts>): string[] {
  const parts = [...groups].map(([name, of]) => `${thousands(total(of))} with ${cellText(name)}`);
  return groups.size > 1 ? [`mixed ${what}: ${parts.join(', ')}`] : [];
}

function listKeys(state: string, { count, items }: NamedKeys): string[] {
  if (count === 0) return [];
  const lines = items.slice(0, SHOWN_KEYS).map(({ key, reason }) => `${key}: ${cellText(reason)}`);
  if (count > SHOWN_KEYS) lines.push(`and ${thousands(count - SHOWN_KEYS)} more: see -o json`);
  return [[`${counted(count, 'object is', 'objects are')} ${state}`, ...lines].join('\n  ')];
}
