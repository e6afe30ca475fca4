import { describe, expect, it } from 'vitest';
import { readScript } from '#selectors/language/script/scriptGets';
import type { ScriptKind } from '#selectors/language/script/scriptShell';

/** Each query without `kubectl get`, or the reason why a get has none. */
const queries = (text: string, kind: ScriptKind = 'shellscript'): string[] =>
  readScript(text, kind)
    .gets.flatMap((get) => ('whyNot' in get ? get.whyNot : get.queries))
    .map((query) => query.replace('kubectl get ', ''));

const FLAGS = 'a variable may hold flags';
const IN_DOCK = 'pods --namespace=dock';
const IN_UNKNOWN = 'pods --namespace=UNKNOWN';

describe('a kubectl get of a script', () => {
  it.each([
    ['n=$(kubectl -n dock get pods -o name 2>/dev/null | wc -l)', [`${IN_DOCK} --output=name`]],
    ['kubectl get pods 2>&1 -A -l "app=$app"', ['pods --all-namespaces --selector=app=UNKNOWN']],
    ['mapfile -t all < <(kubectl get pods -n "$(cat ns)")', [IN_UNKNOWN]],
    ['kubectl get pods,svc -n dock', [IN_DOCK, 'svc --namespace=dock']],
    ['kubectl get node a "$b"', ['node a', 'node UNKNOWN']],
    ['kubectl get node/a ns/b', ['node/a', 'ns/b']],
    ['kubectl get pods --token=hidden -w', ['pods --watch']],
    ['minikube kubectl -- get pods -n dock', [IN_DOCK]],
    ['"$dir"/bin/kubectl get pods -n dock', [IN_DOCK]],
    ['timeout 9 bash -c "until kubectl get pods -n $1; do :; done"', [IN_UNKNOWN]],
    ['echo dock | xargs -n 1 kubectl get pods -n', [IN_UNKNOWN]],
    ['echo dock | xargs -I% kubectl get pods -n %', [IN_UNKNOWN]],
    ["echo dock | xargs -n 1 sh -c 'kubectl get pods -n $0'", [IN_UNKNOWN]],
    ['kubectl get pods -n {{ space }}', [IN_UNKNOWN]],
    ['kubectl get --raw "/api/v1/namespaces/$1/pods"', ['--raw=/api/v1/namespaces/UNKNOWN/pods']],
    ['kubectl events -A --types=Warning', ['events --all-namespaces --output=json']],
    [
      'kubectl -n dock events --for "po/$1"',
      [
        'events --namespace=dock --field-selector=involvedObject.kind=Pod,involvedObject.name=UNKNOWN --output=json',
      ],
    ],
    [
      'kubectl events --for "$1"',
      ['events --field-selector=involvedObject.name=UNKNOWN --output=json'],
    ],
    ['kubectl events $more', [FLAGS]],
    ['"${KUBECTL[@]}" get pods', [FLAGS]],
    ['kubectl get "$1" -A', ['its resource is a variable']],
    ['kubectl get pods "$@"', [FLAGS]],
    ['kubectl get pods "${extra[@]}"', [FLAGS]],
    ['kubectl get pods $GET_OPTS', [FLAGS]],
    ['kubectl get pods -A $more', [FLAGS]],
    ['kubectl get pods ${ns:+-n $ns}', [IN_UNKNOWN]],
    ['kubectl get pods ${app:+-l $app}', [FLAGS]],
    ['kubectl $where get pods', [FLAGS]],
    ['kubectl get pods --chunk-size=$size', ['a flag depends on a variable']],
    ['kubectl get pods --export', ['unknown flag: --export']],
    [
      'kubectl get pods --field-selector "a=b,$c"',
      ['its field is a variable, and may have an index'],
    ],
    ['kubectl get --raw "/api/v1/pods?$query"', ['its URL has a variable']],
  ])('is read from %j', (line, expected) => expect(queries(line)).toEqual(expected));

  it.each([
    ['NS=dock', IN_DOCK],
    ['export NS="dock"', IN_DOCK],
    ['local a NS=dock', IN_DOCK],
    ['A=do; NS=${A}ck', IN_DOCK],
    ['NS=dock; helm install --set NS=quay; echo NS=pier', IN_DOCK],
    ['NS=dock; NS=quay', IN_UNKNOWN],
    ['NS=dock; read -r NS', IN_UNKNOWN],
    ['NS=dock; for NS in a b; do :; done', IN_UNKNOWN],
    ['NS+=dock', IN_UNKNOWN],
    ['NS=dock make', IN_UNKNOWN],
    ['NS=${1:-dock}', IN_UNKNOWN],
    ['NS=dock*', IN_UNKNOWN],
    ['[ -z "$NS" ] && NS=dock', IN_UNKNOWN],
    ['if [ -n "$1" ]; then\n  NS=dock\nfi', IN_UNKNOWN],
    ['if a; then if b; then :; fi; NS=dock; fi', IN_UNKNOWN],
    ['case "$1" in\n  a) NS=dock ;;\nesac', IN_UNKNOWN],
    ['test -f a || NS=dock', IN_UNKNOWN],
    ['if a; then :; fi; NS=dock', IN_DOCK],
    ['case "$1" in a) : ;; esac; NS=dock', IN_DOCK],
    ['a && b; NS=dock', IN_DOCK],
  ])('takes its namespace from %j', (before, expected) =>
    expect(queries(`${before}\nkubectl get pods -n "$NS"`)).toEqual([expected]),
  );

  it.each([
    ['KC="kubectl -n dock"; $KC get pods', IN_DOCK],
    ['IN="-n $1"; kubectl get pods $IN', IN_UNKNOWN],
    ['S="a in (b)"; kubectl get pods -l "$S"', "pods '--selector=a in (b)'"],
    ['KUBECTL=$(which kubectl); $KUBECTL get pods', 'pods'],
    ['NS=dock; kubectl get pods -n ${NS%k}', IN_UNKNOWN],
    ['KUBECTL=kubectl; KUBECTL="kubectl -n dock"; $KUBECTL get pods', FLAGS],
    ['IN=""; IN="-A"; IN="-n $2"; kubectl get pods $IN', IN_UNKNOWN],
    ['IN="-A"; IN="-n a -l b"; kubectl get pods $IN', FLAGS],
    ['IN="-A"; read -r IN; kubectl get pods $IN', FLAGS],
    ['if a; then ONLY="-l a=b"; fi; kubectl get pods $ONLY', FLAGS],
    ['if a; then CLI=kubectl; else CLI=oc; fi; $CLI get pods', 'pods'],
    ['POD=""; POD=""; kubectl get pods $POD', 'pods UNKNOWN'],
  ])('expands the variables of %j', (script, expected) =>
    expect(queries(script)).toEqual([expected]),
  );

  it('knows the innermost loop that repeats it', () => {
    const script = [
      'for ns in $(kubectl get ns); do',
      '  until kubectl get jobs; do',
      '    kubectl get events',
      '  done',
      '  kubectl get pods | while read -r pod; do kubectl get pod "$pod"; done',
      'done < <(kubectl get nodes)',
      'watch kubectl get pods',
    ];
    for (const ending of ['\n', '\r\n', '\r']) {
      const { gets } = readScript(script.join(ending), 'shellscript');
      expect(gets.map(({ line, loop }) => `${line} in ${loop ?? 'none'}`)).toEqual([
        ...['1 in none', '2 in 2', '3 in 2', '5 in 1', '5 in 5', '6 in none', '7 in 7'],
      ]);
    }
  });

  it.each([
    ['ssh quay kubectl get pods', { by: 'word', word: 'ssh' }],
    ['ssh quay "cd ops; kubectl get pods"', { by: 'word', word: 'ssh' }],
    ['ssh quay bash <<EOF\nkubectl get pods\nEOF', { by: 'word', word: 'ssh' }],
    ['KUBECONFIG=quay kubectl get pods', { by: 'word', word: 'KUBECONFIG=' }],
    ['kubectl get pods -s "$url"', { by: 'word', word: '--server' }],
    ['kubectl --context quay get pods', { by: 'context', name: 'quay' }],
    ['date\nkubectx quay\nkubectl get pods', { by: 'switch', line: 2 }],
    ['kubectl get pods\nkubectx quay', undefined],
    ['ssh quay date; KUBECONFIG=quay helm list; kubectl get pods', undefined],
    ['bash <<EOF\nkubectl get pods\nEOF', undefined],
  ])('knows whether %j may read another cluster', (script, elsewhere) =>
    expect(readScript(script, 'shellscript').gets).toMatchObject([{ elsewhere }]),
  );
});

