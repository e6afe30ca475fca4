/** Reads what the user gave `explain` or `audit` about the cluster: flags, files and a source. */
import { cellText } from '#common/text/escape';
import { isDenied } from '#engine/etcd/errors';
import type { EtcdReader } from '#engine/etcd/interfaces';
import { rootBytes } from '#engine/kube/resources/resources';
import { ScrapeError } from '#engine/scrape/errors';
import { METRICS_UNREAD } from '#engine/notices/serverWarnings';
import { whyUnreadable } from '#engine/notices/unreadableFile';
import type { ServerFacts } from '#explain/facts/serverFacts';
import type { Evidence } from '#explain/facts/evidence';
import { gatherFacts } from '#explain/facts/gatherFacts';
import type { FactOrigin } from '#explain/facts/origin';
import { askMembers, type AskedMembers } from '#engine/sources/describe/askMembers';
import { describeMembers } from '#engine/sources/describe/describeMembers';
import { readServer } from '#engine/sources/describe/readServer';
import type { Source } from '#engine/sources/source';
import type { Fact, ServerDescription } from '#engine/store/cache/versions/serverDescription';
import { newestGates, parseGates } from '../args/gates';
import type { ClusterPlan, ServerPlan } from '../args/serverFlags';
import { warn, type Context } from '../context';
import { failure, usageError } from '../exit';
import { interruptibleSteps } from '../terminal/interruptible';
import { shownName, streamText } from '../files/readText';

export interface InputOptions {
  /** The caller reads objects too, and fails if the source does not answer. */
  readonly readsObjects: boolean;
  /** A flag named the etcd, so it must answer. A variable may be left over from other work. */
  readonly needsEtcd?: boolean;
  readonly decrypts?: boolean;
  /** Returns what messages call a file. Without it, they use the names that the user gave. */
  readonly nameFile?: ((path: string) => string) | undefined;
}

/** Reads each input at most once, and only when it is needed. Close it. */
export class ClusterInputs {
  private openedSource: Source | undefined;
  private fileEvidence: Promise<Evidence[]> | undefined;
  private sourceEvidence: Promise<Evidence[]> | undefined;

  constructor(
    private readonly plan: ClusterPlan,
    private readonly context: Context,
    private readonly options: InputOptions,
  ) {}

  /** Throws `CliError`. */
  async facts(more: readonly Evidence[] = []): Promise<ServerFacts> {
    const { server, connection, asksSource } = this.plan;
    const files = await this.readFiles();
    const source = asksSource ? await (this.sourceEvidence ??= this.describeSource()) : [];
    const facts = gatherFacts(
      [...flagEvidence(server), ...files, ...source, ...more],
      connection.root,
    );

    // An invalid gate is an error only if the version is assumed. Otherwise it gets a note.
    if (facts.origins.version.kind === 'assumed') newestGates(server.featureGates);
    return facts;
  }

  /** Call it early to fail early. */
  readFiles(): Promise<Evidence[]> {
    return (this.fileEvidence ??= Promise.all([this.readScrape(), this.readManifest()]).then(
      (evidence) => evidence.flat(),
    ));
  }

  async source(): Promise<Source> {
    if (this.openedSource !== undefined) return this.openedSource;

    const { loadEncryption, openPlannedSource } = await import('../sources/session');
    const { connection } = this.plan;
    const encryption = this.options.decrypts
      ? await loadEncryption(connection, this.context)
      : undefined;
    return (this.openedSource = await openPlannedSource(connection, this.context, encryption));
  }

  get sourceOrigin(): FactOrigin {
    const { context, snapshot } = this.plan.connection;
    if (context !== undefined) {
      return this.origin('context', context.name === '.' ? '' : context.name);
    }

    return snapshot === undefined ? { kind: 'etcd' } : this.origin('snapshot', snapshot);
  }

  close(): void {
    this.openedSource?.close();
  }

  private origin(kind: FactOrigin['kind'], name: string): FactOrigin {
    // An anonymous report names nothing. The current context and standard input have no name.
    return this.options.nameFile === undefined && !['', '-'].includes(name)
      ? { kind, name }
      : { kind };
  }

  private async readScrape(): Promise<Evidence[]> {
    const file = this.plan.server.metricsFile;
    if (file === undefined) return [];

    const { readScrape } = await import('#engine/scrape/read/readScrape');
    const { describeScrape } = await import('#engine/sources/describe/describeScrape');
    const { clock, signal } = this.context;
    const options = { clock, signal, runStep: interruptibleSteps(signal) };
    try {
      const scrape = await readScrape('', streamText(file, this.context), options);
      return [{ ...describeScrape(scrape), origin: this.origin('scrape', file) }];
    } catch (error) {
      signal.throwIfAborted();
      const problem = `${(this.options.nameFile ?? shownName)(file)} cannot be read`;
      if (error instanceof ScrapeError) {
        throw failure(`${problem}: ${error.message}`, { cause: error });
      }

      throw usageError(`${problem}: ${whyUnreadable(error, Infinity)}`, { cause: error });
    }
  }

