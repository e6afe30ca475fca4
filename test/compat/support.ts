/** A working directory for the built command line, and readers of its output. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect } from 'vitest';
import type { CliResult } from '#test/processes/cli';
import { tempFolder } from '#test/tempFolder';
import { bases, card } from './contract';
import { expectShape } from './shape';

/** The copy is removed after the tests of the file. */
export function copySamples(): string {
  const dir = tempFolder();
  cpSync(join(import.meta.dirname, 'samples'), dir, { recursive: true });
  return dir;
}

/** Writes FILE.gz and returns its name. */
export function compress(dir: string, file: string): string {
  writeFileSync(join(dir, `${file}.gz`), gzipSync(readFileSync(join(dir, file))));
  return `${file}.gz`;
}

/** What Prometheus and Loki answer to a query with one series as its result. */
export function vectorOf(metric: object, value: number): string {
  const result = [{ metric, value: [1_777_885_200, String(value)] }];
  return JSON.stringify({ status: 'success', data: { resultType: 'vector', result } });
}

/** A client for `serve`, which prints the status of each path. */
export const client = [
  process.execPath,
  join(import.meta.dirname, '../support/processes/getPaths.mjs'),
];

/** A client for `serve`, which prints the body of one path. */
export const bodyClient = [
  process.execPath,
  '-e',
  `
  const { clusters: [{ cluster }], users: [{ user }] } = JSON.parse(fs.readFileSync(process.env.KUBECONFIG));
  const options = { ca: atob(cluster['certificate-authority-data']), headers: { authorization: 'Bearer ' + user.token } };
  https.get(cluster.server + process.argv[1], options, (reply) => reply.pipe(process.stdout));`,
];

/** Runs a command once, for all tests that check its output. */
export function once(start: () => Promise<CliResult>): () => Promise<CliResult> {
  let result: Promise<CliResult> | undefined;
  return () => (result ??= start());
}

export const lines = (text: string): string[] => text.split('\n').filter((line) => line !== '');

/** 0, or the exit code with the error. */
export const outcome = ({ code, stderr }: CliResult) => (code === 0 ? 0 : `${code}: ${stderr}`);

/** The JSON of a command that must succeed. */
export function jsonOf(result: CliResult): unknown {
  expect(outcome(result)).toBe(0);
  return JSON.parse(result.stdout);
}

/** The rows of CSV that must start with these columns. More columns may follow. */
export function csvRows(result: CliResult, columns: string): string[] {
  expect(outcome(result)).toBe(0);
  const [header, ...rows] = result.stdout.split('\r\n');
  expect(header).toMatch(new RegExp(`^${columns}(?:,|$)`));
  expect(rows.pop()).toBe('');
  return rows;
}

/** The HTML of a command that must succeed. It must be one file that loads no other. */
export function htmlOf(result: CliResult): string {
  expect(outcome(result)).toBe(0);
  expect(result.stdout.slice(0, 20)).toMatch(/^<!doctype html>/i);
  expect(result.stdout.match(/<(?:script|link|img)\b[^>]*\b(?:src|href)=/g)).toBeNull();
  return result.stdout;
}

/** Expects at least one finding, and in each the fields that all reports share. */
export function expectCards(findings: unknown): void {
  expectShape(findings, [card]);
  for (const { basis } of findings as { basis: string }[]) expect(bases).toContain(basis);
}

/** JSON lines of standard error, the first of each type. */
export function recordsOf(stderr: string): Record<string, Record<string, unknown>> {
  const records = lines(stderr)
    .filter((line) => line.startsWith('{"type":'))
    .map((line) => JSON.parse(line) as Record<string, unknown>);
  return Object.fromEntries(records.reverse().map((record) => [String(record['type']), record]));
}

export interface Listed {
  readonly items: readonly {
    readonly kind: string;
    readonly metadata: { readonly name: string; readonly namespace?: string };
    readonly data?: Readonly<Record<string, string>>;
  }[];
  readonly metadata: { readonly continue?: string };
}
