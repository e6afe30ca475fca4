/** The cases that need no server. */
import { mkdirSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, join } from 'node:path';
import { version } from '../../package.json';
import { bytesText, thousands } from '../../server/common/text/numbers';
import { programs } from '../support/programs';
import { fromJson, wholeText } from './answers';
import { writeAuditLog } from './auditLog';
import type { Case, Side } from './measure';
import { duckdb, etcdList, kubernetes } from './peers';

export function* start(): Generator<Case> {
  yield {
    name: 'start: --version',
    ours: etcdList(['--version'], wholeText),
    floor: { name: 'node -e 0', command: [process.execPath, '-e', '0'] },
    peers: [{ name: 'kubectl', command: [kubernetes('kubectl'), 'version', '--client'] }],
    expected: version,
  };
}

interface Counted {
  readonly verb: string;
  readonly requests: number;
}

const WRITES = new Set(['create', 'update', 'patch', 'delete', 'deletecollection']);

const auditCounts = (requests: number, writes: number): string =>
  `${requests} requests, ${writes} writes`;

const sum = (rows: readonly Counted[]): number => rows.reduce((all, row) => all + row.requests, 0);

const addUpRows = fromJson((json) => {
  const rows = json as Counted[];
  return auditCounts(sum(rows), sum(rows.filter(({ verb }) => WRITES.has(verb))));
});

/** Counts the requests of each user agent, verb and resource. */
const duckdbCount = (file: string): string => `
  SELECT userAgent, verb, objectRef.resource, count(*) AS requests
  FROM read_ndjson('${file.replaceAll("'", "''")}', columns = {
    stage: 'VARCHAR', userAgent: 'VARCHAR', verb: 'VARCHAR', objectRef: 'STRUCT(resource VARCHAR)'})
  WHERE stage = 'ResponseComplete' GROUP BY ALL ORDER BY requests DESC`;

export function* audit(scale: number, dir: string): Generator<Case> {
  const file = join(dir, 'audit.log');
  writeAuditLog(file, 500e6 * scale);
  const readTotal = fromJson((json) => {
    const { total } = json as { total: { requests: number; writes: number } };
    return auditCounts(total.requests, total.writes);
  });
  yield {
    name: `audit of ${bytesText(statSync(file).size)}`,
    ours: etcdList(['audit', file, '-ojson'], readTotal),
    floor: { name: 'grep -c', command: ['grep', '-c', '"verb":"list"', file] },
    peers: [
      { name: 'DuckDB', command: [duckdb(), '-json', '-c', duckdbCount(file)], answer: addUpRows },
    ],
  };
}

const deployment = (app: string): string => `apiVersion: apps/v1
kind: Deployment
metadata:
  name: ${app}
spec:
  selector:
    matchLabels:
      app: ${app}
  template:
    metadata:
      labels:
        app: ${app}
        team: shop
    spec:
      containers:
        - name: app
          image: registry.example/${app}:1.0
          ports:
            - containerPort: 8080
`;

const service = (app: string, team = 'shop'): string => `apiVersion: v1
kind: Service
metadata:
  name: ${app}
spec:
  selector:
    app: ${app}
    team: ${team}
  ports:
    - port: 8080
`;

const PARSE_ALL = `const [yaml, folder] = process.argv.slice(1);
for (const name of fs.readdirSync(folder)) require(yaml).parse(fs.readFileSync(path.join(folder, name), 'utf8'));`;

/** The only Service that selects no Pod. */
const WRONG_FILE = 'app-0-service.yaml';
const FINDING = `${WRONG_FILE}: selects-no-pod`;

function writeManifests(folder: string, apps: number): void {
  mkdirSync(folder, { recursive: true });
  for (let i = 0; i < apps; i++) {
    writeFileSync(join(folder, `app-${i}.yaml`), deployment(`app-${i}`));
    writeFileSync(join(folder, `app-${i}-service.yaml`), service(`app-${i}`));
  }
  writeFileSync(join(folder, WRONG_FILE), service('app-0', 'shoq'));
}

interface LintReport {
  readonly files: number;
  readonly selectors: number;
  readonly findings: readonly { readonly file: string; readonly code: string }[];
}

const readLint = fromJson((json) => {
  const { files, selectors, findings } = json as LintReport;
  const found = findings.map(({ file, code }) => `${basename(file)}: ${code}`);
  return `${files} files, ${selectors} selectors, ${found.join(', ')}`;
});

export function* lint(scale: number, dir: string): Generator<Case> {
  const yaml = createRequire(import.meta.url).resolve('yaml');
  const editor = join(import.meta.dirname, 'firstFinding.mjs');
  const apps = Math.ceil(1000 * scale);
  const [folder, files] = [join(dir, 'manifests'), 2 * apps];
  writeManifests(folder, apps);
  const floor: Side = {
    name: 'parse the YAML',
    command: [process.execPath, '-e', PARSE_ALL, yaml, folder],
  };
  yield {
    name: `lint of ${thousands(files)} files`,
    ours: etcdList(['lint', folder, '-ojson'], readLint),
    floor,
    peers: [],
    expected: `${files} files, ${files} selectors, ${FINDING}`,
  };
  yield {
    name: `language server: first finding across ${thousands(files)} files`,
    ours: {
      name: 'the language server',
      command: [process.execPath, editor, programs.languageServer, join(folder, WRONG_FILE)],
      answer: wholeText,
    },
    floor,
    peers: [],
    expected: FINDING,
  };
}
