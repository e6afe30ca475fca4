import { describe, expect, it } from 'vitest';
import { ManifestFile } from '#selectors/language/manifest/manifestFile';
import { marks, selects, sites } from './support';

const BODY =
  'spec:\n  selector: {matchLabels: {app: web}}\n  template:\n    metadata: {labels: {app: api}}\n    spec:\n      containers: [{name: a}]\n';

/** A Go template if/else around two alternative lines. */
const either = (one: string, other: string): string =>
  `{{- if .Values.old }}\n${one}\n{{- else }}\n${other}\n{{- end }}\n`;

describe('an object with a templated apiVersion or kind', () => {
  it.each([
    'apiVersion: {{ include "x.version" . }}\nkind: Deployment\n',
    'apiVersion: "{{ .Values.version }}"\nkind: Deployment\n',
    'apiVersion: apps/{{ .Values.version }}\nkind: Deployment\n',
    'apiVersion: {{ .Values.group }}/v1\nkind: Deployment\n',
    'apiVersion: ${VERSION}\nkind: Deployment\n',
    '{{ include "x.version" . }}\nkind: Deployment\n',
    `${either('apiVersion: extensions/v1beta1', 'apiVersion: apps/v1')}kind: Deployment\n`,
    `apiVersion: apps/v1\n${either('kind: Deployment', 'kind: StatefulSet')}`,
    'apiVersion: {{ v }}\nkind: {{ k }}\n',
    'apiVersion: apps/v1\nkind: {{ k }}\n',
  ])('is recognized as a workload: %j', (head) => {
    expect(selects(head + BODY)).toEqual(['pods -: app=web']);
    expect(marks(head + BODY)).toEqual([['template-labels', 'app: web']]);
    const at = (head + BODY).indexOf('web');
    expect(new ManifestFile(head + BODY).completionContextAt(at)?.kind).toBe('labelValue');
  });

  it.each([
    ['apiVersion: example.com/v1\nkind: {{ k }}\n'],
    ['apiVersion: example.com/{{ v }}\nkind: Deployment\n'],
    [`apiVersion: apps/v1\n${either('kind: Deployment', 'kind: Other')}`],
    [`${either('apiVersion: apps/v1', 'apiVersion: example.com/v1')}kind: Deployment\n`],
    ['kind: Deployment\n'],
  ])('is not treated as a workload when it may be something else: %j', (head) => {
    expect(selects(head + BODY)).toEqual(['- -: app=web']);
    expect(marks(head + BODY)).toEqual([]);
  });

  it('gets no diagnostic that depends on the version', () => {
    const budget = (head: string): string =>
      `${head}kind: PodDisruptionBudget\nspec: {selector: {}}\n`;
    const one = budget('apiVersion: policy/v1\n');
    expect(marks(one)).toEqual([['empty-selector', 'selector: {}']]);
    expect(sites(one)[0]?.emptyMeaning).toBe('all');
    for (const head of [
      'apiVersion: {{ v }}\n',
      'apiVersion: policy/{{ v }}\n',
      either('apiVersion: policy/v1', 'apiVersion: policy/v1beta1'),
    ]) {
      expect(marks(budget(head))).toEqual([]);
      expect(
        sites(budget(head)).map(({ emptyMeaning, target }) => [emptyMeaning, target.resource]),
      ).toEqual([['unknown', 'pods']]);
    }
    // The selector of a Scale is a string in one version and a map in others.
    expect(sites('apiVersion: {{ v }}\nkind: Scale\nstatus: {selector: a=b}\n')).toEqual([]);
  });

  it('completes labels from its resource when only one resource has that kind', () => {
    const labels = (head: string): string | undefined => {
      const text = `${head}metadata:\n  labels:\n    a: x\n`;
      return new ManifestFile(text).completionContextAt(text.indexOf('x\n'))?.target.resource;
    };
    expect(labels('apiVersion: {{ v }}\nkind: Deployment\n')).toBe('deployments.apps');
    expect(labels('apiVersion: {{ v }}\nkind: Event\n')).toBeUndefined();
    expect(labels('apiVersion: {{ v }}\nkind: Nothing\n')).toBeUndefined();
  });
});
