import { volumeWarning } from '#common/text/volumeWarning';
import { warn, type Context } from './context';
import type { RowWriter } from './output/rows';

export function withVolumeWarning(writer: RowWriter, context: Context): RowWriter {
  let hasVolume = false;
  return {
    ...writer,
    rows: (items) => {
      hasVolume ||= items.some(({ object }) => object.object?.kind === 'PersistentVolume');
      return writer.rows(items);
    },
    end: async (end) => {
      await writer.end(end);
      if (hasVolume) warn(context, volumeWarning('etcd-list recover'));
    },
  };
}
