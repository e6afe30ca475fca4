import { describe, expect, it } from 'vitest';
import { explainPaste, paragraphsOf } from '#diagnosis/errorLines/explainErrors';
import { runCommand } from '#test/processes/inProcess';

const PODS = '/api/v1/namespaces/shop/pods';
const BUSY = ['flow-control', 'cache-not-ready'];
const DENIED = ['missing-permission', 'no-credentials'];
const OF_WRITES = ['quota', 'admission-denied'];
const GONE = ['list-expired', 'revision-too-old'];

const reasonsOf = (text: string): string[] => explainPaste(text).errors.map(({ reason }) => reason);

describe('a status beside a path', () => {
  it.each([
    [`08:00:00 WARN skipped: HTTP 429: GET ${PODS}: slow down`, BUSY],
    [`GET ${PODS}: Too many requests, please try again later.`, BUSY],
    [`level=warn path=${PODS} status=429 try=2`, BUSY],
    [`{"log":"{\\"url\\":\\"${PODS}\\",\\"status\\":429}"}`, BUSY],
    [`heron "GET ${PODS} HTTP/1.1" 429 9`, BUSY],
    [`GET at: https://192.0.2.1${PODS}. Message: Too Many Requests.`, BUSY],
    [`GET ${PODS} responded 429 after 12ms`, BUSY],
    [`GET ${PODS} -> 403`, DENIED],
    [`403 Client Error: Forbidden for url: https://192.0.2.1${PODS}?limit=5`, DENIED],
    [`403 Client Error: Forbidden for url: https://192.0.2.1${PODS}`, [...DENIED, ...OF_WRITES]],
    [`POST at: https://192.0.2.1${PODS}. Message: Too Many Requests.`, ['flow-control']],
    [`GET ${PODS} failed with 429`, BUSY],
    [`GET ${PODS} ended with 403 Forbidden`, DENIED],
    [`got 429 from https://192.0.2.1${PODS}`, BUSY],
    [`GET ${PODS} status=410 from cache`, GONE],
    [`HTTP 410: ${PODS}`, GONE],
    [`HTTP 410: GET ${PODS}/web`, ['revision-too-old']],
    [`HTTP 410: GET ${PODS}?watch=true&continue=abc`, ['revision-too-old']],
    [`the list of ${PODS} returned 410`, GONE],
    [`HTTP 403: POST ${PODS}`, [...DENIED, ...OF_WRITES]],
    [`HTTP 429: POST ${PODS}`, ['flow-control']],
    [`HTTP 429: POST ${PODS}/web/eviction`, ['flow-control', 'disruption-budget']],
    [`HTTP 410: GET ${PODS}?watch=true`, ['revision-too-old']],
    [`HTTP 410: GET ${PODS}?limit=5&continue=abc`, ['list-expired']],
    [`HTTP 429: GET ${PODS}\nHTTP 429: GET ${PODS}`, BUSY],
  ])('gets the causes that fit the request: %s', (text, reasons) => {
    expect(reasonsOf(text)).toEqual(reasons);
  });

  it.each([
    `GET ${PODS}?labelSelector=status=403`,
    `GET ${PODS}/http-429`,
    `GET ${PODS} 429 ms`,
    `GET ${PODS} returned 410 objects`,
    `GET ${PODS} answered with 410 from cache`,
    `GET ${PODS} returned 429 from the watch cache`,
    `synced ${PODS} with 403 in 2 s`,
    `2027-03-04 08:00:00,429 ERROR cannot parse the reply to GET ${PODS}`,
    `GET ${PODS} status=4290`,
    `GET ${PODS} is gone from the docs`,
    `kubectl get --raw ${PODS} | grep "403 Forbidden"`,
    `listed ${PODS}\npulled an image: HTTP 429`,
    'HTTP 429: GET /api/v1/invoices/7',
  ])('is not found in %j', (text) => {
    expect(paragraphsOf(explainPaste(text))).toEqual([]);
  });

  it('calls no request a list if the line has no verb', () => {
    const [request] = explainPaste(`HTTP 403: ${PODS}`).measured;
    expect(request?.summary).toBe('A request for Pods in the namespace shop got status 403.');
    expect(request?.meaning).toBe('');
  });

  it('names an expired continue token once', () => {
    const [cause] = explainPaste(`HTTP 410: GET ${PODS}`).errors;
    expect(cause?.summary).toBe('The continue token expired before the list finished.');
  });

  it('gives way to the message of the server', () => {
    const text = `HTTP 429: GET ${PODS}: storage is (re)initializing`;
    expect(explainPaste(text).status).toBeUndefined();
    expect(reasonsOf(text)).toEqual(['cache-not-ready']);
  });

  it.each([
    `HTTP 429: GET ${PODS}\nHTTP 403: GET /api/v1/secrets`,
    `I0304 08:00:00.0 1 round_trippers.go:553] GET https://192.0.2.1${PODS} 429 Too Many Requests in 900 milliseconds`,
    `{"verb":"list","requestURI":"${PODS}","responseStatus":{"code":429}}`,
  ])('keeps the figures of each request in %j', (text) => {
    const { status, measured } = explainPaste(text);
    expect(status).toBeUndefined();
    expect(measured[0]?.meaning).toContain('429 probably means');
  });

  it('prints the request, and then the causes as a list', async () => {
    const { stdout } = await runCommand(['explain', `skipped: HTTP 429: GET ${PODS}`]);
    expect(stdout).toMatch(
      /^A list of Pods in the namespace shop got status 429\. It was refused.*\nFrom an API server, 429 .*\n- Flow control/,
    );
  });
});

it.each([
  ['heron "GET /api/v1/pods HTTP/1.1" 403 9', false],
  ['heron "GET /api/v1/pods HTTP/1.1" 410 9', false],
  ['heron "GET /api/v1/pods HTTP/1.1" 429 9', false],
  [
    'Get "https://192.0.2.1/api/v1/pods": the server has received too many requests and has asked us to try again later',
    false,
  ],
  [
    'Get "https://192.0.2.1/api/v1/pods": pods is forbidden: User "system:node:a" cannot list resource "pods" in API group "" at the cluster scope: can only list/watch pods with spec.nodeName field selector',
    false,
  ],
  [
    'Get "https://192.0.2.1/api/v1/pods": pods is forbidden: User "heron" cannot list resource "pods" in API group "" at the cluster scope: RBAC: clusterrole.rbac.authorization.k8s.io "system:basic-user" not found',
    false,
  ],
  ['heron "GET /api/v1/pods HTTP/1.1" 500 9', true],
  ['heron "GET /api/v1/pods HTTP/1.1" 200 9', true],
  ['Get "https://192.0.2.1/api/v1/pods": context deadline exceeded', true],
])('offers cheaper lists for %s: %s', async (line, offers) => {
  const text = await runCommand(['explain', '--verbose', line]);
  expect(text.stdout).toContain('LIST pods in all namespaces');
  expect(text.stdout.includes('Cheaper')).toBe(offers);

  const json = await runCommand(['explain', '--output=json', line]);
  expect(json.stdout.includes('"cheaper": []')).toBe(!offers);
  expect(paragraphsOf(explainPaste(line)).some(({ hidesCheaper }) => hidesCheaper)).toBe(!offers);
});
