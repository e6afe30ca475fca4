/** What docs/rules.md says of the Kubernetes versions, as `etcd-list explain` decides for each. */
import { utf8 } from '../../server/common/cluster/bytes';
import { capabilitiesOf } from '../../server/engine/store/cache/versions/capabilities';
import { defaultGates, gatesInVersion } from '../../server/engine/store/cache/versions/gates';
import {
  CHECKED_RELEASES,
  KUBERNETES_VERSIONS,
  type KubernetesVersion,
} from '../../server/engine/store/cache/versions/version';
import type { FeatureGate } from '../../server/protocol/kubernetes';
import { openQueries } from '../../server/selectors/language/openDocument';
import { explain } from '../../server/explain/answer/explain';
import { explainRequestOfQuery } from '../../server/explain/ways/explainRequest';
import { UNKNOWN_SERVER, type ServerFacts } from '../../server/explain/facts/serverFacts';
import {
  isFork,
  type Explanation,
  type ServingOutcome,
  type Trail,
} from '../../server/explain/ways/model';
import { encodeContinue } from '../../server/engine/store/tokens/continueToken';
import { table, type Row } from './markdown';
import { gateMeaning } from './settings';

type Cell = (version: KubernetesVersion) => string;

const row = (title: string, cell: Cell): readonly [string, Cell] => [title, cell];

/** Neighbouring versions that agree in every row share a column. */
function versionTable(what: string, rows: readonly (readonly [string, Cell])[]): string {
  const columns: { first: string; title: string; cells: Row }[] = [];
  for (const version of KUBERNETES_VERSIONS) {
    const cells = rows.map(([, cell]) => cell(version));
    const last = columns.at(-1);
    if (last?.cells.join() === cells.join()) last.title = `${last.first} to ${version}`;
    else columns.push({ first: version, title: version, cells });
  }
  return table(
    [what, ...columns.map(({ title }) => title)],
    rows.map(([title], i) => [title, ...columns.map(({ cells }) => cells[i] ?? '')]),
  );
}

function explained(text: string, facts: Partial<ServerFacts> = {}): Explanation {
  const request = openQueries({ uri: 'docs.etcdlist', text }, {}).queries()[0]?.request;
  if (request === undefined) throw new Error(`Not a request: ${text}`);
  return explain(explainRequestOfQuery(request), { ...UNKNOWN_SERVER, ...facts });
}

/** Takes the likely branch of each fork, unless the other's condition contains one of `unlikely`. */
function ending({ end }: Trail, unlikely: readonly string[] = []): ServingOutcome {
  if (!isFork(end)) return end;
  const isOther = unlikely.some((words) => end.otherwise.when.includes(words));
  return ending((isOther ? end.otherwise : end.likely).trail, unlikely);
}

function outcome(
  version: KubernetesVersion,
  query: string,
  unlikely: readonly string[] = [],
): ServingOutcome {
  const facts = { version, gates: defaultGates(version) };
  return ending(explained(query, facts).trail, unlikely);
}

function answeredBy({ way, refusal }: ServingOutcome): string {
  if (way === 'refused') return String(refusal?.status);
  return way === 'watchCache' ? 'cache' : 'etcd';
}

const answers =
  (query: string, unlikely?: readonly string[]): Cell =>
  (version) =>
    answeredBy(outcome(version, query, unlikely));

const token = encodeContinue(utf8('/pods/web/a\0'), utf8('/pods/'), 7n);
const notReady = ['not ready'];

/** Who serves the next page of a resource that has not changed since etcd's last compaction. */
const withoutWrite: Cell = (version) =>
  answers(
    `list pods --limit=500 --continue=${token}`,
    capabilitiesOf(version).dropsSnapshots ? ['no longer has a snapshot'] : [],
  )(version);

const retryAfter: Cell = (version) => {
  const { text } = outcome(version, 'list pods', notReady);
  return /\d+ to \d+/.exec(text)?.[0] ?? /\d+(?= second)/.exec(text)?.[0] ?? '';
};

const readsFromEtcd: Cell = (version) =>
  outcome(version, 'list events').way === 'etcdStream' ? 'stream' : 'pages';

export function decisions(): string {
  return versionTable('list', [
    row('without `resourceVersion`', answers('list pods')),
    row('… etcd has no progress requests', answers('list pods', ['does not support'])),
    row('… cache more than 3 s behind', answers('list pods', ['within 3 s'])),
    row('… cache not ready', answers('list pods', notReady)),
    row('… `Retry-After` of this 429, in seconds', retryAfter),
    row('… cache not ready, with a limit', answers('list pods --limit=500', notReady)),
    row('next page', answers(`list pods --limit=500 --continue=${token}`)),
    row('… no write since the last compaction', withoutWrite),
    row('`resourceVersion=0`', answers('list pods --resource-version=0')),
    row(
      '`resourceVersionMatch=Exact`',
      answers('list pods --resource-version=7 --resource-version-match=Exact'),
    ),
    row('a get instead, without `resourceVersion`', answers('GET /api/v1/namespaces/web/pods/a')),
    row('how etcd is read', readsFromEtcd),
  ]);
}

export const releases = (): string =>
  KUBERNETES_VERSIONS.map((version) => CHECKED_RELEASES[version]).join(', ');

function stageOf(name: FeatureGate, version: KubernetesVersion): string {
  const gate = gatesInVersion(version).get(name);
  if (gate === undefined) return 'removed';
  return `${gate.stage}, ${gate.locked ? 'locked ' : ''}${gate.on ? 'on' : 'off'}`;
}

/** The versions in which a gate changes, such as "1.33 alpha, off; 1.34 beta, on". */
function stageChanges(name: FeatureGate): string {
  const first = KUBERNETES_VERSIONS.findIndex((version) => gatesInVersion(version).has(name));
  return KUBERNETES_VERSIONS.slice(first)
    .map((version) => ({ version, stage: stageOf(name, version) }))
    .filter(({ stage }, i, all) => stage !== all[i - 1]?.stage)
    .map(({ version, stage }) => `${version} ${stage}`)
    .join('; ');
}

export function gates(): string {
  const names = new Set(
    KUBERNETES_VERSIONS.flatMap((version) => [...gatesInVersion(version).keys()]),
  );
  return table(
    ['gate', 'meaning', 'default from version'],
    [...names].map((name) => [`\`${name}\``, gateMeaning(name), stageChanges(name)]),
  );
}
