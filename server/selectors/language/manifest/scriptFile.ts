/** A shell script or a Makefile. It is checked as the `run` step of a CI file is. */
import { Pair, Scalar, YAMLMap } from 'yaml';
import type { CodeAction } from '../diagnostics';
import type { DocumentAnalysis } from '../documentAnalysis';
import type { LanguageDocument } from '../languageDocument';
import type { CompletionContext, SelectorInfo } from '../model';
import { builtInSelectableFields } from '../selectors/selectableFields';
import { YamlTree } from '../yaml/yamlTree';
import { checkTextSelectors } from './checks/checkTextSelectors';
import { ActionFinder } from './editing/codeActions';
import { CompletionFinder, CURSOR_MARK } from './editing/completion';
import { DiagnosticCollector } from './diagnosticCollector';
import { MANIFEST_LIMITS } from './limits';
import { narrowestAt } from './fields/selectorInfo';
import type { SelectableFieldLookup } from './checks/textSelectors';
import { normalizeLineBreaks } from '../yaml/templates';

export class ScriptFile implements LanguageDocument {
  constructor(
    private text: string,
    private readonly isMakefile: boolean,
    private readonly customFields: SelectableFieldLookup,
  ) {}

  update(text: string): void {
    this.text = text;
  }

  analyze(): DocumentAnalysis {
    const { text } = this;
    const tree = this.asStep(text);
    const collector = new DiagnosticCollector(tree, MANIFEST_LIMITS.diagnosticsPerFile);
    const fields = (name: string) => this.customFields(name) ?? builtInSelectableFields(name);
    checkTextSelectors(collector, { text, objects: [], mayHaveTextSelectors: true, fields });
    const { diagnostics, omitted, selectors } = collector;
    return { diagnostics, omitted, selectors, selectorCount: selectors.length };
  }

  completionContextAt(offset: number): CompletionContext | undefined {
    const marked = this.text.slice(0, offset) + CURSOR_MARK + this.text.slice(offset);
    return new CompletionFinder(this.asStep(marked), offset, false).find({});
  }

  selectorAt(offset: number): SelectorInfo | undefined {
    return narrowestAt(this.analyze().selectors, offset);
  }

  codeActionsAt(offset: number): CodeAction[] {
    return new ActionFinder(this.asStep(this.text), offset, []).find({});
  }

  private asStep(written: string): YamlTree {
    const lines = normalizeLineBreaks(written);
    const text = this.isMakefile ? shellOfMakefile(lines) : lines;
    const script = new Scalar(text);
    script.range = [0, text.length, text.length];
    const step = new YAMLMap();
    step.items.push(new Pair(new Scalar('run'), script));
    const syntax = { validUntil: text.length, fault: undefined };
    return new YamlTree(step, { text, templates: [] }, syntax);
  }
}

const blank = (text: string): string => ' '.repeat(text.length);
/** Turns a recipe's prefix into a line break. make drops it, so a here-document's delimiter may follow it. */
const lineStart = (prefix: string): string => '\n'.padStart(prefix.length);

/** A rule up to the recipe on its own line. */
const RULE = /^[^\t#=:;][^#=:;]*:[^#=;]*;/;
/** What may come before a command, also a variable that stands for `@`. */
const PREFIX = /^(?:[\s@+-]|\$[({](?!KUBECTL\b)\w+[)}](?=[\w$@]))+/;
/** make drops this tab, so the word goes on. A variable in its place marks the word as unknown. */
const SPLIT_WORD = /(?<=[,=])\\\r?\n\t(?=\S)/g;

/** Turns a Makefile into a shell script, in which `$(KUBECTL)` is kubectl. */
const shellOfMakefile = (text: string): string =>
  recipesOf(text).replace(/\$[({]KUBECTL[)}]/g, (variable) => 'kubectl'.padEnd(variable.length));

/** Keeps a Makefile's recipes and its calls of `shell`, each at its offset, and blanks the rest. */
export function recipesOf(text: string): string {
  return text
    .replace(SPLIT_WORD, (gap) => '$'.padEnd(gap.length, '_'))
    .split(/(?<!\\\r?)\n/)
    .map((line) => {
      const isRun = line.startsWith('\t') || RULE.test(line) || line.includes('$(shell');
      return isRun && !/\$\((?:info|warning|error)\s/.test(line)
        ? line.replace(RULE, blank).replace(PREFIX, lineStart)
        : blank(line);
    })
    .join('\n')
    .replace(/\$[@<^*?%+\d]/g, () => '$_');
}
