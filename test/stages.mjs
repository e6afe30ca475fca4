// The stages of `npm run check`, and so of `.ci/run` and the workflow. Each list is in start order:
// first what others need, then the longest. A stage starts when its `needs` have passed, and when the stages
// in `after` have ended, if they are in the run. Without `--all`, a stage also gets the variables of `shortened`.
import { basename, join } from 'node:path';
import { root } from '../scripts/setup.mjs';
import { oldestNode } from './install/nodes.mjs';
import { cacheDir } from './programs/etcd/binaries.mjs';
import { reportTo } from './support/runner/reports.mjs';
import { v8Flags } from './support/runner/v8Flags.mjs';

export const vsix = join(root, 'build', 'etcd-list-explorer.vsix');
const reportOf = (name) => join(root, 'build', 'reports', `${name}.json`);

const node = (...args) => [process.execPath, ...v8Flags, ...args];
const stage = (name, needs, command, options) => ({ name, needs, command, ...options });

/** Installs or builds a program, unless the cache has it. */
const get = (name, after) =>
  stage(`get-${name}`, [], node('test/programs/get.mjs', name), { after });

/** A stage whose tests count in the closing line. Only the tests of the files in `skips` may be skipped. */
function tests(name, needs, command, { env, ...options } = {}) {
  const report = reportOf(name);
  return stage(name, needs, command, {
    ...options,
    report,
    env: { ...env, ETCD_LIST_REPORT: report },
  });
}

function vitest(name, needs, args, options) {
  const command = [
    ...node(),
    'node_modules/vitest/vitest.mjs',
    'run',
    ...args,
    ...reportTo(reportOf(name)),
  ];
  return tests(name, needs, command, options);
}

const projects = (...names) => ['--maxWorkers=1', ...names.map((name) => `--project=${name}`)];

/** Tests of the built programs, which VS Code runs on its own Node.js: connections, TLS and both servers. */
const RUNTIME_TESTS = [
  'test/kubectl/',
  'test/smoke/',
  'test/lsp/tls.test.ts',
  'test/compat/lsp.test.ts',
  'test/compat/mcp.test.ts',
];
const onOldestNode = { env: { TEST_NODE: oldestNode } };

const onKubernetes = ['package', 'get-etcd', 'get-kubernetes'];
const onOtherKubernetes = [...onKubernetes, 'get-other-kubernetes'];
const clients = ['get-helm', 'get-client-go'];
const others = { env: { TEST_RELEASES: 'others' } };
const quick = { TEST_SIZE: 'quick' };
// Many containers have no IPv6, and allow no mount namespace.
const besideKubectl = { shortened: quick, skips: ['kubectl/machine.test.ts'] };
/** Outside the clone, so that a new clone in the same place checks only the files that differ. */
const formatCache = join(cacheDir(), 'prettier', `${basename(root)}.json`);

/** What each commit must pass. */
export const EACH_COMMIT = [
  stage('package', [], ['npm', 'run', 'package', '--', '--out', vsix]),
  get('etcd'),
  get('vscode'),
  get('oracle'),
  get('kubernetes'),
  get('control-planes', ['get-kubernetes']),
  get('helm'),
  get('nodes'),
  get('client-go', ['get-oracle']),
  tests('e2e', [...onKubernetes, 'get-vscode', 'get-helm'], node('test/e2e/run.mjs'), {
    shortened: quick,
  }),
  vitest('processes', ['package', 'get-etcd'], projects('store', 'fault', 'cli', 'lsp'), {
    shortened: quick,
  }),
  vitest('large', [], projects('large', 'large-mocked'), { shortened: quick }),
  tests('quick', ['package'], ['npm', 'test'], { env: quick }),
  vitest('panel', ['package'], ['--config', 'test/webview/vitest.config.mts']),
  vitest('sweep', ['package', 'get-etcd'], projects('sweep'), { shortened: quick }),
  vitest('referee', ['get-etcd', 'get-oracle'], projects('referee')),
  vitest('cluster', [...onKubernetes, ...clients], projects('cluster'), { shortened: quick }),
  vitest('drill', [...onKubernetes, 'get-helm'], projects('drill')),
  vitest('costs', [...onKubernetes, 'get-control-planes'], projects('costs')),
  vitest('install', ['get-kubernetes'], projects('install'), { shortened: quick }),
  vitest('helm', ['package', 'get-helm'], projects('helm'), { shortened: quick }),
  vitest('kubectl', ['package', 'get-kubernetes'], projects('kubectl'), besideKubectl),
  vitest(
    'oldest-node',
    [...onKubernetes, 'get-nodes'],
    [...projects('kubectl', 'smoke', 'lsp', 'compat'), ...RUNTIME_TESTS],
    { ...besideKubectl, ...onOldestNode },
  ),
  vitest('compat', ['package'], projects('compat')),
  vitest('linux', ['package'], projects('linux')),
  stage('lint', [], ['npm', 'run', 'lint']),
  stage('format', [], ['npm', 'run', 'fmt:check', '--', '--cache-location', formatCache]),
  stage('generated', [], node('generate/run.mjs', '--check')),
  stage('unused', ['generated'], node('test/unused.mjs')),
  stage('typing', ['package'], node('test/corpus/completion/typing.mjs')),
];

/** What `--all` adds: other systems, other releases, DuckDB, and the floors of coverage. */
export const BREADTH = [
  get('duckdb'),
  get('older-vscode', ['get-vscode']),
  get('older-helm'),
  // After the oracle, Go's build cache has half of the newest API server.
  get('other-kubernetes', ['get-kubernetes', 'get-control-planes', 'get-oracle']),
  get('older-api-servers', ['get-kubernetes']),
  stage('versions', [], ['npm', 'run', 'test:versions']),
  tests('wine', ['get-etcd'], node('test/wine/run.mjs'), {
    // Windows forbids a file name in the first. The others are in test/wine/leftOut.mts.
    skips: ['cli/lint.slow.test.ts', 'snapshot/snapshotFiles.test.ts', 'audit/log/files.test.ts'],
  }),
  tests('macos', ['package'], ['.ci/like-macos', 'npm', 'test'], {
    env: quick,
  }),
  stage('coverage', ['package'], ['npm', 'run', 'test:coverage']),
  vitest('drill-others', onOtherKubernetes, projects('drill-others'), others),
  vitest('cluster-newest', [...onOtherKubernetes, ...clients], projects('cluster-newest')),
  vitest('upgrade', [...onKubernetes, 'get-older-api-servers'], projects('upgrade')),
  tests('e2e-older', ['package', 'get-etcd', 'get-older-vscode'], node('test/e2e/run.mjs'), {
    ...others,
    // Both keep their logs in one folder.
    after: ['e2e'],
  }),
  vitest('windows', ['get-nodes'], projects('windows'), { after: ['install'] }),
  vitest('helm-older', ['package', 'get-older-helm'], projects('helm'), others),
  vitest('compat-older', ['package', 'get-nodes'], projects('compat'), onOldestNode),
  vitest('duckdb', ['get-duckdb'], projects('duckdb')),
];

/** What runs only by name, even with `--all`. */
export const BY_NAME = [
  // It needs checkouts of other projects.
  stage('corpus', [], node('test/corpus/run.mjs')),
  // Trino and its Java take 1.4 GB.
  stage('get-queries', [], node('test/queries/get.mjs')),
  vitest('queries', ['get-queries'], projects('queries')),
];
