import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { explainLine } from '#diagnosis/metrics/explainLine';

const linesOf = (name: string): string[] =>
  readFileSync(join(import.meta.dirname, '../../../cli/scrapes', name), 'utf8').split('\n');

function words(name: string, part: string) {
  const lines = linesOf(name);
  const index = lines.findIndex((line) => line.includes(part));
  if (index < 0) throw new Error(`not there: ${part}`);
  return explainLine(lines, index);
}

describe('explainLine', () => {
  it.each([
    ['1.33.txt', 'list_total{resource="pods"', '5,240 LISTs of pods were read from etcd.'],
    ['1.33.txt', 'list_total{resource="pods"', 'each consistent read from the watch cache counts'],
    ['1.33.txt', 'evaluated_objects_total{resource="pods"', '2,376,240 fetched objects of pods'],
    [
      '1.33.txt',
      'returned_objects_total{resource="deployments.apps"',
      '31,000 objects of deployments.apps were returned',
    ],
    [
      '1.33.txt',
      'cache_list_total{index="",resource_prefix="/pods"',
      '5,000 LISTs of /pods were served by the watch cache.',
    ],
    ['1.33.txt', 'fallback="true"', '190 consistent reads of /pods were answered by etcd'],
    [
      '1.33.txt',
      'etcd_requests_total{operation="get"',
      '88,123 requests to etcd: operation get, pods. Reads of one key.',
    ],
    ['1.33.txt', 'duration_seconds_sum{operation="list",type="pods"', 'Total: 93.4 s.'],
    ['1.33.txt', 'le="+Inf"', 'Count: 1,680.'],
    [
      '1.37.txt',
      'evaluated_objects_total{group="",resource="pods",storage="watchcache"',
      'this is always 0',
    ],
    [
      '1.37.txt',
      'list_total{group="apps",index="",resource="replicasets",storage="etcd"',
      '30 LISTs of replicasets.apps',
    ],
    [
      '1.37.txt',
      'duration_seconds_sum{group="",resource="secrets",streamed="true"',
      'LISTs of secrets that were streamed',
    ],
  ])('explains the line of %s that contains %s', (name, part, about) => {
    expect(words(name, part)?.about).toContain(about);
  });

  it('adds the totals of the line’s resource', () => {
    const explanation = words('1.33.txt', 'etcd_requests_total{operation="list",type="pods"');
    expect(explanation?.beside).toBe(
      '3,048,000 fetched : 2,376,240 tested : 24,000 returned; 127 fetched for each one returned; 240 lists, 1,680 requests to etcd in 93.4 s',
    );
    expect(explanation?.words?.meaning).toContain('death spiral');
    expect(
      words('1.37.txt', 'list_total{group="",index="",resource="pods",storage="watchcache"')
        ?.beside,
    ).toBe(
      '1,200 lists, 24,000,000 scanned : 12,000 returned; 1,200 consistent reads, 0 fell back to etcd',
    );
    expect(words('1.33.txt', 'etcd_requests_total{operation="get"')?.beside).toBe('');
  });

  it('uses the totals of the line’s own server when there are several', () => {
    const one = (instance: string, fetched: number) => [
      `apiserver_storage_list_fetched_objects_total{instance="${instance}",resource="pods"} ${fetched}`,
      `apiserver_storage_list_returned_objects_total{instance="${instance}",resource="pods"} 5`,
    ];
    const named = [...one('a', 10), ...one('b', 20)];
    expect(explainLine(named, 1)?.beside).toContain('10 fetched');
    expect(explainLine(named, 2)?.beside).toContain('20 fetched');
    const behind = [...one('', 10), ...one('', 20)];
    expect(explainLine(behind, 0)?.beside).toContain('10 fetched');
    expect(explainLine(behind, 3)?.beside).toContain('20 fetched');
  });

  it('says that a line with an invalid count is skipped', () => {
    const bucket =
      'etcd_request_duration_seconds_bucket{operation="list",group="",resource="pods",le="1"}';
    for (const [value, shown] of [
      ['NaN', 'NaN'],
      ['+Inf', 'Infinity'],
      ['-3', '-3'],
    ]) {
      for (const series of ['apiserver_storage_list_total{resource="pods"}', bucket]) {
        expect(explainLine([`${series} ${value}`], 0)).toEqual({
          about: `This line is skipped: its value, ${shown}, is not a valid count.`,
          beside: '',
          words: undefined,
        });
      }
    }
  });

  it('returns nothing for other lines', () => {
    for (const line of [
      'up 1',
      '',
      '# HELP x y',
      'process_start_time_seconds 1',
      'etcd_requests_total{',
    ]) {
      expect(explainLine([line], 0), line).toBeUndefined();
    }
    expect(explainLine([], 3)).toBeUndefined();
  });
});

it('shows the sum of watch events as bytes', () => {
  const line = 'apiserver_watch_events_sizes_sum{group="",resource="pods",version="v1"} 2e6';
  expect(explainLine([line], 0)?.about).toMatch(/^Sizes of the events .* Total: 2\.0 MB\.$/);
});
