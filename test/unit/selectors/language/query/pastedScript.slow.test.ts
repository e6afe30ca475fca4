import { describe, expect, it } from 'vitest';
import { applyEdits } from '#common/sourceText/mappedText';
import { levelOf } from '#selectors/language/diagnostics';
import { openDocument } from '#selectors/language/openDocument';
import { MAX_BLOCKS } from '#selectors/language/query/options';
import { requestHeading } from '#selectors/language/query/blocks/requestHeading';
import { brief, faults, open, request } from './support';

const NODES = 'kubectl get nodes';

/** The resource of each query; `failed` for one with errors, and `stop` for a change of the target. */
const outline = (text: string): string[] =>
  open(text)
    .queries()
    .map(({ request, changesTarget, stopReason }) =>
      changesTarget || stopReason ? 'stop' : (request?.resource ?? 'failed'),
    );

describe('a line that is no query', () => {
  it.each([
    ['Then use kubectl get', ['nodes']],
    ['Then use kubectl get ', ['nodes']],
    ['Then use kubectl get  pods', ['nodes', 'failed']],
    ['ssh prod kubectl get \\\n  pods', ['nodes', 'failed']],
  ])('counts as a list only if a word follows get: %j', (line, expected) => {
    expect(outline(`${NODES}\n${line}`)).toEqual(expected);
  });

  it.each([
    ['set -eu', 'set'],
    ["Don't skip these:", "Don't"],
    ['- a bullet', '-'],
    ['$ cd ops', '$'],
    ['$ kubectl logs get-started', '$'],
    ['echo one \\\n  two', 'echo'],
    ['echo "<<EOF" <<< x', 'echo'],
    ['echo hi # <<EOF', 'echo'],
    ['Write <<NAME>> there', 'Write'],
    ['Reads << writes', 'Reads'],
  ])('%j gets its own mark, and hides nothing', (line, marked) => {
    for (const ending of ['\n', '\r\n']) {
      const text = [line, NODES, line, 'list pods'].join('\n').replaceAll('\n', ending);
      expect(outline(text)).toEqual(['nodes', 'pods']);
      expect(brief(faults(text))).toEqual([
        ['query', marked],
        ['query', marked],
      ]);
    }
  });

  it.each(['```bash', '~~~', '#!/bin/sh', '---', '<!-- note -->', 'fi', 'done # loop', '}'])(
    '%j only frames commands, and gets no mark',
    (line) => {
      const text = [line, NODES, line, 'list pods', line].join('\n');
      expect(outline(text)).toEqual(['nodes', 'pods']);
      expect(faults(text)).toEqual([]);
    },
  );

  it.each(['```kubectl get pods', '~~~~oc get pods', '```list pods', '~~~ GET /api/v1/pods'])(
    '%j has a command behind its fence, and gets a mark',
    (line) => expect(brief(faults(`${NODES}\n${line}\n`))).toEqual([['query', line.split(' ')[0]]]),
  );

  it.each(['```kubectl', '```shell script', '```bash title="kubectl get"'])(
    '%j only names a language, and gets no mark',
    (line) => expect(faults(`${line}\n${NODES}`)).toEqual([]),
  );

  it.each([
    'ssh prod kubectl get pods',
    'if ssh prod kubectl get pods; then',
    'if KUBECONFIG=prod kubectl get pods; then',
    'PODS=$(KUBECONFIG=prod kubectl get pods)',
    'PODS=$(ssh prod kubectl get pods)',
    'local PODS="$(ssh prod kubectl get pods)"',
    'for pod in $(KUBECONFIG=prod kubectl get pods); do',
    'for pod in $(kubectl get pods -n "$NS"); do',
    'PODS=$(kubectl get pods 2>"a|b" -l app=web)',
    'PODS=$(kubectl exec etcd -- etcdctl get a)',
    'Then run `PODS=$(kubectl get pods)`.',
    'echo "if kubectl get pods"',
    'PODS=$(kubectl get pods -n <namespace>)',
    'PODS=$(kubectl get pods -l app=web -l tier in (db))',
    'if kubectl get pods 2>/dev/null -l app=web; then',
    'if kubectl get pods fails, call us',
    'watch kubectl -n a get pods',
    '$KCTL get pods',
    'ssh h \\\n kubectl get pods',
  ])('%j has a list, so it counts as a failed query', (line) =>
    expect(outline(`${line}\n${NODES}`)).toEqual(['failed', 'nodes']),
  );

  it('is not read as a key prefix', () => {
    expect(outline(`${NODES}\n/registry/pods/`)).toEqual(['nodes']);
  });

  it('leaves the title and the name to the query below it', () => {
    const text = `### Look\nAt first:\n${NODES}\n# @name all\necho pods\nlist pods\n### End\nBye`;
    expect(open(text).queries()).toMatchObject([
      { title: 'Look', name: undefined, line: 2 },
      { name: 'all', line: 5 },
    ]);
  });

  it.each(['NS=shop', 'selector=app', '– then the Nodes', 'limits=5'])(
    'leaves the query above valid: %j',
    (line) => expect(outline(`list pods\n${line}\n${NODES}`)).toEqual(['pods', 'nodes']),
  );

  it.each([
    'list pods\n  --limit 5',
    'GET /api/v1/pods\n?limit=5',
    'list pods\n  –l app=web',
    'list pods -l app=web\n  ,tier=db',
    'GET /api/v1/pods?limit=5&\nlabelSelector=app',
    'GET /api/v1/pods?\n  limit=5',
  ])('fails the query above if it is a loose option: %j', (query) =>
    expect(outline(`${query}\n${NODES}`)).toEqual(['failed', 'nodes']),
  );

  it('is no loose option if it sets a variable for a query', () => {
    expect(outline(`list pods\nlimit=5 ${NODES}`)).toEqual(['pods', 'nodes']);
  });

  it('says why a query cannot run', () => {
    const [all, nodes] = open(`kubectl get all\n${NODES}`).queries();
    expect(all?.problem).toMatch(/"all" leaves out most kinds/);
    expect(nodes).not.toHaveProperty('problem');
  });
});

