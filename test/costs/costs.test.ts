/**
 * What we say that a list costs the user's API server, beside that server's own counters. It writes
 * all figures to `build/costs.txt`.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { alignTable } from '#common/text/table';
import { etcdMissing } from '#test/etcd/etcdServer';
import { requireOrSkip } from '#test/requireOrSkip';
import { controlPlaneReleases, findControlPlane, findKubernetes } from '../cluster/programs.mjs';
import {
  askCheaper,
  askEditor,
  askExplain,
  askGet,
  askHover,
  askMcp,
  askPipe,
  askRun,
  UNKNOWN,
  type Answer,
  type Shown,
  type SourceName,
} from './frontEnds';
import { LINES, SKIFFS, startYard, type Line, type Server, type Work, type Yard } from './yard';

const HINT = 'see node test/programs/get.mjs';
const hasPrograms = findKubernetes() && controlPlaneReleases.every(findControlPlane);
const isMissing = requireOrSkip('Kubernetes 1.31 or 1.34', hasPrograms, HINT);

const RUNS = { run: askRun, get: askGet, editor: askEditor };
const SAMPLES = { explain: askExplain, pipe: askPipe, mcp: askMcp, cheaper: askCheaper };
const FRONT_ENDS = { ...RUNS, ...SAMPLES, hover: askHover };

type Case = readonly [frontEnd: keyof typeof FRONT_ENDS, source: SourceName];

const on = (source: SourceName): Case[] =>
  (['run', 'get', 'explain', 'editor'] as const).map((frontEnd) => [frontEnd, source]);

const ON_CONTEXTS: Case[] = [
  ...on('context'),
  ['pipe', 'context'],
  ['mcp', 'context'],
  ['cheaper', 'context'],
  ['hover', 'context'],
  ['get', 'tenant'],
  ['pipe', 'tenant'],
];

const ALL_CASES: Case[] = [...on('etcd'), ...on('snapshot'), ...ON_CONTEXTS, ['run', 'counters']];

/** Each source and each front end, but not every pair. */
const SOME_CASES: Case[] = [
  ['run', 'etcd'],
  ['get', 'etcd'],
  ['run', 'snapshot'],
  ['run', 'context'],
  ['explain', 'context'],
  ['editor', 'context'],
  ['pipe', 'context'],
  ['cheaper', 'context'],
  ['get', 'tenant'],
];

/** A state of a cluster. Each one follows from the one before. */
interface State {
  readonly title: string;
  readonly cases: readonly Case[];
  readonly enter?: (yard: Yard) => Promise<void>;
  /** Our run reads a recent write, so it must give one figure and not two. */
  readonly provesCache?: true;
}

interface Cluster extends Server {
  readonly states: readonly State[];
  /** Sources that cannot show why etcd serves the lists. There, an answer must say what it assumes. */
  readonly hiddenOn?: readonly SourceName[];
  /** etcd serves what the cache does by default. A context shows that only where we read a token. */
  readonly hidesCache?: true;
}

const AS_STARTED: State = { title: 'as it started', cases: ALL_CASES };

const CLUSTERS: Readonly<Record<string, Cluster>> = {
  '1.31, with an etcd for Events': { release: '1.31.4', hasEventsEtcd: true, states: [AS_STARTED] },
  '1.34': {
    release: '1.34.3',
    states: [
      AS_STARTED,
      { title: 'quiet after a compaction', cases: SOME_CASES, enter: (yard) => yard.compact() },
      { title: 'after a deletion', cases: SOME_CASES, enter: (yard) => yard.deletePod() },
      {
        title: 'after a write',
        cases: SOME_CASES,
        enter: (yard) => yard.writePod(),
        provesCache: true,
      },
    ],
  },
  '1.34, without a cache for Pods and Skiffs': {
    release: '1.34.3',
    flags: [`--watch-cache-sizes=pods#0,${SKIFFS}#0`],
    hasSkiffs: true,
    hidesCache: true,
    states: [AS_STARTED],
  },
  '1.34, on etcd 3.4': {
    release: '1.34.3',
    etcd: '3.4',
    hidesCache: true,
    hiddenOn: ['snapshot'],
    states: [
      {
        ...AS_STARTED,
        cases: [...on('etcd'), ['run', 'snapshot'], ...ON_CONTEXTS, ['run', 'counters']],
      },
    ],
  },
};

