/** Asks each front end what the lines cost the user's API server, and reads its figures as a user would. */
import { expect, vi } from 'vitest';
import type { RequestCost } from '#explain/cost/model';
import { casesOf, isKnown, type Amount } from '#protocol/costs/costPlan';
import { amountText } from '#protocol/wording/planFigures';
import { planNote, planSentences } from '#protocol/wording/planSentences';
import { cli } from '#test/processes/cli';
import { listOnAnySource, startProcess } from '#test/processes/lspClient';
import type { Yard } from './yard';

export type SourceName = 'etcd' | 'snapshot' | 'context' | 'counters';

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
  }[source];
}

async function command(args: string[], yard: Yard, source: SourceName) {
  const result = await cli.run([...args, ...sourceFlags(yard, source)]);
  expect(result.code, result.stderr).toBe(0);
  return result;
}

/** The columns KEYS and SCANNED of the closing table, which drops a column without any figure. */
export async function askRun(yard: Yard, source: SourceName): Promise<Answer> {
  const { stderr } = await command(['run', yard.queryFile], yard, source);
  const text = stderr.slice(stderr.search(/^LINE /m));
  const [header = '', ...rows] = text.split('\n', yard.lines.length + 1);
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

/** The sentence on the user's server, which a pipe gets in place of the drawing. */
export async function askGet(yard: Yard, source: SourceName): Promise<Answer> {
  const figures = [];
  const texts = [];
  for (const { args } of yard.lines) {
    const { stderr } = await command(['get', ...args.split(' '), '-o', 'name'], yard, source);
    const sentence = /^Your API server.*$/m.exec(stderr)?.[0] ?? '';
    figures.push(either(sentence.split('; ').map(figuresIn)));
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
  const args = ['explain', yard.queryFile, '--measure', '-o', 'json'];
  const explained = JSON.parse((await command(args, yard, source)).stdout) as Explained[];
  const figures = explained.map(({ cost }) => shownAmounts(cost.etcd.keys, cost.scanned));
  return { figures, text: explained.map(({ answer }) => answer).join('\n') };
}

/** What the language server sends for the lenses and for Run all. */
export async function askEditor(yard: Yard, source: SourceName): Promise<Answer> {
  vi.stubEnv('KUBECONFIG', yard.kubeconfig);
  const client = await startProcess();
  try {
    const { ca, clientCert: cert, clientKey: key } = yard.certificates;
    const connection = { name: 'yard', endpoints: [yard.etcdUrl], tls: { ca, cert, key } };
    if (source === 'etcd') await client.request('etcdList/connect', { connection });
    else if (source === 'context') {
      await client.request('etcdList/connectContext', { context: 'test' });
    } else await client.request('etcdList/connectSnapshot', { path: yard.snapshot });

    const costs = [];
    for (const { args: listId, query } of yard.lines) {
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
  } finally {
    vi.unstubAllEnvs();
    await client.stop();
  }
}
