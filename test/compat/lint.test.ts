/** What repositories and their CI rely on in `lint`. Its output formats are in `offline.test.ts`. */
import { once } from 'node:events';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { parse } from 'yaml';
import { GIT_ENV, Repository, workload, type Edits } from '#test/lint/gitRepository';
import { cli } from '#test/processes/cli';
import * as contract from './contract';
import { expectShape } from './shape';
import { copySamples, jsonOf, outcome } from './support';

const { exitCodes } = contract;

const dir = copySamples();

const lint = (args: readonly string[], env: Record<string, string> = {}) =>
  cli.run(['lint', ...args], { cwd: dir, env });

const service = (name: string, app: string) =>
  `apiVersion: v1\nkind: Service\nmetadata: {name: ${name}}\nspec: {selector: {app: '${app}'}}\n`;

it('keeps the id of the hook for pre-commit', () => {
  const hooks = readFileSync(join(import.meta.dirname, '../../.pre-commit-hooks.yaml'), 'utf8');
  expect(parse(hooks)).toContainEqual(expect.objectContaining({ id: contract.hook }));
});

it('--explain prints the text of a rule', async () => {
  const result = await lint(['--explain', 'label-value']);
  expect(outcome(result)).toBe(0);
  expect(result.stdout).toContain('label-value');
});

it('--live names the cluster, and the stored object of each finding', async () => {
  const result = await cli.run(['demo', '--pods=2000', 'lint', '--live', '-A', '-y', '-ojson']);
  expectShape(jsonOf(result), contract.liveLint);
});

it('--base exits with 1 for a changed selector, and with 2 for a missing revision', async () => {
  const chart = { 'chart/Chart.yaml': 'apiVersion: v2\nname: kiln\nversion: 1.0.0\n' };
  const repository = Repository.with({ ...chart, 'kiln.yaml': workload('app: kiln') });
  repository.edit({ 'kiln.yaml': workload('app: oven') });
  const against = (base: string) => lint([repository.root, `--base=${base}`, '-ojson'], GIT_ENV);

  const [changed, missing] = await Promise.all([against('main'), against('no-such-branch')]);
  expect([changed.code, missing.code]).toEqual([exitCodes.failed, exitCodes.usage]);

  const report: unknown = JSON.parse(changed.stdout);
  expectShape(report, contract.baseLint);
  expect(report).toMatchObject({
    findings: [{ code: 'immutable-selector', severity: 'error' }],
    base: {
      revision: 'main',
      commit: repository.git(['rev-parse', 'main']),
      compared: 1,
      notCompared: [{ reason: 'needsHelm', mayHaveChanged: false }],
    },
  });
});

const KILN = workload('app: kiln');

async function lintChange(before: Edits, after: Edits): Promise<unknown> {
  const { root } = Repository.with(before).edit(after);
  return jsonOf(await lint([root, '--base=main', '--severity=remark', '-ojson'], GIT_ENV));
}

it.each([
  ['stays the same', workload('app: kiln', { labels: 'app: kiln, tier: hot' })],
  [
    'has a new ignore comment',
    workload('app: oven', { comment: ' # etcd-list-ignore immutable-selector' }),
  ],
])('--base exits with 0 for a selector that %s', async (_, after) => {
  const report = await lintChange({ 'kiln.yaml': KILN }, { 'kiln.yaml': after });
  expect(report).toMatchObject({ findings: [], base: { compared: 1 } });
});

it('--base exits with 0 for a selector that the named revision already has', async () => {
  const oven = { 'kiln.yaml': workload('app: oven') };
  const repository = Repository.with({ 'kiln.yaml': KILN }).commit(oven);
  repository.git(['switch', '--quiet', '--create', 'topic', 'main^']);
  repository.edit(oven);

  expect(outcome(await lint([repository.root, '--base=main'], GIT_ENV))).toBe(0);
});

