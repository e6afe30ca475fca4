/** A selector in a script is counted where its command reads, and nowhere else. */
import { afterEach, expect, it, vi } from 'vitest';
import type { CodeLens, CompletionList, Hover } from 'vscode-languageserver/node';
import { resolve } from 'node:path';
import { openDocument } from '#selectors/language/openDocument';
import { systemClock } from '#common/time/clock';
import { object, startFakeCluster } from '#test/apiServer/fakeCluster';
import { useServer, type Client } from '#test/processes/lspClient';
import { inThisThread } from '../../../support/inThisThread';

const server = useServer(inThisThread);
afterEach(() => vi.unstubAllEnvs());

const ALL = { namespace: undefined };
const OWN = { namespace: 'default', usesContextNamespace: true };
const SHOP = { namespace: 'shop' };
const UNKNOWN = { isScopeUnknown: true };

function scopeOf(text: string, languageId: string) {
  const selectors = openDocument({ uri: 'untitled:1', languageId, text })?.analyze().selectors;
  const { resource: _, ...scope } = selectors!.at(-1)!.target;
  return scope.isScopeUnknown ? UNKNOWN : scope;
}

it.each([
  ['kubectl get pods -l a=b', OWN],
  ['kubectl get pods -n "" -l a=b', OWN],
  ['kubectl get pods -A -l a=b', ALL],
  ['kubectl get pods -n "$1" -A -l a=b', ALL],
  ['kubectl get pods -n shop --all-namespaces=false -l a=b', SHOP],
  ['kubectl get pods --all-namespaces="$1" -l a=b', UNKNOWN],
  ['kubectl get nodes -l a=b', ALL],
  ['kubectl drain node-1 --pod-selector a=b', { ...ALL, isOnSomeNodes: true }],
  ['oc adm drain node-1 --pod-selector a=b', { ...ALL, isOnSomeNodes: true }],
  ['kubectl drain --pod-selector c=d -l a=b', ALL],
  ['kubectl logs -f -n shop -l a=b', SHOP],
  ['NS=shop\nkubectl get pods -n "$NS" -l a=b', SHOP],
  ['sh -c "kubectl get pods -n shop -l a=b"', SHOP],
  ['kubectl get pods -n shop -l a=b\nkubectx staging', SHOP],
  ['kubectl label pods -n shop -l a=b "owner=$USER"', SHOP],
  ['kubectl -n "$1" exec "$(kubectl get pods -n shop -l a=b -o name)" -- ls', SHOP],
  ['kubectl --context eu get pods -n shop -l a=b', { ...SHOP, cluster: { context: 'eu' } }],
  ['kubectl logs -f --context eu -l a=b', { ...OWN, cluster: { context: 'eu' } }],
  ['kubectl get pods -n "$1" -l a=b', UNKNOWN],
  ['kubectl get pods -l a=b "$@"', UNKNOWN],
  ['kubectl --context "$1" get pods -A -l a=b', UNKNOWN],
  ['kubectl --kubeconfig eu.yaml get pods -A -l a=b', UNKNOWN],
  ['KUBECONFIG=eu.yaml kubectl get pods -A -l a=b', UNKNOWN],
  ['ssh cp1 kubectl get pods -A -l a=b', UNKNOWN],
  ['kubectx staging\nkubectl get pods -A -l a=b', UNKNOWN],
  ['kubectl() { command kubectl --context eu "$@"; }\nkubectl get pods -A -l a=b', UNKNOWN],
])('finds the scope of %j', (script, scope) => {
  expect(scopeOf(script, 'shellscript')).toEqual(scope);
});

it.each([
  ['a:\n\t$(KUBECTL) get pods -l a=b', OWN],
  ['NS := shop\na:\n\tkubectl get pods -n $(NS) -l a=b', SHOP],
  ['a:\n\tkubens zoo\nb: a\n\tkubectl get pods -n shop -l a=b', UNKNOWN],
  ['b: a\n\tkubectl get pods -n shop -l a=b\na:\n\tkubectx eu', UNKNOWN],
  ['a:\n\t@echo kubectx eu\nb: a\n\tkubectl get pods -n shop -l a=b', SHOP],
  ['NS ?= shop\na:\n\tkubectl get pods -n $(NS) -l a=b', UNKNOWN],
])('finds the scope in the Makefile %j', (makefile, scope) => {
  expect(scopeOf(makefile, 'makefile')).toEqual(scope);
});

