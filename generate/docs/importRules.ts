import { MAY_IMPORT, MAY_NOT_IMPORT } from '../../scripts/oxlint.rules.mjs';

/** Which folder may import which, as a list. Folders with the same rights share a line. */
export function importRules(): string {
  const sharing = new Map<string, string[]>();
  for (const [folder, allowed] of Object.entries(MAY_IMPORT)) {
    const text = allowed.map(shown).join(', ') || 'nothing else';
    sharing.set(text, [...(sharing.get(text) ?? []), shown(folder)]);
  }
  return [
    ...[...sharing].map(([text, folders]) => `- ${folders.join(', ')}: ${text}`),
    ...MAY_NOT_IMPORT.map(
      ([from = '', ...others]) => `- ${shown(from)} may not import ${others.map(shown).join(', ')}`,
    ),
  ].join('\n');
}

const shown = (folder: string): string => `\`${folder.replace(/^server\//, '')}\``;
