import { readdirSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { basename, join, sep } from 'node:path';
import { defineConfig } from 'vitest/config';
import type { TestProjectInlineConfiguration } from 'vitest/config';
import { kubernetesRelease, newestRelease } from './test/cluster/programs.mjs';
import { cacheDir } from './test/programs/etcd/binaries.mjs';
import { sharedHeapFlags, v8Flags } from './test/support/runner/v8Flags.mjs';

type Options = TestProjectInlineConfiguration['test'];

/** Keeps tests, and the programs that they start, away from the developer's own clusters. */
const noKubeconfig = { KUBECONFIG: join(import.meta.dirname, 'no-kubeconfig'), KUBERC: 'off' };

/** Printed commands are quoted alike, whatever the developer's shell is. */
const env = { ...noKubeconfig, ETCD_LIST_SHELL: 'sh' };

const propertySeed = 'test/support/propertySeed.ts';

/** Tests whose files share a process: each of them undoes what it changes. */
const project = (name: string, include: string[], seconds: number, options?: Options) => ({
  test: {
    name,
    include,
    isolate: false,
    execArgv: v8Flags,
    env,
    setupFiles: [propertySeed],
    testTimeout: seconds * 1000,
    hookTimeout: seconds * 1000,
    // The default of one second is too short on a busy machine.
    expect: { poll: { timeout: 50_000, interval: 20 } },
    ...options,
  },
});

/** The unit tests that have this text in them. */
function unitTestsWith(text: string): string[] {
  const folder = join(import.meta.dirname, 'test/unit');
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.test.ts') && !file.endsWith('.linux.test.ts'))
    .filter((file) => readFileSync(join(folder, file), 'utf8').includes(text))
    .map((file) => `test/unit/${file.replaceAll(sep, '/')}`);
}

/** Unit tests that need symbolic links, named pipes, devices, `/proc`, `sh` or file modes. `npm test` leaves them out. */
const linux = 'test/unit/**/*.linux.test.ts';
const mocking = unitTestsWith('vi.mock(');

/** `npm test` leaves these to the `large` stage. Keep a quick test of each area. */
const slow = 'test/{unit,vectors}/**/*.slow.test.ts';
const isQuick = process.env['TEST_SIZE'] === 'quick';
const leftOut = isQuick ? [slow] : [];

const sweeps = 'test/fault/sweep/*.test.ts';

/** `npm test` draws a sample of these faults, in processes that have loaded the source already. */
const sampledSweeps = 'test/fault/sweep/{context,etcd,sweep}.test.ts';

/** These have a small input in `npm test`, and a large one in the `large` stage of `--all`. */
const sized = [...unitTestsWith('#test/testSize'), 'test/vectors/embedded.test.ts'];
const large = isQuick ? [slow] : [slow, ...sized];
const largeMocking = mocking.filter(
  (file) => file.endsWith('.slow.test.ts') || large.includes(file),
);

/** Each file gets a process of its own, which its mocks cannot outlive. */
const isolated: Options = { isolate: true };

/** For quick files with mocks, where a new process would cost more than the tests. */
const reloaded: Options = { setupFiles: [propertySeed, 'test/support/freshModules.ts'] };

/** Tests that spend their time in our source, in a process that lives long. */
const tuned: Options = {
  execArgv: [...v8Flags, ...sharedHeapFlags],
  setupFiles: [propertySeed, 'test/support/fastExports.ts'],
};

const build = 'test/support/runner/build.mjs';
const sharedEtcd = 'test/support/etcd/sharedEtcd.ts';

/** Tests that run the programs in `dist/` as processes. */
const programs: Options = { globalSetup: build };
const programsWithEtcd: Options = { globalSetup: [build, sharedEtcd] };

/** Tests that share one API server of this release. */
const onCluster = (release: string): Options => ({
  globalSetup: 'test/cluster/setup.ts',
  provide: { release },
});

/** What the API server's release does not change: kubeconfigs, kustomize, our requests and samples, and a second front end. */
const sameOnEveryRelease = [
  'test/cluster/{changedKubeconfig,contexts,copiedCommands,estimates,footprint,kustomize,sourcesInEditor}.test.ts',
];

/** Needs the newest API server, for RangeStream. */
const receipts = 'test/drill/receipts.test.ts';

/** Vitest empties it when the packages change, so each clone has its own. */
// A cached module has the paths of its imports, so it is wrong once one of them is renamed to .tsx.
const views = readdirSync(join(import.meta.dirname, 'webview'), {
  recursive: true,
  encoding: 'utf8',
});
const viewCount = views.filter((name) => name.endsWith('.tsx')).length;
const moduleCache = join(cacheDir(), 'modules', `${basename(import.meta.dirname)}-${viewCount}`);

export default defineConfig({
  test: {
    maxWorkers: availableParallelism(),
    // Compiles a source again only when it has changed since the last run in this folder, once for all projects.
    fsModuleCache: true,
    fsModuleCachePath: moduleCache,
    projects: [
      project('unit', ['test/unit/**/*.test.ts', sampledSweeps], 60, {
        ...tuned,
        exclude: [...mocking, linux, ...leftOut],
      }),
      project('mocked', mocking, 60, { ...reloaded, exclude: leftOut }),
      project('linux', [linux], 60, isolated),
      project('large', large, 160, { exclude: mocking }),
      project('large-mocked', largeMocking, 160, isolated),
      project('page', ['test/webview/pure/**/*.test.ts'], 60),
      project('vectors', ['test/vectors/**/*.test.ts'], 160, { ...tuned, exclude: leftOut }),
      project('smoke', ['test/smoke/**/*.test.ts'], 60, programs),
      project('compat', ['test/compat/**/*.test.ts'], 60, { ...programs, ...isolated }),
      project('install', ['test/install/install.test.ts'], 300),
      project('windows', ['test/install/windows.test.ts'], 300),
      project('store', ['test/store/**/*.test.ts'], 180, { globalSetup: sharedEtcd }),
      project('fault', ['test/fault/**/*.test.ts'], 160, {
        ...programsWithEtcd,
        exclude: [sweeps],
      }),
      project('sweep', [sweeps], 300, { env: { ...env, SWEEP: 'all' } }),
      project('cli', ['test/cli/**/*.test.ts'], 160, programsWithEtcd),
      project('lsp', ['test/lsp/**/*.test.ts'], 160, programsWithEtcd),
      project('cluster', ['test/cluster/**/*.test.ts'], 160, onCluster(kubernetesRelease)),
      project('cluster-newest', ['test/cluster/**/*.test.ts'], 160, {
        ...onCluster(newestRelease),
        exclude: sameOnEveryRelease,
      }),
      project('kubectl', ['test/kubectl/**/*.test.ts'], 160, programs),
      project('duckdb', ['test/duckdb/**/*.test.ts'], 160),
      project('queries', ['test/queries/**/*.test.ts'], 600),
      project('helm', ['test/helm/**/*.test.ts'], 160, programs),
      project('drill', ['test/drill/**/*.test.ts'], 900, { ...programs, exclude: [receipts] }),
      project('costs', ['test/costs/**/*.test.ts'], 300, programs),
      project('drill-others', ['test/drill/drill.test.ts', receipts], 900),
      project('upgrade', ['test/upgrade/**/*.test.ts'], 900),
      project('incidents', ['test/incidents/record.test.ts'], 900),
      project('referee', ['test/referee/**/*.test.ts'], 160, {
        globalSetup: ['test/programs/oracle/setup.mjs', sharedEtcd],
      }),
    ],
  },
});
