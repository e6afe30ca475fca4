import { FOLDER_ORDER, MAY_IMPORT } from '../../scripts/oxlint.rules.mjs';

/** Which folder may import which, as a list. Folders with the same rights share a line. */
export function importRules(): string {
  const sharing = new Map<string, string[]>();
  for (const [folder, allowed] of Object.entries(MAY_IMPORT)) {
    const text = allowed.map(shown).join(', ') || 'nothing else';
    sharing.set(text, [...(sharing.get(text) ?? []), shown(folder)]);
  }
  return [
    ...[...sharing].map(([text, folders]) => `- ${folders.join(', ')}: ${text}`),
    '',
    'Some parts also order their own folders. Among those, imports follow the arrows:',
    '',
    ...Object.entries(FOLDER_ORDER).map(([part, rows]) => {
      const folders = rows.map((row) => row.split(' ').map(shown).join(', '));
      return `- In ${shown(part)}: ${folders.join(' ← ')}`;
    }),
  ].join('\n');
}

const shown = (folder: string): string => `\`${folder.replace(/^server\//, '')}\``;