it("does not know a Makefile's variable that is set behind a condition", () => {
  const rule = 'a:\n\tkubectl get pods -n $(NS)\n';
  expect(queries(`ifdef A\nNS = dock\nendif\n${rule}`, 'makefile')).toEqual([IN_UNKNOWN]);
  expect(queries(`ifdef A\nB = c\nendif\nNS = dock\n${rule}`, 'makefile')).toEqual([IN_DOCK]);
});

it("reads the escaped pipe of a Markdown table's cell as a pipe", () => {
  const row = '| warnings | `kubectl get pods -n dock \\| grep a` |';
  expect(queries(row, 'markdown')).toEqual([IN_DOCK]);
});

describe('a list without a price', () => {
  /** The lines that are named, each with its reason. */
  const named = (...lines: string[]): string[] =>
    readScript(lines.join('\n'), 'shellscript').otherLists.map(
      ({ line, whyNot }) => `${line}: ${whyNot}`,
    );

  it.each([
    ['kubectl describe node a', 'can list Events'],
    ['kubectl describe pods --show-events=false', 'describe lists objects'],
    ['kubectl logs -f -lapp=web', 'logs lists objects'],
    ['kubectl wait --for=condition=Ready pods --all', 'wait lists objects'],
    ['kubectl exec deploy/web -- date', 'exec lists objects'],
    ['kubectl cluster-info', 'cluster-info lists objects'],
    ['kubectl tree deploy web', 'may be a plugin'],
    ['kubectl drain "$node"', 'drain lists objects'],
    ['kubectl rollout restart deploy -n dock', 'rollout lists objects'],
    ['kubectl apply --prune -l a=b -f .', 'apply lists objects'],
    ['sh -c "kubectl top pods"', 'top lists objects'],
    ['sudo kubectl "${args[@]}"', 'its command is a variable'],
    ['a && RUN="kubectl get pods"; $RUN', 'its command is a variable'],
  ])('is named for %s', (line, reason) => {
    expect(named(line)).toEqual([expect.stringContaining(reason)]);
  });

  it.each([
    'kubectl logs pod/web --all-containers',
    'kubectl exec web -- ls -l',
    'kubectl apply -l a=b -f .',
    'kubectl run web -l a=b --image=none',
    'kubectl rollout restart deploy web',
    'cp kubectl "$dir"',
    'command kubectl',
    'kubectl = find("kubectl")',
    'tools=(jq kubectl); for tool in "${tools[@]}"; do type "$tool"; done',
  ])('is not seen in %s', (line) => expect(named(line)).toEqual([]));

  it.each([
    ['kc() { kubectl --context far "$@"; }', 'if ! kc get events -A; then :; fi', 'function kc'],
    ['kc() { kubectl -n "$1" "${@:2}"; }', 'n=$(retry 3 kc dock get pods)', 'function kc'],
    ['kc() { local all=("$@"); kubectl "${all[@]}"; }', 'kc get pods', 'function kc'],
    ['kg() { kubectl get "$@"; }', 'kg pods -A', 'function kg'],
    ['kc() { kubectl "$@"; }', 'kc logs -l a=b', 'function kc'],
    ['kc() { kubectl "$@"; }', 'kc $command', 'function kc'],
    ['kc() { kubectl "$@"; }', 'kc tree deploy web', 'function kc'],
    ['kc() { kubectl -n "$1" "${@:2}"; }', 'kc dock top pods', 'function kc'],
    ['kc() { kubectl -n "$1" "${@:2}"; }', 'kc dock exec deploy/web -- date', 'function kc'],
    ['kubectl() { command kubectl -n dock "$@"; }', 'kubectl get pods', 'function kubectl'],
    ['KC=(kubectl -n dock)', '"${KC[@]}" get events', 'array KC'],
    ['list=(kubectl get pods); list+=(-A)', '${list[*]}', 'array list'],
  ])('is named, and not priced, for a call of %s', (definition, call, title) => {
    expect(named(definition, call)).toContain(`2: it runs kubectl through the ${title}`);
    expect(
      queries(`${definition}\n${call}`).filter(
        (query) => query !== FLAGS && !query.includes('variable'),
      ),
    ).toEqual([]);
  });

  it('is a mention if it is in a text that may be run later', () => {
    const { mentions } = readScript('later+=("kubectl delete jobs -l a=b")', 'shellscript');
    expect(mentions).toMatchObject([{ line: 1 }]);
  });

  it('is a mention if a function hands it to a container', () => {
    const script = 'kc() { kubectl "$@"; }\nkc exec web -- kubectl get pods';
    expect(readScript(script, 'shellscript').mentions).toMatchObject([{ line: 2 }]);
  });

  it('is not a get whose resource has the name of a function', () => {
    const script = 'deploy() { kubectl apply "$@"; }\nkubectl get deploy -n dock';
    expect(queries(script)).toEqual(['deploy --namespace=dock']);
  });

  it('is named for a function that calls a later one', () => {
    const lines = ['dock() { kc -n dock "$@"; }', 'kc() { kubectl "$@"; }', 'dock describe pods'];
    expect(named(...lines)).toEqual([expect.stringMatching(/^3: .*list Events/)]);
  });

  it('is not seen in calls that list nothing, and a literal get in a function keeps its price', () => {
    const lines = [
      'kc() { kubectl "$@"; }',
      'etcdctl() { kubectl exec etcd -- etcdctl "$@"; }',
      'pods() { kubectl get pods -n "$1"; }',
      'export -f kc',
      'kc apply -f a.yaml; etcdctl get /; pods dock; echo kc get',
    ];
    expect(named(...lines)).toEqual([]);
    expect(queries(lines.join('\n'))).toEqual([IN_UNKNOWN]);
  });
});

