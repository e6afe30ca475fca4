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

/** What a FlowSchema matches on. The last four are named after the fields of a resource rule. */
type MatchedRequest = Readonly<
  Record<'user' | 'verbs' | 'apiGroups' | 'resources' | 'namespaces', string>
> & { readonly groups: readonly string[] };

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
  const ref = objectRefOfPath(row.uri);
  if (ref === undefined) return undefined;

  const resources = ref.subresource === '' ? ref.resource : `${ref.resource}/${ref.subresource}`;
  const target = { verbs: row.shape.verb, apiGroups: ref.group, resources };

  // A row of gets has no namespaces of its own, only its objects.
  const ofObjects = [...row.objects.keys()].map((object) => object.slice(0, object.indexOf('/')));
  const namespaces = new Set([ref.namespace, ...row.namespaces.keys(), ...ofObjects]);
  if (ref.resource === 'namespaces' && ref.name !== '') namespaces.delete('');

  const flows = [...row.program.groups].flatMap(([user, groups]) => {
    const sender = { user, groups: groups.split(NAME_SEPARATOR) };
    return [...namespaces].map((each) =>
      match({ ...sender, ...target, namespaces: each }, schemas),
    );
  });
  const [first] = flows;
  return flows.every((each) => each?.schema === first?.schema) ? first : undefined;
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

  const [closest = ['resources']] = own
    .flatMap((rule) => listAt(rule, 'resourceRules'))
    .map((rule) => lackingFields(rule, request))
    .sort((a, b) => a.length - b.length);
  return closest;
}

function lackingFields(rule: JsonValue, request: MatchedRequest): RuleField[] {
  const lacks = (field: Exclude<RuleField, 'clusterScope'>): boolean =>
    !listAt(rule, field).some((each) => each === '*' || each === request[field]);
  const lacking: RuleField[] = (['resources', 'apiGroups', 'verbs'] as const).filter(lacks);

  // Not even `namespaces: ["*"]` matches a request for all namespaces.
  if (request.namespaces === '') {
    if (valueAt(rule, 'clusterScope') !== true) lacking.push('clusterScope');
  } else if (lacks('namespaces')) lacking.push('namespaces');
  return lacking;
}

const accountPrefix = (subject: JsonValue): string =>
  `system:serviceaccount:${textAt(subject, 'serviceAccount', 'namespace')}:`;

/** Whether a subject has the sender's own name. */
const names: FitsSubject = (subject, { user }) =>
  user === textAt(subject, 'user', 'name') ||
  user === accountPrefix(subject) + textAt(subject, 'serviceAccount', 'name');

/** Whether a subject has the sender by name, by group or by `*`. */
const includes: FitsSubject = (subject, request) => {
  const { user, groups } = request;
  if (textAt(subject, 'serviceAccount', 'name') === '*')
    return user.startsWith(accountPrefix(subject));

  const group = textAt(subject, 'group', 'name');
  const isEverybody = group === '*' || textAt(subject, 'user', 'name') === '*';
  return isEverybody || groups.includes(group) || names(subject, request);
};
