/** Limits the paths that complete a URL to the resources that the cluster serves. */
import { qualifiedName } from '#common/cluster/groupResource';
import type { CompletionChoice, CompletionContext } from '#selectors/language/model';

const API_PATH = /^\/(?:api|apis\/([^/]+))\/.+\/([^/]+)$/;

/** As `PLURAL.GROUP`. Empty for a choice that is no path. */
function resourceOf({ text }: CompletionChoice): string {
  const [, group = '', resource = ''] = API_PATH.exec(text) ?? [];
  return qualifiedName({ group, resource });
}

export const offersPaths = ({ choices }: CompletionContext): boolean => choices.some(resourceOf);

export function withoutUnserved(
  context: CompletionContext,
  unserved: ReadonlySet<string> | undefined,
): CompletionContext {
  return { ...context, choices: context.choices.filter((it) => !unserved?.has(resourceOf(it))) };
}
