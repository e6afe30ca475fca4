/** bash runs generated scripts with a fake kubectl. We must find the selectors that it gets. */
import { spawnSync } from 'node:child_process';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { commandSelectors } from '#selectors/language/shell/kubectlSelectors';
import { parseScript } from '#selectors/language/shell/script';
import { runs } from '#test/testSize';

/** Each `@` becomes a number of its own. */
const CALL = 'kubectl get pods -l n=@';
const FAKE = 'exec 9>&1 >/dev/null; kubectl() { echo "$4" >&9; }; export -f kubectl\n';

function runInBash(script: string): string[] {
  const env = { PATH: process.env['PATH'] };
  const { stdout, stderr, error } = spawnSync('bash', ['--norc', '-c', FAKE + script], {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'pipe'],
    env,
  });
  if (error) throw error;
  expect(stderr, script).not.toMatch(/syntax error|not found/);
  return stdout.split('\n').filter(Boolean).sort();
}

const findSelectors = (script: string): string[] =>
  parseScript(script)
    .commands.flatMap(commandSelectors)
    .flatMap(({ isCertain, text }) => (isCertain ? text.text : []))
    .sort();

function numbered(script: string): string {
  let count = 0;
  return script.replaceAll('@', () => String(++count));
}

/** As written, and as the line that ends the text. */
const delimiter = fc.constantFrom(
  ['END', 'END'],
  ["'END'", 'END'],
  ['"END"', 'END'],
  ['\\END', 'END'],
  ["E'N'D", 'END'],
  ['EN\\D', 'END'],
  ["$'END'", 'END'],
  ["'THE END'", 'THE END'],
  ['THE\\ END', 'THE END'],
  ['!', '!'],
  ['END+1', 'END+1'],
  ['$END', '$END'],
  ['---', '---'],
);

const textLine = fc.constantFrom(
  CALL,
  `\t${CALL}`,
  "It won't run",
  'A "quote',
  '# a remark',
  ' END',
  'END ',
  'ENDING',
  'cat <<OTHER',
  `"$(${CALL})"`,
  `# '\`${CALL}\`'`,
  `\\$(${CALL})`,
  'a \\\\',
);

const plainLine = fc.constantFrom(
  CALL,
  `x=$(${CALL})`,
  `cat <<<END; ${CALL}`,
  `cat <<< "a b" && ${CALL}`,
  'x=$((1<<2))',
  'x=$(( (1 << (2)) << 3 ))',
  `x=$(( $(${CALL}) 1 << 2 ))`,
  '(( x = 1 << 2 ))',
  'for ((i = 1 << 1; i < 3; i++)); do :; done',
  'x=$[1<<2]',
  'list[1<<2]=a',
  'x=${list[1<<2]}',
  'x=${y:-<<END}',
  `echo '<<END' "<<END" \\<\\<END`,
  ': # cat <<END',
  `x=$( (echo a); ${CALL})`,
);

/** The operator, and the lines that follow it. */
const hereDocument = (line: fc.Arbitrary<string>) =>
  fc
    .tuple(fc.constantFrom('<<', '<< ', '<<-', '<<- '), delimiter, fc.array(line, { maxLength: 4 }))
    // In `$(…)`, bash 5.2 drops the space of `<< ---`, and then takes it for `<<- --`.
    .filter(([operator, [written]]) => operator.includes('-') || !written.startsWith('-'))
    .map(([operator, [written, end], lines]) => ({
      operator: operator + written,
      text: [...lines, operator.includes('-') ? `\t\t${end}` : end].join('\n'),
    }));

const ofText = hereDocument(textLine);
const ofScript = hereDocument(fc.constantFrom(CALL, `\t${CALL}`, `# ${CALL}`, `echo ${CALL}`));

const statement = fc.oneof(
  plainLine,
  ofText.chain(({ operator, text }) =>
    fc.constantFrom(
      `cat ${operator}\n${text}`,
      `cat ${operator} >/dev/null; ${CALL} # <<NO\n${text}`,
      `${operator} cat|cat\n${text}`,
      `cat 3${operator}\n${text}`,
      `cat ${operator}; echo "a\nb" $(\n${CALL}\n)\n${text}`,
      `x=$(cat ${operator}\n${text}\n)`,
      `(cat ${operator})\n${text}`,
      `bash -c cat ${operator}\n${text}`,
      `bash -n /dev/null ${operator}\n${text}`,
    ),
  ),
  fc
    .tuple(ofText, ofText, fc.constantFrom(' ', '; cat ', ' && cat 3'))
    .map(([a, b, between]) => `cat ${a.operator}${between}${b.operator}\n${a.text}\n${b.text}`),
  ofScript.chain(({ operator, text }) =>
    fc
      .constantFrom(
        'bash %',
        'bash -eu %',
        'bash -euo pipefail %',
        'env A=b bash -s -- a %',
        'cat % | bash',
      )
      .map((command) => `${command.replace('%', () => operator)}\n${text}`),
  ),
);

it('finds the selectors that bash passes to kubectl, also with CRLF', async () => {
  await fc.assert(
    fc.property(fc.array(statement, { minLength: 1, maxLength: 5 }), (statements) => {
      const script = numbered(`${[...statements, CALL].join('\n')}\n`);
      const passed = runInBash(script);
      expect(findSelectors(script), script).toEqual(passed);
      // Git gives a script CRLF on Windows, and LF where it runs.
      expect(findSelectors(script.replaceAll('\n', '\r\n')), script).toEqual(passed);
    }),
    runs(150, 2000),
  );
}, 300_000);

it.each([
  ['a continued line before the delimiter', `cat <<END\na\\\nEND\n${CALL}\nEND\n${CALL}`],
  ['a backslash before a quoted delimiter', `cat <<'END'\na\\\nEND\n${CALL}`],
  ['a tab before the delimiter of <<', `cat <<END\n\tEND\n${CALL}\nEND\n${CALL}`],
  ['a delimiter of dashes', `cat << ---\n--\n${CALL}\n---\n${CALL}`],
  ['an empty delimiter', `cat <<''\n${CALL}\n\n${CALL}`],
  ['a missing delimiter', `${CALL}\ncat <<END\n${CALL}\n END\n${CALL}`],
  ['a delimiter before a backtick', `x=\`cat <<END\n${CALL}\nEND\`\n${CALL}`],
  ['a delimiter before a parenthesis', `x=$(cat <<END\n${CALL}\nEND)\n${CALL}`],
  ['a here-document in one for a shell', `bash <<'A'\ncat <<B\n${CALL}\nB\n${CALL}\nA\n${CALL}`],
])('agrees with bash on %s', (_, text) => {
  const script = numbered(text);
  expect(runInBash(script)).toHaveLength(script.startsWith('bash') ? 2 : 1);
  expect(findSelectors(script)).toEqual(runInBash(script));
});

it('skips a selector that the outer shell changes between single quotes', () => {
  const script = (end: string) => `A=b\nbash <<${end}\nkubectl get pods -l 'a=$A'\nEND\n`;
  expect([runInBash(script('END')), findSelectors(script('END'))]).toEqual([['a=b'], []]);
  expect(findSelectors(script("'END'"))).toEqual(runInBash(script("'END'")));
});
