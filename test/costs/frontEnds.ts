/** Asks each front end what the lines cost the user's API server, and reads its figures as a user would. */
import { expect, vi } from 'vitest';
import type { RequestCost } from '#explain/cost/model';
import { casesOf, isKnown, type Amount } from '#protocol/costs/costPlan';
import { amountText } from '#protocol/wording/planFigures';
import { planNote, planSentences } from '#protocol/wording/planSentences';
import { cli } from '#test/processes/cli';
import {
  listOnAnySource,
  query as fullQuery,
  startProcess,
  type Client,
} from '#test/processes/lspClient';
import { connectMcp } from '#test/processes/mcpClient';
import { queryText, TENANT_LINE, type Line, type Yard } from './yard';

export type SourceName = 'etcd' | 'snapshot' | 'context' | 'counters' | 'tenant';

const linesOf = (yard: Yard, source: SourceName): readonly Line[] =>
  source === 'tenant' ? [TENANT_LINE] : yard.lines;

/** Figures as they are shown: `830`, `~830` for an estimate, `100 to 900`, `0 or 830`, or `–` if unknown. */
export interface Shown {
  readonly keys: string;
  readonly scanned: string;
}

export interface Answer {
  readonly figures: readonly Shown[];
  /** All that the user reads. */
  readonly text: string;
}

export const UNKNOWN = '–';

function sourceFlags(yard: Yard, source: SourceName): string[] {
  const { ca, clientCert, clientKey } = yard.certificates;
  const context = ['--context=test', `--kubeconfig=${yard.kubeconfig}`];
  return {
    etcd: [
      `--endpoints=${yard.etcdUrl}`,
      `--cacert=${ca}`,
      `--cert=${clientCert}`,
      `--key=${clientKey}`,
    ],
    snapshot: [`--snapshot=${yard.snapshot}`],
    context,
    counters: [...context, '--server-counters'],
    tenant: ['--context=reader', `--kubeconfig=${yard.kubeconfig}`],
  }[source];
}

async function command(args: string[], yard: Yard, source: SourceName) {
  const result = await cli.run([...args, ...sourceFlags(yard, source)]);
  expect(result.code, result.stderr).toBe(0);
  return result;
}

/** The columns KEYS and SCANNED of the closing table, which drops a column without any figure. */
export async function askRun(yard: Yard, source: SourceName): Promise<Answer> {
  const { stderr } = await command(['run', yard.queryFile(linesOf(yard, source))], yard, source);
  const text = stderr.slice(stderr.search(/^LINE /m));
  const [header = '', ...rows] = text.split('\n', linesOf(yard, source).length + 1);
  const figures = rows.map((row) => {
    const [, ...cells] = row.split(/ {2,}/).filter((cell) => /^ ?[~\d–]/.test(cell));
    const keys = header.includes('KEYS') ? (cells.shift() ?? '') : UNKNOWN;
    const scanned = header.includes('SCANNED') ? (cells.shift() ?? '') : UNKNOWN;
    return { keys, scanned };
  });
  return { figures, text };
}

/** Joins the cases of an answer that depends on what only the server knows. */
function either(cases: readonly Shown[]): Shown {
  const join = (texts: readonly string[]): string =>
    texts.length === 0 || texts.includes(UNKNOWN) ? UNKNOWN : [...new Set(texts)].join(' or ');
  return {
    keys: join(cases.map(({ keys }) => keys)),
    scanned: join(cases.map(({ scanned }) => scanned)),
  };
}

const AMOUNT = /(no|(?:about )?[\d,]+(?: to [\d,]+)?)/.source;

/** Reads `reads no keys from etcd, and scans about 830 Pods in its watch cache`. */
function figuresIn(clause: string): Shown {
  const find = (pattern: string): string =>
    new RegExp(pattern).exec(clause)?.[1]?.replace('no', '0').replace('about ', '~') ?? UNKNOWN;
  const keys = find(`${AMOUNT} keys? from etcd`);
  const isOnlyEtcd = keys !== UNKNOWN && !clause.includes(' and scan');
  return { keys, scanned: isOnlyEtcd ? '0' : find(` and scan\\w* ${AMOUNT} `) };
}

/** Reads the sentence on the user's server, which may be wrapped. */
function figuresOfText(text: string): Shown {
  const sentence = /Your API server.*?\.(?= |$)/.exec(text.replaceAll(/\s+/g, ' '))?.[0] ?? '';
  return either(sentence.split('; ').map(figuresIn));
}

const answerOf = (texts: readonly string[]): Answer => ({
  figures: texts.map(figuresOfText),
  text: texts.join('\n'),
});

/** The sentence on the user's server, which a pipe gets in place of the drawing. */
export async function askGet(yard: Yard, source: SourceName): Promise<Answer> {
  const figures = [];
  const texts = [];
  for (const { args } of linesOf(yard, source)) {
    const { stderr } = await command(['get', ...args.split(' '), '-o', 'name'], yard, source);
    figures.push(figuresOfText(stderr));
    texts.push(stderr);
  }
  return { figures, text: texts.join('\n') };
}