const EVENTS = LINES.findIndex(({ query }) => query.resource === 'events');

/** A short list of one page without a selector has no token, and gets no probe after a run. */
const isUnprobed = ({ query }: Line): boolean =>
  query.namespace !== undefined || query.resource === SKIFFS;

const FIGURES = ['keys', 'scanned'] as const;
const numberOf = (shown = ''): number => Number(shown.replaceAll(/\D/g, ''));

const cell = ({ keys, scanned }: Work | Shown): string => `${keys} / ${scanned}`;

const report = [['SERVER', 'FRONT END', 'SOURCE', ...[1, 2, 3, 4, 5, 6].map((n) => `LINE ${n}`)]];
const rankings: string[] = [];

afterAll(() => {
  const file = join(import.meta.dirname, '../../build/costs.txt');
  mkdirSync(dirname(file), { recursive: true });
  const lines = ['keys from etcd / objects scanned', ...alignTable(report), ...rankings];
  writeFileSync(file, `${lines.join('\n')}\n`);
});

/** The lines, from 1, that have the largest figure. None if that is 0. */
function leadersOf(figures: readonly number[]): number[] {
  const most = Math.max(1, ...figures);
  return figures.flatMap((figure, index) => (figure === most ? index + 1 : []));
}

/** Whether a figure as it is shown is true: it is the count, its range has it, or it is close for an estimate. */
function holds(shown: string, counted: number): boolean {
  if (shown === UNKNOWN) return true;
  if (shown.includes(' or ')) return shown.split(' or ').some((each) => holds(each, counted));

  const [low = 0, high = low] = shown.split(' to ').map(numberOf);
  if (shown.startsWith('~')) return low <= 2 * counted && counted <= 2 * low;
  return low <= counted && counted <= high;
}

/** Names each figure that the counters contradict. */
function wrongFigures(
  { figures }: Answer,
  counted: readonly Work[],
  skips = (_: number): boolean => false,
): string[] {
  return counted.flatMap((work, index) =>
    FIGURES.flatMap((name) => {
      const shown = figures[index]?.[name] ?? 'nothing';
      return skips(index) || holds(shown, work[name])
        ? []
        : `line ${index + 1}: ${name} are ${work[name]}, not ${shown}`;
    }),
  );
}

/** The ranking must name the line that the counters name: first, or as one that could lead. */
function expectLeadersNamed({ text }: Answer, counted: readonly Work[]): void {
  for (const name of FIGURES) {
    const [leader] = leadersOf(counted.map((work) => work[name]));
    const noun = name === 'keys' ? 'keys read' : 'objects scanned';
    const ranking = new RegExp(`^Most ${noun}.*(?:\\n  .*)*`, 'm').exec(text)?.[0] ?? '';
    const named = ranking.matchAll(/(?::\n |possibly) lines? (\d)/g);
    const mayLead = Array.from(named, ([, line]) => Number(line));
    if (leader === undefined) expect.soft(ranking).toMatch(/^$|:\n {2}possibly /);
    else expect.soft(mayLead, text).toContain(leader);
  }
}

/** Without counts, a hover has no figures. It must still name etcd wherever etcd sends keys. */
function expectEtcdNamed({ text }: Answer, counted: readonly Work[]): void {
  const hovers = text.split('\n');
  for (const [index, { keys }] of counted.entries()) {
    expect.soft(hovers[index]).toMatch(keys > 0 ? /(?<!no keys) from etcd/ : /watch cache/);
  }
}

