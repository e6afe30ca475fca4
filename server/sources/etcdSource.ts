/** Lists with our own engine. A snapshot and the demo are connections like any other. */
import {
  prepareList,
  storeConfig,
  type ListConnection,
  type ListEngine,
  type NonObjectCounts,
} from '../lists/prepare';
import { createStore } from '../store/list';
import type { Source } from './source';

export function etcdSource(connection: ListConnection, engine: ListEngine): Source {
  return {
    cannot: {},
    prepare: (request, options) => prepareList(request, connection, options),
    open: (list) => {
      const nonObjects: NonObjectCounts = { values: 0, encoded: 0 };
      const config = storeConfig(list, connection, engine, nonObjects);
      const store = createStore(config);
      const etcd = connection.reader;
      return Promise.resolve({ store, config, nonObjects, etcd, servedFrom: 'etcd' });
    },
  };
}
