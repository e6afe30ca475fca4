/** Requests about the connection: connect, demo, disconnect, status, probe, gate. */
import { basename } from 'node:path';
import { bytesText, thousands } from '#common/text/numbers';
import { DEFAULT_ROOT } from '#engine/kube/resources/resources';
import type { ConnectParams } from '#protocol/model';
import {
  contextSource,
  type ConnectContextParams,
  type ConnectSnapshotParams,
} from '#protocol/connections/sources';
import type { Replacement } from '#protocol/connections/status';
import { openSource, type EtcdAddress, type etcdOpener } from '#engine/sources/openSource';
import { accessVariables } from '../connections/accessFlags';
import { loadEncryptionFile, readerConfig, type ReadFile } from '../connections/connectionConfig';
import type { Opening } from '../connections/connectionHolder';
import { clientOptions } from '../connections/etcd/clientOptions';
import type { StartDemo } from '../connections/demoProcess';
import { EtcdConnection } from '../connections/etcd/etcdConnection';
import type { LoginNotices } from '../connections/loginNotices';
import type { Progress, StartProgress } from '../editor/progress';
import type { Router } from '../requests/router';
import { SnapshotConnection } from '../connections/snapshotConnection';
import { withTlsAdvice } from '../connections/etcd/tlsAdvice';
import type { ConnectionConfig } from '#engine/etcd/connect';
import type { Services } from '../requests/services';

export interface ConnectionDeps extends Services {
  readonly etcdOpener: typeof etcdOpener;
  readonly readFile: ReadFile;
  readonly startDemo: StartDemo;
  readonly startProgress: StartProgress;
  readonly logins: LoginNotices;
}

export function registerConnection(router: Router, deps: ConnectionDeps): void {
  const { holder } = deps;
  router.handle('etcdList/connect', (params, { signal }) =>
    holder.replace(params.connection.name, openConfigured(params, deps), signal),
  );
  router.handle('etcdList/connectDemo', ({ pods }, { signal }) =>
    withProgress(deps.startProgress('Starting the demo cluster'), signal, (combined, progress) => {
      progress.report(`${thousands(pods)} pods`);
      return holder.replaceByDemo(openDemo(pods, deps), combined);
    }),
  );
  router.handle('etcdList/connectContext', (params, { signal }) =>
    holder.replace(params.name ?? params.context, openContext(params, deps), signal),
  );
  router.handle('etcdList/connectSnapshot', (params, { signal }) =>
    withProgress(deps.startProgress('Reading the snapshot'), signal, (combined, progress) =>
      holder.replace(snapshotName(params), openSnapshot(params, progress, deps), combined),
    ),
  );
  router.handle('etcdList/disconnect', () => holder.disconnect());
  router.handle('etcdList/status', () => holder.status);
  router.handle('etcdList/accessVariables', async () => {
    const access = holder.current?.access;
    await holder.current?.requireSameCluster?.();
    return access && 'reader' in access ? accessVariables(access) : null;
  });
  router.handle('etcdList/probe', (_, { signal }) => holder.probe(signal));
  router.handle('etcdList/renameConnection', ({ name }, { connection }) => {
    connection.rename(name);
    return holder.status;
  });
  router.handle('etcdList/setRangeStreamGate', ({ on }) => {
    holder.setGate(on);
    return holder.status;
  });
}

async function withProgress<T>(
  progress: Progress,
  signal: AbortSignal,
  work: (signal: AbortSignal, progress: Progress) => Promise<T>,
): Promise<T> {
  try {
    return await work(AbortSignal.any([signal, progress.signal]), progress);
  } finally {
    progress.end();
  }
}

