/** Finds the FlowSchema that logged requests match. Upstream: `pkg/util/flowcontrol/rule.go` in `k8s.io/apiserver`. */
import type { JsonValue } from '#engine/kube/decode/jsonValue';
import { listAt, textAt, valueAt } from '#engine/lists/targets/jsonFields';
import type { Flow, FlowMismatch, RuleField } from '#diagnosis/questions/model';
import type { TallyRow } from './count/row';
import { objectRefOfPath } from './log/forms/pathRef';
import { NAME_SEPARATOR } from './log/loggedRequest';

export interface FlowSchema {
  readonly name: string;
  readonly level: string;
  readonly precedence: number;
  /** Its priority level does not exist, so the server skips it. */
  readonly isDangling: boolean;
  readonly writtenAt: number;
  readonly rules: readonly JsonValue[];
}

/** What a request is for. The fields are named after those of a rule. */
type Target =
  Readonly<Record<'apiGroups' | 'resources' | 'namespaces', string>> | { readonly path: string };

/** What a FlowSchema matches on. */
interface MatchedRequest {
  readonly user: string;
  readonly groups: readonly string[];
  readonly verb: string;
  readonly target: Target;
}

/** Reads the items of a list of FlowSchemas, and sorts them as the server tries them. */
export const parseFlowSchemas = (items: readonly JsonValue[]): FlowSchema[] =>
  items
    .map(parseFlowSchema)
    .sort((a, b) => a.precedence - b.precedence || (a.name < b.name ? -1 : 1));

function parseFlowSchema(item: JsonValue): FlowSchema {
  // The server itself keeps writing the status.
  const writes = listAt(item, 'metadata', 'managedFields')
    .filter((entry) => textAt(entry, 'subresource') === '')
    .map((entry) => textAt(entry, 'time'));
  const times = [textAt(item, 'metadata', 'creationTimestamp'), ...writes];
  return {
    name: textAt(item, 'metadata', 'name'),
    level: textAt(item, 'spec', 'priorityLevelConfiguration', 'name'),
    precedence: Number(valueAt(item, 'spec', 'matchingPrecedence')),
    isDangling: listAt(item, 'status', 'conditions').some(
      (each) => textAt(each, 'type') === 'Dangling' && textAt(each, 'status') === 'True',
    ),
    writtenAt: Math.max(...times.map((time) => Date.parse(time) || 0)),
    rules: listAt(item, 'spec', 'rules'),
  };
}

/** The flow of a row's requests by these FlowSchemas. Undefined if the log lacks their groups, or their flows differ. */
export function matchRow(row: TallyRow, schemas: readonly FlowSchema[]): Flow | undefined {
  const targets = targetsOf(row);
  const flows = [...row.program.groups].flatMap(([user, groups]) => {
    const request = { user, groups: groups.split(NAME_SEPARATOR), verb: row.shape.verb };
    return targets.map((target) => match({ ...request, target }, schemas));
  });
  const [first] = flows;
  return flows.every((each) => each?.schema === first?.schema) ? first : undefined;
}

function targetsOf({ uri, namespaces, objects }: TallyRow): Target[] {
  const ref = objectRefOfPath(uri);
  if (ref === undefined) return [{ path: uri.replace(/\?.*/, '') }];

  // A row of gets has no namespaces of its own, only its objects.
  const ofObjects = [...objects.keys()].map((object) => object.slice(0, object.indexOf('/')));
  const all = new Set([ref.namespace, ...namespaces.keys(), ...ofObjects]);

  // A request for a Namespace is in that namespace. One that creates it is in none.
  if (ref.resource === 'namespaces') all.delete('');
  const isCollectionOfNamespaces = ref.resource === 'namespaces' && ref.name === '';
  const matched = isCollectionOfNamespaces ? [''] : [...all];

  const resources = ref.subresource === '' ? ref.resource : `${ref.resource}/${ref.subresource}`;
  return matched.map((each) => ({ apiGroups: ref.group, resources, namespaces: each }));
}

