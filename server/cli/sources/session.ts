/** Opens the source of a command: etcd, a snapshot or a kubeconfig context. */
import { isatty } from 'node:tty';
import { decodeText, whyNotText } from '#common/files/decodedText';
import { silentLog } from '#common/process/log';
import { cellText } from '#common/text/escape';
import { bytesText } from '#common/text/numbers';
import { EncryptionConfigError } from '#engine/kube/encryption/configFile';
import { Encryption } from '#engine/kube/encryption/encryption';
import type { ListEngine } from '#engine/lists/prepare';
import { showWarningsOnce } from '#engine/notices/serverWarnings';
import { createStoreMetrics, type StoreMetrics } from '#engine/ownMetrics/storeMetrics';
import { compareEndpoints } from '#engine/sources/clusterMembers';
import { openSource, type ContextAddress, type SourceAddress } from '#engine/sources/openSource';
import type { EtcdAccess, Source } from '#engine/sources/source';
import type { FeatureGates } from '#engine/store/interfaces';
import { disagreementText } from '#protocol/connections/members';
import { contextLabel } from '../args/contextFlags';
import { connectionConfig, readFlagFile } from './connectionConfig';
import { atOnce, warn, type Context } from '../context';
import { failure, usageError } from '../exit';
import { interruptible, interruptibleSteps } from '../terminal/interruptible';
import { withMetricsFile } from '../receipts/ownMetricsFile';
import { reportHealth, withSkipAdvice } from './snapshotReport';
import type { ConnectionPlan, ContextPlan } from '../args/connection';

/** Opens the etcd, snapshot or context that the flags name. The caller must close the source. */
export async function openPlannedSource(
  connection: ConnectionPlan,
  context: Context,
  encryption: Encryption | undefined,
): Promise<Source> {
  const address = await sourceAddress(connection, encryption, context);
  try {
    const source = await openSource(address, { clock: context.clock });
    context.notes.clearStatus();
    if (source.snapshot) reportHealth(connection.snapshot ?? '', source.snapshot, context);
    if (!connection.explainsSplit) await requireOneCluster(source, context);
    return source;
  } catch (error) {
    context.notes.clearStatus();
    throw await withSkipAdvice(error, connection);
  }
}

/** Closes the source and throws `CliError` if its endpoints belong to different clusters. */
async function requireOneCluster(source: Source, { signal }: Context): Promise<void> {
  const reader = source.etcd?.reader;
  try {
    const split = reader && (await compareEndpoints(reader, reader.endpoints, signal));
    const problem = disagreementText({ split });
    if (problem) throw failure(problem);
  } catch (error) {
    source.close();
    throw error;
  }
}

/** Opens the source for `work`, and closes it even if that fails. Without `encryption`, nothing is decrypted. */
export async function withSource<T>(
  connection: ConnectionPlan,
  context: Context,
  work: (source: Source) => Promise<T>,
  encryption?: Encryption,
): Promise<T> {
  const source = await openPlannedSource(connection, context, encryption);
  try {
    return await work(source);
  } finally {
    source.close();
  }
}

/** The endpoints, the file or the context, for messages. */
export const sourceName = ({ etcd }: Source, { context }: ConnectionPlan): string =>
  context === undefined ? (etcd?.reader.endpoints ?? []).join(', ') : contextLabel(context);

/** A source's access to etcd's keys. Throws a usage error if it has none. */
export function requireEtcd({ etcd, cannot }: Source): EtcdAccess {
  if (etcd !== undefined) return etcd;

  throw usageError(cannot.keys ?? 'this needs etcd or a snapshot');
}

/** A source that decrypts, and the metrics that its lists share. */
export interface CommandSession {
  readonly source: Source;
  readonly metrics: StoreMetrics;
}

interface SessionPlan {
  readonly connection: ConnectionPlan;
  readonly metricsFile?: string | undefined;
  /** Undefined if the command cannot take the flag. */
  readonly skipUnreadable?: boolean | undefined;
}

/** Opens the source for `work`, with decryption and metrics. Writes the metrics afterwards, even if it fails. */
export async function withSession<T>(
  plan: SessionPlan,
  context: Context,
  work: (session: CommandSession) => Promise<T>,
): Promise<T> {
  const connection = { ...plan.connection, skipsDamage: plan.skipUnreadable };
  const metrics = createStoreMetrics();
  return withMetricsFile(plan.metricsFile, metrics, async () => {
    const encryption = await loadEncryption(connection, context);
    return withSource(connection, context, (source) => work({ source, metrics }), encryption);
  });
}

