/** A pretended 1.38 caches Events, and no longer caches Secrets. */
import { expect, it, vi } from 'vitest';
import { metricsReport } from '#diagnosis/metrics/report';
import type * as Original from '#engine/store/cache/versions/capabilities';
import { isCachedOnRelease } from '#engine/store/cache/versions/serverDescription';
import { read } from '../../engine/scrape/texts';

vi.mock('#engine/store/cache/versions/capabilities', async (importOriginal) => {
  const original = await importOriginal<typeof Original>();
  const capabilitiesOf: typeof original.capabilitiesOf = (version) => ({
    ...original.capabilitiesOf(version),
    ...(version === '1.38' && { uncachedResources: ['secrets'] }),
  });
  return { ...original, capabilitiesOf };
});

function scrapeLines(): string[] {
  const counts = {
    total: 400,
    fetched_objects_total: 8e6,
    evaluated_objects_total: 8e6,
    returned_objects_total: 4000,
  };
  return [
    'kubernetes_build_info{git_version="v1.38.0",major="1",minor="38"} 1',
    ...Object.entries(counts).map(
      ([name, count]) =>
        `apiserver_storage_list_${name}{group="",resource="secrets",storage="etcd"} ${count}`,
    ),
  ];
}

it.each([
  ['secrets', 'v1.38.0', false],
  ['secrets', 'v1.37.2', true],
  ['events', 'v1.38.0', true],
  ['secrets', undefined, false],
  ['events', undefined, false],
  ['pods', undefined, true],
])('says whether %s are cached on %s', (resource, release, isCached) => {
  expect(isCachedOnRelease(resource, release)).toBe(isCached);
});

it('words the advice for a resource without a watch cache from that resource', () => {
  const options = { sort: 'fetched', byServer: false, top: undefined, seconds: undefined } as const;
  const { verdict, etcd } = metricsReport([read(`${scrapeLines().join('\n')}\n`)], [], options);
  expect(verdict.findings[0]?.nextStep).toMatch(/^List the Secrets of one namespace/);
  expect(etcd[0]?.words.advice[0]).toMatch(/^Secrets have no watch cache/);
});
