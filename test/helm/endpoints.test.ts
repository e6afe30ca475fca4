/** `lint --helm` compares a Service with the hand-written Endpoints of the same render. */
import { expect, it } from 'vitest';
import { describeHelm, lintHelm, ovenWith } from './support';

const service = (condition: string): string => `apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-db
spec:
  ports: [{ port: 5432 }]
  {{- if ${condition} }}
  selector:
    app: db
  {{- end }}
`;

const ENDPOINTS = `{{- if .Values.outside.enabled }}
apiVersion: v1
kind: Endpoints
metadata:
  name: {{ .Release.Name }}-db
  namespace: {{ .Release.Namespace }}
subsets: [{ addresses: [{ ip: 192.0.2.7 }] }]
{{- end }}
`;

describeHelm('lint --helm', (helm) => {
  async function warnings(condition: string): Promise<string[]> {
    const chart = ovenWith({
      'values.yaml': 'outside: { enabled: true }\n',
      'templates/db.yaml': service(condition),
      'templates/outside.yaml': ENDPOINTS,
    });
    const { found } = await lintHelm(helm, [chart]);
    return found.filter((each) => each.endsWith('selector-with-endpoints'));
  }

  it('marks a selector that is rendered together with the Endpoints', async () => {
    expect(await warnings('true')).toEqual(['db.yaml:8 selector-with-endpoints']);
  });

  it('reports nothing if one value chooses between them', async () => {
    expect(await warnings('not .Values.outside.enabled')).toEqual([]);
  });
});
