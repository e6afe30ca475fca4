/** What the language server costs in a large workspace: CPU time until it is idle, and memory. */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { FileChangeType, type PublishDiagnosticsParams } from 'vscode-languageserver/node';
import { sum } from '#common/collections/sum';
import { thousands } from '#common/text/numbers';
import type { CheckedWorkspace } from '#protocol/queries/check';
import { dist } from '#test/processes/programs';
import type { Row } from '../../generate/docs/markdown';
import { deployment, service } from './fileCases';
import { startServer } from './languageClient.mjs';
import { median } from './measure';

export const WORKSPACE_HEAD = [
  'case',
  'start',
  'letter in a comment',
  'first letter in a label',
  'later letter',
  'new `main.o`',
  'checkout',
  'peak MB',
];

const REPEATS = 5;
const MAX_MINUTES = 20;
/** Longer than each of the server's delays. */
const IDLE_MS = 1200;
const IDLE_CPU_SECONDS = 0.005;

/** The texts of one app's files, by their paths in its folder. */
type Layout = (app: string) => Record<string, string>;

const plain: Layout = (app) => ({
  'deployment.yaml': `# note\n${deployment(app)}`,
  'service.yaml': service(app),
});

const overlay = (app: string, env: string): string => `namespace: ${app}-${env}
resources: [../base]
labels:
  - pairs: { env: ${env} }
    includeSelectors: true
patches:
  - path: replicas.yaml
`;

const replicas = (app: string): string =>
  `apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: ${app}\nspec:\n  replicas: 2\n`;

const kustomize: Layout = (app) => ({
  ...Object.fromEntries(Object.entries(plain(app)).map(([name, text]) => [`base/${name}`, text])),
  'base/kustomization.yaml': 'resources: [deployment.yaml, service.yaml]\n',
  'dev/kustomization.yaml': overlay(app, 'dev'),
  'dev/replicas.yaml': replicas(app),
  'prod/kustomization.yaml': `${overlay(app, 'prod')}  - path: type.yaml\n    target: { kind: Service }\n`,
  'prod/replicas.yaml': replicas(app),
  'prod/type.yaml': '- op: add\n  path: /spec/type\n  value: LoadBalancer\n',
});

/** Writes whole apps until there are `count` files, and returns their paths. */
function writeApps(root: string, layout: Layout, count: number): string[] {
  const paths: string[] = [];
  for (let i = 0; paths.length < count; i++) {
    for (const [name, text] of Object.entries(layout(`app-${i}`))) {
      const path = join(root, `app-${i}`, name);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, text);
      paths.push(path);
    }
  }
  return paths;
}

/** Measures a process by the scheduler's nanoseconds: the usual ticks of 10 ms are too coarse for a letter. */
function cpuMeter(pid: number): () => Promise<number> {
  // A thread that has ended keeps its last figure.
  const threads = new Map<string, number>();
  const read = (): number => {
    for (const id of readdirSync(`/proc/${pid}/task`)) {
      threads.set(id, parseInt(readFileSync(`/proc/${pid}/task/${id}/schedstat`, 'utf8'), 10));
    }
    return sum([...threads.values()]) / 1e9;
  };
  let total = 0;
  return async function secondsUntilIdle() {
    const before = total;
    for (let last = -Infinity; total - last > IDLE_CPU_SECONDS; total = read()) {
      last = total;
      await sleep(IDLE_MS);
    }
    return total - before;
  };
}

const uriOf = (path: string): string => pathToFileURL(path).href;

async function measureServer(build: string, root: string, paths: string[]): Promise<string[]> {
  const [typedIn, selecting] = paths as [string, string];
  const program = join(build, 'server/main.js');
  const { rpc, pid, open, stop } = await startServer(program, root, { trusted: true }, MAX_MINUTES);
  const secondsUntilIdle = cpuMeter(pid);
  const marked = new Set<string>();
  rpc.onClose(() => rpc.dispose());
  rpc.onNotification('textDocument/publishDiagnostics', (params: PublishDiagnosticsParams) => {
    if (params.diagnostics.length > 0) marked.add(params.uri);
  });
  let [text, version] = [readFileSync(typedIn, 'utf8'), 1];
  const typeAfter = (word: string): Promise<void> => {
    text = text.replace(word, '$&x');
    const textDocument = { uri: uriOf(typedIn), version: ++version };
    return rpc.sendNotification('textDocument/didChange', {
      textDocument,
      contentChanges: [{ text }],
    });
  };
  const addLine = (files: string[], type: FileChangeType): Promise<void> => {
    for (const file of files) {
      const old = type === FileChangeType.Created ? '' : readFileSync(file, 'utf8');
      writeFileSync(file, `# new\n${old}`);
    }
    const changes = files.map((file) => ({ uri: uriOf(file), type }));
    return rpc.sendNotification('workspace/didChangeWatchedFiles', { changes });
  };
  const costOf = async (action: () => Promise<void>, repeats = REPEATS): Promise<number> => {
    const costs: number[] = [];
    while (costs.length < repeats) costs.push(await action().then(secondsUntilIdle));
    return median(costs);
  };
  try {
    const start = await costOf(() => open(typedIn), 1);
    const comment = await costOf(() => typeAfter('# note'));
    if (marked.size > 0) throw new Error('a correct file has a mark');
    const first = await costOf(() => typeAfter('team: shop'), 1);
    const label = await costOf(() => typeAfter('team: shop'));
    if (!marked.has(uriOf(selecting))) throw new Error('the closed Service has no mark');
    const event = await costOf(() => addLine([join(root, 'main.o')], FileChangeType.Created));
    const tenth = paths.slice(-Math.ceil(paths.length / 10));
    const checkout = await costOf(() => addLine(tenth, FileChangeType.Changed), 1);
    const peakKiB = Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]);
    const checked = await rpc.sendRequest<CheckedWorkspace>('etcdList/checkWorkspace', null);
    if (checked.files !== paths.length || checked.skipped.length > 0) {
      throw new Error(
        `the server checked ${checked.files} files, and skipped ${checked.skipped.length}`,
      );
    }
    const small = [comment, first, label, event].map((seconds) => seconds.toFixed(3));
    return [start.toFixed(1), ...small, checkout.toFixed(1), ((peakKiB * 1024) / 1e6).toFixed(0)];
  } finally {
    stop();
  }
}

export async function* workspace(
  scale: number,
  dir: string,
  baseline?: string,
  skip?: string,
): AsyncGenerator<Row> {
  const builds = new Map([['', dist]]);
  if (baseline !== undefined) builds.set(', baseline', resolve(baseline, 'dist'));
  const root = join(dir, 'apps');
  for (const [kind, layout] of Object.entries({ plain, Kustomize: kustomize })) {
    for (const count of [2_000, 20_000].map((files) => Math.ceil(files * scale))) {
      for (const [suffix, build] of builds) {
        const name = `${thousands(count)} ${kind}${suffix}`;
        if (skip !== undefined && name.includes(skip)) continue;
        yield [name, ...(await measureServer(build, root, writeApps(root, layout, count)))];
        rmSync(root, { recursive: true });
      }
    }
  }
}
