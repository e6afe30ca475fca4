import { defineConfig } from 'vitest/config';

const waits = { testTimeout: 600_000, hookTimeout: 600_000, expect: { poll: { timeout: 90_000 } } };
export default defineConfig({ test: { dir: import.meta.dirname, ...waits } });
