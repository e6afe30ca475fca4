/** The advice fits the client and the list, and says so if nothing saves keys. */
import { describe, expect, it } from 'vitest';
import { exactly } from '#common/text/estimatedFigure';
import { explain } from '#explain/answer/explain';
import { summarize, type Summary } from '#explain/answer/summary/summary';
import { summaryLines } from '#explain/answer/summary/summaryText';
import { cheaperWays } from '#explain/cost/cheaperWays';
import type { KnownObjects } from '#explain/cost/model';
import type { ExplainRequest } from '#explain/ways/explainRequest';
import { asked, server, share, WALK } from '../cost/support';

const KUBECTL = { ...WALK, isKubectl: true };
const WARNINGS = 'namespaces/a/events?fieldSelector=type%3DWarning';
const RARE = { keys: 1400, resourceKeys: 3000, bytesPerKey: exactly(600), matches: share(0.005) };

function summaryOf(
  uri: string,
  more: Partial<ExplainRequest> = {},
  known: KnownObjects = RARE,
  version = '1.34',
): Summary {
  const [request, facts] = [asked(uri, more), server(version)];
  const basis = { known, text: 'a count' };
  return summarize({ explanation: explain(request, facts), facts, asked: request, basis });
}

const names = ({ cheaper }: Summary): string[] => cheaper.map(({ name }) => name);

describe('if nothing saves keys', () => {
  it.each([
    [WARNINGS, {}, 'Every list of Events here reads all 1,400. List less often, or watch.'],
    [
      'events?fieldSelector=type%3DWarning&limit=500',
      KUBECTL,
      'Every list of Events in all namespaces reads all 1,400. List less often, or watch with -w.',
    ],
    [
      'namespaces/a/pods?labelSelector=a&limit=500',
      KUBECTL,
      'No flag of kubectl is known to save much for the same rows. List less often, or watch with -w.',
    ],
  ])('the summary of %s says so', (uri, more, text) => {
    expect(summaryOf(uri, more).noSaving).toBe(text);
  });

  it.each<[string, string, Partial<ExplainRequest>, KnownObjects]>([
    ['a namespace saves keys', 'events?labelSelector=a', {}, RARE],
    ['the client reads one page of many', 'namespaces/a/events?limit=500', {}, RARE],
    ['kubectl watches already', WARNINGS, { ...KUBECTL, followedBy: 'watch' }, RARE],
    ['the request is a watch', `${WARNINGS}&watch=1`, {}, RARE],
    ['an informer sends the list', `${WARNINGS}&resourceVersion=0`, {}, RARE],
    ['the list has one name', 'namespaces/a/events?fieldSelector=metadata.name%3Db', {}, {}],
    ['the list is continued', WARNINGS, { from: { kind: 'tokenOf', list: 'a' } }, RARE],
    ['the API server lists for itself', WARNINGS, { isOwn: true }, RARE],
    ['the list is of a key prefix', 'events', { resource: '/app/' }, RARE],
    ['the list is small', WARNINGS, {}, { ...RARE, keys: 20 }],
  ])('is not said if %s', (_, uri, more, known) => {
    expect(summaryOf(uri, more, known).noSaving).toBeUndefined();
  });

  it('is not said if a cached list could ask for fewer rows', () => {
    expect(summaryOf('pods?limit=500', KUBECTL, RARE)).toMatchObject({
      noSaving: undefined,
      fewerRows: 'Each of these ways narrows the list.',
    });
  });

  it.each<[string, string, string, KnownObjects]>([
    ['the cache would serve all without a limit', 'limit=500', '1.33', { keys: 1400 }],
    ['small pages may be many', 'limit=10', '1.30', {}],
  ])('is not said of a kubectl command if %s', (_, limit, version, known) => {
    const summary = summaryOf(`namespaces/a/configmaps?${limit}`, KUBECTL, known, version);
    expect(names(summary).filter((name) => name !== 'watch')).toEqual([]);
    expect(summary.noSaving).toBeUndefined();
  });

  it.each([
    ['etcd serves every page', 'limit=500', '1.30'],
    ['the cache serves every page', 'limit=500', '1.38'],
    ['it has no limit', 'limit=0', '1.33'],
    ['one small page has all matches', 'limit=100&labelSelector=a', '1.30'],
  ])('is said of a kubectl command if %s', (_, options, version) => {
    const { noSaving } = summaryOf(`namespaces/a/configmaps?${options}`, KUBECTL, RARE, version);
    expect(noSaving).toContain('No flag of kubectl');
  });

  it('is not counted as a cheaper way if it does not fit the terminal', () => {
    const layout = { maxLines: 1, advice: '', more: 'add --verbose' };
    const lastLine = (uri: string) =>
      summaryLines({ ...summaryOf(uri, { isKubectl: true }), notes: [] }, layout).at(-1);
    expect(lastLine(WARNINGS)).toBe('1 more note: add --verbose');
    expect(lastLine('namespaces/a/events')).toBe(
      '1 more note and 1 more cheaper way: add --verbose',
    );
  });

  it('is not said if larger pages read fewer keys twice', () => {
    const known = { ...RARE, matches: share(0.3) };
    const summary = summaryOf(`${WARNINGS}&limit=10`, KUBECTL, known);
    expect(names(summary)).toEqual(['largerPages', 'watch']);
    expect(summary.noSaving).toBeUndefined();
  });
});

