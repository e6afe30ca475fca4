/** Asks each front end what the lines cost the user's API server, and reads its figures as a user would. */
import { expect, vi } from 'vitest';
import type { Figure } from '#common/text/estimatedFigure';
import { cli } from '#test/processes/cli';
import { listOnAnySource, startProcess } from '#test/processes/lspClient';
import { LINES, type Yard } from './yard';

export type SourceName = 'etcd' | 'snapshot' | 'context' | 'counters';

/** Figures as they are shown: `830`, `~830` for an estimate, or `–` if unknown. */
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
  const [header = '', ...rows] = text.split('\n', LINES.length + 1);
  const figures = rows.map((row) => {
    const cells = [...(row.match(/(?<=^ *\d+ +\S+ .*)(?:~?\d[\d,]*|–)/g) ?? [])];
    const keys = header.includes('KEYS') ? (cells.shift() ?? '') : UNKNOWN;
    const scanned = header.includes('SCANNED') ? (cells.shift() ?? '') : UNKNOWN;
    return { keys, scanned };
  });
  return { figures, text };
}

/** The sentence below the totals. It leaves out a figure that is 0. */
export async function askGet(yard: Yard, source: SourceName): Promise<Answer> {
  const texts = [];
  for (const { args } of LINES) {
    const { stderr } = await command(['get', ...args.split(' '), '-o', 'name'], yard, source);
    texts.push(
      /^.*(?:API server:|API server keeps|Kubernetes 1\.\d\d).*$/m.exec(stderr)?.[0] ?? '',
    );
  }
  const figures = texts.map((text) => {
    const keys = /(?:reads|takes \d+ requests? and) (~?[\d,]+) keys/.exec(text)?.[1];
    const scanned = /scans (~?[\d,]+) /.exec(text)?.[1];
    // On a context, all figures are worked out, and the last are for a server without a cache.
    if (source === 'context') {
      const mark = (figure?: string) => (figure ? figure.replace(/^~?/, '~') : UNKNOWN);
      return { keys: mark(/reads (~?[\d,]+) keys/.exec(text)?.[1]), scanned: mark(scanned) };
    }
    if (keys === undefined && scanned === undefined) return { keys: UNKNOWN, scanned: UNKNOWN };
    return { keys: keys ?? '0', scanned: scanned ?? '0' };
  });
  return { figures, text: texts.join('\n') };
}

const shown = (figure: number | undefined, isEstimate: boolean | undefined): string =>
  figure === undefined ? UNKNOWN : `${isEstimate ? '~' : ''}${Math.round(figure)}`;

interface Explained {
  readonly answer: string;
  readonly cost: { etcd: { keys?: Figure }; scanned?: Figure; otherwise?: object };
}

export async function askExplain(yard: Yard, source: SourceName): Promise<Answer> {
  const args = ['explain', yard.queryFile, '--measure', '-o', 'json'];
  const explained = JSON.parse((await command(args, yard, source)).stdout) as Explained[];
  const figures = explained.map(({ answer, cost }) => {
    // The answer says so if the figures depend on a condition, or are for another server.
    const hasCondition = cost.otherwise !== undefined || answer.includes('does not hold');
    const show = (figure?: Figure) =>
      shown(figure?.likely, hasCondition || figure?.low !== figure?.high);
    return { keys: show(cost.etcd.keys), scanned: show(cost.scanned) };
  });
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
    else if (source === 'context')
      await client.request('etcdList/connectContext', { context: 'test' });
    else await client.request('etcdList/connectSnapshot', { path: yard.snapshot });

    const costs = [];
    for (const { args: listId, query } of LINES) {
      await listOnAnySource(client, query, { listId, follow: true, confirmed: true });
      costs.push(await client.request('etcdList/etcdCost', { listId, hasChart: false }));
    }
    const figures = costs.map(({ cluster }) => {
      const { keys, scanned, isWorkedOut } = cluster?.cases[0]?.work ?? {};
      return { keys: shown(keys, isWorkedOut), scanned: shown(scanned, isWorkedOut) };
    });
    return { figures, text: costs.map(({ summary }) => summary).join('\n') };
  } finally {
    vi.unstubAllEnvs();
    await client.stop();
  }
}