describe('in an editor', () => {
  const marks = (text: string, languageId = 'etcdlist') =>
    openDocument({ uri: 'team.etcdlist', languageId, text })
      ?.analyze()
      .diagnostics.map((found) => `${levelOf(found)}: ${found.message}`);

  it.each([
    'echo "Nodes:"',
    'set -euo pipefail',
    'NS=shop',
    'name="web"',
    'git pull',
    'ls -l',
    'test -f a',
    'for name in a b; do',
    'X=$(kubectl config current-context)',
    'Look in (most of) the Pods.',
    '- a bullet',
    'First look at the Nodes:',
    'Test the Service.',
  ])('%j gets a hint, and an error from lint', (line) => {
    const text = `${line}\n${NODES}`;
    expect(marks(text)).toEqual([expect.stringMatching(/^hint: .*needs --keep-going/)]);
    expect(marks(text, '')).toEqual([expect.stringMatching(/^error: .* is not a request/)]);
  });

  it.each([
    'lst pods',
    '$ cd ops',
    'app=web',
    'app.kubernetes.io/name != web, tier',
    'tier notin (a, b)',
    '-l app=web',
    'kubens shop',
    'ssh prod kubectl get pods',
  ])('%j stays an error', (line) => {
    expect(marks(`${line}\n${NODES}`)).toEqual([expect.stringMatching(/^error: /)]);
  });

  it('a file without any query gets one error, which says how a query starts', () => {
    expect(marks('echo a\necho b')).toEqual([
      expect.stringMatching(/^error: .*start with kubectl get/),
      expect.stringMatching(/^hint: /),
    ]);
  });
});

