// Runs once before the tests of built programs, so that `vitest --project cli` works by itself.
export { ensureBuilt as default } from '../../../scripts/setup.mjs';
