/** One cluster for all tests of the project: etcd, kube-apiserver, and an object of every kind. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestProject } from 'vitest/node';
import { etcdMissing, startEtcd, type RunningEtcd } from '#test/etcd/etcdServer';
import { makeCertificates, type Certificates } from '#test/network/certificates';
import { requireOrSkip } from '#test/requireOrSkip';
import { ApiClient, startApiServer, type ApiAddress } from './apiServer';
import { fillCluster } from './fill';
import { findControlPlane, findKubernetes, minorOf } from './programs.mjs';

/** Plain data about the running cluster, for `inject('cluster')`. */
export interface Cluster {
  /** The API server's minor version, such as 38. */
  readonly minor: number;
  readonly api: ApiAddress;
  /** `https://127.0.0.1:port`. */
  readonly etcdUrl: string;
  readonly certificates: Pick<Certificates, 'dir' | 'ca' | 'clientCert' | 'clientKey'>;
  readonly kubectl: string;
  /** The API server's audit log of all reading requests. */
  readonly auditLog: string;
}

declare module 'vitest' {
  export interface ProvidedContext {
    /** The API server's release, which `vitest.config.mts` chooses. */
    release: string;
    /** Undefined when its programs are missing. */
    cluster: Cluster | undefined;
  }
}

/** Without these the server stores no object of the kinds that are still in alpha or beta. */
const GATES = [
  'ClusterTrustBundle',
  'CoordinatedLeaderElection',
  'DRAAdminAccess',
  'DRADeviceTaints',
  'DRAExtendedResource',
  'HPAConfigurableTolerance',
  'MutableCSINodeAllocatableCount',
  'MutatingAdmissionPolicy',
  'PodCertificateRequest',
  'StorageVersionMigrator',
];

/** The gates that only one of the servers has, by its minor version. */
const OWN_GATES: Readonly<Record<number, readonly string[]>> = {
  34: ['InformerResourceVersion'],
  38: [
    'CompositePodGroup',
    'DRAResourcePoolStatus',
    'EvictionRequestAPI',
    'GenericWorkload',
    'TopologyAwareWorkloadScheduling',
  ],
};

interface Programs {
  readonly release: string;
  readonly apiServer: string;
  readonly kubectl: string;
}

/** Undefined if one is missing. */
function findPrograms(release: string): Programs | undefined {
  const [server, client] = [findControlPlane(release), findKubernetes()];
  if (server === undefined || client === undefined) return undefined;
  return { release, apiServer: join(server, 'kube-apiserver'), kubectl: join(client, 'kubectl') };
}

const AUDIT_POLICY = `
apiVersion: audit.k8s.io/v1
kind: Policy
rules:
  - level: Metadata
    verbs: [get, list, watch]
`;

/** Stops run in reverse order. */
type Stop = () => Promise<void> | void;

export default async function setup(
  project: TestProject,
): Promise<(() => Promise<void>) | undefined> {
  const { release } = project.getProvidedContext();
  const programs = findPrograms(release);
  const why = 'see node test/programs/get.mjs';
  if (requireOrSkip(`Kubernetes ${release}`, programs, why) || etcdMissing('3.7')) {
    project.provide('cluster', undefined);
    return undefined;
  }
  const certificates = makeCertificates();
  const stops: Stop[] = [
    () => {
      certificates.remove();
    },
  ];
  const stop = async (): Promise<void> => {
    for (const end of stops.reverse()) await end();
  };
  try {
    const etcd = await startEtcd('3.7', {
      tls: { certificates, mode: 'mutual' },
      extraArgs: ['--watch-progress-notify-interval=5s'],
    });
    stops.push(() => etcd.stop());
    project.provide('cluster', await startCluster(programs!, etcd, certificates, stops));
    return stop;
  } catch (error) {
    await stop();
    throw error;
  }
}

async function startCluster(
  programs: Programs,
  { url: etcdUrl }: RunningEtcd,
  certificates: Certificates,
  stops: Stop[],
): Promise<Cluster> {
  const policy = join(certificates.dir, 'audit-policy.yaml');
  writeFileSync(policy, AUDIT_POLICY);
  const auditLog = join(certificates.dir, 'audit.log');
  const minor = minorOf(programs.release);
  const ownGates = OWN_GATES[minor];
  if (ownGates === undefined) throw new Error(`add Kubernetes 1.${minor} to OWN_GATES`);
  const gates = [...GATES, ...ownGates];
  const server = await startApiServer({
    binary: programs.apiServer,
    etcdUrl,
    certificates,
    flags: [
      '--runtime-config=api/all=true',
      `--audit-policy-file=${policy}`,
      `--audit-log-path=${auditLog}`,
      `--feature-gates=${gates.map((gate) => `${gate}=true`).join(',')}`,
    ],
  });
  stops.push(server.stop);
  const { port, kubeconfig, caFile } = server;
  const api = new ApiClient(server);
  await fillCluster(api);
  api.close();
  const { dir, ca, clientCert, clientKey } = certificates;
  return {
    minor,
    api: { port, kubeconfig, caFile },
    etcdUrl,
    certificates: { dir, ca, clientCert, clientKey },
    kubectl: programs.kubectl,
    auditLog,
  };
}
