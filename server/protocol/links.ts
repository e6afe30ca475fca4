/** The lists that an object leads to. */
export const linkTitles = {
  pods: 'Show Pods',
  replicaSets: 'Show ReplicaSets',
  events: 'Show Events',
  owner: 'Show owner',
  object: 'Show object',
} as const;

export type LinkName = keyof typeof linkTitles;
