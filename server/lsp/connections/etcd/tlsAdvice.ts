/** Advice for TLS errors that names the file and the setting at fault. */
import { ConnectionConfigError, type TlsPart } from '#engine/etcd/configError';
import { isEtcdError } from '#engine/etcd/errors';
import { messageText, plainMessage } from '#engine/notices/failureText';
import { FailureError } from '#protocol/messages/errors';
import { failureOf } from '../../editor/failures';
import type { TlsSetting } from '#protocol/settings';
import { remediesWithTls } from '../../editor/remedies';

export function withTlsAdvice(error: unknown, tls: TlsSetting = {}): unknown {
  if (error instanceof ConnectionConfigError && error.part !== undefined) {
    return withFileName(error, error.part, tls);
  }

  if (!isEtcdError(error, 'tls')) return error;
  return new FailureError(failureOf(error, remediesWithTls(tls)), error);
}

const REMEDY: Readonly<Record<TlsPart, string>> = {
  ca: 'name a PEM file of certificates in tls.ca',
  cert: 'name a PEM file of certificates in tls.cert',
  key: 'name the PEM private key that belongs to tls.cert in tls.key',
  passphrase: 'give the passphrase of tls.key',
};

function withFileName(error: ConnectionConfigError, part: TlsPart, tls: TlsSetting): FailureError {
  const file = tls[part === 'passphrase' ? 'key' : part] ?? '';
  const sentence = `${messageText(error)} ("${plainMessage(file)}"): ${REMEDY[part]}.`;
  return new FailureError({ ...failureOf(error), sentence }, error);
}