function match(request: MatchedRequest, schemas: readonly FlowSchema[]): Flow | undefined {
  const matching = schemas.filter((each) => findLacking(each, request, includes)?.length === 0);
  const chosen = matching.find(({ isDangling }) => !isDangling);
  if (chosen === undefined) return undefined;

  const namesAccount = (schema: FlowSchema): boolean =>
    findLacking(schema, request, names) !== undefined;
  const missed = namesAccount(chosen) ? undefined : schemas.find(namesAccount);
  const relevant = missed === undefined ? matching : [...matching, missed];
  return {
    schema: chosen.name,
    level: chosen.level,
    writtenAt: Math.max(...relevant.map(({ writtenAt }) => writtenAt)),
    missed: missed && explainMismatch(missed, request),
  };
}

function explainMismatch(schema: FlowSchema, request: MatchedRequest): FlowMismatch {
  const [field] = findLacking(schema, request, names) ?? [];
  return { schema: schema.name, why: field ?? (schema.isDangling ? 'level' : 'precedence') };
}

type FitsSubject = (subject: JsonValue, request: MatchedRequest) => boolean;

/**
 * The fields in which a FlowSchema's closest rule for this sender lacks the request; none if the rule
 * matches. Undefined if no rule has a subject that `fits`.
 */
function findLacking(
  { rules }: FlowSchema,
  request: MatchedRequest,
  fits: FitsSubject,
): RuleField[] | undefined {
  const own = rules.filter((rule) => listAt(rule, 'subjects').some((each) => fits(each, request)));
  if (own.length === 0) return undefined;

  const isResource = 'resources' in request.target;
  const [closest] = own
    .flatMap((rule) => listAt(rule, isResource ? 'resourceRules' : 'nonResourceRules'))
    .map((rule) => lackingFields(rule, request))
    .sort((a, b) => a.length - b.length);
  return closest ?? [isResource ? 'resources' : 'nonResourceURLs'];
}

function lackingFields(rule: JsonValue, { verb, target }: MatchedRequest): RuleField[] {
  const has = (field: RuleField, value: string): boolean =>
    listAt(rule, field).some((each) => each === '*' || each === value);
  const lacking: RuleField[] = [];
  if ('path' in target) {
    const urls = listAt(rule, 'nonResourceURLs');
    if (!urls.some((url) => coversPath(textAt(url), target.path))) lacking.push('nonResourceURLs');
  } else {
    if (!has('resources', target.resources)) lacking.push('resources');
    if (!has('apiGroups', target.apiGroups)) lacking.push('apiGroups');

    // Not even `namespaces: ["*"]` matches a request for all namespaces.
    if (target.namespaces === '') {
      if (valueAt(rule, 'clusterScope') !== true) lacking.push('clusterScope');
    } else if (!has('namespaces', target.namespaces)) lacking.push('namespaces');
  }

  return has('verbs', verb) ? lacking : [...lacking, 'verbs'];
}

/** A rule's URL also covers the paths below it, with or without `/*`. */
const coversPath = (url: string, path: string): boolean =>
  url === path || path.startsWith(url.replace(/\/?\*?$/, '/'));

const accountPrefix = (subject: JsonValue): string =>
  `system:serviceaccount:${textAt(subject, 'serviceAccount', 'namespace')}:`;

/** Whether a subject has the sender's own name. */
const names: FitsSubject = (subject, { user }) =>
  user === textAt(subject, 'user', 'name') ||
  user === accountPrefix(subject) + textAt(subject, 'serviceAccount', 'name');

/** Whether a subject has the sender by name, by group or by `*`. */
const includes: FitsSubject = (subject, request) => {
  const { user, groups } = request;
  if (textAt(subject, 'serviceAccount', 'name') === '*') {
    return user.startsWith(accountPrefix(subject));
  }

  const group = textAt(subject, 'group', 'name');
  const isEverybody = group === '*' || textAt(subject, 'user', 'name') === '*';
  return isEverybody || groups.includes(group) || names(subject, request);
};
