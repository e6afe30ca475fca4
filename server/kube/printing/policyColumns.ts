/** The columns of access, admission and flow control. Upstream: `pkg/printers/internalversion/printers.go`. */
import { compareUtf8 } from '../../common/goText';
import { printAge } from '../../common/text/time';
import type { JsonObject } from '../decode/jsonText';
import { columns, type ColumnTable } from './resourceColumns';
import {
  conditionAt,
  labelsAt,
  listAt,
  NONE,
  numberAt,
  selectorObjectAt,
  textAt,
  UNSET,
  valueAt,
} from './values';

const bindingColumns = columns('Role|Users|Groups|ServiceAccounts', (binding) => {
  const subjects = (kind: string, name: (subject: (typeof all)[number]) => string): string =>
    all
      .filter((subject) => textAt(subject, 'kind') === kind)
      .map(name)
      .join(', ');
  const all = listAt(binding, 'subjects');
  return [
    `${textAt(binding, 'roleRef.kind')}/${textAt(binding, 'roleRef.name')}`,
    subjects('User', (subject) => textAt(subject, 'name')),
    subjects('Group', (subject) => textAt(subject, 'name')),
    subjects(
      'ServiceAccount',
      (subject) => `${textAt(subject, 'namespace')}/${textAt(subject, 'name')}`,
    ),
  ];
});

function signingStatus(request: JsonObject): string {
  const has = (type: string): boolean => conditionAt(request, type) !== undefined;
  const decision = has('Denied') ? 'Denied' : has('Approved') ? 'Approved' : 'Pending';
  const issued = textAt(request, 'status.certificate') === '' ? '' : ',Issued';
  return `${decision}${has('Failed') ? ',Failed' : ''}${issued}`;
}

const PARAMETER_KIND = 'spec.paramKind';

function parameterKind(policy: JsonObject): string {
  if (valueAt(policy, PARAMETER_KIND) === undefined) return UNSET;
  return `${textAt(policy, `${PARAMETER_KIND}.apiVersion`)}/${textAt(policy, `${PARAMETER_KIND}.kind`)}`;
}

const policyBindingColumns = columns('PolicyName|ParamRef', (binding) => {
  const parameter = 'spec.paramRef';
  const name = textAt(binding, `${parameter}.name`);
  const named = `${textAt(binding, `${parameter}.namespace`, '*')}/${name}`;
  return [
    textAt(binding, 'spec.policyName'),
    name === '' ? goSelector(binding, `${parameter}.selector`) : named,
  ];
});

/** Upstream: `LabelSelector.String`, which protobuf's generator makes. */
function goSelector(binding: JsonObject, path: string): string {
  const selector = selectorObjectAt(binding, path);
  if (selector === null) return UNSET;
  const labels = [...selector.matchLabels].sort(([a], [b]) => compareUtf8(a, b));
  const requirements = selector.matchExpressions.map(
    ({ key, operator, values }) =>
      `LabelSelectorRequirement{Key:${key},Operator:${operator},Values:[${(values ?? []).join(' ')}],},`,
  );
  return `&LabelSelector{MatchLabels:map[string]string{${labels
    .map(([key, value]) => `${key}: ${value},`)
    .join('')}},MatchExpressions:[]LabelSelectorRequirement{${requirements.join('')}},}`;
}

const webhookColumns = columns('Webhooks', (object) => [listAt(object, 'webhooks').length]);

const LIMITED = 'spec.limited';
const QUEUING = `${LIMITED}.limitResponse.queuing`;

function countIn(object: JsonObject, part: string, name: string): string | number {
  return valueAt(object, part) === undefined ? NONE : numberAt(object, `${part}.${name}`);
}

export const policyColumns: ColumnTable = {
  'rolebindings.rbac.authorization.k8s.io': bindingColumns,
  'clusterrolebindings.rbac.authorization.k8s.io': bindingColumns,
  'certificatesigningrequests.certificates.k8s.io': columns(
    'SignerName|Requestor|RequestedDuration|Condition',
    (object) => [
      textAt(object, 'spec.signerName', NONE),
      textAt(object, 'spec.username'),
      valueAt(object, 'spec.expirationSeconds') === undefined
        ? NONE
        : printAge(numberAt(object, 'spec.expirationSeconds') * 1000),
      signingStatus(object),
    ],
  ),
  'clustertrustbundles.certificates.k8s.io': columns('SignerName', (object) => [
    textAt(object, 'spec.signerName', NONE),
  ]),
  'podcertificaterequests.certificates.k8s.io': columns(
    'PodName|ServiceAccountName|NodeName|SignerName|State|UnverifiedUserAnnotations',
    (object) => [
      textAt(object, 'spec.podName'),
      textAt(object, 'spec.serviceAccountName'),
      textAt(object, 'spec.nodeName'),
      textAt(object, 'spec.signerName'),
      ['Issued', 'Denied', 'Failed'].find((type) => conditionAt(object, type) !== undefined) ??
        'Pending',
      labelsAt(object, 'spec.unverifiedUserAnnotations'),
    ],
  ),
  'validatingadmissionpolicies.admissionregistration.k8s.io': columns(
    'Validations|ParamKind',
    (object) => [listAt(object, 'spec.validations').length, parameterKind(object)],
  ),
  'mutatingadmissionpolicies.admissionregistration.k8s.io': columns(
    'Mutations|ParamKind',
    (object) => [listAt(object, 'spec.mutations').length, parameterKind(object)],
  ),
  'validatingadmissionpolicybindings.admissionregistration.k8s.io': policyBindingColumns,
  'mutatingadmissionpolicybindings.admissionregistration.k8s.io': policyBindingColumns,
  'validatingwebhookconfigurations.admissionregistration.k8s.io': webhookColumns,
  'mutatingwebhookconfigurations.admissionregistration.k8s.io': webhookColumns,
  'flowschemas.flowcontrol.apiserver.k8s.io': columns(
    'PriorityLevel|MatchingPrecedence|DistinguisherMethod|MissingPL',
    (object) => [
      textAt(object, 'spec.priorityLevelConfiguration.name'),
      numberAt(object, 'spec.matchingPrecedence'),
      textAt(object, 'spec.distinguisherMethod.type', NONE),
      conditionAt(object, 'Dangling') ?? '?',
    ],
  ),
  'prioritylevelconfigurations.flowcontrol.apiserver.k8s.io': columns(
    'Type|NominalConcurrencyShares|Queues|HandSize|QueueLengthLimit',
    (object) => [
      textAt(object, 'spec.type'),
      countIn(object, LIMITED, 'nominalConcurrencyShares'),
      countIn(object, QUEUING, 'queues'),
      countIn(object, QUEUING, 'handSize'),
      countIn(object, QUEUING, 'queueLengthLimit'),
    ],
  ),
};