describe('a list in a line of a script', () => {
  const LIST = "kubectl get pods -A -l 'app in (a,b)'";

  it.each([
    `PODS=$(${LIST})`,
    `  count=$( ${LIST} | wc -l) # all`,
    `PODS=$(${LIST} 2>/dev/null) || exit 1`,
    `PODS="$(${LIST})"`,
    `local pods="$(${LIST} 2>"a|b" | wc -l)"`,
    `export PODS=$(${LIST} | grep "$x")`,
    `for pod in $(${LIST}); do echo "$pod"; done`,
    `if ${LIST}`,
    `if ${LIST}; then`,
    `if ! ${LIST} >/dev/null 2>&1; then curl -u me:secret h; fi`,
    `if ${LIST} &> /dev/null && [ -n "$X" ]; then`,
    `if ${LIST}|grep -q Pending; then exit 1; fi`,
  ])('runs without a mark, and is the heading of its query: %j', (line) => {
    for (const ending of ['\n', '\r\n']) {
      const text = [line, NODES].join(ending);
      const [first, second] = open(text).queries();
      expect(first?.request).toEqual(request(LIST));
      expect(first && requestHeading(text, first)).toBe(LIST);
      expect(second?.request?.resource).toBe('nodes');
      expect(faults(text)).toEqual([]);
    }
  });

  it('may go on in the next line, and have flags before get', () => {
    const text = 'X=$(kubectl -n shop get pods \\\n  -l app=web \\\n  | wc -l)';
    expect(request(text)).toMatchObject({ namespace: 'shop', labelSelector: 'app=web' });
  });

  it.each([
    ['X=$(kubectl get pods -n "$NS")', 'Replace $NS with its value'],
    ['if kubectl get pods -l app=${APP}; then', 'Replace ${APP} with its value'],
    ['X=$(kubectl get pod $1)', 'Replace $1 with its value'],
    ['X=$(kubectl get pods -l app=$(cat name))', 'write the value'],
  ])('does not run with a variable, and asks for its value: %j', (line, advice) => {
    const [query] = open(line).queries();
    expect(query?.request).toBeUndefined();
    expect(query?.problem).toContain(advice);
  });

  it('marks a second list, which does not run', () => {
    const text = `if kubectl get pods -A && ${NODES}; then`;
    expect(outline(text)).toEqual(['pods']);
    expect(brief(faults(text))).toEqual([['no-effect', ` && ${NODES}; then`]]);
  });

  it('runs nothing in a here-document that its line begins', () => {
    const text = `if kubectl get pods; then cat <<EOF\nlist secrets\nEOF\n${NODES}`;
    expect(outline(text)).toEqual(['pods', 'nodes']);
  });

  it('is not lost below a curl', () => {
    const list = 'X=$(kubectl get nodes)';
    expect(outline(`curl https://chat.example/hook\n${list}`)).toEqual(['failed', 'nodes']);
    expect(brief(faults(`curl https://h/api/v1/pods\n${list}`))).toEqual([['no-effect', list]]);
  });

  it.each([
    "TOKEN=$(kubectl get secret reader -o jsonpath='{.data.token}' | base64 -d)",
    'TOKEN=$(kubectl get secret $(kubectl get sa reader -o name))',
    'if kubectl get ns $NS; then',
  ])('leaves its block to a curl or a log below it: %j', (line) => {
    const log = 'I0101 10:00:00.000000 1 round_trippers.go:553] GET https://h/api/v1/pods 200 OK';
    for (const pasted of ['curl -H "Authorization: Bearer $TOKEN" https://h/api/v1/pods', log]) {
      expect(outline(`${line}\n${pasted}`)).toEqual(['pods']);
      expect(faults(`${line}\n${pasted}`)).toEqual([]);
    }
  });

  it.each([
    'curl -X DELETE https://h/api/v1/namespaces/shop/pods',
    'curl https://h/api/v1/pods?fieldSelector=size%3D1',
  ])('leaves its block to a curl that can only be explained: %j', (curl) => {
    const line = 'X=$(kubectl get secret $NAME)';
    for (const text of [`${line}\n${curl}`, `${curl}\n${line}`]) {
      expect(open(text).queries()).toMatchObject([{ sent: { resource: 'pods' } }]);
    }
  });

  it.each([
    ['X=$(kubectl get nodes)\ncurl https://chat.example/hook', ['nodes', 'failed']],
    ['X=$(kubectl get nodes)\ncurl http://prometheus/api/v1/query?query=up', ['nodes', 'failed']],
    ['X=$(kubectl get nodes)\n###\ncurl https://h/api/v1/pods', ['nodes', 'pods']],
    [
      'list jobs\nX=$(kubectl get nodes)\ncurl https://h/api/v1/pods',
      ['jobs.batch', 'nodes', 'pods'],
    ],
    [
      'X=$(kubectl get nodes)\ncurl -X DELETE https://h/api/v1/pods\nlist pods',
      ['nodes', 'failed', 'pods'],
    ],
  ])('runs beside a curl that does not take its block: %j', (text, resources) =>
    expect(outline(text)).toEqual(resources),
  );

  it('leaves each curl only its own line, if the first one cannot run', () => {
    const curls = 'curl https://h/api/v1/pods?fieldSelector=size%3D1\ncurl https://h/api/v1/pods';
    const text = `X=$(kubectl get secrets)\n${NODES}\n${curls}`;
    expect(outline(text)).toEqual(['secrets', 'nodes', 'failed', 'pods']);
  });

  it('changes nothing below it if its line is also a query as a whole', () => {
    const line = 'X=$( kubectl get jobs | wc -l )';
    const log = 'I0101 10:00:00.000000 1 round_trippers.go:553] GET https://h/api/v1/pods 200 OK';
    const curl = 'curl -X DELETE https://h/api/v1/namespaces/shop/pods';
    expect(faults(`list pods\n${line}\n${log}`).map(([code]) => code)).toEqual(['no-effect']);
    expect(brief(faults(`${line}\n${NODES}\n${curl}\ndeleted`))).not.toContainEqual([
      'query',
      'deleted',
    ]);
  });

  it('does not take a log below it for its output, which would hide the queries below', () => {
    const log = 'I0101 10:00:00.000000 1 round_trippers.go:553] GET https://h/api/v1/pods 200 OK';
    const text = `list jobs\nX=$(kubectl get secrets)\n${log}\n${NODES}`;
    expect(outline(text)).toEqual(['jobs.batch', 'secrets', 'nodes']);
  });

  it.each(['X=$(kubectl config current-context)', 'if kubectl apply -f a.yaml; then'])(
    'is not in %j',
    (line) => expect(outline(`${line}\n${NODES}`)).toEqual(['nodes']),
  );
});

