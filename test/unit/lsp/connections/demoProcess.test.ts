import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { demoStarter } from '#lsp/connections/demoProcess';
import { tempFolder } from '#test/tempFolder';

/** Runs this script in place of the demo cluster. */
function start(script: string) {
  const folder = tempFolder();
  writeFileSync(join(folder, 'demo.cjs'), script);
  return demoStarter(join(folder, 'demo.cjs'))(7, new AbortController().signal);
}

it("returns the demo's endpoint", async () => {
  const demo = await start(
    "process.send({ kind: 'ready', endpoint: `pods:${process.argv[2]}` }); process.on('message', () => {});",
  );
  demo.stop();
  expect(demo.endpoint).toBe('pods:7');
});

it.each([
  [
    "process.send({ kind: 'failed', sentence: 'No memory.' }); process.on('message', () => {});",
    'No memory.',
  ],
  ['process.exit(3);', 'ended before it was ready (exit code 3)'],
])('says why the demo did not start: %s', async (script, sentence) => {
  await expect(start(script)).rejects.toThrow(sentence);
});
