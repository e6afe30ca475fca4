/** Finds the list in a text that the user pasted into the panel. */
import { maskSecrets } from '#common/secrets/maskSecrets';
import { contains, type Span } from '#common/sourceText/span';
import { cellText } from '#common/text/escape';
import { appliedFilters } from '#common/text/listFilters';
import { thousands } from '#common/text/numbers';
import {
  findSwitchAbove,
  hasContextInPrompt,
  pastedQueryText,
  startsLikeQuery,
} from '#diagnosis/errorLines/pastedText';
import {
  OTHER_KUBECONFIG,
  type FileRequest,
  type PastedRequest,
} from '#protocol/queries/queryFiles';
import type { QueryClient } from '#protocol/queries/queryToExplain';
import { selectionText } from '#protocol/wording/queryText';
import type { Router } from '../requests/router';
import type { DocumentWorker, HeldDocument } from '../language/worker/documentWorker';
import { fileContextOf } from '../queries/fileContext';
import { fileRequestOf } from '../queries/fileRequest';
import { isError, type Diagnostic } from '#selectors/language/diagnostics';
import type { Query } from '#selectors/language/query/model';
import { mentionsList } from '#selectors/language/query/blocks/scriptLines';
import { RUNS_FIRST_LIST } from '#selectors/language/shell/kubectlFlags';

/** The usual alias, at the start of a command. */
const KUBECTL_ALIAS = /(?<=(?:^|[;&]|\$ )[ \t]{0,20})k(?=[ \t])/gm;
/** A list that another command follows on its line. The parser takes one command a line. */
const JOINED_COMMANDS = /^(\s*kubectl\b[^;&\n]{0,500} get [^;&\n]{1,2000})(?:;|&&) *(?=kubectl )/;

/** A query file refuses `kubectl get all`, but the panel takes it and offers all kinds. */
const STAND_IN_FOR_ALL = 'all.kubectl';

const ETCDCTL = /^\s*(?:\$ )?\S*etcdctl\s/;

export function registerPastedRequest(router: Router, worker: DocumentWorker): void {
  let count = 0;
  router.handle('etcdList/pastedRequest', async ({ text }, { signal }) => {
    const read = async (command: string): Promise<Reading> => {
      const uri = `pasted:${++count}`;
      const document = { uri, languageId: 'etcdlist', version: 1, getText: () => command };
      try {
        return await firstRequest(worker, document, text, signal);
      } finally {
        worker.forget(uri);
      }
    };

    const lines = pastedQueryText(text.replaceAll(KUBECTL_ALIAS, 'kubectl'));
    const command = lines.replace(JOINED_COMMANDS, '$1\n');
    const { request, fault } = await read(command);
    if (fault === undefined || command.slice(fault.start, fault.end) !== 'all') return request;

    const again = await read(
      command.slice(0, fault.start) + STAND_IN_FOR_ALL + command.slice(fault.end),
    );
    return 'query' in again.request && again.request.query.resource === 'all'
      ? again.request
      : request;
  });
}

interface Reading {
  readonly request: PastedRequest;
  /** The text that the request's problem is about. */
  readonly fault?: Span | undefined;
}

function pasted(
  { query, context, kubeconfig, usesContextNamespace }: FileRequest,
  warnings: string[],
  client: QueryClient | undefined,
  labelColumns: readonly string[] | undefined,
): PastedRequest {
  if (kubeconfig !== undefined) return { problem: OTHER_KUBECONFIG };

  const { name } = appliedFilters(query).find(({ placeholder }) => placeholder === '') ?? {};
  if (name) {
    return { problem: `The panel has no field for ${name}: run this list in an .etcdlist file.` };
  }

  return {
    query: query.resource === STAND_IN_FOR_ALL ? { ...query, resource: 'all' } : query,
    ...(context !== undefined && { context }),
    ...(usesContextNamespace && { usesContextNamespace }),
    ...(warnings.length > 0 && { warnings }),
    ...(client && { client }),
    ...(labelColumns && { labelColumns }),
  };
}

const NO_FOLLOW = '--follow has no effect in the panel: select Fetch all pages after the first.';

const NO_WATCH = 'Run reads only the first list of a watch. Turn on Watch to follow its changes.';

const SWITCHES =
  'It changes the cluster or namespace: choose that one in the panel, and paste only the command.';

/** Warns of what no run does, and of what the panel does not do. */
function warningsOf(query: Query, diagnostics: readonly Diagnostic[]): string[] {
  const { span, form, request } = query;
  const own = query.warnings ?? [];

  // Do not mask the query's own warnings: in "--token has no effect", "has" would pass for a token.
  const withoutEffect = diagnostics
    .filter((each) => each.code === 'no-effect' && contains(span, each.span.start))
    .filter(({ message }) => !own.includes(message))
    .map(({ message }) => (message === RUNS_FIRST_LIST ? NO_WATCH : maskSecrets(message)));
  const warnings = new Set([...own, ...withoutEffect]);
  if (form === 'list' && request?.paging === 'toEnd') warnings.add(NO_FOLLOW);
  return [...warnings];
}

/** Names the second of several requests by what it selects, since its text may have a credential. */
function droppedText([next, ...later]: readonly Query[]): string[] {
  if (!next) return [];

  const list = next.request && selectionText(fileRequestOf(next.request).query);
  const name = list ? `the one for ${maskSecrets(list)}` : 'the second';
  const more = later.length > 0 ? ` or ${thousands(later.length)} more` : '';
  return [`Only the first command is used, not ${name}${more}.`];
}

/** Prompts shorten and rename contexts, so we read no name from one. The panel adds the open connection. */
function ignoredPromptText({ query: { namespace } }: FileRequest): string {
  const used = namespace === '' ? '' : ` The list uses the namespace "${cellText(namespace)}".`;
  return `Ignored the context and namespace in the pasted prompt.${used}`;
}

async function firstRequest(
  worker: DocumentWorker,
  document: HeldDocument,
  pastedText: string,
  signal: AbortSignal,
): Promise<Reading> {
  const queries = await worker.request(document, 'queries', null, signal);
  const analysis = await worker.request(document, 'analyze', null, signal);
  const diagnostics = analysis.answered ? analysis.value.diagnostics : [];
  const [first, ...others] = queries.answered ? queries.value : [];
  const isSwitchAbove = findSwitchAbove(pastedText, first?.line ?? 0) !== undefined;
  if (isSwitchAbove || first?.changesTarget) return { request: { problem: SWITCHES } };

  if (first?.request !== undefined) {
    const warnings = [...warningsOf(first, diagnostics), ...droppedText(others)];
    const { client } = fileContextOf(first.request, first, document.getText());
    const request = fileRequestOf(first.request);
    const readsCurrentContext = client?.isKubectl === true && request.context === undefined;
    if (readsCurrentContext && hasContextInPrompt(pastedText, first.line)) {
      warnings.push(ignoredPromptText(request));
    }

    return { request: pasted(request, warnings, client, first.request.labelColumns) };
  }

  const reason = diagnostics.find((each) => each.code === 'not-checked' || isError(each));
  const problem = maskSecrets(first?.problem ?? reason?.message ?? 'It has no list request.');
  const command = document.getText();
  const isMeant = startsLikeQuery(command) || mentionsList(command) || ETCDCTL.test(command);
  return { request: isMeant ? { problem } : { problem, isOtherText: true }, fault: reason?.span };
}
