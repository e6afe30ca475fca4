/** The questions that each tool and its command get. To cover a new fact, add a question that shows it. */
import { basename, join } from 'node:path';
import type { TOOLS } from '#cli/mcp/tools';
import { tokenAt } from '../../../fault/sweep/contextCluster';
import type { FIELDS } from './fields';
import type { SOURCES } from './sources';

export interface Question {
  readonly tool: keyof typeof TOOLS;
  readonly input: Record<string, unknown>;
  /** The same question in a terminal, without the source's flags. Relative paths are those of `writeFiles`. */
  readonly command: readonly string[];
  readonly on: readonly (keyof typeof SOURCES)[];
  /** Set if `explain` hands its input to this command. */
  readonly answeredBy?: keyof typeof FIELDS;
  /** The tool answers with an error. */
  readonly fails?: true;
}

const ALL_KINDS = ['etcd', 'a snapshot', 'a context'] as const;
const OFFLINE = ['no cluster'] as const;
const INCIDENTS = join(import.meta.dirname, '../../../incidents/recorded');
export const READABLE_FOLDERS = [INCIDENTS];

const audit = (file: string, more = {}): Question => ({
  tool: 'audit',
  input: { files: [file], ...more },
  command: ['audit', file],
  on: OFFLINE,
});

const explain = (query: string, on: Question['on']): Question => ({
  tool: 'explain',
  input: { query },
  command: ['explain', query],
  on,
});

const explainFile = (file: string, answeredBy: keyof typeof FIELDS): Question => ({
  ...explain(file, OFFLINE),
  answeredBy,
});

function runList(resource: string, labelSelector = '', fieldSelector = ''): Question {
  const selectors = [`--selector=${labelSelector}`, `--field-selector=${fieldSelector}`];
  return {
    tool: 'run_list',
    input: { resource, labelSelector, fieldSelector, limit: 2 },
    command: ['get', resource, '-A', '--limit=2', ...selectors],
    on: ALL_KINDS,
  };
}

const lint = (path: string): Question => ({
  tool: 'lint',
  input: { paths: [path] },
  command: ['lint', '--verbose', path],
  on: OFFLINE,
});

const QUESTIONS: readonly Question[] = [
  {
    tool: 'overview',
    input: { seconds: 1 },
    command: ['overview', '--interval=1s'],
    on: [...ALL_KINDS, 'a snapshot of a full etcd', "a viewer's context"],
  },

  {
    tool: 'usage',
    input: {},
    command: ['usage'],
    on: ['etcd', 'a snapshot', 'a snapshot of a full etcd', 'a damaged snapshot'],
  },
  // Without --verbose, a context's report has a shorter wording of the same notes.
  {
    tool: 'usage',
    input: {},
    command: ['usage', '--verbose'],
    on: ['a context', "a viewer's context"],
  },
  {
    tool: 'usage',
    input: { resource: 'secrets' },
    command: ['usage', 'secrets'],
    on: ['etcd', 'a snapshot'],
  },
  {
    tool: 'usage',
    input: { exact: true },
    command: ['usage', '--exact'],
    on: ['etcd'],
    fails: true,
  },

  audit('writes.log'),
  audit('logs'),
  audit('cut.log.gz'),
  audit(join(INCIDENTS, 'full-lists.log.gz')),
  // The terminal shows more than five of its callers.
  audit(join(INCIDENTS, 'slow-webhook.log.gz'), { rows: 10 }),
  audit(join(INCIDENTS, 'write-loop.log.gz')),

  explain('kubectl get events -A --chunk-size=50', [...ALL_KINDS, 'no cluster']),
  explain('kubectl get pods -n shop --chunk-size=2', ALL_KINDS),
  explain('GET /api/v1/secrets?labelSelector=app%3Dweb&limit=1', ALL_KINDS),
  explain('GET /api/v1/pods?watch=true', ALL_KINDS),
  explain('GET /api/v1/pods?fieldSelector=spec.color%3Dred', OFFLINE),
  explain('etcdserver: mvcc: database space exceeded', OFFLINE),
  explain('410 Gone', OFFLINE),
  explain(
    'for ns in a b; do\n  kubectl get pods -n $ns\n  ssh h kubectl get nodes\n  kubectl get $1\ndone',
    OFFLINE,
  ),
  explainFile('writes.log', 'audit'),
  explainFile('metrics.txt', 'metrics'),
  explainFile('status.txt', 'usage'),
  explainFile('full.db', 'usage'),
  explainFile('app/secret.yaml', 'lint'),

  runList('secrets'),
  runList('pods', 'app=web'),
  runList('events', '', 'type=Warning'),
  { ...runList('pods', 'spec.nodeName=n1'), on: ['a context'] },
  { ...runList('pods', '', 'status.phase=Running'), on: ['a snapshot'] },
  { ...runList('pods', '', 'spec.color=red'), on: ['etcd', 'a snapshot'], fails: true },
  { ...runList('pods'), on: ['a damaged snapshot'] },

  {
    tool: 'decode_token',
    input: { token: tokenAt('shop/web-0\0') },
    command: ['token', 'decode', tokenAt('shop/web-0\0')],
    on: OFFLINE,
  },

  lint('app'),
  lint('chart'),
  {
    tool: 'lint',
    input: { paths: ['app'], cluster: true },
    command: ['lint', '--verbose', '--live', 'app'],
    on: ALL_KINDS,
  },
  {
    tool: 'lint',
    input: { cluster: true },
    command: ['lint', '--verbose', '--live', '-A'],
    on: [...ALL_KINDS, "a viewer's context"],
  },
];

/** Each question on each of its sources, after a title. */
export const CASES = QUESTIONS.flatMap((question) =>
  question.on.map((source) => {
    const words = question.command.map((word) =>
      word.startsWith(INCIDENTS) ? basename(word) : word,
    );
    return [`${words.join(' ')}, on ${source}`, question, source] as const;
  }),
);
