/** What needs no Helm: finding it, the flags, and the changes to a template's copy. */
import { chmodSync, mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { findHelm, rootOf } from '#selectors/helm/find';
import { allowMissing, rewrite } from '#selectors/helm/rewrite';
import { valuesFile } from '#selectors/helm/switches';
import { parseTemplate } from '#selectors/helm/template';
import { runCommand, useFolder } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';
import { OVEN } from '../../../helm/charts';

const root = tempFolder();
const [workspace, tools] = [join(root, 'workspace'), join(root, 'tools')];
for (const folder of [workspace, tools]) {
  mkdirSync(join(folder, 'templates'), { recursive: true });
  for (const name of ['helm', 'helm.exe']) {
    writeFileSync(join(folder, name), '');
    chmodSync(join(folder, name), 0o755);
  }
}
for (const [name, text] of Object.entries(OVEN)) writeFileSync(join(workspace, name), text);

describe('without Helm', () => {
  useFolder(workspace);

  it('never takes a helm from the current folder', () => {
    const PATH = ['', '.', '../workspace', tools].join(delimiter);
    expect(findHelm({ PATH }, [], false)).toBe(join(tools, 'helm'));
  });

  it.each([
    ['quotes', `"${tools}"`],
    ['.. after a missing folder', `${root}/missing/../tools`],
  ])('finds helm through an entry of PATH with %s', (_, PATH) => {
    expect(realpathSync(findHelm({ PATH }, [], false))).toBe(realpathSync(join(tools, 'helm')));
  });

  it('prefers the helm that a shell finds to one in a quoted entry', () => {
    const PATH = [`"${workspace}"`, tools].join(delimiter);
    expect(findHelm({ PATH }, [], false)).toBe(join(tools, 'helm'));
  });

  it.each(['""', '"."', 'missing/..', '"../workspace"'])('skips the relative entry %s', (PATH) => {
    expect(() => findHelm({ PATH }, [], false)).toThrow('helm was not found');
  });

  it('never takes a helm.exe from the workspace on Windows', () => {
    const Path = [workspace, tools].join(delimiter);
    expect(findHelm({ Path }, [workspace], true)).toBe(join(tools, 'helm.exe'));
    expect(() => findHelm({ Path }, [root], true)).toThrow('lies inside the checked folder');
  });

  it('bounds a chart by the outermost checked folder, or else by itself', () => {
    expect(rootOf(workspace, [tools, root, workspace])).toBe(root);
    expect(rootOf(workspace, [tools, join(workspace, 'templates')])).toBe(workspace);
  });

  it('says how to get Helm, and exits with 2', async () => {
    const { code, stderr } = await runCommand(['lint', '--helm', '.'], { env: { PATH: '' } });
    expect([code, stderr]).toEqual([2, expect.stringContaining('helm was not found: install it')]);
  });

  it('refuses values without --helm', async () => {
    const { code, stderr } = await runCommand(['lint', '--set', 'a=b', '.']);
    expect([code, stderr]).toEqual([2, expect.stringContaining('need --helm')]);
  });

  it('reports an unused ignore comment beside braces, but not in a template', async () => {
    const text = '# etcd-list-ignore label-key\nsummary: "{{ $labels.pod }} is down"\n';
    for (const name of ['alert.yaml', 'templates/alert.yaml']) {
      writeFileSync(join(workspace, name), text);
    }
    expect((await runCommand(['lint', 'alert.yaml'])).stdout).toContain('Remove this');
    expect((await runCommand(['lint', 'templates/alert.yaml'])).stdout).toBe('');
  });

  it('names --helm if a chart hides selectors', async () => {
    const { code, stderr } = await runCommand(['lint', '.'], { env: { PATH: tools } });
    expect([code, stderr]).toEqual([0, expect.stringMatching(/not checked: add --helm\n$/)]);
  });
});

describe('the copy of a template', () => {
  it.each([
    ['a:\n  - b: {{ .x }}', 'a__at0x0__:\n  - b__at0x1__: {{ .x }}'],
    ['{{/* "\na: }} */}}{{ `\nb: }}` }}', '{{/* "\na: }} */}}{{ `\nb: }}` }}'],
    ['{{ define "a" }}\nb: c\n{{ end }}\nd: e', '{{ define "a" }}\nb: c\n{{ end }}\nd__at0x1__: e'],
    ['{{ "may fail" | fail }} {{ .fail }}', '{{ "may fail" | include "zq0fail" }} {{ .fail }}'],
    ['{{- required\n"a" $.Values.b.c -}}', '{{- required "zq0x4x0required"\n ($.Values.b).c -}}'],
  ])('of %j is %j', (text, copy) => {
    expect(allowMissing(rewrite(parseTemplate('templates/a.yaml', text), 0))).toBe(copy);
  });

  it('cannot change a prototype by the name of a value', () => {
    const file = valuesFile([{ path: '__proto__.enabled', value: true, isChange: true }]);
    expect([file, 'enabled' in {}]).toEqual(['{"__proto__":{"enabled":true}}', false]);
  });
});
