/** The same selectors given to the API server and to `etcd-list get`. */
import type { ApiClient } from './apiServer';
import { qualified, resourcePath, type ServedResource } from './discovery';
import { etcdList } from './etcdList';
import type { Cluster } from './setup';

export const LABEL_SELECTORS = [
  'app',
  '!app',
  'app=web',
  'app!=web',
  'app in (web,mail),n notin (1,2)',
  'rare=',
  'n>3',
  'a,!a',
  // Refused.
  'app in (web',
  'a===b',
  'app=web,,',
  '-bad=x',
  'app=ünï',
  'n>x',
];

export const POD_FIELDS = [
  'metadata.namespace=press,spec.nodeName=rack-1',
  'spec.nodeName=',
  'status.phase!=Running',
  'spec.restartPolicy=Never,spec.nodeName=rack-1',
  'metadata.name=a\\,b',
  '=',
  // Refused.
  'spec.nodeName',
  'metadata.name>a',
  'a=b',
];

/** Field labels that some resource supports, and one that none does. */
const fieldLabels = [
  'metadata.name',
  'metadata.namespace',
  'involvedObject.kind',
  'involvedObject.name',
  'reason',
  'reportingComponent',
  'source',
  'spec.clusterIP',
  'spec.driver',
  'spec.genre',
  'spec.hostNetwork',
  'spec.nodeName',
  'spec.pages',
  'spec.parentRef.name',
  'spec.podName',
  'spec.restartPolicy',
  'spec.schedulerName',
  'spec.serviceAccountName',
  'spec.signerName',
  'spec.type',
  'spec.unschedulable',
  'status.phase',
  'status.podIP',
  'status.replicas',
  'status.successful',
  'type',
  'nothing.of.the.kind',
];

export interface Selection {
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
}

interface Selected {
  /** `NAMESPACE/NAME`. */
  readonly names: readonly string[];
  readonly refusal: string;
}

async function selectedByServer(
  api: ApiClient,
  served: ServedResource,
  selection: Selection,
): Promise<Selected> {
  const query = new URLSearchParams({ ...selection });
  const { status, text } = await api.get(`${resourcePath(served)}?${query.toString()}`);
  const answer = JSON.parse(text) as { message: string; items: readonly NamedObject[] };
  if (status !== 200) return { names: [], refusal: answer.message };
  return { names: answer.items.map(nameOf), refusal: '' };
}

interface NamedObject {
  readonly metadata: { readonly name: string; readonly namespace?: string };
}

const nameOf = ({ metadata: { namespace = '', name } }: NamedObject): string =>
  `${namespace}/${name}`;

async function selectedByUs(
  cluster: Cluster,
  served: ServedResource,
  { labelSelector, fieldSelector }: Selection,
): Promise<Selected> {
  const { code, stdout, stderr } = await etcdList(cluster, [
    'get',
    qualified(served),
    '-o',
    'json',
    ...(labelSelector === undefined ? [] : [`--selector=${labelSelector}`]),
    ...(fieldSelector === undefined ? [] : [`--field-selector=${fieldSelector}`]),
  ]);
  if (code !== 0) return { names: [], refusal: stderr };
  const { items } = JSON.parse(stdout) as { items: readonly NamedObject[] };
  return { names: items.map(nameOf), refusal: '' };
}

/** The field labels that the API server supports for this resource, and a few that it refuses. */
export async function triedFieldLabels(api: ApiClient, served: ServedResource): Promise<string[]> {
  const answers = await Promise.all(
    fieldLabels.map(async (label) => {
      const { refusal } = await selectedByServer(api, served, { fieldSelector: `${label}=x` });
      return { label, isKnown: refusal === '' };
    }),
  );
  const known = answers.filter(({ isKnown }) => isKnown);
  const refused = answers.filter(({ isKnown }) => !isKnown).slice(-3);
  return [...known, ...refused].map(({ label }) => label);
}

/** Returns the differences. Our error must contain the API server's text. */
export async function compareSelection(
  { cluster, api }: { readonly cluster: Cluster; readonly api: ApiClient },
  served: ServedResource,
  selection: Selection,
): Promise<string[]> {
  const [theirs, ours] = await Promise.all([
    selectedByServer(api, served, selection),
    selectedByUs(cluster, served, selection),
  ]);
  const what = JSON.stringify(selection);
  if (theirs.refusal !== '') {
    const isSame = ours.refusal.includes(theirs.refusal);
    return isSame ? [] : [`${what}: "${ours.refusal.trim()}", not "${theirs.refusal}"`];
  }
  if (ours.refusal !== '') return [`${what} is refused: ${ours.refusal.trim()}`];
  const [a, b] = [ours.names.join(' '), theirs.names.join(' ')];
  return a === b ? [] : [`${what} selects "${a}", not "${b}"`];
}
