/** Judges the certificates of both sides once a TLS connection is open, or was refused. */
import { X509Certificate } from 'node:crypto';
import type { TLSSocket } from 'node:tls';
import { cellText } from '#common/text/escape';
import type { DiagnosedConnection, DoctorFinding } from './model';

type Subject = Pick<DiagnosedConnection, 'tls' | 'words' | 'certificateFile'>;

/** Checks the server's certificate, and suggests a fix. `host` is the name or address that it must hold. */
export function serverCertificate(
  socket: TLSSocket,
  host: string,
  subject: Subject,
  now: number,
): DoctorFinding {
  const certificate = socket.getPeerX509Certificate();
  if (certificate === undefined) return { text: 'encrypted, without a certificate' };

  const about = `certificate for ${certificateNames(certificate)}; signed by ${signerOf(certificate)}; valid until ${lastDay(certificate)}`;
  if (socket.authorized) return { text: about };
  if (subject.tls?.skipVerify === true) return { text: `${about}; not verified`, skipped: true };

  // Node.js has the code here, though the type says an error.
  const problem = String(socket.authorizationError);
  const { tls, words } = subject;
  switch (problem) {
    case 'ERR_TLS_CERT_ALTNAME_INVALID':
      return {
        text: `not for ${host}: ${about}`,
        field: 'serverName',
        fix: `Connect with a name or address that is in the certificate, or set one in ${words.serverName}.`,
      };
    case 'CERT_HAS_EXPIRED':
      return {
        text: `expired: ${about}`,
        fix: 'Renew the certificate of the server. With kubeadm: kubeadm certs renew etcd-server, then restart etcd.',
      };
    case 'CERT_NOT_YET_VALID':
      return {
        text: `not valid before ${dayOf(new Date(certificate.validFrom))}: ${about}`,
        fix: `Check the clocks: here it is ${dayOf(new Date(now))}.`,
      };
    default:
      return {
        text: `not trusted (${problem}): ${about}`,
        field: 'ca',
        fix:
          tls?.rootCertificate === undefined
            ? `Set ${words.ca} to the certificate of the CA ${signerOf(certificate)}.`
            : `This CA did not sign it. Set ${words.ca} to the certificate of ${signerOf(certificate)}.`,
      };
  }
}

/** Explains the server's TLS alert about a missing or refused client certificate, and suggests a fix. */
export function clientCertificate(
  reason: string,
  { tls, words, certificateFile }: Subject,
  now: number,
): DoctorFinding {
  if (tls?.clientCertificate === undefined) {
    return {
      field: 'clientCertificate',
      text: `the server requires a client certificate (${cellText(reason)})`,
      fix: `Set ${words.clientCertificate} to a certificate that the server trusts. With kubeadm: healthcheck-client.crt and .key in /etc/kubernetes/pki/etcd.`,
    };
  }

  const named = `the client certificate${certificateFile ? ` ${cellText(certificateFile)}` : ''}`;
  const expired = expiredOn(tls.clientCertificate, now);
  if (expired !== undefined) {
    return {
      field: 'clientCertificate',
      text: `${named} expired on ${expired}`,
      fix: `Renew ${named}.${kubeadmRenewal(certificateFile)}`,
    };
  }

  return {
    field: 'clientCertificate',
    text: `the server refuses ${named} (${cellText(reason)})`,
    fix: `Set ${words.clientCertificate} to a client certificate signed by this etcd's CA, with the usage clientAuth.`,
  };
}

/** kubeadm's files that can serve as etcd's client certificate, and how to renew each. */
const KUBEADM_RENEWALS: readonly (readonly [RegExp, string])[] = [
  [/\bapiserver-etcd-client\.crt$/, 'apiserver-etcd-client, then restart the API server'],
  [/\bhealthcheck-client\.crt$/, 'etcd-healthcheck-client'],
  [/\betcd[/\\]server\.crt$/, 'etcd-server, then restart etcd'],
  [/\betcd[/\\]peer\.crt$/, 'etcd-peer, then restart etcd'],
];

function kubeadmRenewal(file = ''): string {
  const renewal = KUBEADM_RENEWALS.find(([pattern]) => pattern.test(file))?.[1];
  return renewal === undefined ? '' : ` With kubeadm: kubeadm certs renew ${renewal}.`;
}

// Describes certificates in the words of a person who has to replace one.

const SHOWN_NAMES = 6;

/** Lists the names that a certificate is valid for, such as `cp-1, 10.0.0.5`. */
function certificateNames({ subjectAltName, subject }: X509Certificate): string {
  const names = (subjectAltName ?? '')
    .split(', ')
    .map((name) => name.replace(/^(?:DNS|IP Address|URI|email):/, ''))
    .filter((name) => name !== '');
  if (names.length === 0) return `no names (subject ${commonName(subject)})`;

  const more = names.length - SHOWN_NAMES;
  const shown = cellText(names.slice(0, SHOWN_NAMES).join(', '));
  return more > 0 ? `${shown} and ${more} more` : shown;
}

const signerOf = ({ issuer }: X509Certificate): string => commonName(issuer);

/** Quotes the CN of a subject or issuer, or all its attributes if it has none. Takes one attribute on each line. */
function commonName(attributes: string | undefined): string {
  const lines = (attributes ?? '').split('\n');
  const name = lines.find((line) => line.startsWith('CN='))?.slice(3) ?? lines.join(', ');
  return JSON.stringify(cellText(name));
}

/** The day on which the certificate expires, in UTC. */
const lastDay = ({ validTo }: X509Certificate): string => dayOf(new Date(validTo));

const dayOf = (date: Date): string => date.toISOString().slice(0, 10);

/** The day on which a certificate expired. Undefined if it is still valid, or the file has none. */
export function expiredOn(pem: Uint8Array, now: number): string | undefined {
  try {
    const certificate = new X509Certificate(Buffer.from(pem));
    return Date.parse(certificate.validTo) < now ? lastDay(certificate) : undefined;
  } catch {
    return undefined;
  }
}