describe('the prompt of a runbook', () => {
  it.each(['$ kubectl get pods', '  $\toc -n a get pods', '$ sudo kubectl get \\\r\n  pods'])(
    'is accepted in %j',
    (line) => {
      const text = `${line}\n$ ${NODES}\n${line}`;
      expect(outline(text)).toEqual(['pods', 'nodes', 'pods']);
      expect(faults(text)).toEqual([]);
    },
  );

  it.each([
    '$ kubectl get pods \\\n> -l app=web',
    '  $ kubectl get pods \\\r\n  -n shop \\\r\n  >   -l app=web',
  ])('does not make the prompt of a continued line a redirection: %j', (session) => {
    expect(outline(`${session}\n${NODES}`)).toEqual(['failed', 'nodes']);
    const error = open(session)
      .analyze()
      .diagnostics.find(({ code }) => code === 'query');
    expect(error?.message).toBe('Shell prompt: remove it.');
    const fixed = applyEdits(session, error?.fixes[0]?.edits ?? []);
    expect(request(fixed)?.labelSelector).toBe('app=web');
  });

  it.each([' \\\n  > pods.txt', ' > -', '\n> - a quoted bullet'])(
    'keeps the query before %j',
    (rest) => expect(outline(`$ kubectl get pods${rest}`)).toEqual(['pods']),
  );

  it('hides no error and no change of the target', () => {
    const text = `$ kubectl get all\n$ kubectl get ns && kubens shop\n$ ${NODES}`;
    expect(outline(text)).toEqual(['failed', 'stop', 'nodes']);
  });

  it('leaves a pasted session to the request in its log', () => {
    const log = 'I0101 10:00:00.000000 1 round_trippers.go:553] GET https://h/api/v1/pods 200 OK';
    expect(outline(`$ ${NODES} -v=6\n${log}`)).toEqual(['pods']);
  });

  it('is found below a curl that is no list', () => {
    expect(outline(`curl https://chat.example/hook\n$ ${NODES}`)).toEqual(['failed', 'nodes']);
  });
});

