/** A ConfigMap that an operator rewrites all the time, so that its history fills the demo's etcd. */
import { utf8 } from '#common/cluster/bytes';
import type { MvccStore } from '../store/mvcc';
import { manager } from './seedManagers';
import { newest } from './seedPlan';
import type { Seeding } from './seedWriter';

const NAMESPACE = 'payments-prod';
const NAME = 'route-operator-state';
const LEADERS = ['route-operator-0', 'route-operator-1', 'route-operator-2'];
const ROUTES = 700;
/** One round of rewrites for this many Pods makes the history a bit larger than the objects. */
const PODS_PER_ROUND = 24;

/** Rewrites one ConfigMap many times, so that the demo has old revisions. */
export function seedHistory(store: MvccStore, pods: number, { random, out }: Seeding): void {
  const routes = Array.from(
    { length: ROUTES },
    (_, i) => `/v1/merchants/${random.hex(8)}: ledger-api-${i % 12}:8080\n`,
  ).join('');
  const meta = {
    name: NAME,
    namespace: NAMESPACE,
    uid: random.uid(),
    creationTimestamp: newest - 3600,
    labels: [['app.kubernetes.io/name', 'route-operator']] as const,
  };
  const writer = manager('route-operator', 'v1', newest, {
    data: ['.', 'leader', 'routes.yaml'],
    metadata: { labels: ['.', 'app.kubernetes.io/name'] },
  });

  // Three replicas lead in turn, so all revisions share three values and cost no memory.
  const values = LEADERS.map((leader) =>
    out.object('v1', 'ConfigMap', (f) => {
      f.meta(1, meta, writer).map(2, Object.entries({ leader, 'routes.yaml': routes }));
    }),
  );
  const rounds = Math.max(1, Math.round(pods / PODS_PER_ROUND));
  const key = utf8(`/registry/configmaps/${NAMESPACE}/${NAME}`);
  store.putAll(key, Array.from({ length: rounds }, () => values).flat());
}
