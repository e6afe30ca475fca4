/** The texts that both front ends show for the same error. */
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { describeError } from '#cli/errors/describeError';
import {
  ClusterError,
  KubeconfigFileError,
  StatusError,
  type ClusterErrorKind,
} from '#engine/sources/apiServer/client/errors';
import { systemClock } from '#common/time/clock';
import { EtcdError } from '#engine/etcd/errors';
import { failureOf, isUnreachable } from '#lsp/editor/failures';
import { TokenLoopError } from '#engine/lists/errors';
import { plainRequest } from '#engine/lists/request';
import { ScrapeError } from '#engine/scrape/errors';
import { openSnapshot } from '#engine/sources/snapshot/openSnapshot';
import { inconsistentContinue } from '#engine/store/errorTexts';
import { StoreError } from '#engine/store/errors';
import { TargetError } from '#engine/lists/targets/errors';
import { ListFailedError, type TotalRecord } from '#engine/store/interfaces';
import { keptContext } from '../../cli/support';

const bothTexts = (error: unknown): string[] => [
  failureOf(error).sentence,
  describeError(error).text,
];
const codes = (error: unknown): [string, number] => [
  failureOf(error).code,
  describeError(error).exitCode,
];

/** Matches "etcd", but not the names of our program and its settings. */
const ETCD = /\betcd\b(?!-list)/i;

const refused = (status: number, upstream: string): StatusError =>
  new StatusError(`cannot read /api/v1/pods in context lab: ${status}: ${upstream}`, {
    status,
    reason: '',
    upstream,
    continueToken: '',
  });

describe('an error of an API server', () => {
  it.each<[ClusterErrorKind, string, boolean]>([
    ['unreachable', 'etcd', true],
    ['timeout', 'timeout', true],
    ['overBudget', 'overBudget', false],
    ['login', 'etcd', false],
    ['config', 'badRequest', false],
    ['other', 'badRequest', false],
  ])('of the kind %s has the code %s and exits with 1', (kind, code, unreachable) => {
    const error = new ClusterError('it went wrong', { kind });
    expect(codes(error)).toEqual([code, 1]);
    expect(bothTexts(error)).toEqual(['It went wrong.', 'it went wrong']);
    expect(isUnreachable(error)).toBe(unreachable);
  });

  it.each([
    [401, 'Unauthorized', 'etcd', 'Log in to the cluster again'],
    [403, 'User "kim" cannot list resource "pods"', 'etcd', 'Ask for a role'],
    [403, 'cannot list resource "nodes" at the cluster scope', 'etcd', 'Ask for a role'],
    [403, 'User "system:anonymous" cannot list resource "pods"', 'etcd', 'Log in to the cluster'],
    [429, 'Too many requests.', 'timeout', 'The API server is busy'],
  ])(
    'with status %i shows the text of the server and what to do',
    (status, upstream, code, advice) => {
      const error = refused(status, upstream);
      expect(failureOf(error)).toMatchObject({ code, status });
      expect(describeError(error).exitCode).toBe(1);
      for (const text of bothTexts(error)) {
        expect(text).toContain(`${upstream.replace(/\.$/, '')}. ${advice}`);
        expect(text).not.toMatch(ETCD);
      }
    },
  );

  it.each([
    ['badRequest', 2],
    ['expired', 3],
    ['expiredWithContinue', 3],
    ['tooLargeResourceVersion', 1],
  ] as const)('that became %s does not name etcd', (code, exitCode) => {
    const error = new StoreError({ code, message: 'no', cause: refused(410, 'no') });
    expect(codes(error)).toEqual([code, exitCode]);
    for (const text of bothTexts(error)) expect(text).not.toMatch(ETCD);
  });
});