export const listEngine = (
  { metrics }: Pick<CommandSession, 'metrics'>,
  gates: FeatureGates,
  { clock }: Context,
): ListEngine => ({ clock, log: silentLog, metrics, gates, guardUnlimitedReads: true });

/** Converts the flags into what `openSource` needs. Throws `CliError`. */
async function sourceAddress(
  plan: ConnectionPlan,
  encryption: Encryption | undefined,
  context: Context,
): Promise<SourceAddress> {
  const { root, snapshot: path, byteBudget, skipsDamage = false } = plan;
  if (plan.context !== undefined) return contextAddress(plan.context, context);

  if (path === undefined) {
    const config = await connectionConfig(plan, atOnce(context));
    return { kind: 'etcd', root, encryption, config };
  }

  const { signal, notes } = context;
  const onProgress = (bytes: number, step: string): void =>
    notes.status(`${step} ${cellText(path)}: ${bytesText(bytes)} …`);
  const how = { byteBudget, signal, onProgress, skipsDamage, runStep: interruptibleSteps(signal) };
  return { kind: 'snapshot', root, encryption, path, ...how };
}

const KUBECTL_ERROR =
  /^(?:Error from server|error: You must be logged in|(?:Unable to connect|The connection) to the server)/;

/** Converts a context's flags into what `openSource` needs. Credential plugins and kubectl share the terminal. */
export function contextAddress(plan: ContextPlan, context: Context): ContextAddress {
  const { name, kubeconfig, commandTimeoutMs, byteBudget, unusedFlags } = plan;
  const { env, signal, clock, notes } = context;
  if (unusedFlags.length > 0) {
    warn(
      context,
      `ignoring ${unusedFlags.join(', ')}: an API server is read as the kubeconfig says`,
    );
  }

  let lastLine: string | undefined;
  return {
    kind: 'context',
    name,
    client: {
      env,
      signal,
      clock,
      kubeconfig,
      pinned: context.pinned,
      stdin: context.confinement ? 'ignore' : 'inherit',
      canPrompt: context.confinement === undefined && isatty(0),
      lendTerminal: notes.lendTerminal,
      showLogin: notes.login?.show,
      limitsLogin: plan.isTimeoutGiven,
      onStderr: (line, from) => {
        if (from === 'plugin' && notes.login) {
          notes.login.print(line);
          return;
        }

        // kubectl fails the same way for each request. Any other line may be a plugin's next prompt.
        const isRepeatedError = line === lastLine && KUBECTL_ERROR.test(line);
        if (!isRepeatedError) notes.line(line, { isMasked: true });
        lastLine = line;
      },
      onWarning: showWarningsOnce((text) => warn(context, text)),
      timeout: {
        value: commandTimeoutMs,
        text: `${commandTimeoutMs / 1000} s`,
        advice: 'Set the timeout with --command-timeout',
        isTotal: plan.isTimeoutGiven,
      },
      byteBudget: {
        value: byteBudget,
        text: `the byte budget of ${bytesText(byteBudget)}`,
        advice: 'Raise --byte-budget, or list in smaller pages (--chunk-size or --limit)',
      },
    },
  };
}

/** Reads and parses the file of `--encryption-config`. Undefined without the flag. Throws `CliError`. */
export async function loadEncryption(
  { encryptionConfig }: ConnectionPlan,
  context: Context,
): Promise<Encryption | undefined> {
  if (encryptionConfig === undefined) return undefined;

  const bytes = await readFlagFile('--encryption-config', encryptionConfig, context);
  const text = decodeText(bytes);
  const file = `--encryption-config ${cellText(encryptionConfig)}`;
  const why = whyNotText(text);
  if (why !== undefined) throw usageError(`${file} ${why}`);

  try {
    const parse = (): Encryption => Encryption.parse(text);
    return await interruptible(parse, context.signal, bytes.length);
  } catch (error) {
    if (!(error instanceof EncryptionConfigError)) throw error;

    throw usageError(`${file}, ${cellText(error.message)}`, { cause: error });
  }
}
