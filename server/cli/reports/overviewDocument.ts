/** The document of `overview -o json`. */
import type { Overview, OverviewPart } from '#protocol/reports/overview';

/** The command that gives each part's full report. */
export type PartCommands = Readonly<Record<OverviewPart['question'], string>>;

export interface OverviewDocument extends Pick<
  Overview,
  'about' | 'health' | 'missing' | 'blindSpots'
> {
  readonly status: OverviewPart['status'];
  readonly parts: readonly (OverviewPart & { readonly command: string })[];
}

export function overviewDocument(overview: Overview, commands: PartCommands): OverviewDocument {
  const { about, health, missing, parts, blindSpots } = overview;
  const statuses = parts.map(({ status }) => status);

  // One part alone covers only the load or only the space, which is too little for an all-clear.
  const isClear = parts.length > 1 && statuses.every((status) => status === 'healthy');
  const withoutTrouble = isClear ? 'healthy' : 'unknown';
  return {
    status: statuses.includes('trouble') ? 'trouble' : withoutTrouble,
    about,
    health,
    missing,
    parts: parts.map((part) => ({ ...part, command: commands[part.question] })),
    blindSpots,
  };
}
