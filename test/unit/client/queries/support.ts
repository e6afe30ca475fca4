/** Query files as the language server returns them, and other fixtures. */
import { vi } from 'vitest';
import { Emitter } from '#client/common/emitter';
import type { EditorQueryFile } from '#client/queries/place';
import type { WithHandle } from '#protocol/messages/handle';
import type { ListDone, ListEvent, ListParams, ListQuery } from '#protocol/model';
import type { FileQuery, FileRequest } from '#protocol/queries/queryFiles';
import { listDone } from '#test/lists/scriptedRun';
import type { FakeSource } from '../support';
import { FakeServer, query, total } from '../support';

export const uri = 'file:///a/q.etcdlist';

export function request(extra: Partial<FileRequest> = {}, over: Partial<ListQuery> = {}) {
  return { query: { ...query, ...over }, continueOf: null, follow: false, ...extra };
}

/** Each query has three lines: a separator, the request and a blank line. */
export function fileOf(...requests: readonly (FileRequest | null)[]): EditorQueryFile {
  const queries = requests.map((each, index): FileQuery => ({
    name: index === 0 ? 'first' : '',
    label: index === 0 ? 'first' : `Query ${index + 1}`,
    range: {
      start: { line: index * 3, character: 0 },
      end: { line: index * 3 + 2, character: 0 },
    },
    anchor: {
      start: { line: index * 3 + 1, character: 0 },
      end: { line: index * 3 + 1, character: 4 },
    },
    request: each,
  }));
  return { uri, version: 1, queries };
}

/** The only query of its file. */
export const alone = (only: FileRequest) => ({ file: fileOf(only), index: 0 });

export const row = (name: string, namespace = 'web') => ({
  key: '2f',
  namespace,
  name,
  labels: [['app', 'nginx']] as const,
  created: '2026-11-30T00:00:00Z',
  version: '84213',
  size: 2048,
});

const commands = {
  kubectl: '',
  kubectlRaw: '',
  apiPath: '',
  etcdctl: '',
  etcdList: '',
  queryFile: '',
};

export const done = (over: Partial<ListDone> = {}): ListDone =>
  listDone({ total, commands, ...over });

/** A language server whose lists send these bodies, then end. */
export class ListingServer extends FakeServer {
  readonly listEvents = new Emitter<readonly ListEvent[]>();
  readonly notify = vi.fn(() => Promise.resolve());

  constructor(
    answer: (params: WithHandle<ListParams>, token: FakeSource['token']) => unknown,
    bodies: readonly ListEvent['body'][] = [],
    unlimited = false,
  ) {
    super({
      'etcdList/check': () => ({
        problems: [],
        labelRequirements: 0,
        fieldRequirements: 0,
        unlimited,
      }),
      'etcdList/measure': () => ({ keys: '2', bytes: 20, budget: -1, streams: false }),
      'etcdList/list': (params: WithHandle<ListParams>, token: FakeSource['token']) => {
        const { listId } = params;
        if (bodies.length > 0) {
          this.listEvents.fire(bodies.map((body, seq) => ({ listId, seq, body })));
        }
        return answer(params, token);
      },
    });
  }

  /** Parameters of the lists that were run. */
  get lists(): WithHandle<ListParams>[] {
    return this.asked.flatMap(({ method, params }) =>
      method === 'etcdList/list' ? [params as WithHandle<ListParams>] : [],
    );
  }
}
