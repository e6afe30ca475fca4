import { expect, it } from 'vitest';
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import { objectProblems } from '#lsp/objects/objectProblems';

const lines = (object: JsonObject): string[] =>
  objectProblems(object).map(({ subject, text }) => `${subject} | ${text}`);

const ofContainer = (container: JsonObject, list = 'containerStatuses'): string[] =>
  lines({ status: { [list]: [{ name: 'app', ...container }] } });

it.each([
  ['Ready', 'False', true],
  ['Ready', 'Unknown', true],
  ['Ready', 'True', false],
  ['DiskPressure', 'True', true],
  ['DiskPressure', 'False', false],
  ['NotReady', 'True', true],
  ['NotReady', 'False', false],
  ['NotDegraded', 'True', false],
  ['NodeReady', 'False', true],
  ['ContainersReady', 'False', false],
  ['Progressing', 'False', false],
  ['Paused', 'False', false],
  ['Paused', 'True', false],
])('quotes the condition %s=%s: %s', (type, status, isQuoted) => {
  const conditions = [{ type, status, reason: 'Why' }];
  const expected = isQuoted ? [`${type}=${status} | Why`] : [];
  expect(lines({ status: { conditions } })).toEqual(expected);
  expect(lines({ status: { parents: [{ conditions }] } })).toEqual(expected);
});

it("puts a Deployment's exceeded quota before its effects", () => {
  const conditions = [
    { type: 'Available', status: 'False', reason: 'MinimumReplicasUnavailable' },
    { type: 'Progressing', status: 'False', reason: 'ProgressDeadlineExceeded' },
    { type: 'ReplicaFailure', status: 'True', reason: 'FailedCreate', message: 'exceeded quota' },
  ];
  expect(lines({ status: { conditions } })).toEqual([
    'ReplicaFailure=True | FailedCreate: exceeded quota',
    'Available=False | MinimumReplicasUnavailable',
    'Progressing=False | ProgressDeadlineExceeded',
  ]);
});

it('quotes why a container waits, and how it ended', () => {
  const killed = { terminated: { exitCode: 137, reason: 'OOMKilled' } };
  const done = { terminated: { exitCode: 0, reason: 'Completed' } };
  const state = { waiting: { reason: 'CrashLoopBackOff' } };
  expect(ofContainer({ state, lastState: done })).toEqual([
    'Container app is waiting | CrashLoopBackOff',
    'Container app last exited with code 0 | Completed',
  ]);
  expect(ofContainer({ state: killed }, 'initContainerStatuses')).toEqual([
    'Container app exited with code 137 | OOMKilled',
  ]);
  expect(ofContainer({ state: { running: {} }, lastState: killed })).toEqual([
    'Container app last exited with code 137 | OOMKilled',
  ]);
  expect(ofContainer({ state: done, lastState: killed })).toEqual([]);
  expect(ofContainer({ state: { running: {} } })).toEqual([]);
  expect(ofContainer({ state: { waiting: { reason: 'PodInitializing' } } })).toEqual([]);
});

it('quotes the reason of a failed phase, and nothing of a Pod that succeeded', () => {
  const conditions = [{ type: 'Ready', status: 'False' }];
  expect(lines({ status: { phase: 'Failed', reason: 'Evicted' } })).toEqual(['Failed | Evicted']);
  expect(lines({ status: { phase: 'Failed' } })).toEqual([]);
  expect(lines({ status: { phase: 'Running', message: 'All is well' } })).toEqual([]);
  expect(lines({ status: { phase: 'Succeeded', conditions } })).toEqual([]);
});

it('names finalizers only while they hold a deleted object', () => {
  const metadata = { finalizers: ['example.com/drain', 7] };
  const deletionTimestamp = '2026-01-01T00:00:00Z';
  const spec = { finalizers: ['kubernetes'] };
  expect(lines({ metadata, spec })).toEqual([]);
  expect(lines({ metadata: { deletionTimestamp } })).toEqual([]);
  expect(lines({ kind: 'Namespace', metadata: { ...metadata, deletionTimestamp }, spec })).toEqual([
    'This object is being deleted. It has the finalizer example.com/drain. | ',
  ]);
});

it('explains pvc-protection in the same line', () => {
  const finalizers = ['kubernetes.io/pvc-protection'];
  expect(lines({ metadata: { finalizers, deletionTimestamp: '2026-01-01T00:00:00Z' } })).toEqual([
    expect.stringMatching(
      /^This object is being deleted\. It has .*a PVC stays while a Pod uses it/,
    ),
  ]);
});

it('names all finalizers of a deleted object, however long', () => {
  const finalizers = ['a', 'b', 'c', 'd', 'e'].map((name) => `${name}.example.com/slow-cleanup`);
  const [line] = lines({ metadata: { finalizers, deletionTimestamp: '2026-01-01T00:00:00Z' } });
  expect(line).toContain(finalizers.join(', '));
});

it.each([
  ['v1 Pod', '2026-01-02', true],
  ['v1 Pod', '2025-12-31', false],
  ['v1 Pod', undefined, false],
  ['v1 ConfigMap', '2026-01-02', false],
  ['a.example/v1 Pod', '2026-01-02', false],
])('says of a %s on %s that it is past its grace period: %s', (type, day, isOverdue) => {
  const [apiVersion = '', kind = ''] = type.split(' ');
  const object = { apiVersion, kind, metadata: { deletionTimestamp: '2026-01-01T00:00:00Z' } };
  const problems = objectProblems(object, day === undefined ? undefined : Date.parse(day));
  expect(JSON.stringify(problems).includes('past its grace period')).toBe(isOverdue);
});

it('escapes and shortens what an object says', () => {
  const failed = (message: string) => ({ type: '\u202eFailed', status: 'True', message });
  expect(lines({ status: { conditions: [failed('a\n\u202eb')] } })).toEqual([
    '\\u202eFailed=True | a \\u202eb',
  ]);
  const conditions = Array.from({ length: 50 }, () => failed('x'.repeat(5000)));
  const problems = objectProblems({ status: { conditions } });
  expect([problems.length, problems[0]?.text.length]).toEqual([20, 1001]);
});
