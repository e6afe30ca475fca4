import { describe, expect, it } from 'vitest';
import { jsonKey, requestLine, totalLine } from '#cli/receipts/receiptJson';
import { receiptHeader, roundTripLine } from '#cli/receipts/receiptText';
import { Reporter } from '#cli/receipts/reporter';
import { textWidth } from '#common/text/width';
import { compactJson } from '#engine/kube/print/json';
import { Totals, type CommandTotal } from '#engine/lists/totals';
import { makeStyle } from '#cli/terminal/style';
import { StoppedError } from '#cli/exit';
import { utf8 } from '#common/cluster/bytes';
import type { RequestRecord, TotalRecord } from '#engine/store/interfaces';
import { keptContext } from './support';

const requestJson = (record: RequestRecord) => compactJson(requestLine(record));
const totalJson = (record: CommandTotal) => compactJson(totalLine(record));

const request: RequestRecord = {
  n: 1,
  operation: 'list',
  endpoint: '127.0.0.1:2379',
  serializable: false,
  startKey: utf8('/registry/pods/'),
  endKey: utf8('/registry/pods0'),
  limit: 100n,
  revision: 0n,
  keys: 100,
  matched: 1,
  bytes: 204800,
  durationMs: 2.1,
};

const total: TotalRecord = {
  requests: 7,
  fetched: 12700,
  examined: 9901,
  evaluated: 9901,
  returned: 100,
  resourceVersion: 84213n,
  continueToken: 'eyJ2',
  remainingItemCount: null,
  naiveRequests: 100,
  streamed: false,
  largestReplyBytes: 13107200,
  durationMs: 312.4,
};

describe('the JSON receipt', () => {
  it('matches the documented format, field by field', () => {
    expect(requestJson(request)).toBe(
      '{"type":"request","n":1,"operation":"list","endpoint":"127.0.0.1:2379","serializable":false,' +
        '"startKey":"/registry/pods/","endKey":"/registry/pods0","limit":100,"revision":"0",' +
        '"keys":100,"matched":1,"bytes":204800,"durationMs":2.1}',
    );
    expect(totalJson(total)).toBe(
      '{"type":"total","requests":7,"fetched":12700,"examined":9901,"evaluated":9901,' +
        '"returned":100,"resourceVersion":"84213","continue":"eyJ2","remainingItemCount":null,' +
        '"naiveRequests":100,"streamed":false,"largestReplyBytes":13107200,"durationMs":312.4}',
    );
  });

  it('adds fields for a stream, a refusal and a failure', () => {
    const error = { code: 'unimplemented', message: 'unknown method' };
    const line = requestJson({ ...request, chunks: 3, refused: true, error, endKey: undefined });
    expect(JSON.parse(line)).toMatchObject({ endKey: null, chunks: 3, refused: true, error });
    const failed = totalJson({ ...total, resourceVersion: null, remainingItemCount: 7n, error });
    expect(JSON.parse(failed)).toMatchObject({
      resourceVersion: null,
      remainingItemCount: 7,
      error,
    });
  });

  it('escapes control characters', () => {
    const error = { code: 'other', message: 'a\u001b\u009b31m\u202e\n', continue: 'T' };
    const line = totalJson({ ...total, error });
    expect(line).not.toMatch(/[\p{Cc}\p{Cf}]/u);
    expect(JSON.parse(line)).toMatchObject({ error });
  });

  it('writes keys that are not UTF-8 as hex', () => {
    expect(jsonKey(Uint8Array.of(0x2f, 0xff))).toEqual({ hex: '2fff' });
    expect(jsonKey(utf8('/a\0'))).toBe('/a\0');
  });
});

describe('Totals', () => {
  it('sums the counts and keeps the last value of other fields', () => {
    const totals = new Totals(100n);
    totals.add(total);
    expect(totals.total).toBe(total);
    expect(totals.numbered(request).n).toBe(8);
    totals.add({
      ...total,
      resourceVersion: null,
      continueToken: '',
      streamed: true,
      examined: 50,
    });
    expect(totals.total).toMatchObject({
      requests: 14,
      fetched: 25400,
      examined: 9951,
      returned: 200,
      resourceVersion: 84213n,
      continueToken: '',
      naiveRequests: 100,
      streamed: true,
      largestReplyBytes: 13107200,
    });
    expect(totals.pages).toBe(2);
  });

  it('sets servedBy unless etcd served every list', () => {
    const servedBy = (...lists: readonly TotalRecord[]) => {
      const totals = new Totals(100n);
      for (const list of lists) totals.add(list);
      return totals.total?.servedBy;
    };
    const cached: TotalRecord = { ...total, servedBy: 'watchcache' };
    expect(servedBy(total, total)).toBeUndefined();
    expect(servedBy(cached, cached)).toBe('watchcache');
    expect(servedBy(total, cached)).toBe('mixed');
    expect(servedBy(cached, total, cached)).toBe('mixed');
    expect(totalJson(cached)).toContain('"streamed":false,"servedBy":"watchcache","largest');
  });

  it('has no naive count without a limit', () => {
    const totals = new Totals(0n);
    totals.add({ ...total, naiveRequests: null });
    totals.add({ ...total, naiveRequests: null });
    expect(totals.total?.naiveRequests).toBeNull();
  });
});

