import { expect, it } from 'vitest';
import { startFakeCluster } from '#test/apiServer/fakeCluster';
import { runCommand } from '#test/processes/inProcess';

const text = (kB: number): string => 'x'.repeat(kB * 1000);
const transcript = (kB: number): object => ({ data: { state: 'done', transcript: text(kB) } });
const times = (count: number, kB: number): object[] =>
  Array(count).fill(transcript(kB)) as object[];

async function noteOf(bodies: object[], flags = ['-nshop'], kind = 'ConfigMap') {
  const objects = bodies.map((body, i) => {
    const metadata = {
      name: `run-${i}`,
      namespace: 'shop',
      ...(body as { metadata?: object }).metadata,
    };
    return { apiVersion: 'v1', kind, ...body, metadata };
  });
  const { kubeconfig } = await startFakeCluster(objects);
  const { code, stderr } = await runCommand(['get', kind, ...flags, `--kubeconfig=${kubeconfig}`]);
  expect(code, stderr).toBe(0);
  return /^note: (.* objects holds? .*)/m.exec(stderr)?.[1];
}

const UNEVEN = [...times(8, 1), transcript(700), transcript(600)];

it('names the largest of a few objects that hold most of the bytes', async () => {
  expect(await noteOf(UNEVEN)).toBe(
    '2 of 10 objects hold 1.3 MB of 1.3 MB. The largest is run-8 (700.1 kB), mostly data.transcript',
  );
  expect(await noteOf(UNEVEN, ['-A', '-ojson'])).toContain('The largest is shop/run-8 ');
});

it.each([
  ['are more than a fifth of the rows', [...times(7, 1), ...times(2, 700)]],
  ['have less than 1 MB', [...times(8, 1), ...times(2, 400)]],
  ['hold less than half', [...times(40, 30), ...times(2, 550)]],
  ['are not ten times the median', [...times(4, 120), transcript(1100)]],
])('says nothing if the large objects %s', async (_, bodies) => {
  expect(await noteOf(bodies)).toBeUndefined();
});

it.each(['-oname', '--receipt=json'])('says nothing with %s', async (flag) => {
  expect(await noteOf(UNEVEN, ['-nshop', flag])).toBeUndefined();
});

const steps = Array.from({ length: 11 }, () => ({ name: 'step', output: text(100) }));
const thirds = { a: text(400), b: text(400), c: text(400) };

it.each([
  ['many items of a list', 'Pod', { status: { steps } }, ', mostly status.steps[].output'],
  ['many members', 'ConfigMap', { data: thirds }, ', mostly data'],
  ['no single field', 'Pod', thirds, ''],
  [
    'managedFields',
    'Pod',
    { metadata: { managedFields: steps } },
    ', mostly metadata.managedFields',
  ],
  ["a Secret's key", 'Secret', { data: { release: text(1100) } }, ', mostly data.release'],
  ['a masked value', 'Secret', { data: { a: { hidden: text(1100) } } }, ', mostly data.a'],
])('names the field if the bytes are in %s', async (_, kind, body, end) => {
  const note = await noteOf([...times(5, 0), body], ['-nshop'], kind);
  expect(note?.replace(/^1 of 6 objects holds .*MB\)/, '')).toBe(end);
});

it.each([
  ['Secret', 'list secrets -n shop', ". That includes the Secrets' values."],
  [
    'Secret',
    'kubectl get secret -n shop',
    ", which is usually more than kubectl's table. That includes the Secrets' values.",
  ],
])(
  'is what explain points to if its sample gives no size of a %s for "%s"',
  async (kind, query, end) => {
    const objects = times(40, 1).map((body, i) => ({
      apiVersion: 'v1',
      kind,
      metadata: { name: `run-${i}`, namespace: 'shop' },
      ...body,
    }));
    const { kubeconfig } = await startFakeCluster(objects);
    const { stdout } = await runCommand(['explain', `--kubeconfig=${kubeconfig}`, query]);
    expect(stdout.replaceAll('\n', ' ')).toContain(
      `Object sizes are unknown: "etcd-list get -o table" measures them by downloading the whole objects${end}`,
    );
  },
);