describe('curl in a script', () => {
  it.each(['https://chat.example/hook -d done', 'http://prometheus/api/v1/query?query=up'])(
    'fails alone if it is no list: %s',
    (rest) => {
      const text = `set -e\n${NODES}\ncurl ${rest}\nlist pods`;
      expect(outline(text)).toEqual(['nodes', 'failed', 'pods']);
    },
  );

  it.each(['', '&continue={{a.continue}}'])('takes its whole block if it can run: %j', (token) => {
    const curl = `curl 'https://h/api/v1/pods?limit=5${token}'`;
    const before = `curl https://chat.example/hook\n# @name a\nlist pods --limit 5\n###`;
    expect(outline(`${before}\nset -e\n${curl}\n${NODES}`)).toEqual(['failed', 'pods', 'pods']);
  });
});

describe('a line that changes the target', () => {
  it.each([
    'kubectl config use-context prod',
    'kubectl --kubeconfig x config use "$1"',
    'kubectl config set-context --current --namespace=shop',
    'sudo /usr/bin/oc config set current-context a',
    'kubectx prod',
    '$ kubens shop',
    'kubectl ns shop',
    'oc project "$PROJECT"',
    'oc login https://h',
    'export KUBECONFIG=~/.kube/prod',
    'export KUBECONFIG="$(pwd)/my config"',
    'KUBECONFIG=prod.yaml',
    'unset KUBECONFIG',
    '$env:KUBECONFIG = "prod.yaml"',
    'if true; then kubectx prod; fi',
    'kubectl get ns && kubens shop',
    'export KUBECONFIG="$(kubectl get cm paths -o name)"',
    'if kubectl get ns shop; then kubens shop; fi',
    'KUBECONFIG=$(kubectl get cm paths -o name)',
    'First run `kubectx prod`.',
    'aws eks update-kubeconfig --name prod',
    'eksctl utils write-kubeconfig --cluster prod',
    'oci ce cluster create-kubeconfig --cluster-id prod',
    'kind export kubeconfig --name dev',
    'doctl kubernetes cluster kubeconfig save prod',
    'tsh kube login prod',
    'vcluster connect dev',
    'cp prod.yaml ~/.kube/config',
    'sudo cp -i /etc/kubernetes/admin.conf $HOME/.kube/config',
    'cp prod.yaml "${HOME}/.kube/config"',
    'kctx prod',
    'kns shop',
    'bash <<EOF\nkubens shop\nEOF',
    'sudo -E kubectl config use-context prod',
    'sudo -u ops kubectx prod',
    'timeout 5 kubens shop',
    'echo shop | xargs -n 1 kubens',
    '"$KC" config use-context prod',
    'minikube kubectl -- config --kubeconfig x use-context prod',
    'kubectl config \\\r\n  use-context prod',
    'kubectl config set contexts.prod.namespace shop',
    'kubie ctx prod',
    'oc --kubeconfig x project shop',
    "alias kubectl='kubectl -n shop'",
    'to_prod() { kubectx prod; }',
    '  prod) kubectx prod ;;',
    'local KUBECONFIG=prod.yaml',
    'export KUBECONFIG=prod.yaml REGION',
    'set -gx KUBECONFIG prod.yaml',
    '[ -f prod.yaml ] && export KUBECONFIG=prod.yaml',
    '1. export KUBECONFIG=prod.yaml',
    '2) kubectx prod',
    '- [ ] kubectx prod',
    '> kubectx prod',
    '❯ kubens shop',
    'ops@jump:~$ kubectx prod',
    '[root@jump ~]# oc project shop',
    'PS C:\\ops> kubectx prod',
    "Don't forget `kubectx prod`.",
    'curl https://chat.example/hook && kubens shop',
  ])('%j stops a run', (line) => {
    const text = `list pods\n${line}\n${NODES}`;
    expect(outline(text)).toEqual(['pods', 'stop', 'nodes']);
    expect(faults(text).map(([, , message]) => message)).toEqual([
      expect.stringContaining('changes the cluster or namespace'),
    ]);
  });

  it.each([
    'kubectl config current-context',
    'kubectl config get-contexts',
    'kubectx --current',
    'command -v kubens',
    'oc project',
    'oc project -q',
    'echo "now run kubectx prod"',
    'echo KUBECONFIG=$KUBECONFIG',
    '$KUBECONFIG names the file',
    'KUBECONFIG=other helm list',
    'KUBECONFIG=other kubectl get pods',
    'cat <<EOF\nkubens shop\nEOF',
    'kubectl config view --minify',
    'kubectl config get-contexts use-east',
    'kubectl config use-context --help',
    'echo kubectl config use-context prod',
    "echo 'run `kubectx prod`'",
    '# kubectx prod',
    'ls # kubectx prod',
    'brew install kubectx',
    'Check that `KUBECONFIG` is set.',
    'export OLD_KUBECONFIG=$KUBECONFIG',
    "alias kubectl='kubecolor'",
    'oc projects',
    'kind get kubeconfig',
    'doctl kubernetes cluster kubeconfig show prod',
    'tsh kube ls',
    'vcluster connect dev -- helm list',
    'cp prod.yaml $BACKUP',
    'scp prod.yaml jump:.kube/config',
    'cp ~/.kube/config backup.yaml',
    'cp ~/.kube/config ~/.kube/config.old',
    "cat <<'EOF'\nDon't run `kubectx prod`.\nEOF",
    'oc get project shop',
    'kubectl get pods | grep kubectx',
    'kubectl get pods | wc -l # then kubectx prod',
    'kubectl get pods > kubens',
    'oc project 2>/dev/null',
  ])('%j does not', (line) => {
    const lines = outline(`${line}\n${NODES}`);
    expect(lines).not.toContain('stop');
    expect(lines.at(-1)).toBe('nodes');
  });
});

