/** Words the largest parts of the data. These are facts: they get no mark and no advice. */
import { plainText } from '#common/text/escape';
import { shareText } from '#common/text/figures';
import { bytesText, counted } from '#common/text/numbers';
import {
  familyName,
  findMainWriter,
  type EtcdUsage,
  type FamilyTotals,
  type HelmTotals,
} from '#protocol/reports/etcdUsage';
import { atLeast, dataName, objectName, objectsText, pluralOf, whereText } from './describeCause';
import { countText, writersText, writtenBy } from './describeWriters';
import { isMostlyHistory, type Part } from './findParts';

/** A part's sentence mentions deleted objects if their history has this share of it. */
const DELETED_SHARE = 0.1;

const hasCurrent = ({ live }: Part): boolean => Math.round(live.objects) > 0;
const hasDeleted = ({ deleted, bytes }: Part): boolean => deleted.bytes > DELETED_SHARE * bytes;

/** A clause for each part, such as `640 configmaps named bill-* take 83 % of the data (382.5 kB), written by till`. */
export function describeParts(parts: readonly Part[], usage: EtcdUsage): string[] {
  const firstSized = parts.find(({ group }) => !group.isUnsized);
  return parts.map((part, rank) => {
    const subject = describeSubject(part, parts.slice(0, rank), usage);
    const isOne = Math.round(part.live.objects) === 1 && !hasDeleted(part);
    const size = part.group.isUnsized
      ? `${isOne ? 'is' : 'are'} of unknown size`
      : `${isOne ? 'takes' : 'take'} ${describeShare(part, part === firstSized, usage)}`;
    return `${subject} ${size}${describeDetails(part, usage)}`;
  });
}

/** Such as `about 22 % of the data (8.8 MB with etcd's old revisions)`. */
function describeShare(part: Part, namesWhole: boolean, usage: EtcdUsage): string {
  const { all, isSnapshot } = usage;
  const isExact = !all.isSampled && (isSnapshot || part.historyBytes === 0);
  const share = `${isExact ? '' : 'about '}${shareText(part.bytes, all.bytes)}`;
  const whole = namesWhole ? ` of the ${dataName(usage)}` : '';
  const size = bytesText(Math.round(part.bytes));
  if (!hasCurrent(part)) return `${share}${whole} (${size})`;
  if (isMostlyHistory(part)) return `${share}${whole} (${size}), mostly with etcd's old revisions`;

  return `${share}${whole} (${size}${part.historyBytes > 0 ? " with etcd's old revisions" : ''})`;
}

/** What follows a part's size: its writers, and the state of its objects. Empty if neither is known. */
export function describeDetails(part: Part, usage: EtcdUsage): string {
  const { finished = 0, pending = 0 } = part.life ?? {};
  const facts = [describeWriters(part, usage) + describeRewriter(part)];
  if (Math.round(finished) > 0) facts.push(`${countText(finished, part)} finished`);
  if (Math.round(pending) > 0) facts.push(`${countText(pending, part)} Pending`);
  if (part.family?.involvedObject) {
    facts.push(`mostly about ${plainText(part.family.involvedObject)}`);
  }

  return facts.join('; ');
}

/** Says who wrote the current objects, and who wrote the deleted ones if the part names those. */
function describeWriters(part: Part, { isSnapshot }: EtcdUsage): string {
  if (!hasDeleted(part)) return writtenBy(part.live, part);

  // A live etcd shows only a sample of its deleted objects.
  const deleted = part.family && writersText(part.family.deleted, { isSampled: !isSnapshot });
  if (deleted && !hasCurrent(part)) return `, written by ${deleted}`;

  const current = writersText(part.live, part);
  const ofCurrent = current ? `; current ones written by ${current}` : '';
  return deleted ? `${ofCurrent}; deleted ones written by ${deleted}` : ofCurrent;
}

/** Says who keeps rewriting the objects, if that takes most of the part. It need not be who made them. */
function describeRewriter(part: Part): string {
  const { family, group, without } = part;
  const { live, rewritten, deleted } = family ?? group;
  const isRewritten = isMostlyHistory(part) && rewritten.bytes > live.bytes + deleted.bytes;

  // A resource's examples may all be in the families that its rest lacks.
  if (!isRewritten || without.length > 0) return '';

  const writer = family ? family.writer : findMainWriter(rewritten.typical ?? []);
  return writer === undefined ? '' : `, rewritten by ${plainText(writer)}`;
}

/** Names a part's objects. `before` are the parts that were named already. */
function describeSubject(part: Part, before: readonly Part[], usage: EtcdUsage): string {
  const { group, family, live, without } = part;
  if (live.objects === 1 && live.largest && !hasDeleted(part)) {
    return `the ${objectName(live.largest)}`;
  }

  const objects = (count: number, isExact: boolean, adjective = ''): string => {
    // A single object is named by its kind, which takes the resource's full name.
    const place = Math.round(count) === 1 ? group : { ...group, resource: pluralOf(group) };
    if (Math.round(count) === 0) {
      // A key's history can miss its family, as when an object got its owner later.
      const start = hasDeleted(part) ? 'deleted' : 'old revisions of';
      return `${start} ${place.isOutside ? 'keys below ' : ''}${plainText(place.resource)}`;
    }

    const current = atLeast(group, usage) + objectsText(count, place, isExact, adjective);
    return hasDeleted(part) ? `${current} and deleted ones` : current;
  };

  if (family) return objects(live.objects, !part.isSampled) + describeFamily(family, usage);

  if (without.length > 0) {
    const followsFamily = before.some((each) => each.group === group);
    return objects(live.objects, !part.isSampled, followsFamily ? 'other ' : 'miscellaneous ');
  }

  // All keys of a resource are counted, even if its values are sampled.
  const keys = usage.resources.find(({ resource }) => resource === group.resource)?.keys;
  const where = usage.namespace ? '' : whereText(group, ({ bytes }) => bytes, usage);
  return objects(keys ?? live.objects, keys !== undefined || !part.isSampled) + enclosed(where);
}

/** Closes an insertion such as `, mostly in shop` with its second comma. */
const enclosed = (text: string): string => (text.startsWith(',') ? `${text},` : text);

/** Says where a family's objects are and what they share, as in ` in shop named bill-*`. */
function describeFamily(family: FamilyTotals | HelmTotals, usage: EtcdUsage): string {
  const { kind, name, namespace, resource } = family;
  const where = usage.namespace || namespace === '' ? '' : ` in ${plainText(namespace)}`;
  if (!('releases' in family)) {
    const hasReason = kind === 'events' && name !== '';
    return `${where} ${hasReason ? 'with ' : ''}${plainText(familyName(family))}`;
  }

  // Uninstalled releases may have a share of the bytes.
  const release = usage.families.find(
    (each) => each.kind === 'helm' && each.resource === resource && each.bytes === family.bytes,
  );
  if (family.releases === 1 && release) return `${where} of the ${plainText(familyName(release))}`;

  // Only the releases with a current revision are counted.
  return `${where} of ${family.releases === 0 ? 'Helm releases' : counted(family.releases, 'Helm release')}`;
}
