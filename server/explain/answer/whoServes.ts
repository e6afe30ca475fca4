/** Says who serves a list that ran through an API server, and what it takes from etcd. */
import { sum } from '#common/sum';
import { exactly } from '#common/text/estimatedFigure';
import { counted } from '#common/text/numbers';
import type { PreparedList } from '#engine/lists/prepare';
import type { ServerDescription } from '#engine/store/cache/versions/serverDescription';
import type { EtcdPages, ServedTotal } from '#protocol/served';
import { planRequest, type CostedPlan, type Plans } from '#explain/cost/plan';
import { gatherFacts } from '#explain/facts/gatherFacts';
import { explainRequestOf } from '#explain/ways/explainRequest';
import { withTarget } from '#explain/ways/parseRequest';
import { objectsText } from './figureText';

interface Server {
  readonly text: string;
  readonly isEtcd?: true;
}

/** Empty if nothing is known. Counters in `run` overrule the rules of the server's version. */
export function whoServes(
  { request, target }: Pick<PreparedList, 'request' | 'target'>,
  server: ServerDescription,
  run: Pick<ServedTotal, 'requests' | 'counts'>,
  work?: EtcdPages,
): string {
  const facts = gatherFacts([{ ...server, origin: { kind: 'context' } }]);
  const asked = { ...withTarget(explainRequestOf(request), target), toEnd: run.requests > 1 };
  const plans = facts.origins.version.kind === 'assumed' ? undefined : planRequest(asked, facts);
  const who = countedServer(run) ?? (plans && usualServer(plans, work));
  return [who?.text, work && etcdWorkText(work, who)].filter(Boolean).join(' ');
}

/** Other clients' lists can add to a counter, but cannot keep one from growing. */
function countedServer({ counts }: Pick<ServedTotal, 'counts'>): Server | undefined {
  const { etcd, watchCache, otherLists } = counts ?? {};
  const by = "By the server's counters,";
  if (etcd === undefined) return watchCache && { text: `${by} its watch cache answered this.` };
  if (watchCache === undefined) return { text: `${by} it read this from etcd.`, isEtcd: true };
  return otherLists === 0
    ? { text: `${by} its watch cache and etcd both served this.` }
    : undefined;
}

function usualServer({ likely, otherwise }: Plans, work?: EtcdPages): Server | undefined {
  const { way, laterWay = way, facts, asked } = likely;
  if (way === 'otherServer') return undefined;
  const server = facts.newerServer ? `${facts.version}, the newest that we know,` : facts.version;
  // Only the server knows whether its cache has a snapshot of the revision.
  const who = `Kubernetes ${server} ${otherwise ? 'probably' : 'normally'}`;
  if (way !== 'watchCache') return { text: `${who} reads this from etcd.`, isEtcd: true };
  if (laterWay !== way) {
    const text = `${who} answers the first page from its watch cache, and reads later pages from etcd.`;
    return { text };
  }
  const scanned = work && scannedObjects(likely, work);
  const scans = scanned ? `, which scans ${objectsText(exactly(scanned), asked.resource)}` : '';
  const fallback = otherwise ? ' If that cache lacks the revision, it reads etcd.' : '';
  return { text: `${who} answers this from its watch cache${scans}.${fallback}` };
}

/** Undefined where the cache scans other objects than those of the range, or some of them twice. */
function scannedObjects(plan: CostedPlan, { keys, evaluated }: EtcdPages): number | undefined {
  if (plan.kind === 'walk' || plan.index !== undefined) return undefined;
  if (plan.scansResource && plan.list.narrowed.namespace !== '') return undefined;
  // With a selector, it takes one more object to learn that the list goes on.
  return plan.stopsScan ? Math.min(keys, evaluated + (plan.isFiltered ? 1 : 0)) : keys;
}

function etcdWorkText({ pages, evaluated }: EtcdPages, who?: Server): string {
  const it = who?.isEtcd ? 'There, it' : 'From etcd, it';
  if (pages.length === 0) return `${it} would evaluate ${counted(evaluated, 'key')} in all.`;
  const fetched = sum(pages.map(({ keys }) => keys));
  return `${it} takes ${counted(pages.length, 'request')} and ${counted(fetched, 'key')}.`;
}
