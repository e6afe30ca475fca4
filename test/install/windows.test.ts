/**
 * What Linux can check of the way to the command on Windows: a clone with Git's Windows default for
 * line ends, its npm package, and the PowerShell shim that npm writes there.
 */
import { execFileSync, spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { findProgram } from '#test/processes/findProgram';
import { requireOrSkip } from '#test/requireOrSkip';
import { tempFolder } from '#test/tempFolder';
import { npmInBox, packedClone } from './box';
import { findNode, nodeReleases } from './nodes.mjs';

const box = tempFolder();
const program = join(box, 'local/node_modules/etcd-list-explorer/dist/cli/main.js');

beforeAll(() => {
  npmInBox(box, 'local', ['install', packedClone(box).tarball]);
  mkdirSync(join(box, 'queries'));
  for (const name of ['a', 'b']) {
    writeFileSync(join(box, 'queries', `${name}.etcdlist`), 'list pods -n web -l app=web\r\n');
  }
});

const linesOf = (text: string): string[] => text.trim().split('\n');

it('a clone with core.autocrlf=true has the committed line ends', () => {
  const files = linesOf(
    execFileSync('git', ['ls-files', '--eol'], { cwd: packedClone(box).clone, encoding: 'utf8' }),
  );
  expect(files.filter((line) => !/^i\/(\S+) +w\/\1 /.test(line))).toEqual([]);
});

const pwsh = findProgram('pwsh');

describe.skipIf(requireOrSkip('pwsh', pwsh, 'it is not in the PATH'))(
  "npm's PowerShell shim",
  () => {
    beforeAll(async () => {
      // npm calls this package of its own only on Windows.
      const fromNpm = createRequire(realpathSync(findProgram('npm')!));
      const cmdShim = fromNpm('cmd-shim') as (program: string, shim: string) => Promise<void>;
      await cmdShim(program, join(box, 'shims', 'etcd-list'));
    });

    function inPowerShell(line: string): SpawnSyncReturns<string> {
      const script = `Set-Alias etcd-list ./shims/etcd-list.ps1; ${line}; exit $LASTEXITCODE`;
      return spawnSync(pwsh!, ['-NoProfile', '-Command', script], { cwd: box, encoding: 'utf8' });
    }

    it.each(['demo --', 'demo'])("runs the README's first list after %s", (demo) => {
      const { status, stdout, stderr } = inPowerShell(
        `etcd-list ${demo} get pods -l app=nginx --limit=100`,
      );
      expect(status, stderr).toBe(0);
      expect(linesOf(stdout)).toHaveLength(101);
    });

    it('says to quote a selector with a comma', () => {
      const { status, stderr } = inPowerShell('etcd-list demo --pods=1 get pods -l a=b,c=d');
      expect(stderr).toContain("put the selector in quotes: --selector 'a=b,c=d'");
      expect(status).toBe(2);
    });

    it('runs the printed command for the next page', () => {
      const list = "etcd-list demo --pods=50 -- get pods -l 'a!=b,c!=d' -o name";
      const first = inPowerShell(`${list} --limit=2`);
      const [printed = ''] = /etcd-list demo .*--continue=\S+/.exec(first.stderr) ?? [];
      expect(printed).toContain("'a!=b,c!=d'");
      const both = first.stdout + inPowerShell(printed).stdout;
      expect(linesOf(both)).toHaveLength(4);
      expect(both).toBe(inPowerShell(`${list} --limit=4`).stdout);
    });

    // PowerShell on Linux expands a pattern with slashes itself.
    it('expands a wildcard after a backslash', () => {
      const { stdout } = inPowerShell('etcd-list lint queries\\*.etcdlist -o json');
      expect(JSON.parse(stdout)).toMatchObject({ files: 2 });
    });
  },
);

describe.each(nodeReleases)('the package on Node.js %s', (release) => {
  const node = findNode(release);
  const test = it.skipIf(
    requireOrSkip(`Node.js ${release}`, node, 'run node test/programs/get.mjs'),
  );

  function run(line: string): string {
    const { status, stdout, stderr } = spawnSync(node!, [program, ...line.split(' ')], {
      cwd: box,
      encoding: 'utf8',
    });
    expect(status, stderr).toBe(0);
    // Node.js starts its own warnings like this.
    expect(stderr).not.toContain('(node:');
    return stdout;
  }

  test('runs get, usage, audit and lint', () => {
    expect(execFileSync(node!, ['--version'], { encoding: 'utf8' })).toContain(`v${release}.`);
    expect(linesOf(run('demo --pods=50 get pods -o name'))).toHaveLength(50);
    expect(run('demo --pods=50 usage -o csv')).toMatch(/^pods,/m);
    expect(run('demo --pods=50 audit -o html')).toContain('uPlot');
    expect(JSON.parse(run('lint queries/*.etcdlist -o json'))).toMatchObject({ files: 2 });
  });
});
