/** `lint --helm` renders the parts of a chart that hold claims and custom policies. */
import { expect, it } from 'vitest';
import { describeHelm, lintHelm, ovenWith } from './support';

const BOOKS = `apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: books
spec:
  selector:
    matchLabels: { app: books }
  template:
    metadata:
      labels: { app: books }
    spec:
      containers: [{ name: a, image: a }]
  {{- if .Values.disk.enabled }}
  volumeClaimTemplates:
    - metadata:
        name: data
        labels:
          {{- include "books.labels" . | nindent 10 }}
  {{- end }}
`;

const POLICY = `{{- if .Values.policy.enabled }}
apiVersion: cilium.io/v2
kind: CiliumNetworkPolicy
metadata:
  name: books
spec:
  endpointSelector:
    matchLabels:
      app: {{ .Values.policy.app }}
{{- end }}
`;

describeHelm('lint --helm', (helm) => {
  const lint = (label: string, app: string) =>
    lintHelm(helm, [
      ovenWith({
        'values.yaml': `disk: { enabled: false }\npolicy: { enabled: false, app: ${app} }\n`,
        'templates/_books.tpl': `{{- define "books.labels" -}}\n${label}\n{{- end }}\n`,
        'templates/books.yaml': BOOKS,
        'templates/policy.yaml': POLICY,
      }),
    ]);

  it('finds nothing in a correct claim and policy', async () => {
    expect((await lint('app: books', 'books')).found).toEqual([]);
  });

  it('finds the version that a helper writes into a claim behind a switch', async () => {
    const { found, message } = await lint('helm.sh/chart: books-{{ .Chart.Version }}', 'books');
    expect(found).toEqual([expect.stringContaining('version-in-claim')]);
    expect(message).toContain('disk.enabled=true');
  });

  it('finds a typo in a Cilium policy behind a switch', async () => {
    const { found } = await lint('app: books', 'boosk');
    expect(found).toEqual([expect.stringContaining('selects-no-pod')]);
  });
});
