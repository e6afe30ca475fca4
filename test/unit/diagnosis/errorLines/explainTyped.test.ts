import { describe, expect, it } from 'vitest';
import { explainPaste } from '#diagnosis/errorLines/explainErrors';
import { explainTyped } from '#diagnosis/errorLines/explainTyped';
import { STATUSES } from '#diagnosis/reasons/statuses';

const reasonsOf = (text: string): string[] => explainTyped(text).errors.map(({ reason }) => reason);

describe('a status', () => {
  it.each(STATUSES)(
    '$code gets each of its causes, by code and by name',
    ({ code, name, causes }) => {
      for (const text of [String(code), name, name.replaceAll(' ', ''), `${code} ${name}`]) {
        expect(reasonsOf(text)).toEqual(causes);
      }
    },
  );

  it('lists the expired token first for 410', () => {
    expect(explainTyped('410').errors[0]?.summary).toContain('continue token expired');
  });

  it.each([
    ['http/1.1 403 FORBIDDEN\r\n', 403],
    ['ApiException: (410)\nReason: Gone', 410],
    ['Error from server (Expired)', 410],
    ['`429`', 429],
    ['what does a 504 mean?', 504],
    ['HTTP/2 503\r\ndate: Mon, 02 Mar 2026 08:00:00 GMT\r\n\r\n', 503],
    ['our informer keeps getting 429s', 429],
    ['lots of 503s from the apiserver', 503],
    ['kubectl get nodes returns 401', 401],
    ['the watch ends in 410 Gone after an hour', 410],
  ])('is found in %j', (text, code) => {
    expect(explainTyped(text).status?.lead).toMatch(new RegExp(`^From an API server, ${code} `));
  });

  it.each([
    '',
    'what is the error',
    '418',
    '403 or 404',
    'kubectl gets 403, then error 404',
    '500 pods',
    'code=500',
    'kubectl get pod 410',
    'kubectl get pods -l reason=Forbidden',
    'kubectl returns 500 objects',
    'kubectl with --chunk-size=500 from the docs',
    'yarn install: 403 Forbidden',
    'kubectl shows that the image pull got 429',
    'merge conflict',
    'kubectl get pods --request-timeout 500s',
    'the watch took 410s',
    'our informer lists 500 from each namespace',
    'kubectl get events | grep "403 Forbidden"',
  ])('is not found in %j', (text) => {
    expect(reasonsOf(text)).toEqual([]);
  });
});

describe('a part of an error', () => {
  it.each([
    ['Continue parameter is too old', 'list-expired'],
    ['my continue token expired', 'list-expired'],
    ['why “too old resource version”?', 'revision-too-old'],
    ['revision has\r\nbeen compacted', 'revision-too-old'],
    ['revision is a future revision', 'revision-too-new'],
    ['too large resource version', 'cache-behind'],
    ['storage is reinitializing', 'cache-not-ready'],
    ['invalid continue token', 'invalid-continue-token'],
    ['field label not supported', 'unsupported-field'],
    ['field label "spec.suspend" not supported for Job', 'unsupported-field'],
    ['unable to parse requirement', 'invalid-list-options'],
    ['deployment selector is immutable', 'selector-immutable'],
    ['NOSPACE', 'etcd-full'],
    ['list pods --contains "tin" says "invalid continue token"', 'invalid-continue-token'],
    ["kubectl get po -o jsonpath='{.items}' says etcd has no leader", 'etcd-no-leader'],
    ['etcd request too large', 'too-large'],
    ['etcd has no leader', 'etcd-no-leader'],
    ['etcd request timed out', 'etcd-timeout'],
    ['server said: the server has received too many requests', 'flow-control'],
    ['cannot list resource "jobs"', 'missing-permission'],
    ['jobs is forbidden: User ann', 'missing-permission'],
    ['the object has been modified', 'conflict'],
    ['client side throttling', 'client-rate-limit'],
    ['slow fdatasync', 'etcd-slow-disk'],
    ['You must be logged in to the server', 'unauthorized'],
    ['very short watch', 'watch-closed'],
    ['unable to return a response in the time allotted', 'server-timeout'],
    ['timed out waiting for caches to sync', 'informer-not-synced'],
    ['failed calling webhook', 'admission-webhook-fails'],
  ])('%j is enough for explain, but not for the hover', (text, reason) => {
    expect(reasonsOf(text)).toEqual([reason]);
    expect(explainPaste(text).errors).toEqual([]);
  });

  it.each([
    'field is immutable',
    'Job selector is immutable',
    'request timed out',
    'connection refused',
    'kubectl get events -A | grep "failed calling webhook"',
    'list events --contains "too large resource version"',
    `kubectl get ev -o jsonpath='{.items[?(@.message=="failed calling webhook")].reason}'`,
    'no space left on device',
    'Unable to parse requirement flask>=',
    'cannot get resource bundle for locale',
    '08:00:00 disarmed the NOSPACE alarm',
    `${'Some notes. '.repeat(40)}too old resource version`,
  ])('%j may mean something else', (text) => {
    expect(reasonsOf(text)).toEqual([]);
  });

  it('does not replace a whole error', () => {
    const text = 'conversion webhook for a.io/v1, Kind=Kettle failed: too old resource version';
    expect(explainTyped(text)).toEqual(explainPaste(text));
  });

  it('names the resources that have a refused field', () => {
    const [error] = explainTyped('field label not supported: spec.unschedulable').errors;
    expect(error?.advice).toMatch(/select nodes by that field\.$/);
  });
});

describe("a reply over a gRPC client's limit", () => {
  const NODE = 'Error: 8 RESOURCE_EXHAUSTED: Received message larger than max (6100200 vs 4194304)';

  it.each([
    NODE,
    '08:00:00 rpc error: code = ResourceExhausted desc = grpc: received message larger than max (6100200 vs. 4194304)',
    `${'  File "dump.py", line 9, in main\n'.repeat(20)}details = "Received message larger than max (6100200 vs. 4194304)"`,
  ])('may be a read of etcd, but gets no hover: %j', (text) => {
    expect(explainTyped(text).errors).toMatchObject([
      { summary: 'If this was a read of etcd, the list is too large to read at once.' },
    ]);
    expect(explainPaste(text).errors).toEqual([]);
  });

  it('is a read of etcd if the line says so', () => {
    expect(explainPaste(`etcd: ${NODE}`).errors[0]?.summary).toMatch(/^The list is too large/);
  });

  it('is not stated by a search for it', () => {
    expect(reasonsOf('kubectl logs web | grep "received message larger than max"')).toEqual([]);
  });
});
