import { generateKeyPairSync } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { issueCertificate, type Identity } from './x509';

/** Paths of PEM files in one folder, made for one test run and valid for two days. */
export interface Certificates {
  readonly dir: string;
  readonly ca: string;
  /** A CA of the same name that signed nothing here. */
  readonly wrongCa: string;
  /** For 127.0.0.1 and localhost. */
  readonly serverCert: string;
  readonly serverKey: string;
  /** Its common name is `root`, so it also works as an etcd user. */
  readonly clientCert: string;
  readonly clientKey: string;
  /** The same client key as encrypted PKCS #8. */
  readonly encryptedClientKey: string;
  readonly passphrase: string;
  remove(): void;
}

export function makeCertificates(): Certificates {
  const dir = mkdtempSync(join(tmpdir(), 'etcd-list-certs-'));
  const at = (file: string): string => join(dir, file);
  const make = (name: string, commonName: string, issuer?: Identity): Identity => {
    const subject = { commonName, ...generateKeyPairSync('ec', { namedCurve: 'P-256' }) };
    writeFileSync(at(`${name}.key`), subject.privateKey.export({ type: 'pkcs8', format: 'pem' }));
    writeFileSync(at(`${name}.crt`), issueCertificate(subject, issuer ?? subject));
    return subject;
  };
  const ca = make('ca', 'etcd-list test CA');
  make('wrong-ca', 'etcd-list test CA');
  make('server', 'localhost', ca);
  const client = make('client', 'root', ca);

  const passphrase = 'open sesame';
  const encrypted = client.privateKey.export({
    type: 'pkcs8',
    format: 'pem',
    cipher: 'aes-256-cbc',
    passphrase,
  });
  writeFileSync(at('client-encrypted.key'), encrypted);
  return {
    dir,
    ca: at('ca.crt'),
    wrongCa: at('wrong-ca.crt'),
    serverCert: at('server.crt'),
    serverKey: at('server.key'),
    clientCert: at('client.crt'),
    clientKey: at('client.key'),
    encryptedClientKey: at('client-encrypted.key'),
    passphrase,
    remove: () => {
      rmSync(dir, { recursive: true, force: true });
    },
  };
}
