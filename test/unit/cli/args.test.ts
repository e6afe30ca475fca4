import { describe, expect, it } from 'vitest';
import { parseArgs } from '#cli/args/parse';
import type { GetPlan } from '#cli/args/plan';
import { CliError } from '#cli/exit';
import type { Plan } from '#cli/args/commandPlan';

type Env = Record<string, string>;

function parse(line: string | string[], env: Env = {}): Plan {
  const argv = typeof line === 'string' ? line.split(' ') : line;
  const parsed = parseArgs(argv, { env, version: '1.2.3', width: 100 });
  if (parsed.kind === 'text') throw new Error(`text instead of a plan: ${parsed.text}`);
  return parsed.plan;
}

function get(line: string | string[], env: Env = {}): GetPlan {
  const plan = parse(line, env);
  if (plan.command !== 'get') throw new Error(plan.command);
  return plan;
}

function refusal(line: string | string[], env: Env = {}): string {
  try {
    parse(line, env);
  } catch (error) {
    expect(error).toBeInstanceOf(CliError);
    expect((error as CliError).exitCode).toBe(2);
    return (error as CliError).message;
  }
  throw new Error('was accepted');
}

describe('get', () => {
  it('follows pages of 500 by default', () => {
    const plan = get('get pods');
    expect(plan.request).toEqual({
      resource: 'pods',
      name: undefined,
      namespace: '',
      labelSelector: '',
      fieldSelector: '',
      limit: 500n,
      toEnd: true,
      continueToken: '',
      resourceVersion: '',
      resourceVersionMatch: '',
      stream: 'auto',
      skipUnreadable: false,
    });
    expect([plan.output, plan.receipt]).toEqual(['table', 'text']);
  });

  it('accepts flags in every form that kubectl accepts', () => {
    for (const line of [
      ['get', 'pods', '-n', 'web', '-l', 'app=nginx', '-o', 'json'],
      ['get', 'pods', '-n=web', '-l=app=nginx', '-o=json'],
      ['get', 'pods', '-nweb', '-lapp=nginx', '-ojson'],
      ['get', '--namespace=web', '--selector=app=nginx', '--output=json', 'pods'],
      ['get', '--namespace', 'web', '--selector', 'app=nginx', '--output', 'json', 'pods'],
    ]) {
      const { request, output } = get(line);
      expect([request.namespace, request.labelSelector, output], line.join(' ')).toEqual([
        'web',
        'app=nginx',
        'json',
      ]);
    }
  });

  it('parses --serve-from and --watch-cache-limit', () => {
    expect(get('get pods')).toMatchObject({ serveFrom: { kind: 'etcd' } });
    const cached = 'get pods --serve-from=watch-cache';
    expect(get(cached)).toMatchObject({
      serveFrom: { kind: 'watch-cache', limitBytes: 512 * 1024 * 1024 },
    });
    expect(get(`${cached} --watch-cache-limit=64MiB`)).toMatchObject({
      serveFrom: { limitBytes: 64 * 1024 * 1024 },
    });
  });

  it.each([
    ['pods --serve-from=cache', '--serve-from "cache" must be one of etcd, watch-cache'],
    ['pods --watch-cache-limit=1MiB', 'needs --serve-from=watch-cache'],
    [
      'pods --serve-from=watch-cache --watch-cache-limit=much',
      '--watch-cache-limit "much" is not a size',
    ],
    ['pods --serve-from=watch-cache --skip-unreadable', '--skip-unreadable cannot be used with'],
    ['pods --serve-from=watch-cache --explain', '--explain cannot be used with'],
  ])('refuses %s', (line, why) => {
    expect(refusal(`get ${line}`)).toContain(why);
  });

  it('lets -A win over -n, and accepts booleans with a value', () => {
    expect(get('get pods -A -n web').request.namespace).toBe('');
    expect(get('get pods --all-namespaces=true -n web').request.namespace).toBe('');
    expect(get('get pods --all-namespaces=false -n web').request.namespace).toBe('web');
    const managed = ['', ' --show-managed-fields=true', ' --show-managed-fields=false'];
    const shown = managed.map((flag) => get(`get pods${flag}`).showManagedFields);
    expect(shown).toEqual([true, true, false]);
  });

  it('reads one page with --limit, and all pages with --follow or --chunk-size', () => {
    expect(get('get pods --limit 7').request).toMatchObject({ limit: 7n, toEnd: false });
    expect(get('get pods --limit=7 --follow').request).toMatchObject({ limit: 7n, toEnd: true });
    expect(get('get pods --chunk-size=0').request).toMatchObject({ limit: 0n, toEnd: true });
    expect(refusal('get pods --limit 7 --chunk-size 3')).toContain('use either');
  });

  it.each([
    ['get pods --limit ten', '--limit: "ten" is not a whole number'],
    ['get pods --limit 1.5', '--limit: "1.5" is not a whole number'],
    ['get pods --limit 9223372036854775808', 'is too large'],
    ['get pods --chunk-size x', '--chunk-size: "x" is not a whole number'],
    ['get pods -o jsn', 'did you mean json?'],
    ['get pods --stream sometimes', 'must be one of auto, on, off, force'],
    ['get pods --receipt xml', 'must be one of text, json'],
    ['get pods --lmit 3', 'unknown flag --lmit; did you mean --limit? See "etcd-list get --help"'],
    ['get pods --slector=a=b', 'did you mean --selector?'],
    ['get pods --frobnicate', 'unknown flag --frobnicate; see'],
    ['get pods -z', 'unknown flag -z; see'],
    ['compare pods -w', 'compare has no -w: to see changes, use "etcd-list get RESOURCE --watch"'],
    ['get pods --sort-by=.metadata.name', 'use -o json and jq'],
    ['compare pods --context prod', 'compare has no --context: an API server decides by itself'],
    ['probe --kubeconfig x', 'probe has no --kubeconfig: an API server does not show the members'],
    ['doctor --context prod', 'doctor has no --context: it checks connections to etcd'],
    ['doctor --snapshot x', 'doctor has no --snapshot: it needs a running etcd'],
    ['get pods -v6', 'leave it out'],
    ['get pods -o jsonpath={.items}', '-o jsonpath is not supported: use -o json and jq'],
    ['get pods --match-rate=5%', 'unknown flag --match-rate: it belongs to explain; see'],
    ['run x --limit=5', 'unknown flag --limit: it belongs to get, history and compare'],
    ['run x --top=5', 'unknown flag --top: it belongs to usage, audit and metrics; see'],
    [
      'demo --kubeconfig x',
      'unknown flag --kubeconfig: it belongs to overview, get, resources, usage, ',
    ],
    ['demo --context x', 'unknown flag --context: it belongs to overview, get, resources, usage, '],
    ['get pods -l app in nginx', "put the selector in quotes: -l 'app in (nginx)'"],
    ['get pods -l app notin (a,b)', "-l 'app notin (a,b)'"],
    ['get pods -l app = nginx', '-l app=nginx'],
    ['get', 'get needs a resource'],
    ['get pods,services', 'names several resources'],
    ['get pods a b', 'is a second name'],
    ['get pods/a b', 'is a second name'],
    ['get pods/a/b', 'is not RESOURCE'],
    ['get /registry/pods/ web-1', 'is a prefix'],
    ['get pods web-1 -l a=b', '--selector cannot be used with a name'],
    ['get pods web-1 -A', '--all-namespaces cannot be used with a name'],
    ['get pods -n a/b', `invalid namespace "a/b": [may not contain '/']`],
    ['get pods --dial-timeout fast', 'is not a duration'],
    ['get pods --byte-budget much', 'is not a size'],
    ['get pods --cert c.pem', '--cert needs --key too'],
    ['get pods --key k.pem', '--key needs --cert too'],
    ['get pods --password-file f', '--password-file needs --user'],
    ['get pods --endpoints ,', 'has no endpoint'],
    ['--endpoints x', '--endpoints goes after the command it belongs to'],
    ['-n web gte pods', 'unknown command "gte"; did you mean get?'],
    ['get all', 'To list all kinds, use "/registry/" instead of "all"'],
    ['describe pod web-1', 'use "etcd-list get RESOURCE NAME -o yaml"'],
    ['completion', 'completion needs a shell: bash, zsh, fish, powershell'],
    ['gte pods', 'unknown command "gte"; did you mean get?'],
    ['probe now', 'too many arguments'],
    ['token', 'no command is given; see "etcd-list token --help"'],
    ['token decode', 'TOKEN is missing'],
    ['token encode --start x', 'needs --rv'],
    ['token encode --rv 0 --start x', 'is not a revision'],
    ['token encode --rv 1', 'needs --start KEY, or --key FULLKEY with --prefix PREFIX'],
    ['token encode --rv 1 --start x --key y', 'use either'],
    ['token check x --prefix registry', 'must be a full etcd prefix'],
    ['token check x --user=root', '--user needs --endpoints'],
    ['demo --pods -1', '--pods -1 must not be negative: give the number of pods'],
    ['demo --port -1', '--port -1 must not be negative: give a port up to 65535, or 0 for any'],
    ['demo --seed -1', '--seed -1 must not be negative: give a number from 0'],
    [
      'token encode --rv 1 --start /a',
      '--start "/a" must not begin with a slash: use the key below',
    ],
    ['demo --port 70000', 'is not a port'],
    ['demo -- demo', 'demo cannot run demo'],
  ])('%s is refused', (line, sentence) => {
    expect(refusal(line)).toContain(sentence);
  });

  it('refuses a flag without its value', () => {
    expect(refusal(['get', 'pods', '-l'])).toBe(
      '--selector needs a value; see "etcd-list get --help"',
    );
  });

  it.each(['', '/', '//', ' '])('refuses the empty prefix %j', (prefix) => {
    expect(refusal(['get', prefix])).toContain('an empty prefix would read every key');
  });
});

