/** The colours of Run all's result: the rules of its grammar must fit the text that we write. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { queryCostTable } from '#protocol/costs/queryCosts';

interface Rule {
  readonly match?: string;
  readonly begin?: string;
  readonly end?: string;
  readonly name?: string;
  readonly patterns?: readonly Rule[];
}

const path = join(import.meta.dirname, '../../../../client/assets');
const grammar = JSON.parse(
  readFileSync(join(path, 'etcdlist.results.tmLanguage.json'), 'utf8'),
) as Required<Pick<Rule, 'patterns'>>;

const fits = (pattern: string | undefined, line: string): boolean =>
  pattern !== undefined && new RegExp(pattern).test(line);

it.each([
  'Most keys read from etcd:',
  '  line 5, events, 3,855 keys read, 1 row returned',
  'Most keys read from etcd since 1.31:',
  '  line 2, pods, ~300 keys read, 2 rows returned',
  'Most keys read from etcd in 1.31 to 1.33:',
  'Most keys read from etcd:',
  '  possibly line 3, pods, 0 or ~900 keys',
  '  or possibly line 3, pods, 0 or ~900',
  'Most objects scanned since 1.34:',
  '  line 2, pods, 20,000',
  'In another etcd (https://10.0.0.7:2379), so not compared: line 3',
])('colours the line "%s"', (line) => {
  expect(grammar.patterns.filter(({ match }) => fits(match, line))).toHaveLength(1);
});

it('ends the table at the blank line below it, whatever its legend says', () => {
  const [header = '', row = '', ...legend] = queryCostTable([
    { line: 1234, resource: 'pods', label: 'q', state: 'failed' },
  ]);
  const table = grammar.patterns.find(({ begin }) => fits(begin, header));
  const comment = table?.patterns?.find(({ name }) => name?.startsWith('comment'));

  expect([row, ...legend, ''].filter((line) => fits(table?.end, line))).toEqual(['']);
  expect([row, ...legend].filter((line) => fits(comment?.match, line))).toEqual(legend);
});
