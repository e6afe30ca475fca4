// Keeps what a run has found in `build/mutants`, so that the next run goes on from there.
// An entry holds while its files are unchanged.
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { root } from '../../scripts/setup.mjs';
import { hash } from './conditions.mjs';

const path = join(root, 'build', 'mutants', 'progress.json');

export function openProgress() {
  const entries = existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : {};
  const versions = new Map();

  function versionOf(file) {
    if (!versions.has(file)) versions.set(file, hash(readFileSync(join(root, file))));
    return versions.get(file);
  }

  const keyOf = (name, files) => hash([name, ...files, ...files.map(versionOf)].join(' '));

  return {
    get: (name, files) => entries[keyOf(name, files)],
    set(name, files, value) {
      entries[keyOf(name, files)] = value;
    },
    save() {
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(`${path}.new`, JSON.stringify(entries));
      renameSync(`${path}.new`, path);
    },
  };
}