function openConfigured(params: ConnectParams, deps: ConnectionDeps): Opening {
  return async (signal, onChange) => {
    const { connection: access, address } = params;
    const { root = DEFAULT_ROOT, tls } = access;
    const config = await readerConfig(params, deps.readFile, signal);
    const encryption = await loadEncryptionFile(access, deps.readFile, signal);
    const openEtcd = await deps.etcdOpener(
      { ...etcdAddress(config, deps), root, encryption },
      deps,
    );
    const explain = (error: unknown): unknown => withTlsAdvice(error, tls);
    const open = (name: string, changed: () => void, replaced?: Replacement): EtcdConnection => {
      const opened: EtcdConnection = new EtcdConnection({
        name,
        id: { kind: 'etcd', id: name, ...(address !== undefined && { address }) },
        source: openEtcd(),
        access,
        clock: deps.clock,
        onChange: changed,
        onReplaced: (replacement) => {
          deps.log.info(replacement.sentence);
          deps.holder.takeOver(opened, (next) => open(opened.name, next, replacement));
        },
        replaced,
        explain,
      });
      return opened;
    };

    try {
      return open(access.name, onChange);
    } catch (error) {
      throw explain(error);
    }
  };
}

function openDemo(pods: number, deps: ConnectionDeps): Opening {
  return async (signal, onChange) => {
    const demo = await deps.startDemo(pods, signal);
    const access = { endpoints: [demo.endpoint] };
    const stop = (): void => demo.stop();
    try {
      const source = (await deps.etcdOpener(etcdAddress(access, deps), deps))();
      const named = { name: 'demo', id: { kind: 'demo', id: 'demo' } } as const;
      const opened = new EtcdConnection({
        ...named,
        source,
        access,
        clock: deps.clock,
        onChange,
        stop,
      });
      demo.onEnded(() => {
        const sentence = 'The demo cluster stopped unexpectedly. Start it again.';
        deps.holder.lost(opened, { code: 'etcd', sentence });
      });
      return opened;
    } catch (error) {
      stop();
      throw error;
    }
  };
}

function openContext(
  { context, kubeconfig, name = context }: ConnectContextParams,
  deps: ConnectionDeps,
): Opening {
  return async (_, onChange) => {
    const { settings, holder, clock } = deps;
    const { ContextConnection } = await import('../connections/contextConnection');
    const showLogin = deps.logins(name);
    const client = clientOptions(settings, holder.shutdown, clock, { kubeconfig, showLogin });
    const source = await openSource({ kind: 'context', name: context, client }, deps);
    const id = contextSource(context, kubeconfig);
    return new ContextConnection({ name, id, source, clock, onChange }, { context, kubeconfig });
  };
}

const snapshotName = ({ name, path }: ConnectSnapshotParams): string => name ?? basename(path);

function openSnapshot(
  params: ConnectSnapshotParams,
  progress: Progress,
  deps: ConnectionDeps,
): Opening {
  const { path, root = DEFAULT_ROOT, encryptionConfig, skipsDamage = false } = params;
  return async (signal, onChange) => {
    const encryption = await loadEncryptionFile({ encryptionConfig }, deps.readFile, signal);
    const onProgress = (bytes: number, step: string): void =>
      progress.report(`${step} ${bytesText(bytes)}`);
    const options = { byteBudget: byteBudget(deps), signal, onProgress, skipsDamage };
    const source = await openSource({ kind: 'snapshot', path, root, encryption, ...options }, deps);
    const id = { kind: 'snapshot', id: path } as const;
    const parts = { name: snapshotName(params), id, source, clock: deps.clock, onChange };
    return new SnapshotConnection(parts, { snapshot: path, encryptionConfig, skipsDamage });
  };
}

const byteBudget = ({ settings }: ConnectionDeps): number =>
  settings.current.byteBudgetMiB * 1024 ** 2;

function etcdAddress(config: ConnectionConfig, deps: ConnectionDeps): EtcdAddress {
  const { settings, log } = deps;
  const deadlineMs = (): number => settings.current.deadlineSeconds * 1000;
  return {
    kind: 'etcd',
    config: { ...config, byteBudget: byteBudget(deps), deadlineMs, log },
    root: DEFAULT_ROOT,
    encryption: undefined,
  };
}
