// Locates and builds the oracle, our Go program on Kubernetes' own modules.
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { cacheDir } from '../etcd/binaries.mjs';
import { buildGo, goMissing } from './build.mjs';

export { goMissing };

const source = import.meta.dirname;

function sourceHash(...moreFiles) {
  const hash = createHash('sha256');
  const files = readdirSync(source).filter((name) => /\.(go|mod|sum)$/.test(name));
  for (const name of [...files.sort(), ...moreFiles]) {
    hash.update(name).update(readFileSync(join(source, name)));
  }
  return hash.digest('hex').slice(0, 12);
}

/** The cache path of the binary for these sources, whether or not it exists. */
export function oraclePath() {
  const exe = process.platform === 'win32' ? 'oracle.exe' : 'oracle';
  return join(cacheDir(), 'oracle', sourceHash(), exe);
}

/** The release of a module that the sources pin, such as `v0.38.0`. */
export function pinnedModule(path) {
  const mod = readFileSync(join(source, 'go.mod'), 'utf8');
  return new RegExp(`^\\s*${path.replaceAll('.', '\\.')} (v\\S+)$`, 'm').exec(mod)?.[1];
}

const modules = [
  'k8s.io/apiserver',
  'k8s.io/apimachinery',
  'k8s.io/api',
  'go.etcd.io/etcd/client/v3',
];

/** Throws unless the oracle's `path version` pairs match the pinned modules. */
export function requirePinned(versions) {
  for (const path of modules) {
    const wanted = `${path} ${String(pinnedModule(path))}`;
    if (!versions.includes(wanted)) {
      throw new Error(`the oracle is not on ${wanted}: ${versions.join(', ') || 'it names none'}`);
    }
  }
}

/** Undefined if the oracle was not built. */
export function findOracle() {
  const path = oraclePath();
  return existsSync(path) ? path : undefined;
}

/**
 * Builds the oracle if it is missing. If that fails, prints the reason and returns undefined, or
 * throws under REQUIRE_ALL=1.
 */
export const getOracle = () => getProgram('oracle', oraclePath(), '.');

const clientPath = () => join(cacheDir(), 'client-go', sourceHash('client/main.go'), 'client');

/** The program with client-go's pager and informer. Undefined if it was not built. */
export const findGoClient = () => (existsSync(clientPath()) ? clientPath() : undefined);

/** Like `getOracle`. It shares the oracle's modules, so Go has little more to do than link it. */
export const getGoClient = () => getProgram('client-go', clientPath(), './client');

function getProgram(name, path, main) {
  if (existsSync(path)) return path;
  try {
    if (goMissing()) throw new Error('go is not installed');
    console.error(`${name}: building it with Go, minutes the first time`);
    buildGo(source, path, 'readonly', main);
    return path;
  } catch (error) {
    const text = `${name}: there is none, and what needs it is left out: ${error.message}`;
    if (process.env.REQUIRE_ALL === '1') {
      throw new Error(`there is no ${name}: ${error.message}`, { cause: error });
    }
    console.log(text);
    return undefined;
  }
}
