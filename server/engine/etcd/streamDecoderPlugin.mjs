import { join } from 'node:path';

/** Makes esbuild give grpc-js our `streamDecoder.ts`. */
export const ownStreamDecoder = {
  name: 'ownStreamDecoder',
  setup: ({ onResolve }) =>
    onResolve({ filter: /^\.\/stream-decoder$/ }, () => ({
      path: join(import.meta.dirname, 'streamDecoder.ts'),
    })),
};
