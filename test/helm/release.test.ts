/** A chart's values, release and namespace, from `.etcd-list.yaml` and from flags. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { runCommand } from '../cli/inProcess';
import { deployment, service } from './charts';
import { describeHelm, lintHelm, ovenWith } from './support';

const SERVICE = 'templates/service.yaml';
const setup = (text: string) => ({ '.etcd-list.yaml': `charts: {oven: {${text}}}` });

describeHelm('a named release', (helm) => {
  it('is rendered under its name, and the flag wins', async () => {
    const files = { [SERVICE]: service('app: oven\n        release: web') };
    const root = ovenWith(files, setup('release: web'));
    expect((await lintHelm(helm, [root])).found).toEqual([]);
    const { found, message, findings } = await lintHelm(helm, [root, '--release=webs']);
    expect(found).toEqual(['service.yaml:8 selects-no-pod']);
    expect(message).toContain('release=webs');
    // It would write the name into the template.
    expect(findings[0]?.fixes).toEqual([]);
  });

  it('keeps a fix that only looks like its name', async () => {
    const root = ovenWith({
      [SERVICE]: service('app: ovne\n        release: {{ .Release.Name }}'),
    });
    const { findings } = await lintHelm(helm, [root, '--release=oven']);
    expect(findings.map(({ fixes }) => fixes)).toEqual([['Did you mean oven?']]);
  });

  it('is missed in a selector that has its name as plain text', async () => {
    const root = ovenWith({ [SERVICE]: service('app: oven') });
    const { found } = await lintHelm(helm, [root, '--release=oven']);
    expect(found).toEqual(['service.yaml:6 selector-lacks-release']);
  });

  it('is not missed in a chart whose fixed names hold it', async () => {
    const fixed = (text: string): string =>
      text.replace(/\{\{ include "oven.name" . \}\}/, 'web-oven');
    const root = ovenWith({
      [SERVICE]: fixed(service('app: oven')),
      'templates/deployment.yaml': fixed(deployment({ selector: 'app: oven' })),
    });
    expect((await lintHelm(helm, [root, '--release=web'])).found).toEqual([]);
  });

  it.each(['shop', '{{ .Release.Namespace }}'])('is in its namespace, with %s', async (written) => {
    const text = service().replace('metadata:\n', `metadata:\n  namespace: ${written}\n`);
    const root = ovenWith({ [SERVICE]: text }, setup('namespace: shop'));
    expect((await lintHelm(helm, [root])).found).toEqual([]);
  });

  it('gets the values of the file, and then those of the flags', async () => {
    const files = {
      'values.yaml': 'app: oven',
      [SERVICE]: service('app: {{ .Values.app }}\n        release: {{ .Release.Name }}'),
    };
    const root = ovenWith(files, { ...setup('values: [prod.yaml]'), 'prod.yaml': 'app: stove' });
    expect((await lintHelm(helm, [join(root, 'oven')])).message).toContain('app=stove');
    const flags = ['--values', join(root, 'oven/values.yaml')];
    expect((await lintHelm(helm, [root, ...flags])).found).toEqual([]);
  });

  it('is not rendered if its chart is excluded', async () => {
    const root = ovenWith({ [SERVICE]: '{{ broken' }, { '.etcd-list.yaml': 'exclude: [oven]' });
    expect(await lintHelm(helm, [root])).toMatchObject({ code: 0, charts: [], findings: [] });
  });
});

it('does not turn Helm on for a chart of the file', async () => {
  const { code, stdout } = await runCommand([
    'lint',
    '-ojson',
    ovenWith({}, setup('release: web')),
  ]);
  expect(code).toBe(0);
  expect(JSON.parse(stdout)).not.toHaveProperty('charts');
});
