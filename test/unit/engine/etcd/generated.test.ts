import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import type { DescFile } from '@bufbuild/protobuf';
import { build } from 'esbuild';
import { expect, it } from 'vitest';
import { decodedDescriptors } from '../../../../server/engine/etcd/rpc/descriptorPlugin.mjs';
import { file_rpc } from '#engine/etcd/rpc/generated/rpc_pb';
import { tempFolder } from '#test/tempFolder';

const root = resolve(import.meta.dirname, '../../../..');
const generated = 'server/engine/etcd/rpc/generated';
const require = createRequire(import.meta.url);
const folder = tempFolder();

/** Omits links to other descriptors, and the JSON names, which we do not use. */
const fieldsOf = (file: DescFile): object[] =>
  [file, ...file.dependencies]
    .flatMap(({ messages }) => messages.flatMap(({ fields }) => fields))
    .map((field) => ({
      ...Object.fromEntries(Object.entries(field).filter(([, value]) => value !== Object(value))),
      jsonName: undefined,
      type: (field.message ?? field.enum)?.typeName,
      isOpen: field.enum?.open,
      values: field.enum?.values.map(({ number }) => number),
    }));

it('the build has the same fields, without the schema of descriptor.proto', async () => {
  const outfile = join(folder, 'rpc.cjs');
  const entryPoints = [join(root, generated, 'rpc_pb.ts')];
  await build({ entryPoints, outfile, bundle: true, format: 'cjs', plugins: [decodedDescriptors] });
  const built = require(outfile) as { file_rpc: DescFile };
  expect(fieldsOf(built.file_rpc)).toEqual(fieldsOf(file_rpc));
  expect(readFileSync(outfile, 'utf8')).not.toContain('FeatureSetDefaults');
});
