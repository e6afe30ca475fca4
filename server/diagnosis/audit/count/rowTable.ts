/** Finds the row and the group of a request. A full table drops its lighter half. */
import { sum } from '#common/collections/sum';
import type { NonEmpty } from '#diagnosis/questions/traffic/groups';
import { isKubernetes } from '#diagnosis/questions/traffic/isKubernetes';
import { identifyCaller, namespaceOfAccount, type Caller } from './identifyCaller';
import { copied, dropLighter, flatKey, limited, NameCounter } from './keep';
import { findPools } from './pools';
import {
  hasSelector,
  isRead,
  isWrite,
  shapeKey,
  withAnyValues,
  type RequestShape,
} from './requestShape';
import { TallyRow, type Program, type ReadGroup } from './row';
import { noOutcomes, Series, type TimeSpan } from './series';

const MAX_ROWS = 6000;
export const MAX_GROUPS = 20_000;
const MAX_SENDERS = 12_000;
const MAX_INSTANCES = 10_000;
const MAX_AGENTS = 5;
const MAX_PODS = 100;
const MAX_USERS_WITH_GROUPS = 10;
/** A program gets a row for each of this many values of a selector, and one for all others. */
const MAX_SELECTORS = 20;
const MAX_URI_LENGTH = 8000;

/** One user with one user agent. */
export interface TallySender extends Pick<Caller, 'user' | 'agent'> {
  readonly program: Program;
  readonly groupKey: string;
  lastAddress: string;
  lastGroups: string;
  /** As `NAMESPACE/NAME`; empty if the last request named no Pod. */
  lastPod: string;
  /** Its first Pods by name, which saves building `lastPod` for each request. */
  pods: Map<string, string> | undefined;
}

/** The sum of the rows that were dropped. */
export type DroppedRows = Readonly<Record<'reads' | 'writes' | 'others', Series>>;

export function noDroppedRows(): DroppedRows {
  return { reads: new Series(), writes: new Series(), others: new Series() };
}

export class RowTable {
  readonly rows = new Map<string, TallyRow>();
  readonly groups = new Map<string, ReadGroup>();
  readonly dropped = noDroppedRows();
  readonly names = new NameCounter();
  private programs = new Map<string, Program>();
  /** Senders by user agent, then by user. */
  private readonly senders = new Map<string, Map<string, TallySender>>();
  private senderCount = 0;
  private readonly selectors = new Map<string, number>();
  private lastId = 0;

  constructor(
    private readonly span: TimeSpan,
    private readonly maxRows = MAX_ROWS,
  ) {}

  /** Call before each request, so that its row and group are not dropped while in use. */
  makeRoom(): void {
    if (this.rows.size >= this.maxRows) this.dropRows();
    if (this.groups.size >= MAX_GROUPS) this.dropGroups();
    if (this.senderCount >= MAX_SENDERS) this.forgetSenders();
  }

  sender(user: string, userAgent: string, address: string, groups?: string): TallySender {
    const sender = this.senders.get(userAgent)?.get(user) ?? this.addSender(user, userAgent);
    if (groups !== undefined && groups !== sender.lastGroups) {
      const known = sender.program.groups;
      sender.lastGroups = copied(limited(groups));
      if (groups !== '' && known.size < MAX_USERS_WITH_GROUPS) {
        known.set(limited(user), sender.lastGroups);
      }
    }

    if (address === '' || address === sender.lastAddress) return sender;

    sender.lastAddress = copied(limited(address));
    this.names.add(sender.program.addresses, address, MAX_INSTANCES);
    return sender;
  }

  /** Notes the Pod of a sender's request. Its namespace is that of the service account. */
  setPod(sender: TallySender, name: string | undefined): void {
    sender.lastPod =
      name === undefined ? '' : (sender.pods?.get(name) ?? this.addPod(sender, name));
  }

  /** Finds the row of a program and shape; undefined if there is none yet. */
  find(program: Program, shape: RequestShape): TallyRow | undefined {
    const row = this.rows.get(rowKey(program, shape));
    if (row !== undefined || !hasSelector(shape)) return row;
    return this.rows.get(rowKey(program, withAnyValues(shape)));
  }

  /** Finds the row of a request without a user; undefined unless exactly one fits. */
  findAt(address: string, userAgent: string, shape: RequestShape): TallyRow | undefined {
    const rows = new Set<TallyRow>();
    for (const { program } of this.senders.get(userAgent)?.values() ?? []) {
      const row = program.addresses.has(address) ? this.find(program, shape) : undefined;
      if (row !== undefined) rows.add(row);
    }

    return rows.size === 1 ? [...rows][0] : undefined;
  }

  row(program: Program, shape: RequestShape, uri: string): TallyRow {
    const known = this.find(program, shape);
    if (known !== undefined) return known;

    const kept = detached(this.hasManyValues(program, shape) ? withAnyValues(shape) : shape);
    const row = new TallyRow(++this.lastId, program, kept, copied(uri.slice(0, MAX_URI_LENGTH)));
    this.rows.set(rowKey(program, kept), row);
    return row;
  }

  group(row: TallyRow, { user, agent, groupKey }: TallySender): ReadGroup {
    const last = row.lastGroup;
    if (last?.user === user && last.agent === agent) return last;

    const key = flatKey(row.id, groupKey);
    const known = this.groups.get(key);
    if (known !== undefined) return (row.lastGroup = known);

    const group: ReadGroup = {
      row,
      user,
      agent,
      outcomes: noOutcomes(),
      measuredMs: undefined,
      addresses: new Map(),
      namespaces: new Map(),
    };
    this.groups.set(key, group);
    return (row.lastGroup = group);
  }