it('--base exits with 0 for a changed selector if Flux may recreate the workload', async () => {
  const flux =
    'apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: kiln}\nspec: {path: ./app, force: true}\n';
  const before = { 'flux.yaml': flux, 'app/kiln.yaml': KILN };
  expect(await lintChange(before, { 'app/kiln.yaml': workload('app: oven') })).toMatchObject({
    findings: [{ code: 'immutable-selector', severity: 'information' }],
  });
});

const helmRelease = (interval: string) =>
  `apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: kiln}\nspec: {interval: ${interval}}\n`;

it.each([
  ['gitOps', helmRelease('5m'), helmRelease('1h')],
  ['filtered', 'version https://git-lfs.github.com/spec/v1\noid sha256:00\nsize 200\n', KILN],
])('--base exits with 0 for a change that it cannot compare: %s', async (reason, before, after) => {
  expect(await lintChange({ 'kiln.yaml': before }, { 'kiln.yaml': after })).toMatchObject({
    base: { notCompared: [{ reason, mayHaveChanged: true }] },
  });
});

it('--verbose names the selectors that match nothing or were not checked', async () => {
  writeFileSync(join(dir, 'gaps.yaml'), `${service('db', 'db')}---\n${service('web', '{{ a }}')}`);
  expect(jsonOf(await lint(['gaps.yaml', '--verbose', '-ojson']))).toMatchObject({
    coverage: { matched: 0, withFinding: 0, unmatched: 1, formOnly: 0, notChecked: 1 },
    gaps: [
      { file: 'gaps.yaml', start: { line: 4 }, state: 'unmatched', selector: 'app=db' },
      { state: 'notChecked', reason: 'template', message: expect.any(String) as string },
    ],
  });
});

it('counts each selector in exactly one state', async () => {
  const { stdout } = await lint(['across', '-ojson']);
  const report = JSON.parse(stdout) as { selectors: number; coverage: Record<string, number> };
  const { selectors, coverage } = report;
  expect(coverage['matched']).toBeGreaterThan(0);
  expect(coverage['withFinding']).toBeGreaterThan(0);
  expect(Object.values(coverage).reduce((sum, count) => sum + count)).toBe(selectors);
});

it('counts a selector as not checked if its Pods may come from a remote base', async () => {
  mkdirSync(join(dir, 'remote'));
  const resources = 'resources: [db.yaml, https://git.example/shop//base]\n';
  writeFileSync(join(dir, 'remote/kustomization.yaml'), resources);
  writeFileSync(join(dir, 'remote/db.yaml'), service('db', 'db'));
  expect(jsonOf(await lint(['remote', '-ojson']))).toMatchObject({
    coverage: { unmatched: 0, notChecked: 1 },
  });
});

it('counts the selectors of a Kustomize build with over 2,000 objects as not checked', async () => {
  mkdirSync(join(dir, 'large'));
  const pod = (name: number) =>
    `apiVersion: v1\nkind: Pod\nmetadata: {name: db-${name}, labels: {app: db}}\n`;
  const objects = [service('db', 'db'), ...Array.from({ length: 2000 }, (_, name) => pod(name))];
  writeFileSync(join(dir, 'large/db.yaml'), objects.join('---\n'));
  writeFileSync(
    join(dir, 'large/kustomization.yaml'),
    'namespace: shop\nresources: [db.yaml]\nlabels: [{pairs: {team: a}, includeSelectors: true}]\n',
  );
  expect(jsonOf(await lint(['large', '--severity=remark', '-ojson']))).toMatchObject({
    coverage: { matched: 0, notChecked: 1 },
    findings: [{ file: join('large', 'kustomization.yaml'), code: 'not-checked' }],
  });
});

it('reports the 10,001st command of a query file as not checked', async () => {
  writeFileSync(join(dir, 'long.etcdlist'), 'list nodes\n'.repeat(10_001));
  expect(jsonOf(await lint(['long.etcdlist', '--severity=remark', '-ojson']))).toMatchObject({
    findings: [{ code: 'not-checked', start: { line: 10_001 } }],
  });
});

