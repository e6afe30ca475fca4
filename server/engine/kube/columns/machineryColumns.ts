/** The columns of leases, devices, classes and API machinery. Upstream: `pkg/printers/internalversion/printers.go`. */
import { sum } from '#common/collections/sum';
import { member } from '../decode/jsonText';
import { columns, type ColumnTable } from './resourceColumns';
import {
  conditionAt,
  isDeleted,
  isTrueAt,
  printedListAt,
  mapAt,
  NONE,
  numberAt,
  shortList,
  sinceAt,
  printedTextAt,
  textsAt,
  trueCondition,
  UNSET,
  printedValueAt,
} from './values';
import type { JsonObject } from '../decode/jsonValue';

function claimState(claim: JsonObject): string {
  const isAllocated = printedValueAt(claim, 'status.allocation') !== undefined;
  const deleted = isDeleted(claim) ? ['deleted'] : [];
  if (!isAllocated) return isDeleted(claim) ? 'deleted' : 'pending';

  const reserved = printedListAt(claim, 'status.reservedFor').length > 0 ? ['reserved'] : [];
  return [...deleted, 'allocated', ...reserved].join(',');
}

/** Devices by state, errors, pools, status, and the time since the request was completed. */
function poolStatusCells(request: JsonObject, now: number): (string | number)[] {
  const uncounted = ['-', '-', '-', '-', '-'];
  if (printedValueAt(request, 'status') === undefined) return [...uncounted, 0, 'Pending', NONE];
  if (trueCondition(request, 'WaitingForPools')) return [...uncounted, 0, 'WaitingForPools', NONE];

  const poolCount = numberAt(request, 'status.poolCount');
  const complete = trueCondition(request, 'Complete');
  if (!complete && trueCondition(request, 'Failed')) {
    return [...uncounted, poolCount, 'Failed', NONE];
  }

  const pools = printedListAt(request, 'status.pools');
  const devices = ['total', 'available', 'allocated', 'unavailable'].map((state) =>
    sum(pools.map((pool) => numberAt(pool, `${state}Devices`))),
  );
  const errors = pools.filter((pool) => printedValueAt(pool, 'validationError') !== undefined);
  const counts = [...devices.map(String), String(errors.length), poolCount];
  if (!complete) return [...counts, 'Pending', NONE];

  const part = poolCount > pools.length ? ` (${pools.length}/${poolCount} pools)` : '';
  return [...counts, `Complete${part}`, sinceAt(complete, 'lastTransitionTime', now)];
}

/** A migration's status: the last of its conditions Running, Failed and Succeeded that is true. */
function migrationStatus(migration: JsonObject): string {
  const types = printedListAt(migration, 'status.conditions')
    .filter((condition) => printedTextAt(condition, 'status') === 'True')
    .map((condition) => printedTextAt(condition, 'type'))
    .filter((type) => ['Running', 'Failed', 'Succeeded'].includes(type));
  return types.at(-1) ?? 'Unknown';
}

function migratedResource(migration: JsonObject): string {
  const group = printedTextAt(migration, 'spec.resource.group');
  const resource = printedTextAt(migration, 'spec.resource.resource');
  return group === '' ? resource : `${resource}.${group}`;
}

function podGroupStatus(group: JsonObject): string {
  const disrupted = printedListAt(group, 'status.conditions').find(
    (condition) => printedTextAt(condition, 'type') === 'DisruptionTarget',
  );
  if (disrupted !== undefined) return printedTextAt(disrupted, 'reason');

  const scheduled = conditionAt(group, 'PodGroupInitiallyScheduled');
  if (scheduled === undefined) return 'Pending';
  return scheduled === 'True' ? 'Scheduled' : 'Unschedulable';
}

const schedulingPolicy = (object: JsonObject): string =>
  printedValueAt(object, 'spec.schedulingPolicy.gang') === undefined ? 'Basic' : 'Gang';

const workloadOf = (object: JsonObject): string =>
  printedValueAt(object, 'spec.workloadRef') === undefined
    ? NONE
    : printedTextAt(object, 'spec.workloadRef.workloadName');

/** An aggregated API server's service, and whether it answers. Upstream: `kube-aggregator`'s table convertor. */
function apiServiceCells(service: JsonObject): string[] {
  const target = mapAt(service, 'spec.service');
  const isLocal = member(target, 'name') === undefined;
  const name = isLocal
    ? 'Local'
    : `${printedTextAt(target, 'namespace')}/${printedTextAt(target, 'name')}`;
  const available = printedListAt(service, 'status.conditions').find(
    (condition) => printedTextAt(condition, 'type') === 'Available',
  );
  const status = printedTextAt(available, 'status', 'Unknown');
  const reason = printedTextAt(available, 'reason');
  return [name, status === 'True' || reason === '' ? status : `${status} (${reason})`];
}

