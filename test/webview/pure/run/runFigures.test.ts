/** What the panel says of a run that went on, that cannot go on, or that filled the watch cache. */
import { isValidElement, type ComponentChildren, type FunctionComponent } from 'preact';
import { expect, it, vi } from 'vitest';
import { defaultQuery, type ListDone } from '#protocol/model';
import type { Controller } from '../../../../webview/panel/controller';
import { givenByRun } from '../../../../webview/panel/explain/estimateFromRun';
import { freshRun, type Run } from '../../../../webview/panel/run/run';
import { afterDone } from '../../../../webview/panel/run/runEvents';
import { requestsWithFixedPages } from '../../../../webview/panel/run/whyRun';
import { initialState } from '../../../../webview/panel/state/state';
import { Footer } from '../../../../webview/panel/views/rows/footer';
import { TotalsView } from '../../../../webview/panel/views/run/totals';
import * as data from '../../support/data';

// The library needs a browser.
vi.mock('@vscode/webview-ui-toolkit', () => ({}));

const ended = (over: Partial<ListDone>): Run =>
  afterDone(freshRun('a', defaultQuery, false), 'a', data.done(over));

const viewOf = (run: Run) => ({
  state: { ...initialState(), run },
  controller: {} as unknown as Controller,
});

/** The texts of a view, and of the one component in it that has this name. */
function textsIn(node: ComponentChildren, component: string): string[] {
  if (Array.isArray(node)) {
    return node.flatMap((each: ComponentChildren) => textsIn(each, component));
  }

  if (!isValidElement(node)) return typeof node === 'string' ? [node] : [];

  const { type, props } = node;
  const isNamed = typeof type === 'function' && type.name === component;
  return textsIn(isNamed ? (type as FunctionComponent)(props) : props.children, component);
}

it.each([
  [false, '100 requests'],
  [true, 'at least 100 requests'],
])('says what fixed pages would need, if the run went on: %s', (isContinued, text) => {
  expect(requestsWithFixedPages({ ...ended({}), isContinued })).toBe(text);
});

it.each([
  ['/registry/', 'shop', ''],
  ['/registry/', '', '100 requests'],
  ['pods', 'shop', '100 requests'],
])('compares %s in the namespace "%s" with fixed pages: "%s"', (resource, namespace, text) => {
  const query = { ...defaultQuery, resource, namespace };
  expect(requestsWithFixedPages({ ...ended({}), query })).toBe(text);
});

it.each([
  [false, '9901'],
  [true, undefined],
])('takes the examined keys for all keys, unless the run went on: %s', (isContinued, keys) => {
  const run = ended({ total: data.total({ continue: '', requests: 1 }) });
  const requests = [{ ...data.request(1, { matched: 100 }), ended: true }];
  expect(givenByRun({ ...run, requests, isContinued })?.keys).toBe(keys);
});

it('names the read that filled the watch cache', () => {
  const run = ended({ total: data.total({ servedBy: 'watchcache', cacheFill: 50 }) });
  const texts = textsIn(TotalsView(viewOf(run)), 'Details');
  expect(texts.join()).toContain('50 keys from etcd to fill the watch cache');
});

it('says on its buttons that a run without a token lists again', () => {
  const run: Run = { ...freshRun('a', defaultQuery, false), phase: 'stopped' };
  const footer = Footer({ ...viewOf(run), shownTable: () => ({ rows: [], columns: [] }) });
  expect(textsIn(footer, 'NextPage')).toEqual(
    expect.arrayContaining(['List again', 'Relist all pages']),
  );
});