describe('connection', () => {
  it('has etcdctl defaults', () => {
    expect(get('get pods').connection).toMatchObject({
      endpoints: ['127.0.0.1:2379'],
      dialTimeoutMs: 2000,
      commandTimeoutMs: 60_000,
      root: '/registry',
      serializable: false,
      skipVerify: false,
      insecureTransport: undefined,
    });
  });

  it('reads the ETCDCTL variables, and flags win over them', () => {
    const env = {
      ETCDCTL_ENDPOINTS: 'a:1, b:2',
      ETCDCTL_CACERT: 'ca',
      ETCDCTL_CERT: 'cert',
      ETCDCTL_KEY: 'key',
      ETCDCTL_INSECURE_SKIP_TLS_VERIFY: 'true',
      ETCDCTL_INSECURE_TRANSPORT: 'false',
      ETCDCTL_USER: 'root',
      ETCDCTL_PASSWORD: 'p:w',
      ETCDCTL_DIAL_TIMEOUT: '1m30s',
      ETCDCTL_COMMAND_TIMEOUT: '250ms',
    };
    expect(get('get pods', env).connection).toMatchObject({
      endpoints: ['a:1', 'b:2'],
      cacert: 'ca',
      cert: 'cert',
      key: 'key',
      skipVerify: true,
      insecureTransport: false,
      user: 'root',
      password: 'p:w',
      dialTimeoutMs: 90_000,
      commandTimeoutMs: 250,
    });
    const flagged = get('get pods --endpoints c:3 --cacert other --dial-timeout 1s', env);
    expect(flagged.connection).toMatchObject({
      endpoints: ['c:3'],
      cacert: 'other',
      dialTimeoutMs: 1000,
    });
  });

  it('ignores the variables for TLS when the endpoints say http://, as etcdctl does', () => {
    const env = {
      ETCDCTL_ENDPOINTS: 'http://a:1,HTTP://b:2',
      ETCDCTL_CACERT: 'ca',
      ETCDCTL_CERT: 'cert',
      ETCDCTL_INSECURE_SKIP_TLS_VERIFY: 'true',
      ETCDCTL_INSECURE_TRANSPORT: 'false',
    };
    const none = { cacert: undefined, cert: undefined, skipVerify: false };
    expect(get('get pods', env).connection).toMatchObject({
      ...none,
      insecureTransport: undefined,
    });
    expect(get('get pods --cacert mine', env).connection.cacert).toBe('mine');
  });

  it('keeps a colon in the user name when the password is given separately', () => {
    const env = { ETCDCTL_USER: 'team:reader', ETCDCTL_PASSWORD: 'pw' };
    const named = { user: 'team:reader', password: 'pw' };
    expect(get('get pods', env).connection).toMatchObject(named);
    const { connection } = get('get pods --user team:reader', { ETCDCTL_PASSWORD: 'pw' });
    expect(connection).toMatchObject(named);
    const file = get('get pods --user team:reader --password-file f');
    expect(file.connection).toMatchObject({ user: 'team:reader', passwordFile: 'f' });
    const both = get('get pods --password-file f', { ETCDCTL_USER: 'root:old' });
    expect(both.connection).toMatchObject({ user: 'root', passwordFile: 'f' });
  });

  it('accepts name:password only in ETCDCTL_USER', () => {
    const { connection } = get('get pods', { ETCDCTL_USER: 'root:se:cret' });
    expect([connection.user, connection.password]).toEqual(['root', 'se:cret']);
    const sentence = refusal('get pods --user root:secret');
    expect(sentence).toContain('--user takes only the name');
    expect(sentence).not.toContain('secret');
  });

  it.each(['get pods --password hunter2', 'probe --password=hunter2'])(
    'refuses %s and does not repeat it',
    (line) => {
      const sentence = refusal(line);
      expect(sentence).toContain('--password is refused: arguments show in process lists');
      expect(sentence).not.toContain('hunter2');
    },
  );

  it.each(['probe --user root hunter2', 'doctor --user root hunter2'])(
    'does not repeat the stray argument of %s',
    (line) => {
      expect(refusal(line)).toMatch(/^too many arguments .* but got 1; see /);
    },
  );

  it('refuses --password without a value for the same reason', () => {
    expect(refusal('get pods --password')).toContain('--password is refused: arguments show');
  });

  it.each([
    '--endpoints',
    '--cacert',
    '--cert',
    '--key',
    '--user',
    '--password-file',
    '--root',
    '--dial-timeout',
    '--command-timeout',
  ])('refuses an empty %s instead of ignoring it', (flag) => {
    const env = { ETCDCTL_ENDPOINTS: 'a:1', ETCDCTL_DIAL_TIMEOUT: '1s', ETCDCTL_USER: 'root' };
    expect(refusal(['get', 'pods', flag, ''], env)).toContain(`${flag} is empty: `);
  });

  it.each([
    ['get', 'pods', '-o', 'a\nb\x1b[2J'],
    ['get', 'a\nb/c/d'],
    ['get', 'pods', '--limit', '1\n2'],
    ['get', 'pods', '--stream', 'x\n'],
    ['get', 'pods', '--chunk-size', '\x1b'],
    ['get', 'pods', '--command-timeout', '5\n'],
    ['demo', '--pods', '9\n'],
    ['token', 'encode', '--start', '/a\nb', '--rv', '1'],
  ])('keeps the error on one line for arguments with control characters: %j', (...args) => {
    expect(refusal(args)).toMatch(/^[\x20-\x7e\u2026]+$/);
  });

  it('treats an empty variable as unset', () => {
    expect(get('get pods', { ETCDCTL_ENDPOINTS: '' }).connection.endpoints).toEqual([
      '127.0.0.1:2379',
    ]);
  });

  it.each([
    [{ ETCDCTL_ENDPOINTS: ',' }, 'ETCDCTL_ENDPOINTS "," has no endpoint'],
    [{ ETCDCTL_DIAL_TIMEOUT: 'fast' }, 'ETCDCTL_DIAL_TIMEOUT "fast" is not a duration'],
    [{ ETCDCTL_COMMAND_TIMEOUT: '5' }, 'ETCDCTL_COMMAND_TIMEOUT "5" is not a duration'],
    [{ ETCDCTL_CERT: 'c' }, 'ETCDCTL_CERT needs --key too'],
    [{ ETCDCTL_KEY: 'k' }, 'ETCDCTL_KEY needs --cert too'],
  ])('names the variable in the error for %j', (env, sentence) => {
    expect(refusal('get pods', env as Env)).toContain(sentence);
  });

  it('names the flag in the error when it overrides a variable', () => {
    expect(refusal('get pods --dial-timeout fast', { ETCDCTL_DIAL_TIMEOUT: 'slow' })).toContain(
      '--dial-timeout "fast" is not',
    );
  });

  it('reads --insecure-transport with and without a value', () => {
    expect(get('get pods --insecure-transport').connection.insecureTransport).toBe(true);
    expect(get('get pods --insecure-transport=false').connection.insecureTransport).toBe(false);
    expect(get('get pods --insecure-transport=true').connection.insecureTransport).toBe(true);
  });

  it('reads sizes', () => {
    expect(get('get pods --byte-budget 64MiB').connection.byteBudget).toBe(64 * 1024 * 1024);
    expect(get('get pods --byte-budget 1048576').connection.byteBudget).toBe(1_048_576);
  });

  it('refuses a variable that is neither true nor false', () => {
    expect(refusal('get pods', { ETCDCTL_INSECURE_TRANSPORT: 'maybe' })).toContain(
      'ETCDCTL_INSECURE_TRANSPORT is "maybe"',
    );
  });
});

