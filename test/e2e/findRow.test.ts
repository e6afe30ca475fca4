/** From a connection that lacks its user to the broken Pods of a node. */
import { afterAll, describe, expect, it } from 'vitest';
import { etcdMissing, startEtcd, type RunningEtcd } from '#test/etcd/etcdServer';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { ListPanel } from './support/panel';
import { editorShows } from './support/parts';

const running = { running: {} };
const crashing = { waiting: { reason: 'CrashLoopBackOff' } };
const pods = [
  ['healthy', 'node-1', running],
  ['crashing', 'node-1', crashing],
  ['elsewhere', 'node-2', crashing],
] as const;

const stored = (kind: string, name: string, rest: object): string =>
  JSON.stringify({ apiVersion: 'v1', kind, metadata: { name, namespace: 'web' }, ...rest });

describe.skipIf(etcdMissing('3.7'))('on an etcd that now requires a user', () => {
  let etcd: RunningEtcd | undefined;
  afterAll(async () => {
    await etcd?.stop();
  });
  const prepare = async () => {
    etcd = await startEtcd('3.7', { auth: { rootPassword: 'root-pass', users: [] } });
    for (const [name, nodeName, state] of pods) {
      const spec = { nodeName, containers: [{ name: 'app' }] };
      const status = { phase: 'Running', containerStatuses: [{ name: 'app', state }] };
      await etcd.writer.put(`/registry/pods/web/${name}`, stored('Pod', name, { spec, status }));
    }
    await etcd.writer.put(
      '/registry/secrets/web/login',
      stored('Secret', 'login', { data: { password: 'c2VzYW1l' } }),
    );
    return { settings: { 'etcdList.connections': [{ name: 'lab', endpoints: [etcd.endpoint] }] } };
  };

  describeVSCode(
    [newestVSCode],
    { name: 'finding a row', newWindow: false, prepare },
    (workbench) => {
      it('asks for the user, and finds the Pods of a node that are not running', async () => {
        const code = workbench();
        const panel = await ListPanel.open(code);
        await panel.button('Connect to lab').click();
        await code.quickInput.getByText(/This etcd requires a user/).waitFor();
        await code.answer('root');
        await code.quickInput.getByText(/Password of etcd user "root"/).waitFor();
        await code.answer('root-pass');
        await panel.connectedTo('lab');
        await panel.ask({ labels: 'spec.nodeName=node-1' });
        await panel.button('Move to Fields').click();
        await panel.run();
        await panel.field('Filter').fill('!Running !Completed');
        await panel.frame.getByText('1 of 2 rows').waitFor();
        expect(await panel.row('crashing').innerText()).toContain('CrashLoopBackOff');
      });

      it('reveals a masked Secret from the palette', async () => {
        const code = workbench();
        const panel = await ListPanel.find(code);
        await panel.field('Filter').fill('');
        await panel.run({ resource: 'secrets', fields: '' });
        await panel.row('login').getByRole('gridcell').nth(1).click();
        expect(await editorShows(code, 'kind: Secret')).not.toContain('c2VzYW1l');
        await code.palette('etcd LIST: Reveal Secret values');
        await editorShows(code, 'c2VzYW1l');
      });
    },
  );
});
