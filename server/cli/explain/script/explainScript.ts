/** Explains the requests of a script, and says why its other lists have no price. */
import { maskMessage } from '#common/secrets/maskSecrets';
import { LineIndex } from '#common/sourceText/lines';
import { mapInTurns } from '#common/time/turns';
import { withoutMarkup } from '#diagnosis/errorLines/cleanPaste';
import type { ExplainedPaste } from '#diagnosis/errorLines/explainErrors';
import { explainTyped } from '#diagnosis/errorLines/explainTyped';
import { whyNoResource } from '#explain/answer/notAList';
import type { ServerFacts } from '#explain/facts/serverFacts';
import { openQueries } from '#selectors/language/openDocument';
import type { Query, QueryDocument } from '#selectors/language/query/model';
import type { QueryFileOptions } from '#selectors/language/query/options';
import { requestHeading } from '#selectors/language/query/blocks/requestHeading';
import { STAND_IN } from '#selectors/language/script/getQueries';
import { readScript, type ScriptPlace } from '#selectors/language/script/scriptGets';
import type { ScriptKind } from '#selectors/language/script/scriptShell';
import type { ExplainPlan } from '../../args/explain';
import { note, type Context } from '../../context';
import { readTextFile, STDIN } from '../../files/readText';
import type { ClusterInputs } from '../../reports/clusterInputs';
import { readContextNamespace } from '../../run/queryContext';
import { interruptible } from '../../terminal/interruptible';
import { explainQuery, NO_PASTE, surprisesOf, type Explained } from '../explainQueries';

export interface ScriptRequest extends Explained {
  readonly place: ScriptPlace;
}

export interface Unpriced {
  readonly line: number;
  readonly whyNot?: string;
  readonly listsEvents?: true;
  readonly isComment?: true;
}

export interface ExplainedScript<Request = ScriptRequest> {
  /** In the order of their lines. */
  readonly requests: readonly Request[];
  readonly unpriced: readonly Unpriced[];
  /** The errors and timings that a Markdown file quotes. */
  readonly paste: ExplainedPaste;
}

interface Found {
  readonly place: ScriptPlace;
  readonly explainer: (facts: ServerFacts) => Explained;
}

/** Contacts a server only once there is a request to explain. */
export async function explainScript(
  kind: ScriptKind,
  plan: ExplainPlan,
  context: Context,
  inputs: Pick<ClusterInputs, 'facts' | 'source'>,
): Promise<ExplainedScript> {
  const { subject, connection } = plan;
  const text =
    subject.kind === 'text'
      ? subject.text
      : await readTextFile(subject.kind === 'file' ? subject.file : STDIN, context);
  const namespace =
    plan.namespace ?? (connection.context && (await readContextNamespace(await inputs.source())));
  const reader = new RequestReader({ namespace, root: connection.root }, context);
  await interruptible(() => reader.read(text, kind), context.signal, text.length);
  const { found, unpriced } = reader;
  for (const each of reader.notes) note(context, each);
  const paste =
    kind === 'markdown'
      ? await interruptible(() => explainTyped(withoutMarkup(text)), context.signal, text.length)
      : NO_PASTE;
  if (found.length === 0) return { requests: [], unpriced, paste };

  const facts = await inputs.facts();
  const explain = ({ place, explainer }: Found): ScriptRequest => {
    const { elsewhere } = place;
    const isOurs = elsewhere?.by === 'context' && elsewhere.name === connection.context?.name;
    if (elsewhere === undefined || isOurs) {
      return { ...explainer(facts), place: { ...place, elsewhere: undefined } };
    }

    // Our source's counts say nothing about another cluster.
    return { ...explainer({ ...facts, stored: new Map() }), place };
  };

  const inOrder = found.toSorted((a, b) => a.place.line - b.place.line);
  return { requests: await mapInTurns(inOrder, explain, context), unpriced, paste };
}

class RequestReader {
  readonly found: Found[] = [];
  readonly unpriced: Unpriced[] = [];
  /** A line with several types would repeat its notes. */
  readonly notes = new Set<string>();

  constructor(
    private readonly options: QueryFileOptions,
    private readonly context: Context,
  ) {}

  read(text: string, kind: ScriptKind): void {
    const { gets, otherLists, mentions, others } = readScript(text, kind);
    for (const get of gets) {
      if ('whyNot' in get) this.unpriced.push({ line: get.line, whyNot: maskMessage(get.whyNot) });
      else for (const query of get.queries) this.addGet(query, get);
    }

    for (const each of [...otherLists, ...mentions]) this.unpriced.push(each);
    for (const place of others) {
      const document = this.open(place.written);
      const count = this.found.length;
      for (const query of document.queries()) this.addOther(query, document, place.written, place);

      const isPriced = this.found.length > count;
      if (place.list && !isPriced) this.unpriced.push({ line: place.line, ...place.list });
    }

    const taken = new Set([...gets, ...otherLists, ...mentions].map(({ line }) => line));
    for (const { line, lastLine } of others) {
      for (let each = line; each <= lastLine; each++) taken.add(each);
    }

    this.addQueryLines(text, taken);
  }

  private addGet(text: string, place: ScriptPlace): void {
    const document = this.open(text);
    const [query] = document.queries();
    if (query === undefined || this.add(query, document, text, place)) return;

    const whyNot =
      query.problem ?? whyNoResource(query.request?.resource ?? '') ?? 'it is too long';
    this.unpriced.push({ line: place.line, whyNot });
  }

  /** Most `curl` commands go to other servers, so one without a request of Kubernetes is no gap. */
  private addOther(query: Query, document: QueryDocument, text: string, place: ScriptPlace): void {
    if (query.request ?? query.sent) this.add(query, document, text, place);
  }

  /** Adds the requests in our own forms, and those of logs, which are no commands of a shell. */
  private addQueryLines(text: string, takenLines: ReadonlySet<number>): void {
    const lines = new LineIndex(text);
    const document = this.open(text);
    for (const query of document.queries()) {
      const { line } = lines.positionAt(query.anchor.start);
      const isTaken = query.form === 'kubectl' || takenLines.has(line);
      if (!isTaken) {
        this.addOther(query, document, text, { line, written: requestHeading(text, query) });
      }
    }
  }

  /** False if the query cannot be sent. */
  private add(query: Query, document: QueryDocument, text: string, place: ScriptPlace): boolean {
    const { resource } = query.request ?? query.sent ?? {};
    if (resource !== undefined && whyNoResource(resource) !== undefined) return false;

    const { diagnostics } = document.analyze();
    const hasVariable = text.includes(STAND_IN) || text.includes('$');
    const namesUser = /\s--(?:as|user|token)\b/.test(place.written);
    const mayDiffer = hasVariable || namesUser || place.elsewhere !== undefined;
    const isSameInLoop = place.isForEach === true && !mayDiffer;
    const origin = { text, isOwn: false, isSameInLoop };
    const explainer = explainQuery(query, diagnostics, origin, this.context);
    if (explainer === undefined) return false;

    this.found.push({ place, explainer });
    for (const each of surprisesOf(query, text)) this.notes.add(`line ${place.line}: ${each}`);
    return true;
  }

  private open(text: string): QueryDocument {
    return openQueries({ uri: 'script.etcdlist', text }, this.options);
  }
}
