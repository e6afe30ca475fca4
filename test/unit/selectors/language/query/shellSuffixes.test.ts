import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { runs } from '#test/testSize';
import { faults, open, request } from './support';

const FLAGS = [
  '-n shop',
  "-l 'tier in (web,db)'",
  '--field-selector spec.nodeName=n1',
  '--chunk-size=7',
];
const LIST_FLAGS = ['-n shop', '-l app=web', '--contains nginx', '--limit=7'];

const command = fc.oneof(
  fc.shuffledSubarray(FLAGS).map((flags) => ['kubectl get', 'pods', ...flags]),
  fc.shuffledSubarray(LIST_FLAGS).map((flags) => ['list', 'pods', ...flags]),
);
const redirection = fc.constantFrom(
  ...['2>/dev/null', '2>&1', '>"$dir/a b"', '>> $log', '&>/dev/null', '>|out', '2>"a|b"', '<in'],
  ...['> pods-$(date +%s).txt', '> >(tee "$log")', '2>`mktemp`', '> ${A:-"${B}/x"}', '\\\n  2> e'],
);
const pipe = fc.constantFrom(
  ...['', '| grep "$x"', '|wc -l', '| grep –v `cat x`', "| awk '{print $1}'", '|| echo $?'],
  ...['| xargs -n 1 echo -l other=1', '| tee $(mktemp) >&2', '&& echo "$x"', '# -l $x'],
);
const around = fc.constantFrom<[string, string]>(
  ['', ''],
  ['', ''],
  ['A=$x ', ''],
  ['X=$(', ')'],
  ['local x="$(', ')"'],
  ['for x in $(', '); do'],
  ['if ! ', '; then'],
);

describe('pipes, redirections and variables around a query', () => {
  it('leave its request as it is, or refuse it with a message', async () => {
    const inserted = fc.array(fc.tuple(fc.nat(), redirection), { maxLength: 3 });
    const outcomes = new Set<string>();
    const property = fc.property(command, inserted, pipe, around, (words, extras, end, outer) => {
      const mixed = [...words];
      for (const [place, extra] of extras) mixed.splice(1 + (place % mixed.length), 0, extra);
      const [query] = open(`${outer[0]}${mixed.join(' ')} ${end}${outer[1]}`).queries();

      outcomes.add(query?.request ? 'runs' : 'refused');
      if (query?.request) expect(query.request).toEqual(request(words.join(' ')));
      else expect(query?.problem).toMatch(/\w/);
    });
    await fc.assert(property, runs(400, 5000));
    expect(outcomes.size).toBe(2);
  });

  it.each([
    'kubectl get pods -A -l app=web | grep "$x"',
    'kubectl get pods -A -l app=web >"$dir/pods"',
    'kubectl get pods 2>/dev/null -A -l app=web',
    'kubectl get pods > >(tee $log) -A &>/dev/null -l app=web | wc -l',
  ])('keep the selector of %j', (line) =>
    expect(request(line)).toEqual(request('kubectl get pods -A -l app=web')),
  );

  it.each([
    ['kubectl get pods >"$out" -l "app=$app"', 'Replace $app with its value'],
    ['kubectl get pods 2>&1 -l "app=web', 'is not closed'],
    ['kubectl get pods 2>&1 –l app=web', 'Replace the dash'],
    ['kubectl get pods web -l app=web | grep –v x', 'name cannot be provided'],
  ])('refuse %j', (line, problem) =>
    expect(open(line).queries()).toMatchObject([
      { request: undefined, problem: expect.stringContaining(problem) as unknown },
    ]),
  );

  it('offer no fix that would remove the flags behind a redirection', () => {
    const line = 'kubectl get pods 2>/dev/null -A';
    expect(faults(line)).toEqual([['no-effect', '>', 'A redirection has no effect in a query.']]);
    expect(open(line).analyze().diagnostics[0]?.fixes).toEqual([]);
  });
});

describe('a word behind a redirection', () => {
  it.each([
    '2>/dev/null -o "$FORMAT" -A',
    '2>/dev/null --request-timeout=$T -A',
    '> <output file> -A',
    '> [output file] -A',
    '> “my pods” -A',
    '>out 200>lock -A',
  ])('changes nothing in %j', (rest) =>
    expect(request(`kubectl get pods ${rest}`)).toEqual(request('kubectl get pods -A')),
  );

  it.each([
    '2>/dev/null -o $FORMAT -n $NS',
    '2>/dev/null -o json $FLAGS',
    '2>/dev/null -o "json',
    '2>/dev/null -n <your namespace>',
  ])('is an error in %j', (rest) => expect(request(`kubectl get pods ${rest}`)).toBeUndefined());
});

describe('a switch behind the pipe of a list', () => {
  it.each([
    'kubectl get ns | fzf | xargs kubens',
    'kubectl get ns >/dev/null && kubens shop',
    'list namespaces | grep -q shop && kubectx shop',
    'kubectl get ns | bash <<EOF\nkubens shop\nEOF',
  ])('stops a run only below %j', (line) => {
    const text = `list pods\n${line}\n# Then:\nlist nodes\n###\nlist secrets`;
    const queries = open(text).queries();
    const stop = expect.stringMatching(/^Line 2 changes the cluster or namespace/) as string;
    expect(queries.map(({ request, stopReason }) => [request?.resource, stopReason])).toEqual([
      ['pods', undefined],
      ['namespaces', undefined],
      ['nodes', stop],
      ['secrets', stop],
    ]);
  });
});
