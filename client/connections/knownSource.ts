import type { SourceId } from '../../server/protocol/sources';

/** A source as menus and the view offer it. Its texts are untrusted. */
export interface KnownSource {
  readonly source: SourceId;
  readonly name: string;
  /** Says what it is: its endpoints, its folder, or its kind. */
  readonly detail: string;
}

export const DEMO: KnownSource = {
  source: { kind: 'demo', id: 'demo' },
  name: 'Demo cluster',
  detail: 'an etcd inside this extension',
};

const ICONS = { etcd: 'vm', demo: 'beaker', snapshot: 'archive', context: 'cloud' } as const;

export const sourceIcon = ({ kind }: SourceId): string => ICONS[kind];

export const sourceKey = ({ kind, id }: SourceId): string => `${kind}:${id}`;
