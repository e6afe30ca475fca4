import type { Plugin } from 'esbuild';

export const decodedDescriptors: Plugin;
