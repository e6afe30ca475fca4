/** Four times the input takes about four times the steps, in every reader. */
import { describe, expect, it } from 'vitest';
import type * as Pods from '#engine/sources/import/podFlags';
import type * as Encryption from '#engine/kube/encryption/encryption';
import type * as Ignore from '#selectors/language/ignoreComments';
import type * as Definitions from '#selectors/language/manifest/fields/customDefinitions';
import type * as Manifest from '#selectors/language/manifest/manifestFile';
import type * as Queries from '#selectors/language/query/yamlQueryFile';
import type * as Report from '#diagnosis/metrics/report';
import { diagnostic } from '#selectors/language/diagnostics';
import { ScrapeReader } from '#engine/scrape/read/scrapeReader';
import { stepCounter } from './support/countSteps';

const repeat = (count: number, part: (i: number) => string): string =>
  Array.from({ length: count }, (_, i) => part(i)).join('');

/** A quadratic reader grows by up to 16. */
const growth = (steps: (count: number) => number): number => steps(600) / steps(150);
const MAX_GROWTH = 4.6;

const inEncryption = stepCounter<typeof Encryption>('server/engine/kube/encryption/encryption.ts');
const inPods = stepCounter<typeof Pods>('server/engine/sources/import/podFlags.ts');
const inQueries = stepCounter<typeof Queries>('server/selectors/language/query/yamlQueryFile.ts');
const inDefinitions = stepCounter<typeof Definitions>(
  'server/selectors/language/manifest/fields/customDefinitions.ts',
);

const keys = (count: number): string => repeat(count, (i) => `k${i}: 1, `);

describe.each<[string, (count: number) => string]>([
  ['keys', (count) => repeat(count, (i) => `k${1000 + i}: 1\n`)],
  ['keys in one line', (count) => `a: {${keys(count)}}\n`],
  ['anchors', (count) => repeat(count, (i) => `a${i}: &a${i} x\nb${i}: *a${i}\n`)],
  ['aliases below an anchor', (count) => `a: &a []\nb: &b [${'*a, '.repeat(count)}]\nc: *b\n`],
  ['merges', (count) => `a: &a {b: 1}\n<<: [${'*a, '.repeat(count)}]\n`],
  ['merges of a wide map', (count) => `a: &a {${keys(count)}}\n<<: [${'*a, '.repeat(count)}]\n`],
  ['documents', (count) => '---\na: 1\n'.repeat(count)],
])('YAML with many %s', (_, yaml) => {
  const unlessRefused = (read: () => unknown): void => {
    try {
      read();
    } catch (error) {
      expect((error as Error).name).toMatch(/^(?:Import|EncryptionConfig)Error$/);
    }
  };

  it.each<[string, (text: string) => number]>([
    [
      'an EncryptionConfiguration',
      (text) =>
        inEncryption((m) => {
          unlessRefused(() => m.Encryption.parse(text));
        }),
    ],
    [
      'a static Pod',
      (text) =>
        inPods((m) => {
          unlessRefused(() => m.podContainers(text));
        }),
    ],
    ['a query file', (text) => inQueries((m) => new m.YamlQueryFile(text).analyze())],
    [
      'a definition',
      (text) =>
        inDefinitions((m) => m.customDefinitions(`kind: CustomResourceDefinition\n${text}`)),
    ],
  ])('takes linear time as %s', (_, steps) => {
    expect(growth((count) => steps(yaml(count)))).toBeLessThan(MAX_GROWTH);
  });
});

it('checks the wildcards of an EncryptionConfiguration in linear time', () => {
  const config = (count: number): string => `
kind: EncryptionConfiguration
apiVersion: apiserver.config.k8s.io/v1
resources:
- providers: [identity: {}]
  resources: [${repeat(count, (i) => `"*.g${i}", `)}]`;
  const steps = (count: number): number => inEncryption((m) => m.Encryption.parse(config(count)));
  expect(growth(steps)).toBeLessThan(MAX_GROWTH);
});

it.each(['\n', '\\\n'])(
  'matches ignore comments in linear time, with lines that end in %j',
  (end) => {
    const inIgnore = stepCounter<typeof Ignore>('server/selectors/language/ignoreComments.ts');
    const block = `# etcd-list-ignore syntax #${end}a${end}`;
    const steps = (count: number): number => {
      const found = Array.from({ length: count }, (_, i) => {
        const start = (i + 1) * block.length - end.length - 1;
        return diagnostic('syntax', '', { start, end: start + 1 });
      });
      return inIgnore((m) => {
        expect(m.withoutIgnored(block.repeat(count), found)).toHaveLength(0);
      });
    };
    expect(growth(steps)).toBeLessThan(MAX_GROWTH);
  },
);

it('finds the definitions for many field selectors in linear time', () => {
  const inManifest = stepCounter<typeof Manifest>(
    'server/selectors/language/manifest/manifestFile.ts',
  );
  const resource = { group: 'a.io', otherNames: [], namespaced: true, selectablePaths: [] };
  const steps = (count: number): number => {
    const known = Array.from({ length: 10 * count }, (_, i) => ({ ...resource, plural: `a${i}` }));
    const commands = repeat(count, (i) => `- kubectl get b${i} --field-selector a=b\n`);
    return inManifest((m) => {
      const file = new m.ManifestFile(`script:\n${commands}`, { customResources: () => known });
      expect(file.analyze().selectorCount).toBe(count);
    });
  };
  expect(growth(steps)).toBeLessThan(MAX_GROWTH);
});

describe('a report on metrics', () => {
  const inReport = stepCounter<typeof Report>('server/diagnosis/metrics/report.ts');
  const options = { sort: 'fetched', byServer: false, top: 1, seconds: undefined } as const;
  const scrape = (count: number, line: (i: number) => string) => {
    const reader = new ScrapeReader('metrics.txt');
    reader.push(repeat(count, line));
    return reader.end();
  };

  it('takes linear time for many servers', () => {
    const of = (name: string) => (i: number) =>
      `apiserver_storage_list_total{resource="pods",instance="${name}${i}"} 1\n`;
    const steps = (count: number): number =>
      inReport((m) =>
        m.metricsReport([scrape(count, of('new'))], [scrape(count, of('old'))], options),
      );
    expect(growth(steps)).toBeLessThan(MAX_GROWTH);
  });

  it('takes linear time for many resources with consistent reads', () => {
    const lines = (i: number): string =>
      `apiserver_storage_list_total{resource="r${i}"} 1\napiserver_watch_cache_consistent_read_total{resource="/r${i}"} 1\n`;
    const steps = (count: number): number =>
      inReport((m) => m.metricsReport([scrape(count, lines)], [], options));
    expect(growth(steps)).toBeLessThan(MAX_GROWTH);
  });
});
