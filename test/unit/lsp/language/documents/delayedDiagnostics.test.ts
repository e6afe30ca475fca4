/** New marks wait for a pause in typing, and old ones clear at once. */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import { Range } from 'vscode-languageserver/node';
import { DelayedDiagnostics, HOLD_MS } from '#lsp/language/documents/delayedDiagnostics';
import { documentOf, Timers } from '../support';

const OPEN = pathToFileURL(resolve('/a/open.yaml')).href;
const OTHER = pathToFileURL(resolve('/a/other.yaml')).href;

/** An open document that shows these marks. `sent` has the messages of each later notification. */
function showing(...before: string[]) {
  const timers = new Timers();
  const sent: unknown[][] = [];
  const marks = new DelayedDiagnostics(
    ({ diagnostics }) => sent.push(diagnostics.map(({ message }) => message)),
    timers.after,
  );
  const document = documentOf('', OPEN);
  const publish = (messages: string[], uri = OPEN): void => {
    const range = Range.create(sent.length, 0, sent.length, 1);
    marks.publish({ uri, diagnostics: messages.map((message) => ({ range, message })) });
  };
  marks.changed(document);
  publish(before);
  expect(sent.splice(0)).toEqual([before]);
  return { marks, timers, sent, publish, type: () => marks.changed(document) };
}

it.each([OPEN, OTHER])('shows a new mark a second after the last keystroke: %s', (uri) => {
  const { timers, sent, publish, type } = showing();
  for (const message of ['a', 'ap', 'app']) {
    type();
    publish([message], uri);
    timers.pass(HOLD_MS - 1);
  }
  expect(sent).toEqual([]);
  timers.pass(1);
  expect(sent).toEqual([['app']]);
  publish(['app', 'later'], uri);
  expect(sent).toEqual([['app'], ['app', 'later']]);
});

it('clears an old mark at once, and keeps the others', () => {
  const { timers, sent, publish, type } = showing('fixed', 'stays');
  type();
  publish(['new', 'stays', 'stays']);
  expect(sent).toEqual([['stays']]);
  timers.pass(HOLD_MS);
  expect(sent).toEqual([['stays'], ['new', 'stays', 'stays']]);
});

it('holds back a mark that was cleared and returns', () => {
  const { sent, publish, type } = showing('wrong');
  type();
  publish([]);
  publish(['wrong']);
  expect(sent).toEqual([[]]);
});

it('keeps a mark whose message names lines that have moved', () => {
  const { sent, publish, type } = showing('See a.yaml:9 and line 12.');
  type();
  publish(['See a.yaml:10 and line 13.']);
  expect(sent).toEqual([['See a.yaml:10 and line 13.']]);
});

it('never shows a mark that is gone before the pause, however the URI is spelled', () => {
  const { timers, sent, publish, type } = showing();
  type();
  publish(['half-typed'], OTHER);
  publish([], OTHER.replace('other', '%6Fther'));
  timers.pass(HOLD_MS);
  expect(sent).toEqual([[]]);
});

it('drops the marks of an earlier text, even if the next analysis is slow', () => {
  const { timers, sent, publish, type } = showing();
  type();
  publish(['half-typed']);
  type();
  timers.pass(HOLD_MS);
  expect(sent).toEqual([]);
});

it('shows all on request, also those that are still being found', () => {
  const { marks, timers, sent, publish, type } = showing();
  type();
  publish(['held']);
  marks.showAll();
  publish(['found later'], OTHER);
  expect([sent, timers.size]).toEqual([[['held'], ['found later']], 0]);
});

it('leaves no timer, and sends nothing, once it is stopped', () => {
  const { marks, timers, sent, publish, type } = showing();
  type();
  publish(['new']);
  marks.cancelTimer?.();
  expect([timers.size, sent]).toEqual([0, []]);
});
