/** The commands that are printed as advice work as they are. */
import { Readable } from 'node:stream';
import { status } from '@grpc/grpc-js';
import { describe, expect, it } from 'vitest';
import { runApp } from '#cli/app';
import { parseArgs } from '#cli/args/parse';
import { reportError } from '#cli/errors/describeError';
import type { McpPlan } from '#cli/args/plan';
import { ToolCall } from '#cli/mcp/toolCall';
import { noSourceText } from '#cli/sources/noSourceText';
import { noteUsageCommand } from '#cli/reports/noteUsageCommand';
import { sameSourceCommand } from '#cli/sources/sameSourceCommand';
import { systemClock } from '#common/time/clock';
import { wrapText } from '#common/text/wrapText';
import { REASONS } from '#diagnosis/reasons/reasons';
import { translateFailure } from '#engine/etcd/translate';
import { StoreError } from '#engine/store/errors';
import { longDialTimeout } from '#test/processes/longDialTimeout';
import { keptContext, type KeptContext } from './support';

const BACKUP = '--snapshot=samples/shop.db';

async function run(line: string, input = ''): Promise<{ code: number; text: string }> {
  const argv = line.split(' ');
  const invocation = { program: 'etcd-list', argv };
  const { context, rows, notes } = keptContext({
    env: longDialTimeout,
    clock: systemClock,
    stdin: Readable.from([Buffer.from(input)]),
    invocation,
  });
  const code = await runApp(argv, context, '0');
  return { code, text: [...rows, ...notes].join('\n') };
}

function parse(line: string, env = {}): KeptContext {
  const argv = line.split(' ');
  const parsed = parseArgs(argv, { env, version: '0', width: 80 });
  if (parsed.kind !== 'plan') throw new Error(parsed.text);
  return keptContext({ invocation: { program: 'etcd-list', argv, ...parsed.invocation } });
}

/** What the command prints if nothing listens. Opens no connection. */
function refused(line: string, env = {}): string {
  const { context, notes } = parse(line, env);
  const failure = { code: status.UNAVAILABLE, details: 'connect ECONNREFUSED' };
  const error = translateFailure(failure, { endpoint: '127.0.0.1:2379', method: 'range' });
  const inList = new StoreError({ code: 'etcd', message: '', cause: error });
  expect(reportError(line.startsWith('get') ? inList : error, context)).toBe(1);
  return notes.join('\n');
}

describe('advice keeps the source', () => {
  it.each([
    [`get pdos ${BACKUP}`, `resources ${BACKUP}`, 'pods'],
    [
      `get deploy web -n shop ${BACKUP}`,
      `history deployments.apps/web -n shop ${BACKUP}`,
      'deleted',
    ],
    [`get ns kiln ${BACKUP}`, `history namespaces/kiln ${BACKUP}`, 'revision'],
    [`recover kilns a ${BACKUP}`, `history crd --deleted ${BACKUP}`, 'revision'],
    [`compare /kiln --limit=1 --yes ${BACKUP}`, `get /kiln ${BACKUP}`, 'found'],
    [`api-resources ${BACKUP}`, `resources ${BACKUP}`, 'pods'],
    ['demo get pdos --pods=1', 'demo --pods=1 -- resources', 'pods'],
  ])('after %s', async (line, advised, found) => {
    expect((await run(line)).text).toContain(`etcd-list ${advised}`);
    const { code, text } = await run(advised);
    expect([code, text]).toEqual([0, expect.stringContaining(found)]);
  });

  it.each([
    ['--snapshot=a --skip-unreadable', 'resources', '--snapshot=a --skip-unreadable'],
    ['--snapshot=a --skip-unreadable', 'usage', '--snapshot=a'],
    ['--snapshot=a --root=/a', 'resources --root=/b', '--snapshot=a'],
    ['--context=kiln --cacert=a', 'metrics', '--context=kiln'],
    ['--user=a:b --password-file=p', 'usage', '--user=a:b --password-file=p'],
  ])('passes on what it can of %s to %s', (flags, start, kept) => {
    const { context } = parse(`get pods ${flags}`);
    expect(sameSourceCommand(start.split(' '), context)).toBe(`etcd-list ${start} ${kept}`);
    expect(() => parse(`${start} ${kept}`)).not.toThrow();
  });
});

