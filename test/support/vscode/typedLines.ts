/** Valid lines for the referees of typing, in each kind of file in which we complete. */
import { BUILT_IN } from '#engine/kube/resources/resources';
import { QUERY_FIELDS } from '#selectors/language/query/forms/yamlQuery';
import { KUBECTL_GET_FLAGS } from '#selectors/language/shell/kubectlFlags';

export const FILE_KINDS = {
  query: { name: 'a.etcdlist', languageId: 'etcdlist' },
  yamlQuery: { name: 'a.etcdlist.yaml', languageId: 'yaml' },
  script: { name: 'a.sh', languageId: 'shellscript' },
  makefile: { name: 'a.mk', languageId: 'makefile' },
  manifest: { name: 'a.yaml', languageId: 'yaml' },
  chart: { name: 'chart/templates/a.yaml', languageId: 'yaml' },
} as const;

export type FileKind = keyof typeof FILE_KINDS;

export interface TypedLine {
  readonly kind: FileKind;
  /** The text before the line, which may end with its indentation. */
  readonly above: string;
  readonly line: string;
}

/** The cluster has this namespace, and in it Pods with these values of `app`. */
export const NAMESPACE = 'production';
export const APPS = ['production', 'web', 'web-api', 'cart'];

/** The editor offers the words of a file, wherever we offer nothing. */
const WORDS = `# ${APPS.join(' ')} staging nodes\n`;

const prefixes = (text: string): string[] => Array.from(text, (_, i) => text.slice(0, i + 1));
const isName = (text: string): boolean => /[a-z\d]$/.test(text);

const RESOURCES = [
  ...BUILT_IN.flatMap(({ shortNames }) => shortNames),
  ...['role', 'pod', 'pods', 'node', 'secret', 'job', 'lease', 'deployments.apps'],
];
const NAMESPACES = prefixes(NAMESPACE);
/** Only the file's words know `staging`. */
const VALUES = [...new Set([...APPS, 'staging'].flatMap(prefixes))].filter(isName);
const FLAGS = KUBECTL_GET_FLAGS.filter(({ value }) => value === 'switch').flatMap(
  ({ name, short }) => (short === '' ? [`--${name}`] : [`--${name}`, `-${short}`]),
);

/** Each is the resource, the kind of selector and the selector. */
const SELECTORS = [
  ...['', ...VALUES].map((value) => ['pods', 'label', `app=${value}`]),
  ...['a', 'ap', 'app', 'app!=prod', 'app=web,stag'].map((text) => ['pods', 'label', text]),
  ...['zone', 'os', 'role', 'kubernetes.io/arch=arm', 'kubernetes.io/os='].map((text) => [
    'nodes',
    'label',
    text,
  ]),
  ...['spec.nodeName=', 'spec.nodeName=node', 'metadata.name=web', 'status.phase=Running'].map(
    (text) => ['pods', 'field', text],
  ),
] as const;

/** The editor closes their quotes and brackets by itself. */
const ENCLOSED = ["'app=web'", '"app=prod"', "'app in (web,ca)'", '"app notin (cart, we)"'];

const commands = (verb: string): string[] => [
  ...RESOURCES.map((name) => `kubectl ${verb} ${name}`),
  ...NAMESPACES.map((name) => `kubectl ${verb} pods -l app=web -n ${name}`),
  ...ENCLOSED.map((text) => `kubectl ${verb} pods -n ${NAMESPACE} -l ${text}`),
  ...SELECTORS.map(([resource, kind, text]) => {
    const flag = kind === 'label' ? '-l' : '--field-selector';
    return `kubectl ${verb} ${resource} -n ${NAMESPACE} ${flag} ${text}`;
  }),
];

const lines = (kind: FileKind, above: string, all: readonly string[]): TypedLine[] =>
  all.map((line) => ({ kind, above: WORDS + above, line }));

function queryLines(): TypedLine[] {
  return lines('query', '', [
    ...FLAGS.map((flag) => `kubectl get pods ${flag}`),
    ...commands('get'),
    ...['app%3Dwe', 'app=web&limit=5'].map((text) => `GET /api/v1/pods?labelSelector=${text}`),
  ]);
}

