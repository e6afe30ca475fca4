/** Compacts the etcd of the cluster, and saves a snapshot of it. */
import { readFileSync, writeFileSync } from 'node:fs';
import { Etcd3 } from 'etcd3';
import type { Cluster } from './setup';

export async function compactAndSave(
  { etcdUrl, certificates }: Pick<Cluster, 'etcdUrl' | 'certificates'>,
  revision: number,
  file: string,
): Promise<void> {
  const client = new Etcd3({
    hosts: etcdUrl,
    credentials: {
      rootCertificate: readFileSync(certificates.ca),
      certChain: readFileSync(certificates.clientCert),
      privateKey: readFileSync(certificates.clientKey),
    },
    // Node.js refuses an IP address as the server's name.
    grpcOptions: { 'grpc.ssl_target_name_override': 'localhost' },
  });
  try {
    await client.kv.compact({ revision, physical: true }).catch((error: unknown) => {
      // The API server compacts too, every five minutes.
      if (!String(error).includes('has been compacted')) throw error;
    });
    const stream = await client.maintenance.snapshot();
    const parts: Buffer[] = [];
    await new Promise<void>((resolve, reject) => {
      stream.on('data', ({ blob }) => parts.push(blob));
      stream.on('error', reject).on('end', resolve);
    });
    writeFileSync(file, Buffer.concat(parts));
  } finally {
    client.close();
  }
}
