import { expect, it } from 'vitest';
import { explainRequestOfQuery } from '#explain/ways/explainRequest';
import { UNKNOWN_SERVER } from '#explain/facts/serverFacts';
import { explain } from '#explain/answer/explain';
import { explore } from '#explain/ways/decisionTree';
import { explanationText } from '#explain/answer/explanationText';
import { nothing } from '../../selectors/language/query/support';
import { explained } from './support';

it('shows the steps with their sources, and the alternatives', () => {
  const text = explanationText(explained('list events -n web -l a=b --limit=100'));
  expect(text).toBe(`LIST events in web, labels a=b, limit 100

From etcd, in pages that begin with 100 keys.

Steps of Kubernetes 1.38 (k8s.io/apiserver v0.38.0)
  C1  events have no watch cache by default: every list and get reads etcd.
      [pkg/server/options/etcd.go GetRESTOptions]
  S1  Both a limit of 100 and the selector a=b: never streamed, because etcd cannot apply a selector
      and would not know when the page is full.
      [pkg/storage/etcd3/store.go shouldStream]
  P1  The first page is 100 keys; while fewer than 100 objects match, the next page is twice as
      large, up to 10,000 keys.
      [pkg/storage/etcd3/store.go pagedChunks]
  =>  From etcd, in pages that begin with 100 keys.

Alternatives
  Without a limit: served by etcd, as a stream, most likely (C1, S1, S3).
      One answer has all matching objects, without a continue token. The server holds them all in
      memory at once.
  With resourceVersion=0: served by etcd, in pages (C1, S1, P1).
      Without a watch cache, etcd serves it like a request with no resourceVersion.
  Streamed: served by etcd, as a stream (C1, S1, S3).
      Remove the limit to stream it. One answer then has all matching objects.
  One key: fields metadata.name=NAME: served by etcd, one key (N1, C1, N2).
      At most one object. You need its name; limit and continue token have no effect.
`);
});

it('puts each paragraph on one line for an editor, with the same words', () => {
  const explanation = explained('list events -n web -l a=b --limit=100');
  const lines = explanationText(explanation, Infinity).split('\n');
  expect(lines).toContain(
    '  S1  Both a limit of 100 and the selector a=b: never streamed, because etcd cannot apply a selector and would not know when the page is full.',
  );
  const words = (text: string): string => text.replaceAll(/\s+/g, ' ');
  expect(words(lines.join('\n'))).toBe(words(explanationText(explanation)));
  expect(words(explanationText(explanation, 40))).toBe(words(explanationText(explanation)));
});

it('shows both branches of an unknown condition, the likely one first', () => {
  const text = explanationText(explained('list pods -l a=b --limit=100'));
  expect(text).toContain('Most likely: From the watch cache, at most 100 objects');
  const likely = text.indexOf('Likely, the watch cache of pods is ready');
  const otherwise = text.indexOf('refused with 429 "storage is (re)initializing"');
  expect(likely).toBeGreaterThan(0);
  expect(otherwise).toBeGreaterThan(likely);
  expect(text).toContain('\nWhere it goes to etcd\n');
});

it('uses the singular for a limit of 1', () => {
  for (const asked of ['list pods', 'list events', 'list events -l a=b']) {
    const text = explanationText(explained(`${asked} --limit=1`), Infinity);
    expect(text).toMatch(/\b1 (?:object|key)\b/);
    expect(text).not.toMatch(/\b1 (?:objects|keys)\b/);
  }
});

it('omits the etcd section when no path leads to etcd', () => {
  const text = explanationText(explained('list pods -l a=b --resource-version=0'));
  expect(text).not.toContain('Where it goes to etcd');
});

it('escapes invisible characters in a request, and shortens long values', () => {
  const labelSelector = `a in (${'b'.repeat(50)},\u202eb)`;
  const asked = explainRequestOfQuery({
    ...nothing,
    resource: 'pods',
    limit: '3',
    labelSelector: labelSelector.replace('\u202e', ''),
    fieldSelector: `metadata.name=\u202e${'x'.repeat(1000)}`,
  });
  const text = explanationText(explain(asked, UNKNOWN_SERVER));
  expect(text).toContain('\\u202e');
  expect(text).not.toMatch(/[\p{Cf}\r\t]/u);
  expect(text).not.toContain('x'.repeat(200));
});

it('explores every answer to every question once', () => {
  let runs = 0;
  const question = { rule: 'X', source: '', known: undefined, likely: true, about: '' };
  const trail = explore((context) => {
    runs++;
    const first = context.ask({ ...question, yes: 'a', no: 'not a' });
    context.step({ rule: 'Y', source: '', text: String(first) });
    if (!first) return { way: 'refused', text: 'no' };
    return {
      way: 'watchCache',
      text: context.ask({ ...question, yes: 'b', no: 'not b' }) ? 'b' : 'c',
    };
  });
  const step = (text: string) => ({ rule: 'Y', source: '', text });
  const leaf = (way: string, text: string) => ({ way, text });
  const fork = { rule: 'X', source: '', about: '' };
  expect(trail).toEqual({
    steps: [],
    end: {
      ...fork,
      likely: {
        when: 'a',
        trail: {
          steps: [step('true')],
          end: {
            ...fork,
            likely: { when: 'b', trail: { steps: [], end: leaf('watchCache', 'b') } },
            otherwise: { when: 'not b', trail: { steps: [], end: leaf('watchCache', 'c') } },
          },
        },
      },
      otherwise: { when: 'not a', trail: { steps: [step('false')], end: leaf('refused', 'no') } },
    },
  });
  expect(runs).toBe(5);
});

it('says in the summary when later pages are served another way', () => {
  const first = (query: string, version: '1.32' | '1.37' | '1.38') =>
    explanationText(explained(query, { version }), Infinity).split('\n')[2];
  expect(first('kubectl get secrets -A -l a=b', '1.32')).toBe(
    'Most likely: From the watch cache, at most 500 objects; etcd reads no object. Later pages: From etcd, in pages that begin with 500 keys.',
  );
  expect(first('kubectl get pods -A', '1.38')).not.toContain('Later pages');
  for (const resource of ['pods', 'secrets']) {
    expect(first(`kubectl get ${resource} -A`, '1.37')).toMatch(/from the cache if .* otherwise/);
  }
});
