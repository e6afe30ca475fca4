import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { shellWord } from '#common/shell/shellWord';
import { requestNotices } from '#engine/lists/notices';
import { listSurprises } from '#engine/notices/listSurprises';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';
import { tarOf, zipOf } from '../diagnosis/audit/log/support';

const folder = tempFolder();

function save(name: string, content: string | Buffer): string {
  const path = join(folder, name);
  writeFileSync(path, content);
  return path;
}

const event = (i: number): string =>
  JSON.stringify({
    auditID: `a${i}`,
    stage: 'ResponseComplete',
    verb: 'list',
    requestURI: '/api/v1/pods',
    userAgent: 'heron/1',
    requestReceivedTimestamp: new Date(Date.UTC(2026, 0, 1) + 1000 * i).toISOString(),
  });
const auditLog = (events: number): string =>
  Array.from({ length: events }, (_, i) => `${event(i)}\n`).join('');

const TOKEN = Buffer.from('{"v":"meta.k8s.io/v1","rv":77,"start":"a"}').toString('base64url');
const FULL = 'Error from server: etcdserver: mvcc: database space exceeded';
const STATUS = '192.0.2.1:2379, 8e9e05c52164694d, 3.5.9, 1.9 GB, true, false, 4, 900, 900, \n';
const SENDERS = '[{"user":"heron","count":30},{"user":"wren","count":10}]';
const SCRAPE = readFileSync(join(import.meta.dirname, '../../cli/scrapes/1.37.txt'), 'utf8');
const BOLT_START = Buffer.alloc(8192);
BOLT_START.writeUInt32LE(0xed0cdaed, 16);

/** The name of each input, its content, and the command that reads it. */
const INPUTS: readonly (readonly [string, string | Buffer, string])[] = [
  ['log', auditLog(20), 'audit'],
  ['packed-log', gzipSync(auditLog(20)), 'audit'],
  ['counts', '  40 /api/v1/pods heron/1\n  2 /api/v1/nodes wren/1\n', 'audit'],
  ['scrape', SCRAPE, 'metrics'],
  ['status', STATUS, 'usage --metrics'],
  ['keys', ' 900 events\n 40 pods\n', 'usage --metrics'],
  ['manifest', 'apiVersion: v1\nkind: Pod\nmetadata: {name: a, labels: {tier: 1}}\n', 'lint'],
  ['snapshot', BOLT_START, 'usage --snapshot'],
  ['token', `${TOKEN}\n`, 'token decode'],
  ['error', FULL, 'explain'],
  ['senders', SENDERS, 'explain'],
  ['query', 'kubectl get pods\n', 'explain'],
];
const COMMANDS = [...new Set(INPUTS.map(([, , command]) => command)), 'run'];
const explain = (input: string, ...flags: string[]) =>
  runCommand(['explain', ...flags, '-'], { input });

describe.each(INPUTS)('the input %s', (name, content, reader) => {
  const path = save(name, content);
  const right = [...reader.split(' '), name === 'token' ? TOKEN : path];
  const printed = right.map(shellWord).join(' ');

  it(`gets the answer of ${reader} from explain`, async () => {
    const [direct, explained] = [await runCommand(right), await runCommand(['explain', path])];
    expect([explained.code, explained.stdout]).toEqual([direct.code, direct.stdout]);
    const named = /^note: .* this runs: etcd-list (.*)/.exec(explained.stderr)?.[1];
    expect(named).toBe(reader === 'explain' ? undefined : printed);
    if (name !== 'token') expect(direct.stderr).not.toContain(': run etcd-list');
  });

  const takenBy = { query: ['run', 'lint'], scrape: ['usage --metrics'] }[name] ?? [];
  const wrong = COMMANDS.filter((each) => ![reader, 'explain', ...takenBy].includes(each));
  it.each(wrong)('makes %s print the right command', async (command) => {
    const source = command === 'run' ? ['--snapshot', save('etcd.db', BOLT_START)] : [];
    const { stderr } = await runCommand([...command.split(' '), path, ...source]);
    expect(stderr).toContain(`: run etcd-list ${printed}\n`);
  });
});