describe('an error of a snapshot', () => {
  it.each([
    [join(__dirname, 'missing.db'), 'there is no such file'],
    [__dirname, 'it is a folder'],
    [__filename, 'it is not a bbolt database'],
  ])('names the file %s', async (path, why) => {
    const how = { clock: systemClock, signal: new AbortController().signal, byteBudget: 1000 };
    const error: unknown = await openSnapshot(path, how).catch((thrown: unknown) => thrown);
    expect(codes(error)).toEqual(['badRequest', 2]);
    for (const text of bothTexts(error)) {
      expect(text).toContain(`snapshot ${path} cannot be read: ${why}`);
    }
  });

  it('does not say that etcd refused the read', () => {
    const message = 'a value in the file is damaged';
    const cause = new EtcdError({ code: 'other', message, endpoint: 'a.db', isSnapshot: true });
    const text = `Cannot read a.db: ${message}.`;
    expect(bothTexts(new StoreError({ code: 'etcd', message, cause }))).toEqual([text, text]);
  });
});

it.each([
  [new KubeconfigFileError('no such kubeconfig'), 'badRequest', 2],
  [new ScrapeError('it is not text'), 'badRequest', 1],
  [new TokenLoopError(Uint8Array.of(0xff)), 'badRequest', 1],
  [new EtcdError({ code: 'cancelled', message: 'm', endpoint: 'a:1' }), 'cancelled', 1],
])('%s has the code %s and exits with %i', (error, code, exitCode) => {
  expect(codes(error)).toEqual([code, exitCode]);
});

it.each([
  ['permissionDenied', /^The user of this connection may not read .*: this needs a role/],
  ['userEmpty', /^etcd at a:1 requires a user: set "user" /],
  ['authentication', /^etcd at a:1 refused this user name and password\.$/],
] as const)("reports etcd's refusal %s as a refusal", (code, sentence) => {
  expect(failureOf(new EtcdError({ code, message: 'm', endpoint: 'a:1' })).sentence).toMatch(
    sentence,
  );
});

it('keeps the reason at the end of a long message, and hides a JWT in it', () => {
  const token = `${Buffer.from('{"alg":"RS256"}').toString('base64url')}.${'s'.repeat(900)}`;
  const message = `there is no resource "${'x '.repeat(900)}${token}": the closest name is pods`;
  for (const text of bothTexts(new TargetError('unknownResource', message))) {
    expect(text).toContain('a credential)": the closest name is pods');
    expect(text.length).toBeLessThan(600);
  }
});

it.each([
  ['a stream that returned objects', true, 3, true],
  ['a stream that returned nothing', true, 0, false],
  ['pages', false, 3, false],
])('warns of repeated objects only if needed after a 410 of %s', (_, streamed, returned, warns) => {
  const total = { streamed, returned } as TotalRecord;
  const error = new ListFailedError(
    inconsistentContinue('abc', undefined),
    { requests: [], total },
    [],
  );
  const risks = `may miss changes to the earlier pages${warns ? ', and repeat the objects of the stream that broke off' : ''}`;
  expect(failureOf(error).sentence).toMatch(/Run the list again from its first page\.$/);
  const list = plainRequest('pods', '', 0n);
  const invocation = { program: 'etcd-list', argv: ['get', 'pods'], list };
  expect(describeError(error, keptContext({ invocation }).context).text).toContain(
    `(${risks}): etcd-list get pods --continue=abc`,
  );
});

it.each([
  ['recover -n shop --revision=2', false, 'leave out --revision'],
  ['recover -n shop', false, 'run the command again'],
  ['recover -n shop --revision=2', true, 'a.db begins at 5'],
])('says how to go on after a 410 of %s (snapshot: %s)', (words, isSnapshot, advice) => {
  const message = 'a.db begins at 5';
  const cause = new EtcdError({ code: 'compacted', message, endpoint: 'a.db', isSnapshot });
  const error = new ListFailedError(
    new StoreError({ code: 'expired', message: 'too old', cause }),
    { requests: [], total: {} as TotalRecord },
    [],
  );
  const { context } = keptContext({ invocation: { program: 'etcd-list', argv: words.split(' ') } });
  expect(describeError(error, context).text).toContain(`this revision is compacted: ${advice}`);
});

it('says that etcd compacted the revision of an expired token', () => {
  const cause = new EtcdError({ code: 'compacted', message: 'compacted', endpoint: 'a:1' });
  const error = new StoreError({ code: 'expiredWithContinue', message: 'too old', cause });
  expect(failureOf(error).sentence).toContain('etcd compacted its revision');
});
