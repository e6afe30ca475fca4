/** Explains a list for the panel. The cost is estimated from given numbers, or from a sample on request. */
import { isKeyPrefix } from '#common/text/keyPrefix';
import type { ListEstimate } from '#protocol/costs/estimate';
import { explainRequestOf, type ExplainRequest } from '#explain/ways/explainRequest';
import { estimateOf } from '#explain/answer/estimate/estimate';
import { parseStoredKeys } from '#explain/answer/estimate/parseStoredKeys';
import { withoutPages, type Estimate, type StoredKeys } from '#explain/cost/estimateModel';
import { storedText } from '#explain/answer/estimate/estimateText';
import { explain } from '#explain/answer/explain';
import type { SampledList } from '#explain/answer/measure/measure';
import { checkRevision } from '#explain/answer/measure/checkRevision';
import { measureSource } from '#explain/answer/measure/measureSource';
import { likelyPath, type Explanation } from '#explain/ways/model';
import { whyNoResource, whyNotServed } from '#explain/answer/notAList';
import { shownByRun, withShown } from '#explain/ways/shownServer';
import { asSentence } from '#common/text/sentences';
import { requestedResourceOf, type ServedResource } from '#explain/ways/parseRequest';
import {
  mostLikelyText,
  servedWords,
  notesOnSteps,
  chainsOf,
} from '#explain/answer/explanationText';
import { RequestError } from '#engine/lists/errors';
import { readServer } from '#engine/sources/describe/readServer';
import type { ExplainedList, ExplainParams } from '#protocol/messages/explain';
import { badRequest } from '../editor/failures';
import { listedTarget } from '../connections/known/knownTargets';
import { withFileContext } from '../queries/fileContext';
import { onConnection } from '../connections/onConnection';
import type { OpenConnection } from '../connections/openConnection';
import { listSummary } from './listSummary';
import { toListRequest } from '../queries/query';
import type { Router } from '../requests/router';
import { connectionFacts } from '../connections/known/connectionFacts';
import type { Services } from '../requests/services';

export function registerExplainList(router: Router, services: Services): void {
  const { holder, settings } = services;
  router.handle('etcdList/explainList', async (params, call) => {
    await holder.describing;
    const sampled = params.measure
      ? await onConnection(holder.required(), call.signal, async (signal, connection) => {
          await connection.requireSameFile();
          return measureStoredKeys(parseRequest(params, connection), connection, services, signal);
        })
      : undefined;
    const stored = params.measure ? sampled?.stored : parseGivenKeys(params);

    // Measuring looks up the resource and the API server.
    const asked = parseRequest(params, call.connection);
    const { isWalk = false, served } = params.run ?? {};
    const ofRun = served?.workedOut && shownByRun({ ...asked, toEnd: isWalk }, served.workedOut);
    const facts = connectionFacts(holder, settings.current, params.inLog);
    const known = withShown(facts, ofRun ?? sampled?.shown);
    const explanation = explain(asked, known);
    const estimate = stored && estimateOf(asked, explanation, stored);
    const { versionFrom } = known;
    const readsAllPages = params.inFile?.client?.toEnd === true;
    const explained = { explanation, facts: known, asked, stored, readsAllPages };
    const { exceptions, ...summary } = listSummary(explained, params.run);
    return {
      ...explanationResult(explanation, estimate),
      exceptions,
      summary,
      ...(explanation.server && { versionFrom }),
    };
  });
}

function parseRequest(
  { query, follow, inFile, run }: ExplainParams,
  connection: OpenConnection | undefined,
): ExplainRequest {
  const request = toListRequest(query, follow);
  if (request.resource === '') throw new RequestError({ kind: 'noResource' });

  const { why: reason, message } = run?.served?.workedOut ?? {};
  const server = reason === 'otherServer' && { servedBy: reason, definitionError: message };
  const why = whyNoResource(request.resource) ?? whyNotServed({ ...request, ...server });
  if (why !== undefined) throw badRequest(asSentence(why));

  const asked = withFileContext(explainRequestOf(request), inFile);
  return { ...asked, ...knownResource(request.resource, connection) };
}

/** Adds the full name and scope if the connection knows the resource. */
function knownResource(word: string, connection: OpenConnection | undefined): ServedResource {
  const { name, isCustom, mayBeCustom } = requestedResourceOf({ resource: word });
  if (connection === undefined || isKeyPrefix(word) || !(isCustom || mayBeCustom)) {
    return { resource: word };
  }

  const target = listedTarget(word, connection);

  // Until the cluster is known to serve this built-in resource, the name may be a custom one.
  const isAssumed = target?.name === name && mayBeCustom && !connection.servedBuiltIns.has(name);
  if (target === undefined || isAssumed) return { resource: word };
  return { resource: target.name, namespaced: target.namespaced, path: target.path };
}

async function measureStoredKeys(
  asked: ExplainRequest,
  connection: OpenConnection,
  { holder, settings }: Services,
  signal: AbortSignal,
): Promise<SampledList | undefined> {
  const { source } = connection;

  // The cluster may have been upgraded since we connected, and that brief read may have failed.
  if (source.etcd) {
    connection.serverDescription = await readServer(source, { signal, isThorough: true });
  }

  const known = connectionFacts(holder, settings.current);
  const options = { signal, notice: () => undefined };
  const measure = async (): Promise<SampledList | undefined> =>
    checkRevision(await measureSource(asked, source, known, options), source, signal);
  const list = await (connection.turns?.sample(measure, signal) ?? measure());
  const why = list && whyNotServed(list.asked);
  if (why !== undefined) throw badRequest(why);
  return list;
}

function parseGivenKeys({ given: texts }: ExplainParams): StoredKeys | undefined {
  const stored = parseStoredKeys(texts);
  if (typeof stored === 'string') throw badRequest(stored);
  return stored;
}

function explanationResult(
  explanation: Explanation,
  estimate: Estimate | undefined,
): Omit<ExplainedList, 'summary' | 'exceptions'> {
  const { request, trail, alternatives } = explanation;
  const { end } = likelyPath(trail);
  return {
    request,
    notes: notesOnSteps(explanation),
    way: end.way,
    served: mostLikelyText(explanation),
    chains: chainsOf(explanation),
    alternatives: alternatives.map(({ title, meaning, trail: other }) => ({
      title,
      served: servedWords(other),
      meaning,
    })),
    ...(estimate && { estimate: estimateResult(estimate) }),
  };
}

function estimateResult(estimate: Estimate): ListEstimate {
  const { stored, assumptions, rows } = estimate;
  return {
    stored: storedText(stored),
    assumptions,
    rows: rows.map(withoutPages),
  };
}