describe('explain', () => {
  it('reads all of a long standard input', async () => {
    expect((await explain(auditLog(9000))).stdout).toContain('9,000');
  });

  it('gives a piped log to audit, also for JSON', async () => {
    const { stdout, stderr } = await explain(auditLog(20), '--output=json');
    expect(JSON.parse(stdout)).toMatchObject({ requests: 20 });
    expect(stderr).toContain('so this runs: etcd-list audit - --output=json');
  });

  it.each([
    ['outage.etcdlist.yaml', 'file'],
    ['outage.prod.etcdlist', 'file'],
    ['heron.prod.log', 'file'],
    ['audit.log.1', 'file'],
    ['herons -n marsh', 'list'],
    ['herons -l a=b', 'list'],
    ['herons.example.com', 'list'],
    ['/registry/pods/', 'list'],
  ])('takes %s for a %s if a file has that name', async (words, kind) => {
    const { parseArgs } = await import('#cli/args/parse');
    const options = { env: {}, version: '', width: 80, canRead: () => true };
    const parsed = parseArgs(['explain', ...words.split(' ')], options);
    expect(parsed).toMatchObject({ plan: { subject: { kind } } });
  });

  it.each(['null', '"n/a"'])('gives no share if a count is %s', async (count) => {
    const { code, stdout } = await explain(SENDERS.replace('10', count));
    expect([code, stdout]).toEqual([1, '']);
  });

  it('reads lines that end with a carriage return alone', async () => {
    const text = `$ kubectl get pods\n${FULL}\n`;
    expect(await explain(text.replaceAll('\n', '\r'))).toEqual(await explain(text));
  });

  it.each(['kubectl get pods -l a=b | grep -l x', 'kubectl get pods\nNAME\nerror-page-1'])(
    'prices only the command of %j',
    async (text) => {
      expect(await explain(text)).toMatchObject({ code: 0, stderr: '' });
    },
  );

  it.each([
    ['a byte order mark', Buffer.from(`\ufeff${STATUS}`)],
    ['UTF-16 and CRLF', Buffer.from(`\ufeff${STATUS.replace('\n', '\r\n')}`, 'utf16le')],
    ['a prompt', `root@cp-1:~# etcdctl endpoint status\n${STATUS}`],
  ])("reads etcdctl's status with %s", async (_, content) => {
    expect((await runCommand(['explain', save('variant', content)])).stdout).toContain('1.9 GB');
  });

  it('takes a token and an error without quotes as arguments', async () => {
    expect((await runCommand(['explain', TOKEN])).stdout).toMatch(/revision +77/);
    expect(await runCommand(['explain', ...FULL.split(' ')])).toEqual(await explain(FULL));
  });

  it('prices a known resource even if a file has its name', async () => {
    const { parseArgs } = await import('#cli/args/parse');
    const subjectOf = (word: string) =>
      parseArgs(['explain', word], { env: {}, version: '', width: 80, canRead: () => true });
    expect(subjectOf('pods')).toMatchObject({ plan: { subject: { kind: 'list' } } });
    expect(subjectOf('notes')).toMatchObject({ plan: { subject: { kind: 'file' } } });
  });

  it.each(['./missing.log', 'var/log/missing.log', 'missing.yaml', '/custom/missing.json'])(
    'reports that %s is missing',
    async (path) => {
      const { code, stderr } = await runCommand(['explain', path]);
      expect([code, stderr]).toEqual([2, expect.stringContaining(`${path} cannot be read`)]);
    },
  );

  it.each([
    ['/custom/x.log', '/custom/x.log for a key prefix'],
    ['/custom/x.db --limit=5', '/custom/x.db for a key prefix'],
    ['missing.log', 'missing.log for a resource'],
    ['nests.herons.db one -n marsh', 'nests.herons.db for a resource'],
    ['herons/nest.log -n marsh', 'herons/nest.log for a resource'],
  ])('prices %s with a warning if there is no such file', async (words, taken) => {
    const { code, stdout, stderr } = await runCommand(['explain', ...words.split(' ')]);
    expect([code, stdout]).toEqual([0, expect.stringContaining('answers')]);
    expect(stderr).toBe(`warning: taking ${taken}: if you meant a file, check its path\n`);
  });

  it('prices a piped custom resource that ends like a file', async () => {
    const words = 'nests.herons.db -n marsh';
    expect(await explain(words)).toEqual(await runCommand(['explain', ...words.split(' ')]));
  });

  it('prices a ConfigMap that is named like a file without a warning', async () => {
    const result = await runCommand(['explain', 'configmap/app.log', '-n', 'marsh']);
    expect(result).toMatchObject({ code: 0, stderr: '' });
  });

  it('names the largest sender of a count', async () => {
    expect((await explain(SENDERS)).stdout).toMatch(/^heron sends 75 % of the 40 counted/);
  });

  it.each(['', '$ ', 'It fails:\n[ann@box ~]$ '])(
    'explains a command and its error after %j',
    async (before) => {
      const [error, list] = [await explain(FULL), await explain('kubectl get pods')];
      const both = await explain(`${before}kubectl get pods\n${FULL}\n`);
      expect(both.stdout).toBe(`${error.stdout}\n${list.stdout}`);
    },
  );

  it.each([
    event(0),
    'level=debug msg="GET https://192.0.2.1/api/v1/pods?limit=5 200 OK in 9 milliseconds"',
    `$ kubectl logs heron\n${event(0)}`,
  ])('explains the request in %s', async (text) => {
    expect((await explain(text)).stdout).toContain('LIST pods in all namespaces');
  });

  it.each([
    'disk is on fire',
    'Service went away at noon',
    'password: hunter2',
    'upload has 512 bytes, more than its limit of 100',
    'upload failed, request: "POST /files/new HTTP/1.1"',
    '192.0.2.4 - - "GET /api/v1/query?q=up HTTP/1.1" 500',
    'msg="GET https://shop.example/cart 500"',
    '$ kubectl get pods\nUnable to connect to the server: gremlins',
    'build failed\n3 retries\ngiving up\nbye',
  ])('says that it does not know %j', async (text) => {
    const { code, stdout, stderr } = await explain(text);
    expect(stderr).toMatch(/^error: explain does not know this text\nexplain takes /);
    expect([code, stdout]).toEqual([2, '']);
    expect((await runCommand(['audit', '-'], { input: text })).stderr).not.toContain('explain');
  });
});

