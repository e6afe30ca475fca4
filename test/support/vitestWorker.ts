interface LoadedModule {
  readonly promise?: unknown;
  readonly evaluated: boolean;
  readonly exports?: object;
  /** Has `code` if Vitest runs the module, and not Node.js. */
  readonly meta?: object;
}

interface VitestWorker {
  readonly resolvingModules: ReadonlySet<string>;
  readonly evaluatedModules: { readonly idToModuleMap: ReadonlyMap<string, LoadedModule> };
}

/** Returns Vitest's internal state of the modules in this process. */
export const vitestWorker = (): VitestWorker =>
  Reflect.get(globalThis, '__vitest_worker__') as VitestWorker;
