/** etcd 3.6.0 to 3.6.11 gives its status only to root. */
import { status } from '@grpc/grpc-js';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { runApp } from '#cli/app';
import type { Context } from '#cli/context';
import { statusView } from '#client/status/statusText';
import { utf8 } from '#common/cluster/bytes';
import { systemClock } from '#common/time/clock';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { CallFailure } from '#engine/sources/demo/store/failures';
import { statusLine } from '#lsp/connections/statusLog';
import { longDialTimeout } from '#test/processes/longDialTimeout';
import { connectTo, useServer } from '#test/processes/lspClient';
import { keptContext } from './cli/support';

const server = useServer();
let etcd: DemoEtcd;

beforeAll(async () => {
  etcd = await startDemoEtcd({
    onCall: (method) => {
      if (method.endsWith('Status')) {
        throw new CallFailure(status.PERMISSION_DENIED, 'etcdserver: permission denied');
      }
    },
  });
  for (const name of ['kept', 'lost']) {
    const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { namespace: 'a', name } };
    etcd.store.put(utf8(`/registry/configmaps/a/${name}`), utf8(JSON.stringify(object)));
  }
  etcd.store.delete(utf8('/registry/configmaps/a/lost'));
});

afterAll(() => etcd.stop());

async function run(command: string, more: Partial<Context> = {}) {
  const env = { ...longDialTimeout, ETCDCTL_ENDPOINTS: etcd.endpoint };
  const { context, rows, notes } = keptContext({ env, clock: systemClock, ...more });
  const code = await runApp(command.split(' '), context, '0');
  return { code, text: [...notes, ...rows].join(' ').replace(/\s+/g, ' ') };
}

it.each([
  ['probe', 0, /does not show its version and size.* - unknown RangeStream: supported/],
  ['usage', 0, /size unknown, since this user may not ask/],
  ['usage --exact', 2, /asks before it reads a database of unknown size/],
  ['history configmaps -n a --deleted', 1, /were not searched.*--yes/],
  ['history configmaps -n a --deleted --yes', 0, /lost/],
  ['recover configmap lost -n a', 1, /^(?!.*older snapshot).*Did not search the history.*--yes/],
  ['recover configmap lost -n a --yes', 0, /name: lost/],
])('runs %s without the status', async (command, wantedCode, wantedText) => {
  const { code, text } = await run(command);
  expect(text).toMatch(wantedText);
  expect(text).not.toMatch(/role with read access|no answer/);
  expect(code).toBe(wantedCode);
});

it('asks before it reads a database of unknown size', async () => {
  const confirm = vi.fn(() => Promise.resolve(false));
  expect((await run('resources --storage', { confirm })).text).toContain('nothing was read');
  expect(confirm).toHaveBeenCalledWith(expect.stringContaining('size is unknown'));
});

it('connects the editor, and calls the version unknown', async () => {
  const connected = await connectTo(await server.start(), etcd.endpoint);
  expect(statusLine(connected)).toMatch(/^Connected .*etcd of unknown version/);
  const { tooltip } = statusView({ status: connected, trusted: true, serverGone: false });
  expect(tooltip).toContain('etcd of unknown version');
});