it('names the right command for standard input and for a text', async () => {
  const piped = await runCommand(['audit', '-'], { input: STATUS });
  expect(piped.stderr).toContain(': run etcd-list usage --metrics -\n');
  expect((await runCommand(['audit', FULL])).stderr).toContain(`run etcd-list explain '${FULL}'`);
});

describe('surprises', () => {
  it.each([
    ['pods -l a=b --selector=c=d', 'only the last -l counts'],
    ['kubectl get pods -l a=b -lc=d', 'only the last -l counts'],
    ['pods -l a=b --limit=5 --verbose', 'no remainingItemCount'],
    ['po --field-selector status.phase=Running', 'CrashLoopBackOff'],
    ['po --field-selector status.phase!=Running', 'misses Pods in CrashLoopBackOff'],
    ['po --field-selector status.phase!=Running', '--contains CrashLoopBackOff in place of'],
  ])('explain %s says "%s"', async (query, text) => {
    const { stderr } = await runCommand(['explain', ...query.split(' ')]);
    expect(stderr.split('\n')).toEqual([expect.stringContaining(text), '']);
  });

  it('says nothing about a list to the end with other selectors', () => {
    const selectors = { labelSelector: 'a=b', fieldSelector: 'status.phase!=Failed' };
    const version = { resourceVersion: '', resourceVersionMatch: '' };
    const list = { resource: 'pods', ...selectors, ...version, limit: 500n, toEnd: true };
    expect(requestNotices(list, false)).toEqual([]);
    expect(listSurprises(list, ['-l', 'a=b', '--limit=5'])).toEqual([]);
  });
});

