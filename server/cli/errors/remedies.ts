/** The flags that help against each error. */
import { bytesText } from '#common/text/numbers';
import { plainMessage } from '#engine/notices/failureText';
import type { Remedies } from '#engine/notices/remedies';

const rejected = (cert: string): string => `rejected the client certificate ${plainMessage(cert)}`;

/**
 * The advice in error messages, worded for the command line. `command` writes out the whole command
 * of that name. `cert` is the file of the client certificate, if one is used.
 */
export const flagRemedies = (command: (name: string) => string, cert?: string): Remedies => ({
  chooseResource: 'name a resource, such as pods, or a prefix, such as /registry/pods/',
  findResource: `to list the resources, run "${command('resources')}"`,
  addNamespace: 'add -n with the namespace',
  inNamespace: (namespace) => `-n ${namespace}`,
  tryEveryKind: 'run "get /registry/" with --yes',
  findDeleted: '"etcd-list history" with the same resource and name may still show it',
  resourceVersion: '--resource-version',
  inspectToken: 'look at this one with "etcd-list token decode TOKEN"',
  startAgain: 'leave out --revision, --resource-version and --continue to list the current state',
  readPages: 'use --stream=auto to read pages instead',
  skipUnreadable: 'use --skip-unreadable to skip such objects',
  addEncryptionConfig: 'Add --encryption-config FILE',
  root: {
    use: (root) => `--root ${root}`,
    otherwise:
      'If Kubernetes uses another root, name it with --root. To list all keys, use "get --prefix=".',
  },
  raiseTimeout: 'raise --command-timeout',
  readSerializably: 'add --serializable',
  raiseByteBudget: 'raise --byte-budget, or use smaller pages (--chunk-size or --limit)',
  raiseCacheLimit: 'raise --watch-cache-limit, or list without the watch cache',
  limitText: bytesText,
  setUser: 'use --user and --password-file',
  connectAgain: 'restart this command or MCP server to connect again',
  setKubeconfig: 'name a file with --kubeconfig or KUBECONFIG, or try "etcd-list demo -- overview"',
  tls: {
    untrustedServer: 'use --cacert with the CA that signed the server certificate',
    wrongServerName: `use a host name or address that is in the server certificate, or set ETCD_LIST_SERVER_NAME to one. "${command('doctor')}" shows them`,
    clientCertificate:
      cert === undefined
        ? 'the server may require a client certificate. Use --cert and --key'
        : `the server ${rejected(cert)}. "${command('doctor')}" shows why`,
    handshakeRefused: `the server either ${cert === undefined ? 'requires a client certificate (--cert and --key)' : rejected(cert)}, or has an unsupported key or cipher. "${command('doctor')}" shows which`,
    plainPort:
      'if the port does not use TLS, write http:// instead of https:// and leave out the TLS flags',
  },
  checkEndpoint: () => `check --endpoints, or run "${command('doctor')}" to find the cause`,
});

/** For texts that other programs get: JSON, and the replies of `serve`. */
export const FLAG_REMEDIES: Remedies = flagRemedies((name) => `etcd-list ${name}`);
