import { describe, expect, it } from 'vitest';
import type { Finding, Report } from '#protocol/reports/report';
import { printReport, type ReportPrintOptions } from '#protocol/reportLayout/printReport';
import {
  estimated,
  measured,
  numberColumn,
  tableOf,
  textColumn,
} from '#protocol/reportLayout/table';

const lines = (report: Partial<Report>, options?: ReportPrintOptions): string[] =>
  printReport({ verdict: [], findings: [], tables: [], notes: [], ...report }, options)
    .split('\n')
    .slice(0, -1);

interface Source {
  readonly name: string;
  readonly keys?: number;
  readonly note?: string;
  readonly parts?: readonly Source[];
}

const table = (sources: readonly Source[], more = 0) =>
  tableOf(sources, {
    title: 'Resources',
    columns: [
      textColumn('Name', ({ name }) => name),
      numberColumn('Keys', ({ keys }) => measured(keys, String)),
      numberColumn('Guess', ({ keys }) => estimated(keys, String)),
    ],
    more,
    note: ({ note }) => note,
    children: ({ parts = [] }) => parts,
  });

describe('cards', () => {
  const card = (title: string, commands: string[] = []): Finding => ({
    summary: `${title}, at length.`,
    evidence: [`Proof of ${title}, at length.`],
    severity: 'error',
    title,
    when: 'since 19:39 UTC',
    basis: 'guessed',
    figures: ['578 writes failed', '99 % of all'],
    nextStep: 'Compact it.',
    advice: [{ text: 'Stop it.', commands }],
  });
  const cardLines = (title: string) => [
    `✕ ${title}`.padEnd(61) + 'since 19:39 UTC · diagnosis unconfirmed',
    '  578 writes failed · 99 % of all',
    '  → Compact it.',
  ];
  const report = {
    health: [{ status: 'trouble', text: 'etcd not ready' } as const],
    verdict: ['A, at length.'],
    findings: [card('A'), card('B')],
    blindSpots: ['It has no reads.'],
  };

  it('has the health, the first card and the blind spots in the first paragraph', () => {
    const first = ['✕ etcd not ready', ...cardLines('A'), 'It has no reads.'];
    expect(lines(report)).toEqual([...first, '', ...cardLines('B')]);
  });

  it('shows the sentence, the evidence and the advice of each only if it is verbose', () => {
    expect(lines(report, { isVerbose: true }).slice(-3)).toEqual([
      '  B, at length.',
      '  Proof of B, at length.',
      '  → Stop it.',
    ]);
  });

  it.each(['stated', 'measured'] as const)('has no label for a %s finding', (basis) => {
    const firstLine = (when: string) => lines({ findings: [{ ...card('A'), basis, when }] })[0];
    expect(firstLine('at noon')).toBe('✕ A'.padEnd(93) + 'at noon');
    expect(firstLine('')).toBe('✕ A');
  });

  it('always shows commands', () => {
    const findings = [card('A', ['etcdctl defrag']), card('B', ['kubectl scale'])];
    expect(lines({ findings }).filter((line) => line.startsWith('      '))).toEqual([
      '      etcdctl defrag',
      '      kubectl scale',
    ]);
  });

  it('wraps sentences, and keeps a command on one line', () => {
    const long = 'word '.repeat(30).trim();
    const printed = lines({ findings: [card(long, [long])], notes: [long] }, { isVerbose: true });
    expect(printed.filter((line) => line.length > 100)).toEqual([`      ${long}`]);
  });

  it('keeps a long title within the line, and its control characters out of the terminal', () => {
    const printed = lines({ findings: [card(`\u001b[2J${'name '.repeat(18)}`)] });
    expect(printed.filter((line) => line.length > 100 || line.includes('\u001b'))).toEqual([]);
    expect(printed).toContain('  since 19:39 UTC · diagnosis unconfirmed');
  });
});

describe('tables', () => {
  it('tells measured, estimated and unknown apart, and shows notes, parts and omitted rows', () => {
    const pods = { name: 'pods', keys: 12, note: 'Large.', parts: [{ name: 'web', keys: 0 }] };
    expect(lines({ tables: [table([pods, { name: 'jobs' }], 2)] }, { showMore: '--top' })).toEqual([
      'NAME   KEYS  GUESS',
      'pods     12    ~12',
      '    → Large.',
      '  web     0      0',
      'jobs      –      –',
      '2 more rows (--top)',
    ]);
  });

  it('has titles only if there are several, and skips an empty one', () => {
    const one = table([{ name: 'pods' }]);
    expect(lines({ tables: [one] })).not.toContain('Resources:');
    expect(lines({ tables: [one, table([])] })).toEqual([
      'Resources:',
      ...lines({ tables: [one] }),
    ]);
  });

  it('puts a long name above its figures', () => {
    const name = 'n'.repeat(95);
    expect(lines({ tables: [table([{ name, keys: 1 }])] })).toEqual([
      'NAME  KEYS  GUESS',
      name,
      '         1     ~1',
    ]);
  });
});

it('escapes every text', () => {
  const evil = 'a\x1b[2J';
  const advice = [{ text: evil, commands: [evil] }];
  const card = { title: evil, when: evil, figures: [evil], nextStep: evil };
  const printed = lines(
    {
      health: [{ status: 'healthy', text: evil }],
      verdict: ['', `${evil}.`],
      findings: [
        { ...card, severity: 'note', basis: 'stated', summary: evil, evidence: [evil], advice },
      ],
      tables: [table([{ name: evil, note: evil }])],
      notes: [evil],
    },
    { isVerbose: true },
  );
  expect(printed.filter((line) => line.includes('a\\x1b[2J'))).toHaveLength(12);
  expect(printed.join('')).not.toContain('\x1b');
});
