/** The text and example of each rule, for docs/checks.md. */
import { SEVERITIES, severityOf } from '../../server/language/diagnostics';
import { DIAGNOSTICS, type DiagnosticCode } from '../../server/language/rules';
import { ruleMarkdown } from '../../server/language/ruleTexts';

/** The unchanged lines that start an object: its kind, its name and namespace, and `spec:`. */
const HEAD =
  /^ kind: (\w+)\n(?: metadata: \{name: ([^,}]+|"[^"]+")(?:, namespace: (\w+))?\}\n)? spec:\n((?:[-+! ] {2}.*(?:\n|$))+)/gm;

/** An unchanged object that has only a name, labels and at most one line of `spec`. */
const LABELLED =
  /^ kind: (\w+)\n metadata: \{name: (\w+|"[^"]+")(?:, namespace: (\w+))?(?:, labels: (\{.*\}))?\}$(?:\n spec: \{(.*)\}$|(?!\n spec))/gm;

/** The rest of an unchanged workload. Its selector repeats its Pods' labels. */
const WORKLOAD =
  /^( # \w+ \w+)\n(?: selector: \{matchLabels: (\{.*\})\}\n template: \{metadata: \{labels: \2\}\}| template: \{metadata: \{labels: (\{.*\})\}\})$/gm;

const title = (kind: string, name?: string, namespace?: string): string =>
  ` # ${kind}${name ? ` ${name}` : ''}${namespace ? ` in ${namespace}` : ''}`;

/** Replaces what each object needs to be valid YAML with a comment that names it. */
function shorten(example: string): string {
  return example
    .replaceAll(', spec: {containers: []}', '')
    .replace(/^ # pods\.etcdlist\n/, '')
    .replace(
      HEAD,
      (_all, kind: string, name?: string, namespace?: string, spec: string = '') =>
        `${title(kind, name, namespace)}\n${spec.replace(/^(.) {2}/gm, '$1')}`,
    )
    .replace(
      LABELLED,
      (_all, kind: string, name: string, namespace?: string, labels?: string, spec?: string) =>
        title(kind, name, namespace) +
        (labels ? ` has ${labels}` : '') +
        (spec ? `\n ${spec.replace('}, ', '}\n ')}` : ''),
    )
    .replace(WORKLOAD, '$1 makes Pods with $2$3')
    .replace(/^ ---\n(?= # )/gm, '')
    .replace(/^( # [\w/.]+\.yaml)\n # /gm, '$1: ');
}

function section(code: DiagnosticCode): string {
  return `## ${code}\n\n${ruleMarkdown(code, shorten)}`;
}

/** The most severe rules come first. */
export function checks(): string {
  const codes = Object.keys(DIAGNOSTICS) as DiagnosticCode[];
  return SEVERITIES.flatMap((level) => codes.filter((each) => severityOf(each) === level))
    .map(section)
    .join('\n\n');
}