describe('the lines that a pasted curl or log takes', () => {
  const CURL = 'curl https://h/api/v1/pods';
  const LOG = 'I0102 10:00:00.000000 1 round_trippers.go:553] GET https://h/api/v1/pods 200 OK';
  const stopOf = (block: string) => {
    const [first, second] = open(`${block}\n###\n${NODES}`).queries();
    expect(first?.request?.resource).toBe('pods');
    return second?.stopReason?.split(' changes')[0];
  };

  it.each([
    [`${CURL}\nkubectx prod`, 'Line 2'],
    [`${CURL}\n\n  $ kubectl config use-context prod`, 'Line 3'],
    [`${LOG}\nexport KUBECONFIG=prod.yaml`, 'Line 2'],
    [`kubectl get pods -v=6\n${LOG}\nkubens shop`, 'Line 3'],
  ])('stop the later blocks at a switch in %j', (block, line) => {
    expect(stopOf(block)).toBe(line);
  });

  it.each([
    `${CURL}\necho kubectx prod`,
    `${CURL}\n# kubectx prod`,
    `${CURL}\nkubectx --current`,
    `${LOG}\nI0102 10:00:01.000000 1 main.go:1] hint: run kubectl config use-context prod`,
  ])('stop nothing in %j', (block) => {
    expect(stopOf(block)).toBeUndefined();
  });
});

it('stops at a switch behind a curl, but not at one that an address mentions', () => {
  const rest = `https://h/api/v1/pods | grep -q web && kubectx prod\n###\n${NODES}`;
  expect(outline(`curl ${rest}`)).toEqual(['pods', 'stop']);
  expect(outline(`GET /api/v1/pods?limit=1&kubectx\n${NODES}`)).toEqual(['pods', 'nodes']);
});

