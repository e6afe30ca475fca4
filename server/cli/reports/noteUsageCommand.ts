import { note, type Context } from '../context';
import { sameSourceCommand } from '../sources/sameSourceCommand';

const ADVISE_USAGE = ['etcd-full', 'etcd-write-errors', 'reply-too-large', 'cache-check-fails'];

/** Prints the whole `usage` command if a finding advises it: a diagnosis does not know the source. */
export function noteUsageCommand(
  findings: readonly { readonly reason?: string | undefined }[],
  context: Context,
): void {
  if (findings.some(({ reason = '' }) => ADVISE_USAGE.includes(reason))) {
    note(context, `to see what fills this etcd: ${sameSourceCommand(['usage'], context)}`);
  }
}
