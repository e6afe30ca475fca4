/** gRPC paths of etcd's methods that this project calls or, in the demo, serves. */
import type { DescMethod } from '@bufbuild/protobuf';
import { Auth, Cluster, KV, Maintenance, Watch } from './generated/rpc_pb';

const pathOf = ({ parent, name }: DescMethod): string => `/${parent.typeName}/${name}`;

export const methods = {
  range: pathOf(KV.method.range),
  rangeStream: pathOf(KV.method.rangeStream),
  put: pathOf(KV.method.put),
  deleteRange: pathOf(KV.method.deleteRange),
  txn: pathOf(KV.method.txn),
  compact: pathOf(KV.method.compact),
  watch: pathOf(Watch.method.watch),
  status: pathOf(Maintenance.method.status),
  memberList: pathOf(Cluster.method.memberList),
  authenticate: pathOf(Auth.method.authenticate),
  userGet: pathOf(Auth.method.userGet),
  roleGet: pathOf(Auth.method.roleGet),
} as const;

export type MethodName = keyof typeof methods;