describe('demo', () => {
  it('keeps everything after -- for the command', () => {
    expect(parse('demo --pods 20 --no-range-stream -- get pods -l app=x --limit=3')).toEqual({
      command: 'demo',
      pods: 20,
      seed: 1,
      port: 0,
      rangeStream: false,
      run: ['get', 'pods', '-l', 'app=x', '--limit=3'],
    });
  });
});

describe('token', () => {
  it('starts right after the last key', () => {
    expect(parse('token encode --rv 5 --key /registry/pods/a/b --prefix /registry/pods')).toEqual({
      command: 'token encode',
      revision: 5n,
      key: '/registry/pods/a/b\0',
      prefix: '/registry/pods/',
    });
  });
});

describe('help and version', () => {
  it.each([
    ['--help', 'Usage: etcd-list'],
    ['get --help', 'Examples:'],
    ['token decode -h', 'Examples:'],
    ['help probe', 'Usage: etcd-list probe'],
    ['--version', '1.2.3'],
  ])('prints text for %s', (line, expected) => {
    const parsed = parseArgs(line.split(' '), { env: {}, version: '1.2.3', width: 100 });
    expect(parsed.kind === 'text' && parsed.text).toContain(expected);
  });
});

describe('run', () => {
  it('requires a file and accepts query names', () => {
    expect(refusal('run')).toContain('FILE is missing');
    expect(parse('run x.etcdlist a b')).toMatchObject({
      command: 'run',
      file: 'x.etcdlist',
      names: ['a', 'b'],
      namespace: undefined,
      format: 'table',
      receipt: 'text',
      keepGoing: false,
      connectionWords: [],
    });
  });

  it('refuses invalid flags and values', () => {
    expect(refusal('run x -o jsn')).toContain('did you mean json?');
    expect(refusal('run x --receipt=yaml')).toContain('--receipt "yaml" must be one of text, json');
    expect(refusal('run x -n a/b')).toBe(
      `--namespace: invalid namespace "a/b": [may not contain '/']`,
    );
    expect(refusal('run x --keepgoing')).toContain('did you mean --keep-going?');
  });

  it('keeps the connection flags as they were given', () => {
    const plan = parse(
      'run - --endpoints a:1,b:2 --insecure-transport=false --serializable --user u --root=/r',
      { ETCDCTL_CACERT: 'ca.pem' },
    );
    expect(plan).toMatchObject({
      connectionWords: [
        '--endpoints=a:1,b:2',
        '--insecure-transport=false',
        '--user=u',
        '--root=/r',
        '--serializable',
      ],
      connection: { endpoints: ['a:1', 'b:2'], insecureTransport: false, cacert: 'ca.pem' },
    });
  });
});

