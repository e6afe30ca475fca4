/** `lint` with a connection: reads the cluster once, before any file is reported on. */
import { appliedFiles, type ApplyOptions } from '#selectors/checks/cluster/appliedFiles';
import { checkCluster } from '#selectors/checks/cluster/checkCluster';
import { ClusterReader, type ReadCost } from '#selectors/checks/cluster/clusterReader';
import type { ClusterView } from '#selectors/checks/cluster/clusterView';
import { ALL } from '#selectors/checks/cluster/storedObjects';
import { cellText } from '#common/text/escape';
import { counted, thousands } from '#common/text/numbers';
import type { IndexedObject, ObjectIndex } from '#selectors/language/across/objectIndex';
import type { Source } from '#engine/sources/source';
import { CURRENT } from '../args/contextFlags';
import type { ClusterPlan } from '../args/lint';
import { throttledStatus, type Context } from '../context';
import { describeError } from '../errors/describeError';
import { failure, usageError } from '../exit';
import { sourceName, withSession } from '../sources/session';
import type { ClusterReport } from './report';

export interface LintedCluster {
  readonly view: ClusterView;
  readonly entries: readonly IndexedObject[];
  readonly report: ClusterReport;
}

/** The files of the run, all of them indexed. */
export interface IndexedFiles extends Omit<ApplyOptions, 'namespace'> {
  readonly index: ObjectIndex;
  /** Undefined if the run has no files. */
  readonly isReported: ((path: string) => boolean) | undefined;
}

/**
 * Reads the cluster's objects that the checks need: those around the run's files, or else those of
 * the chosen namespaces. Fails if nothing could be read.
 */
export function lintCluster(
  plan: ClusterPlan,
  { index, isReported, ...options }: IndexedFiles,
  context: Context,
): Promise<LintedCluster> {
  return withSession(plan, context, async ({ source }) => {
    const ofContext = await defaultNamespace(source);
    const namespace = plan.namespace ?? ofContext;
    const files = appliedFiles(index, { ...options, namespace });
    const reader = openReader(source, plan, context);
    try {
      const storedNamespace = plan.allNamespaces ? ALL : (namespace ?? ALL);
      const subject = isReported
        ? { paths: [...files.objects.keys()].filter(isReported) }
        : { namespace: storedNamespace };

      // A file can be read whole without loading a server.
      const mayReadAll = plan.yes || plan.connection.snapshot !== undefined;
      let check = await checkCluster(reader, files, subject, mayReadAll);
      while (check.kind === 'tooLarge') {
        await confirmLargeRead(check.toRead, context);
        check = await checkCluster(reader, files, subject, true);
      }

      if (check.kind !== 'checked') {
        const text = check.lines.join('\n');
        if (check.kind === 'noNamespaces') throw failure(`${text}: check --root`);
        if (check.kind === 'noSuchNamespace') throw failure(text);

        const hint = plan.allNamespaces ? '\nTry one namespace, with -n.' : '';
        throw reader.serverError ?? failure(text + hint);
      }

      const { view, entries } = check;
      const notCompared = [...files.notCompared]
        .filter(([file]) => isReported?.(file))
        // The JSON has one value for a build and for what may be its patch.
        .map(([file, why]) => ({ file, reason: why === 'fragment' ? ('overlay' as const) : why }));
      const { cluster: name, unread, refusedNamespaces } = reader.stored;
      const undecided = view.undecided(subject);
      const notChecked = unread.map(({ resource, namespace, reason }) => ({
        resource,
        namespace,
        reason,
      }));
      return {
        view,
        entries,
        report: {
          name,
          ...('namespace' in subject && subject),
          ...(source.snapshot?.damage && { isDamaged: true }),
          ...(reader.serverError && { error: describeError(reader.serverError, context).text }),
          read: reader.cost,
          notChecked,
          refusedNamespaces,
          undecided,
          notCompared,
        },
      };
    } finally {
      context.notes.clearStatus();
    }
  });
}

/** Where kubectl puts an object that names no namespace. Undefined for etcd and snapshots. */
export async function defaultNamespace(source: Source): Promise<string | undefined> {
  await source.readContext?.();
  return source.contextName === undefined ? undefined : (source.defaultNamespace ?? 'default');
}

function openReader(source: Source, { connection }: ClusterPlan, context: Context): ClusterReader {
  const cluster = source.contextName ?? connection.snapshot ?? sourceName(source, connection);
  const status = throttledStatus(context);
  const onProgress = (resource: string, { objects }: ReadCost): void =>
    status(() => `Reading ${cellText(resource)}: ${counted(objects, 'object')} so far …`);

  // Files are applied to a running cluster, never to a snapshot.
  const isTarget = connection.snapshot === undefined;
  const { name, kubeconfig } = connection.context ?? {};
  const kubectl = { context: name === CURRENT ? undefined : name, kubeconfig };
  const { signal } = context;
  return new ClusterReader(source, { cluster, isTarget, kubectl, signal, onProgress });
}

/** Asks before a large read. Throws `CliError` unless the user agrees. */
async function confirmLargeRead(
  count: number,
  { confirm, confinement, notes }: Context,
): Promise<void> {
  const size = `all namespaces have ${thousands(count)} objects to read`;

  // An assistant can neither be asked nor pass --yes.
  if (confinement) throw usageError(`${size}: name one namespace`);

  if (confirm === undefined) {
    throw usageError(`${size}, and there is no terminal to ask on: use -n or --yes`);
  }

  notes.clearStatus();
  if (!(await confirm(`Read all namespaces? They have ${thousands(count)} objects. [y/N] `))) {
    throw failure('nothing was checked');
  }
}