it('gives a function the loop and the cluster of its calls', () => {
  const script = [
    'pods() { kubectl get pods; pods; }',
    'function jobs {',
    '  kubectl get jobs',
    '  pods',
    '}',
    'nodes()',
    '{',
    '  kubectl get nodes',
    '}',
    'kubectl get ns',
    'while ! jobs; do echo nodes; done',
    'kubectx quay',
    'if nodes; then date; fi',
  ];
  expect(readScript(script.join('\n'), 'shellscript').gets).toMatchObject([
    { line: 1, loop: 11, elsewhere: undefined },
    { line: 3, loop: 11, elsewhere: undefined },
    { line: 8, loop: undefined, elsewhere: { by: 'switch', line: 12 } },
    { line: 10, loop: undefined, elsewhere: undefined },
  ]);
});

it('applies a switch to other rules of a Makefile, and to later blocks of a runbook', () => {
  const linesElsewhere = (text: string, kind: ScriptKind): number[] =>
    readScript(text, kind).gets.flatMap(({ line, elsewhere }) => (elsewhere ? line : []));
  const makefile = 'a:\n\tkubectx quay\n\tkubectl get ns\nb:\n\tkubectl get ns';
  expect(linesElsewhere(makefile, 'makefile')).toEqual([3, 5]);
  expect(linesElsewhere('Run `kubectx quay`.\nThen `kubectl get ns`.', 'markdown')).toEqual([2]);
});

