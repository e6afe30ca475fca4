import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { v8Flags } from '../support/runner/v8Flags.mjs';

/** The state tests take about as long as all other files together, so they must not start last. */
class StatesFirst extends BaseSequencer {
  override sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification) => Number(!moduleId.endsWith('states.test.ts'));
    return Promise.resolve(files.toSorted((a, b) => rank(a) - rank(b)));
  }
}

/** The panel's page in a real browser: `npm run test:panel`. */
export default defineConfig({
  test: {
    name: 'panel',
    include: ['test/webview/browser/**/*.test.ts'],
    // The files keep no module state, and importing everything again for each takes seconds.
    isolate: false,
    execArgv: v8Flags,
    setupFiles: 'test/support/propertySeed.ts',
    maxWorkers: 2,
    sequence: { sequencer: StatesFirst },
    // The closing lines of `npm run check` name each file that needed this.
    retry: process.env['ETCD_LIST_REPORT'] ? 1 : 0,
    testTimeout: 300_000,
    hookTimeout: 300_000,
    expect: { poll: { timeout: 60_000 } },
  },
});