  /** Makes one program of the accounts that send the same. Call it after the last request. */
  joinAccounts(): void {
    for (const { members, shapes } of findPools([...this.rows.values()])) {
      const program = poolOf(++this.lastId, members);
      for (const [first, ...others] of shapes) {
        const isSame = others.every(({ shape }) => shapeKey(shape) === shapeKey(first.shape));
        const shape = isSame ? first.shape : withAnyValues(first.shape);
        const row = new TallyRow(++this.lastId, program, shape, first.uri);
        for (const each of [first, ...others]) {
          row.addAll(this.span, each);
          each.joinedTo = row;
          this.rows.delete(rowKey(each.program, each.shape));
        }

        this.rows.set(rowKey(program, shape), row);
      }
    }

    for (const group of this.groups.values()) group.row = group.row.joinedTo ?? group.row;
  }

  private hasManyValues(program: Program, shape: RequestShape): boolean {
    if (!hasSelector(shape)) return false;

    const key = rowKey(program, withAnyValues(shape));
    const count = (this.selectors.get(key) ?? 0) + 1;
    this.selectors.set(key, count);
    return count > MAX_SELECTORS;
  }

  private addSender(loggedUser: string, loggedAgent: string): TallySender {
    const [user, userAgent] = [limited(loggedUser), limited(loggedAgent)];
    const caller = identifyCaller(user, userAgent);
    const program = this.programs.get(programKey(caller)) ?? this.addProgram(caller);
    if (user !== '') this.names.add(program.users, user, MAX_INSTANCES);
    if (caller.agent !== '') this.names.add(program.agents, caller.agent, MAX_AGENTS);
    const { agent, user: callerUser } = caller;
    const groupKey = `${agent} ${callerUser}`;
    const sender = {
      user: callerUser,
      agent,
      program,
      groupKey,
      lastAddress: '',
      lastGroups: '',
      lastPod: '',
      pods: undefined,
    };
    const byUser = this.senders.get(userAgent) ?? new Map<string, TallySender>();
    this.senders.set(userAgent, byUser.set(user, sender));
    this.senderCount++;
    return sender;
  }

  private addPod(sender: TallySender, name: string): string {
    const pod = flatKey(namespaceOfAccount(sender.user), name);
    if (sender.program.pods.size >= MAX_PODS) return pod;

    this.names.add(sender.program.pods, pod, MAX_PODS);
    if (sender.program.pods.has(pod)) (sender.pods ??= new Map()).set(copied(name), pod);
    return pod;
  }

  private addProgram({ program: name, account }: Caller): Program {
    const program: Program = {
      id: ++this.lastId,
      program: name,
      account,
      isKubernetes: isKubernetes({ program: name, user: account }),
      users: new Map(),
      agents: new Map(),
      addresses: new Map(),
      groups: new Map(),
      pods: new Map(),
      impersonators: new Map(),
      copies: new Map(),
    };
    this.programs.set(programKey(program), program);
    return program;
  }

  private dropRows(): void {
    const { reads, writes, others } = this.dropped;
    for (const row of dropLighter(this.rows, ({ weight }) => weight)) {
      row.isDropped = true;
      const rest = isWrite(row.shape) ? writes : others;
      (isRead(row.shape) ? reads : rest).addAll(this.span, row.series);
    }

    for (const [key, { row }] of this.groups) if (row.isDropped) this.groups.delete(key);
    this.selectors.clear();
    this.forgetSenders();
  }

  private dropGroups(): void {
    const weigh = ({ outcomes, measuredMs = 0 }: ReadGroup): number =>
      measuredMs + sum(Object.values(outcomes));
    for (const { row } of dropLighter(this.groups, weigh)) row.lastGroup = undefined;
  }

  private forgetSenders(): void {
    const rows = [...this.rows.values()];
    this.programs = new Map(rows.map(({ program }) => [programKey(program), program]));
    this.senders.clear();
    this.senderCount = 0;
  }
}

const rowKey = ({ id }: Program, shape: RequestShape): string => flatKey(id, shapeKey(shape));

const programKey = ({ program, account }: Pick<Caller, 'program' | 'account'>): string =>
  `${program}\n${account}`;

function poolOf(id: number, members: NonEmpty<Program>): Program {
  const all = (name: 'users' | 'agents' | 'addresses' | 'pods' | 'impersonators' | 'copies') =>
    new Map(members.flatMap((member) => [...member[name]]));
  return {
    ...members[0],
    id,
    isPool: true,
    users: all('users'),
    agents: new Map([...all('agents')].slice(0, MAX_AGENTS)),
    addresses: all('addresses'),
    groups: new Map(members.flatMap(({ groups }) => [...groups]).slice(0, MAX_USERS_WITH_GROUPS)),
    pods: all('pods'),
    impersonators: all('impersonators'),
    copies: all('copies'),
  };
}

const detached = (shape: RequestShape): RequestShape => ({
  ...shape,
  verb: copied(shape.verb),
  resource: copied(shape.resource),
  subresource: copied(shape.subresource),
  labelSelector: copied(shape.labelSelector),
  fieldSelector: copied(shape.fieldSelector),
  resourceVersionMatch: copied(shape.resourceVersionMatch),
});