describe('advice', () => {
  it.each([
    ['top --context kiln', 'metrics --context=kiln'],
    ['top --snapshot a', 'metrics'],
    ['get a --count-only --snapshot a', 'usage --snapshot=a'],
    ['get a,b --snapshot a', 'serve --snapshot=a -- kubectl get …'],
    ['get a -w --revision=3 --endpoints h:1', 'history RESOURCE --endpoints=h:1'],
    ['get a -w --revision=3 --context kiln', 'history RESOURCE'],
    ['get a --revision=x --snapshot a', 'history RESOURCE --snapshot=a'],
    ['usage -w --context kiln', 'get RESOURCE --watch --context=kiln'],
    ['usage -w --snapshot a', 'get RESOURCE --watch'],
    ['events --endpoints h:1 --user a:secret', 'get events'],
    ['events --endpoints h:1 --user a:secret --password-file p', 'get events'],
    ['events --endpoints http://a:secret@h:1', 'get events'],
    ['events --snapshot', 'get events'],
  ])('on the refused "%s" is "%s"', (line, advised) => {
    expect(() => parse(line)).toThrow(`"etcd-list ${advised}"`);
  });

  it('has the whole usage command for each reason that names it', () => {
    const { context, notes } = parse('metrics --context=kiln');
    const whole = 'note: to see what fills this etcd: etcd-list usage --context=kiln';
    for (const { id, advice } of REASONS) {
      noteUsageCommand([{ reason: id }], context);
      expect(notes.splice(0), id).toEqual(advice.includes('etcd-list usage') ? [whole] : []);
    }
  });

  it.each([
    [BACKUP, true],
    [`${BACKUP} --anonymize`, false],
    ['--top=5', false],
  ])('of audit %s names the source: %s', async (flags, names) => {
    const log = 'E0102 03:04:05.000000 1 status.go:71] etcdserver: mvcc: database space exceeded\n';
    const { text } = await run(`audit - ${flags}`, log);
    expect(text).toContain('etcd is full');
    expect(text.includes('this etcd: etcd-list usage')).toBe(names);
  });

  it('of an MCP tool stays in the demo', async () => {
    const { context } = parse('demo -- mcp');
    const call = new ToolCall({
      plan: { isDemo: true } as McpPlan,
      context,
      runApp: (argv, inner) => runApp(argv, inner, '0', true),
      signal: context.signal,
      onProgress: () => undefined,
      findRoots: () => Promise.resolve([]),
    });
    await expect(call.run(['api-resources'])).rejects.toThrow('"etcd-list demo -- resources"');
  });

  it('stays on one line in a checkout', () => {
    expect(wrapText('"node start.mjs usage"', '', '', 9)).toHaveLength(1);
  });
});

describe('if no etcd answers', () => {
  it.each([
    'get pods -n glaze',
    'get pods -w',
    'get pods --contains=a',
    'usage',
    'overview',
    'resources',
  ])('offers %s on the current context', (line) => {
    expect(refused(line)).toContain(`\n  etcd-list ${line} --context .\n`);
  });

  it.each([
    'get /registry/pods/',
    'get /registry/ -w',
    'get pods --keys-only',
    'get pods --show-storage',
    'get pods --revision=4',
    'get pods --explain',
    'get pods --skip-unreadable',
    'get pods --stream=off',
    'get pods --serve-from=watch-cache',
    'get pods --user=a',
    'history pods',
    'recover -n a',
    'usage --exact',
    'resources --storage',
    'compare pods --limit=1',
    'probe',
    'serve -- kubectl',
  ])('offers no context for %s', (line) => {
    expect(refused(line)).toMatch(/^error: you named no cluster.*\nFor etcd, .*$/);
  });

  it('offers run on a context only if that can answer its query', () => {
    const text = (resource: string): string =>
      noSourceText({ program: 'etcd-list', typedArgv: ['run', 'a'], argv: ['get', resource] });
    expect(text('pods')).toContain('etcd-list run a --context .');
    expect(text('/registry/')).toContain('etcd-list run a --context .');
    expect(text('/registry/pods/')).not.toContain('--context');
  });

  it('offers a backup only to commands that can read one', () => {
    const offers = (line: string): boolean => refused(line).includes('--snapshot');
    expect(['get pods', 'get pods -w', 'probe'].filter(offers)).toEqual(['get pods']);
  });

  it('takes ETCDCTL_ENDPOINTS as a named source', () => {
    expect(refused('get pods', { ETCDCTL_ENDPOINTS: '127.0.0.1:2379' })).toContain(
      '"etcd-list doctor"',
    );
  });

  it('keeps the source that follows the query of explain', () => {
    expect(refused('explain pods --measure --endpoints=h:1')).toContain('doctor --endpoints=h:1"');
  });

  it('gives doctor the connection, without a password', () => {
    const text = refused('get pods --endpoints=h:1 --user=a:secret', {
      ETCDCTL_PASSWORD: 'secret',
    });
    expect(text).toContain('"etcd-list doctor --endpoints=h:1 --user=NAME"');
  });
});
