/** The costs of a plan in words, which hold for any number of objects. */
import { isKeyPrefix } from '#common/text/keyPrefix';
import { counted, thousands } from '#common/text/numbers';
import { excerpt } from '#explain/ways/excerpt';
import type { CostRules } from './model';
import type { CostedPlan } from './plan';

export function describeCosts(plan: CostedPlan, seats: string): CostRules {
  const deletes = plan.kind === 'deleteCollection' ? ', then reads and deletes each match' : '';
  return {
    etcd: etcdRule(plan) + deletes,
    server: serverRule(plan),
    client: clientRule(plan),
    seats,
  };
}

/** Describes the costs of a request whose limit and selectors are unknown. */
export function describeUnknownCosts(plan: CostedPlan): CostRules {
  const most = `at most ${rangeWords(plan)}`;
  const fromCache = plan.way === 'watchCache';
  return {
    etcd: fromCache ? 'probably reads no objects' : `reads ${most}`,
    server: fromCache ? `scans ${most} in its cache` : 'decodes what etcd sends',
    client: plan.kind === 'deleteCollection' ? clientRule(plan) : `gets ${most}`,
    seats: 'seats that depend on the limit and the selectors',
  };
}

/** Says what a list ranges over, such as `all pods of the namespace`. */
const rangeWords = (plan: CostedPlan): string => `all ${objectWords(plan)}`;

function objectWords({ list }: CostedPlan): string {
  if (isKeyPrefix(list.asked.resource)) return 'keys of the prefix';

  const name = excerpt(list.resource.name);
  return list.narrowed.namespace === '' ? name : `${name} of the namespace`;
}

/** Words what a request reads, scans and sends, for one sentence. Not for a watch without objects. */
export function describeWork(plan: CostedPlan): { reads: string; scans: string; sends: string } {
  return { reads: readRule(plan), scans: scanRule(plan), sends: sentObjects(plan) };
}

function etcdRule(plan: CostedPlan): string {
  const { kind, way, laterWay, list, isFiltered } = plan;
  if (way === 'watchCache') {
    if (laterWay?.startsWith('etcd') === true) return readRule(plan);
    return plan.asksRevision ? 'only reports its revision' : 'reads nothing';
  }

  if (kind === 'watch') return 'sends every change to this watch separately';
  if (kind === 'watchWithObjects') return `${readRule(plan)}, then sends every change`;

  const mayReadAll = list.narrowed.recursive && stopsAtLimit(plan) && isFiltered;
  return readRule(plan) + (mayReadAll ? `, at worst ${rangeWords(plan)}` : '');
}

export const stopsAtLimit = ({ limit, laterWay }: CostedPlan): boolean =>
  limit > 0 && laterWay === undefined;

function readRule(plan: CostedPlan): string {
  const { way, list, limit, isFiltered } = plan;
  if (way === 'watchCache') return 'reads everything after the first page';
  if (!list.narrowed.recursive) return 'reads one key';
  if (!stopsAtLimit(plan)) return `reads ${rangeWords(plan)}`;

  return isFiltered
    ? `reads until ${thousands(limit)} match`
    : `reads up to ${counted(limit, 'key')}`;
}

function serverRule(plan: CostedPlan): string {
  if (plan.kind === 'watch') return 'sends changes only';
  if (plan.way !== 'watchCache') return 'decodes what etcd sends';

  const where = plan.index === undefined ? ' in its cache' : '';
  const again =
    plan.laterWay === 'watchCache' && !plan.stopsScan ? ', and the rest again for each page' : '';
  return scanRule(plan, where) + again;
}

function scanRule(plan: CostedPlan, where = ''): string {
  const { list, index, scansResource } = plan;
  if (scansResource) return `scans all ${excerpt(list.resource.name)}${where}`;
  if (!list.narrowed.recursive) return `looks up one object${where}`;
  if (index !== undefined) return `finds the objects by its index of ${index}`;

  const stops = plan.stopsScan && plan.laterWay !== 'watchCache';
  if (stops && !plan.isFiltered) return `scans up to ${counted(plan.limit, 'object')}${where}`;
  if (stops) return `scans ${objectWords(plan)}${where} until ${thousands(plan.limit)} match`;

  const which = list.asked.from.kind === 'beginning' ? '' : 'the rest of ';
  return `scans ${which}${rangeWords(plan)}${where}`;
}

function clientRule(plan: CostedPlan): string {
  const { kind, list, limit, laterWay } = plan;
  if (kind === 'watch') return 'gets changes only';

  const gets = `gets ${sentObjects(plan)}`;
  if (!list.narrowed.recursive) return gets;
  if (kind === 'watchWithObjects') return `${gets}, then changes`;
  if (kind === 'deleteCollection') return 'gets the deleted objects';
  if (laterWay !== undefined) return `${gets}, in pages of ${thousands(limit)}`;

  return limit === 0 && list.asked.limit > 0n
    ? `${gets}; to apply the limit, leave out resourceVersion=0`
    : gets;
}

function sentObjects(plan: CostedPlan): string {
  const { kind, list, limit, isFiltered } = plan;
  if (!list.narrowed.recursive) return 'at most one object';
  if (stopsAtLimit(plan)) return `at most ${counted(limit, 'object')}`;

  const all = isFiltered ? 'every match' : rangeWords(plan);
  return limit > 0 || kind === 'watchWithObjects' ? all : `${all} in one response`;
}
