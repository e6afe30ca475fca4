import { Hover, languages, MarkdownString } from 'vscode';
import type {
  CancellationToken,
  Disposable,
  DocumentFilter,
  HoverProvider,
  Position,
  TextDocument,
} from 'vscode';
import { failureOfRequest } from '../../common/failure';
import type { LspCaller } from '../../lsp/lspClient';
import { besideLine, familyLines, isFamilyLine, type FamilyLine } from './familyLines';

/** Metrics files, whatever language VS Code assigns them. */
const FILES: readonly DocumentFilter[] = [{ pattern: '**/*.{prom,metrics}' }];

/** What is kept of the document that was hovered over last. */
interface Seen {
  readonly uri: string;
  readonly version: number;
  readonly lines: readonly FamilyLine[];
}

/** Explains a number in a scrape. Sends the server only the lines of the same resource. */
export class MetricHovers implements HoverProvider {
  private seen: Seen | undefined;
  private registration: Disposable | undefined;

  constructor(
    private readonly lsp: LspCaller,
    private readonly log: (text: string) => void,
  ) {}

  /** Hovers appear in files of metrics, and in documents of these languages. */
  setLanguages(ids: readonly string[]): void {
    this.registration?.dispose();
    const selector = [...FILES, ...ids.map((language) => ({ language }))];
    this.registration = languages.registerHoverProvider(selector, this);
  }

  dispose(): void {
    this.registration?.dispose();
  }

  async provideHover(
    document: TextDocument,
    { line }: Position,
    token: CancellationToken,
  ): Promise<Hover | undefined> {
    const { text, range } = document.lineAt(line);
    if (!isFamilyLine(text)) return undefined;

    const beside = besideLine(this.linesOf(document), line);
    if (beside === undefined) return undefined;

    try {
      const hover = await this.lsp.request('etcdList/hoverMetric', beside, token);
      if (hover === null || token.isCancellationRequested) return undefined;
      return new Hover(new MarkdownString(hover.markdown), range);
    } catch (error) {
      const { code, sentence } = failureOfRequest(error);
      if (code !== 'cancelled') this.log(`A hover had no answer. ${sentence}`);
      return undefined;
    }
  }

  private linesOf(document: TextDocument): readonly FamilyLine[] {
    const [uri, { version }] = [document.uri.toString(), document];
    if (this.seen?.uri !== uri || this.seen.version !== version) {
      this.seen = { uri, version, lines: familyLines(document.getText()) };
    }

    return this.seen.lines;
  }
}
