/** `lint --release` knows that an upgrade deletes what the chart no longer has. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import {
  budget,
  deployment,
  namespace,
  object,
  service,
  startFakeCluster,
  type KubeJson,
} from '#test/apiServer/fakeCluster';
import { below, METADATA } from './charts';
import { describeHelm, folderWith, lintHelm } from './support';

const yaml = (...objects: KubeJson[]) => objects.map((each) => stringify(each)).join('---\n');

function installed(each: KubeJson, more = {}): KubeJson {
  const annotations = {
    'meta.helm.sh/release-name': 'blue',
    'meta.helm.sh/release-namespace': 'shop',
    ...more,
  };
  return { ...each, metadata: { ...each.metadata, annotations } };
}

const CART = { app: 'cart' };
const cart = deployment('cart', CART);
const basket = deployment('basket', { app: 'basket' });
const till = deployment('till', { app: 'till' });
const front = service('front', CART);

describeHelm('an upgrade', (helm) => {
  async function lint(stored: KubeJson[], template: string, more = {}) {
    const { kubeconfig, lists } = await startFakeCluster([namespace('shop'), ...stored]);
    const folder = folderWith(
      below('app', { 'Chart.yaml': METADATA, 'templates/all.yaml': template, ...more }),
    );
    const args = ['--kubeconfig', kubeconfig, '--release=blue', '-n', 'shop'];
    const { findings } = await lintHelm(helm, [join(folder, 'app'), ...args]);
    expect(lists.join()).not.toContain('secrets');
    return findings.map(({ message }) => message).join('\n');
  }

  it("empties the chart's Service if it renames the workload and its label", async () => {
    const text = await lint(
      [installed(cart), installed(till), installed(front)],
      yaml(till, basket, front),
    );
    expect(text).toMatch(/^This Service selects no Pod: Deployment basket.*$/);
  });

  it('empties a Service that is not in the chart', async () => {
    expect(await lint([installed(cart), front], yaml(basket))).toContain(
      'This upgrade deletes Deployment shop/cart. Then the stored Service shop/front selects no Pod',
    );
  });

  it('takes a renamed workload from a Service that keeps another', async () => {
    const stored = [installed(cart), deployment('spare', CART), front];
    expect(await lint(stored, yaml(basket))).toContain('It still selects Deployment shop/spare.');
    expect(await lint(stored, yaml(deployment('basket', CART)))).not.toContain('deletes');
  });

  it('takes a renamed workload from a budget that keeps another', async () => {
    const stored = [installed(cart), deployment('spare', CART), budget('guard', CART)];
    expect(await lint(stored, yaml(basket))).toContain('PodDisruptionBudget shop/guard loses');
  });

  it('is not refused for a Job that only the installation renders', async () => {
    const job = (labels: object) =>
      object('batch/v1 Job', 'seed', {
        template: { metadata: { labels }, spec: { containers: [{ name: 'main' }] } },
      });
    const stored = [installed(job({ step: 'old' }))];
    const next = yaml(job({ step: 'new' }));
    expect(await lint(stored, next)).toContain('will refuse');
    expect(await lint(stored, `{{ if .Release.IsInstall }}\n${next}{{ end }}\n`)).toBe('');
  });

  it('may rename a budget', async () => {
    const stored = [installed(cart), installed(budget('old', CART))];
    expect(await lint(stored, yaml(cart, budget('new', CART)))).toBe('');
  });

  it.each([{ 'helm.sh/resource-policy': 'keep' }, { 'meta.helm.sh/release-namespace': 'other' }])(
    'keeps an object with %j',
    async (more) => {
      expect(await lint([installed(cart, more), front], yaml(basket))).toBe('');
    },
  );

  it('keeps the objects of a dependency', async () => {
    const more = {
      'Chart.yaml': `${METADATA}dependencies: [{ name: part, version: 1.0.0, repository: "file://vendor/part" }]\n`,
      'vendor/part/Chart.yaml': 'apiVersion: v2\nname: part\nversion: 1.0.0\n',
      'vendor/part/templates/cart.yaml': yaml(cart),
    };
    expect(await lint([installed(cart), front], yaml(basket), more)).toBe('');
  });

  it.each([
    ['a dependency is missing', { 'Chart.yaml': `${METADATA}dependencies: [{ name: part }]\n` }],
    [
      'a template asks for an upgrade',
      { 'templates/late.yaml': `{{ if .Release.IsUpgrade }}\n${yaml(cart)}{{ end }}\n` },
    ],
  ])('is not checked for deletions if %s', async (_, more) => {
    const text = await lint([installed(cart), front], yaml(basket), more);
    expect(text).toContain('Not checked: whether this upgrade deletes Deployment shop/cart.');
    expect(text).not.toContain('selects no');
  });
});
