/** The default output of `explain`. */
import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { runApp } from '#cli/app';
import { systemClock } from '#common/time/clock';
import { textWidth } from '#common/text/width';
import { keptContext } from './support';

async function explain(words: readonly string[], input = ''): Promise<string> {
  const kept = keptContext({ clock: systemClock, stdin: Readable.from([Buffer.from(input)]) });
  const code = await runApp(['explain', ...words], kept.context, '0');
  const notes = kept.notes.filter((note) => !note.startsWith('warning: --selector: '));
  const said = notes.filter((line) => !line.includes('remainingItemCount'));
  expect([code, ...said]).toEqual([0]);
  return kept.rows.join('');
}

const flat = async (words: readonly string[]): Promise<string> =>
  (await explain(words)).replaceAll(/\s+/g, ' ');

const COUNTS = ['--keys=20000', '--match-rate=1%', '--object-size=2KiB'];
const NGINX = 'GET /api/v1/pods?labelSelector=app%3Dnginx&limit=100';

const QUERIES = [
  NGINX,
  'kubectl get pods -A',
  'kubectl get events -A --field-selector=type=Warning',
  'kubectl get secrets -n web -w',
  'kubectl get pod web-1 -n web',
  'kubectl delete pods -n web --all',
  'GET /api/v1/pods?fieldSelector=spec.nodeName%3Da&resourceVersion=0&limit=500',
  'GET /api/v1/pods?resourceVersion=7&resourceVersionMatch=Exact&limit=5',
  'GET /api/v1/events?watch=1',
  'GET /api/v1/pods?watch=1&resourceVersion=7',
  'GET /api/v1/pods?watch=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true',
  'DELETE /api/v1/namespaces/web/configmaps',
  'GET /api/v1/pods?resourceVersionMatch=Exact',
  'GET /api/v1/podz',
  'I0223 13:48:13.512019 1 trace.go:236] Trace[7]: "List" url:/api/v1/pods,verb:LIST (total time: 900ms):',
  'GET /apis/metrics.k8s.io/v1beta1/pods',
  'list /registry/pods/ -l app=nginx --limit=100',
  `list /${'漢'.repeat(150)}/ --follow --limit=5`,
  `list ${'w'.repeat(60)}.${'g'.repeat(60)}.example.com -l ${'k'.repeat(63)}=${'v'.repeat(63)} --limit=5 --follow`,
  `GET /api/v1/pods?labelSelector=${'a%20'.repeat(300)}`,
];

it.each(['1.30', '1.31', '1.34', '1.37', '1.38'])(
  'prints at most 20 lines of 100 columns on %s',
  async (version) => {
    for (const query of QUERIES) {
      for (const counts of [[], ['--keys=3000'], COUNTS]) {
        const printed = await explain([`--kubernetes-version=${version}`, ...counts, query]);
        const lines = printed.trimEnd().split('\n');
        expect(lines.length, printed).toBeLessThanOrEqual(20);
        expect(Math.max(...lines.map(textWidth)), printed).toBeLessThanOrEqual(100);
        expect(printed).not.toMatch(/undefined|NaN|Infinity/);
      }
    }
  },
);

describe('the rest of a list', () => {
  const PAGE = 'GET /api/v1/pods?limit=500';

  it('is the same in text and JSON', async () => {
    const words = ['--keys=13000', PAGE];
    const { toTheEnd } = JSON.parse(await explain(['-o', 'json', ...words])) as {
      toTheEnd: string[];
    };
    expect(toTheEnd).toEqual([
      '12,500 more objects follow, in 26 pages in all, but only if the client sends the continue token.',
      expect.stringMatching(/5 to 10 min, assuming --etcd-compaction-interval=5m.* 12 s a page/),
    ]);
    expect(await flat(words)).toContain(toTheEnd.join(' '));
  });

  it.each([
    ['--keys=500', PAGE],
    ['--keys=13000', `${PAGE}&resourceVersion=0`],
    ['--keys=13000', 'GET /api/v1/pods'],
    ['--keys=1000', 'kubectl get pods -A'],
  ])('is not mentioned for %s %s', async (...words) => {
    expect(await explain(['-o', 'json', ...words])).not.toContain('"toTheEnd"');
  });
});

