/** Facts about the server: the given gates and, with a connection, what its etcd supports. */
import { cellText } from '../../common/text/escape';
import { UNKNOWN_SERVER, type Fact, type ServerFacts } from '../../reports/explain/explainRequest';
import { createFeatureChecker } from '../../etcd/features';
import { isEtcdError } from '../../etcd/errors';
import type { EtcdReader } from '../../etcd/interfaces';
import { probeRangeStream } from '../../etcd/probe';
import { rootBytes } from '../../kube/resources/resources';
import type { ExplainPlan } from '../args/plan';
import { warn, type Context } from '../context';
import { describeError as worded } from '../describeError';
import { requireEtcd, withSource } from '../session';

/** Asks each endpoint for its version, and once for RangeStream; what does not answer stays unknown. */
export async function serverFactsOf(plan: ExplainPlan, context: Context): Promise<ServerFacts> {
  const { version, patch, gates, watchCache, connection } = plan;
  const supposed: ServerFacts = {
    ...UNKNOWN_SERVER,
    version,
    patch,
    gates,
    watchCache,
    root: connection.root,
  };
  if (!plan.asksEtcd) return supposed;
  return withSource(connection, context, async (source) => {
    const etcd = requireEtcd(source).reader;
    const progress = await progressOf(etcd, plan.cost.kind === 'measure', context);
    return { ...supposed, progress, rangeStream: await rangeStreamOf(etcd, plan, context) };
  });
}

async function progressOf(etcd: EtcdReader, measures: boolean, context: Context): Promise<Fact> {
  const checker = createFeatureChecker(context.clock);
  const versions: string[] = [];
  const failures: unknown[] = [];
  for (const endpoint of etcd.endpoints) {
    try {
      await checker.checkEndpoint(endpoint, async (name) => {
        const status = await etcd.status(name, { signal: context.signal });
        versions.push(`${name} is ${cellText(status.version)}`);
        return status;
      });
    } catch (error) {
      context.signal.throwIfAborted();
      // The checker's own text is that of the API server's log.
      failures.push(error instanceof Error && isEtcdError(error.cause) ? error.cause : error);
    }
  }
  // Measuring fails with the same error.
  const isSaid = measures && failures.length === etcd.endpoints.length;
  if (!isSaid) for (const error of failures) warn(context, worded(error).text);
  const supports = checker.supports('RequestWatchProgress');
  const isUnsound = versions.length > 0 && !supports;
  if (failures.length > 0 && !isUnsound) {
    const because = ['not all members answered', ...versions].join('; ');
    return { answer: undefined, because };
  }
  return { answer: supports, because: versions.join(', ') };
}

async function rangeStreamOf(
  etcd: EtcdReader,
  { connection }: ExplainPlan,
  { signal }: Context,
): Promise<Fact> {
  const found = await probeRangeStream(etcd, rootBytes(connection.root), { signal });
  signal.throwIfAborted();
  switch (found.answer) {
    case 'supported':
      return { answer: true, because: `${found.endpoint} answered it` };
    case 'notSupported':
      return { answer: false, because: cellText(found.reason.replace(/\.$/, '')) };
    case 'unknown':
      return {
        answer: undefined,
        because: `the check failed: ${cellText(found.reason.replace(/\.$/, ''))}`,
      };
  }
}
