/** The project's tests as they run under Wine: without those of `leftOut.mts`, and with the installed command. */
import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';
import base from '../../vitest.config.mjs';
import { leftOut } from './leftOut.mjs';

/** Wine takes long to start a process and to look for a file. */
const TIMEOUT_MS = 300_000;

const escaped = leftOut.map(({ title }) => title.replace(/[^\w ]/g, '\\$&'));
const underWine = {
  testNamePattern: new RegExp(`^(?!(?:${escaped.join('|')})$)`),
  testTimeout: TIMEOUT_MS,
  hookTimeout: TIMEOUT_MS,
};

const installed = {
  name: 'installed',
  include: ['test/wine/*.test.ts'],
  isolate: false,
  expect: { poll: { timeout: TIMEOUT_MS } },
};
const projects = [
  ...(base.test!.projects as TestProjectInlineConfiguration[]),
  { test: installed },
];

export default defineConfig({
  test: {
    ...base.test,
    projects: projects.map(({ test }) => ({ test: { ...test, ...underWine } })),
  },
});
