/** The opening of a report on one resource. */
import { plainText } from '#common/text/escape';
import { bytesText, counted } from '#common/text/numbers';
import { isPrefix } from '#engine/lists/request';
import { isServedUsage, type EtcdUsage, type ResourceUsage } from '#protocol/reports/etcdUsage';
import { objectName, ownedBy } from './describeCause';
import { coverageOf } from './describeMembers';
import { sizeCell } from './etcdTables';

/** Clauses with the resource's count and size, its largest object, and what its Events are about. Empty for any other report. */
export function describeResource(usage: EtcdUsage): string[] {
  const { resources, groups, largestObjects, isNarrowed } = usage;
  const [resource] = resources;
  const isWhole = !usage.isDamaged && !usage.cut && !usage.kinds;
  if (resource === undefined || !isNarrowed || !isWhole || groups.length !== 1) return [];

  const [kind, noun] = isPrefix(resource) ? ['prefix', 'key'] : ['resource', 'object'];
  const count = counted(resource.keys, noun) + whereText(resource);
  const size = sizeCell(resource).text + (isServedUsage(usage) ? ' of JSON' : '');
  const subject = `the ${kind} ${plainText(resource.resource)}`;
  const clauses = [`${subject} has ${count}${membersText(usage)}, with ${size}`];
  const [largest] = largestObjects;
  if (largest !== undefined) {
    const which = usage.all.isSampled ? 'the largest in the sample' : 'the largest';
    clauses.push(
      `${which} is ${objectName(largest)}, with ${bytesText(largest.bytes)}${ownedBy(largest)}`,
    );
  }

  const [family] = usage.families;
  if (family?.involvedObject) {
    const events = `the largest group (${plainText(family.name)})`;
    clauses.push(`${events} is mostly about ${plainText(family.involvedObject)}`);
  }

  return clauses;
}

function whereText({ namespaces }: ResourceUsage): string {
  const filled = namespaces.filter(({ keys }) => keys > 0);
  const [first] = filled;
  if (first === undefined) return '';
  return ` in ${filled.length === 1 ? plainText(first.namespace) : counted(filled.length, 'namespace')}`;
}

/** Limits a calm verdict to the members that we read. */
export function membersText(usage: EtcdUsage): string {
  const coverage = coverageOf(usage);
  if (coverage === undefined) return '';
  return coverage.read === 1 ? ' on this member' : ' on these members';
}
