/** `explain`: which way an API server would serve a query, why, and at what cost. No list is run. */
import { knownGates } from '../../store/cache/versions/gates';
import { cellText } from '../../common/text/escape';
import { mapInTurns } from '../../common/turns';
import { withoutWebTokens } from '../../common/webTokens';
import type { ExplainRequest } from '../../reports/explain/explainRequest';
import { estimateOf } from '../../reports/explain/estimate';
import type { Estimate, StoredKeys } from '../../reports/explain/estimateModel';
import { measureList } from '../../reports/explain/measure';
import { likelyPath } from '../../reports/explain/model';
import { explanationText } from '../../reports/explain/explanationText';
import type { JsonValue } from '../../kube/decode/jsonText';
import { indentedJson } from '../../kube/print/encode';
import type { ExplainPlan } from '../args/plan';
import { ClusterInputs } from '../clusterInputs';
import type { Context } from '../context';
import { noteEmptyRoot } from '../noteEmptyRoot';
import { ExitCode } from '../exit';
import { explainedQueries, type Explained } from '../explain/explainQueries';
import { interruptible } from '../interruptible';
import { noticePrinter } from '../notices';
import { requireEtcd } from '../session';

interface Estimated extends Explained {
  readonly estimate: Estimate | undefined;
}

export async function runExplain(plan: ExplainPlan, context: Context): Promise<ExitCode> {
  const readsObjects = plan.cost.kind === 'measure';
  const inputs = new ClusterInputs(plan, context, { readsObjects, decrypts: readsObjects });
  const estimated = await explainedQueries(plan, context, () => inputs.facts())
    .then((explained) => estimates(explained, plan, inputs, context))
    .finally(() => {
      inputs.close();
    });
  const print = (): string =>
    withoutWebTokens(plan.output === 'json' ? jsonOf(estimated, plan) : textOf(estimated));
  await context.rows.write(await interruptible(print, context.signal));
  return ExitCode.done;
}

/** One after the other: a sample is a load on etcd. */
async function estimates(
  explained: readonly Explained[],
  { cost }: ExplainPlan,
  inputs: ClusterInputs,
  context: Context,
): Promise<Estimated[]> {
  if (cost.kind === 'none') return explained.map((one) => ({ ...one, estimate: undefined }));
  if (cost.kind === 'given') {
    return mapInTurns(explained, (one) => estimated(one, cost.stored), context);
  }
  const options = { signal: context.signal, notice: noticePrinter(context) };
  const source = await inputs.source();
  const access = requireEtcd(source);
  const all: Estimated[] = [];
  for (const one of explained) {
    const { asked } = one;
    const list = asked && (await measureList(asked, access, options));
    if (list?.stored.keys === 0 && !asked?.resource.startsWith('/')) {
      await noteEmptyRoot(source, context);
    }
    all.push(estimated(withAsked(one, list?.asked), list?.stored));
  }
  return all;
}

/** Explains the request again if measuring found the resource's full name. */
function withAsked(one: Explained, asked: ExplainRequest | undefined): Explained {
  if (asked === undefined || asked === one.asked || one.explain === undefined) return one;
  return { ...one, asked, explanation: one.explain(asked) };
}

function estimated(one: Explained, stored: StoredKeys | undefined): Estimated {
  const { asked, explanation } = one;
  const estimate = asked && stored && estimateOf(asked, explanation, stored);
  return { ...one, estimate };
}

function textOf(all: readonly Estimated[]): string {
  if (all.length === 1) return all.map(oneText).join('');
  return all
    .map((one) => `${one.name === '' ? '###' : `### ${cellText(one.name)}`}\n${oneText(one)}`)
    .join('\n');
}

function oneText({ explanation, estimate }: Estimated): string {
  return explanationText(explanation, undefined, estimate);
}

/** One document; an array where a file holds the queries, or a text several of them. */
function jsonOf(estimated: readonly Estimated[], { subject }: ExplainPlan): string {
  const all = estimated.map(({ name, explanation, estimate, facts }) => ({
    ...(name === '' ? {} : { name }),
    way: likelyPath(explanation.trail).end.way,
    gates: knownGates(facts.version, facts.gates),
    ...explanation,
    ...(estimate && { estimate }),
  }));
  const value = subject.kind === 'file' || all.length > 1 ? all : all[0];
  return `${indentedJson(value as unknown as JsonValue)}\n`;
}
