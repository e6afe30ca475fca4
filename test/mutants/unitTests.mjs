// Runs files of `npm test`, `large` and `linux` on source that has switches. The working tree stays as it is.
// A trial is one run of one file: `{ file, off, tests, testTimeout }`. `off` is a condition's ID, and
// `tests` limits it to some of the file's tests.
import { join, relative, sep } from 'node:path';
import { loadConfigFromFile } from 'vite';
import { BaseSequencer, createVitest } from 'vitest/node';
import { root } from '../../scripts/setup.mjs';
import { PROJECTS } from '../coverage/floors.mjs';
import { addSwitches } from './conditions.mjs';

const UNIT_PROJECTS = [...PROJECTS, 'page', 'linux', 'large', 'large-mocked'];
/** A file hangs if it takes this much longer than twice the limit of one test. */
const LOAD_LIMIT_MS = 60_000;

const fromRoot = (path) => relative(root, path).replaceAll(sep, '/');
const trialNumberOf = (path) => /\?trial=(\d+)$/.exec(path)?.[1];

function switchesPlugin(conditions) {
  const ids = new Set(conditions.map(({ id }) => id));
  const files = new Set(conditions.map(({ file }) => file));
  const hasSwitches = (path) => files.has(fromRoot(path));
  return {
    name: 'condition-switches',
    enforce: 'pre',
    transform: (code, path) => (hasSwitches(path) ? addSwitches(fromRoot(path), code, ids) : null),
    // Shares the module cache with `npm test`, except for trials and the files that get switches.
    api: { vitest: { ignoreFsModuleCache: true } },
    configureVitest({ defineCacheKeyGenerator: defineKey }) {
      defineKey(({ id }) => (hasSwitches(id) || trialNumberOf(id) ? false : undefined));
    },
  };
}

/** Files of one project share a process only if they follow each other. */
class ByProject extends BaseSequencer {
  sort = (files) =>
    Promise.resolve(files.toSorted((a, b) => a.project.name.localeCompare(b.project.name)));
}

async function startVitest(conditions, reporter) {
  process.env.TEST_SIZE = 'quick';
  process.env.NODE_ENV ??= 'test';
  const configFile = join(root, 'vitest.config.mts');
  const { config } = await loadConfigFromFile({ command: 'serve', mode: 'test' }, configFile);
  const projects = config.test.projects
    .filter(({ test }) => UNIT_PROJECTS.includes(test.name))
    .map(({ test }) => ({
      plugins: [switchesPlugin(conditions)],
      test: {
        ...test,
        setupFiles: [join(import.meta.dirname, 'switch.mjs'), ...test.setupFiles],
      },
    }));
  const test = { ...config.test, projects, maxWorkers: 1, sequence: { sequencer: ByProject } };
  const options = { root, config: false, watch: false, reporters: [reporter] };
  const vitest = await createVitest('test', options, { test });
  await vitest.standalone();
  return vitest;
}

function resultOf(module) {
  const [failed] = module.children.allTests('failed');
  const reason = failed?.name ?? module.errors()[0]?.message ?? 'a hook fails';
  return {
    failure: module.ok() ? undefined : reason,
    ms: Math.round(module.diagnostic().duration),
    wasTrue: module.meta().wasTrue ?? {},
  };
}

/** With filters, only the files that have one of them in their path. */
export async function openUnitTests(conditions, filters) {
  let listener;
  const vitest = await startVitest(conditions, {
    onTestModuleQueued: (module) => listener.onStart(trialNumberOf(module.moduleId)),
    onTestModuleEnd: (module) => listener.onEnd(trialNumberOf(module.moduleId), module),
  });
  const found = await vitest.globTestSpecifications(filters);
  const specifications = new Map(found.map((each) => [fromRoot(each.moduleId), each]));

  /** The query makes each trial a module of its own, while all share the loaded source. */
  function specificationOf({ file }, number) {
    const { project, moduleId } = specifications.get(file);
    return project.createSpecification(`${moduleId}?trial=${number}`);
  }

  /** Adds to `results` until a trial hangs or ends its process. */
  async function runUntilStuck(trials, results) {
    const begun = new Set();
    let timer;
    let isStopped = false;
    const stop = () => {
      isStopped = true;

      // The second call ends the worker, even in an endless loop.
      void vitest.cancelCurrentRun('test-failure');
      void vitest.cancelCurrentRun('test-failure');
    };
    listener = {
      onStart(number) {
        if (isStopped) return;
        begun.add(trials[number]);
        clearTimeout(timer);
        timer = setTimeout(stop, LOAD_LIMIT_MS + 2 * trials[number].testTimeout);
      },
      onEnd(number, module) {
        if (!isStopped) results.set(trials[number], resultOf(module));
      },
    };
    vitest.provide('trials', trials);
    vitest.state.clearErrors();
    const { unhandledErrors } = await vitest.runTestSpecifications(trials.map(specificationOf));
    clearTimeout(timer);
    if (begun.size === 0) throw new Error(`No test started: ${unhandledErrors[0]?.message}`);

    for (const trial of begun) {
      if (!results.has(trial)) results.set(trial, { failure: 'it hangs, or ends its process' });
    }
    for (const { VITEST_TEST_PATH: path, message } of unhandledErrors) {
      const result = results.get(trials[trialNumberOf(path)]);
      if (result) result.failure ??= message;
    }
  }

  /** Returns the result of each trial: `{ failure, ms, wasTrue }`. */
  async function run(trials) {
    const results = new Map();
    while (results.size < trials.length) {
      await runUntilStuck(
        trials.filter((trial) => !results.has(trial)),
        results,
      );
    }
    return trials.map((trial) => results.get(trial));
  }

  return { files: [...specifications.keys()], run, close: () => vitest.close() };
}
