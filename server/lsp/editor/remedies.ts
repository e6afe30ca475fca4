/** The settings and controls that help against each error. */
import { mebibytes } from '#common/text/numbers';
import { plainMessage } from '#engine/notices/failureText';
import type { Remedies } from '#engine/notices/remedies';
import type { TlsSetting } from '#protocol/settings';
import type { SourceId } from '#protocol/connections/sources';

export const SETTING_REMEDIES: Remedies = {
  chooseResource: 'choose a resource, such as pods',
  findResource: 'to see the resources, expand the connection in the LIST Explorer side bar',
  addNamespace: 'write the namespace',
  inNamespace: (namespace) => namespace,
  tryEveryKind: 'press "Try all kinds" in the panel',
  findDeleted: '"Show deleted objects" on its resource may still show it',
  resourceVersion: 'resourceVersion',
  inspectToken: 'look at this one in the token inspector',
  startAgain: 'run the list again',
  readPages: 'read in pages',
  skipUnreadable: 'skip unreadable objects to list the others',
  addEncryptionConfig: 'Add "encryptionConfig" to the connection in etcdList.connections',
  root: {
    use: (root) => `the storage root ${root}`,
    otherwise:
      'Set the "root" of this connection in the setting etcdList.connections. To list all keys, enter "" as the resource.',
  },
  raiseTimeout: 'raise etcdList.deadlineSeconds',
  readSerializably: 'set "serializable" of the connection in etcdList.connections',
  raiseByteBudget: 'use smaller pages, or raise etcdList.byteBudgetMiB and connect again',
  raiseCacheLimit:
    'raise etcdList.watchCache.memoryLimitMiB, stop another watch cache, or list without the watch cache',
  limitText: mebibytes,
  connectAgain: 'run "Connect…" to connect again',
  setKubeconfig: 'run "Connect…", and choose "Open kubeconfig…" or "Connect to demo cluster"',
  setUser: 'set "user" of the connection in etcdList.connections; you are asked for the password',
  tls: {
    untrustedServer: 'set tls.ca to the CA that signed the server certificate',
    wrongServerName: 'set tls.serverName to a name in the certificate',
    clientCertificate: 'set tls.cert and tls.key to a client certificate that the server trusts',
    handshakeRefused:
      'the server either requires a client certificate (tls.cert and tls.key), or has an unsupported key or cipher. "Diagnose connection" shows which',
    plainPort: 'if the port does not use TLS, write http:// and remove "tls" from the connection',
  },
  seeLog: 'see the log',
};

/** A snapshot has no entry in etcdList.connections. */
const SNAPSHOT_REMEDIES: Remedies = {
  ...SETTING_REMEDIES,
  addEncryptionConfig:
    'Choose an EncryptionConfiguration for the snapshot (under "Edit connection")',
  root: {
    ...SETTING_REMEDIES.root,
    otherwise: 'Check that this is the snapshot of a Kubernetes cluster.',
  },
};

export const remediesFor = ({ kind }: Pick<SourceId, 'kind'>): Remedies =>
  kind === 'snapshot' ? SNAPSHOT_REMEDIES : SETTING_REMEDIES;

/** The advice for a connection's errors, in which that on TLS names its own certificate files. */
export function remediesWithTls({ ca, cert }: TlsSetting): Remedies {
  const untrustedServer =
    ca === undefined
      ? SETTING_REMEDIES.tls.untrustedServer
      : `the CA in "${plainMessage(ca)}" did not sign the server certificate. Set tls.ca to the one that did`;
  const clientCertificate =
    cert === undefined
      ? 'the server requires a client certificate. Set tls.cert and tls.key'
      : `the server rejected the client certificate "${plainMessage(cert)}". Set tls.cert to one that it trusts`;
  const handshakeRefused =
    cert === undefined
      ? SETTING_REMEDIES.tls.handshakeRefused
      : `the server either rejected the client certificate "${plainMessage(cert)}", or has an unsupported key or cipher. "Diagnose connection" shows which`;
  return {
    ...SETTING_REMEDIES,
    tls: { ...SETTING_REMEDIES.tls, untrustedServer, clientCertificate, handshakeRefused },
  };
}