it('names the lines that only mention kubectl get', () => {
  const script = [
    '# kubectl get pods',
    'echo "Run: kubectl get pods"; kubectl get nodes',
    'echo watch "kubectl get pods"',
    'cat <<EOF',
    'kubectl \\',
    '  get pods',
    'EOF',
    'k get pods',
    'kubectl config get-contexts; kubectl version | grep get',
  ];
  const { gets, mentions } = readScript(script.join('\n'), 'shellscript');
  expect(gets).toMatchObject([{ line: 2, written: 'kubectl get nodes' }]);
  expect(mentions.map(({ line }) => line)).toEqual([1, 2, 3, 5, 8]);
  expect(mentions[0]?.whyNot).toBe('it is in a comment');
  expect(mentions.at(-1)).toEqual({ line: 8 });
});

it('reads the recipes and variables of a Makefile', () => {
  const makefile = [
    'NS := dock',
    'OTHER ?= quay',
    'KUBECTL = kubectl -n $(NS)',
    'NODES = $(shell kubectl get nodes)',
    'status:',
    '\t@$(KUBECTL) get pods',
    '\t-kubectl get pods -n $(OTHER)',
    '\tfor NS in $$(kubectl get ns); do \\',
    '\t  kubectl get pods -n $${NS} -l app=$$NS; done',
  ].join('\n');
  expect(queries(makefile, 'makefile')).toEqual([
    ...['nodes', IN_DOCK, IN_UNKNOWN, 'ns', `${IN_UNKNOWN} --selector=app=UNKNOWN`],
  ]);
  expect(readScript(makefile, 'makefile').gets.at(-1)).toMatchObject({ line: 9, loop: 8 });
  expect(readScript(`${makefile}\nexport KUBECONFIG = a`, 'makefile').gets[0]).toMatchObject({
    elsewhere: { by: 'switch', line: 10 },
  });
});