it.each([
  ['prod: NS = zoo', UNKNOWN],
  ['prod: export NS := zoo', UNKNOWN],
  ['prod:\n\t$(MAKE) a NS=zoo', UNKNOWN],
  ['prod:\n\t$(eval NS := zoo)', UNKNOWN],
  ['define NS\nzoo\nendef', UNKNOWN],
  ['ALL = $(foreach NS,a b,$(NS))', UNKNOWN],
  ['-include local.mk', UNKNOWN],
  ['export NS', SHOP],
  ['# make NS=zoo, or include a file', SHOP],
  ['prod: DNS = zoo', SHOP],
  ['prod:\n\tsource env.sh; echo $(NS)', SHOP],
])("trusts a Makefile's variable only if nothing else can set it: %j", (other, scope) => {
  const makefile = `NS = shop\n${other}\na:\n\tkubectl get pods -n $(NS) -l a=b`;
  expect(scopeOf(makefile, 'makefile')).toEqual(scope);
});

it.each([
  ['prod: export KUBECONFIG = eu.yaml', UNKNOWN],
  ['override export KUBECONFIG ?= eu.yaml', UNKNOWN],
  ['KUBECONFIG := eu.yaml', UNKNOWN],
  ['KUBECONFIG ?= eu.yaml', SHOP],
  ['# export KUBECONFIG = eu.yaml', SHOP],
  ['EU_KUBECONFIG = eu.yaml', SHOP],
  ['HELM = env KUBECONFIG=eu.yaml helm', SHOP],
  ['prod:\n\tenv KUBECONFIG=eu.yaml helm list', SHOP],
])("trusts a Makefile's cluster only if it gives recipes no KUBECONFIG: %j", (other, scope) => {
  expect(scopeOf(`${other}\na:\n\tkubectl get pods -n shop -l a=b`, 'makefile')).toEqual(scope);
});

it.each([
  ['source env.sh', UNKNOWN],
  ['[ -f .env ] && . ./.env', UNKNOWN],
  ['if true; then STAGE=prod source env.sh; fi', UNKNOWN],
  ['eval "$(direnv export bash)"', UNKNOWN],
  ['# source env.sh', SHOP],
  ['echo source env.sh', SHOP],
  ['docker build .', SHOP],
])("trusts a script's variable only if nothing else can set it: %j", (other, scope) => {
  const script = `NS=shop\n${other}\nkubectl get pods -n "$NS" -l a=b`;
  expect(scopeOf(script, 'shellscript')).toEqual(scope);
});

it('completes nothing outside a selector', () => {
  const text = 'echo done\nkubectl get pods -l a=b';
  const script = openDocument({ uri: 'untitled:1', languageId: 'shellscript', text });
  expect(script!.completionContextAt('echo do'.length)).toBeUndefined();
});

let documents = 0;

/** Asks a feature at the end of a script's only line, until the labels are read or it needs none. */
async function ask<T>(client: Client, feature: string, text: string): Promise<T> {
  const textDocument = {
    uri: `untitled:${documents++}`,
    languageId: 'shellscript',
    version: 1,
    text,
  };
  await client.notify('textDocument/didOpen', { textDocument });
  const position = { line: 0, character: text.length };
  const range = { start: { line: 0, character: 0 }, end: position };
  const params = { textDocument, position, range, context: { diagnostics: [] } };
  return client.rpc.sendRequest<T>(`textDocument/${feature}`, params);
}

const hoverOf = async (client: Client, words: string): Promise<string> =>
  JSON.stringify(await ask<Hover>(client, 'hover', `kubectl get pods ${words} -l app=web`));

async function offersOf(client: Client, words: string): Promise<(string | undefined)[]> {
  const { items } = await ask<CompletionList>(
    client,
    'completion',
    `kubectl get pods ${words} -l app=w`,
  );
  return items.filter(({ label }) => label === 'web').map(({ detail }) => detail);
}

it("counts in the context's namespace, and only for the open context", async () => {
  const pod = (name: string, namespace: string) =>
    object('v1 Pod', name, {}, { namespace, labels: { app: 'web' } });
  const pods = [pod('a', 'default'), pod('b', 'default'), pod('c', 'shop')];
  vi.stubEnv('KUBECONFIG', (await startFakeCluster(pods)).kubeconfig);
  const client = await server.start();
  await client.request('etcdList/connectContext', { context: 'prod' });

  await expect.poll(() => hoverOf(client, '-A')).toContain('3 Pods in all namespaces');
  await expect.poll(() => hoverOf(client, '--context prod')).toContain('2 Pods in default');
  expect(await hoverOf(client, '')).toContain('2 Pods in default');
  expect(await hoverOf(client, '--context eu -A')).not.toMatch(/\d Pods/);
  expect(await hoverOf(client, '-n "$1"')).not.toMatch(/\d Pods/);

  expect(await offersOf(client, '')).toEqual([expect.stringContaining('2 Pods')]);
  expect(await offersOf(client, '--context eu -A')).toEqual([]);
  expect(await offersOf(client, '-n "$1"')).toEqual(['not counted']);
});

