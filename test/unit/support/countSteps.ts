/**
 * Counts the work of a function instead of timing it, so that a busy machine fails no test. Each function
 * call, each turn of a loop and each character that a search reads is one step. Backtracking within a
 * regular expression is not counted.
 */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { createContext, runInContext } from 'node:vm';
import { buildSync } from 'esbuild';
import { parseSync } from 'vite';

const root = join(import.meta.dirname, '../../..');

interface SyntaxNode {
  readonly type: string;
  readonly start: number;
  readonly end: number;
  readonly body?: SyntaxNode;
}

const isFunctionOrLoop = /Function|^(?:For|ForIn|ForOf|While|DoWhile)Statement$/;

/** Adds `counter.steps++` to each function and loop. */
function withCounters(code: string): string {
  const inserted: { readonly at: number; readonly text: string }[] = [];
  const visit = (value: unknown): void => {
    if (typeof value !== 'object' || value === null) return;
    const { type, body } = value as Partial<SyntaxNode>;
    const isCounted = type !== undefined && body !== undefined && isFunctionOrLoop.test(type);
    const isBlock = body?.type === 'BlockStatement';
    const isExpression = type === 'ArrowFunctionExpression';
    if (isCounted && isBlock) inserted.push({ at: body.start + 1, text: 'counter.steps++;' });
    else if (isCounted) {
      inserted.push({
        at: body.start,
        text: isExpression ? '(counter.steps++, ' : '{counter.steps++;',
      });
    }
    for (const child of Object.values(value)) visit(child);
    if (isCounted && !isBlock) inserted.push({ at: body.end, text: isExpression ? ')' : '}' });
  };
  visit(parseSync('bundle.js', code, { preserveParens: false }).program);
  let result = '';
  let copied = 0;
  for (const { at, text } of inserted.sort((a, b) => a.at - b.at)) {
    result += code.slice(copied, at) + text;
    copied = at;
  }
  return result + code.slice(copied);
}

/**
 * Native string searches cannot be instrumented, so the module runs in its own realm, with searches
 * that count.
 */
const COUNTED_SEARCHES = `
  const { indexOf, lastIndexOf } = String.prototype;
  String.prototype.indexOf = function (text, from = 0) {
    const found = indexOf.call(this, text, from);
    counter.steps += Math.max(0, (found < 0 ? this.length : found) - from);
    return found;
  };
  String.prototype.lastIndexOf = function (text, from = this.length) {
    const found = lastIndexOf.call(this, text, from);
    counter.steps += Math.max(0, Math.min(from, this.length) - found);
    return found;
  };
  String.prototype.includes = function (text, from) {
    return this.indexOf(text, from) >= 0;
  };
  const { exec } = RegExp.prototype;
  RegExp.prototype.exec = function (text) {
    const from = this.global || this.sticky ? this.lastIndex : 0;
    const match = exec.call(this, text);
    const end = match ? match.index + match[0].length : this.sticky ? from : String(text).length;
    counter.steps += Math.max(0, end - from);
    return match;
  };`;

interface Counter {
  steps: number;
}

function load(path: string, counter: Counter): unknown {
  const { outputFiles } = buildSync({
    entryPoints: [join(root, path)],
    bundle: true,
    write: false,
    format: 'cjs',
    platform: 'node',
    target: 'node22',
  });
  const realm = createContext({ Buffer, TextDecoder, TextEncoder, URL, URLSearchParams, process });
  const globals = runInContext('Object.getOwnPropertyNames(globalThis)', realm) as string[];
  // Globals of a realm are slow to read, so they become constants.
  const constants = globals.filter((name) => name !== 'eval' && name !== 'undefined').join();
  const run = runInContext(
    `'use strict'; (({ ${constants} }) => (counter, module, require) => {
      {${COUNTED_SEARCHES}}
      const { exports } = module;
      ${withCounters(outputFiles[0]!.text)}
    })(globalThis)`,
    realm,
    { filename: path },
  ) as (counter: Counter, module: { exports: unknown }, require: NodeJS.Require) => void;
  const module = { exports: {} };
  run(counter, module, createRequire(import.meta.url));
  return module.exports;
}

/** Returns how many steps `work` takes within the module and all that it imports. */
export type StepCounter<Module> = (work: (module: Module) => unknown) => number;

/** @param path Relative to the project root. */
export function stepCounter<Module>(path: string): StepCounter<Module> {
  const counter: Counter = { steps: 0 };
  let module: Module | undefined;
  return (work) => {
    module ??= load(path, counter) as Module;
    counter.steps = 0;
    work(module);
    return counter.steps;
  };
}
