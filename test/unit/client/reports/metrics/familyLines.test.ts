import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { besideLine, familyLines, isFamilyLine } from '#client/reports/metrics/familyLines';
import { ROLES } from '#engine/scrape/names/families';
import { explainLine } from '#diagnosis/metrics/explainLine';
import { MAX_HOVER_LINES } from '#protocol/names';
import { COUNTED_KEYS, MEMBER_METRICS } from '#engine/scrape/names/storageRoles';
import { bySize } from '#test/testSize';

const scrape = readFileSync(join(import.meta.dirname, '../../../../cli/scrapes/1.33.txt'), 'utf8');

describe('familyLines', () => {
  it('matches every list metric that is read', () => {
    for (const [name, role] of ROLES) {
      const isOther =
        [...MEMBER_METRICS, COUNTED_KEYS].includes(name) ||
        /^(?:start|build|gate|lastGc|selfRequests|auth.*|nanoseconds|flowSeconds|bodyBytes|auditErrors|webhook.*)$/.test(
          role,
        ) ||
        /_bytes$|longrunning|transformation|compression|conversion|admission|terminations|read_wait|^(?:aggregator|authentication)_/.test(
          name,
        );
      expect(isFamilyLine(`${name}{resource="x",verb="LIST"} 1`), name).toBe(!isOther);
    }
    expect(isFamilyLine('etcd_request_duration_seconds_bucket{le="1"} 2')).toBe(true);
    for (const other of [
      'up 1',
      '# TYPE etcd_requests_total counter',
      'etcd_bookmark_counts 1',
      '',
    ]) {
      expect(isFamilyLine(other), other).toBe(false);
    }
    expect(isFamilyLine(`etcd_requests_total{a="${'x'.repeat(10_000)}"} 1`)).toBe(false);
  });

  it('returns lines with their numbers, for LF and CRLF', () => {
    const expected = scrape
      .split('\n')
      .flatMap((text, line) => (isFamilyLine(text) ? [{ text, line }] : []));
    expect(expected.length).toBeGreaterThan(20);
    expect(familyLines(scrape)).toEqual(expected);
    expect(familyLines(scrape.replaceAll('\n', '\r\n'))).toEqual(expected);
    expect(familyLines('')).toEqual([]);
  });

  it('finds lines in a long text', () => {
    const count = bySize(20_000, 700_000);
    const large = 'apiserver_request_total{verb="GET",code="200"} 1\n'.repeat(count) + scrape;
    expect(familyLines(large)[0]?.line).toBe(familyLines(scrape)[0]!.line + count);
  });
});

describe('besideLine', () => {
  const lines = familyLines(scrape);

  it('returns the lines of the same resource, under any label name', () => {
    const at = lines.find(({ text }) =>
      text.includes('fetched_objects_total{resource="pods"'),
    )!.line;
    const beside = besideLine(lines, at)!;
    expect(beside.lines[beside.index]).toContain('fetched_objects_total{resource="pods"');
    expect(beside.lines.every((text) => /="\/?pods"/.test(text))).toBe(true);
    expect(beside.lines.some((text) => text.includes('="/pods"'))).toBe(true);
    expect(beside.lines.some((text) => text.includes('type="pods"'))).toBe(true);
  });

  // From a scrape of kube-apiserver 1.33 after 30 cached lists of each resource.
  it.each([
    ['nodes', '/minions'],
    ['deployments.apps', '/deployments'],
    ['ingresses.networking.k8s.io', '/ingress'],
    ['widgets.example.com', '/example.com/widgets'],
  ])('excludes lists that did not read etcd: %s, stored below %s', (resource, prefix) => {
    const text = [
      `apiserver_storage_list_total{resource="${resource}"} 31`,
      'apiserver_watch_cache_consistent_read_total{fallback="false",resource="/pods",success="true"} 7',
      `apiserver_watch_cache_consistent_read_total{fallback="false",resource="${prefix}",success="true"} 30`,
    ].join('\n');
    const beside = besideLine(familyLines(text), 0)!;
    expect(explainLine(beside.lines, beside.index)?.beside).toContain(' 1 lists,');
  });

  it('returns nothing for an unrelated line, or one without a resource', () => {
    expect(besideLine(lines, 0)).toBeUndefined();
    expect(besideLine(familyLines('etcd_requests_total 5\n'), 0)).toBeUndefined();
  });

  it('returns only the nearest lines when there are too many', () => {
    const many = familyLines('etcd_requests_total{resource="x"} 1\n'.repeat(10_000));
    const { lines: taken, index } = besideLine(many, 7000)!;
    expect([taken.length, index]).toEqual([MAX_HOVER_LINES, MAX_HOVER_LINES / 2]);
  });
});
