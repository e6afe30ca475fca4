/** `resources`: what is stored, found by keys-only reads of one key each and counted one by one. */
import { utf8Lossy } from '../../common/bytes';
import { qualifiedName } from '../../common/groupResource';
import { cellText } from '../../common/text/escape';
import { counted, thousands } from '../../common/text/numbers';
import { alignTable } from '../../common/text/table';
import { keyText } from '../../kube/print/keyText';
import {
  resourceOfOwner,
  resourceOfPrefix,
  rootBytes,
  type PrefixOwner,
} from '../../kube/resources/resources';
import {
  discoverPrefixes,
  MOST_PREFIXES,
  rangeOfPrefix,
  type StoredPrefix,
} from '../../targets/discover';
import { readDefinition, type StorageRead } from '../../targets/definitions';
import type { ResourcesPlan } from '../args/plan';
import { connectTo } from '../connectTo';
import { warn, type Context } from '../context';
import { encryptionOf } from '../encryptionConfig';
import { noteEmptyRoot } from '../noteEmptyRoot';

interface Stored extends StoredPrefix {
  readonly owner: PrefixOwner;
  readonly count: bigint;
  readonly scope: string;
}

export async function runResources(plan: ResourcesPlan, context: Context): Promise<void> {
  const { root } = plan.connection;
  const encryption = await encryptionOf(plan.connection, context);
  const etcd = await connectTo(plan.connection, context);
  try {
    const from = { etcd, root, encryption, signal: context.signal };
    const prefixes = await discover(from, context);
    if (prefixes.length === 0) {
      await noteEmptyRoot(from, context);
      return;
    }
    const stored: Stored[] = [];
    for (const prefix of prefixes) {
      context.notes.status(`counting ${keyText(prefix.prefix)} …`);
      stored.push(await measure(from, prefix));
    }
    context.notes.clearStatus();
    await context.rows.write(table(stored, context.rows.isTTY));
    const gets = stored.filter(({ owner }) => owner.type === 'resource' && owner.resource.custom);
    context.notes.line(
      `${counted(prefixes.length + 1, 'keys-only read')} of one key, ${counted(prefixes.length, 'count-only read')}, ${counted(gets.length, 'read')} of a custom resource's definition`,
    );
  } finally {
    etcd.close();
  }
}

async function discover(
  { etcd, root, signal }: StorageRead,
  context: Context,
): Promise<StoredPrefix[]> {
  const found = await discoverPrefixes(etcd, rootBytes(root), signal, (count) => {
    context.notes.status(`looking for prefixes, ${count} found …`);
  });
  if (found.truncated) {
    warn(context, `more than ${thousands(MOST_PREFIXES)} prefixes: the rest is not shown`);
  }
  return found.prefixes;
}

async function measure(from: StorageRead, found: StoredPrefix): Promise<Stored> {
  const { etcd, root, signal } = from;
  const owner = resourceOfPrefix(utf8Lossy(found.prefix));
  const range = rangeOfPrefix(rootBytes(root), found);
  const { count } = await etcd.range({ ...range, countOnly: true }, { signal });
  const scope = await scopeOf(from, owner, found);
  return { ...found, owner, count, scope };
}

async function scopeOf(
  from: StorageRead,
  owner: PrefixOwner,
  found: StoredPrefix,
): Promise<string> {
  if (owner.type === 'internal') return 'not objects';
  const resource = resourceOfOwner(owner);
  if (resource === undefined || found.isKey) return 'unknown';
  if (resource.namespaced !== undefined) return scopeText(resource.namespaced);
  if (resource.group === '') return `${scopeText(found.namespaced)}, no definition`;
  try {
    const definition = await readDefinition(from, qualifiedName(resource));
    if (definition === undefined) return `${scopeText(found.namespaced)}, no definition`;
    return scopeText(definition.namespaced);
  } catch (error) {
    if (from.signal.aborted) throw error;
    return 'unknown';
  }
}

const scopeText = (namespaced: boolean): string => (namespaced ? 'namespaced' : 'cluster');

function table(stored: readonly Stored[], grouped: boolean): string {
  const rows = stored.map(({ prefix, owner, count, scope }) => [
    nameOf(owner),
    grouped ? thousands(count) : count.toString(),
    scope,
    keyText(prefix),
  ]);
  const lines = [['RESOURCE', 'OBJECTS', 'SCOPE', 'PREFIX'], ...rows];
  return `${alignTable(lines, { isRight: (i) => i === 1 }).join('\n')}\n`;
}

function nameOf(owner: PrefixOwner): string {
  const resource = resourceOfOwner(owner);
  return resource === undefined ? '-' : cellText(qualifiedName(resource));
}
