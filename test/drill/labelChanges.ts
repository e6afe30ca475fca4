/** Changes of the labels in claim templates and in the templates of Jobs, for a dry run to judge. */
import { object, type KubeJson } from '#test/objects/kubeObjects';

const STORED = { app: 'b', team: 'shop' };

/** The labels before and after. */
const CHANGES = {
  same: [STORED, STORED],
  reordered: [STORED, { team: 'shop', app: 'b' }],
  added: [STORED, { ...STORED, zone: 'x' }],
  'empty-added': [STORED, { ...STORED, zone: '' }],
  changed: [STORED, { ...STORED, team: 'mail' }],
  removed: [STORED, { app: 'b' }],
  'all-removed': [STORED, undefined],
  'first-added': [undefined, STORED],
  none: [undefined, undefined],
  'empty-map': [undefined, {}],
};

/** No Node runs it. */
const POD = { nodeSelector: { pool: 'none' }, containers: [{ name: 'main', image: 'none' }] };

function statefulSet(name: string, labels: object | undefined): KubeJson {
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  const spec = {
    replicas: 0,
    selector: { matchLabels: { app: name } },
    template: { metadata: { labels: { app: name } }, spec: POD },
    volumeClaimTemplates: [
      { metadata: { name: 'logs' }, spec: claim },
      { metadata: { name: 'data', labels }, spec: claim },
    ],
  };
  return object('apps/v1 StatefulSet', name, spec, { namespace: undefined });
}

function job(name: string, labels: object | undefined, suspend: boolean): KubeJson {
  const template = { metadata: { labels }, spec: { ...POD, restartPolicy: 'Never' } };
  const spec = { suspend, parallelism: 0, template };
  return object('batch/v1 Job', name, spec, { namespace: undefined });
}

export function labelChanges(time: 'before' | 'after'): KubeJson[] {
  const isBefore = time === 'before';
  const labelled = Object.entries(CHANGES).flatMap(([change, [before, after]]) => [
    statefulSet(`claim-${change}`, isBefore ? before : after),
    job(`job-${change}`, isBefore ? before : after, false),
  ]);
  const labels = isBefore ? STORED : { app: 'c', zone: 'x' };
  return [
    ...labelled,
    job('job-suspended', labels, true),
    job('job-resumed', labels, isBefore),
    job('job-suspended-too-late', labels, !isBefore),
  ];
}
