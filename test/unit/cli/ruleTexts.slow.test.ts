/** The texts of the rules. `test/helm` checks the examples of charts. */
import { expect, it } from 'vitest';
import { RULE_TEXTS } from '#selectors/language/ruleTexts';
import { checkExample, examples } from '#test/lint/ruleExamples';
import { runCommand } from '#test/processes/inProcess';

it('prints the example of each rule in the manual', () => {
  const codes = Object.entries(RULE_TEXTS).flatMap(([code, { example }]) => (example ? code : []));
  expect(examples.map(({ code }) => code).toSorted()).toEqual(codes.toSorted());
});

it('prints a template in the manual as Helm needs it', () => {
  const { files } = examples.find(({ code }) => code === 'unset-value')!;
  expect(files['templates/web.yaml']).toContain('team: {{ .Values.team }}\n');
});

it.each(examples.filter(({ isChart }) => !isChart))(
  'finds $code in its wrong example, and nothing in the right one',
  (example) => checkExample(example),
);

it.each(examples.filter(({ files }) => Object.keys(files).join() === 'objects.yaml'))(
  'shows YAML in which "lint -" finds $code, and no other error',
  async ({ code, files }) => {
    const input = files['objects.yaml']!;
    expect(input).toMatch(/^apiVersion: /);
    const { stdout } = await runCommand(['lint', '-ojson', '--severity=hint', '-'], { input });
    const { findings } = JSON.parse(stdout) as { findings: { code: string; severity: string }[] };
    const relevant = findings.filter((each) => each.code === code || each.severity === 'error');
    expect(new Set(relevant.map((each) => each.code))).toEqual(new Set([code]));
  },
);

it('prints the text of a rule for --explain', async () => {
  const { stdout, code } = await runCommand(['lint', '--explain', 'selects-no-pod']);
  expect(code).toBe(0);
  expect(stdout).toMatch(/^selects-no-pod\n\nWarning: .*A Service has no endpoints/s);
  expect(stdout).toContain('\n  selector: {app: shop} # the cause\n');
});

it('names the right code for a misspelled one', async () => {
  const { stderr, code } = await runCommand(['lint', '--explain', 'selects-no-pods']);
  expect(code).toBe(2);
  expect(stderr).toContain('selects-no-pod');
});

it('carries the texts in SARIF, and no address', async () => {
  const { stdout } = await runCommand(['lint', '-osarif', '-'], { input: 'a: b' });
  const { runs } = JSON.parse(stdout) as { runs: { tool: { driver: { rules: object[] } } }[] };
  const rule = runs[0]!.tool.driver.rules.find((each) => 'id' in each && each.id === 'label-value');
  expect(JSON.stringify(rule)).toMatch(/"help":.*The API server refuses the object.*```diff/);
  expect(rule).not.toHaveProperty('helpUri');
});