it("has no count for drain's Pods, but finds a typo by the cluster's labels", async () => {
  const pod = object('v1 Pod', 'a', {}, { labels: { app: 'storefront', tier: 'web' } });
  vi.stubEnv('KUBECONFIG', (await startFakeCluster([pod])).kubeconfig);
  const client = await server.start();
  await client.request('etcdList/connectContext', { context: 'prod' });
  const drain = 'kubectl drain node-1 --pod-selector';
  const answer = async (feature: string, text: string): Promise<string> =>
    JSON.stringify(await ask(client, feature, text));

  await expect.poll(() => answer('codeLens', 'kubectl get pods -A -l tier=web')).toMatch(/1 Pod/);
  expect(await answer('codeAction', `${drain} app=storefornt`)).toContain('storefront');
  expect(await answer('completion', `${drain} tier=w`)).toContain('not counted');
  for (const feature of ['hover', 'codeLens', 'inlayHint']) {
    const labels = 'app=storefront,tier=web';
    expect(await answer(feature, `kubectl get pods -A -l ${labels}`)).toMatch(/1 Pod/);
    expect(await answer(feature, `${drain} ${labels}`)).not.toMatch(/\d Pod/);
  }
});

it('gives no age in a hover without a count', async () => {
  const pod = object('v1 Pod', 'a', {}, { labels: { app: 'web' } });
  vi.stubEnv('KUBECONFIG', (await startFakeCluster([pod])).kubeconfig);
  const client = await server.start();
  await client.request('etcdList/connectContext', { context: 'prod' });
  await expect.poll(() => hoverOf(client, '-A')).toContain('1 Pod in all namespaces');
  const later = systemClock.monotonic() + 46_000;
  const clock = vi.spyOn(systemClock, 'monotonic').mockReturnValue(later);
  server.after(() => clock.mockRestore());

  const hoverOver = async (flag: string): Promise<string> =>
    JSON.stringify(await ask<Hover>(client, 'hover', `kubectl get pods -A ${flag}`));
  expect(await hoverOver('--field-selector status.phase=Failed')).toMatch(/Failed\*\*"/);
  expect(await hoverOver('--field-selector metadata.name=a')).toMatch(/1 Pod.*Counted \d+ s ago/);
});

it('names the selector of each count if a line has several', async () => {
  const client = await server.start();
  await client.request('etcdList/connectSnapshot', { path: resolve('samples/shop.db') });
  const names = async (text: string) =>
    (await ask<CodeLens[]>(client, 'codeLens', text)).map(
      ({ command }) => /^(.*?): /.exec(command?.title ?? '')?.[1] ?? '',
    );
  const get = 'kubectl get pods -A';
  await expect
    .poll(() => names(`${get} -l a=b --field-selector metadata.name=c\n${get} -l d=e`))
    .toEqual(['a=b', 'metadata.name=c', '']);
  expect(await names(`${get} -l ''; ${get} -l a=b`)).toEqual(['-l', 'a=b']);
});

it('says that a count is for the labels or the fields alone, if the command has both', async () => {
  const client = await server.start();
  await client.request('etcdList/connectSnapshot', { path: resolve('samples/shop.db') });
  const endings = async (flags: string) =>
    (await ask<CodeLens[]>(client, 'codeLens', `kubectl delete pods -A ${flags}`)).map(
      ({ command }) => command?.title.split('in all namespaces')[1],
    );
  const [labels, fields] = [', by the labels alone', ', by the fields alone'];
  const failed = '--field-selector status.phase=Failed';
  await expect.poll(() => endings(`-l app=web ${failed}`)).toEqual([labels, fields]);
  expect(await endings(`-l '' ${failed}`)).toEqual([labels, fields]);
  expect(await endings('-l app=web --field-selector "spec.nodeName=$1"')).toEqual([labels]);
  expect(await endings(`-l app=web; kubectl get pods -A ${failed}`)).toEqual(['', '']);

  expect(await hoverOf(client, `-A ${failed}`)).toContain('The count is for the labels alone');
  expect(await hoverOf(client, `-n "$1" ${failed}`)).not.toContain('alone');
  expect(await hoverOf(client, '-A')).not.toContain('alone');
});

it('counts in default on a snapshot, as for a query file', async () => {
  const client = await server.start();
  await client.request('etcdList/connectSnapshot', { path: resolve('samples/shop.db') });
  await expect.poll(() => hoverOf(client, '')).toContain('Pods in default');
});
