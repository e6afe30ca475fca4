/** What a user with a role for one namespace gets, and how many refusals that takes. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { pod, startFakeCluster } from '#test/apiServer/fakeCluster';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';

const DISCOVERY = /^\/(?:api(?:\/[^/]+)?|apis(?:\/[^/]+){0,2})$/;
const FORBIDDEN = { kind: 'Status', code: 403, reason: 'Forbidden' };

/** The context has the namespace `shop`. The user may read only the paths that match `allowed`. */
async function run(line: string, allowed = /\/namespaces\/shop\//) {
  const refused: string[] = [];
  const { kubeconfig, lists } = await startFakeCluster([pod('web', {})], {}, ({ pathname }) => {
    if (pathname === '/version') return [200, { gitVersion: 'v1.34.3' }];
    if (DISCOVERY.test(pathname) || allowed.test(pathname)) return undefined;

    refused.push(pathname);
    return [403, FORBIDDEN];
  });
  const config = JSON.parse(readFileSync(kubeconfig, 'utf8')) as {
    contexts: [{ context: object }];
  };
  Object.assign(config.contexts[0].context, { namespace: 'shop' });
  writeFileSync(kubeconfig, JSON.stringify(config));
  const result = await runCommand([...line.split(' '), `--kubeconfig=${kubeconfig}`]);
  const shown = (result.stdout + result.stderr).replace(/\s+/g, ' ');
  return { ...result, shown, lists, refused: refused.filter((path) => path !== '/metrics') };
}

describe('counting by listing', () => {
  it.each(['table', 'csv', 'json'])(
    "counts the context's namespace, and says so in %s",
    async (format) => {
      const { code, shown, refused } = await run(`usage --yes -o ${format}`);
      expect(shown).toContain('Only namespace shop is counted');
      expect(shown).toMatch(/pods\W+(?:objects\W+)?1\b/);
      expect(shown).toContain('usage pods -n shop');
      expect(shown).not.toContain('nodes');
      expect([code, refused.length]).toEqual([0, 6]);
    },
  );

  it('tries all namespaces if that one is refused too', async () => {
    const { code, shown } = await run('usage --yes', /^\/api\/v1\/events$/);
    expect(shown).not.toContain('Only namespace');
    expect(code).toBe(0);
  });

  it('counts all namespaces if an everyday resource allows it', async () => {
    const { shown, lists } = await run('usage --yes', /\/pods$/);
    expect(shown).not.toContain('Only namespace');
    expect(lists).toEqual(['/pods']);
  });
});

it("explain checks a list's revision in the list's namespace", async () => {
  const list = 'pods -n shop --limit=1 --resource-version=1 --resource-version-match=Exact';
  const { shown } = await run(`explain ${list}`);
  expect(shown).toContain('It sends');
  expect(shown).not.toContain('or 410 Gone');
});

describe('audit', () => {
  /** Each of these, as `NAMESPACE/RESOURCE`, has a slow list. The earlier ones are heavier. */
  function logOf(...listed: string[]): string {
    const lines = listed.map((each, i) =>
      JSON.stringify({
        kind: 'Event',
        apiVersion: 'audit.k8s.io/v1',
        auditID: each,
        stage: 'ResponseComplete',
        verb: 'list',
        requestURI: `/api/v1/namespaces/${each}?limit=100`,
        user: { username: `robot-${each}` },
        userAgent: `robot-${each.replace('/', '-')}/1`,
        objectRef: {
          namespace: each.split('/')[0],
          resource: each.split('/')[1],
          apiVersion: 'v1',
        },
        responseStatus: { code: 200 },
        requestReceivedTimestamp: '2026-02-03T04:05:10.120000Z',
        stageTimestamp: `2026-02-03T04:05:${19 - i}.340000Z`,
      }),
    );
    return join(tempFolder({ 'audit.log': `${lines.join('\n')}\n` }), 'audit.log');
  }

  it("samples only the context's namespace after a refusal", async () => {
    const log = logOf('bank/pods', 'mail/pods', 'shop/pods', 'zoo/configmaps');
    const { refused, lists, shown } = await run(`audit ${log} --context=prod`);
    expect(refused).toEqual(['/api/v1/namespaces/bank/pods']);
    expect(lists).toContain('shop/pods');
    expect(shown).toContain("only the lists of the context's namespace");
  });

  it('still samples other namespaces after a failure that is no refusal', async () => {
    const { kubeconfig, lists } = await startFakeCluster([pod('web', {})], { configmaps: 500 });
    const log = logOf('bank/configmaps', 'mail/pods');
    const { stderr } = await runCommand([
      'audit',
      log,
      '--context=prod',
      `--kubeconfig=${kubeconfig}`,
    ]);
    expect(stderr).toContain('a list could not be measured');
    expect(lists).toContain('mail/pods');
  });

  it('tries only once to count all namespaces', async () => {
    const { refused } = await run(`audit ${logOf('shop/pods', 'shop/configmaps')} --context=prod`);
    expect(refused).toEqual(['/api/v1/pods']);
  });
});