const shownAmounts = (keys: Amount | undefined, scanned: Amount | undefined): Shown => ({
  keys: keys === undefined ? UNKNOWN : amountText(keys),
  scanned: scanned === undefined ? UNKNOWN : amountText(scanned),
});

interface Explained {
  readonly answer: string;
  readonly cost: RequestCost;
}

export async function askExplain(yard: Yard, source: SourceName): Promise<Answer> {
  const args = ['explain', yard.queryFile(linesOf(yard, source)), '--measure', '-o', 'json'];
  const explained = JSON.parse((await command(args, yard, source)).stdout) as Explained[];
  const figures = explained.map(({ cost }) => shownAmounts(cost.etcd.keys, cost.scanned));
  return { figures, text: explained.map(({ answer }) => answer).join('\n') };
}

/** `explain` in a pipe. */
export async function askPipe(yard: Yard, source: SourceName): Promise<Answer> {
  const args = ['explain', yard.queryFile(linesOf(yard, source)), '--measure'];
  const { stdout } = await command(args, yard, source);
  return answerOf(stdout.split(/\n(?=### )/));
}

export async function askMcp(yard: Yard, source: SourceName): Promise<Answer> {
  const { client, call } = await connectMcp(['mcp', ...sourceFlags(yard, source)]);
  try {
    const texts = [];
    for (const { args } of linesOf(yard, source)) {
      const { json } = await call('explain', { query: `kubectl get ${args}` });
      texts.push((json['answers'] as Explained[])[0]?.answer ?? '');
    }
    return answerOf(texts);
  } finally {
    await client.close();
  }
}

async function inEditor(
  yard: Yard,
  source: SourceName,
  ask: (client: Client) => Promise<Answer>,
): Promise<Answer> {
  vi.stubEnv('KUBECONFIG', yard.kubeconfig);
  const client = await startProcess();
  try {
    const { ca, clientCert: cert, clientKey: key } = yard.certificates;
    const connection = { name: 'yard', endpoints: [yard.etcdUrl], tls: { ca, cert, key } };
    const context = source === 'tenant' ? 'reader' : 'test';
    if (source === 'etcd') await client.request('etcdList/connect', { connection });
    else if (source === 'snapshot') {
      await client.request('etcdList/connectSnapshot', { path: yard.snapshot });
    } else await client.request('etcdList/connectContext', { context });

    return await ask(client);
  } finally {
    vi.unstubAllEnvs();
    await client.stop();
  }
}

/** What the language server sends for the lenses and for Run all. */
export const askEditor = (yard: Yard, source: SourceName): Promise<Answer> =>
  inEditor(yard, source, async (client) => {
    const costs = [];
    for (const { args: listId, query } of linesOf(yard, source)) {
      await listOnAnySource(client, query, { listId, follow: true, confirmed: true });
      costs.push(await client.request('etcdList/etcdCost', { listId, hasChart: false }));
    }
    const plans = costs.map(({ plan }) => plan!);
    const figures = plans.map(({ yours }) => {
      const works = casesOf(yours!.lane).map((lane) => (isKnown(lane) ? lane.work : undefined));
      return either(works.map((work) => shownAmounts(work?.keys, work?.scanned)));
    });
    const texts = plans.flatMap((plan) => [...planSentences(plan), planNote(plan)?.text ?? '']);
    return { figures, text: texts.join('\n') };
  });

/** The Explain tab after Measure: the row of the query in the table of Cheaper. */
export const askCheaper = (yard: Yard, source: SourceName): Promise<Answer> =>
  inEditor(yard, source, async (client) => {
    const given = { keys: '', matchRate: '', objectSize: '', clustered: false };
    const summaries = [];
    for (const { query } of linesOf(yard, source)) {
      const params = { query: fullQuery(query), follow: true, measure: true, given };
      const run = { isWalk: true };
      summaries.push((await client.request('etcdList/explainList', { ...params, run })).summary);
    }
    const shown = (text = 'unknown'): string => (text === 'unknown' ? UNKNOWN : text);
    return {
      figures: summaries.map(({ figures }) => ({
        keys: shown(figures?.etcdKeys),
        scanned: shown(figures?.scanned),
      })),
      text: summaries.map(({ answer }) => answer).join('\n'),
    };
  });

/** The hover of each line of a query file. It sends no request, so it may lack figures. */
export const askHover = (yard: Yard, source: SourceName): Promise<Answer> =>
  inEditor(yard, source, async (client) => {
    const lines = linesOf(yard, source);
    const uri = 'untitled:yard.etcdlist';
    const textDocument = { uri, languageId: 'etcdlist', version: 1, text: queryText(lines) };
    await client.notify('textDocument/didOpen', { textDocument });
    const texts = [];
    for (const line of lines.keys()) {
      const params = { textDocument: { uri }, position: { line, character: 1 } };
      const hover = await client.rpc.sendRequest<Hover>('textDocument/hover', params);
      texts.push(
        hover.contents.value.replaceAll(/&#(\d+);/g, (_, code) =>
          String.fromCodePoint(Number(code)),
        ),
      );
    }
    return answerOf(texts);
  });

interface Hover {
  readonly contents: { readonly value: string };
}
