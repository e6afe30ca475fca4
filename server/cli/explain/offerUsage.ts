/** Leads from a list of many objects to `usage`, which says why there are so many. */
import { isKeyPrefix } from '#common/text/keyPrefix';
import type { Summary } from '#explain/answer/summary/summary';
import type { ExplainRequest } from '#explain/ways/explainRequest';

const MANY_OBJECTS = 300;

/** One line for each command, and none for a short list. `command` writes out a command for the source that was measured. */
export function offerUsage(
  { cost }: Summary,
  asked: ExplainRequest | undefined,
  command: (words: readonly string[]) => string,
): string[] {
  const isLong = (cost?.sent.objects?.low ?? 0) >= MANY_OBJECTS;
  if (asked === undefined || !isLong || isKeyPrefix(asked.resource)) return [];

  const { resource, namespace } = asked;
  const words = namespace === '' ? ['usage', resource] : ['usage', resource, '-n', namespace];
  const warning = resource === 'secrets' ? " (this downloads the Secrets' values)" : '';
  const offer = `To see who writes these objects${warning}, run: ${command(words)}`;
  if (resource !== 'pods' || namespace === '') return [offer];

  // A Job's Pods are all written by Kubernetes, so only the Jobs show who is behind them.
  const ofJobs = command(['usage', '-n', namespace]);
  return [
    offer,
    `To see any Jobs behind them (this lists every kind, Secrets included), run: ${ofJobs}`,
  ];
}
