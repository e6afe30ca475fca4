/** The classes and enums of the fake `vscode`. They keep what they are given, under VS Code's names. */
import { posix } from 'node:path';

export { CancellationTokenSource, Emitter as EventEmitter } from 'vscode-jsonrpc/node';

export const DiagnosticSeverity = { Error: 0, Warning: 1, Information: 2, Hint: 3 };
export const LogLevel = { Trace: 1, Info: 3 };
export const ProgressLocation = { Window: 10, Notification: 15 };
export const QuickPickItemKind = { Separator: -1 };
export const StatusBarAlignment = { Left: 1 };
export const TreeItemCollapsibleState = { None: 0, Collapsed: 1, Expanded: 2 };
export const ViewColumn = { Active: -1, Beside: -2 };

/** A class whose constructor stores its arguments in these fields. */
function classWith(...fields: string[]): new (...values: unknown[]) => object {
  return class {
    [field: string]: unknown;
    constructor(...values: unknown[]) {
      for (const [index, field] of fields.entries()) this[field] = values[index];
    }
  };
}

export const CodeLens = classWith('range', 'command');
export const Diagnostic = classWith('range', 'message', 'severity');
export const Hover = classWith('contents', 'range');
export const Location = classWith('uri', 'range');
export const MarkdownString = classWith('value');
export const McpStdioServerDefinition = classWith('label', 'command', 'args', 'env', 'version');
export const DocumentLink = classWith('range', 'target');
export const SnippetString = classWith('value');
export const TabInputText = classWith('uri');
export const TabInputWebview = classWith('viewType');
export const ThemeColor = classWith('id');
export const ThemeIcon = classWith('id', 'color');
export const TreeItem = classWith('label', 'collapsibleState');

export class Range {
  readonly start;
  readonly end;

  constructor(line: number, character: number, endLine: number, endCharacter: number) {
    this.start = { line, character };
    this.end = { line: endLine, character: endCharacter };
  }
}

/** Unlike VS Code's, it has no authority, and `toString()` escapes nothing. */
export class Uri {
  private constructor(
    readonly scheme: string,
    readonly path: string,
    readonly query = '',
    readonly fragment = '',
  ) {}

  static from(parts: { scheme: string; path: string; query?: string }): Uri {
    return new Uri(parts.scheme, parts.path, parts.query);
  }

  static file(path: string): Uri {
    return new Uri('file', path);
  }

  static parse(text: string): Uri {
    const { protocol, pathname, search } = new URL(text, 'file:///');
    return new Uri(protocol.slice(0, -1), decodeURIComponent(pathname), search.slice(1));
  }

  static joinPath(base: Uri, ...parts: string[]): Uri {
    return new Uri(base.scheme, posix.join(base.path, ...parts));
  }

  with({ fragment }: { fragment: string }): Uri {
    return new Uri(this.scheme, this.path, this.query, fragment);
  }

  get fsPath(): string {
    return this.path;
  }

  toString(): string {
    const start = this.scheme === 'file' ? 'file://' : `${this.scheme}:`;
    return start + this.path + (this.query && `?${this.query}`);
  }
}