describe('the text receipt', () => {
  it.each([
    [3, true],
    [0, false],
  ])('says that nothing matched among %d evaluated objects: %s', (evaluated, isSaid) => {
    const { notes } = report((_, totals) => {
      totals.add({ ...total, fetched: 3, evaluated, returned: 0 });
    });
    expect(notes[0]?.includes('nothing matched')).toBe(isSaid);
  });

  it('reports a watch cache list that made no etcd request', () => {
    const served = { ...total, requests: 0, servedBy: 'watchcache', largestReplyBytes: 0 } as const;
    const { notes } = report((_, totals) => {
      totals.add(served);
    });
    expect(notes).toEqual([
      '12,700 fetched : 9,901 evaluated : 100 returned',
      'from the watch cache · 0 requests · 0 B · 312 ms · revision 84213',
    ]);
    const nothing = report((_, totals) => {
      totals.add({ ...served, returned: 0 });
    });
    expect(nothing.notes[0]).toMatch(/ {3}nothing matched$/);
    const mixed = report((_, totals) => {
      totals.add({ ...total, servedBy: 'mixed' });
    });
    expect(mixed.notes[1]).toMatch(/^partly from the watch cache · 7 requests/);
  });

  function report(work: (reporter: Reporter, totals: Totals) => void, limit = 100n) {
    const kept = keptContext();
    const reporter = new Reporter(kept.context, 'text', limit);
    const totals = new Totals(limit);
    work(reporter, totals);
    reporter.finish(totals);
    return kept;
  }

  it('prints one line for each request, then the totals', () => {
    const { notes } = report((reporter, totals) => {
      reporter.request(request, 'started');
      reporter.request(request, 'done');
      reporter.request({ ...request, n: 2, limit: 200n, keys: 200, matched: 2 }, 'done');
      totals.add(total);
    });
    const [first, second, ...rest] = notes;
    expect(first?.split('\n')).toEqual([
      '  #  operation      page size      keys   matched    so far      bytes        time  start key',
      '  1  list                 100       100         1         1   204.8 kB      2.1 ms  /registry/pods/',
    ]);
    expect(second).toContain('200       200         2         3');
    expect(rest).toEqual([
      '12,700 fetched : 9,901 evaluated : 100 returned   127 keys read per object returned',
      '7 requests · 409.6 kB · 312 ms · revision 84213',
      'with a fixed page size of 100, this list would take 100 requests',
    ]);
  });

  it.each([
    [9901, 'at least 199 requests'],
    [100, '2 requests'],
  ])('calls fixed pages a minimum for several filtered lists: %i examined', (examined, text) => {
    const { notes } = report((_, totals) => {
      totals.add({ ...total, examined });
      totals.add({ ...total, examined });
    });
    expect(notes).toContain(`with a fixed page size of 100, this list would take ${text}`);
  });

  it('prints requests in order when a later one ends first', () => {
    const { notes } = report((reporter, totals) => {
      reporter.request({ ...request, n: 2, operation: 'getCurrentResourceVersion' }, 'done');
      reporter.request(request, 'done');
      totals.add(total);
    });
    expect(notes[0]).toContain('  1  list');
    expect(notes[1]).toBe(
      '  2  getCurrentRV         100       100         1         2   204.8 kB      2.1 ms  /registry/pods/',
    );
  });

  it('shows the outcome of streamed and failed requests', () => {
    const { notes } = report((reporter) => {
      reporter.request({ ...request, operation: 'listStream', chunks: 0, refused: true }, 'done');
      reporter.request({ ...request, n: 2, operation: 'listStream', chunks: 1 }, 'done');
      const error = { code: 'unavailable', message: 'gone' };
      reporter.request({ ...request, n: 3, error }, 'done');
      const tooLarge = 'Received message larger than max (81234567 vs 20000000)';
      const overBudget = { code: 'replyTooLarge', message: tooLarge };
      reporter.request({ ...request, n: 4, limit: 100n, error: overBudget }, 'done');
      const stream = { ...request, operation: 'listStream', chunks: 0 } as const;
      reporter.request({ ...stream, n: 5, limit: 100n, error: overBudget }, 'done');
    });
    expect(notes[0]).toContain('refused: this etcd has no RangeStream');
    expect(notes[1]).toMatch(/ {2}1 chunk$/);
    expect(notes[2]).toMatch(/ {2}unavailable$/);
    const atOnce = / {2}an API server would read 81\.2 MB at once; smaller pages follow$/;
    expect(notes[3]).toMatch(atOnce);
    expect(notes[4]).toMatch(/ {2}replyTooLarge$/);
  });

  it.each([false, true])('notes failed requests once, unless the list fails too: %s', (fails) => {
    const heldNotes: string[] = [];
    const reporter = new Reporter(keptContext({ heldNotes }).context, 'brief', 100n);
    const error = { code: 'unavailable', message: 'gone' };
    for (const n of [1, 2]) reporter.request({ ...request, n, error }, 'done');
    const totals = new Totals(100n);
    totals.add(total);
    if (fails) totals.failed(error, '');
    reporter.finish(totals);
    const note = 'note: a request failed (unavailable), and the list went on';
    expect(heldNotes).toEqual(fails ? [] : [note]);
  });

  it('counts the RangeStream check separately, since an API server checks only once', () => {
    const { notes } = report((_, totals) => {
      totals.add({ ...total, requests: 2, refusedStreams: 1, naiveRequests: 1 });
    });
    expect(notes.slice(1)).toEqual([
      '1 request · 0 B · 312 ms · revision 84213',
      'not in these totals: 1 request to check for RangeStream',
      'with a fixed page size of 100, this list would take 1 request',
    ]);
  });

  it('counts a sample separately from the requests, bytes and time of the list', () => {
    const samples = { requests: 1, keys: 100, bytes: 2000, durationMs: 12 };
    const { notes } = report((reporter, totals) => {
      reporter.request({ ...request, keys: 100, bytes: 2000, sample: true }, 'done');
      reporter.request({ ...request, n: 2, bytes: 7000 }, 'done');
      totals.add({ ...total, requests: 3, refusedStreams: 1, samples, naiveRequests: null });
    });
    expect(notes[0]).toMatch(/ {2}sample, not counted$/);
    expect(notes.slice(3)).toEqual([
      '1 request · 7.0 kB · 300 ms · revision 84213',
      'not in these totals: 1 request to plan the read (100 keys, 2.0 kB, 12 ms) and 1 to check for RangeStream',
    ]);
  });

  it('omits the fixed pages comparison when a single key was read', () => {
    const { notes } = report((reporter, totals) => {
      reporter.request({ ...request, operation: 'get', endKey: undefined }, 'done');
      totals.add({ ...total, requests: 1, naiveRequests: 1 });
    });
    expect(notes.join('\n')).not.toContain('fixed page');
    expect(notes).toHaveLength(3);
  });

  it('prints nothing for a list that was refused before any read', () => {
    const { notes } = report((_, totals) => {
      totals.add({ ...total, requests: 0 });
    });
    expect(notes).toEqual([]);
  });

  it('prints nothing but the error when no read succeeded', () => {
    const error = { code: 'unavailable', message: 'connect ECONNREFUSED' };
    const failed = { ...request, keys: 0, matched: 0, bytes: 0, error };
    const nothing = report((reporter, totals) => {
      reporter.request(failed, 'done');
      totals.add({ ...total, requests: 1 });
      totals.failed(error, '');
    });
    expect(nothing.notes).toEqual([]);
    const another = report((reporter, totals) => {
      reporter.request(failed, 'done');
      reporter.request({ ...request, n: 2 }, 'done');
      totals.add({ ...total, requests: 2 });
    });
    expect(another.notes[0]).toMatch(/ {2}unavailable$/);
    expect(another.notes[1]).toMatch(/^ {2}2 {2}list/);
  });

  it('prints nothing after standard output is closed', () => {
    const kept = keptContext();
    const reporter = new Reporter(kept.context, 'json', 0n);
    kept.stop.abort(new StoppedError('pipe'));
    reporter.request(request, 'done');
    expect(kept.notes).toEqual([]);
  });
});

describe('roundTripLine', () => {
  const style = makeStyle(false);
  const long = { ...request, startKey: utf8(`/registry/pods/${'n'.repeat(80)}/the-end\0`) };

  it('prints the whole key in a pipe, and shortens its middle to fit a terminal', () => {
    expect(roundTripLine(long, 1, style)).toContain(`${'n'.repeat(80)}/the-end\\x00`);
    for (const columns of [80, 100, 120, 132]) {
      const line = roundTripLine(long, 1, style, columns);
      expect(textWidth(line)).toBe(columns);
      expect(line).toMatch(/ \/reg.*….*end\\x00$/);
    }
  });

  it('drops columns from the header and the lines on a narrow terminal', () => {
    expect(receiptHeader(style, 80)).not.toMatch(/operation|so far/);
    expect(receiptHeader(style, 120)).toMatch(/operation .* so far/);
    expect(roundTripLine(long, 1, style, 80)).not.toContain('list');
  });

  it('keeps part of the key on a very narrow terminal', () => {
    expect(roundTripLine(long, 1, style, 20)).toMatch(/ \/reg….*\\x00$/);
  });
});
