/**
 * Makes imported names cheaper to use. Vitest keeps a module's exports as getters in a hash table, so
 * each use is a lookup and a call. No module reassigns an export, so they can be plain properties.
 */
import { beforeAll } from 'vitest';
import { vitestWorker } from './vitestWorker';

beforeAll(() => {
  for (const {
    exports,
    evaluated,
    meta,
  } of vitestWorker().evaluatedModules.idToModuleMap.values()) {
    const isOurs = meta !== undefined && 'code' in meta;
    if (!isOurs || !evaluated || !exports) continue;

    // An earlier test file may have done this already.
    const [first = ''] = Object.keys(exports);
    if (!Object.getOwnPropertyDescriptor(exports, first)?.get) continue;

    for (const [name, value] of Object.entries(exports)) {
      Object.defineProperty(exports, name, { value });
    }

    // V8 gives a prototype a fixed layout when a loop begins to visit it. The loop's body does not matter.
    for (const name in Object.create(exports)) if (name) break;
  }
});