it('reads a block of PowerShell, unless a command continues on the next line', () => {
  expect(queries('```powershell\nkubectl get pods -n dock\n```', 'markdown')).toEqual([IN_DOCK]);
  expect(queries('```powershell\nkubectl get pods `\n  -n dock\n```', 'markdown')).toEqual([]);
});

it.each([
  'sudo kubectl get pods -n dock',
  'PODS=$(kubectl get pods -n dock)',
  'if ! kubectl get pods -n dock; then',
  './bin/kubectl get pods -n dock',
  '```yaml\nkubectl get pods -n dock\nscript: |\n  kubectl get secrets\n```',
  '```\n$ date\nsudo kubectl get pods -n dock\n```',
])('reads a line of Markdown that a query file would run: %j', (text) =>
  expect(queries(text, 'markdown')).toEqual([IN_DOCK]),
);

it.each([
  "A=${A%%'${'*}\nkubectl get pods -n dock",
  `A="\${A:-'\${B}'}"\nkubectl get pods -n dock`,
])('finds kubectl in %j', (text) => expect(queries(text, 'shellscript')).toEqual([IN_DOCK]));

it('reads the code of a Markdown file, and not its prose or output', () => {
  const runbook = [
    "Don't wait for kubectl get to end. Run `kubectl get nodes`.",
    '```console',
    '$ kubectl get pods -n <your namespace>',
    "while it's slow",
    '$ kubectl get jobs',
    'kubectl get cm',
    '```',
    '> ~~~sh',
    '> kubectl get \\',
    '>   ns',
    '> ~~~',
    '```yaml',
    'command: kubectl get secrets',
    '```',
    '    kubectl get pv',
  ];
  for (const text of [runbook.join('\n'), runbook.join('\r\n')]) {
    const { gets, mentions } = readScript(text, 'markdown');
    expect(queries(text, 'markdown')).toEqual(['nodes', IN_UNKNOWN, 'jobs', 'cm', 'ns', 'pv']);
    expect(gets.filter(({ loop }) => loop !== undefined)).toEqual([]);
    expect(mentions).toEqual(
      [1, 13].map((line) => ({ line, whyNot: 'it is not in a block of shell' })),
    );
  }
});

it("reads a command behind minikube's hyphens in a function", () => {
  const script = 'kc() { minikube kubectl -- "$@"; }\nkc get pods';
  expect(readScript(script, 'shellscript').otherLists).toMatchObject([{ line: 2 }]);
});

it('takes no function for a wrapper that only looks for kubectl', () => {
  const script = 'check() { which kubectl; }\ncheck';
  expect(readScript(script, 'shellscript').otherLists).toEqual([]);
});

it('asks for whole objects for kubectl events, whatever its output format', () => {
  expect(queries('kubectl events -o name')).toEqual(['events --output=json']);
});
