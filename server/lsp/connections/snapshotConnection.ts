/** An open snapshot file. It has no server, so its status never changes. */
import { asSentence } from '#common/text/sentences';
import { describeDataFile } from '#engine/notices/snapshotDamage';
import { describeWriteTime } from '#protocol/connections/snapshotHealth';
import type { RangeStreamAnswer } from '#protocol/connections/status';
import type { SnapshotAccess } from './accessFlags';
import { OpenConnection, type ConnectionParts, type ConnectionHealth } from './openConnection';

export class SnapshotConnection extends OpenConnection {
  private writtenAt: number | undefined;

  constructor(
    parts: ConnectionParts,
    readonly access: SnapshotAccess,
  ) {
    super(parts);
  }

  async requireAnswer(signal: AbortSignal): Promise<void> {
    this.serverDescription = await this.source.describeServer(signal);
    const { findWriteTime } = await import('#engine/sources/snapshot/writeTime');
    this.writtenAt = await findWriteTime(this.source, signal);
  }

  probe(): Promise<void> {
    this.onChange();
    return Promise.resolve();
  }

  rangeStream(): RangeStreamAnswer {
    return { answer: 'supported' };
  }

  protected health(): ConnectionHealth {
    const { snapshot } = this.source;
    const reason = 'A snapshot does not show whether its etcd has RangeStream.';
    return {
      endpoints: [this.access.snapshot],
      probing: false,
      members: [],
      rangeStream: { answer: 'unknown', reason },
      rangeStreamEvidence: reason,
      probedAt: 0,
      ...(this.damage !== undefined && { damage: this.damage }),
      ...(snapshot?.isDataFile && { noChecksum: asSentence(describeDataFile(snapshot)) }),
      // Without an age, since the status is shown for hours.
      writeTime: describeWriteTime(this.writtenAt, -Infinity, this.source),
    };
  }
}
