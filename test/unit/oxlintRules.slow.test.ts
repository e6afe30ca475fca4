import { spawnSync } from 'node:child_process';
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';

type Source = [path: string, text: string];

const root = resolve(import.meta.dirname, '../..');

const REJECTED: Source[] = [
  ['server/cli/a.ts', "import '#common/launch/cli';"],
  ['server/engine/store/a.ts', "import { x } from '../etcd/x';"],
  ['server/engine/store/a.ts', "import { x } from '#engine/store/x';"],
  ['server/common/a.ts', "import { x } from '#engine/kube/x';"],
  ['server/protocol/a.ts', "import type { x } from '#common/x';"],
  ['server/common/text/a.ts', "import { x } from '../bytes';"],
  ['server/common/text/a.ts', "import { x } from 'node:util';"],
  ['server/engine/kube/a.ts', "export * from '#engine/store/x';"],
  ['server/engine/kube/sub/a.ts', "export { x } from '#engine/etcd/x';"],
  ['server/engine/scrape/a.ts', "const x = await import('#engine/kube/x');"],
  ['server/engine/etcd/a.ts', "type X = import('#engine/kube/x').X;"],
  ['server/engine/store/a.ts', "import { x } from '#engine/etcdOfOthers/x';"],
  ['server/engine/store/cache/a.ts', "import { x } from '#engine/lists/run';"],
  ['server/selectors/language/a.ts', "import { x } from '#engine/etcd/interfaces';"],
  ['server/explain/answer/a.ts', "import { x } from '#engine/etcd/interfaces';"],
  ['server/engine/lists/targets/a.ts', "import { x } from '#engine/sources/source';"],
  ['server/engine/lists/a.ts', "import type { x } from '#selectors/language/query/model';"],
  ['server/engine/sources/a.ts', "import { x } from '#selectors/language/x';"],
  ['server/explain/cost/a.ts', "import type { x } from '#explain/answer/x';"],
  ['server/explain/ways/a.ts', "import { x } from '#explain/cost/x';"],
  ['server/explain/ways/a.ts', "import { x } from '#explain/answer/x';"],
  ['server/lsp/editor/a.ts', "import type { x } from '../connections/x';"],
  ['server/lsp/lists/sub/a.ts', "const x = await import('../../ports/x');"],
  ['server/lsp/queries/a.ts', "import { x } from '../resources/x';"],
  ['client/panel/a.ts', "import { x } from '../reports/usage/x';"],
  ['server/explain/facts/a.ts', "import { x } from '#explain/ways/x';"],
  ['server/explain/facts/a.ts', "import { x } from '#explain/cost/x';"],
  ['server/explain/facts/a.ts', "import { x } from '#explain/answer/x';"],
  ['server/selectors/language/manifest/a.ts', "import { x } from '../across/x';"],
  ['server/engine/sources/a.ts', "import { x } from '#engine/notices/x';"],
  ['server/engine/sources/a.ts', "import { x } from '@grpc/grpc-js';"],
  ['server/engine/store/a.ts', "import { x } from '#engine/samples/x';"],
  ['server/engine/store/a.ts', "import { x } from '#engine/labelIndex/x';"],
  ['server/explain/cost/a.ts', "import { x } from '#diagnosis/x';"],
  ['server/lsp/a.ts', "import { x } from '#cli/x';"],
  ['server/cli/a.ts', "import { x } from '#lsp/x';"],
  ['server/cli/a.ts', "import { x } from 'vscode-languageserver';"],
  ['server/cli/a.ts', "import { x } from '../../test/support/x';"],
  ['client/a.ts', "import { x } from '#test/x';"],
  ['server/lsp/a.ts', "import { x } from '#client/x';"],
  ['server/main.ts', "import { x } from '#common/x';"],
  ['server/newcomer/a.ts', "import { x } from '#common/x';"],
  ['client/a.ts', "import { x } from '#engine/kube/x';"],
  ['webview/a.ts', "import { x } from '#common/cluster/bytes';"],
  ['webview/a.ts', "import { x } from '#client/x';"],
  ['server/engine/store/a.ts', "import { window } from 'vscode';"],
  ['webview/a.ts', "import type { Uri } from 'vscode';"],
  ['server/engine/store/a.ts', "import { status } from '@grpc/grpc-js';"],
  ['server/cli/a.ts', "const x = require('etcd3');"],
  ['client/a.ts', "import x = require('etcd3/lib/errors');"],
  ['server/engine/kube/a.ts', 'await import(`#cli/x`);'],
  ['server/engine/kube/a.ts', 'const one = { a: 1 }; function f() { delete one?.a; }'],
  ['server/engine/kube/a.ts', 'class A { static accessor count = 0; }'],
  ['server/engine/kube/a.ts', 'const one = { a: 1 }; const next = () => one.a++;'],
  ['server/engine/kube/a.ts', 'let count = 0;'],
  ['server/engine/kube/a.ts', 'export var count = 0;'],
  [
    'server/engine/kube/a.ts',
    'const seen = new Set<string>(); export const f = () => seen.add("a");',
  ],
  ['server/engine/kube/a.ts', 'const all: number[] = []; function f() { all.push(1); }'],
  ['server/engine/kube/a.ts', 'const all: number[] = []; function f() { all[0] = 1; }'],
  ['server/engine/kube/a.ts', 'const one = { a: { b: 1 } }; function f() { one.a.b += 1; }'],
  [
    'server/engine/kube/a.ts',
    'const one: Record<string, 1> = {}; function f() { delete one["a"]; }',
  ],
  ['server/engine/kube/a.ts', 'class A { static count = 0; }'],
];

