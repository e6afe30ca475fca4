/** Requests that every source must answer alike, and the exceptions. */
import { utf8 } from '#common/cluster/bytes';
import type { FailureCode } from '#protocol/messages/failure';
import { encodeContinue } from '#engine/store/tokens/continueToken';

export interface Expected {
  /** Text that the command line must print. */
  readonly text: string;
  readonly failure?: FailureCode;
}

export interface Exception extends Expected {
  readonly why: string;
}

export interface SourceRequest extends Expected {
  /** Arguments of `etcd-list get`. */
  readonly args: string;
  readonly snapshot?: Exception;
  readonly context?: Exception;
}

export const EXIT_CODES: Partial<Record<FailureCode, number>> = {
  badRequest: 2,
  expired: 3,
  expiredWithContinue: 3,
};

/** Older than every object, so that no other test reads at a compacted revision. */
export const COMPACTED_TO = 3;

/** The password of the Secret, as it is stored and decoded. */
export const PASSWORD = /bm90LXNlY3JldA|not-secret/;

export const tokenAfter = (key: string, revision: bigint): string =>
  encodeContinue(utf8(`/${key}\0`), utf8('/'), revision);

const lists = (args: string, text: string): SourceRequest => ({ args, text });
const refuses = (args: string, text: string): SourceRequest => ({
  args,
  text,
  failure: 'badRequest',
});

const onlyEtcd = (why: string): Exception => ({ why, failure: 'badRequest', text: why });

export const REQUESTS: readonly SourceRequest[] = [
  lists('pods -o name', 'pod/web-0'),
  lists('pods -n press', 'NAME AGE REVISION'),
  lists('pods -l app=web,n!=3 --chunk-size=7 -o wide', 'app=web'),
  lists('pods --field-selector=spec.nodeName=rack-2 -o name', 'pod/search-2'),
  lists('pods --limit=2 -o json', '"remainingItemCount": 59'),
  lists('pods --limit=2 -o name', 'for the rest):\n  etcd-list get pods'),
  lists(`pods --continue=${tokenAfter('press/web-0', -1n)} -o name`, 'pod/web-12'),
  lists('pods -l app=none', 'no pods found'),
  lists('pods web-0 -n press -o yaml', 'name: web-0'),
  lists('secret/login -n press -o json', '"password"'),
  lists('secrets -n press -o yaml', 'password: '),
  lists('configmaps -n press -o ndjson', 'settings'),
  lists('nodes -n press -o wide', 'nodes are not namespaced'),
  lists('deploy.app -o name', 'deployment.apps/web'),
  lists('events.events.k8s.io -n press -o name', 'event.events.k8s.io/web.2'),
  {
    ...lists('po -n press -o name', 'pod/web-0'),
    context: {
      why: 'in etcd, a built-in short name reads only the definitions that begin with it',
      text: 'could also match lower priority resource presses',
    },
  },
  lists('horizontalpodautoscalers.v1.autoscaling -o wide', 'cpu: '),
  lists('books -o wide', 'PAGES GENRE'),
  lists('bk -o name', '"bk" is books.press.example.com'),
  lists('Book.v1.press.example.com -o json', '"rate": 1e+21'),
  lists('presses.v1beta1.press.example.com -o yaml', 'press.example.com/v1beta1'),
  lists('press north', 'north'),
  lists('books --field-selector=spec.pages=300 -o name', 'almanac'),
  { args: 'pods gone -n press', failure: 'notFound', text: 'pods "gone" not found' },
  refuses('pods web-0', 'pods are namespaced'),
  refuses('pods -l a=(', '--selector is refused'),
  refuses('pods --field-selector=spec.color=red', 'field label not supported: spec.color'),
  refuses('books --field-selector=spec.price=1', 'selectableFields'),
  refuses('books.v9.press.example.com', 'is not served in version v9: use v1'),
  refuses('horizontalpodautoscalers.v9.autoscaling', 'there is no resource'),
  refuses('boks.press.example.com', 'there is no resource "boks.press.example.com"'),
  refuses('pods --resource-version-match=Exact', 'invalid options'),
  refuses('pods --continue=e30', 'invalid continue token'),
  // Events have no watch cache, which would go on serving a compacted revision for a while.
  ...[
    'events --resource-version=2 --resource-version-match=Exact',
    'events web.1 -n press --resource-version=2 --resource-version-match=Exact',
  ].map((args): SourceRequest => ({
    args,
    failure: 'expired',
    text: '410 Gone',
  })),
  {
    args: `events --continue=${tokenAfter('press/web.1', 2n)}`,
    failure: 'expiredWithContinue',
    text: `--continue=${tokenAfter('press/web.1', -1n)}`,
  },
  {
    args: 'events web.1 -n press --resource-version=99999999',
    failure: 'tooLargeResourceVersion',
    text: 'Too large resource version: 99999999',
  },
  {
    ...lists('/registry/minions/ -o name', 'rack-1'),
    context: onlyEtcd('an API server has no etcd prefixes'),
  },
  {
    ...lists('nodes --stream=off -o name', 'rack-1'),
    context: onlyEtcd('decides by itself whether it streams'),
  },
  {
    ...lists('nodes --skip-unreadable -o name', 'rack-1'),
    context: onlyEtcd('cannot skip unreadable objects'),
  },
  lists('nodes --contains rack-1 -o name', 'rack-1'),
  lists('pods --contains rack-2 -l app -o name', 'pod/search-2'),
  lists('books.press.example.com --contains press -o name', 'book.press.example.com/'),
  lists('secrets --contains not-secret -o name', 'no secrets with this text found'),
  {
    ...refuses('cs -o name', 'there is no resource "cs"'),
    context: { why: 'only an API server has what is not stored', text: 'componentstatus/etcd-0' },
  },
];
