import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';

const fileOf = (name: string, lines: readonly string[]): string =>
  join(tempFolder({ [name]: `${lines.join('\n')}\n` }), name);

const piped = (lines: readonly string[], ...flags: string[]) =>
  runCommand(['explain', ...flags, '-'], { input: `${lines.join('\n')}\n` });

describe('which reader explain takes', () => {
  const TWO = ['kubectl get nodes', 'kubectl get pods'];
  const MANIFEST = ['apiVersion: v1', 'kind: Pod', 'args:', '- kubectl get pods -n $NS'];
  const isScript = ({ stdout }: { stdout: string }): boolean =>
    /^ +"line": \d+,\n +"(?:loop|way|answer|upper)/m.test(stdout);

  it.each([
    ['a first line', ['#!/bin/sh', ...TWO]],
    ['a first line and a manifest', ['#!/bin/sh', ...MANIFEST.slice(0, 2), 'kubectl get all']],
    ['a line of shell', ['set -eu', ...TWO]],
    ['a variable', ['### Pods', 'kubectl get pods -n $NS']],
    ['a rule of make', ['all:', '\tkubectl get nodes']],
    ['prose and a fence', ['Look:', '```', ...TWO, '```']],
  ])('reads standard input with %s as a script', async (_, lines) =>
    expect(isScript(await piped(lines, '-o', 'json'))).toBe(true),
  );

  it.each([
    ['commands', TWO],
    ['fenced commands', ['```', ...TWO, '```']],
    ['a line that only looks like a rule', ['Trace:', '\tcannot get pods', 'GET /api/v1/pods']],
    ['a query file', ['### Nodes', 'X=$(kubectl get nodes)', '### Pods', 'list pods']],
    ['a template', ["kubectl get pods -o go-template='{{range $i := .items}}{{end}}'"]],
    ['an escaped dollar', ['kubectl get pods -o go-template="{{range \\$i := .items}}{{end}}"']],
    [
      'a manifest in a script without a list',
      ['#!/bin/sh', ...MANIFEST.slice(0, 2), 'kubectl apply -f -'],
    ],
    ['a token for curl', ['T=$(kubectl get secret $S)', 'curl https://h/api/v1/pods']],
    [
      'a log',
      [
        'kubectl get pods -n $NS -v6',
        'I0101 10:00:00.000000 1 round_trippers.go:553] GET https://h/api/v1/pods 200 OK',
      ],
    ],
    ['an error', ['kubectl get pods -n $NS', 'etcdserver: mvcc: database space exceeded']],
    ['a manifest', MANIFEST],
  ])('keeps its reader for %s', async (_, lines) =>
    expect(isScript(await piped(lines, '-o', 'json'))).toBe(false),
  );

  it.each([
    ['runbook.md', ['```', ...MANIFEST, '```', 'Run `kubectl get nodes`.'], true],
    ['paste.md', ['kubectl get pods', 'etcdserver: mvcc: database space exceeded'], false],
    ['team.etcdlist', ['kubectl get pods -n $NS'], false],
    ['named.md', ['# @name first', '```', ...TWO, '```'], false],
    ['app.md', [...MANIFEST.slice(0, 2), 'Run `kubectl get all`.'], false],
    ['alias.sh', ['k get pods -A'], false],
    ['usage.sh', ['echo "Run: kubectl get pods"'], true],
    ['curl.sh', ['curl https://h/api/v1/pods'], false],
  ])('goes by the name of %s', async (name, lines, expected) =>
    expect(isScript(await runCommand(['explain', '-o', 'json', fileOf(name, lines)]))).toBe(
      expected,
    ),
  );

  it('takes an argument for a script only if it has several lines', async () => {
    const line = 'kubectl get pods -n $NS';
    expect((await runCommand(['explain', line])).stderr).toContain('Replace $NS');
    expect(isScript(await runCommand(['explain', '-o', 'json', `date\n${line}`]))).toBe(true);
  });

  it.each([
    ['etcdserver: mvcc: database space exceeded', 'etcd is full'],
    ['{"message": "etcdserver: mvcc: database space exceeded"}', 'etcd is full'],
    [
      'I0101 10:00:00.000000 1 round_trippers.go:553] GET https://h/api/v1/pods 200 OK in 5120 milliseconds',
      'took 5.1 s',
    ],
    [' 5000 /registry/pods\n  300 /registry/secrets', '5,000'],
  ])('explains the output %j in a file that is named like a script', async (output, words) => {
    const file = fileOf('paste.sh', ['kubectl get pods -A', output]);
    expect((await runCommand(['explain', file])).stdout).toContain(words);
  });

  it.each([
    ['a.sh', 'kubectl get pods 2>&1 | grep "etcdserver: mvcc: database space exceeded"'],
    ['a.sh', 'kubectl get pods # etcdserver: mvcc: database space exceeded'],
    ['Makefile', 'error: all\n\tkubectl get pods'],
  ])('reads %s as a script if it only mentions an error: %j', async (name, text) =>
    expect(isScript(await runCommand(['explain', '-o', 'json', fileOf(name, [text])]))).toBe(true),
  );

  it('gives no price as the answer to an unknown error', async () => {
    const session = ['export A=b', 'kubectl get pods -A', 'error: something odd'];
    expect(await piped(session)).toMatchObject({ code: 2, stdout: '' });
  });

  it.each([
    '#!/bin/sh\n# kubectl get nodes is cheap\nkubectl get pods -A',
    'N=$(kubectl get nodes)\nkubectl get pods -A',
    'set -e\nkubectl get cm -n $NS\nkubectl get pods -A',
  ])('prints one JSON object for an argument with one command: %j', async (text) => {
    const { stdout, stderr } = await runCommand(['explain', '-o', 'json', text]);
    expect(JSON.parse(stdout)).toMatchObject({ request: 'LIST pods in all namespaces, limit 500' });
    expect(stderr).toContain('For all lines of the script, pipe it to');
    expect((await runCommand(['explain', text])).stderr).not.toContain('For all lines');
  });

  it.each([
    'set -e\nkubectl get nodes\nkubectl get pods',
    'kubectl get nodes\nkubectl get pods -n $NS',
  ])('prints an array for an argument with several commands: %j', async (text) =>
    expect(isScript(await runCommand(['explain', '-o', 'json', text]))).toBe(true),
  );

  it('is named by run for a list with a variable', async () => {
    const run = async (name: string, line: string): Promise<string> =>
      (await runCommand(['run', fileOf(name, [line])])).stderr;
    expect(await run('a.etcdlist', 'kubectl get pods -n $NS')).toMatch(
      /pipe the file to .*explain -\n/,
    );
    expect(await run('a.sh', 'kubectl get pods -n $NS')).toMatch(
      /variables, run .*explain .*a\.sh/,
    );
    expect(await run('a.sh', 'kubectl get all')).not.toContain('variables');
  });
});
