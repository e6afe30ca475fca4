import { bytesText } from '#common/text/numbers';
import type { EtcdReader } from '#engine/etcd/interfaces';
import type { Context } from './context';
import { usageError } from './exit';

/** Asks before `flag` reads every value of a live etcd. */
export async function confirmFullRead(
  flag: string,
  etcd: EtcdReader,
  { signal, confirm, notes }: Context,
): Promise<boolean> {
  const status = await etcd.status(etcd.currentEndpoint, { signal });
  const size = bytesText(Number(status.dbSizeInUseBytes || status.dbSizeBytes));
  if (confirm === undefined) {
    throw usageError(
      `${flag} asks before it reads up to ${size}, and there is no terminal: use --yes`,
    );
  }
  const agrees = await confirm(`Read all values? The database has ${size} in use. [y/N] `);
  if (!agrees) notes.line('nothing was read');
  return agrees;
}
