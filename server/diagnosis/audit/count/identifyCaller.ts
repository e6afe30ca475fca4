/** Which program sent a request. */
import { counted, thousands } from '#common/text/numbers';
import { isKubernetes } from '#diagnosis/questions/traffic/isKubernetes';

export interface Caller {
  /** The user agent's name, such as `kubectl`. */
  readonly program: string;
  /** The user, where the program's name does not say enough. Else empty. */
  readonly account: string;
  /** The user name. All nodes count as one user. */
  readonly user: string;
  /** Program and version, such as `kubectl/v1.34.3`. */
  readonly agent: string;
}

const words = (text: string): ReadonlySet<string> => new Set(text.trim().split(/\s+/));

/** Tools that people or scripts run. They cannot keep a cache. */
const TOOLS = words('curl helm k9s kubectl oc wget');

/** The defaults of libraries, and common names of binaries, which client-go sends. */
const DEFAULT_AGENTS = words(`
  agent aiohttp apache-httpclient app axios controller controller-manager fabric8-kubernetes-client
  go-http-client got java java-http-client kube-rs kubernetes kubernetes-client main manager mozilla
  node node-fetch okhttp openapi-generator operator python python-httpx python-requests
  python-urllib python-urllib3 rest-client ruby server swagger-codegen undici unknown`);

/** Programs that use a separate account for each of their controllers. */
const MANAGERS = words('cloud-controller-manager kube-controller-manager');

export const isTool = (program: string): boolean => TOOLS.has(program.toLowerCase());

export function identifyCaller(loggedUser: string, userAgent: string): Caller {
  const user = loggedUser.startsWith('system:node:') ? 'system:node:*' : loggedUser;
  const agent = userAgent.split(' ', 1)[0] ?? '';
  const program = programOf(userAgent) || agent || 'unknown';
  return { program, account: accountOf(program, user, userAgent), user, agent };
}

function accountOf(program: string, user: string, userAgent: string): string {
  const word = program.toLowerCase().split(' ', 1)[0] ?? '';

  // Any client can send the user agent of a Kubernetes component, so its user must set it apart.
  const isBorrowed = isKubernetes({ program }) && !isKubernetes({ program, user });
  if (isBorrowed) return user;
  if (!MANAGERS.has(word)) return isTool(word) || DEFAULT_AGENTS.has(word) ? user : '';

  // The server's own log has no users, but the agent ends in the account.
  const account = /\/(system:serviceaccount:[^/]+)$/.exec(userAgent)?.[1] ?? user;
  return account === `system:${word}` ? '' : account;
}

/** The program in a user agent: `kubectl.exe/v1.34.3 (windows/amd64)` is `kubectl`, and `Shop Sync v2` is `Shop Sync`. */
function programOf(userAgent: string): string {
  const name = userAgent.split(/\/| \(| v?\d/, 1)[0] ?? '';
  return name.trim().replace(/\.exe$/, '');
}

export interface Named extends Pick<Caller, 'program' | 'account'> {
  /** For a pool of accounts: their number, and whether `account` impersonates them all. */
  readonly pool?: { readonly users: number; readonly isImpersonated: boolean } | undefined;
}

/** A caller's name: `inventory`, `kubectl (ann)` or `node (ci/a and 39 more)`. */
export const callerName = (named: Named): string =>
  named.account === '' ? named.program : `${named.program} (${accountName(named)})`;

/** The namespace of a service account; empty for any other user. */
export const namespaceOfAccount = (user: string): string =>
  /^system:serviceaccount:([^:/]+):/.exec(user)?.[1] ?? '';

/** Shortens a service account to `namespace/name`, or to the name of a controller. Other users keep their name. */
function shortenAccount(account: string, program: string): string {
  const [, namespace, name] = /^system:serviceaccount:([^:]+):([^:]+)$/.exec(account) ?? [];
  if (name === undefined) return account;

  const isController = MANAGERS.has(program) && namespace === 'kube-system';
  return isController ? name : `${namespace ?? ''}/${name}`;
}

/** Names a caller's account, or its pool of accounts: `ann`, or `ci/a and 39 more`. */
export function accountName({ program, account, pool }: Named): string {
  const short = shortenAccount(account, program);
  if (pool === undefined) return short;

  return pool.isImpersonated
    ? `${short}, for ${counted(pool.users, 'user')}`
    : `${short} and ${thousands(pool.users - 1)} more`;
}
