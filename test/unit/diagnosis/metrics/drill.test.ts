import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { sum } from '#common/collections/sum';
import { resourceLoads } from '#engine/scrape/requests/resourceLoads';
import { listWork } from '#diagnosis/metrics/lists/listWork';
import { metricsReport } from '#diagnosis/metrics/report';
import { recordedScrape, type ScrapeName } from '../../../drill/recording';
import { read } from '../../engine/scrape/texts';

it.each(['1.31.4', '1.34.3'])("names the drill's expensive clients on %s", (release) => {
  const scrape = (name: ScrapeName) => [read(readFileSync(recordedScrape(release, name), 'utf8'))];
  const options = { sort: undefined, byServer: false, top: undefined, seconds: undefined };
  const { verdict } = metricsReport(scrape('after'), scrape('before'), options);
  const found = verdict.findings.map(({ kind, resource }) => `${kind} ${resource}`);
  expect(found.slice(0, 2)).toEqual(['rejected pods', 'heavy pods']);
  expect(found).toEqual(expect.arrayContaining(['watchReads events', 'heavy secrets']));
  // Its lists of Events took 2.7 s on 1.34.3, and half of that on 1.31.4.
  expect(found.includes('etcdLoad events')).toBe(release === '1.34.3');
});

it.each(['1.31.4', '1.34.3'])(
  'prices lists from etcd below the time that they took on %s',
  (release) => {
    const { servers } = read(readFileSync(recordedScrape(release, 'after'), 'utf8'));
    const events = resourceLoads(servers).filter(({ resource }) => resource.startsWith('events'));
    const ms = sum(events.flatMap((load) => Object.values(listWork(load))));
    const share = ms / sum(events.map(({ api }) => 1000 * (api.seconds ?? 0)));
    expect(share).toBeGreaterThan(0.25);
    expect(share).toBeLessThan(1);
  },
);
