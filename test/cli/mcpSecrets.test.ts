/** What the tools for an assistant, and so `lint --live`, fetch of Secrets through kubectl. */
import { writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { kubeconfigText } from '#test/apiServer/fakeApiServer';
import { writeFakeKubectl } from '#test/apiServer/fakeKubectl';
import { connectMcp, type McpSession } from '#test/processes/mcpClient';
import { tempFolder } from '#test/tempFolder';

const folder = tempFolder();
const calls = writeFakeKubectl(
  folder,
  `set -- "$4" # the path, without the flags around it
case "$*" in
/apis) echo '{"groups":[]}'; exit ;;
*/version) echo '{"gitVersion":"v1.34.3"}'; exit ;;
*/secrets*) echo '{"kind":"SecretList","metadata":{"resourceVersion":"7","continue":"next","remainingItemCount":699},"items":[{"metadata":{"name":"a"}}]}'; exit ;;
*/namespaces\\?*) echo '{"kind":"NamespaceList","metadata":{"resourceVersion":"7"},"items":[{"metadata":{"name":"web"}}]}'; exit ;;
*limit=*) echo '{"kind":"List","metadata":{"resourceVersion":"7"},"items":[]}'; exit ;;
esac`,
);
let mcp: McpSession;

beforeAll(async () => {
  const kubeconfig = join(folder, 'config');
  // Only kubectl can log in with this provider.
  const user = { 'auth-provider': { name: 'custom' } };
  writeFileSync(kubeconfig, kubeconfigText({ server: 'https://cluster.test' }, user));
  const secret = 'apiVersion: v1\nkind: Secret\nmetadata: {name: a, namespace: web}\n';
  const service = `${secret.replace('Secret', 'Service')}spec: {selector: {app: a}}\n`;
  writeFileSync(join(folder, 'app.yaml'), `${secret}---\n${service}`);
  vi.stubEnv('PATH', [folder, process.env['PATH']].join(delimiter));
  mcp = await connectMcp(['mcp', `--kubeconfig=${kubeconfig}`], { roots: [folder] });
});

afterAll(async () => {
  await mcp.client.close();
  vi.unstubAllEnvs();
});

it.each([
  ['lint', { cluster: true }, '/services', 0],
  ['lint', { cluster: true, paths: ['app.yaml'] }, '/services', 0],
  ['usage', {}, '/metrics', 0],
  ['overview', { seconds: 1 }, '/metrics', 0],
  ['explain', { query: 'kubectl get secrets -n web -l a=b' }, '/secrets', 1],
])('%s of %j fetches no Secrets beyond a sample of one', async (tool, input, read, secrets) => {
  const before = calls().length;
  const { text, isError } = await mcp.call(tool, input);
  expect(isError, text).toBe(false);
  const sent = calls().slice(before);
  expect(sent.join()).toContain(read);
  expect(sent.filter((call) => call.includes('/secrets'))).toEqual(
    new Array(secrets).fill(expect.stringMatching(/[?&]limit=1\b/)),
  );
});
