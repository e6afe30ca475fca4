/** Judges the certificates of both sides once a TLS connection is open, or was refused. */
import { X509Certificate } from 'node:crypto';
import type { TLSSocket } from 'node:tls';
import { cellText } from '#common/text/escape';
import { asSentence } from '#common/text/sentences';
import { errorText } from '#engine/etcd/errors';
import { REPLACE_WEAK_KEY, tlsFault } from '#engine/etcd/tlsErrors';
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
  const code = String(socket.authorizationError);
  const { tls, words } = subject;
  if (code === 'CERT_HAS_EXPIRED' || code === 'CERT_NOT_YET_VALID') {
    return outOfDate(certificate, code, about, now);
  }

  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    return {
      text: `not for ${host}: ${about}`,
      field: 'serverName',
      fix: `Connect with a name or address that is in the certificate, or set one in ${words.serverName}.`,
    };
  }

  const message = verificationReason(socket);
  switch (tlsFault(message)) {
    case 'untrustedServer':
      return {
        text: `not trusted (${code}): ${about}`,
        field: 'ca',
        fix:
          tls?.rootCertificate === undefined
            ? `Set ${words.ca} to the certificate of the CA ${signerOf(certificate)}.`
            : `This CA did not sign it. Set ${words.ca} to the certificate of ${signerOf(certificate)}.`,
      };
    case 'weakServerKey':
      return { text: `refused (${message}): ${about}`, fix: asSentence(REPLACE_WEAK_KEY) };
    default:
      return {
        text: `refused (${message}): ${about}`,
        fix:
          code === 'INVALID_PURPOSE'
            ? "Check that the server's certificate has the usage serverAuth, and that its CA may sign certificates."
            : 'Check the certificates of the server and its CA.',
      };
  }
}

/** Why the chain of certificates is refused. The socket has only a code, and many reasons share `UNSPECIFIED`. */
function verificationReason(socket: TLSSocket): string {
  const { ssl } = socket as unknown as { ssl: { verifyError(): unknown } };
  return cellText(errorText(ssl.verifyError()));
}

/** Explains an error about dates, which may be those of the server's certificate or of a CA's. */
function outOfDate(
  { validFromDate, validToDate }: X509Certificate,
  code: 'CERT_HAS_EXPIRED' | 'CERT_NOT_YET_VALID',
  about: string,
  now: number,
): DoctorFinding {
  if (code === 'CERT_NOT_YET_VALID') {
    const isOwn = validFromDate.getTime() > now;
    const problem = isOwn ? `not valid before ${dayOf(validFromDate)}` : 'its CA is not valid yet';
    return {
      text: `${problem}: ${about}`,
      fix: `Check the clocks: here it is ${dayOf(new Date(now))}.`,
    };
  }

  if (validToDate.getTime() > now) {
    return {
      text: `its CA has expired: ${about}`,
      field: 'ca',
      fix: "Check the dates of the CA's certificate, and of any intermediate that the server sends.",
    };
  }

  return {
    text: `expired: ${about}`,
    fix: 'Renew the certificate of the server. With kubeadm: kubeadm certs renew etcd-server, then restart etcd.',
  };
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
const lastDay = ({ validToDate }: X509Certificate): string => dayOf(validToDate);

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