describe('an archive', () => {
  const tgz = async (name: string, content: string | Buffer): Promise<string> =>
    save(`${name}.tar.gz`, gzipSync(await tarOf({ 'notes.txt': 'hello', [name]: content })));
  const asSnapshot = async (path: string): Promise<string> =>
    (await runCommand(['get', 'pods', '--snapshot', path])).stderr;

  it('with a snapshot is not called a log', async () => {
    const path = await tgz('night.db', BOLT_START);
    expect(await asSnapshot(path)).toMatch(/it is a tar archive; unpack it first\W*$/);
    const { stderr } = await runCommand(['explain', path]);
    expect(stderr).toMatch(/has a snapshot of etcd.*unpack it first/s);
  });

  it('with other files is not called a log, though explain searches it for one', async () => {
    const path = await tgz('other', 'nothing');
    expect(await asSnapshot(path)).toMatch(/unpack it first\W*$/);
    expect(await asSnapshot(save('other.zip', zipOf({ a: 'nothing' })))).not.toContain('audit');
    const { stderr } = await runCommand(['explain', path]);
    expect(stderr).toContain('has packed files, so this runs: etcd-list audit');
  });

  it('is searched for a log if it is a zip of over a megabyte', async () => {
    const zip = zipOf({ 'audit.log': auditLog(20), noise: randomBytes(1_100_000) });
    const { stdout, stderr } = await runCommand(['explain', save('large.zip', zip)]);
    expect(stderr).toContain('has packed files, so this runs: etcd-list audit');
    expect(stdout).toContain('20 requests');
  });

  it('with a log is called one', async () => {
    const zip = save('logs.zip', zipOf({ 'audit.log': auditLog(20) }));
    for (const path of [await tgz('audit.log', auditLog(20)), zip]) {
      expect(await asSnapshot(path)).toContain('has a log: run etcd-list audit');
    }
  });
});

describe('a log that quotes an object', () => {
  const yaml = 'apiVersion: v1\nkind: Pod\nmetadata: {name: a}\n';
  const start = 'I0312 07:59:00.000000 1 setup.go:10] configuration:\n';
  const discovery = `E0312 07:59:00.000000 1 memcache.go:287] couldn't get resource list for metrics.k8s.io/v1beta1: the server is currently unable to handle the request\n`;

  it.each([
    ['klog', `${start}${yaml}E0312 08:00:00.000000 1 a.go:1] ${FULL}\n`],
    ['journal', `Mar 12 07:59:00 a setup[1]: using\n${yaml}Mar 12 08:00:00 a setup[1]: ${FULL}\n`],
    ['one line', `2025-03-12T08:00:00Z ERROR {"apiVersion":"v1","kind":"Pod"}: ${FULL}\n`],
  ])('is no manifest: %s', async (_, log) => {
    const { stdout, stderr } = await explain(log);
    expect(stdout).toContain('etcd is full');
    expect(stderr).not.toContain('manifest');
  });

  it.each([
    ['before', `${start}${start}---\n${yaml}`],
    ['after', `${yaml}---\n${start}${start}`],
  ])('is a manifest with warnings only %s it', async (_, text) =>
    expect((await explain(text)).stderr).toContain('the input has a manifest'),
  );

  it.each([
    ['goes on below it', `${start}${yaml}${start}`],
    ['has an error above it', `E0312 07:58:00.000000 1 a.go:1] ${FULL}\n${start}${yaml}`],
  ])('is no manifest if the log %s', async (_, text) =>
    expect((await explain(text)).stderr).not.toContain('has a manifest'),
  );

  it.each([
    ['after one warning of kubectl', `${start}${yaml}`],
    ['after repeated warnings of kubectl', `${discovery.repeat(4)}${yaml}`],
    ['that holds a log', `${yaml}data:\n  log: |\n    ${start}    ${start}`],
  ])('differs from a manifest %s', async (_, manifest) => {
    expect((await explain(manifest)).stderr).toContain('the input has a manifest');
  });
});

it("blames no client for the server's own empty key", async () => {
  const { stdout } = await explain(
    'I0312 08:00:00.000000 1 stats.go:136] "Error getting keys" err="empty key: \\"\\""\n',
  );
  expect(stdout).toContain('This is a bug in the API server');
});
