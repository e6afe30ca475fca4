/** Wherever a query takes the flags of `get`, each one works, warns or is refused. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { range } from '#test/lists/shards';
import { CancellationToken } from 'vscode-languageserver/node';
import { buildProgram } from '#cli/args/parse';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { encodeContinue } from '#engine/store/tokens/continueToken';
import type { DocumentWorker, HeldDocument } from '#lsp/language/worker/documentWorker';
import { registerPastedRequest } from '#lsp/queryBar/pastedRequest';
import { ConnectionHolder } from '#lsp/connections/connectionHolder';
import { createRouter } from '#lsp/requests/router';
import type { PastedRequest } from '#protocol/queries/queryFiles';
import { openQueries } from '#selectors/language/openDocument';
import { runCommand } from '#test/processes/inProcess';

let etcd: DemoEtcd;
/** The etcd that the queries name. */
let other: DemoEtcd;

beforeAll(async () => {
  [etcd, other] = await Promise.all([startDemoEtcd(), startDemoEtcd()]);
});
afterAll(() => Promise.all([etcd.stop(), other.stop()]));

const options = buildProgram({ env: {}, version: '', width: 100 }, [], () => undefined)
  .commands.find((command) => command.name() === 'get')!
  .options.filter(({ hidden }) => !hidden);
const flags = options.map(({ long }) => long!);
const connectionFlags = options
  .filter(({ helpGroupHeading }) => helpGroupHeading?.startsWith('Connection'))
  .map(({ long }) => long!);

const VALUES: Record<string, string> = {
  '--selector': 'a=b',
  '--field-selector': 'spec.nodeName=a',
  '--shard-selector': range('0', '8').replaceAll(' ', ''),
  '--output': 'json',
  '--continue': encodeContinue(Buffer.from('/a/b'), Buffer.from('/'), 1n),
  '--resource-version-match': 'Exact',
  '--stream': 'off',
  '--feature-gates': 'EtcdRangeStream=false',
  '--serve-from': 'watch-cache',
  '--receipt': 'json',
};

/** What a flag needs beside it to make a difference. */
const BESIDE: Record<string, string[]> = {
  '--all-namespaces': ['-n', 'web'],
  '--follow': ['--limit=5'],
  '--resource-version-match': ['--resource-version=1'],
};

/** The words of a list without the flag, and with it. */
function lists(flag: string): [string[], string[]] {
  const value = flag === '--endpoints' ? other.endpoint : (VALUES[flag] ?? '1');
  const word = options.find(({ long }) => long === flag)!.required ? `${flag}=${value}` : flag;
  const plain = ['pods', ...(BESIDE[flag] ?? [])];
  return [plain, flag === '--prefix' ? [word] : [...plain, word]];
}

interface Answer {
  readonly isRefused: boolean;
  readonly messages: string;
  readonly result: unknown;
}

const queriesOf = (text: string) => openQueries({ uri: 'a.etcdlist', text }, {});

async function command(argv: string[], input = ''): Promise<Answer> {
  const { code, stdout, stderr } = await runCommand(argv, { input });
  return { isRefused: code === 2, messages: stderr, result: stdout };
}

async function run(text: string): Promise<Answer> {
  const answer = await command(['run', '-', `--endpoints=${etcd.endpoint}`], text);
  return { ...answer, result: queriesOf(text).queries()[0]?.request };
}

async function paste(text: string): Promise<Answer> {
  const worker = {
    request: (document: HeldDocument, method: 'queries' | 'analyze') =>
      Promise.resolve({ answered: true, value: queriesOf(document.getText())[method]() }),
    forget: () => undefined,
  };
  const handlers: ((...given: unknown[]) => Promise<unknown>)[] = [];
  const router = createRouter(
    { onRequest: (_, handler) => handlers.push(handler) },
    { fault: () => undefined, failure: () => undefined },
    new ConnectionHolder(() => undefined),
  );
  registerPastedRequest(router, worker as unknown as DocumentWorker);
  const pasted = (await handlers[0]!({ text }, CancellationToken.None)) as PastedRequest;
  if ('problem' in pasted) return { isRefused: true, messages: pasted.problem, result: null };
  const { warnings = [], ...result } = pasted;
  return { isRefused: false, messages: warnings.map((each) => `warning: ${each}`).join(), result };
}

const list = (words: string[]): string => `list ${words.join(' ')}`;

