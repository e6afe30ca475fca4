import { describe, expect, it } from 'vitest';
import { marks, selects, sites, yaml } from './support';

const manifest = (metadata: string): string =>
  `apiVersion: v1\nkind: Service\nmetadata:\n${metadata}\nspec: {selector: {app: web}}\n`;

/** The namespace that each selector selects from. */
function namespaces(text: string): (string | undefined)[] {
  return sites(text).map(({ target }) => target.namespace);
}

describe('a templated namespace', () => {
  it.each([
    ['  namespace: {{ .Release.Namespace }}'],
    ['  namespace: web-{{ .Values.stage }}'],
    ['  namespace: ${NAMESPACE}'],
    ['  namespace: __NAMESPACE__'],
    ['  {{- if .Values.a }}\n  namespace: a\n  {{- else }}\n  namespace: b\n  {{- end }}'],
    ['  {{- include "meta" . | nindent 2 }}'],
  ])('is unknown in a manifest: %j', (metadata) => {
    expect(namespaces(manifest(metadata))).toEqual([undefined]);
  });

  it.each([
    ['kind: Pod\nnamespace: {{ ns }}\nlabelSelector: app=web'],
    ['kind: Pod\nnamespace: web-{{ ns }}\nlabelSelector: app=web'],
    ['run: kubectl get pods -n {{ ns }} -l app=web'],
    ['run: kubectl get pods -n {{ns}} -l app=web'],
    ['run: kubectl get pods -n ${{ env.NS }} -l app=web'],
    ['run: kubectl get pods -n ${NS} -l app=web'],
    ['run: kubectl get pods -n __NS__ -l app=web'],
    ['run: |\n  kubectl get pods \\\n    --namespace=a{{ ns }} -l app=web'],
    ['args: [kubectl, get, pods, -n, "{{ ns }}", -l, app=web]'],
    ['args: [kubectl, get, pods, -n, "${NS}", -l, app=web]'],
  ])('is unknown next to a string selector: %j', (text) => {
    expect(selects(text)).toEqual(['pods -: app=web']);
  });

  it('does not make a literal namespace unknown when only other fields are templated', () => {
    const text = '  namespace: web\n  name: {{ .Release.Name }}';
    expect(namespaces(manifest(text))).toEqual(['web']);
    expect(selects('run: kubectl get pods -n web -l app=web,b={{ b }}')).toEqual([]);
    expect(selects('x: {{ x }}\nrun: kubectl get pods -n web -l app=web')).toEqual([
      'pods web: app=web',
    ]);
  });
});

describe('a templated kind or group next to a selector', () => {
  it.each([
    ['kind: {{ kind }}\nlabelSelector: app=web'],
    ['kind: Pod\ngroup: "{{ group }}"\nlabelSelector: app=web'],
    ['kind: Pod\napiVersion: {{ group }}/v1\nlabelSelector: app=web'],
    ['run: kubectl get {{ what }} -l app=web'],
    ['args: [kubectl, get, "{{ what }}", -l, app=web]'],
  ])('makes the resource unknown: %j', (text) => {
    expect(selects(text)).toEqual(['- -: app=web']);
  });
});

describe('Services and Pods in templated namespaces', () => {
  const service = (namespace: string): string => yaml`
    apiVersion: v1
    kind: Service
    metadata: {namespace: ${namespace}}
    spec: {selector: {app: web}}
    `;
  const pod = (namespace: string, app: string): string => yaml`
    ---
    apiVersion: v1
    kind: Pod
    metadata: {namespace: ${namespace}, labels: {app: ${app}}}
    `;

  it.each([
    [service('"{{ a }}"'), pod('"{{ b }}"', 'db')],
    [service('"{{ a }}"'), pod('one', 'db')],
    [service('one'), pod('one', 'db') + pod('"{{ b }}"', 'web')],
    [service('$A'), pod('$B', 'db')],
  ])('are not reported as a mismatch: %j %j', (text, pods) => {
    expect(marks(text + pods)).toEqual([]);
  });

  it('are compared when both namespaces are known', () => {
    expect(marks(service('one') + pod('one', 'db'))).toEqual([['selects-no-pod', 'web']]);
  });
});
