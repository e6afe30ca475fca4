/** `explain` of what kubectl prints for a Namespace that is being deleted. */
import { expect, it } from 'vitest';
import { runCommand } from '#test/processes/inProcess';

const LIST = '"etcd-list get /registry/ -n NAMESPACE"';
const LIST_QUAY = '"etcd-list get /registry/ -n quay"';
const TERMINATING = 'A namespace is Terminating.';

async function explain(input: string): Promise<string> {
  const { stdout, stderr } = await runCommand(['explain', '-'], { input });
  return (stdout + stderr).replaceAll(/\s+/g, ' ');
}

const described = (status: string, conditions = ''): string => `Name:         quay
Labels:       app=crane
              kubernetes.io/metadata.name=quay
Annotations:  <none>
Status:       ${status}
${conditions}`;

const yaml = (phase: string, kind = 'Namespace', conditions = ''): string => `apiVersion: v1
kind: ${kind}
metadata:
  name: quay
status:
${conditions}  phase: ${phase}
`;

const json = (phase: string): string =>
  JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', status: { phase } }, null, 4);

const ALL_FALSE = `  NamespaceContentRemaining     False   Tue, 02 Mar 2027 08:00:01 +0000  ContentRemoved          All content successfully removed
  NamespaceFinalizersRemaining  False   Tue, 02 Mar 2027 08:00:01 +0000  ContentHasNoFinalizers  All content-preserving finalizers finished
`;
const PODS_REMAIN =
  'Failed to delete all resource types, 1 remaining: unexpected items still remain in namespace: quay for gvr: /v1, Resource=pods';

it.each([
  ['only the conditions', ALL_FALSE],
  ['YAML', yaml('Terminating')],
  ['JSON', json('Terminating')],
  [
    'a table',
    'NAME      STATUS        AGE\ndefault   Active        9d\nquay      Terminating   3h5m\n',
  ],
])('leads from %s to the objects that are left', async (_, input) => {
  const text = await explain(input);
  expect(text).toContain(TERMINATING);
  expect(text).toContain(LIST);
});

it.each([
  [PODS_REMAIN, 'still has pods.'],
  ['Some resources are remaining: secrets. has 2 resource instances', 'still has secrets.'],
  [
    'Some content in the namespace has finalizers remaining: a.example/guard in 2 resource instances',
    'the finalizer a.example/guard.',
  ],
])('gives one answer if a condition names the cause: %s', async (message, cause) => {
  const text = await explain(described('Terminating', `  Condition  True  ${message}\n`));
  expect(text).toContain(cause);
  expect(text.split(LIST_QUAY)).toHaveLength(2);
});

const labeled = (name: string): string =>
  yaml('Terminating').replace('  name:', `  labels:\n    kubernetes.io/metadata.name: ${name}\n$&`);
const LABELS = { 'kubernetes.io/metadata.name': 'quay', team: 'a' };

it.each([
  ['describe', described('Terminating', ALL_FALSE)],
  ['describe with one label', described('Terminating').replace(/app=crane\s+/, '')],
  ['YAML', labeled('quay')],
  [
    'JSON',
    JSON.stringify(
      { kind: 'Namespace', metadata: { labels: LABELS }, status: { phase: 'Terminating' } },
      null,
      4,
    ),
  ],
])('puts the name from %s into the command', async (_, input) => {
  const text = await explain(input);
  expect(text).toContain(TERMINATING);
  expect(text).toContain(LIST_QUAY);
});

it.each([
  ['an invalid name', labeled('quay;ls')],
  ['two Namespaces', `${labeled('quay')}---\n${labeled('pier')}`],
  ['the name of an active Namespace', `${described('Active')}pier   Terminating   3h\n`],
])('keeps the placeholder for %s', async (_, input) => {
  expect(await explain(input)).toContain(LIST);
});

it('finds the Pods in a message, wherever YAML wraps it', async () => {
  for (const { index } of PODS_REMAIN.matchAll(/ /g)) {
    const message = `${PODS_REMAIN.slice(0, index)}\n      ${PODS_REMAIN.slice(index + 1)}`;
    const conditions = `  conditions:\n  - message: '${message}'\n`;
    expect(await explain(yaml('Terminating', 'Namespace', conditions))).toContain('still has pods');
  }
});

it('names a failed discovery first, and still leads to the objects', async () => {
  const failure = '  unable to retrieve the complete list of server APIs: b.example/v1: stale\n';
  expect(await explain(described('Terminating', failure))).toMatch(
    /discovery of b\.example fails.*A namespace is Terminating/,
  );
});

it('leads a client that creates objects there to the same list', async () => {
  const refusal =
    'configmaps "a" is forbidden: unable to create new content in namespace quay because it is being terminated';
  expect(await explain(refusal)).toContain(LIST);
});

it.each([
  ['an active Namespace', described('Active') + yaml('Active')],
  ['another kind with that phase', yaml('Terminating', 'Workflow')],
  ['a Pod', described('Terminating (lasts 5m)')],
  [
    'a table of Pods',
    'NAME  READY  STATUS       RESTARTS  AGE\nweb   0/1    Terminating  0         5m\n',
  ],
  ['a table of Jobs', 'NAME  STATUS       COMPLETIONS  AGE\nsync  Terminating  0/1          5m\n'],
])('does not take %s for one', async (_, input) => {
  expect(await explain(input)).not.toContain(TERMINATING);
});
