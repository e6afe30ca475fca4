import { execFileSync } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { tempFolder } from '#test/tempFolder';
import { newConditions } from '../mutants/sources.mjs';

it('finds the conditions that a working tree adds, and not those that moved', () => {
  const root = tempFolder({
    'server/a.ts': 'if (kept) a();\nif (moved) b();\nif (\n  one &&\n  two\n) c();\n',
    'server/gone.ts': 'if (renamed) d();\n',
  });
  const git = (...args: string[]) => execFileSync('git', args, { cwd: root, stdio: 'ignore' });
  git('init');
  git('add', '.');
  git('-c', 'user.name=a', '-c', 'user.email=a@example.com', 'commit', '--no-gpg-sign', '-m', 'a');

  const write = (file: string, text: string) => writeFileSync(join(root, file), text);
  write('server/a.ts', 'if (kept) a();\nif (\n  one &&\n  three\n) c();\nif (kept) e();\n');
  write('server/b.tsx', 'if (moved) b();\nif (renamed) d();\nx = <p>{fresh ? 1 : 2}</p>;\n');
  write('outside.ts', 'if (ignored) f();\n');
  rmSync(join(root, 'server/gone.ts'));

  expect(newConditions(root, 'HEAD')).toMatchObject([
    { file: 'server/b.tsx', line: 3, text: 'fresh' },
    { file: 'server/a.ts', line: 3, text: 'one && three' },
    { file: 'server/a.ts', line: 6, text: 'kept' },
  ]);
});
