/** The panel's paste and `explain` read a command as they read its bare form, whatever surrounds it. */
import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { runCommand } from '#test/processes/inProcess';
import { startClient, type Client } from '#test/processes/lspClient';
import { runs } from '#test/testSize';

let client: Client;
beforeAll(async () => void (client = await startClient()));
afterAll(() => client.stop());

const paste = (text: string) => client.request('etcdList/pastedRequest', { text });

async function explained(input: string): Promise<string | undefined> {
  const { stdout } = await runCommand(['explain', '--output=json', '-'], { input });
  const answer = JSON.parse(stdout || '[]') as { request?: string } | { request?: string }[];
  return [answer].flat()[0]?.request;
}

const one = (...texts: string[]) => fc.constantFrom(...texts);
const commands = fc
  .tuple(
    one('kubectl get pods', 'kubectl get deploy', 'kubectl get events', 'oc get pods', 'k get po'),
    one('-n shop', '-A'),
    one('', '-l app=web', '--sort-by=.metadata.name', '--as=viewer', '--chunk-size=7'),
  )
  .map((words) => words.join(' ').trim());
const wrappers = one(
  '',
  'sudo ',
  'sudo -E ',
  'env ',
  'timeout 30 ',
  'time ',
  'watch ',
  'watch -n 2 ',
);
const prompts = one('', '$ ', '% ', '❯ ', 'me@box:~$ ', '[root@cp1 ~]# ', 'PS C:\\Users\\me> ');
const frames = one(
  'COMMAND',
  'COMMAND\n',
  '  COMMAND',
  '`COMMAND`',
  '```sh\nCOMMAND\n```',
  '> COMMAND',
  'COMMAND\r\nNAME   READY\r\nweb    1/1\r\n',
);

it('reads a command behind any prompt and wrapper, in any markup', async () => {
  const property = fc.property(
    frames,
    prompts,
    wrappers,
    commands,
    async (frame, prompt, wrapper, bare) => {
      const text = frame.replace('COMMAND', () => prompt + wrapper + bare);
      const [request, form] = [await explained(bare), await paste(bare)];
      expect([request, form]).toEqual([
        expect.stringContaining('LIST'),
        expect.objectContaining({ query: expect.any(Object) as object }),
      ]);
      expect({ request: await explained(text), form: await paste(text) }, text).toEqual({
        request,
        form,
      });
    },
  );
  await fc.assert(property, runs(15, 40));
});