/** The table cells of a CustomResourceDefinition. Upstream: the table convertor of `apiextensions-apiserver`. */
function definitionCells(definition: JsonObject): (string | boolean)[] {
  const served = printedListAt(definition, 'spec.versions')
    .filter((version) => isTrueAt(version, 'served'))
    .map(
      (version) =>
        `${printedTextAt(version, 'name')}${isTrueAt(version, 'storage') ? '(storage)' : ''}`,
    );
  return [
    printedTextAt(definition, 'spec.scope'),
    served.toSorted().join(),
    printedTextAt(definition, 'spec.group'),
    printedTextAt(definition, 'spec.names.kind'),
    textsAt(definition, 'spec.names.shortNames').join(),
    conditionAt(definition, 'Established') === 'True',
  ];
}

export const machineryColumns: ColumnTable = {
  'customresourcedefinitions.apiextensions.k8s.io': columns(
    'Scope|Versions|Created At:date|Group+|Kind+|ShortNames+|Established:boolean+',
    definitionCells,
  ),
  'leases.coordination.k8s.io': columns('Holder|Age', (object) => [
    printedTextAt(object, 'spec.holderIdentity'),
  ]),
  'leasecandidates.coordination.k8s.io': columns(
    'LeaseName|BinaryVersion|EmulationVersion|Age',
    (object) => [
      printedTextAt(object, 'spec.leaseName'),
      printedTextAt(object, 'spec.binaryVersion'),
      printedTextAt(object, 'spec.emulationVersion'),
    ],
  ),
  'priorityclasses.scheduling.k8s.io': columns(
    'Value:integer|Global-Default:boolean|Age|PreemptionPolicy',
    (object) => [
      numberAt(object, 'value'),
      isTrueAt(object, 'globalDefault'),
      printedTextAt(object, 'preemptionPolicy'),
    ],
  ),
  'podgroups.scheduling.k8s.io': columns('Policy|Workload|Status|Age', (object) => [
    schedulingPolicy(object),
    workloadOf(object),
    podGroupStatus(object),
  ]),
  'compositepodgroups.scheduling.k8s.io': columns('Policy|Workload|Age', (object) => [
    schedulingPolicy(object),
    workloadOf(object),
  ]),
  'runtimeclasses.node.k8s.io': columns('Handler|Age', (object) => [
    printedTextAt(object, 'handler'),
  ]),
  'resourceclaims.resource.k8s.io': columns('State|Age', (object) => [claimState(object)]),
  'resourceslices.resource.k8s.io': columns('Node|Driver|Pool|Age', (object) => [
    printedTextAt(object, 'spec.nodeName'),
    printedTextAt(object, 'spec.driver'),
    printedTextAt(object, 'spec.pool.name'),
  ]),
  'resourcepoolstatusrequests.resource.k8s.io': columns(
    'Driver|Total|Available|Allocated|Unavailable|Errors|Pools:integer|Status|Completed',
    (object, now) => [printedTextAt(object, 'spec.driver'), ...poolStatusCells(object, now)],
  ),
  'devicetaintrules.resource.k8s.io': columns('Key|Value|Effect|TimeAdded|Age', (object, now) => [
    printedTextAt(object, 'spec.taint.key'),
    printedTextAt(object, 'spec.taint.value'),
    printedTextAt(object, 'spec.taint.effect'),
    printedValueAt(object, 'spec.taint.timeAdded') === undefined
      ? ''
      : sinceAt(object, 'spec.taint.timeAdded', now),
  ]),
  'storageversions.internal.apiserver.k8s.io': columns(
    'CommonEncodingVersion|StorageVersions|Age',
    (object) => [
      printedTextAt(object, 'status.commonEncodingVersion', UNSET),
      shortList(
        printedListAt(object, 'status.storageVersions').map(
          (one) => `${printedTextAt(one, 'apiServerID')}=${printedTextAt(one, 'encodingVersion')}`,
        ),
        3,
      ),
    ],
  ),
  'storageversionmigrations.storagemigration.k8s.io': columns('Resource|Status', (object) => [
    migratedResource(object),
    migrationStatus(object),
  ]),
  'apiservices.apiregistration.k8s.io': columns('Service|Available|Age', apiServiceCells),
};
