import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { Anonymizer } from '#diagnosis/audit/anonymize';
import { runApp } from '#cli/app';
import { tempFolder } from '#test/tempFolder';
import { keptContext } from '../../cli/support';

describe('Anonymizer', () => {
  it.each([
    ['system:kube-scheduler', 'system:kube-scheduler'],
    ['system:node:*', 'system:node:*'],
    [
      'system:serviceaccount:kube-system:job-controller',
      'system:serviceaccount:kube-system:job-controller',
    ],
    ['system:serviceaccount:kube-system:acme-controller', 'user-1'],
    ['system:kube-scheduler-acme', 'user-1'],
    ['system:oidc:carol', 'user-1'],
    ['', ''],
  ])('shows the user "%s" as "%s"', (user, shown) => {
    expect(new Anonymizer().user(user)).toBe(shown);
  });

  it.each([
    ['kubectl/v1.34.3', 'kubectl/v1.34.3'],
    ['kubectl.exe/v1.34.3', 'kubectl/v1.34.3'],
    ['kubelet/v1.33.2-acme.1', 'kubelet/v1.33.2'],
    ['kubectl-acme/v1.0.0', 'agent-1'],
    ['kubectl/acme', 'agent-1'],
    ['kubectl/v1.34.3/acme', 'agent-1'],
  ])('shows the agent %s as %s', (agent, shown) => {
    expect(new Anonymizer().agent(agent)).toBe(shown);
  });

  it.each([
    ['deployments.apps', 'deployments.apps'],
    ['invoices.acme.com', 'resource-1.group-1'],
    ['pods.acme.k8s.io', 'resource-1.group-1'],
    ['acme.apps', 'resource-1.apps'],
    ['acme', 'resource-1'],
  ])('shows the resource %s as %s', (resource, shown) => {
    expect(new Anonymizer().resource(resource)).toBe(shown);
  });

  it.each([
    ['app=shop,acme.com/team!=shop,!acme', 'app=value-1,label-1!=value-1,!label-2'],
    ['tier in (a, b),app.kubernetes.io/acme', 'tier in (value-1,value-2),label-1'],
    ['app=*,tier notin (*),acme>5,job-name=', 'app=*,tier notin (*),label-1>value-1,job-name='],
    ['kubernetes.io/metadata.name=acme', 'kubernetes.io/metadata.name=namespace-1'],
    ['app in (acme', 'selector-1'],
  ])('shows the label selector %s as %s', (selector, shown) => {
    expect(new Anonymizer().labelSelector(selector)).toBe(shown);
  });

  it.each([
    ['pods', 'status.phase!=Failed,spec.nodeName=*', 'status.phase!=Failed,spec.nodeName=*'],
    [
      'pods',
      'status.phase=acme,metadata.name!=a\\,b',
      'status.phase=value-1,metadata.name!=value-2',
    ],
    [
      'pods',
      'metadata.namespace!=default,spec.acme==x',
      'metadata.namespace!=default,field-1==value-1',
    ],
    ['events', 'involvedObject.kind=Pod', 'involvedObject.kind=Pod'],
    ['events', 'involvedObject.kind=Invoice', 'involvedObject.kind=value-1'],
    ['namespaces', 'metadata.name!=acme', 'metadata.name!=namespace-1'],
    ['pods', 'spec.nodeName=*,acme', 'selector-1'],
  ])('shows the field selector of %s %s as %s', (resource, selector, shown) => {
    expect(new Anonymizer().fieldSelector(selector, resource)).toBe(shown);
  });
});

describe('audit --anonymize', () => {
  const folder = tempFolder({}, 'etcd-list-acme-');
  const events = [
    '/api/v1/namespaces/acme/events?fieldSelector=involvedObject.namespace%3Dacme',
    '/api/v1/namespaces/acme/secrets/acme',
    '/apis/acme.com/v1/acmes?labelSelector=acme%3Dacme&fieldSelector=acme%3Dacme',
    '/api/v1/pods?labelSelector=app%00acme&fieldSelector=acme&continue=acme',
    '/api/v1/pods?resourceVersion=acme&resourceVersionMatch=acme&limit=acme',
  ].map((requestURI) =>
    JSON.stringify({
      requestURI,
      verb: 'list',
      user: { username: 'system:acme' },
      userAgent: 'kubelet-acme/v1.0.0',
      sourceIPs: ['acme'],
    }),
  );
  const file = join(folder, 'acme.log');
  writeFileSync(file, [...events, '{"verb":"list", acme', ''].join('\n'));

  async function run(...argv: string[]): Promise<{ printed: string; said: string }> {
    const { context, rows, notes } = keptContext();
    await runApp(['audit', '--anonymize', ...argv], context, '1');
    return { printed: rows.join(''), said: notes.join('\n') };
  }

  it.each(['table', 'csv', 'json'])(
    'leaves no name in -o %s, and says what stays',
    async (format) => {
      const { printed, said } = await run(file, '-o', format);
      expect(printed).toContain('involvedObject.namespace=namespace-1');
      expect(said).toContain('except those that Kubernetes itself defines');
      expect(said).toContain('file-1: skipped 1 unreadable line');
      expect(printed + said).not.toContain('acme');
    },
  );

  it("replaces a file's name only where it names the file", async () => {
    expect((await run('read')).said).toBe('error: file-1 cannot be read: there is no such file');
  });

  it('numbers the scrape after the logs', async () => {
    const { said } = await run(file, '--metrics', file.replace('.log', '.txt'));
    expect(said).toBe('error: file-2 cannot be read: there is no such file');
  });

  it('numbers the files in errors by their order', async () => {
    const { said } = await run(file, join(folder, 'missing.log'));
    expect(said).toContain('file-2 cannot be read');
    expect(said).not.toContain('acme');
  });
});
