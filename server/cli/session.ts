/** The connection of a command, with the metrics and knowledge that its lists share. */
import { silentLog } from '../common/log';
import { createFeatureChecker, type FeatureChecker } from '../etcd/features';
import type { ListConnection, ListEngine } from '../lists/prepare';
import { createStoreMetrics, type StoreMetrics } from '../metrics/storeMetrics';
import type { FeatureGates } from '../store/interfaces';
import type { ConnectionPlan } from './args/plan';
import { connectTo } from './connectTo';
import type { Context } from './context';
import { encryptionOf } from './encryptionConfig';
import { withMetricsFile } from './metricsFile';

export interface CommandSession extends ListConnection {
  readonly features: FeatureChecker;
  readonly metrics: StoreMetrics;
}

/** Closes the connection and writes the metrics after `work`, even if it fails. */
export async function withSession<T>(
  plan: { readonly connection: ConnectionPlan; readonly metricsFile?: string | undefined },
  context: Context,
  work: (session: CommandSession) => Promise<T>,
): Promise<T> {
  const { connection, metricsFile } = plan;
  const metrics = createStoreMetrics();
  return withMetricsFile(metricsFile, metrics, async () => {
    const encryption = await encryptionOf(connection, context);
    const reader = await connectTo(connection, context);
    try {
      return await work({
        reader,
        root: connection.root,
        encryption,
        features: createFeatureChecker(context.clock),
        definitions: new Map(),
        servedBuiltIns: new Set(),
        metrics,
      });
    } finally {
      reader.close();
    }
  });
}

export const listEngine = (
  { metrics }: Pick<CommandSession, 'metrics'>,
  gates: FeatureGates,
  { clock }: Context,
): ListEngine => ({ clock, log: silentLog, metrics, gates, guardUnlimitedReads: true });
