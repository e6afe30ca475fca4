/** Tests the certificate with which the API server connects to etcd. Ours may be another one. */
import { cellText } from '#common/text/escape';
import { ConnectionConfigError } from '#engine/etcd/configError';
import type { Endpoint } from '#engine/etcd/endpoints';
import { secureContext } from '#engine/etcd/secureContext';
import { expiredOn } from './certificateChecks';
import { ConnectionChecks } from './connectionChecks';
import type { DiagnosedConnection, DoctorFinding } from './model';

const skipped = (text: string): DoctorFinding => ({ text, skipped: true });

/**
 * Connects with the API server's certificate. Fails only if it has expired and etcd refuses it.
 * Undefined if none is known.
 */
export async function checkApiServer(
  endpoint: Endpoint,
  subject: DiagnosedConnection,
  signal: AbortSignal,
  now: number,
): Promise<DoctorFinding | undefined> {
  const { apiServer } = subject;
  if (apiServer === undefined || subject.tls === undefined) return undefined;
  if ('whyUnread' in apiServer) return skipped(`not checked: ${cellText(apiServer.whyUnread)}`);

  const { certificateFile, keyFile, clientCertificate, clientKey } = apiServer;
  const files = `${cellText(certificateFile)} and ${cellText(keyFile)}`;
  const tls = { ...subject.tls, clientCertificate, clientKey };
  try {
    secureContext(tls);
  } catch (error) {
    if (!(error instanceof ConnectionConfigError)) throw error;
    return skipped(`${files} are not checked: ${cellText(error.message)}`);
  }

  const asApiServer = { ...subject, tls, certificateFile };
  const findings = await new ConnectionChecks(endpoint, asApiServer, signal, now).run();
  const failed = [...findings.values()].find(({ fix }) => fix !== undefined);
  if (failed === undefined) return { text: `etcd accepts ${files}` };

  if (failed.field !== 'clientCertificate') {
    return skipped(`${files} are not checked: ${failed.text}`);
  }

  if (expiredOn(clientCertificate, now) !== undefined) return failed;

  // Another refusal may be no fault: the user may have named an etcd that this API server does not use.
  return skipped(`${failed.text}. If the API server uses this etcd, it cannot connect`);
}
