/** Each rule's example as a plain file, in an overlay, in a chart and in a cluster. */
import { dirname } from 'node:path';
import { expect, it } from 'vitest';
import { ruleOf, type DiagnosticCode } from '#selectors/language/rules';
import { withOverlay, type LintResult } from '#test/lint/overlayTrees';
import { clusterFlags, examples, STORED } from '#test/lint/ruleExamples';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';
import { describeHelm } from './support';

/** These are about a change to a cluster, a comment, or text that holds no object. */
const NOT_ABOUT_OBJECTS = ['immutable-selector', 'breaks-selector', 'no-effect', 'syntax'];

/** Advice on how to write a selector is for files. A cluster does not hold an error either. */
const ONLY_IN_FILES = [
  'read-as-other',
  'empty-selector',
  'version-in-claim',
  'version-in-selector',
  'deprecated',
  // In a cluster, a Service with a selector has the addresses of its Pods.
  'selector-with-endpoints',
];

/** The manual's examples of these rules are queries, or what Kustomize quotes, or a bare Pod. */
const OWN_EXAMPLES = {
  'not-a-string':
    'apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec: {selector: {app: 1}}',
  'selects-no-node': `apiVersion: batch/v1
kind: Job
metadata: {name: seed}
spec: {template: {spec: {containers: [{name: main}], nodeSelector: {edge: ""}}}}
---
apiVersion: v1
kind: Node
metadata: {name: a, labels: {edge: "true"}}
`,
  'probably-misspelled': `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: bakery}}
  template:
    metadata: {labels: {app: bakery}}
    spec:
      containers: [{name: main}]
      affinity:
        podAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: zone
              labelSelector: {matchLabels: {app: bakrey}}
`,
  contradiction: `apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}, matchExpressions: [{key: app, operator: DoesNotExist}]}
`,
};

const planted = examples
  .filter(({ code }) => !NOT_ABOUT_OBJECTS.includes(code) && !(code in OWN_EXAMPLES))
  .flatMap(({ code, files }): [string, string][] => {
    const { 'objects.yaml': own, [STORED]: stored, ...others } = files;
    if (own === undefined || Object.keys(others).length > 0) return [];
    return [[code, stored === undefined ? own : `${own}---\n${stored}`]];
  })
  .concat(Object.entries(OWN_EXAMPLES));

const PATCHES = `patches:
  - {target: {kind: Deployment}, path: replicas.yaml}
  - {target: {name: '.*'}, patch: '- {op: add, path: /metadata/annotations, value: {note: a}}'}`;
const REPLICAS =
  'apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec: {replicas: 3}';

/** Only Helm's output shows the values of the label `app`. */
const templated = (text: string): string => text.replace(/\bapp: ([\w/]+)/g, 'app: {{ "$1" }} ');

describeHelm('a fault in each form', (helm) => {
  it.each(planted)('is reported as %s', async (code, text) => {
    const chart = {
      'Chart.yaml': 'apiVersion: v2\nname: web\nversion: 1.0.0\n',
      'templates/all.yaml': templated(text),
    };
    const forms = new Map([
      ['file', [tempFolder({ 'all.yaml': text })]],
      ['overlay', [tempFolder(withOverlay(text, PATCHES, { 'prod/replicas.yaml': REPLICAS }))]],
      ['chart', ['--helm', tempFolder(chart)]],
    ]);
    if (ruleOf(code as DiagnosticCode).severity !== 'error' && !ONLY_IN_FILES.includes(code)) {
      forms.set('cluster', ['-A', ...(await clusterFlags(text))]);
    }
    for (const [form, flags] of forms) {
      const { stdout } = await runCommand(['lint', '-ojson', ...flags], {
        env: { PATH: dirname(helm) },
      });
      const { findings } = JSON.parse(stdout) as LintResult;
      expect
        .soft(
          findings.map((each) => each.code),
          form,
        )
        .toContain(code);
    }
  });
});
