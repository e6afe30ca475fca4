/** A small chart, and the parts that tests add to it. */
export type Files = Readonly<Record<string, string | Buffer>>;

export const LABELS = '{{- include "oven.labels" . | nindent 8 }}';

export const HELPERS = `{{- define "oven.name" -}}{{ .Release.Name }}-oven{{- end }}
{{- define "oven.labels" -}}
app: oven
release: {{ .Release.Name }}
{{- end }}
`;

const head = (apiVersion: string, kind: string, suffix = ''): string => `apiVersion: ${apiVersion}
kind: ${kind}
metadata:
  name: {{ include "oven.name" . }}${suffix}
`;

/** The selector is on line 6. */
export const deployment = ({
  selector = LABELS,
  labels = LABELS,
  suffix = '',
  more = '',
} = {}): string =>
  `${head('apps/v1', 'Deployment', suffix)}spec:
  selector:
    matchLabels:
        ${selector}
  template:
    metadata:
      labels:
        ${labels}
    spec:
      containers:
        - name: main
          image: oven:1
          ports: [{ name: http, containerPort: 80 }]
${more}`;

/** The selector is on line 6. */
export const service = (selector = LABELS, suffix = ''): string =>
  `${head('v1', 'Service', suffix)}spec:
  selector:
        ${selector}
  ports: [{ name: http, port: 80 }]
`;

/** Labels that the Pods do not have. */
export const WRONG = `${LABELS}\n        tier: {{ "hot" }}`;

/** Misses the Pods. The selector is on line 7. */
export const budget = (condition: string, selector = WRONG): string => `{{- ${condition} }}
${head('policy/v1', 'PodDisruptionBudget')}spec:
  selector:
    matchLabels:
        ${selector}
  minAvailable: 1
{{- end }}
`;

export const METADATA = 'apiVersion: v2\nname: oven\nversion: 1.2.0\n';

export const OVEN: Files = {
  'Chart.yaml': METADATA,
  'values.yaml': '',
  'templates/_helpers.tpl': HELPERS,
  'templates/deployment.yaml': deployment(),
  'templates/service.yaml': service(),
};

/** The files, in a folder. */
export const below = <T>(folder: string, files: Readonly<Record<string, T>>): Record<string, T> =>
  Object.fromEntries(Object.entries(files).map(([name, text]) => [`${folder}/${name}`, text]));

/** Its helper writes the name of the chart whose dot it gets. */
function chartNamed(name: string): Record<string, string> {
  const own = (text: string): string => text.replaceAll('oven', name);
  return {
    'Chart.yaml': own(METADATA),
    'templates/_helpers.tpl': own(HELPERS.replace('app: oven', 'app: {{ .Chart.Name }}')),
    'templates/deployment.yaml': own(deployment()),
    'templates/service.yaml': own(service()),
  };
}

export const WITH_SUBCHART = {
  ...chartNamed('oven'),
  ...below('charts/cache', chartNamed('cache')),
};
