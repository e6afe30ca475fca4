/** `explain` claims only what its input shows, and the flags that it advises have an effect. */
import { expect, it } from 'vitest';
import { runCommand } from '#test/processes/inProcess';

interface Printed {
  readonly answer: string;
  readonly request: string;
  readonly way: string;
  readonly cheaper: readonly { readonly changes: string }[];
}

async function explain(...words: string[]): Promise<Printed> {
  const figures = ['--keys=8000', '--object-size=1KiB', '--match-rate=50%'];
  const { stdout } = await runCommand(['explain', '-ojson', ...figures, ...words]);
  return JSON.parse(stdout) as Printed;
}

const ADVISED_FLAG = /^Use (-.+?)(?: instead of ([\w-]+))?[.,] /;

it.each([
  ['get pods -A --chunk-size=20', 3],
  ['get pods -A -w --field-selector=spec.restartPolicy=Never', 2],
  ['get events -A --chunk-size=0', 2],
  ['get events -A --sort-by=.count', 2],
  ['get events -n marsh --sort-by=.count --chunk-size=20', 1],
  ['delete events -A --all', 1],
  ['delete pods -A --all', 2],
  ['delete pods -A -l app', 2],
  ['delete pods -A --field-selector=spec.restartPolicy=Never', 2],
])('each flag that is advised for kubectl %s changes the request', async (command, count) => {
  const before = await explain(`kubectl ${command}`);
  const advice = before.cheaper.filter(({ changes }) => changes.startsWith('Use '));
  expect(advice).toHaveLength(count);
  for (const { changes } of advice) {
    const [, flag = '', replaced] = ADVISED_FLAG.exec(changes) ?? [];
    expect(command).toContain(replaced ?? '');
    const kept = command.split(' ').filter((word) => word.split('=')[0] !== replaced);
    const changed = `kubectl ${kept.join(' ')} ${flag.replace('NAMESPACE', 'marsh')}`;
    // kubectl refuses this pair.
    expect(changed).not.toMatch(/--all .*--field-selector/);
    const after = await explain(changed);
    expect(after.way, changed).not.toBe('refused');
    expect(after.request, changed).not.toBe(before.request);
  }
});

it.each([
  ['nests.birds.example', 'metadata.name!=a,spec.tree=oak', true],
  ['nests.birds.example', 'metadata.name!=a,metadata.namespace!=b', false],
  ['pods', 'spec.nodeName=a', false],
  ['/registry/pods/', 'spec.nodeName=a', false],
])('says first whether %s by %s needs selectableFields', async (resource, selector, needs) => {
  const { answer } = await explain(resource, '--field-selector', selector);
  expect(/^This fails unless .* lists spec\.\w+ in selectableFields/.test(answer)).toBe(needs);
});

it.each([
  ['heron gave up on url: /api/v1/pods (no luck)', true],
  ['heron "GET /api/v1/pods?limit=5 HTTP/1.1" 200 310', false],
  ['heron sent GET https://192.0.2.1/api/v1/pods "HTTP/1.1 200 OK"', false],
  ['heron sent GET https://192.0.2.1/api/v1/pods 200 OK', false],
  ['heron "GET /api/v1/pods HTTP/1.1" - 200', true],
  ['heron "GET /version HTTP/1.1" 200 9\nheron gave up on url: /api/v1/pods', true],
  ['heron gave up on url: /api/v1/pods\nheron "GET /version HTTP/1.1" 200 9', true],
  ['$ curl https://192.0.2.1/api/v1/pods', false],
  ['time curl https://192.0.2.1/api/v1/pods', false],
  ['PODS=$(curl https://192.0.2.1/api/v1/pods -s)', false],
  ['sudo curl https://192.0.2.1/api/v1/pods', false],
  ['set -e\ncurl https://192.0.2.1/api/v1/pods', false],
  ['heron ran curl https://192.0.2.1/api/v1/pods in vain', true],
  ['GET /api/v1/pods', false],
  ['$ kubectl get pods\nNAME READY\nweb 1/1', false],
  ['curl https://192.0.2.1/api/v1/pods', false],
  [
    'I0304 08:00:00.0 1 httplog.go:134] "HTTP" verb="LIST" URI="/api/v1/pods" latency="2s" resp=200',
    false,
  ],
])('says first whether the request of %j may have failed', async (text, doubts) => {
  const { stdout } = await runCommand(['explain', text]);
  for (const answer of [stdout, (await explain(text)).answer]) {
    expect(answer.indexOf('This request may have failed')).toBe(doubts ? 0 : -1);
    expect(answer).toContain('watch cache');
  }
});

it.each([
  [403, 'https://192.0.2.1:443 "GET /api/v1/pods HTTP/1.1" 403 9'],
  [429, 'heron sent GET https://192.0.2.1/api/v1/pods "HTTP/1.1 429"'],
  [500, 'heron "GET /api/v1/pods HTTP/2.0" 500 9'],
])('states the status %i of the log line %s', async (status, line) => {
  const { stdout } = await runCommand(['explain', line]);
  expect(stdout).toMatch(new RegExp(`^A list of Pods in all namespaces got status ${status}`));
  expect(stdout).not.toContain('may have failed');
});

it.each([
  'heron "GET /apis/birds.example/v1 HTTP/1.1" 503 9\nheron "GET /api/v1/pods HTTP/1.1" 200 9',
  'heron "GET /api/v1/pods HTTP/1.1" 200 9\nheron "GET /favicon.ico HTTP/1.1" 404 9',
  'heron "GET /api/v1/pods HTTP/1.1" 200 9\nheron "GET /api/v1/secrets HTTP/1.1" 403 9',
])("does not give a list another request's status in %j", async (text) => {
  expect((await explain(text)).answer).toMatch(/^Your API server .* would read/);
});

it.each([
  ['status.phase=Running', true],
  ['status.phase!=Succeeded,status.phase!=Failed', true],
  ['status.phase!=Succeeded,status.phase!=Running', false],
  ['status.phase=Failed', false],
])('advises one namespace for Pods with %s: %s', async (selector, isAdvised) => {
  const { stdout } = await runCommand([
    'explain',
    `kubectl get pods -A --field-selector ${selector}`,
  ]);
  expect(stdout.includes('In one namespace')).toBe(isAdvised);
});

it("says that a read in etcd's log may be the API server's own", async () => {
  const line = JSON.stringify({
    msg: 'apply request took too long',
    took: '640ms',
    prefix: 'read-only range ',
    request: 'key:"/registry/pods/" range_end:"/registry/pods0" limit:10000 ',
    response: 'range_response_count:10000 size:50000000',
  });
  const { stdout } = await runCommand(['explain', line]);
  expect(stdout.replace(/\s+/g, ' ')).toContain('may have read for itself');
});

it('says that an expired list can go on, and at what price', async () => {
  const { stdout } = await runCommand(['explain', 'The provided continue parameter is too old']);
  expect(stdout.replace(/\s+/g, ' ')).toMatch(/token .* latest revision, but .* inconsistent/);
});
