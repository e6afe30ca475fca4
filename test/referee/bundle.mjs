// Bundles the referee's tools like the product, so that they run the code that ships.
import { cpSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { build } from 'esbuild';
import { decodedDescriptors } from '../../server/engine/etcd/rpc/descriptorPlugin.mjs';
import { ownStreamDecoder } from '../../server/engine/etcd/streamDecoderPlugin.mjs';
import { root } from '../../scripts/setup.mjs';

/** Replaces `import.meta.dirname` with each module's original folder, which a bundle loses. */
const dirnames = {
  name: 'dirnames',
  setup({ onLoad }) {
    onLoad(
      { filter: /(etcdServer\.ts|difference\.ts|binaries\.mjs|binary\.mjs)$/ },
      ({ path }) => ({
        contents: readFileSync(path, 'utf8').replaceAll(
          'import.meta.dirname',
          JSON.stringify(dirname(path)),
        ),
        loader: path.endsWith('.ts') ? 'ts' : 'js',
      }),
    );
  },
};

/** Returns the bundle's path, in a folder laid out like the package. */
export async function bundle(entry, folder) {
  const out = join(root, 'build', folder);
  mkdirSync(out, { recursive: true });
  cpSync(join(root, 'node_modules/etcd3/proto'), join(out, 'proto'), { recursive: true });
  const name = entry.replace(/^.*\/|\.ts$/g, '');
  const outfile = join(out, 'dist', `${name}.cjs`);
  await build({
    entryPoints: [join(root, entry)],
    outfile,
    bundle: true,
    platform: 'node',
    target: 'node26',
    format: 'cjs',
    sourcemap: true,
    logLevel: 'warning',
    plugins: [dirnames, decodedDescriptors, ownStreamDecoder],
  });
  return outfile;
}
