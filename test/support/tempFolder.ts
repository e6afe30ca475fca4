import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, onTestFinished, TestRunner } from 'vitest';

/** Contents by relative path. */
type Contents = Readonly<Record<string, string | Uint8Array>>;

/**
 * Creates a folder with these files, and returns its path. It is removed after the test, `describe`
 * block or file that calls this. Do not call it in `beforeAll`, where Vitest accepts no more hooks.
 */
export function tempFolder(files: Contents = {}, prefix = 'etcd-list-'): string {
  const folder = mkdtempSync(join(tmpdir(), prefix));
  // Windows keeps a file locked for a moment after its process has ended.
  const remove = (): void => rmSync(folder, { recursive: true, force: true, maxRetries: 10 });
  if (TestRunner.getCurrentTest()) onTestFinished(remove);
  else afterAll(remove);
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content);
  }
  return folder;
}
