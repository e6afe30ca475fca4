/** The facts that `audit` ranks by, and what it says about them. */
import type { CallerReport } from '../../reports/audit/callers';
import { namespacesToCount, type RankedGroup } from '../../reports/audit/rankCallers';
import type { ServerFacts } from '../../reports/explain/explainRequest';
import { resourceOf } from '../../reports/explain/parseRequest';
import { contradictionOf } from '../../reports/facts/contradictions';
import { auditLogEvidence, type Evidence } from '../../reports/facts/evidence';
import { isGiven, originText } from '../../reports/facts/origin';
import { countStored } from '../../sources/usage/countStored';
import type { AuditPlan } from '../args/plan';
import type { ClusterInputs } from '../clusterInputs';
import { note, warn, type Context } from '../context';

export async function auditFacts(
  report: CallerReport,
  { keys, asksSource }: AuditPlan,
  inputs: ClusterInputs,
  context: Context,
): Promise<ServerFacts> {
  const given = new Map(
    [...keys].map(([name, count]) => [name, { keys: count, bytes: undefined }]),
  );
  const evidence: Evidence[] = [
    auditLogEvidence(report.groups),
    { origin: { kind: 'flag', name: '--keys' }, stored: given },
  ];
  const facts = await inputs.facts(evidence);
  const etcd = asksSource ? (await inputs.source()).etcd : undefined;
  if (etcd === undefined) return facts;
  context.notes.status('counting the objects …');
  const resources = new Set([...report.groups.map(({ shape }) => shape.resource), 'namespaces']);
  const names = [...resources, ...namespacesToCount(report, facts)].filter(
    (name) => !keys.has(name.split('/', 1)[0] ?? ''),
  );
  const stored = await countStored(etcd.reader, etcd.root, names, context.signal);
  context.notes.clearStatus();
  return inputs.facts([...evidence, { origin: inputs.sourceOrigin, stored }]);
}

export function noteFacts(
  facts: ServerFacts,
  groups: readonly RankedGroup[],
  { anonymizes }: AuditPlan,
  context: Context,
): void {
  const { version, origins, notes = [] } = facts;
  if (origins.version.kind === 'assumed') {
    note(context, `this assumes Kubernetes ${version}; for others, add --kubernetes-version`);
  } else if (!isGiven(origins.version)) {
    note(context, `this is for Kubernetes ${version}, ${originText(origins.version)}`);
  }
  for (const text of notes) note(context, text);
  const contradictions = groups
    .filter(({ way, shape }) => way === 'watchCache' && shape.verb === 'list')
    // The name of a custom resource can give a company away.
    .filter(({ first }) => !anonymizes || !resourceOf(first.request).isCustom)
    .flatMap(({ first }) => contradictionOf(first.request, facts) ?? []);
  for (const text of new Set(contradictions)) warn(context, text);
}
