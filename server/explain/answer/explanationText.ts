/** An explanation as plain text, with all its steps. */
import { cellText } from '#common/text/escape';
import { lowerFirst } from '#common/text/sentences';
import { LINE_WIDTH, wrapText } from '#common/text/wrapText';
import type { ServingWay } from '#protocol/costs/estimate';
import type { Chain, ChainStep } from '#protocol/messages/explain';
import type { Estimate } from '#explain/cost/estimateModel';
import { costSummary, estimateText } from './estimate/estimateText';
import {
  isFork,
  likelyPath,
  type Alternative,
  type Explanation,
  type ServingOutcome,
  type Trail,
} from '#explain/ways/model';
import { snapshotBranch } from '#explain/cost/plan';
import { capabilitiesOf } from '#engine/store/cache/versions/capabilities';
import { LATER_PAGES } from './servingText';

const WAYS: Readonly<Record<ServingWay, string>> = {
  watchCache: 'by the watch cache',
  etcdPages: 'by etcd, in pages',
  etcdStream: 'by etcd, as a stream',
  etcdKey: 'by etcd, one key',
  etcdCount: 'by etcd, as a count',
  otherServer: 'by another server',
  refused: 'by nobody: it is refused',
};

/** A line, or a paragraph with the indentation of its first and other lines. */
type Paragraph = string | readonly [text: string, first: string, others: string];

/** The answer, its cost, the steps and the alternatives. An infinite width turns off wrapping. */
export function explanationText(
  explanation: Explanation,
  width = LINE_WIDTH,
  estimate?: Estimate,
  costs: readonly string[] = [],
): string {
  const { request, alternatives } = explanation;
  const output: readonly Paragraph[] = [
    request,
    '',
    [mostLikelyText(explanation), '', ''],
    ...(estimate === undefined ? [] : [costSummary(estimate)]),
    ...notesOnSteps(explanation).map((text): Paragraph => [`Note: ${text}`, '', '']),
    ...costs,
    ...(estimate === undefined ? [] : ['', estimateText(estimate, width).trimEnd()]),
    ...chainsOf(explanation).flatMap(chainLines),
    ...(alternatives.length === 0 ? [] : ['', 'Alternatives']),
    ...alternatives.flatMap(alternativeLines),
    '',
  ];
  const lines = output.flatMap((one) => (typeof one === 'string' ? one : wrapText(...one, width)));
  return lines.join('\n');
}

/** How the first request is served, and the next pages if that differs. */
export function mostLikelyText({ server, trail, following }: Explanation): string {
  const { end } = likelyPath(trail);
  const first = `${isFork(trail.end) ? 'Most likely: ' : ''}${endText(end)}`;

  // If a recent write decides, neither way of the later pages is the likely one.
  const isOpen =
    server &&
    following &&
    capabilitiesOf(server.version).dropsSnapshots &&
    snapshotBranch(following);
  if (isOpen) return `${first} ${LATER_PAGES}.`;

  const later = following && likelyPath(following).end;
  if (later === undefined || later.way === end.way) return first;
  return `${first} Later pages: ${endText(later)}`;
}

function stepsTitle({ server }: Explanation): string {
  if (server === undefined) return 'Steps';
  return `Steps of Kubernetes ${server.version} (k8s.io/apiserver ${server.release})`;
}

export function servedWords(trail: Trail): string {
  return `${WAYS[likelyPath(trail).end.way]}${isFork(trail.end) ? ', most likely' : ''}`;
}

/** The IDs of the rules, such as `C3`, that lead to a request's most likely outcome, each once. */
function rulesOf({ steps, end }: Trail): string[] {
  const here = steps.map(({ rule }) => rule);
  const rest = isFork(end) ? [end.rule, ...rulesOf(end.likely.trail)] : [];
  return [...new Set([...here, ...rest])];
}

/** The titled lists of steps to show: for the request, for the case that it reaches etcd, and for later pages. */
export function chainsOf(explanation: Explanation): Chain[] {
  const chain = (title: string, trail: Trail | undefined): Chain[] =>
    trail ? [{ title, steps: likelySteps(trail), end: endText(likelyPath(trail).end) }] : [];
  return [
    ...chain(stepsTitle(explanation), explanation.trail),
    ...chain('Where it goes to etcd', explanation.atEtcd),
    ...chain('The requests after it, each with a continue token', explanation.following),
  ];
}

/** The server's most likely decisions for a request. Each uncertain one also says what happens otherwise. */
function likelySteps({ steps, end }: Trail): ChainStep[] {
  if (!isFork(end)) return [...steps];

  const { rule, source, about, likely, otherwise } = end;
  const fork: ChainStep = {
    rule,
    source,
    text: `Likely, ${likely.when} (${about}).`,
    otherwise: `Otherwise ${otherwise.when}: ${branchText(otherwise.trail)}`,
  };
  return [...steps, fork, ...likelySteps(likely.trail)];
}

const INNER = ' '.repeat(6);

function chainLines({ title, steps, end }: Chain): Paragraph[] {
  if (steps.length === 0) return [];
  return ['', title, ...steps.flatMap(stepLines), [end, '  =>  ', INNER]];
}

function stepLines({ rule, source, text, otherwise }: ChainStep): Paragraph[] {
  const lines: Paragraph[] = [[text, `  ${rule.padEnd(4)}`, INNER], `${INNER}[${source}]`];
  return otherwise === undefined ? lines : [...lines, [otherwise, INNER, INNER]];
}

function branchText(trail: Trail): string {
  const rules = rulesOf(trail);
  const by = rules.length === 0 ? '' : ` (${rules.join(', ')})`;
  const output = endText(likelyPath(trail).end).replace(/\.$/, '');
  return `${isFork(trail.end) ? 'most likely ' : ''}${lowerFirst(output)}${by}.`;
}

function endText({ text, refusal }: ServingOutcome): string {
  return refusal === undefined ? text : `Refused with ${refusalText(refusal)}: ${text}`;
}

export function refusalText({ status, message }: NonNullable<ServingOutcome['refusal']>): string {
  return `${status === undefined ? '' : `${status} `}"${cellText(message)}"`;
}

function alternativeLines({ title, meaning, trail }: Alternative): Paragraph[] {
  const rules = rulesOf(trail).join(', ');
  return [
    [`${title}: served ${servedWords(trail)} (${rules}).`, '  ', INNER],
    [meaning, INNER, INNER],
  ];
}

/** An explanation's notes. For a watch, adds one that says that the steps shown are those of a list. */
export function notesOnSteps({ notes, isWatch }: Explanation): readonly string[] {
  if (!isWatch) return notes;
  return [...notes, 'This query is a watch. The steps are for a list with the same options.'];
}
