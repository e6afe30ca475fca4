import { readFileSync } from 'node:fs';
import { connect as connectTls } from 'node:tls';
import { describe, expect, it, onTestFinished } from 'vitest';
import { etcdMissing, startEtcd } from '#test/etcd/etcdServer';
import type { EtcdOptions, RunningEtcd } from '#test/etcd/etcdServer';
import { EtcdWriter } from '#test/etcd/etcdWriter';
import { setup, sharedEtcd } from '#test/etcd/sharedEtcd';
import { makeCertificates } from '#test/network/certificates';
import { waitFor } from '#test/waitFor';

const version = '3.7';

async function start(options?: EtcdOptions): Promise<RunningEtcd> {
  // Own etcd: these are the tests of starting, pausing and killing one.
  const etcd = await startEtcd(version, options);
  onTestFinished(() => etcd.stop());
  return etcd;
}

describe.skipIf(etcdMissing(version))('startEtcd', () => {
  it('starts that version, and accepts raw bytes, batches, deletes and compactions', async () => {
    const etcd = await start();
    const metrics = await (await fetch(`${etcd.metricsUrl}/metrics`)).text();
    expect(metrics.includes(`server_version="${version}.`)).toBe(true);

    const { writer } = etcd;
    expect(await writer.put(Uint8Array.of(0, 0xff), Uint8Array.of(0xc3, 0x28))).toBe(2n);
    const entries = Array.from({ length: 2500 }, (_, i) => [`/a/${i}`, 'x'] as const);
    expect(await writer.bulkLoad(entries)).toBe(27n);
    expect(
      await writer.txn([
        ['/b', '1'],
        ['/c', '2'],
      ]),
    ).toBe(28n);
    expect(await writer.delete('/b')).toBe(29n);
    expect(await writer.deletePrefix('/a/')).toBe(30n);
    await writer.compact(30n);
    expect(await writer.revision()).toBe(30n);
  });

  it('stops answering when paused, and loses nothing when killed and restarted', async () => {
    const etcd = await start();
    await etcd.writer.put('/a', '1');
    const silence = () =>
      fetch(`${etcd.metricsUrl}/health`, { signal: AbortSignal.timeout(300) }).then(
        () => undefined,
        () => 'silent',
      );
    await etcd.pause();
    const held = etcd.writer.put('/a', '2');
    expect(await Promise.race([held.then(() => 'answered'), silence()])).toBe('silent');
    etcd.resume();
    expect(await held).toBe(3n);

    await etcd.kill();
    await expect(fetch(etcd.metricsUrl)).rejects.toThrow();
    await etcd.restart();
    const after = await waitFor(() => etcd.writer.revision(), { timeoutMs: 20_000 });
    expect(after).toBe(3n);
  });

  it('requires a password once authentication is on', async () => {
    const etcd = await start({
      auth: { rootPassword: 'r', users: [{ name: 'u', password: 'p', readPrefix: '/a/' }] },
    });
    expect(await etcd.writer.put('/a/1', '1')).toBe(2n);
    for (const auth of [undefined, { username: 'u', password: 'p' }]) {
      const other = new EtcdWriter({ endpoint: etcd.url, ...(auth && { auth }) });
      await expect(other.put('/a/1', '2')).rejects.toThrow();
      other.close();
    }
  });
});

describe.skipIf(etcdMissing(version))('etcd over TLS', () => {
  it('requires a client certificate signed by its CA', async () => {
    const certificates = makeCertificates();
    onTestFinished(() => {
      certificates.remove();
    });
    const etcd = await start({ tls: { certificates, mode: 'mutual' } });
    expect(await etcd.writer.put('/a', '1')).toBe(2n);

    const shake = (ca: string, client: boolean): Promise<unknown> => {
      const [host, port] = etcd.endpoint.split(':');
      const socket = connectTls({
        host,
        port: Number(port),
        ca: readFileSync(ca),
        ALPNProtocols: ['h2'],
        ...(client && {
          cert: readFileSync(certificates.clientCert),
          key: readFileSync(certificates.encryptedClientKey),
          passphrase: certificates.passphrase,
        }),
      });
      return new Promise((resolve, reject) => {
        // An HTTP/2 server starts by sending its settings. One that refuses the client closes the
        // socket.
        socket.once('data', () => {
          resolve('greeted');
        });
        socket.once('close', () => {
          resolve('closed');
        });
        socket.once('error', reject);
      }).finally(() => socket.destroy());
    };
    await expect(shake(certificates.ca, true)).resolves.toBe('greeted');
    await expect(shake(certificates.wrongCa, true)).rejects.toThrow(/certificate|signature/);
    await expect(shake(certificates.ca, false)).rejects.toThrow(/certificate|alert/);
  });
});

describe.skipIf(etcdMissing(version))('the shared etcd', () => {
  it('gives each caller its own prefix, and outlives the setup of another stage', async () => {
    const first = sharedEtcd(version);
    const stop = await setup();
    const second = sharedEtcd(version);
    onTestFinished(() => {
      first.close();
      second.close();
    });
    await stop();
    expect(second.endpoint).toBe(first.endpoint);
    expect(second.root).not.toBe(first.root);
    const written = await first.writer.put(`${first.root}/a`, '1');
    expect(await second.writer.revision()).toBeGreaterThanOrEqual(written);
  });
});
