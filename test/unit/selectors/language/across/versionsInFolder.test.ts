import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';

const labels = (version: string): string => `{app: web, app.kubernetes.io/version: ${version}}`;
const pod = (name: string, version: string): string =>
  `apiVersion: v1\nkind: Pod\nmetadata: {name: ${name}, labels: ${labels(version)}}\n`;

it('lint accepts the version in a Service once another file runs a second version', async () => {
  const folder = tempFolder();
  const service = `apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec: {selector: ${labels('2.0.0')}}\n`;
  writeFileSync(join(folder, 'service.yaml'), service);
  writeFileSync(join(folder, 'new.yaml'), pod('new', '2.0.0'));
  expect((await runCommand(['lint', folder])).stdout).toContain('version-in-selector');
  writeFileSync(join(folder, 'old.yaml'), pod('old', '1.0.0'));
  expect(await runCommand(['lint', folder])).toMatchObject({ code: 0, stdout: '' });
});

describe('a version in the labels of a kustomization', () => {
  const LABELS = 'labels: [{pairs: {app.kubernetes.io/version: 3.1.0}, includeSelectors: true}]\n';
  const object = (apiVersion: string, kind: string, spec = '{}'): string =>
    `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {name: sweep}\nspec: ${spec}\n`;
  const FILES = {
    'app/job.yaml': object('batch/v1', 'Job'),
    'app/settings.yaml': object('v1', 'ConfigMap'),
    'app/scaler.yaml': object(
      'autoscaling/v2',
      'HorizontalPodAutoscaler',
      '\n  scaleTargetRef:\n    kind: Deployment',
    ),
    'app/service.yaml': object('v1', 'Service'),
    'app/web.yaml': object('apps/v1', 'Deployment'),
    'app/list.json':
      '{"apiVersion": "v1", "kind": "List", "items": [{"apiVersion": "apps/v1", "kind": "DaemonSet"}]}',
    'jobs/kustomization.yaml': 'resources: [nightly.yaml]',
    'jobs/nightly.yaml': object('batch/v1', 'CronJob'),
    'base/kustomization.yaml': 'resources: [db.yaml]',
    'base/db.yaml': object('apps/v1', 'StatefulSet'),
  };

  /** The warnings about versions, from a run on `target`. */
  async function warnings(files: Record<string, string>, target = ''): Promise<string[]> {
    const folder = tempFolder({ ...FILES, ...files });
    const { stdout } = await runCommand(['lint', join(folder, target)]);
    return stdout.split('\n').filter((line) => line.endsWith('[version-in-selector]'));
  }

  it.each([
    ['resources: [job.yaml, settings.yaml, scaler.yaml]', undefined],
    ['resources: [../jobs]\npatches: [{patch: "[]", target: {kind: Job}}]', undefined],
    ['configMapGenerator: [{name: a}]', undefined],
    ['resources: [job.yaml, service.yaml]', 'drops all old Pods'],
    ['resources: [service.yaml, web.yaml]', 'refuses that update'],
    ['resources: [job.yaml, ../base]', 'refuses that update'],
    ['resources: [list.json]', 'refuses that update'],
    ['resources: [job.yaml, https://example.com/web.yaml]', 'refuses that update'],
    ['resources: [job.yaml]\ntransformers: [more.yaml]', 'refuses that update'],
    ['helmCharts: [{name: web}]', 'refuses that update'],
    ['apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component', 'refuses that update'],
  ])('with %j has the warning %j', async (rest, text) => {
    const files = { 'app/kustomization.yaml': `${LABELS}${rest}\n` };
    const wanted = text === undefined ? [] : [expect.stringContaining(text)];
    expect(await warnings(files)).toEqual(wanted);
    expect(await warnings(files, 'app/kustomization.yaml')).toEqual(wanted);
  });

  it.each([
    ['job.yaml', 0],
    ['web.yaml', 1],
  ])('counts for a component where it is used, with %s', async (resource, count) => {
    const files = {
      'app/kustomization.yaml': `resources: [${resource}]\ncomponents: [../version]`,
      'version/kustomization.yaml': `apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\n${LABELS}`,
    };
    expect(await warnings(files)).toHaveLength(count);
  });
});
