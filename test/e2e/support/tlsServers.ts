import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { createServer, type Server } from 'node:tls';
import { beforeAll } from 'vitest';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { issueCertificate, type Identity } from '#test/network/x509';
import type { Settings } from './codeServer';

const makeIdentity = (commonName: string, namedCurve: string): Identity => ({
  commonName,
  ...generateKeyPairSync('ec', { namedCurve }),
});

const SERVERS = [
  { name: 'mutual', curve: 'P-256', requestCert: true },
  { name: 'p521', curve: 'P-521', requestCert: false },
];

/**
 * Runs two TLS servers in front of an empty demo etcd during this file's tests. The result gives the
 * settings with their connections, which have the CA but no client certificate.
 */
export function useTlsServers(): () => Settings {
  const connections: object[] = [];
  beforeAll(async () => {
    const etcd = await startDemoEtcd();
    const etcdPort = Number(etcd.endpoint.split(':')[1]);
    const folder = mkdtempSync(join(tmpdir(), 'etcd-list-ca-'));
    const issuer = makeIdentity('etcd-list test CA', 'P-256');
    const ca = join(folder, 'ca.crt');
    writeFileSync(ca, issueCertificate(issuer, issuer));
    const servers: Server[] = [];
    for (const { name, curve, requestCert } of SERVERS) {
      const subject = makeIdentity('localhost', curve);
      const key = subject.privateKey.export({ type: 'pkcs8', format: 'pem' });
      const cert = issueCertificate(subject, issuer);
      const server = createServer({ key, cert, requestCert, ALPNProtocols: ['h2'] }, (socket) => {
        pipeline(socket, connect(etcdPort, '127.0.0.1'), socket, () => socket.destroy());
      });
      servers.push(server);
      await once(server.listen(0, '127.0.0.1'), 'listening');
      const { port } = server.address() as AddressInfo;
      connections.push({ name, endpoints: [`https://127.0.0.1:${port}`], tls: { ca } });
    }
    return async () => {
      for (const server of servers) server.close();
      await etcd.stop();
      rmSync(folder, { recursive: true });
    };
  });
  return () => ({ 'etcdList.connections': connections });
}
