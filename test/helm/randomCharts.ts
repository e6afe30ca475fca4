/** Random charts, with the constructs that our changes to a chart's copy could disturb. */
import * as fc from 'fast-check';
import { below, type Files } from './charts';
import { packed } from './support';

const pick = <T>(...choices: T[]): fc.Arbitrary<T> => fc.constantFrom(...choices);
/** Mostly the first argument. */
const rarely = <T>(usual: T, ...others: T[]): fc.Arbitrary<T> =>
  fc.oneof({ weight: 3, arbitrary: fc.constant(usual) }, { weight: 1, arbitrary: pick(...others) });

const VALUES = `good: web
bad: a b
"no": false
zero: 0
blank: ""
items: []
mode: single
extra: { enabled: false }
other: { enabled: false }
`;

const HELPERS = `{{- define "labels" -}}\napp: web\nteam: cook\n{{- end }}
{{- define "check" }}{{ if not .Values.blank }}{{ fail "Set blank." }}{{ end }}{{ end }}`;

const SETTINGS =
  'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\ndata:\n  good: web\n  bad: a b\n';
const settings = (key: string): string =>
  `{{ dig "data" "${key}" "not read" (include (print $.Template.BasePath "/settings.yaml") $ | fromYaml) }}`;

/** The lines of a map of labels. `N` stands for their indentation. */
const labels = fc.oneof(
  pick('app: web', 'app: {{ $.Values.good }}', '{{- include "labels" $ | nindent N }}'),
  pick(
    '{{- include "labels" $ | nindent N }}s',
    'app: a b',
    'app: {{ $.Values.bad }}',
    'app: {{ $.Values.zero }}',
    'app: {{ $.Values.blank }}-web',
    'app: web{{ required "Set it." $.Values.zero }}',
    'app: {{ $.Values.no | required "Set it." }}',
    'app: {{ if required (print "Set " "it.") $.Values.no }}a b{{ else }}web{{ end }}',
    'app: web\n{{- if $.Values.no }}\nbad key: a\n{{- end }}',
    'app: web\n{{- if hasPrefix "x" $.Values.good }}\nbad key: a\n{{- end }}',
    'app: web\n{{- range $.Values.items }}\n{{ .key | quote }}: a\n{{- end }}',
    `app: ${settings('good')}`,
    `app: ${settings('bad')}`,
    'app: {{ $.Files.Get "vendor/word" | default "not read" }}',
  ),
);

const nested = (lines: string, depth: number): string =>
  lines.replace(/^/gm, ' '.repeat(depth)).replace('nindent N', `nindent ${depth}`);

const SPECS: Readonly<Record<string, (selector: string, pods: string) => string>> = {
  'v1 ConfigMap': () => 'data: {}',
  'v1 ServiceAccount': () => '',
  'v1 Service': (selector) => `spec:\n  selector:\n${nested(selector, 4)}\n  ports: [{ port: 80 }]`,
  'apps/v1 Deployment': (selector, pods) =>
    `spec:\n  selector:\n    matchLabels:\n${nested(selector, 6)}\n  template:\n    metadata:\n      labels:\n${nested(pods, 8)}\n    spec:\n      containers: [{ name: a, image: a }]`,
  'networking.k8s.io/v1 NetworkPolicy': (selector) =>
    `spec:\n  podSelector:\n    matchLabels:\n${nested(selector, 6)}\n  ingress:\n  {{- range $.Values.items }}\n    - from:\n        - namespaceSelector: {{ toJson . }}\n  {{- end }}`,
};

const template = fc
  .record({
    type: pick(...Object.keys(SPECS)),
    own: fc.oneof(fc.constant('app: web'), labels),
    selector: labels,
    pods: labels,
    hook: rarely('', 'test', 'test,post-install', 'pre-install'),
    condition: pick(
      'true',
      'true',
      '.Values.extra.enabled',
      '.Values.other.enabled',
      'eq .Values.mode "cluster"',
      '.Values.items',
    ),
    call: rarely(
      '',
      'include NAME $',
      'template NAME merge (dict) $',
      'template NAME $ | merge dict',
    ),
    check: fc.oneof(
      { weight: 2, arbitrary: fc.constant('') },
      rarely(
        '{{ if .Values.no }}{{ fail "Never." }}{{ end }}',
        '{{ include "check" . }}',
        '{{ $_ := required "Set it." .Values.blank }}',
        '{{ if .Values.other.enabled }}{{ fail "Not with other." }}{{ end }}',
      ),
    ),
  })
  .map(({ type, own, selector, pods, hook, condition, call, check }) => (name: string) => {
    const [apiVersion, kind] = type.split(' ');
    const annotations = hook && `  annotations:\n    helm.sh/hook: ${hook}\n`;
    const metadata = `metadata:\n  name: ${name}\n${annotations}  labels:\n${nested(own, 4)}`;
    const object = `apiVersion: ${apiVersion}\nkind: ${kind}\n${metadata}\n${SPECS[type]?.(selector, pods)}\n`;
    const helper = call ? `{{ define "${name}" }}\n${object}{{ end }}\n` : '';
    const body = call ? `{{ ${call.replace('NAME', `"${name}"`)} }}` : object;
    return `${helper}{{ if ${condition} }}${check}\n${body}\n{{ end }}\n`;
  });

const folder = rarely('', 'vendor/', 'node_modules/', 'old/', '.');

function chartFiles(name: string): fc.Arbitrary<Record<string, string>> {
  return fc.array(fc.tuple(folder, template), { minLength: 1, maxLength: 3 }).map((templates) => ({
    'Chart.yaml': `apiVersion: v2\nname: ${name}\nversion: 1.0.0\n`,
    'values.yaml': VALUES,
    'vendor/word': 'web',
    'templates/_helpers.tpl': HELPERS,
    'templates/settings.yaml': SETTINGS,
    ...Object.fromEntries(
      templates.map(([at, text], i) => [`templates/${at}t${i}.yaml`, text(`${name}-${i}`)]),
    ),
  }));
}

const IGNORED = [
  't1.yaml',
  'old/',
  '/templates/t[0-1].*',
  'templates/*/t?.yaml',
  '*0.yaml',
  '#t0*',
];

const DEPENDENCY = `apiVersion: v2\nname: top\nversion: &v 1.0.0\ndependencies: [{ name: sub, version: *v }]\n`;

/** Each gives the files of a chart. */
export const randomChart: fc.Arbitrary<() => Promise<Files>> = fc
  .record({
    top: chartFiles('top'),
    sub: chartFiles('sub'),
    packing: rarely('none', 'folder', 'sub', '.', 'other'),
    ignored: fc.subarray(IGNORED, { maxLength: 2 }),
  })
  .map(({ top, sub, packing, ignored }) => async () => {
    const files = { ...top, '.helmignore': ignored.join('\n') };
    if (packing === 'none') return files;
    const subchart =
      packing === 'folder'
        ? below('charts/sub', sub)
        : { 'charts/sub-1.0.0.tgz': await packed(below(packing, sub)) };
    return { ...files, ...subchart, 'Chart.yaml': DEPENDENCY };
  });
