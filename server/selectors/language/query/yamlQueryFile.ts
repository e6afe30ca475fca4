/** A YAML query file (`*.etcdlist.yaml`): one query per YAML document. */
import { Composer } from 'yaml';
import { thousands } from '#common/text/numbers';
import { LINEAR_YAML } from '#engine/kube/decode/yamlData';
import { yamlTokens } from '#engine/kube/decode/yamlDepth';
import type { Span } from '#engine/kube/selectors/index';
import type { Edit } from '#common/sourceText/span';
import type { CompletionContext } from '../model';
import { type ParsedQuery, CheckedQueryFile } from './checks/checkQueries';
import { documentSpan } from '#common/sourceText/mappedText';
import { trimSpanEnd } from '#common/sourceText/lines';
import { sortTokens } from './editor/semanticTokens';
import type { SemanticToken, QueryDocument, QuerySymbol } from './model';
import { MAX_YAML_LENGTH, MAX_BLOCKS } from './options';
import { completionContext, type CursorContext } from './editor/completion';
import { parseYamlQuery, type ParsedYamlDocument, wordOnEmptyLine } from './forms/yamlQuery';

const EMPTY_CONTEXT: CursorContext = {
  target: { resource: undefined, namespace: undefined },
  fieldNames: [],
  names: [],
};

export class YamlQueryFile extends CheckedQueryFile implements QueryDocument {
  private readonly documents = this.parseDocuments();

  completionContextAt(offset: number): CompletionContext | undefined {
    const at = this.checked.wordAt(offset);
    if (at !== undefined) return completionContext(at.place, offset, at);

    // A document with nothing in it is no query yet.
    const place = this.checked.requestAt(offset) ? undefined : wordOnEmptyLine(this.text, offset);
    return place && completionContext(place, offset, EMPTY_CONTEXT);
  }

  symbols(): readonly QuerySymbol[] {
    return this.queries().map(({ name, span, anchor, request }, i) => ({
      name: name ?? request?.resource ?? `query ${i + 1}`,
      detail: name === undefined ? '' : (request?.resource ?? ''),
      span,
      selectionSpan: anchor,
    }));
  }

  folds(): readonly Span[] {
    return this.queries().flatMap(({ anchor, span }) => {
      const fold = trimSpanEnd(this.text, { start: anchor.start, end: span.end });
      return fold.end > fold.start ? [fold] : [];
    });
  }

  semanticTokens(): readonly SemanticToken[] {
    return sortTokens(this.text, this.checked.semanticTokens);
  }

  /** YAML has formatters of its own. */
  format(): readonly Edit[] {
    return [];
  }

  protected parseQueries(): ParsedQuery[] {
    const units: ParsedQuery[] = [];
    let line = 0;
    let counted = 0;
    for (const document of this.documents) {
      const read = parseYamlQuery(this.text, document);
      if (read === undefined) continue;

      const { request, name } = read;
      line += lineBreaks(this.text, counted, request.anchor.start);
      counted = request.anchor.start;
      const names =
        name === undefined ? [] : [{ text: name.text.text, span: documentSpan(name.text) }];
      const { anchor } = request;
      const [start, , end] = document.range;
      const span = { start, end: Math.min(end, this.text.length) };
      units.push({ span, anchor, line, names, request, diagnostics: [] });
    }

    return units;
  }

  private parseDocuments(): ParsedYamlDocument[] {
    if (this.text.length > MAX_YAML_LENGTH) {
      this.addLimitAt(`This file is too large to check: more than ${MAX_YAML_LENGTH / 1024} KiB.`);
      return [];
    }

    const documents = this.parseYaml();
    const next = documents[MAX_BLOCKS];
    if (next === undefined) return documents;

    this.addLimitAt(`Only the first ${thousands(MAX_BLOCKS)} queries are checked.`, next.range[0]);
    return documents.slice(0, MAX_BLOCKS);
  }

  private parseYaml(): ParsedYamlDocument[] {
    const tokens = yamlTokens(this.text);
    if (tokens === undefined) {
      this.addLimitAt('This file is nested too deeply to check.');
      return [];
    }

    return [...new Composer({ ...LINEAR_YAML, intAsBigInt: true }).compose(tokens)];
  }

  private addLimitAt(message: string, at = 0): void {
    const end = Math.min(this.text.length, at + 1);
    this.addLimit(message, { start: Math.min(at, end), end });
  }
}

function lineBreaks(text: string, start: number, end: number): number {
  return text.slice(start, end).match(/\r\n?|\n/g)?.length ?? 0;
}
