/** Replaces names of people, addresses and namespaces. */
import type { RankedGroup } from './rankCallers';

/** Kubernetes components: their names identify no person. */
const COMPONENT = /^system:(?!serviceaccount:|node:)/;

export function callerNames(groups: RankedGroup[], anonymizes: boolean): RankedGroup[] {
  if (!anonymizes) return groups;
  const users = new Numbers('user');
  const addresses = new Numbers('address');
  const namespaces = new Numbers('namespace');
  return groups.map((group) => {
    const { user, agent } = group.caller;
    const isComponent = user === '' || user === 'system:node:*' || COMPONENT.test(user);
    return {
      ...group,
      caller: { user: isComponent ? user : users.of(user), agent },
      addresses: group.addresses.map((address) => addresses.of(address)),
      namespaces: new Map(
        [...group.namespaces].map(([name, count]) => [name && namespaces.of(name), count]),
      ),
    };
  });
}

class Numbers {
  private readonly known = new Map<string, string>();

  constructor(private readonly word: string) {}

  of(text: string): string {
    const name = this.known.get(text) ?? `${this.word}-${this.known.size + 1}`;
    this.known.set(text, name);
    return name;
  }
}
