/** The cluster and the files change while VS Code is open. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { etcdMissing } from '#test/etcd/etcdServer';
import { service } from '#test/objects/kubeObjects';
import { requireOrSkip } from '#test/requireOrSkip';
import { findKubernetes } from '../cluster/programs.mjs';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { pictures } from './support/explorer';
import { ListPanel } from './support/panel';
import { connectByPalette, statusTooltip } from './support/parts';
import { startTeamCluster, type TeamCluster } from './support/teamCluster';
import { until } from './support/waiting';

const DEFINITION = {
  metadata: { name: 'kilns.pottery.example' },
  spec: {
    group: 'pottery.example',
    scope: 'Namespaced',
    names: { plural: 'kilns', kind: 'Kiln' },
    versions: [
      { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } },
    ],
  },
};
const ADMIN = {
  metadata: { name: 'shop-admin' },
  roleRef: { kind: 'ClusterRole', name: 'cluster-admin' },
  subjects: [{ kind: 'ServiceAccount', name: 'shop', namespace: 'shop' }],
};

const files = {
  'mail.yaml': stringify(service('mail', { app: 'mail' })),
  'typo.yaml': stringify(service('typo', { app: 'not valid' })),
};
const settings = { 'git.enabled': true, 'etcdList.completion.maxAgeSeconds': 5 };

const missing =
  requireOrSkip('Kubernetes', findKubernetes(), 'see test/README.md') || etcdMissing('3.7');

describe.skipIf(missing)('changes behind an open editor', () => {
  const stops: (() => Promise<void> | void)[] = [];
  let cluster: TeamCluster;
  const prepare = async () => {
    const team = { name: 'shop', apps: { mail: 3, web: 2 }, mayRead: ['pods'] };
    cluster = await startTeamCluster(findKubernetes()!, [team], stops);
    await create('/apis/rbac.authorization.k8s.io/v1/clusterrolebindings', ADMIN);
    return {};
  };
  afterAll(async () => {
    for (const stop of stops) await stop();
  });

  async function create(path: string, body: object): Promise<void> {
    expect(await cluster.api.send('POST', path, {}, body)).toMatchObject({ status: 201 });
  }

  const options = { name: 'changes', newProfile: true, prepare, files, settings } as const;
  describeVSCode([newestVSCode], options, (workbench) => {
    const errorsAre = (count: number): Promise<void> =>
      workbench()
        .page.locator(
          `[id="status.problems"][aria-label^="${count ? `Errors: ${count}` : 'No Problems'}"]`,
        )
        .waitFor();

    it('counts neither the old side of a diff nor a file that Git has removed', async () => {
      const code = workbench();
      const user = ['-c', 'user.name=test', '-c', 'user.email=test@example.com'];
      const git = (...words: string[]) =>
        execFileSync('git', [...user, ...words], { cwd: code.folder.path });
      git('init', '--quiet');
      git('add', '.');
      git('commit', '--quiet', '--message=Start');
      await code.reload();
      await code.openFile('typo.yaml');
      await errorsAre(1);

      writeFileSync(join(code.folder.path, 'typo.yaml'), files['typo.yaml'].replace('not ', ''));
      await errorsAre(0);
      await code.page.locator('.tab .monaco-decoration-badge').first().waitFor();
      await code.palette('Git: Open Changes');
      await code.page.locator('.editor.original .view-line', { hasText: /not.valid/ }).waitFor();
      await code.palette('etcd LIST: Check selectors in workspace');
      await code.notification(/2 files/);
      await errorsAre(0);
      await code.screenshot('diff');

      await code.palette('View: Close All Editors');
      git('checkout', '--', 'typo.yaml');
      await code.openFile('typo.yaml');
      await errorsAre(1);
      git('rm', '--quiet', 'typo.yaml');
      await errorsAre(0);
      await code.screenshot('removed');
    });

    it('says when a lens is old, and counts again at Refresh', async () => {
      const code = workbench();
      const folder = join(code.server.address.home, '.kube');
      mkdirSync(folder);
      writeFileSync(join(folder, 'config'), JSON.stringify(cluster.kubeconfig));
      await connectByPalette(code, /shop/);
      await code.openFile('mail.yaml');
      const lens = (text: RegExp) => code.page.locator('.codelens-decoration', { hasText: text });
      await lens(/3 of 5.*\(counted at /).waitFor();
      await pictures(code, 'old lens');

      await cluster.api.send('DELETE', '/api/v1/namespaces/shop/pods/mail-0', {});
      await code.palette('etcd LIST: Refresh connection status');
      await lens(/2 of 4/).waitFor();
    });

    it('runs a list of a CRD that was installed after the names were read', async () => {
      const code = workbench();
      const panel = await ListPanel.open(code);
      await panel.ask({ resource: 'kilns.pottery.example', namespace: 'shop' });
      await panel.button('Run').click();
      const warning = panel.frame.getByText(/There is no resource/).first();
      await warning.waitFor();

      const kilns = '/apis/pottery.example/v1/namespaces/shop/kilns';
      await create('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', DEFINITION);
      await until('the CRD', async () => (await cluster.api.get(kilns)).status === 200);
      await create(kilns, {
        apiVersion: 'pottery.example/v1',
        kind: 'Kiln',
        metadata: { name: 'big' },
      });
      await panel.run();
      await panel.row('big').waitFor();
      await warning.waitFor({ state: 'detached' });
      await code.screenshot('new CRD');
    });

    it('says at Refresh that the API server has lost its etcd', async () => {
      const code = workbench();
      await cluster.stopEtcd();
      await until('/readyz to fail', async () => (await cluster.api.get('/readyz')).status === 500);
      await code.palette('etcd LIST: Refresh connection status');
      await code.statusBarItem(/shop · not ready/).waitFor();
      await pictures(code, 'not ready');
      await statusTooltip(code, /not ready/, /readyz failed: etcd/);
      await code.screenshot('tooltip');
    });
  });
});
