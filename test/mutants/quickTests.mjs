// Runs files of `npm test` on source that has switches. The working tree stays as it is.
import { join, relative, sep } from 'node:path';
import { loadConfigFromFile } from 'vite';
import { BaseSequencer, createVitest } from 'vitest/node';
import { root } from '../../scripts/setup.mjs';
import { PROJECTS } from '../coverage/floors.mjs';
import { addSwitches, sourceFiles } from './conditions.mjs';

const fromRoot = (path) => relative(root, path).replaceAll(sep, '/');
const hasSwitches = (path) => sourceFiles.includes(fromRoot(path));

const switches = {
  name: 'condition-switches',
  enforce: 'pre',
  transform: (source, path) => (hasSwitches(path) ? addSwitches(fromRoot(path), source) : null),
  // Shares the module cache with `npm test`, except for the files that get switches.
  api: { vitest: { experimental: { ignoreFsModuleCache: true } } },
  configureVitest({ experimental_defineCacheKeyGenerator: defineKey }) {
    defineKey(({ id }) => (hasSwitches(id) ? false : undefined));
  },
};

class GivenOrder extends BaseSequencer {
  sort = (files) => Promise.resolve(files);
}

async function startVitest(reporter) {
  process.env.TEST_SIZE = 'quick';
  process.env.NODE_ENV ??= 'test';
  const configFile = join(root, 'vitest.config.mts');
  const { config } = await loadConfigFromFile({ command: 'serve', mode: 'test' }, configFile);
  const projects = config.test.projects
    .filter(({ test }) => PROJECTS.includes(test.name))
    .map(({ test }) => ({
      plugins: [switches],
      test: { ...test, setupFiles: [join(import.meta.dirname, 'switch.mjs'), test.setupFiles] },
    }));
  const test = { ...config.test, projects, maxWorkers: 1, sequence: { sequencer: GivenOrder } };
  const options = { root, config: false, watch: false, reporters: [reporter] };
  const vitest = await createVitest('test', options, { test });
  await vitest.standalone();
  return vitest;
}

/** With filters, only the files that have one of them in their path. */
export async function openQuickTests(filters) {
  let listener = {};
  const vitest = await startVitest({
    onTestModuleQueued: (module) => listener.onFile?.(fromRoot(module.moduleId)),
    onTestCaseResult: (test) => listener.onTest?.(test),
    onTestModuleEnd: (module) => listener.onFileEnd?.(module),
  });
  const found = await vitest.globTestSpecifications(filters);
  const specifications = new Map(found.map((each) => [fromRoot(each.moduleId), each]));

  function run(files, switchedOff, newListener) {
    listener = newListener;
    vitest.provide('switchedOff', switchedOff);
    return vitest.runTestSpecifications(files.map((file) => specifications.get(file)));
  }

  /** Runs the files with nothing switched off, and reports which conditions were true in each. */
  async function survey(files, onResult) {
    const { unhandledErrors } = await run(files, '', {
      onFileEnd: (module) =>
        onResult(fromRoot(module.moduleId), {
          passed: module.ok(),
          ms: Math.round(module.diagnostic().duration),
          wasTrue: Object.keys(module.meta().wasTrue ?? {}),
        }),
    });
    if (unhandledErrors.length > 0) {
      throw new Error(`The tests fail with nothing switched off: ${unhandledErrors[0].message}`);
    }
  }

  /** Says what failed first with this condition switched off. Undefined if all files pass. */
  async function firstFailure(files, id, timeLimitMs) {
    let failure;
    let timer;
    const stop = (reason) => {
      if (failure !== undefined) return;
      failure = reason;
      // The second call ends the worker, even in an endless loop.
      void vitest.cancelCurrentRun('test-failure');
      void vitest.cancelCurrentRun('test-failure');
    };
    const { unhandledErrors } = await run(files, id, {
      onFile(file) {
        clearTimeout(timer);
        timer = setTimeout(() => stop(`${file} hangs`), timeLimitMs(file));
      },
      onTest(test) {
        if (!test.ok()) stop(`${fromRoot(test.module.moduleId)}: ${test.name}`);
      },
      onFileEnd(module) {
        if (!module.ok()) stop(`${fromRoot(module.moduleId)} fails`);
      },
    });
    clearTimeout(timer);
    return failure ?? unhandledErrors[0]?.message;
  }

  return { files: [...specifications.keys()], survey, firstFailure, close: () => vitest.close() };
}
