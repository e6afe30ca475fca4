/** How commands say that a snapshot is damaged, or has no checksum. */
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import { describeDamage, describeDataFile } from '#engine/notices/snapshotDamage';
import type { SnapshotHealth } from '#protocol/connections/snapshotHealth';
import { SnapshotFileError } from '#engine/sources/snapshot/errors';
import type { Source } from '#engine/sources/source';
import type { ConnectionPlan } from '../args/connection';
import { note, warn, type Context } from '../context';
import { CliError, failure } from '../exit';

export function reportHealth(path: string, health: SnapshotHealth, context: Context): void {
  if (health.damage !== undefined) {
    warn(context, describeDamage(path, health.damage));
    context.lateErrors?.push(
      failure('the snapshot is damaged, so this answer may be incomplete or wrong'),
    );
  }

  if (health.isDataFile) note(context, describeDataFile(health));
}

/** Names `--skip-unreadable` in the error, if the command has that flag and it would help. */
export async function withSkipAdvice(
  error: unknown,
  { skipsDamage }: ConnectionPlan,
): Promise<unknown> {
  if (skipsDamage !== false || !(error instanceof SnapshotFileError && error.canSkip)) return error;

  const { text, exitCode } = (await import('../errors/describeError')).describeError(error);
  const advice = 'To read what is left, add --skip-unreadable';
  return new CliError(`${text}. ${advice}`, exitCode, { cause: error });
}

/** `no pods found`, unless the source may have lost them. */
export const nothingFound = (what: string, { snapshot }: Source): string =>
  snapshot?.damage === undefined
    ? `no ${what} found`
    : `the damaged snapshot shows no ${what}, but it may have lost some`;

export function snapshotJson(
  { damage, ...health }: SnapshotHealth,
  at: number | undefined,
): JsonObject {
  return {
    writeTime: at === undefined ? null : new Date(at).toISOString(),
    ...health,
    ...(damage && { damage: { ...damage, lost: damage.lost.map((range) => ({ ...range })) } }),
  };
}