const PLACES = {
  'a query file': (words: string[]) => run(list(words)),
  'a paste into the panel': (words: string[]) => paste(list(words)),
  'a query of explain': (words: string[]) => command(['explain', '--verbose', list(words)]),
  'a resource of explain': (words: string[]) => command(['explain', '--verbose', ...words]),
  'the input of explain': (words: string[]) =>
    command(['explain', '--verbose', '-'], words.join(' ')),
};

/** On the command line, these are the user's own. */
const OWN_FLAGS = [...connectionFlags, '--context', '--kubeconfig', '--metrics', '--verbose'];

/** The panel has its own table and plan, so a paste drops these without a warning. */
const OUTPUT_FLAGS = ['--output', '--receipt'];

describe('each flag of get', () => {
  it.each(Object.entries(PLACES))('works, warns or is refused in %s', async (place, ask) => {
    const silent: string[] = [];
    const plainAnswers = new Map<string, Answer>();
    for (const flag of flags) {
      if (place === 'a resource of explain' && OWN_FLAGS.includes(flag)) continue;
      const [plain, flagged] = lists(flag);
      const { isRefused, messages, result } = await ask(flagged);
      if (isRefused || new RegExp(`warning: .*(?:${flag}|of a watch)`).test(messages)) continue;
      const without = plainAnswers.get(plain.join()) ?? (await ask(plain));
      plainAnswers.set(plain.join(), without);
      if (JSON.stringify(result) === JSON.stringify(without.result)) silent.push(flag);
    }
    expect(silent).toEqual(place === 'a paste into the panel' ? OUTPUT_FLAGS : []);
  });

  it.each([
    ['a query file', /^etcd at \S*127\.0\.0\.1:\d+\./],
    ['a paste into the panel', /^the open connection\./],
    ['a query of explain', /^no cluster\./],
  ] as const)('that only the user may give has no effect in %s', async (place, source) => {
    const plain = await PLACES[place](['pods']);
    for (const flag of [
      ...connectionFlags,
      '--kubeconfig',
      '--show-secrets',
      '--metrics',
      '--yes',
    ]) {
      const { isRefused, messages, result } = await PLACES[place](lists(flag)[1]);
      expect([isRefused, result]).toEqual([false, plain.result]);
      const warning = `warning: ${flag} has no effect in a query. The query uses `;
      expect(messages.split(warning)[1]).toMatch(source);
    }
    expect(other.calls).toEqual([]);
  });

  it.each(Object.entries(PLACES))('names the way to a revision in %s', async (_, ask) => {
    const { messages } = await ask(['pods', '--revision=2']);
    expect(messages).toContain('--resource-version=N --resource-version-match=Exact');
  });
});

it.each([
  ['--snapshot=missing.db', 'the snapshot missing.db'],
  ['--kubeconfig=missing', 'the API server of the current context'],
])('names the source of %s', async (flag, source) => {
  const { messages } = await command(['explain', '-n=a', flag, '-'], 'list pods --snapshot a.db');
  expect(messages).toContain(`The query uses ${source}.`);
});

it.each(['hunter2', 'hun,ter2'])('names the source without the password %s', async (password) => {
  const endpoints = `--endpoints=http://dev:${password}@${etcd.endpoint.split('//').at(-1)}`;
  for (const name of ['run', 'explain']) {
    const { messages, result } = await command([name, '-', endpoints], 'list pods --snapshot a.db');
    if (name === 'explain') expect(messages).toContain('uses etcd at 127.0.0.1');
    expect(messages).toContain('contains user info');
    expect(messages + String(result)).not.toMatch(/dev:|hun|ter2/);
  }
});

it("warns of a pasted kubectl command's flags, but not of those of a later query", async () => {
  const { messages } = await paste('kubectl get pods --as=dev\n###\nlist pods --yes');
  expect(messages.match(/--[\w-]+/g)).toEqual(['--as']);
});

it("does not warn of kubectl's --watch, which explain describes", async () => {
  expect((await command(['explain', 'kubectl get pods -A -w'])).messages).toBe('');
});

it.each(['--dry-run', '--dry-run=client', '--cascade'])(
  'explains kubectl delete with %s, and says that only the last -l counts',
  async (flag) => {
    const words = ['kubectl', 'delete', 'pods', flag, '-l', 'a=b', '-l', 'c=d'];
    const { isRefused, messages, result } = await command(['explain', ...words]);
    expect([isRefused, result]).toEqual([false, expect.stringContaining('c=d')]);
    expect(messages).toContain('only the last -l counts');
  },
);
