import { describe, expect, it } from 'vitest';
import { RequestHandler } from '#selectors/language/worker/requestHandler';
import { openDocument } from '#selectors/language/openDocument';
import type { LanguageDocument } from '#selectors/language/languageDocument';
import { EMPTY_ANALYSIS } from '#selectors/language/documentAnalysis';

const document = (version: number, text: string) => ({
  kind: 'text' as const,
  document: { uri: 'a', languageId: 'yaml', version, text },
});

const ask = (
  method: 'analyze' | 'completionContextAt' | 'selectorAt' | 'codeActionsAt',
  params: unknown = null,
  uri = 'a',
) => ({
  kind: 'request' as const,
  id: 7,
  uri,
  method,
  params,
});

class RecordingFile implements LanguageDocument {
  readonly texts: string[];
  constructor(text: string) {
    this.texts = [text];
  }
  update(text: string): void {
    if (text === 'bad') throw new Error('cannot');
    this.texts.push(text);
  }
  analyze() {
    return EMPTY_ANALYSIS;
  }
  completionContextAt(): undefined {
    return undefined;
  }
  codeActionsAt(offset: number) {
    return [{ title: `at ${offset}`, edits: [], isPreferred: false }];
  }
  selectorAt(offset: number): never {
    throw new RangeError(`no selector at ${offset}`);
  }
}

describe('RequestHandler', () => {
  it('opens a document once, updates it, and forgets it', () => {
    const opened: RecordingFile[] = [];
    const handler = new RequestHandler(({ text }) => {
      const file = new RecordingFile(text);
      opened.push(file);
      return file;
    });
    expect(handler.handle(document(1, 'one'))).toBeUndefined();
    handler.handle(document(2, 'two'));
    expect(opened.map(({ texts }) => texts)).toEqual([['one', 'two']]);
    expect(handler.handle(ask('analyze'))).toEqual({ id: 7, result: EMPTY_ANALYSIS });
    expect(handler.handle(ask('codeActionsAt', 3))).toMatchObject({ result: [{ title: 'at 3' }] });
    expect(handler.handle(ask('codeActionsAt', 3, 'another'))).toEqual({ id: 7, result: [] });
    handler.handle({ kind: 'forget', uri: 'a' });
    handler.handle(document(3, 'three'));
    expect(opened.map(({ texts }) => texts)).toEqual([['one', 'two'], ['three']]);
  });

  it('replies with the stack of an error, and reopens a document whose update failed', () => {
    const opened: string[] = [];
    const handler = new RequestHandler(({ text }) => {
      opened.push(text);
      return new RecordingFile(text);
    });
    handler.handle(document(1, 'one'));
    const reply = handler.handle(ask('selectorAt', 3));
    expect(reply).toMatchObject({
      id: 7,
      fault: expect.stringContaining('no selector at 3') as string,
    });
    expect(handler.handle(document(2, 'bad'))).toBeUndefined();
    expect(handler.handle(ask('analyze'))).toMatchObject({
      fault: expect.stringContaining('cannot') as string,
    });
    handler.handle(document(3, 'three'));
    expect(opened).toEqual(['one', 'three']);
  });

  it('finds nothing in a document of an unsupported language', () => {
    const handler = new RequestHandler(() => undefined);
    handler.handle(document(1, 'x'));
    expect(handler.handle(ask('analyze'))).toEqual({ id: 7, result: EMPTY_ANALYSIS });
    expect(handler.handle(ask('completionContextAt', 0))).toEqual({ id: 7, result: undefined });
  });

  it('analyzes queries again when the custom resources change', () => {
    const handler = new RequestHandler(openDocument);
    const text = 'list widgets\n';
    handler.handle({
      kind: 'text',
      document: { uri: 'a', languageId: 'etcdlist', version: 1, text },
    });
    const codes = (): unknown => {
      const reply = handler.handle(ask('analyze')) as {
        result: { diagnostics: { code: string }[] };
      };
      return reply.result.diagnostics.map(({ code }) => code);
    };
    expect(codes()).toEqual(['unknown-resource']);
    const widgets = {
      group: 'example.com',
      plural: 'widgets',
      otherNames: [],
      namespaced: undefined,
      selectablePaths: undefined,
    };
    handler.handle({ kind: 'resources', customResources: [widgets] });
    expect(codes()).toEqual([]);
    handler.handle({ kind: 'resources', customResources: [] });
    expect(codes()).toEqual(['unknown-resource']);
  });

  it('stops a cancelled request, at its start or midway', () => {
    let looks = 0;
    let isStopped = (): boolean => true;
    const handler = new RequestHandler(openDocument, (id) => {
      looks++;
      return id === 7 && isStopped();
    });
    const pods = Array.from(
      { length: 50 },
      (_, i) => `---\napiVersion: v1\nkind: Pod\nmetadata: {labels: {a${i}: b c}}\n`,
    );
    handler.handle(document(1, pods.join('')));
    expect(handler.handle(ask('analyze'))).toEqual({ id: 7, cancelled: true });
    expect(looks).toBe(1);
    isStopped = () => looks > 20;
    expect(handler.handle(ask('analyze'))).toEqual({ id: 7, cancelled: true });
    expect(looks).toBe(21);
    isStopped = () => false;
    const reply = handler.handle(ask('analyze')) as { result: { diagnostics: unknown[] } };
    expect(reply.result.diagnostics).toHaveLength(50);
  });

  it('stops inside one large document and between queries', () => {
    const stopAfter = (most: number) => {
      let looks = 0;
      return new RequestHandler(openDocument, () => ++looks > most);
    };
    const pod = `apiVersion: v1\nkind: Pod\nmetadata: {labels: {a: b}}\nspec: {${'a: b, '.repeat(5_000)}}\n`;
    const within = stopAfter(3);
    within.handle(document(1, pod));
    expect(within.handle(ask('analyze'))).toEqual({ id: 7, cancelled: true });
    const queries = stopAfter(3);
    const text = 'list pods\n###\n'.repeat(10);
    queries.handle({
      kind: 'text',
      document: { uri: 'a', languageId: 'etcdlist', version: 1, text },
    });
    expect(queries.handle(ask('analyze'))).toEqual({ id: 7, cancelled: true });
  });
});