describe('pages', () => {
  it("are advised with the size of etcd's largest reply", () => {
    const [pages] = summaryOf('namespaces/a/events', { isKubectl: true }).cheaper;
    expect(pages?.saves).toBe("memory: etcd's largest reply falls from about 840 kB to 300 kB");
  });

  it.each<[string, string, KnownObjects]>([
    ['900 large objects', 'namespaces/a/events', { keys: 900, bytesPerKey: exactly(200_000) }],
    ['large objects and a selector', WARNINGS, { ...RARE, bytesPerKey: exactly(20_000) }],
    ['many objects and a selector', WARNINGS, { ...RARE, keys: 15_500, matches: share(0.001) }],
  ])('are advised for %s, whose reply shrinks by megabytes but does not halve', (_, uri, known) => {
    expect(names(summaryOf(uri, { isKubectl: true }, known))).toEqual(['pages']);
  });

  it.each(['namespaces/a/events', WARNINGS])(
    'are advised for %s unless etcd is known to stream',
    (uri) => {
      const savings = (answer: boolean | undefined): string[] => {
        const facts = { ...server('1.37'), rangeStream: { answer, because: 'a check' } };
        return cheaperWays(asked(uri, { isKubectl: true }), facts, RARE).map(({ saves }) => saves);
      };
      expect(savings(undefined)).toEqual(['memory: etcd sends no single large reply']);
      expect(savings(true)).toEqual([]);
    },
  );

  it('are not advised if a selector leaves most keys in one reply', () => {
    expect(names(summaryOf(WARNINGS, { isKubectl: true }))).toEqual([]);
    expect(names(summaryOf(WARNINGS, { isKubectl: true }, { ...RARE, keys: 90_000 }))).toEqual([
      'pages',
    ]);
  });
});

it('advises pages while it is unknown how many objects match', () => {
  const known = { ...RARE, matches: undefined };
  expect(names(summaryOf(WARNINGS, { isKubectl: true }, known))).toEqual(['pages']);
});

it('advises no format for a list that it calls small', () => {
  const pods = (keys: number) =>
    summaryOf('namespaces/a/pods', {}, { keys, resourceKeys: keys, bytesPerKey: exactly(1500) });
  expect(pods(25).answer).toContain('This list is small');
  expect(names(pods(25))).toEqual([]);
  expect(names(pods(60))).toContain('metadataOnly');
});

it.each([
  ['from etcd', `${WARNINGS}&limit=500`, '1.34'],
  ['from the cache', 'namespaces/a/pods?labelSelector=a&limit=500', '1.33'],
])('names later pages only for a list %s that has some', (_, uri, version) => {
  const text = (matches: KnownObjects['matches']): string => {
    const walk = summaryOf(uri, WALK, { ...RARE, matches }, version);
    const facts = server(version);
    const explanation = explain(asked(uri, WALK), facts);
    const basis = { known: { ...RARE, matches }, text: '' };
    const firstPage = summarize({ explanation, facts, asked: asked(uri), basis });
    return [firstPage.answer, walk.answer, ...walk.costs.map((line) => line.text)].join(' ');
  };
  expect(text(share(0.005))).not.toMatch(/later page|in pages of/i);
  expect(text(share(0.9))).toMatch(/later page/i);
});