const isContext = (source: SourceName): boolean => source === 'context' || source === 'tenant';

/** An answer may not be vaguer than its source makes it. */
function expectDefinite(figures: readonly Shown[], [frontEnd, source]: Case, state: State): void {
  const shown = figures.flatMap(({ keys, scanned }) => [keys, scanned]);
  expect.soft(shown).not.toContain(UNKNOWN);

  // On a context, the tokens show who serves.
  if (isContext(source)) expect.soft(shown.join('; ')).not.toContain(' or ');
  if (frontEnd in SAMPLES) return;

  // A run on etcd shows where each page ended, and the counters need no estimate.
  if (!isContext(source)) expect.soft(shown.join('; ')).not.toMatch(/~| to /);
  if (state.provesCache) expect.soft(shown.join('; ')).not.toContain(' or ');
}

describe.each(Object.entries(CLUSTERS))('Kubernetes %s', (title, cluster) => {
  const isSkipped = isMissing || etcdMissing(cluster.etcd ?? '3.6');
  const stops: (() => unknown)[] = [];
  let yard: Yard;

  beforeAll(async () => {
    if (!isSkipped) yard = await startYard(cluster, stops);
  });

  afterAll(async () => {
    for (const stop of stops.reverse()) await stop();
  });

  describe.skipIf(isSkipped).each(cluster.states)('$title', (state) => {
    /** The first figures from a sample, and from a run, on a context. All later ones must equal them. */
    const firstFigures = new Map<string, readonly Shown[]>();

    beforeAll(async () => {
      await state.enter?.(yard);
      await yard.settle();
      report.push([
        `${title}, ${state.title}`,
        'kubectl',
        'its counters',
        ...yard.counted.map(cell),
      ]);
    });

    it.each(state.cases)('has the cost that %s gives on %s', async (frontEnd, source) => {
      const answer = await FRONT_ENDS[frontEnd](yard, source);
      let counted = source === 'tenant' ? yard.countedForTenant : yard.counted;
      const wrong = wrongFigures(answer, counted);
      const hidesOnContext = cluster.hidesCache === true && source === 'context';
      const isAssumed = (line: number): boolean =>
        cluster.hiddenOn?.includes(source) === true ||
        (hidesOnContext && frontEnd === 'hover') ||
        (hidesOnContext && frontEnd in RUNS && isUnprobed(yard.lines[line]!));
      const isHidden = wrongFigures(answer, counted, isAssumed).length === 0;
      const verdict =
        wrong.length === 0 ? '' : `${wrong.length} ${isHidden ? 'by default' : 'WRONG'}`;
      report.push([verdict, frontEnd, source, ...answer.figures.map(cell)]);
      if (frontEnd === 'run') {
        rankings.push('', `### ${title}, ${state.title}, ${source}`, answer.text);
      }
      if (isHidden && wrong.length > 0) {
        expect(answer.text).toMatch(/by default|default settings/);
        return;
      }

      expect.soft(wrong, answer.text).toEqual([]);

      let { figures } = answer;
      const isStored = source === 'etcd' || source === 'snapshot';
      if (isStored && yard.eventsUrl !== undefined) {
        expect.soft(answer.text).toContain(yard.eventsUrl);
        expect.soft(figures[EVENTS]?.keys).toBe(UNKNOWN);
        figures = figures.toSpliced(EVENTS, 1);
        counted = counted.with(EVENTS, { keys: 0, scanned: 0 });
      }

      if (frontEnd === 'hover') {
        expectEtcdNamed(answer, counted);
        return;
      }

      if (source === 'context') {
        const kind = frontEnd in RUNS ? 'run' : 'sample';
        if (!firstFigures.has(kind)) firstFigures.set(kind, figures);
        expect.soft(figures, answer.text).toEqual(firstFigures.get(kind));
      }

      expectDefinite(figures, [frontEnd, source], state);
      if (frontEnd === 'run') expectLeadersNamed(answer, counted);
    });
  });
});
