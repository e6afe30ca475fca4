/** One Trino on loopback that keeps its tables in memory, and a client of its HTTP protocol. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { reservePort } from '#test/network/ports';
import { waitFor } from '#test/waitFor';

export interface Trino {
  /** Replaces the table `audit_logs` with the lines of this text. */
  load(log: string): Promise<void>;
  run(sql: string): Promise<Result>;
  stop(): Promise<void>;
}

interface Result {
  /** With a header, and quoted as in Athena's downloads. */
  readonly csv: string;
  readonly scannedRows: number;
}

interface Reply {
  readonly nextUri?: string;
  readonly error?: { readonly message: string };
  readonly columns?: readonly { readonly name: string }[];
  readonly data?: unknown[][];
  readonly stats: { readonly processedRows: number };
}

const headers = {
  'X-Trino-User': 'test',
  'X-Trino-Catalog': 'memory',
  'X-Trino-Schema': 'default',
};
const JAVA_FLAGS = [
  '-Xmx3G',
  '-XX:+UseG1GC',
  '-XX:TieredStopAtLevel=1',
  '-XX:ReservedCodeCacheSize=256M',
  '-Djdk.attach.allowAttachSelf=true',
  '-Dfile.encoding=UTF-8',
  '-Dconfig=etc/config.properties',
];
/** A statement may have a million characters. */
const LINES_PER_INSERT = 500;

function csvCell(value: unknown): string {
  if (value === null) return '';
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  return `"${text.replaceAll('"', '""')}"`;
}

async function run(url: string, sql: string): Promise<Result> {
  const body = sql.replace(/;\s*$/, '');
  let response = await fetch(`${url}/v1/statement`, { method: 'POST', headers, body });
  const rows: unknown[][] = [];
  for (;;) {
    const { error, data = [], columns = [], nextUri, stats } = (await response.json()) as Reply;
    if (error) throw new Error(`Trino: ${error.message}`);
    rows.push(...data);
    if (nextUri === undefined) {
      rows.unshift(columns.map(({ name }) => name));
      const csv = rows.map((row) => `${row.map(csvCell).join(',')}\n`).join('');
      return { csv, scannedRows: stats.processedRows };
    }
    response = await fetch(nextUri, { headers });
  }
}

async function load(url: string, log: string): Promise<void> {
  await run(url, 'DROP TABLE IF EXISTS audit_logs');
  await run(url, 'CREATE TABLE audit_logs (line varchar)');
  const lines = log.trimEnd().replaceAll("'", "''").split('\n');
  while (lines.length > 0) {
    const text = lines.splice(0, LINES_PER_INSERT).join('\n');
    await run(url, `INSERT INTO audit_logs SELECT * FROM UNNEST(split('${text}', chr(10)))`);
  }
}

/** Makes the folder that the server runs in. It has only one plugin, so that it starts sooner. */
function configure(home: string, port: number): string {
  const folder = mkdtempSync(join(tmpdir(), 'trino-'));
  for (const name of ['etc/catalog', 'plugin']) mkdirSync(join(folder, name), { recursive: true });
  symlinkSync(join(home, 'plugin/memory'), join(folder, 'plugin/memory'));
  writeFileSync(
    join(folder, 'etc/catalog/memory.properties'),
    'connector.name=memory\nmemory.max-data-per-node=1GB',
  );
  const settings = [
    'coordinator=true',
    'node.environment=test',
    'node.bind-ip=127.0.0.1',
    'node.internal-address=127.0.0.1',
    'node.external-address=127.0.0.1',
    `http-server.http.port=${port}`,
    'http-server.log.enabled=false',
    `discovery.uri=http://127.0.0.1:${port}`,
  ];
  writeFileSync(join(folder, 'etc/config.properties'), settings.join('\n'));
  return folder;
}

/** Starts the Trino of a conda environment, and waits until it can store a table. */
export async function startTrino(environment: string): Promise<Trino> {
  const home = join(environment, 'opt/trino-server');
  const port = await reservePort();
  const url = `http://127.0.0.1:${port}`;
  const cwd = configure(home, port);
  const args = [...JAVA_FLAGS, '-cp', join(home, 'lib/*'), 'io.trino.server.TrinoServer'];
  const server = spawn(join(environment, 'bin/java'), args, { cwd });
  const closed = once(server, 'close');
  let output = '';
  for (const stream of [server.stdout, server.stderr]) {
    stream.on('data', (chunk: Buffer) => (output = (output + chunk.toString()).slice(-4000)));
  }
  const stop = async (): Promise<void> => {
    server.kill('SIGKILL');
    await closed;
    rmSync(cwd, { recursive: true });
  };
  try {
    await waitFor(() => server.exitCode !== null || load(url, '').then(() => true), {
      timeoutMs: 300_000,
      intervalMs: 1000,
    });
    if (server.exitCode !== null) throw new Error(`Java exited with ${server.exitCode}`);
  } catch (cause) {
    await stop();
    throw new Error(`Trino did not start:\n${output}`, { cause });
  }
  return { load: (log) => load(url, log), run: (sql) => run(url, sql), stop };
}
