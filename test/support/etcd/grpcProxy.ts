/** etcd's own gRPC proxy, until the test ends. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { onTestFinished } from 'vitest';
import { etcdBinary, type EtcdVersion } from './etcdServer';
import { reservePort } from '../network/ports';
import { waitFor } from '../waitFor';

/** Returns the proxy's endpoint. */
export async function startGrpcProxy(version: EtcdVersion, target: string): Promise<string> {
  const port = await reservePort();
  const endpoint = `127.0.0.1:${port}`;
  const args = ['grpc-proxy', 'start', `--endpoints=${target}`, `--listen-addr=${endpoint}`];
  // The proxy dials its advertised address, and exits if nothing answers there.
  args.push(`--advertise-client-url=${endpoint}`);
  const child = spawn(etcdBinary(version)!, args, { stdio: 'ignore' });
  const gone = once(child, 'exit');
  onTestFinished(async () => {
    child.kill('SIGKILL');
    await gone;
  });
  const listens = async (): Promise<true> => {
    const socket = connect(port, '127.0.0.1');
    await once(socket, 'connect');
    socket.destroy();
    return true;
  };
  await waitFor(listens, { what: 'the proxy' });
  return endpoint;
}
