/** Gives the true reason for each refused certificate, and blames the CA's file only if it is wrong. */
import { generateKeyPairSync } from 'node:crypto';
import { createServer, type TlsOptions } from 'node:tls';
import { expect, it } from 'vitest';
import { secureContext } from '#engine/etcd/secureContext';
import { connect } from '#engine/etcd/connect';
import { examineConnection } from '#engine/sources/doctor/examineConnection';
import type { DiagnosedConnection } from '#engine/sources/doctor/model';
import { kubeconfigText, listen } from '#test/apiServer/fakeApiServer';
import { issueCertificate, type CertificateOptions } from '#test/network/x509';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';

const onCurve = (commonName: string, namedCurve = 'P-256') => ({
  commonName,
  ...generateKeyPairSync('ec', { namedCurve }),
});
const withRsa = (commonName: string, modulusLength: number) => ({
  commonName,
  ...generateKeyPairSync('rsa', { modulusLength }),
});
const keyOf = ({ privateKey }: ReturnType<typeof onCurve>) =>
  privateKey.export({ type: 'pkcs8', format: 'pem' });

interface Setup {
  readonly ca?: ReturnType<typeof onCurve>;
  readonly server?: ReturnType<typeof onCurve>;
  readonly ofCa?: CertificateOptions;
  readonly ofServer?: CertificateOptions;
  readonly tls?: TlsOptions;
}

/** Starts a TLS server that accepts weak keys. Returns its address, and the CA that signed its certificate. */
async function serve({ ca = onCurve('birch'), server = onCurve('etcd'), ...options }: Setup) {
  const listener = createServer({
    key: keyOf(server),
    cert: issueCertificate(server, ca, options.ofServer),
    ciphers: 'DEFAULT@SECLEVEL=0',
    ALPNProtocols: ['h2'],
    ...options.tls,
  });
  listener.on('secureConnection', (socket) => socket.on('error', () => undefined).end());
  const endpoint = `127.0.0.1:${await listen(listener)}`;
  return { endpoint, authority: issueCertificate(ca, ca, options.ofCa) };
}

async function diagnose(setup: Setup) {
  const { endpoint, authority } = await serve(setup);
  const subject = {
    endpoints: [endpoint],
    root: '/registry',
    timeoutMs: 60_000,
    open: connect,
    words: { ca: '--cacert' } as DiagnosedConnection['words'],
    tls: { rootCertificate: Buffer.from(authority) },
  };
  const { signal } = new AbortController();
  const [found] = await Array.fromAsync(examineConnection(subject, signal, Date.now()));
  const { outcome, text } = found!.checks.find(({ name }) => name === 'TLS')!;
  return { ...found!, outcome, said: `${text}. ${found!.fix}` };
}

const shortKey: Setup = { server: withRsa('etcd', 1024) };
const sha1: Setup = { ofServer: { hash: 'sha1' } };

it.each<[string, Setup, RegExp]>([
  ['a key of 1,024 bits', shortKey, /^refused \(EE certificate key too weak\).*2,048 bits/],
  [
    'a CA with a weak key',
    { ca: onCurve('twig', 'prime192v1') },
    /CA certificate key too weak.*2,048/,
  ],
  ['a certificate for clients', { ofServer: { isOnlyForClients: true } }, /purpose.*serverAuth/],
  ['a signature with SHA-1', sha1, /digest algorithm too weak.*Check the certificates of/],
  [
    'a name that the CA may not sign',
    { ofCa: { permittedDomain: 'a.example' } },
    /^refused \(permitted subtree violation\)/,
  ],
  [
    'an expired certificate',
    { ofServer: { isExpired: true } },
    /^expired.*Renew the certificate of the server/,
  ],
  [
    'a certificate of tomorrow',
    { ofServer: { startsTomorrow: true } },
    /^not valid before.*clocks/,
  ],
  ['a CA of tomorrow', { ofCa: { startsTomorrow: true } }, /^its CA is not valid yet.*clocks/],
])('names %s, and asks for no other CA', async (_, setup, reason) => {
  const found = await diagnose(setup);
  expect(found).toMatchObject({ outcome: 'failed', speaksTls: true, field: 'endpoints' });
  expect(found.said).toMatch(reason);
  expect(found.said).not.toContain('--cacert');
});

it('names an expired CA, and asks for its file', async () => {
  const found = await diagnose({ ofCa: { isExpired: true } });
  expect(found.field).toBe('ca');
  expect(found.said).toMatch(/^its CA has expired.*dates of the CA/);
});

it.each<[string, Setup]>([
  ['an RSA key of 2,048 bits', { server: withRsa('etcd', 2048) }],
  ['a P-384 key', { server: onCurve('etcd', 'P-384') }],
  ['a CA that may sign its name', { ofCa: { permittedDomain: 'localhost' } }],
])('accepts %s', async (_, setup) => {
  expect(await diagnose(setup)).toMatchObject({ outcome: 'ok', speaksTls: true });
});

it('does not suggest http:// for a server that has only an old TLS', async () => {
  const found = await diagnose({ tls: { minVersion: 'TLSv1', maxVersion: 'TLSv1.1' } });
  expect(found.said).toMatch(/^the handshake failed \(.*protocol version\).*TLS settings/);
  expect(found.speaksTls).toBeUndefined();
});

it.each<[string, Setup, RegExp]>([
  ['a weak key', shortKey, /key too weak.*2,048 bits/s],
  ['SHA-1', sha1, /TLS connection .* failed \(CA signature digest/s],
])('names %s when a list from etcd fails', async (_, setup, reason) => {
  const { endpoint, authority } = await serve(setup);
  const ca = `${tempFolder({ 'ca.crt': authority })}/ca.crt`;
  const flags = ['--endpoints', `https://${endpoint}`, '--cacert', ca];
  expect((await runCommand(['get', 'pods', ...flags])).stderr).toMatch(reason);
});

it('names a weak key when a list from a context fails', async () => {
  const { endpoint, authority } = await serve(shortKey);
  const cluster = {
    server: `https://${endpoint}`,
    'certificate-authority-data': Buffer.from(authority).toString('base64'),
  };
  const home = tempFolder({ config: kubeconfigText(cluster) });
  const args = ['get', 'pods', '--kubeconfig', `${home}/config`];
  const { stderr } = await runCommand(args, { env: { PATH: home } });
  expect(stderr).toMatch(/key too weak.*2,048 bits/s);
});

it('blames a client key only for its own fault', () => {
  const client = withRsa('root', 1024);
  const load = (certificate: string) => () =>
    secureContext({
      clientCertificate: Buffer.from(certificate),
      clientKey: Buffer.from(keyOf(client)),
    });
  const whole = issueCertificate(client, onCurve('birch'));
  expect(load(whole)).toThrow(/^The client key is too weak: .* 2,048 bits\.$/);
  expect(load(whole.slice(0, 200))).toThrow(/^The certificates cannot be used: [\w ]+\.$/);
});