const ALLOWED: Source[] = [
  ['server/engine/kube/a.ts', "import { x } from '#common/x'; import { y } from './b/y';"],
  [
    'server/engine/store/a.ts',
    "import type { x } from '#engine/etcd/interfaces'; import '#engine/etcd/errors';",
  ],
  ['server/diagnosis/a.ts', "import '#engine/store/x'; import '#explain/x';"],
  ['server/selectors/language/across/a.ts', "import '../manifest/x';"],
  ['server/lsp/lists/a.ts', "import '../editor/x'; import './b'; import '#explain/answer/x';"],
  ['server/engine/sources/demo/a.ts', "import '#engine/etcd/rpc/codec'; import '@grpc/grpc-js';"],
  ['server/engine/etcd/a.ts', "import { Etcd3 } from 'etcd3'; import 'etcd3/lib/errors';"],
  [
    'server/cli/a.ts',
    "import '#engine/store/x'; import '#engine/etcd/x'; import '#engine/sources/demo/x'; import 'yaml';",
  ],
  [
    'server/lsp/main.ts',
    "import './lists/x'; import '#engine/etcd/x'; import 'vscode-languageserver/node';",
  ],
  ['client/a.ts', "import { window } from 'vscode'; import { x } from '#protocol/names';"],
  ['webview/a.ts', "import '#common/text/numbers';"],
  ['server/protocol/a.ts', "import '#common/text/numbers';"],
  ['webview/a.ts', "import '@vscode/webview-ui-toolkit'; import './b';"],
  ['server/engine/kube/a.ts', 'declare const x: number; const all = new Set(["a"]); all.has("b");'],
  ['server/engine/kube/a.ts', 'function f() { let i = 0; const seen = new Set(); seen.add(i); }'],
  ['server/engine/kube/a.ts', 'class A { static readonly limit = 1; private count = 0; }'],
];

/** Lints these files in a project of their own, with our settings. Returns the findings of our rules in each. */
function lint(sources: Source[]): string[][] {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'etcd-list-oxlint-')));
  try {
    mkdirSync(join(folder, 'scripts'));
    const rules = 'scripts/oxlint.rules.mjs';
    copyFileSync(join(root, rules), join(folder, rules));

    // That folder has no packages.
    const plugin = '@stylistic/eslint-plugin';
    const pluginPath = JSON.stringify(createRequire(import.meta.url).resolve(plugin));
    const settings = readFileSync(join(root, '.oxlintrc.json'), 'utf8').replace(
      `"${plugin}"`,
      () => `{ "name": "@stylistic", "specifier": ${pluginPath} }`,
    );
    writeFileSync(join(folder, '.oxlintrc.json'), settings);

    for (const [path, text] of sources) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), text);
    }
    const args = [join(root, 'node_modules/oxlint/bin/oxlint'), '--format=json'];
    const { stdout } = spawnSync(process.execPath, args, { cwd: folder, encoding: 'utf8' });
    const { diagnostics } = JSON.parse(stdout) as {
      diagnostics: { filename: string; code?: string; message: string }[];
    };
    // A syntax error has no code, and would hide the findings of its file.
    expect(diagnostics.filter(({ code }) => code === undefined)).toEqual([]);
    return sources.map(([path]) =>
      diagnostics
        .filter(({ filename }) => resolve(folder, filename) === resolve(folder, path))
        .flatMap(({ code, message }) => (code?.startsWith('architecture') ? message : [])),
    );
  } finally {
    rmSync(folder, { recursive: true });
  }
}

it('rejects an import that leads back to its file, also through types', () => {
  const [first, , , outside] = lint([
    ['server/engine/kube/a.ts', "import type { B } from './b';"],
    ['server/engine/kube/b.ts', "export type B = import('./c').C;"],
    ['server/engine/kube/c.ts', "export type {\n  C,\n} from './a';"],
    ['server/engine/kube/d.ts', "import './a'; import 'yaml';"],
  ]);
  expect(first).toEqual([expect.stringContaining('a.ts → b.ts → c.ts → a.ts')]);
  expect(outside).toEqual([]);
});

it('rejects a circle between two folders that import each other by name', () => {
  const [first] = lint([
    ['server/diagnosis/audit/a.ts', "import '#diagnosis/usage/b';"],
    ['server/diagnosis/usage/b.ts', "import '#diagnosis/audit/a';"],
  ]);
  expect(first).toEqual([expect.stringContaining('a.ts → b.ts → a.ts')]);
});

describe("the linter's rules on imports and module state", () => {
  const cases = [...REJECTED, ...ALLOWED];
  let findings: string[][];
  beforeAll(() => {
    findings = lint(cases.map(([path, text], i) => [path.replace('.ts', `${i}.ts`), text]));
  });
  const findingsIn = (path: string, source: string) =>
    findings[cases.findIndex((each) => each[0] === path && each[1] === source)];

  it.each(REJECTED)('reject in %s: %s', (path, source) => {
    expect(findingsIn(path, source)).toHaveLength(1);
  });

  it.each(ALLOWED)('allow in %s: %s', (path, source) => {
    expect(findingsIn(path, source)).toEqual([]);
  });
});
