/** What `explain` answers to the few words that people type. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { TERMS } from '#cli/explain/terms';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';

const explain = (...words: string[]) => runCommand(['explain', ...words]);
const piped = (input: string, ...flags: string[]) =>
  runCommand(['explain', ...flags, '-'], { input });

describe('a status', () => {
  it.each([['409 Conflict'], ['409', 'Conflict'], ['409'], ['HTTP/2', '409'], ['conflict']])(
    'gets its usual causes from %s',
    async (...words) => {
      const { code, stdout } = await explain(...words);
      expect(stdout).toMatch(/^From an API server, 409 Conflict .*\n- .*already exists\.\n- The /);
      expect(code).toBe(0);
    },
  );

  it('says whose credentials to check after a 401', async () => {
    const { stdout } = await explain('401');
    expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(
      /Check that the client has current credentials .* it waits between tries/,
    );
  });

  it('is a guess in JSON', async () => {
    const { stdout } = await piped('410 Gone\n', '-o', 'json');
    expect(JSON.parse(stdout)).toMatchObject([
      {
        answer: expect.stringMatching(/^From an API server, 410 Gone /) as unknown,
        basis: 'guessed',
        errors: [{ reason: 'list-expired' }, { reason: 'revision-too-old' }],
      },
    ]);
  });

  it.each([
    ['conflict', '-A'],
    ['conflict', '--snapshot', 'samples/shop.db'],
    ['kubectl', 'get', 'conflict'],
  ])('may name a resource in %s %s', async (...words) => {
    expect((await explain(...words)).stdout).toContain('LIST conflict');
  });
});

describe('a number before a word', () => {
  it.each([
    '7 retries',
    '3 errors',
    '404 no',
    '3 main.go',
    '6443 refused',
    '1767225600 refused',
    '    502 gateway',
    '     12 Running\n      3 Pending\n',
    '  52000 Completed\r\n     71 Init:0/1\r\n',
    '40 Ready\n2 Cordoned\n',
    '12 running\n3 pending\n',
    '40 Synced\n3 Missing\n',
    '   5200 FailedMount\n     20 Killing\n',
    '   5200 Error\n      3 Unknown\n',
  ])('is no count of stored objects in %j', async (text) => {
    expect(await piped(text)).toMatchObject({ code: 2, stdout: '' });
  });

  it.each([
    '71 secrets\n3 kettles',
    '71 minions',
    '71 kettles\n3 cups',
    '     71 kettles.shop\n      3 cups.shop',
    '71 Pod\n3 Secret',
    '71 Kettle\n3 Cup',
    '71 Secret\n3 Error',
    '71 Kettle\n3 Unknown',
    '71 Seed\n3 Mapping',
    '71 Testbed\n3 Mapping',
    '71 kettles\n3 ReadySet',
    '71 kettles.shop.internal',
    '71 masterleases\n3 services',
    '71 kettles.example.com',
    '71 /registry/kettles',
    '     71 kettles\n  52000 cups',
    '1200000 kettles\n     71 cups',
    '   7100 kettles.shop\n     71 cups',
  ])('is a count in %j', async (text) => {
    const { stdout, stderr } = await piped(text);
    expect([stdout, stderr]).toEqual([
      expect.stringContaining('71'),
      expect.stringContaining('usage'),
    ]);
  });

  it.each([
    [
      '$ kubectl get pods -A | cut -c 60-70 | uniq -c\n     12 Running\n      3 Pending',
      'LIST pods',
    ],
    ['kubectl get events -o name | uniq -c\n    120 BackOff\n     30 Pulled', 'LIST events'],
    ['etcdserver: request timed out\n3 retries\n2 failures', 'Requests to etcd time out'],
    ['410 Gone\n410 Expired', 'usually has one of'],
  ])('does not hide the query or error in %j', async (text, answer) => {
    const { code, stdout } = await piped(`${text}\n`, '-o', 'json');
    expect(code).toBe(0);
    expect(JSON.parse(stdout)).toBeInstanceOf(Array);
    expect(stdout).toContain(answer);
  });

  it.each([
    '$ etcdctl get /registry --prefix --keys-only | uniq -c\n     71 kettles\n      3 cups',
    '$ kubectl get all -o name | cut -d/ -f1 | uniq -c\n     71 pods\n      3 services',
    'etcdserver: mvcc: database space exceeded\n     71 pods\n      3 services',
  ])('is still a count beside the other line of %j', async (text) => {
    expect((await piped(`${text}\n`)).stdout).toMatch(/OBJECTS\n.* 71\n/);
  });

  it('may be cut off in a pipe, but not in an argument', async () => {
    const warning = 'does not end in a line break';
    const typed = await explain('5000 pods');
    expect(typed.stdout).toContain('5,000');
    expect(typed.stderr).not.toContain(warning);
    expect((await piped('5000 pods')).stderr).toContain(warning);
  });

  it('is always a count for usage', async () => {
    const { stdout } = await runCommand(['usage', '--metrics', '-'], { input: '71 kettles\n' });
    expect(stdout).toContain('kettles has 71 objects');
  });
});

it('gives no costs for the commands of a session whose error it does not know', async () => {
  const failed = (resource: string) => `$ kubectl get ${resource}\nerror: gremlins\n`;
  expect(await piped(failed('pods') + failed('nodes'))).toMatchObject({ code: 2, stdout: '' });
});

describe('an unknown word', () => {
  it.each([
    ['kettles'],
    ['kettles', 'tin'],
    ['list kettles'],
    ['--verbose', 'kettles'],
    ['10.1.2.3'],
    ['com.example.shop.KettleException'],
  ])('is called unknown first in %s', async (...words) => {
    const { code, stdout } = await explain(...words);
    expect(stdout).toMatch(/^explain does not know the word "/);
    expect(code).toBe(0);
  });

  it('gets the nearest resource, and the commands for a question', async () => {
    const { stdout } = await explain('secrts');
    expect(stdout).toMatch(/Did you mean secrets\?\n.*LIST secrts[^]*etcd-list overview/);
  });

  it.each([
    ['kettles.example.com'],
    ['Kettle.example.com'],
    ['kettles', '--limit=5'],
    ['kettles', '--keys=5'],
    ['list kettles', '--keys=5'],
    ['kettles', '--kubernetes-version=1.31'],
    ['kettles', '--watch-cache=false'],
    ['kettles', '--snapshot', 'samples/shop.db'],
    ['kubectl get kettles'],
    ['list nodes'],
    ['/kettles/'],
  ])('is a resource in %s %s', async (...words) => {
    expect((await explain(...words)).stdout).toMatch(
      /^(?:Your API server|Kubernetes 1\.|etcd answers)/,
    );
  });

  it('is a custom resource in JSON', async () => {
    const { stdout } = await explain('kettles', '-o', 'json');
    expect(JSON.parse(stdout)).toMatchObject({ way: 'watchCache' });
  });
});

describe('a bootstrap token', () => {
  it.each([[[]], [['--verbose']], [['-o', 'json']]])('is not repeated with %j', async (flags) => {
    const { code, stdout, stderr } = await explain('k3tt1e.tinlid7tinlid7ab', ...flags);
    expect([code, stderr]).toEqual([2, expect.stringContaining('bootstrap token')]);
    expect(stdout + stderr).not.toContain('tinlid7');
  });

  it.each(['leases.coordination', 'stoves.kitchenappliance.io', 'events/web-12.17a3b4c5d6e7f809'])(
    'is not seen in %s',
    async (word) => {
      expect((await explain(word, '-n', 'shop')).code).toBe(0);
    },
  );
});

it.each(['clusterroles/ou=cooks', 'clusterrolebinding.rbac.authorization.k8s.io/ou=cooks'])(
  'reads %s as an object, and not as a selector',
  async (word) => {
    expect((await explain(word)).stdout).toContain('GET one of clusterrole');
  },
);

it('reads a name with = as an object if its resource has a whole API group', async () => {
  const { code, stdout } = await explain('teams.staff.example.com/ou=cooks');
  expect([code, stdout]).toEqual([0, expect.stringContaining('GET one of teams.staff.example')]);
});

describe('a selector without a resource', () => {
  it.each([
    ['tier=db', 'explain pods -l tier=db'],
    ['app.kubernetes.io/name=tin', 'explain pods -l app.kubernetes.io/name=tin'],
    ['env notin (a, b)', "explain pods -l 'env notin (a, b)'"],
    ['status.phase=Failed', 'explain pods --field-selector status.phase=Failed'],
    ['spec.unschedulable=true', 'explain nodes --field-selector spec.unschedulable=true'],
    ['role.example.com/name=tin', 'explain pods -l SELECTOR'],
    ['disk.csi.example.com/zone!=a', 'explain pods -l '],
    ['disk.csi.example.com/zone=a,example.com/tier=db', 'explain pods -l '],
    ['disk.csi.example.com/zone=a,tier=db', 'explain pods -l '],
    ['kustomize.toolkit.fluxcd.io/name=apps', 'explain pods -l '],
    ['failure-domain.beta.kubernetes.io/zone=a', 'explain pods -l '],
    ['limit=20', "explain '/api/v1/pods?limit=20'"],
    ['DB_PW=tinlid7', 'explain pods -l SELECTOR'],
    ['spec.key=tinlid7', 'explain pods --field-selector SELECTOR'],
    ['app=ghp_tinlid7tinlid7tinlid7', 'explain pods -l SELECTOR'],
    ['-l app=tinlid7', 'explain pods -l SELECTOR'],
  ])('%s gets a command', async (text, command) => {
    const { code, stderr } = await explain(text);
    expect([code, stderr]).toEqual([2, expect.stringContaining(command)]);
    expect(stderr).not.toContain('tinlid7');
  });
});

describe('a refused field', () => {
  it.each([
    ['pv', '--field-selector', 'status.phase=Bound'],
    ['kubectl get pv --field-selector status.phase=Bound'],
  ])('gets the jq command, and the resource that has the field, in %s', async (...words) => {
    const { stdout, stderr } = await explain(...words);
    expect(stdout).toMatch(/\n {2}etcd-list get \S+ .*-o json \| jq .*@tsv'\n$/);
    expect(stderr).toMatch(/select .*pods.* by that field\./);
    expect((await explain('-o', 'json', ...words)).stdout).toContain('| jq ');
  });

  it.each([
    ['nodes', 'spec.unschedulable=true'],
    ['kettles.example.com', 'spec.size=2'],
    ['pods', 'spec.size'],
    ['pods', 'spec.password=tinlid7'],
    ['events.events.k8s.io', 'involvedObject.kind=Pod'],
    ['events', 'regarding.kind=Pod'],
  ])('gets no jq command for %s by %s', async (resource, selector) => {
    const { code, stdout } = await explain(resource, '--field-selector', selector);
    expect([code, stdout]).toEqual([0, expect.not.stringContaining('jq')]);
  });

  it.each([
    ['jobs', 'spec.unschedulable', false],
    ['pods', 'spec.containers.imago', false],
    ['pods', 'size', false],
    ['pods', 'kind', true],
    ['pods', '.spec.containers[0].image', true],
    ['pods', 'spec.volumes.configMap.name', true],
    ['pods', 'spec.nodeSelector.example.com/disk', true],
    ['deployments', 'spec.replicas', true],
  ])('gets jq for %s by %s only if the objects have it', async (resource, field, hasField) => {
    const { stdout } = await explain(resource, '--field-selector', `${field}=1`);
    expect(stdout.includes('| jq ')).toBe(hasField);
    expect(stdout.includes('or select by a label')).toBe(!hasField);
  });

  it.each([
    ['field label not supported: involvedObject.name', 'this field is regarding.name. Only Events'],
    ['field label not supported: regarding.uid', 'this field is involvedObject.uid.'],
    ['failed to list *v1.Event: field label not supported: involvedObject.uid', 'regarding.uid.'],
    ['failed to list *v1.Pod: field label not supported: involvedObject.uid', 'Only events have'],
    ['failed to list *v1.Pod: field label not supported: spec.priority', 'filter in the client'],
  ])('gets a way on in %j', async (text, advice) => {
    expect((await explain(text)).stdout.replace(/\s+/g, ' ')).toContain(advice);
  });
});

describe('a shortened query', () => {
  it.each([
    ['get pods -l app=tin', 'pods -l app=tin'],
    ['LIST pods', 'list pods'],
    ['k get po -n shop', 'kubectl get po -n shop'],
    ['watch kubectl get pods -A', 'kubectl get pods -A'],
    ['watch -n 5 -d k get pods', 'kubectl get pods'],
    ['api/v1/pods?limit=5', '/api/v1/pods?limit=5'],
    ['apis/apps/v1/deployments', '/apis/apps/v1/deployments'],
  ])('%j gets the answer of %j', async (short, whole) => {
    const { code, stdout } = await explain(whole);
    expect([code, stdout]).toEqual([0, expect.stringContaining('LIST')]);

    expect(await explain(short)).toMatchObject({ code, stdout });
    expect(await explain(...short.split(' '))).toMatchObject({ code, stdout });
    expect(await piped(`${short}\n`)).toMatchObject({ code, stdout });
  });

  it('may be quoted after watch', async () => {
    const { stdout } = await explain('watch -n1 "kubectl get pods -n shop"');
    expect(stdout).toContain('LIST pods in shop');
  });

  it.each(['get help', 'LIST everything', 'k is slow', 'watch kubectl delete pod tin'])(
    'is not seen in %j',
    async (text) => {
      expect((await explain(text)).code).toBe(2);
    },
  );

  it.each([
    'I0101 10:00:00.000000 1 round_trippers.go:553] GET https://api.example/api/v1/namespaces/shop/pods?limit=500 200 OK in 23 milliseconds',
    'Get "https://api.example/api/v1/namespaces/shop/pods": dial tcp: connection refused',
    'NAME STATUS\nshop Active\n$ kubectl get pods -n shop\nNAME READY',
    'kubectl get pods -n shop',
  ])('gives way to the whole request in %j', async (rest) => {
    const { code, stdout } = await piped(`$ k get ns\n${rest}\n`, '-o', 'json');
    expect(code).toBe(0);
    expect(JSON.parse(stdout)).toMatchObject([
      { request: expect.stringContaining('LIST pods in shop') as unknown },
    ]);
  });

  it.each(['k get po -A\nNAME READY\ntin 1/1', 'k get po \\\n  -A', 'k get po -A\n\n'])(
    'is read with the other lines of %j',
    async (text) => {
      expect((await piped(`${text}\n`)).stdout).toContain('LIST pods in all namespaces');
    },
  );

  it('stays an error in a query file', async () => {
    const folder = tempFolder({ 'short.etcdlist': 'k get po\n' });
    expect((await explain(join(folder, 'short.etcdlist'))).code).toBe(2);
  });
});

it.each([
  ['`selector` does not match template `labels`', 'selector-misses-template'],
  [
    'The Deployment "tin" is invalid: spec.template.metadata.labels: Invalid value: {"a":"c"}: `selector` does not match template `labels`',
    'selector-misses-template',
  ],
  ['apply request took too long', 'etcd-slow-request'],
])('knows the error %j', async (text, reason) => {
  const { stdout } = await explain('-o', 'json', text);
  expect(JSON.parse(stdout)).toMatchObject({ reason });
});

it.each([
  ['helm list -A', 'helm list'],
  ['helm uninstall tin', 'helm list'],
  ['kubectl describe pod tin', 'COMMAND'],
])('advises a pipe for %j, and never repeats the command', async (command, example) => {
  const { code, stderr } = await explain(command);
  expect(stderr).toContain(`\n  ${example} -v 6 2>&1 | etcd-list explain -\n`);
  expect(stderr).toContain('Do not repeat a command that writes.');
  expect(code).toBe(2);
});

describe('a term of the glossary', () => {
  it.each([
    [['RangeStream'], 'RangeStream', 0],
    [['continue', 'token'], 'continue token', 0],
    [['Continue tokens'], 'continue token', 2],
    [['what is the watch cache?'], 'watch cache', 2],
  ])('%j points to it', async (words, term, exitCode) => {
    const { code, stdout, stderr } = await explain(...words);
    expect(stdout + stderr).toContain(`The term "${term}" is explained under "Glossary"`);
    expect(stdout).not.toContain('metadata.name');
    expect(code).toBe(exitCode);
  });

  it('may still be a custom resource', async () => {
    expect((await explain('revisions')).stdout).toContain('the request is LIST revisions');
    expect((await explain('revisions', '-n', 'shop')).stdout).toMatch(/^Your API server/);
  });

  it('is in the glossary', () => {
    const [, glossary = ''] = readFileSync('docs/README.md', 'utf8').split('## Glossary');
    expect(TERMS.filter((term) => !glossary.toLowerCase().includes(term.toLowerCase()))).toEqual(
      [],
    );
  });
});

describe('a key that cannot be decrypted', () => {
  const line = (name: string, second: number) =>
    `E0304 08:15:1${second}.000000 1 cacher.go:478] cacher (secrets): unexpected ListAndWatch error: failed to list *core.Secret: unable to transform key "/registry/secrets/shop/${name}": no matching prefix found; reinitializing...\n`;
  const audit = async (names: string[], ...flags: string[]) =>
    (await runCommand(['audit', ...flags, '-'], { input: names.map(line).join('') })).stdout;

  it('is named by audit and explain', async () => {
    expect(await audit(['tin', 'tin'])).toMatch(/\/registry\/secrets\/shop\/tin(?! and)/);
    expect(await audit(['tin', 'lid'], '-o', 'json')).toContain('shop/tin and other keys');
    expect((await explain(line('tin', 0))).stdout).toContain('/registry/secrets/shop/tin');
  });

  it.each(['--verbose', '--output=json'])('is hidden by --anonymize %s', async (flag) => {
    const report = await audit(['tinlid7', 'tinlid7'], '--anonymize', flag);
    expect(report).toContain('cannot decrypt or encrypt');
    expect(report).not.toContain('tinlid7');
  });
});

it.each([
  'who floods my cluster',
  'etcd_disk_wal',
  'kubectl is so slow',
  'list is slow',
  "can't get my pods",
])('names the commands that answer a question when it refuses %j', async (text) => {
  const { code, stderr } = await explain(text);
  expect(stderr).toMatch(/list overview .*\n.*list usage .*\n.*list lint .*\n.*list audit /);
  expect(code).toBe(2);
});
