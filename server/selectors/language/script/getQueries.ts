/** Writes the `kubectl get` and `kubectl events` of a script as the queries that they stand for. */
import { scriptWord } from '#common/shell/shellWord';
import { findResource } from '#engine/kube/resources/resources';
import type { FlagUse, ParsedFlags } from '../shell/flags';
import { asksForTable, PARTIAL_OUTPUT } from '../shell/kubectlFlags';
import { textOf } from './scriptCommands';
import { hasUnknown, replaceUnknown, SOME_FLAGS } from './scriptVariables';

/** What a query has in place of an unknown value. It is valid in a name, a label and a field's value. */
export const STAND_IN = 'UNKNOWN';

/** One query for each resource and name, or why there is none. */
export type GetQueries = { readonly queries: readonly string[] } | { readonly whyNot: string };

const MAY_BE_FLAGS = { whyNot: 'a variable may hold flags' };

/** `operands` begin with the first word after `kubectl` that is no flag. */
export function queriesOfGet({ uses, operands, diagnostics }: ParsedFlags): GetQueries {
  const [verb = '', ...words] = operands.map(textOf);
  if (hasUnknown(verb)) return MAY_BE_FLAGS;

  // `kubectl events` takes no operand, so a variable there holds flags.
  if (verb === 'events' && words.length > 0) return MAY_BE_FLAGS;

  const [resource = '', ...names] = verb === 'events' ? ['events'] : words;

  const [error] = diagnostics;
  if (error !== undefined) {
    // Go quotes a mark as an escape.
    const isVariable = hasUnknown(error.message) || /\\ue00[01]/.test(error.message);
    return { whyNot: isVariable ? 'a flag depends on a variable' : error.message };
  }

  if (hasUnknown(resource.split('/')[0] ?? '')) return { whyNot: 'its resource is a variable' };

  // kubectl takes no name beside these flags, so a variable there is something else.
  const flags = uses.filter(changesRequest);
  const selects = flags.some(({ flag }) => /selector|all-namespaces/.test(flag.name));
  const mayBeFlags = (name: string): boolean =>
    name.startsWith(SOME_FLAGS) || (selects && hasUnknown(name));
  if (names.some(mayBeFlags)) return MAY_BE_FLAGS;

  const valueOf = (name: string): string =>
    uses.findLast(({ flag }) => flag.name === name)?.value?.text ?? '';
  if (/(?:^|,)[^,=]*[\ue000\ue001]/.test(valueOf('field-selector'))) {
    return { whyNot: 'its field is a variable, and may have an index' };
  }

  if (hasUnknown(valueOf('raw').replace(/\/namespaces\/[^/?]+/, ''))) {
    return { whyNot: 'its URL has a variable' };
  }

  // `kubectl events` accepts `--chunk-size`, and always asks for pages of 500.
  const isIgnored = ({ flag }: FlagUse): boolean => verb === 'events' && flag.name === 'chunk-size';
  const rest = flags.filter((use) => !isIgnored(use)).map(flagText);

  // Only the kind of output matters, and a template may have variables.
  const isGet = verb === 'get';
  if (isGet && PARTIAL_OUTPUT.test(valueOf('output'))) rest.push('--output=name');
  else if (!isGet || !asksForTable(uses)) rest.push('--output=json');

  const queries = targetsOf(resource, names).map((target) =>
    ['kubectl', 'get', ...target, ...rest]
      .map((word) => scriptWord(replaceUnknown(word, STAND_IN)))
      .join(' '),
  );
  return { queries };
}

function flagText({ flag, value }: FlagUse): string {
  if (flag.name !== 'for') return `--${flag.name}${value ? `=${value.text}` : ''}`;

  // `kubectl events --for TYPE/NAME` selects by these fields.
  const [type = '', name = STAND_IN] = (value?.text ?? '').split('/');
  const kind = findResource(type)?.resource.kind;
  return `--field-selector=${kind ? `involvedObject.kind=${kind},` : ''}involvedObject.name=${name}`;
}

/** The caller deals with `--context`. A refused flag stays, so that the query says why it is refused. */
const changesRequest = ({ flag: { effect, name } }: FlagUse): boolean =>
  (effect === 'request' && name !== 'context') || effect === 'refused' || /^watch/.test(name);

/** kubectl sends a request for each of `pods,services`, and for each name. */
function targetsOf(resource: string, names: readonly string[]): string[][] {
  if (resource === '') return [[]];

  if (resource.includes('/') && names.every((name) => name.includes('/'))) {
    return [resource, ...names].map((object) => [object]);
  }

  return resource
    .split(',')
    .flatMap((type) => (names.length === 0 ? [[type]] : names.map((name) => [type, name])));
}