describe('lint', () => {
  it('requires files and refuses invalid flag values', () => {
    expect(refusal('lint')).toContain('FILE is missing');
    expect(refusal('lint x -o yaml')).toContain('--output "yaml" must be one of text, json, sarif');
    expect(refusal('lint x --severity=errors')).toContain('did you mean error?');
    expect(parse('lint a - b --severity warning')).toMatchObject({
      command: 'lint',
      paths: ['a', '-', 'b'],
      helm: false,
      values: [],
      set: [],
      output: 'text',
      severity: 'warning',
      ignore: [],
    });
  });
});

describe('serve', () => {
  const run = 'kubectl exec -n=web --watch=false --port 1 --help --version -- ls'.split(' ');

  it.each([
    'serve --revision 7',
    'serve --revision 7 --show-secrets=false --',
    '--revision 7 serve',
    'demo serve --revision 7',
    'demo --pods 5 serve --revision=7 --',
    'demo -- serve --revision 7 --show-secrets',
    'demo -- serve --revision 7 --',
  ])('leaves the words after "%s" as they are', (start) => {
    const outer = parse([...start.split(' '), ...run]);
    const plan = outer.command === 'demo' ? parse([...outer.run]) : outer;
    expect(plan).toMatchObject({ command: 'serve', revision: 7n, run });
  });

  it.each([
    ['serve --context prod kubectl', 'kubectl can use a context directly'],
    ['serve kubectl get ns --snapshot a.db', 'put --snapshot before the command'],
    ['serve -- k9s --from-manifest=a.yaml', 'put --from-manifest before the command'],
    ['serve --snapshot -- kubectl', '--snapshot needs a value'],
    ['get pods --sort-by=.a', 'etcd-list serve -- kubectl get --sort-by'],
    ['get pods -o custom-columns=A:.a', 'etcd-list serve -- kubectl get -o custom-columns'],
    ['get a,b', 'etcd-list serve -- kubectl get …", with your etcd or snapshot flags'],
  ])('refuses %s with a hint', (line, hint) => {
    expect(refusal(line)).toContain(hint);
  });
});
