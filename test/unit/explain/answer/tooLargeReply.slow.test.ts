import { expect, it } from 'vitest';
import { exactly } from '#common/text/estimatedFigure';
import { explain } from '#explain/answer/explain';
import { summarize } from '#explain/answer/summary/summary';
import { asked, server } from '../cost/support';

const FAILS = 'This request fails: one reply of etcd is about 4.3 GB, and gRPC allows 2 GiB. Your';

it.each([
  ['1.30', 'secrets', 750_000, 5700, FAILS],
  ['1.30', 'secrets?labelSelector=a', 750_000, 5700, FAILS],
  [
    '1.30',
    'secrets?limit=500&labelSelector=a',
    750_000,
    300_000,
    'This request may fail: one reply of etcd is up to 3',
  ],
  ['1.30', 'secrets', 2 ** 20, 2048, 'This request fails'],
  ['1.30', 'secrets', 2 ** 20 - 1, 2048, 'Your API server'],
  ['1.30', 'secrets?limit=500', 750_000, 5700, 'Your API server'],
  ['1.30', 'secrets?resourceVersion=0', 750_000, 5700, 'Your API server'],
  ['1.34', 'secrets', 750_000, 5700, 'Your API server'],
])(
  'on %s, the answer for %s with %i keys of %i bytes starts with "%s"',
  (version, uri, keys, size, start) => {
    const [request, facts] = [asked(uri), server(version)];
    const basis = { known: { keys, bytesPerKey: exactly(size) }, text: '' };
    const { answer } = summarize({
      explanation: explain(request, facts),
      facts,
      asked: request,
      basis,
    });
    expect(answer.slice(0, start.length)).toBe(start);
  },
);

const NO_STREAM = { rangeStream: { answer: false, because: 'etcd is 3.6' } };

it.each([
  ['1.33', 15_000, 300_000, {}, 'a page of about 3.0 GB'],
  ['1.38', 15_000, 300_000, NO_STREAM, 'a page of about 3.0 GB'],
  ['1.38', 15_000, 300_000, {}, undefined],
  ['1.33', 15_000, 300_000, { watchCache: false }, undefined],
  ['1.33', 7000, 300_000, {}, undefined],
  ['1.33', 750_000, 5700, {}, undefined],
])(
  'on %s, with %i keys of %i bytes and %j, the note on the fill of the cache has: %s',
  (version, keys, size, changed, text) => {
    const [request, facts] = [asked('secrets?limit=5'), { ...server(version), ...changed }];
    const basis = { known: { keys, bytesPerKey: exactly(size) }, text: '' };
    const explanation = explain(request, facts);
    const { notes } = summarize({ explanation, facts, asked: request, basis });
    expect(notes.map((note) => /a page of about [^,]+/.exec(note)?.[0])).toEqual(
      text === undefined ? [] : [text],
    );
  },
);
