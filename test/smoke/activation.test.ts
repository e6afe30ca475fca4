/** Activates the built extension in a stand-in for VS Code, and checks that it needs no proposed API. */
import { readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, join } from 'node:path';
import { compileFunction } from 'node:vm';
import { describe, expect, it } from 'vitest';
import manifest from '../../package.json';
import { FakeMemory } from '../unit/client/support';

const root = join(import.meta.dirname, '../..');
const read = (...path: string[]): string => readFileSync(join(root, ...path), 'utf8');
const REGISTER_MCP = 'registerMcpServerDefinitionProvider';

interface Extension {
  activate(context: object): void;
  deactivate(): Promise<void>;
}

const activate = (refused?: string): Record<string, unknown[]> => start(refused).calls;

/** `calls` has the first argument of each call to VS Code, by the function's name. `refused` throws. */
function start(refused?: string) {
  const calls: Record<string, unknown[]> = {};
  const subscriptions: unknown[] = [];
  const values = new Map<string | symbol, unknown>([
    ['subscriptions', subscriptions],
    [Symbol.toPrimitive, () => ''],
    ['then', undefined],
    ['activeTextEditor', undefined],
    ['textDocuments', []],
    ['visibleTextEditors', []],
    ['getConfiguration', () => ({ get: () => undefined, inspect: () => undefined })],
    ['globalState', new FakeMemory()],
    ['workspaceState', new FakeMemory()],
  ]);
  function member(name: string): object {
    function call(first: unknown): object {
      if (name === refused) throw new Error('refused by the editor');
      (calls[name] ??= []).push(first);
      return member('result');
    }
    return new Proxy(call, {
      get: (_, key) => (values.has(key) ? values.get(key) : member(String(key))),
      set: () => true,
    });
  }
  // The bundler copies a module's own members, and keeps its prototype.
  const vscode: unknown = Object.create(member('vscode'));
  const require: (id: string) => unknown = createRequire(join(root, manifest.main));
  const module = { exports: {} as Extension };
  const load = compileFunction(read(manifest.main), ['module', 'require']);
  load.call(undefined, module, (id: string): unknown => (id === 'vscode' ? vscode : require(id)));
  module.exports.activate(member('context'));
  return { calls, subscriptions, extension: module.exports };
}

describe('activation', () => {
  it('offers the tools to the chat, and logs no warning', () => {
    const calls = activate();
    expect(calls[REGISTER_MCP]).toEqual(['etcdList']);
    expect(calls['warn']).toBeUndefined();
  });

  it('goes on if the editor refuses the tools for the chat', () => {
    const calls = activate(REGISTER_MCP);
    expect(calls['warn']).toEqual([
      'Continuing without the tools for the chat. Error: refused by the editor',
    ]);
    expect(calls['registerHoverProvider']).toEqual(activate()['registerHoverProvider']);
    expect(calls['registerHoverProvider']).toBeDefined();
  });

  it('fails if the editor refuses the commands', () => {
    expect(() => activate('registerCommand')).toThrow('refused by the editor');
  });
});

it('disposes of its parts at deactivation, and closes the log only after waiting for the server', async () => {
  const { calls, subscriptions, extension } = start();
  expect(subscriptions.length).toBeGreaterThan(0);

  const stopped = extension.deactivate();
  const disposed = calls['dispose']?.length ?? 0;
  expect(subscriptions).toEqual([]);

  await stopped;
  expect(calls['dispose']).toHaveLength(disposed + 1);
});

// code-server allows every proposed API, so the tests in it would not notice one.
describe('proposed APIs', () => {
  it('are unknown to the compiler, which has the stable types of the oldest VS Code', () => {
    expect(`^${manifest.devDependencies['@types/vscode']}`).toBe(manifest.engines.vscode);
    const leavesTypes =
      /declare module 'vscode'|\* as \w+ from 'vscode'|\('vscode'\)|\((?:commands|env|languages|window|workspace) as |@ts-|registerProposedFeatures/;
    const files = readdirSync(join(root, 'client'), { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.ts') && leavesTypes.test(read('client', file)))
      .map((file) => basename(file));
    expect(files).toEqual([]);
  });

  it('are not in package.json', () => {
    expect(manifest).not.toHaveProperty('enabledApiProposals');
    const { menus, viewsContainers, ...others } = manifest.contributes;
    // Before you add a name, check in VS Code's reference of contribution points that it is stable.
    const stable = `activitybar commandPalette commands configuration configurationDefaults
      editor/context editor/title editor/title/context editor/title/run explorer/context grammars
      file/newFile keybindings languages mcpServerDefinitionProviders panel snippets terminal/context
      view/item/context view/title views viewsWelcome walkthroughs yamlValidation`.split(/\s+/);
    const used = Object.keys({ ...menus, ...viewsContainers, ...others });
    expect(used.filter((name) => !stable.includes(name))).toEqual([]);
  });
});
