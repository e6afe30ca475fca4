import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { queryMembers } from '#protocol/model';
import { range } from '#test/lists/shards';
import { startClient, type Client } from '#test/processes/lspClient';
import { pastedRequests } from '#test/reports/pastedRequests';
import { inThisThread } from '../../support/inThisThread';

let client: Client;

beforeAll(async () => {
  client = await startClient({}, inThisThread);
});

afterAll(() => client.stop());

describe('a pasted request', () => {
  const paste = (text: string) => client.request('etcdList/pastedRequest', { text });

  it.each(pastedRequests)('becomes a query without its credentials: %s', async (text) => {
    const pasted = await paste(text);
    const target = text.includes('range_end')
      ? { resource: '/registry/pods/web/' }
      : { resource: 'pods', namespace: 'web' };
    expect(pasted).toMatchObject({ query: { ...target, limit: '500' } });
    expect(JSON.stringify(pasted)).not.toContain('s3cret');
  });

  it.each([
    ['kubectl --context prod get pods -A', 'prod'],
    ['k --context prod get pods -n web', 'prod'],
    ['kubectl get --raw /api/v1/pods --context=prod', 'prod'],
    ['list pods -A --context prod', 'prod'],
    ['kubectl get pods -A --context=""', undefined],
  ])('keeps the context of %s', async (text, context) => {
    const pasted = { ...(await paste(text)), client: undefined };
    expect(pasted).toEqual({ query: expect.any(Object) as object, context });
  });

  it.each([
    ['kubectl get events --sort-by=.lastTimestamp', { isKubectl: true, isSorted: true }],
    ['list pods --limit=10 --follow', { isKubectl: false, toEnd: true }],
  ])('says who sends %s', async (text, sender) => {
    expect(await paste(text)).toMatchObject({ client: sender });
  });

  it.each([
    'kubectl get pods --sort-by=.metadata.name',
    'kubectl get widgets.example.com',
    'kubectl get pods -A -w -o name',
    ...pastedRequests,
  ])('has only the members of a query: %s', async (text) => {
    const pasted = await paste(text);
    const members = Object.keys('query' in pasted ? pasted.query : pasted);
    expect(members.filter((name) => !(name in queryMembers))).toEqual([]);
  });

  it('has the keys of every -L, without a warning', async () => {
    const pasted = await paste('kubectl get pods -A -L app,tier, --label-columns=zone');
    expect(pasted).toMatchObject({ labelColumns: ['app', 'tier', 'zone'] });
    expect(pasted).not.toHaveProperty('warnings');
  });

  it.each([
    ['kubectl get pods -l “app=web”', /^Curly quotes are not allowed here: [^(]+$/],
    ['kubectl get pods -l ‘app in (a, b)’', /^Curly quotes/],
    ['kubectl get pods -l “app=web, tier=db”', /^Curly quotes/],
    ['list pods --field-selector=“status.phase=Running”', /^Curly quotes/],
    ['kubectl get pods -l app=-web', /^"-web" is not a valid label value/],
    ['kubectl get pods -n <namespace>', /^Fill in <namespace>: /],
    ['list pods --namespace=<your namespace> -l a=b', /^Fill in <your namespace>: /],
    ['kubectl get pods -l app=<name>', /^Fill in <name>: /],
    ['kubectl get pods <in >out', /^This text does not run/],
    ['kubectl get pods -l a<1,b>2', /^< is a shell operator/],
    ['kubectl logs -l app=web --tail=10', /so kubectl logs does not run\.$/],
    ['kubectl -n shop events --for pod/web', /so kubectl events does not run\.$/],
    ['kubectl delete pods -l a=b', /so kubectl delete does not run\.$/],
    ['kubectl --tokn sesame get pods', /^unknown flag: --tokn/],
    ['kubectl S3cret pods', /^Only kubectl get is supported\.$/],
  ])('says what is wrong with %s', async (text, problem) => {
    expect(await paste(text)).toEqual({ problem: expect.stringMatching(problem) as string });
  });

  it.each([
    ['kubectl get pods -n “shop”', 'remove the curly quotes.'],
    ["kubectl get pods -n '<namespace>'", 'it is a placeholder, so fill in the name.'],
    ['GET /api/v1/namespaces/{namespace}/pods', 'it is a placeholder, so fill in the name.'],
  ])('warns of the namespace of %s', async (text, advice) => {
    expect(await paste(text)).toMatchObject({
      warnings: [`No namespace has this name: ${advice}`],
    });
  });

  it.each(['“a”', "'<pod>'"])('still searches for %s', async (text) => {
    expect(await paste(`list pods --contains ${text}`)).toHaveProperty('query.contains');
  });

  it("says that a command without a namespace reads its context's", async () => {
    const pasted = await paste('kubectl --context shop get pods');
    expect(pasted).toMatchObject({ context: 'shop', usesContextNamespace: true });
  });

  it.each([
    ['kubectl get all -n web -l app=all', { resource: 'all', labelSelector: 'app=all' }],
    ['k get -n web all', { resource: 'all', namespace: 'web' }],
    ['kubectl get -A all', { resource: 'all', namespace: '' }],
    ['kubectl get --namespace web -l a=b all', { resource: 'all', namespace: 'web' }],
    ["list pods --contains 'get all pods'", { resource: 'pods', contains: 'get all pods' }],
    ['kubectl get -n all pods', { resource: 'pods', namespace: 'all' }],
    ['kubectl get allowlists', { resource: 'allowlists' }],
  ])('takes the resource of %s, so that the panel can offer all kinds', async (text, query) => {
    expect(await paste(text)).toMatchObject({ query });
  });

  it('quotes the word all as it was typed, if it is wrong for another reason', async () => {
    const answer = JSON.stringify(await paste('list pods --limit all'));
    expect(answer).toContain('problem');
    expect(answer).not.toContain('all.kubectl');
  });

  const piped = 'Only the command before | is run: the rest has no effect.';
  const watch = 'Run reads only the first list of a watch. Turn on Watch to follow its changes.';
  const server = expect.stringContaining('The server in this URL has no effect') as string;
  const dropped = 'Only the first command is used, not the one for services -n web.';

  it.each<[string, string[] | undefined]>([
    ['kubectl get pods -A -w', [watch]],
    ['list pods --watch', [watch]],
    ['list pods --limit=5 --follow', [expect.stringMatching(/^--follow has no effect/) as string]],
    ['GET /api/v1/pods?watch=true', [watch]],
    ['https://cluster.test/api/v1/pods?watch=1', [server, watch]],
    ['curl "https://cluster.test/api/v1/pods?watch=true"', [server, watch]],
    ['GET /api/v1/pods?watch=false', undefined],
    ['GET /api/v1/pods?labelselector=a', [expect.stringContaining('"labelselector"') as string]],
    ['kubectl get pods -A -o wide --show-labels', undefined],
    ['k get pods -A -l k=v', undefined],
    ['k get pods -A | grep web', [piped]],
    [
      'curl https://cluster.test/api/v1/pods?limit=5&labelSelector=app | jq .items',
      [server, piped],
    ],
    [
      'kubectl get pods --token=s3cret',
      [expect.stringMatching(/^--token has no effect/) as string],
    ],
    ['kubectl get pods -n a -n b', [expect.stringMatching(/^Duplicate flag/) as string]],
    ['list pods --follow', [expect.stringMatching(/^Following pages has no effect/) as string]],
    ['GET /api/v1/pods?limit=1&limit=2', ['Duplicate limit: the API server uses the first one.']],
    ['k get pods -A\nk get services -n web | grep a', [dropped]],
    ['$ k get pods -A', undefined],
    ['k get pods -A\nk get services -n web', [dropped]],
    ['kubectl get pods -A; k get services -n web', [dropped]],
    ['kubectl get pods -A && kubectl get services -n web --token=s3cret', [dropped]],
    [
      'k get pods -A\nk get nodes\nk get jobs',
      [expect.stringMatching(/nodes or 1 more\.$/) as string],
    ],
    ['k get pods -A\nk delete pod web', ['Only the first command is used, not the second.']],
  ])('warns of what it leaves out of %j', async (text, warnings) => {
    const pasted = await paste(text);
    expect({ warnings: undefined, ...pasted }).toMatchObject({
      query: { resource: 'pods' },
      warnings,
    });
  });

  it.each([
    'kubectl get pods -n $NS',
    'kubectl get pods -n $(whoami)',
    'list pods --serve-from=watch-cache',
    'list pods --feature-gates=A=true',
  ])('does not speak of query files: %s', async (text) => {
    const answer = JSON.stringify(await paste(text));
    expect(answer).toMatch(/problem|warnings/);
    expect(answer).not.toMatch(/query file/i);
  });

  it.each([
    'time kubectl get pods -n web',
    'ada@box:~$ time kubectl get pods -n web',
    '~/src/shop on main ❯ kubectl get pods -n web',
    '12:04 (main) ~ $ kubectl get pods -n web\nNAME   READY\ncart   1/1',
    '➜  shop git:(main) $ k get pods -n web',
    'shop main ❯ watch kubectl get pods -n web',
    '# an old one: $ kubectl get nodes\nkubectl get pods -n web',
    '# first $ kubectx prod\nkubectl get pods -n web',
    'kubectl get pods -n web # or: $ kubectl get nodes',
    'root@box:~# kubectl get pods -n web # not $ kubectl get nodes',
    '~/shop on main ❯ k -n web get pods',
    '~/shop (main $ u=) $ kubectl get pods -n web',
  ])('is found in %j', async (text) => {
    const pasted = await paste(text);
    expect(pasted).toMatchObject({ query: { resource: 'pods', namespace: 'web' } });
    expect(pasted).not.toHaveProperty('warnings');
  });

  it.each([
    ['[me@host ~ (⎈|far:shop)]$ kubectl get pods', ' The list uses the namespace "default".'],
    ['12:04 (⎈ far) ~ $ k get pods -n web\nNAME   READY', ' The list uses the namespace "web".'],
    ['~/shop on ☸ far (shop)\n❯ kubectl get pods', ' The list uses the namespace "default".'],
    ['(⎈|far:shop) me@host:~$ kubectl get pods -A', ''],
    ['[me@host ~ (⎈|far:shop)]$ kubectl get nodes', ''],
  ])('says that it ignores the context in the prompt of %j', async (text, namespace) => {
    const pasted = await paste(text);
    expect(pasted).toMatchObject({
      warnings: [`Ignored the context and namespace in the pasted prompt.${namespace}`],
    });
    expect(JSON.stringify(pasted)).not.toMatch(/far|shop/);
  });

  it.each([
    '[me@host ~ (⎈|far:shop)]$ kubectl get pods --context near',
    '[me@host ~ (⎈|far:shop)]$ curl http://127.0.0.1:8001/api/v1/pods',
    'Update Complete. ⎈Happy Helming!⎈\nkubectl get pods',
    '$ kubectl get pods # ⎈',
    '$ kubectl get pods\nNAME   NOTE\nweb    ⎈',
  ])('has no note on a prompt for %j', async (text) => {
    const pasted = await paste(text);
    expect(pasted).toHaveProperty('query');
    expect(JSON.stringify(pasted)).not.toContain('prompt');
  });

  it.each([
    'kubectx prod && kubectl get pods',
    'kubectx prod\nkubectl get pods',
    'kubectx prod # then $ kubectl get pods',
    '~/shop (main $ u=) ❯ kubectx prod\nkubectl get pods',
    '~/shop on main ❯ kubectx prod\n~/shop on main ❯ kubectl get pods',
    '12:04 ~ $ export KUBECONFIG=prod\n12:05 ~ $ kubectl get pods',
  ])('is refused after a switch, in words for the panel: %j', async (text) => {
    expect(await paste(text)).toEqual({
      problem:
        'It changes the cluster or namespace: choose that one in the panel, and paste only the command.',
    });
  });

  it('does not take the variable $k for the alias', async () => {
    expect(await paste('kubectl get pods -n $k -l app=web')).toEqual({
      problem: expect.stringContaining('Replace $k with') as string,
    });
  });

  it('does not take the URL of --raw for a request that kubectl builds', async () => {
    expect(await paste('kubectl get --raw /api/v1/pods')).not.toHaveProperty('client');
  });

  it.each([
    ['kubectl get pods --kubeconfig other.yaml --context prod', 'cannot use --kubeconfig'],
    ['curl -X DELETE -u me:s3cret https://cluster.test/api/v1/pods', 'DELETE'],
    ['kubectl --token=s3cret get pods -l "app in (a"', 'unable to parse requirement'],
    [`list pods --shard-selector "${range('0', '8')}"`, 'run this list in an .etcdlist file'],
    ['# only a comment', 'no list request'],
  ])('is refused with the reason: %s', async (text, reason) => {
    const answer = JSON.stringify(await paste(text));
    expect(answer).toContain(reason);
    expect(answer).not.toContain('s3cret');
  });
});