it('--helm exits with 2 if Helm is not installed', async () => {
  const values = ['--values', 'project/ci/prod.yaml', '--set', 'replicas=2'];
  const { code, stderr } = await lint(['--helm', 'project/chart', ...values], { PATH: dir });
  expect(code).toBe(exitCodes.usage);
  expect(stderr).toMatch(/\shelm\b/i);
});

it('checks a script and a Makefile, and does not contact the etcd in the environment', async () => {
  const onConnection = vi.fn((socket: Socket) => void socket.destroy());
  const etcd = createServer(onConnection).listen(0, '127.0.0.1');
  onTestFinished(() => void etcd.close());
  await once(etcd, 'listening');
  const command = "kubectl get services -l 'tier notin (db'\n";
  writeFileSync(join(dir, 'status.sh'), command);
  writeFileSync(join(dir, 'Makefile'), `status:\n\t${command}`);
  const { code, stdout } = await lint(['Makefile', 'status.sh', '-ojson'], {
    ETCDCTL_ENDPOINTS: `127.0.0.1:${(etcd.address() as AddressInfo).port}`,
  });
  expect(code).toBe(exitCodes.failed);
  expect(JSON.parse(stdout)).toMatchObject({
    findings: ['Makefile', 'status.sh'].map((file) => ({ file, code: 'label-selector' })),
  });
  expect(onConnection).not.toHaveBeenCalled();
});

it.each([
  ['below nested quotes', 'OUT=${OUT:-"${HOME}/out"}\nkubectl'],
  ['of a kubectl in a quoted folder', '"$tools"/bin/kubectl'],
])('exits with 1 for an invalid selector %s', async (_, start) => {
  writeFileSync(join(dir, 'job.sh'), `${start} get services -l 'tier notin (db'\n`);
  const { code, stdout } = await lint(['job.sh', '-ojson']);
  expect(code).toBe(exitCodes.failed);
  expect(JSON.parse(stdout)).toMatchObject({ findings: [{ code: 'label-selector' }] });
});

it('reads .etcd-list.yml, the severity remark, and a name to exclude at any depth', async () => {
  cpSync(join(dir, 'project/generated'), join(dir, 'team'), { recursive: true });
  cpSync(join(dir, 'project/generated'), join(dir, 'team/shop/drafts'), { recursive: true });
  writeFileSync(
    join(dir, 'team/.etcd-list.yml'),
    'severity: { label-value: remark }\nexclude: [drafts]\n',
  );
  expect(jsonOf(await lint(['team', '--severity=remark', '-ojson']))).toMatchObject({
    findings: [{ file: join('team', 'map.yaml'), severity: 'information' }],
  });
});

it('skips a code that a comment at the end of the line names', async () => {
  const invalid = readFileSync(join(dir, 'project/map.yaml'), 'utf8').trimEnd();
  writeFileSync(join(dir, 'comment.yaml'), `${invalid} # etcd-list-ignore label-value\n`);
  expect(jsonOf(await lint(['comment.yaml', '-ojson']))).toMatchObject({ files: 1, findings: [] });
});

it.each([
  ['a connection flag', 'list pods --snapshot=snapshot.db.gz'],
  ['KUBECONFIG', 'KUBECONFIG=staging.yaml kubectl get nodes'],
])('--fail-on=warning fails for %s in a query file', async (_, query) => {
  writeFileSync(join(dir, 'flag.etcdlist'), `${query}\n`);
  const { code, stdout } = await lint(['flag.etcdlist', '--fail-on=warning', '-ojson']);
  expect(code).toBe(exitCodes.failed);
  expect(JSON.parse(stdout)).toMatchObject({
    findings: [{ code: 'no-effect', severity: 'warning' }],
  });
});
