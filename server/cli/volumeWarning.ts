import { warn, type Context } from './context';
import type { RowWriter } from './output/rows';

const WARNING =
  'creating a PersistentVolume from this output can delete its data: "etcd-list recover" prints a safe manifest';

/** A volume that names its old claim's uid counts as released, and Kubernetes then reclaims its disk. */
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
      if (hasVolume) warn(context, WARNING);
    },
  };
}