  private async readManifest(): Promise<Evidence[]> {
    const { importedManifest } = this.plan.connection;
    if (importedManifest === undefined) return [];

    const { describeManifest } = await import('#engine/sources/describe/describeManifest');
    const { file, text } = importedManifest;
    const described = await interruptibleSteps(this.context.signal)(() => describeManifest(text));
    return [{ ...described, origin: this.origin('manifest', file) }];
  }

  private async describeSource(): Promise<Evidence[]> {
    const source = await this.source();
    const origin = this.sourceOrigin;
    const { signal } = this.context;
    if (source.etcd === undefined || origin.kind === 'snapshot') {
      const { describeError } = await import('../errors/describeError');
      const onNoMetrics = (error: unknown): void => {
        // The error names the context, which an anonymous report must not.
        const why = this.options.nameFile ? '' : `: ${describeError(error, this.context).text}`;
        warn(this.context, METRICS_UNREAD + why);
      };

      return [{ ...(await readServer(source, { signal, isThorough: true, onNoMetrics })), origin }];
    }

    const members = askMembers(source.etcd.reader, signal);
    await this.awaitMembers(members);
    const rangeStream = await checkRangeStream(source.etcd.reader, source.root, signal);
    const hasAnswered = members.versions().some(({ version }) => version !== '');
    if (hasAnswered && rangeStream.answer === undefined) {
      this.warnUnknown('support for RangeStream is', rangeStream.because);
    }

    if (!hasAnswered && rangeStream.answer !== undefined && this.options.readsObjects) {
      this.warnUnknown('the versions of etcd and Kubernetes are', 'no member sent its status');
    }

    const stored = hasAnswered ? await this.readStoredServer(source, members) : undefined;
    return [{ ...(stored ?? describeMembers(members.versions())), rangeStream, origin }];
  }

  private async readStoredServer(
    source: Source,
    members: AskedMembers,
  ): Promise<ServerDescription | undefined> {
    const { signal } = this.context;
    try {
      return await readServer(source, { signal, members, isThorough: true });
    } catch (error) {
      signal.throwIfAborted();
      const { describeError } = await import('../errors/describeError');
      this.warnUnknown(
        "the API server's version and flags are",
        describeError(error, this.context).text,
      );
      return undefined;
    }
  }

  /** The reason names the endpoint, which an anonymous report must not. */
  private warnUnknown(subject: string, why: string): void {
    warn(this.context, `${subject} unknown${this.options.nameFile ? '' : `: ${why}`}`);
  }

  /** Waits for every member, and reports those that fail. Here their versions are part of the answer. */
  private async awaitMembers(members: AskedMembers): Promise<void> {
    const failures = await members.failures;
    this.context.signal.throwIfAborted();
    const hasNone = failures.length === members.versions().length;

    // Reading objects fails with the same error.
    if (hasNone && this.options.readsObjects) return;

    const { describeError } = await import('../errors/describeError');
    for (const error of failures) warn(this.context, describeError(error, this.context).text);

    // An etcd that denies the request has answered.
    if (!hasNone || failures.some(isDenied)) return;

    const gap = 'etcd did not answer, so this is based on defaults';
    const { lateErrors } = this.context;
    if (this.options.needsEtcd && lateErrors) lateErrors.push(failure(gap));
    else warn(this.context, gap);
  }
}

function flagEvidence({ version, featureGates, watchCache }: ServerPlan): Evidence[] {
  return [
    { origin: { kind: 'flag', name: '--kubernetes-version' }, version },
    { origin: { kind: 'flag', name: '--feature-gates' }, setGates: parseGates(featureGates) },
    { origin: { kind: 'flag', name: '--watch-cache' }, watchCache },
  ];
}

/** Finds out whether etcd has RangeStream, with one small request. */
export async function checkRangeStream(
  etcd: EtcdReader,
  root: string,
  signal: AbortSignal,
): Promise<Fact> {
  const { probeRangeStream } = await import('#engine/etcd/probe');
  const probe = await probeRangeStream(etcd, rootBytes(root), { signal });
  signal.throwIfAborted();
  if (probe.answer === 'supported') {
    return { answer: true, because: `${probe.endpoint} answered it` };
  }

  const reason = cellText(probe.reason.replace(/\.$/, ''));
  return probe.answer === 'notSupported'
    ? { answer: false, because: reason }
    : { answer: undefined, because: `the check failed: ${reason}` };
}
