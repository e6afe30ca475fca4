/** The lists that an object leads to. */
export const linkTitles = {
  pods: 'Show Pods',
  replicaSets: 'Show ReplicaSets',
  claims: 'Show PVCs',
  contents: 'Show all kinds, including Secrets',
  events: 'Show Events',
  owner: 'Show owner',
  object: 'Show object',
} as const;

export type LinkName = keyof typeof linkTitles;

/** What an object says is wrong with it. Both texts are escaped. */
export interface ObjectProblem {
  /** Such as `Ready=False`. */
  readonly subject: string;
  /** The object's own words; may be empty. */
  readonly text: string;
}