describe('the answer', () => {
  it.each([
    [
      '1.34',
      NGINX,
      'answers this list from its watch cache by default: it scans 20,000 Pods and sends 100.',
    ],
    [
      '1.30',
      NGINX,
      'serves this list from etcd by default: it reads 12,700 keys and sends 100 Pods. The cache of Kubernetes 1.30 cannot paginate',
    ],
    [
      '1.31',
      'kubectl get pods -A',
      'answers the first page from its watch cache by default, and reads later pages from etcd: over 40 pages it scans 20,000 Pods, reads 19,500 keys and sends 20,000 Pods.',
    ],
    [
      '1.34',
      'GET /api/v1/events?watch=1',
      'serves the first objects of this watch from etcd by default: it reads 20,000 keys and sends 20,000 Events.',
    ],
    ['1.34', 'GET /api/v1/pods?resourceVersionMatch=Exact', 'refuses this request with 422 "'],
  ])('comes first and names the source of the version: %s, %s', async (version, query, text) => {
    const start = `Kubernetes ${version} (from --kubernetes-version) ${text}`;
    const printed = await flat([`--kubernetes-version=${version}`, ...COUNTS, query]);
    expect(printed.slice(0, start.length)).toBe(start);
  });

  it('says in words what a cached list scans and sends, and names one flag', async () => {
    const printed = await flat([NGINX]);
    expect(printed).toContain(
      '(assumed) answers this list from its watch cache by default: it scans pods until 100 match',
    );
    expect(printed.match(/--[a-z-]+/g)?.filter((flag) => flag !== '--verbose')).toEqual([
      '--context',
    ]);
    expect(printed).not.toMatch(/\b0\b/);
  });

  it('calls the objects of a custom resource objects', async () => {
    const text = await flat(['nests.herons.io', 'one', '-n', 'marsh']);
    expect(text).toContain('it scans at most 1 object and');
  });

  it('gives both cases where recent writes decide who serves later pages', async () => {
    const facts = ['--kubernetes-version=1.34', '--keys=300', '--object-size=2KiB'];
    const rare = await flat([...facts, '--verbose', 'list configmaps --limit=50 --follow']);
    const bothCases =
      /changed in the last minutes, it would read no keys from etcd, and scan 1,050 \w+ in its watch cache; otherwise it would read 250 keys/;
    expect(rare).toMatch(bothCases);
    expect(rare).toContain(
      'etcd reads no object. Later pages come from the cache if it still has the revision, and otherwise from etcd.',
    );
    expect(rare).not.toContain('probably');
    expect(rare).toContain('resourceVersion=0: saves up to 250 keys');
    const often = await flat([...facts, 'kubectl get pods -A --chunk-size=50']);
    expect(often).toMatch(bothCases);
  });

  it('is not certain for a trace, unless the resource has no cache', async () => {
    const trace = (resource: string): string =>
      `I0223 13:48:13.512019 1 trace.go:236] Trace[7]: "List" url:/api/v1/${resource},verb:LIST (total time: 900ms):`;
    expect(await flat([trace('pods')])).toMatch(/probably answers .* probably reads no objects/);
    expect(await flat([trace('events')])).toContain('(assumed) serves this list from etcd');
  });

  it('says what the bytes and seats depend on', async () => {
    const printed = await flat([...COUNTS, 'kubectl get pods -A']);
    expect(printed).toContain("whole, uncompressed objects; kubectl's default table is smaller.");
    expect(printed).toContain('its priority level may cap that');
    expect(await flat(['--keys=30', 'list pods --limit=500'])).toContain('Client gets 30 objects:');
  });

  it('marks estimates and worst cases, and says what is unknown', async () => {
    const events = 'list events -l a=b --limit=100';
    expect(await flat([...COUNTS, events])).toMatch(/ 12,700 keys, ~26 MB .* ~ marks an estimate/);
    const unknown = await flat(['--keys=5000', events]);
    expect(unknown).toContain('it reads up to 5,000 keys and sends at most 100 objects.');
    expect(unknown).toContain('How many objects match is unknown: add --match-rate.');
    expect(await flat(['--keys=5000', 'list pods'])).toContain('5,000 objects, size unknown');
  });
});

describe('cheaper ways', () => {
  it('show the saving and the side effects', async () => {
    const printed = await flat([
      '--kubernetes-version=1.31',
      ...COUNTS,
      '--verbose',
      'list pods --limit=500 --follow',
    ]);
    expect(printed).toMatch(/With resourceVersion=0: saves 19,500 keys.* paging ends/);
  });

  it('name no flag for the URL of kubectl get --raw', async () => {
    expect(await flat([...COUNTS, 'kubectl get --raw /api/v1/events'])).toMatch(
      /other namespaces\. Returns only/,
    );
  });

  it('give no figure for the saving of an average Node', async () => {
    const scrape = ['pods"} 3000', 'nodes"} 50']
      .map((end) => `apiserver_storage_objects{resource="${end}\n`)
      .join('');
    const printed = await explain(['--metrics=-', 'GET /api/v1/pods'], scrape);
    expect(printed).toContain(
      'spec.nodeName: saves scanning and sending the objects of other nodes',
    );
  });

  it('are not offered for a list without objects', async () => {
    expect(await explain(['--keys=0', 'list pods'])).not.toContain('Cheaper');
  });

  it('are counted if they do not fit, and --verbose has them all', async () => {
    const words = [...COUNTS, 'list pods --limit=500 --follow'];
    expect(await explain(words)).toMatch(/\b\d more cheaper ways?: add --verbose\n$/);
    const verbose = await explain(['--verbose', ...words]);
    expect(verbose).toContain('As protobuf: saves');
    expect(verbose).toContain('\nFacts\n  Kubernetes 1.38, assumed\n');
  });
});

it('says how to get figures once for a file of several queries', async () => {
  const printed = await explain(['-'], `# @name a\n${NGINX}\n###\n# @name b\nlist events\n`);
  expect(printed).toMatch(/^### a: GET .*\nKubernetes .*\n\n### b: list events\nKubernetes /s);
  expect(printed.split('--context')).toHaveLength(2);
  expect(printed.split('\n').length).toBeLessThanOrEqual(34);
});

it('adds the costs and the sources of the facts to JSON', async () => {
  const printed = await explain(['-o', 'json', '--kubernetes-version=1.34', ...COUNTS, NGINX]);
  expect(JSON.parse(printed)).toMatchObject({
    cost: { scanned: { likely: 20_000 }, sent: { objects: { likely: 100 } }, seats: { likely: 3 } },
    cheaper: expect.arrayContaining([expect.objectContaining({ name: 'protobuf' })]) as unknown,
    origins: { version: { kind: 'flag', name: '--kubernetes-version' } },
  });
});
