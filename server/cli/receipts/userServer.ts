/** Says what the user's API server does for the lists that a command runs. */
import { findOwnFilter } from '#common/text/listFilters';
import type { PageEnds } from '#engine/lists/pageEnds';
import type { PreparedList } from '#engine/lists/prepare';
import { askMembers, type AskedMembers } from '#engine/sources/describe/askMembers';
import { readServer } from '#engine/sources/describe/readServer';
import type { Source } from '#engine/sources/source';
import type { Evidence } from '#explain/facts/evidence';
import type { FactOrigin } from '#explain/facts/origin';
import type { ServerFacts } from '#explain/facts/serverFacts';
import type { ServerDescription } from '#engine/store/cache/versions/serverDescription';
import type { YourServer } from '#protocol/costs/costPlan';
import type { ConnectionPlan } from '../args/connection';
import type { Context } from '../context';

const VERSION_FLAG: FactOrigin = { kind: 'flag', name: '--kubernetes-version' };

interface UserServerPlan {
  readonly connection: ConnectionPlan;
  readonly kubernetesVersion?: string | undefined;
}

/** Reads the server's version after the first list that needs it, so that no row waits. */
export class UserServer {
  private members: AskedMembers | undefined;
  private storedServer: Promise<ServerDescription> | undefined;

  constructor(
    private readonly source: Source,
    private readonly plan: UserServerPlan,
    private readonly context: Context,
  ) {}

  /** Asks etcd's members for their versions. Call it before a list, since `facts` waits for none of them. */
  askBeside(list: PreparedList): void {
    const { etcd, snapshot } = this.source;
    if (etcd === undefined || snapshot !== undefined || !this.couldSend(list)) return;

    this.members ??= askMembers(etcd.reader, this.context.signal);
  }

  /** Joins the flags, an imported manifest and what the source shows. */
  async facts(): Promise<ServerFacts> {
    const { importedManifest, root } = this.plan.connection;
    const evidence: Evidence[] = [
      { origin: VERSION_FLAG, version: this.plan.kubernetesVersion },
      { ...(await this.readServer()), origin: originOf(this.source) },
    ];
    if (importedManifest) {
      const { describeManifest } = await import('#engine/sources/describe/describeManifest');
      const origin = { kind: 'manifest', name: importedManifest.file } as const;
      evidence.push({ ...describeManifest(importedManifest.text), origin });
    }

    const { gatherFacts } = await import('#explain/facts/gatherFacts');
    return gatherFacts(evidence, root);
  }

  /** Undefined on a context, and for a list that no API server could send. */
  async laneOf(list: PreparedList, pageEnds?: PageEnds): Promise<YourServer | undefined> {
    const { etcd } = this.source;
    if (etcd === undefined || !this.couldSend(list)) return undefined;

    // An etcd without Kubernetes needs none of Explain's code.
    const { connection, kubernetesVersion } = this.plan;
    const { hasNoApiServer } = await this.readServer();
    if (hasNoApiServer && !connection.importedManifest && !kubernetesVersion) return undefined;

    const { serverOfOwnRun } = await import('#explain/answer/plan/planOfRun');
    const run = pageEnds && { pageEnds, etcd: etcd.reader, signal: this.context.signal };
    return serverOfOwnRun(list, await this.facts(), run);
  }

  private couldSend(list: PreparedList): boolean {
    const isOurs = list.target.kind === 'values' || findOwnFilter(list.request) !== undefined;
    return !isOurs && this.context.invocation.demo === undefined;
  }

  private readServer(): Promise<ServerDescription> {
    const { source, members } = this;
    const read = () => readServer(source, { signal: this.context.signal, members });

    // A context keeps its version itself, and tries again after a failure.
    return source.etcd === undefined ? read() : (this.storedServer ??= read());
  }
}

function originOf({ etcd, snapshot, contextName: name }: Source): FactOrigin {
  if (etcd === undefined) return { kind: 'context', ...(name !== undefined && { name }) };
  return { kind: snapshot ? 'snapshot' : 'etcd' };
}
