/** The columns of workloads. Upstream: `pkg/printers/internalversion/printers.go`. */
import { printAge } from '#common/text/time';
import { labelSelectorOfObject } from '../selectors/labelSelectorObject';
import { SelectorError } from '../selectors/types';
import { podColumns } from './podColumns';
import { columns, type ColumnTable } from './resourceColumns';
import { scalerColumns } from './scalerColumns';
import {
  conditionAt,
  containerCells,
  isDeleted,
  isTrueAt,
  labelsAt,
  printedListAt,
  NONE,
  numberAt,
  selectorAt,
  selectorObjectAt,
  sinceAt,
  printedTextAt,
  UNSET,
  printedValueAt,
} from './values';
import type { JsonObject } from '../decode/jsonValue';

const POD_SPEC = 'spec.template.spec';

const podCells = (object: JsonObject): string[] => containerCells(printedValueAt(object, POD_SPEC));

const replicaSetCells = (object: JsonObject): number[] => [
  numberAt(object, 'spec.replicas'),
  numberAt(object, 'status.replicas'),
  numberAt(object, 'status.readyReplicas'),
];

/** The SELECTOR cell of a Deployment. Unlike for other workloads, an empty selector has no text. */
function deploymentSelector(object: JsonObject): string {
  try {
    return labelSelectorOfObject(selectorObjectAt(object, 'spec.selector')).toString();
  } catch (error) {
    if (error instanceof SelectorError) return '<invalid>';

    throw error;
  }
}

function completions(job: JsonObject): string {
  const done = numberAt(job, 'status.succeeded');
  if (printedValueAt(job, 'spec.completions') !== undefined) {
    return `${done}/${numberAt(job, 'spec.completions')}`;
  }

  const parallel = numberAt(job, 'spec.parallelism');
  return parallel > 1 ? `${done}/1 of ${parallel}` : `${done}/1`;
}

function jobDuration(job: JsonObject, now: number): string {
  const started = Date.parse(printedTextAt(job, 'status.startTime'));
  if (Number.isNaN(started)) return '';

  const ended = Date.parse(printedTextAt(job, 'status.completionTime'));
  return printAge((Number.isNaN(ended) ? now : ended) - started);
}

function jobStatus(job: JsonObject): string {
  const has = (type: string): boolean => conditionAt(job, type) === 'True';
  if (has('Complete')) return 'Complete';
  if (has('Failed')) return 'Failed';
  if (isDeleted(job)) return 'Terminating';

  const others = ['Suspended', 'FailureTarget', 'SuccessCriteriaMet'];
  return others.find(has) ?? 'Running';
}

function controllerOf(revision: JsonObject): string {
  const owner = printedListAt(revision, 'metadata.ownerReferences').find((one) =>
    isTrueAt(one, 'controller'),
  );
  if (owner === undefined) return NONE;

  const [group = '', version] = printedTextAt(owner, 'apiVersion').split('/');
  const kind = `${printedTextAt(owner, 'kind')}${version === undefined ? '' : `.${group}`}`;
  return `${kind.toLowerCase()}/${printedTextAt(owner, 'name')}`;
}

function suspendCell(cronJob: JsonObject): string {
  if (printedValueAt(cronJob, 'spec.suspend') === undefined) return UNSET;
  return isTrueAt(cronJob, 'spec.suspend') ? 'True' : 'False';
}

export const workloadColumns: ColumnTable = {
  pods: podColumns,
  podtemplates: columns('Containers|Images|Pod Labels', (object) => [
    ...containerCells(printedValueAt(object, 'template.spec')),
    labelsAt(object, 'template.metadata.labels'),
  ]),
  replicationcontrollers: columns(
    'Desired:integer|Current:integer|Ready:integer|Age|Containers+|Images+|Selector+',
    (object) => [
      ...replicaSetCells(object),
      ...podCells(object),
      labelsAt(object, 'spec.selector'),
    ],
  ),
  'replicasets.apps': columns(
    'Desired:integer|Current:integer|Ready:integer|Age|Containers+|Images+|Selector+',
    (object) => [
      ...replicaSetCells(object),
      ...podCells(object),
      selectorAt(object, 'spec.selector'),
    ],
  ),
  'deployments.apps': columns(
    'Ready|Up-to-date|Available|Age|Containers+|Images+|Selector+',
    (object) => [
      `${numberAt(object, 'status.readyReplicas')}/${numberAt(object, 'spec.replicas')}`,
      numberAt(object, 'status.updatedReplicas'),
      numberAt(object, 'status.availableReplicas'),
      ...podCells(object),
      deploymentSelector(object),
    ],
  ),
  'statefulsets.apps': columns('Ready|Age|Containers+|Images+', (object) => [
    `${numberAt(object, 'status.readyReplicas')}/${numberAt(object, 'spec.replicas')}`,
    ...podCells(object),
  ]),
  'daemonsets.apps': columns(
    'Desired:integer|Current:integer|Ready:integer|Up-to-date:integer|Available:integer|Node Selector|Age|Containers+|Images+|Selector+',
    (object) => [
      numberAt(object, 'status.desiredNumberScheduled'),
      numberAt(object, 'status.currentNumberScheduled'),
      numberAt(object, 'status.numberReady'),
      numberAt(object, 'status.updatedNumberScheduled'),
      numberAt(object, 'status.numberAvailable'),
      labelsAt(object, `${POD_SPEC}.nodeSelector`),
      ...podCells(object),
      selectorAt(object, 'spec.selector'),
    ],
  ),
  'controllerrevisions.apps': columns('Controller|Revision|Age', (object) => [
    controllerOf(object),
    numberAt(object, 'revision'),
  ]),
  'jobs.batch': columns(
    'Status|Completions|Duration|Age|Containers+|Images+|Selector+',
    (object, now) => [
      jobStatus(object),
      completions(object),
      jobDuration(object, now),
      ...podCells(object),
      selectorAt(object, 'spec.selector'),
    ],
  ),
  'cronjobs.batch': columns(
    'Schedule|Timezone|Suspend:boolean|Active:integer|Last Schedule|Age|Containers+|Images+|Selector+',
    (object, now) => [
      printedTextAt(object, 'spec.schedule'),
      printedTextAt(object, 'spec.timeZone', NONE),
      suspendCell(object),
      printedListAt(object, 'status.active').length,
      printedValueAt(object, 'status.lastScheduleTime') === undefined
        ? NONE
        : sinceAt(object, 'status.lastScheduleTime', now),
      ...containerCells(printedValueAt(object, 'spec.jobTemplate.spec.template.spec')),
      selectorAt(object, 'spec.jobTemplate.spec.selector'),
    ],
    (object) => ({ 'Last Schedule': printedTextAt(object, 'status.lastScheduleTime') }),
  ),
  'horizontalpodautoscalers.autoscaling': scalerColumns,
  'poddisruptionbudgets.policy': columns(
    'Min Available|Max Unavailable|Allowed Disruptions:integer|Age',
    (object) => [
      printedTextAt(object, 'spec.minAvailable', 'N/A'),
      printedTextAt(object, 'spec.maxUnavailable', 'N/A'),
      numberAt(object, 'status.disruptionsAllowed'),
    ],
  ),
};