describe('a watch', () => {
  it.each([
    ['namespaces/a/events?limit=500', '1.34'],
    ['events', '1.34'],
    ['pods?limit=500', '1.30'],
  ])('is advised for %s on %s, before the other formats', (uri, version) => {
    const advised = names(summaryOf(uri, {}, RARE, version));
    expect(advised).toContain('watch');
    expect(advised.indexOf('watch')).toBeLessThan(advised.indexOf('protobuf'));
  });

  it.each([
    ['the cache serves', 'pods?limit=500', RARE],
    ['is for an earlier state', 'events?limit=500&resourceVersion=7', RARE],
    ['continues another', 'events?limit=500&continue=TOKEN', RARE],
    ['names a watch already', WARNINGS, RARE],
    ['is small', 'events', { keys: 3, bytesPerKey: exactly(600) }],
  ])('is not added for a list that %s', (_, uri, known) => {
    expect(names(summaryOf(uri, {}, known))).not.toContain('watch');
  });
});

describe('a URL with a limit', () => {
  const ONE_NODE = 'pods?fieldSelector=spec.nodeName%3Da&limit=20';
  /** Every 50th of 4,000 Pods matches, so each of the four pages evaluates 1,000 keys. */
  const at = Array.from({ length: 80 }, (_, i) => 50 * (i + 1));
  const known: KnownObjects = {
    keys: 4000,
    bytesPerKey: exactly(2000),
    matches: { kind: 'known', at },
  };
  const laterText = (version: string, objects = known, uri = ONE_NODE) =>
    /Later pages.*/.exec(summaryOf(uri, {}, objects, version).toTheEnd.join('\n'))?.[0];

  // Six doubling pages read 1,260 keys. That happens twice, and then 1,000 keys are left.
  it.each([
    ['1.30', 'Later pages read 3,520 keys from etcd.'],
    ['1.32', 'Later pages read 3,520 keys from etcd.'],
    [
      '1.34',
      'Later pages scan 6,000 Pods in the watch cache if it still has the revision. Otherwise they read 3,520 keys from etcd.',
    ],
    ['1.38', 'Later pages scan 3,002 Pods in the watch cache.'],
  ])('gets the cost of its later pages on %s', (version, text) => {
    expect(laterText(version)).toBe(text);
  });

  it('says without counts only if another store serves the later pages', () => {
    expect(laterText('1.32', {})).toBe('Later pages come from etcd.');
    expect(laterText('1.30', {})).toBeUndefined();
    expect(laterText('1.38', {})).toBeUndefined();
  });

  it('gets no figure for its later pages if the matches are unknown', () => {
    expect(laterText('1.30', { keys: 4000 })).toBeUndefined();
  });

  it('gets no figure for more later pages than we simulate', () => {
    const text = laterText('1.32', { keys: 100_000 }, 'pods?limit=2');
    expect(text).toBe('Later pages come from etcd.');
  });

  it('says nothing of its later pages if the version is only assumed', () => {
    expect(laterText('')).toBeUndefined();
  });

  it('has no later pages if its limit holds all matches', () => {
    expect(laterText('1.32', known, ONE_NODE.replace('20', '100'))).toBeUndefined();
  });

  it.each([
    ['1.32', 'the later pages, which read 3,520 keys from etcd'],
    ['1.34', 'the later pages, which read up to 3,520 keys from etcd'],
  ])('is offered a limit that avoids the later pages on %s', (version, saves) => {
    const [best] = summaryOf(ONE_NODE, {}, known, version).cheaper;
    expect(best).toMatchObject({ name: 'largerPages', saves });
  });

  it.each([
    ['its matches do not fit that limit', 'pods?limit=200', { ...known, keys: 900 }],
    ['its objects are too large', ONE_NODE, { ...known, bytesPerKey: exactly(200_000) }],
    ['it only asks if a match exists', ONE_NODE.replace('20', '1'), known],
    ['its later pages read little', 'pods?limit=20', { ...known, keys: 60 }],
  ])('is offered no larger limit if %s', (_, uri, objects) => {
    expect(names(summaryOf(uri, {}, objects, '1.32'))).not.toContain('largerPages');
  });

  it('is not called small for its last page', () => {
    const rest = { keys: 3, bytesPerKey: exactly(600) };
    const late = summaryOf('events?limit=20&continue=TOKEN', {}, { ...rest, startsAtToken: true });
    expect(late.answer).not.toContain('is small');
    expect(summaryOf('events?limit=20', {}, rest).answer).toContain('is small');
  });
});
