/** `npm test` runs on any system. Tests that need Linux are named `*.linux.test.ts`. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';

const NEEDS_LINUX =
  /['"`]\/(?:proc|dev)\/|'mkfifo'|(?:spawn|execFile)(?:Sync)?\('(?:\/bin\/)?(?:ba)?sh'|`#!\/bin\/sh|support\/(?:processes|fakeKubectl)'|skipIf\(process\.platform/;

it.each(['unit', 'smoke', 'vectors', 'webview/pure'])('test/%s does not need Linux', (name) => {
  const folder = join(import.meta.dirname, '..', name);
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter(
    (file) => file.endsWith('.ts') && !/(?:\.linux|^portable)\.test\.ts$/.test(file),
  );
  expect(files).not.toEqual([]);
  const needsLinux = (file: string): boolean =>
    NEEDS_LINUX.test(readFileSync(join(folder, file), 'utf8'));
  expect(files.filter(needsLinux)).toEqual([]);
});