function yamlQueryLines(): TypedLine[] {
  const switches = QUERY_FIELDS.filter(({ type }) => type === 'truth');
  return [
    ...lines(
      'yamlQuery',
      '',
      RESOURCES.map((name) => `resource: ${name}`),
    ),
    ...lines('yamlQuery', 'resource: pods\n', [
      ...NAMESPACES.flatMap((name) => [`namespace: ${name}`, `name: ${name}`]),
      ...switches.flatMap(({ name }) => [`${name}: true`, `${name}: false`]),
      'resourceVersionMatch: Exact',
      ...ENCLOSED.map((text) => `labelSelector: ${text}`),
    ]),
    ...SELECTORS.flatMap(([resource, kind, text]) =>
      lines('yamlQuery', `resource: ${resource}\nnamespace: ${NAMESPACE}\n`, [
        `${kind}Selector: ${text}`,
      ]),
    ),
  ];
}

/** The labels of an object and of its Pod template, and its selector. */
function objectLines(kind: FileKind, name: string, values: readonly string[]): TypedLine[] {
  const head = `apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: ${name}\n  namespace: ${NAMESPACE}\n`;
  const places = [
    '  labels:\n    ',
    'spec:\n  selector:\n    matchLabels:\n      ',
    'spec:\n  template:\n    metadata:\n      labels:\n        ',
  ];
  const labels = values.flatMap((value) => [`app: ${value}`, `env: ${value}`]);
  const quoted = ['app: "we"', "app: 'web'", '"app": "prod"'];
  const expression = 'spec:\n  selector:\n    matchExpressions:\n    - key: app\n      ';
  return [
    ...places.flatMap((place) => lines(kind, head + place, [...labels, ...quoted])),
    ...lines(kind, head + expression, [
      'operator: In',
      'values: [we, "ca"]',
      'values: [cart, web]',
    ]),
  ];
}

export function validLines(): TypedLine[] {
  const templated = ['{{ .Release.Name }}-prod', '{{ .Release.Name }}-we'];
  return [
    ...queryLines(),
    ...yamlQueryLines(),
    ...lines('script', '', commands('delete')),
    ...lines('makefile', 'show:\n\t', commands('get')),
    ...objectLines('manifest', 'web', VALUES),
    ...objectLines('chart', '{{ .Release.Name }}', [...VALUES, ...templated]),
  ];
}

/** The keys, in which `\b` is Backspace and `\x7f` Delete, are pressed between `before` and `behind`. */
export interface Typing {
  readonly before: string;
  readonly keys: string;
  readonly behind: string;
  /** The line's text on both sides of the cursor after the keys. */
  readonly end: readonly [string, string];
}

/** Ways in which a user arrives at a valid line. A space makes the editor ask again, so the keys start at one. */
export function waysToType(line: string): Readonly<Record<string, Typing>> {
  const opening = line.search(/["'[]|$/);
  const from = Math.max(0, line.lastIndexOf(' ', opening));
  const [before, keys] = [line.slice(0, from), line.slice(from)];
  const way = (more: string, behind = '', left = behind): Typing => ({
    before,
    keys: keys + more,
    behind,
    end: [line, left],
  });

  // The editor closes a quote only before a blank, so a glued word needs a line without one.
  const glued = opening < line.length ? ' ' : '';
  const [closers = ''] = /["')\]]*$/.exec(line) ?? [];
  const inside = line.slice(0, line.length - closers.length);
  const word = Math.max(0, inside.search(/[a-z\d]*$/i));
  return {
    plain: way(''),
    backspace: way('xs\b\b'),
    delete: way('\x7f\x7f', `${glued}x`.padEnd(2, 'x'), ''),
    comment: way('', ' # note'),
    glued: way('', `${glued}rare=yes`),
    inside: {
      before: inside.slice(0, word),
      keys: inside.slice(word),
      behind: closers,
      end: [inside, closers],
    },
  };
}