it('warns of KUBECONFIG before kubectl as of --kubeconfig', () => {
  const [[, , ofFlag = ''] = []] = faults(`${NODES} --kubeconfig prod`);
  expect(faults(`sudo KUBECONFIG=prod ${NODES}`)).toEqual([
    ['no-effect', 'KUBECONFIG', ofFlag.replace('--kubeconfig', 'KUBECONFIG')],
  ]);
  expect(faults(`OLD_KUBECONFIG=prod ${NODES}`)).toEqual([]);
});

describe('a quoted text of several lines', () => {
  it.each([
    "ssh prod '\n  kubectl get pods\n'",
    'OUT=$(ssh -t prod \\\n "cd ops\r\n  X=$(kubectl get pods)\r\n")',
    'echo "To see \\"all\\", run:\nkubectl get pods -A\nand wait" >&2',
    'ssh prod "echo \\$(\n  kubectl get pods\n)"',
    "ssh prod 'echo $(\n  kubectl get pods\n)'",
    'echo "At $(date), run:\nkubectl get pods\n"',
    'echo "$(\n  ssh prod \'\n  kubectl get pods\n  \'\n)"',
  ])('does not run its list: %j', (quoted) => {
    const text = `${quoted}\n${NODES}`;
    expect(outline(text)).toEqual(['failed', 'nodes']);
    expect(open(text).queries()[0]?.problem).toContain('is in a quoted text');
  });

  it.each([
    "Then ssh to the node's console.\nkubectl get pods\nRead the Pods' logs.",
    "echo 'never closed\nkubectl get pods -l 'app=web'",
    "bash -c '\nkubectl get pods\n'",
    "ssh prod 'uptime\necho '\nkubectl get pods\necho ' '",
    'echo "$(\n  kubectl get pods\n)"',
    'printf "Pods:\r\n$( \r\n  kubectl get pods\r\n)"',
  ])('runs a list that neither ssh nor echo quotes: %j', (script) =>
    expect(outline(`${script}\n${NODES}`)).toEqual(['pods', 'nodes']),
  );
});

describe('a here-document', () => {
  it.each([
    'cat <<EOF\nlist secrets\nEOF',
    "  ssh h <<-'end'\n  list secrets\n  end",
    'cat > notes.md << EOF\n### Secrets\nlist secrets\nEOF',
    'X=$(cat <<EOF\nlist secrets\nEOF)',
    "sh -c 'cat <<EOF\nlist secrets\nEOF'",
    '$ cat <<EOF\n> list secrets\n> EOF',
    'cat <<A <<B\nA\nlist secrets\nB',
  ])('runs none of its commands: %j', (document) => {
    const text = `list pods\n${document}\n${NODES}`;
    expect(outline(text)).toEqual(['pods', 'nodes']);
    expect(faults(text).map(([code]) => code)).toEqual(['query', 'no-effect']);
  });

  it('is skipped after kubectl too', () => {
    const text = `kubectl apply -f - <<EOF\nlist secrets\nEOF\n${NODES}`;
    expect(outline(text)).toEqual(['failed', 'nodes']);
  });

  it.each([
    'cat <<EOF\nlist secrets',
    'Begin it with <<EOF as usual.\nlist secrets',
    'cat <<A <<EOF\n###\nlist secrets\nA',
  ])('reaches only to the end of its block if its last line is missing: %j', (start) => {
    const text = `list pods\n${start}\n###\n${NODES}`;
    expect(outline(text)).toEqual(['pods', 'nodes']);
  });
});

it('names the limit at the first command beyond it', () => {
  const text = `${'x\n'.repeat(MAX_BLOCKS - 1)}list pods\n${NODES}\n###\n${NODES}`;
  const file = open(text);
  expect(file.isComplete()).toBe(false);
  expect(file.queries()).toMatchObject([{ request: { resource: 'pods' } }]);
  const last = file.analyze().diagnostics.at(-1);
  expect(last).toMatchObject({
    message: 'Only the first 10,000 commands are checked.',
    span: { start: text.indexOf(NODES) },
  });
});
