import { expect, it } from 'vitest';
import { runApp } from '#cli/app';
import { reservePort } from '#test/network/ports';
import { keptContext } from './support';

it('demo answers a list that arrives during seeding from the seeded cluster', async () => {
  const port = String(await reservePort());
  const get = [
    'get',
    'pods',
    '--limit=1',
    '-oname',
    `--endpoints=127.0.0.1:${port}`,
    '--dial-timeout=60s',
  ];
  // Loads the code of get, which can take longer than seeding.
  await runApp(['demo', '--pods=1', '--', 'get', 'pods'], keptContext().context, '0');

  const demo = keptContext();
  const serving = runApp(['demo', '--port', port], demo.context, '0');
  try {
    await expect.poll(() => demo.statuses, { interval: 1, timeout: 30_000 }).not.toEqual([]);
    const client = keptContext();
    expect(await runApp(get, client.context, '0')).toBe(0);
    expect(client.rows.join('')).toMatch(/^pod\/\S+\n$/);
  } finally {
    demo.stop.abort();
    await serving;
  }
});

it('demo has two Services that select no Pod, and no other warning', async () => {
  const { context, rows } = keptContext();
  const argv = ['demo', '--pods=600', '--', 'lint', '--live', '-A', '-ojson'];
  expect(await runApp(argv, context, '0')).toBe(0);
  const { findings } = JSON.parse(rows.join('')) as { findings: { code: string }[] };
  expect(findings.map(({ code }) => code)).toEqual(['selects-no-pod', 'selects-no-pod']);
});

it('demo checks a token against its own etcd', async () => {
  const check = (rv: number): Promise<number> => {
    const fields = JSON.stringify({ v: 'meta.k8s.io/v1', rv, start: 'shop/cart\0' });
    const token = Buffer.from(fields).toString('base64url');
    return runApp(['demo', '--pods=1', 'token', 'check', token], keptContext().context, '0');
  };
  expect(await check(-1)).toBe(0);
  expect(await check(999_999_999)).toBe(1);
});
