import { describe, expect, it } from 'vitest';
import { buildProgram, parseArgs } from '#cli/args/parse';
import { candidates } from '#cli/completion/candidates';
import { runCommand } from '#test/processes/inProcess';

const options = { env: {}, version: '1.2.3', width: 100 };
const parse = (line: string) => parseArgs(line.split(' '), options);
const program = buildProgram(options, [], () => undefined);

describe('arguments as kubectl takes them', () => {
  it.each([
    ['-n web get pods', 'get pods -n web'],
    ['-n get --context=prod -A get pods', 'get pods -n get --context prod -A'],
    ['--endpoints a:1 token check x', 'token check x --endpoints a:1'],
    ['token --prefix /registry/pods/ decode x', 'token decode x --prefix /registry/pods/'],
    ['get pods -n web -A=true', 'get pods -A'],
    ['get pods -n web -A=false', 'get pods -n web'],
    ['get pods --no-headers=true', 'get pods --no-headers'],
    ['get pods --no-headers=false', 'get pods'],
    ['get pods -L=a,b', 'get pods -L a --label-columns b'],
    ['list pods', 'get pods'],
    ['version --client', '--version'],
    ['--help get', 'get --help'],
    ['explain pods -l a=b --help', 'explain --help'],
  ])('reads "%s" as "%s"', (typed, meant) => {
    expect(parse(typed)).toEqual(parse(meant));
  });

  it.each([
    ['--token hunter2 get pods', /^(?!.*hunter2).*--token/],
    ['--token hunter2', /^(?!.*hunter2).*--token/],
    ['--colour get pods', /unknown flag --colour/],
    ['-n web gte pods', /unknown command "gte"/],
    ['-n web', /-n goes after the command/],
  ])('names the mistake in "%s"', (typed, message) => {
    expect(() => parse(typed)).toThrow(message);
  });

  it('prints every command under its question when there are no arguments', async () => {
    const { code, stdout } = await runCommand([]);
    expect(code).toBe(2);
    expect(stdout).toMatch(/^What does this list cost\?\n {2}get +\w/m);
    const listed = [...stdout.matchAll(/^ {2}(\w+) {2,}\w/gm)].map(([, name]) => name);
    expect(listed.toSorted()).toEqual(
      [...program.commands.map((each) => each.name()), 'help'].toSorted(),
    );
  });
});

describe("the table's flags", () => {
  const table = async (flags: string): Promise<string[][]> => {
    const args = `demo --pods=5 -- get pods --limit=1 ${flags}`.split(' ');
    const { stdout } = await runCommand(args);
    return stdout
      .trimEnd()
      .split('\n')
      .map((line) => line.split(/ +/));
  };

  it('adds a column for each label of -L, then all labels', async () => {
    const [header, row = []] = await table('--show-labels -L app.kubernetes.io/managed-by,app');
    expect(header?.slice(-4)).toEqual(['SIZE', 'MANAGED-BY', 'APP', 'LABELS']);
    const [manager, app, labels = ''] = row.slice(-3);
    expect(labels.split(',')).toContain(`app.kubernetes.io/managed-by=${manager}`);
    expect(labels.split(',')).toContain(`app=${app}`);
  });

  it('shows the labels once in a wide table', async () => {
    const [header = []] = await table('-o wide --show-labels');
    expect(header.filter((name) => name === 'LABELS')).toHaveLength(1);
  });

  it('leaves out the header with --no-headers', async () => {
    const [, row] = await table('-A');
    expect(await table('--no-headers')).toEqual([row]);
  });
});

describe('completion', () => {
  it.each([
    ['token ', ['decode', 'check', 'encode']],
    ['get pods ', []],
    ['get -n ', []],
    ['get -n web secr', ['secrets']],
    ['get pods --stream ', ['auto', 'on', 'off', 'force']],
    ['get pods --no-', ['--no-headers']],
    ['completion p', ['powershell']],
    ['demo --pods 5 -- explain -o ', ['text', 'json']],
    ['lint ', []],
  ])('completes "%s"', (line, values) => {
    expect(candidates(program, line.split(' ')).map(({ value }) => value)).toEqual(values);
  });

  it('knows the formats of every command that has --output', () => {
    const printing = program.commands.filter((each) => each.options.some((o) => o.short === '-o'));
    for (const command of printing) {
      expect(candidates(program, [command.name(), '-o', ''])).toContainEqual({ value: 'json' });
    }
    expect(printing.length).toBeGreaterThan(5);
  });
});
