import { appendFileSync } from 'node:fs';
import { basename } from 'node:path';
import { configDefaults, defineConfig } from 'vitest/config';
import { BaseSequencer } from 'vitest/node';
import type { TestSpecification } from 'vitest/node';
import { v8Flags } from '../support/runner/v8Flags.mjs';

const withPictures = process.env['PICTURES'] === '1';

/** What each commit runs: the first list on a cluster, the main features, Secrets and workspace trust. */
const MAIN_FILES =
  '{smoke,package,ownCluster,tokens,status,queryFiles,manifests,enterKey,closedFiles,helm,secrets,workspaceTrust}.test.ts';

function chosenFiles(): string {
  if (process.env['TEST_RELEASES'] === 'others') return '{smoke,enterKey}.test.ts';
  return process.env['TEST_SIZE'] === 'quick' ? MAIN_FILES : '**/*.test.ts';
}

/**
 * `tokens` needs a fresh window, `recovery` closes the window, and `workspaceTrust` needs its own.
 */
const places: Readonly<Record<string, number>> = { tokens: -1, recovery: 1, workspaceTrust: 2 };
const placeOf = ({ moduleId }: TestSpecification): number =>
  places[basename(moduleId, '.test.ts')] ?? 0;

/** Keeps the order fixed, because each file reuses the previous file's window. */
class ByWindow extends BaseSequencer {
  override sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return Promise.resolve(
      files.toSorted((a, b) => placeOf(a) - placeOf(b) || a.moduleId.localeCompare(b.moduleId)),
    );
  }
}

/** The files run one after another in one process, which keeps a VS Code open for them. */
export default defineConfig({
  test: {
    dir: import.meta.dirname,
    include: [chosenFiles()],
    exclude: [
      ...configDefaults.exclude,
      '**/desktop/*.test.ts',
      ...(withPictures ? [] : ['**/pictures.test.ts']),
    ],
    globalSetup: ['test/support/etcd/sharedEtcd.ts', 'test/e2e/support/globalSetup.ts'],
    sequence: { sequencer: ByWindow },
    isolate: false,
    execArgv: v8Flags,
    maxWorkers: 1,
    // The JSON report lacks errors outside a test, such as the death of the process.
    onUnhandledError: ({ message }) => {
      appendFileSync('build/e2e/unhandled-errors.log', `${message}\n`);
    },
    testTimeout: 600_000,
    hookTimeout: 600_000,
    // As long as `patienceMs` in support/waiting.ts.
    expect: { poll: { timeout: 90_000 } },
  },
});
