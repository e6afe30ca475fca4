/** A deleted definition takes its objects and the name of their resource with it. */
import { DEFINITIONS_PREFIX, parseDefinition } from '#engine/lists/targets/customDefinition';
import { TargetError } from '#engine/lists/targets/errors';
import { matchDefinitions } from '#engine/lists/targets/matchDefinitions';
import { withObject } from '#engine/sources/history/compareStates';
import type { HistoryOptions } from '#engine/sources/history/search';
import type { EtcdAccess } from '#engine/sources/source';
import type { RecoveryQuery } from '../found';
import { keyOf } from './claims';
import { StateFinder } from './stateFinder';
import { Timeline } from './timeline';

/** Throws the error, or one that names the last revision with a definition for the query's resource. */
export async function explainUnknownResource(
  error: unknown,
  etcd: EtcdAccess,
  { resource = '', revision }: RecoveryQuery,
  options: HistoryOptions,
): Promise<never> {
  if (!(error instanceof TargetError) || error.kind !== 'unknownResource') throw error;
  // Most unknown names are typos, which are not worth a question.
  const quiet = { ...options, ask: () => Promise.resolve(false) };
  const timeline = new Timeline(etcd, (key) => key.includes(DEFINITIONS_PREFIX), quiet);
  const finder = new StateFinder(etcd, timeline, await timeline.window());
  const path = keyOf(finder, DEFINITIONS_PREFIX, '');
  for (const write of (await timeline.deletions(path, Number(revision || Infinity))).writes) {
    const kv = write.before();
    const definition = kv && withObject(kv, etcd, ({ value }) => parseDefinition(value));
    if (!definition || !matchDefinitions(resource, [definition])) continue;
    // Kubernetes marks the definition, deletes the objects, and only then the definition.
    const state = await finder.beforeDeletion(kv, write.revision - 1);
    const message = `the definition of this resource was deleted. To print its objects, use --revision=${state.revision}`;
    throw new TargetError('unknownResource', message);
  }
  throw error;
}
