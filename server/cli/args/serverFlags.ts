/** The flags of `explain` and `audit` that describe the API server. */
import {
  KUBERNETES_VERSIONS,
  kubernetesVersion,
  NEWEST_VERSION,
  NOT_OFFERED,
} from '../../store/cache/versions/version';
import { cellText } from '../../common/text/escape';
import { usageError } from '../exit';
import { parseBool } from './argv';
import { gatesFrom, parseGates } from './gates';

export interface ServerFlags {
  readonly kubernetesVersion?: string;
  readonly featureGates?: string;
  readonly watchCache?: string;
  readonly metrics?: string;
}

export interface ServerPlan {
  /** As typed. */
  readonly version: string | undefined;
  /** As typed: whether a gate is valid depends on the version, which an input may show. */
  readonly featureGates: string | undefined;
  readonly watchCache: boolean | undefined;
  /** A scrape; `-` is standard input. */
  readonly metricsFile: string | undefined;
}

export const VERSION_FLAG = [
  '--kubernetes-version <version>',
  `Kubernetes version: ${KUBERNETES_VERSIONS.join(', ')} or a patch release such as 1.33.2 (default: from the inputs, else ${NEWEST_VERSION})`,
] as const;

export const METRICS_FLAG = [
  '--metrics <file>',
  'Take the version, feature gates and object counts from a scrape of /metrics',
] as const;

export function serverPlan(given: ServerFlags): ServerPlan {
  const { kubernetesVersion: version, featureGates, metrics: metricsFile } = given;
  if (metricsFile === '') throw usageError('--metrics is empty: give a file');
  if (version === undefined) parseGates(featureGates);
  else {
    const supported = kubernetesVersion(version);
    if (supported === undefined) {
      throw usageError(`--kubernetes-version "${cellText(version)}" ${NOT_OFFERED}`);
    }
    gatesFrom(featureGates, supported);
  }
  return { version, featureGates, watchCache: watchCacheOf(given.watchCache), metricsFile };
}

function watchCacheOf(text: string | undefined): boolean | undefined {
  if (text === undefined) return undefined;
  const truth = parseBool(text);
  if (truth !== undefined) return truth;
  throw usageError(`--watch-cache "${cellText(text)}": write true or false`);
}
