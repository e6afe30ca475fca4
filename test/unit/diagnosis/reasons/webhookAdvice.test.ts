/** The texts are those of `webhook_converter.go`, the admission dispatchers and client-go. */
import { expect, it } from 'vitest';
import { detailedTitle, fittedReason, reasonOfLine } from '#diagnosis/reasons/findReason';

const CONVERSION = 'conversion webhook for example.com/v1, Kind=Gadget';
const ADMISSION = 'Internal error occurred: failed calling webhook "a.b":';
const POST = 'Post "https://a.b.svc:443/v?timeout=10s":';
const REFUSED = 'dial tcp 10.0.0.7:443: connect: connection refused';
const NOT_FOUND = 'the server could not find the requested resource';

const CALLS = [
  ['conversion-webhook', `${CONVERSION} failed:`],
  ['admission-webhook-fails', `${ADMISSION} failed to call webhook:`],
  ['authorization-webhook-fails', 'Failed to make webhook authorizer request:'],
  ['authentication-webhook-fails', 'Failed to make webhook authenticator request:'],
  ['audit-webhook-fails', "Error in audit plugin 'webhook' affecting 1 audit events:"],
] as const;

function read(text: string): { id: string; title: string; advice: string } {
  const found = reasonOfLine(text)!;
  const title = detailedTitle(found, found.name);
  return { id: found.reason.id, title, advice: fittedReason(found).advice };
}

function expectAnswer(text: string): void {
  expect(read(text).title, text).toMatch(/webhook.* answers with an error$/);
  expect(read(text).advice, text).toMatch(/^Read the answer/);
}

it.each(CALLS)('points to the answer of a webhook that answered: %s', (id, start) => {
  for (const answer of [
    'json: cannot unmarshal string into Go struct field Spec.height of type int64',
    NOT_FOUND,
    'the server has asked for the client to provide credentials',
    'the server is currently unable to handle the request',
    `an error on the server ("${REFUSED}") has prevented the request from succeeding`,
    `could not look up the owner: ${POST} ${REFUSED}`,
    '0-length response with status code: 200 and content type: text/plain',
    'PostgreSQL version is missing',
  ]) {
    expect(read(`${start} ${answer}`).id).toBe(id);
    expectAnswer(`${start} ${answer}`);
  }
});

it.each([
  `${CONVERSION}List returned 0 objects, expected 2`,
  `${CONVERSION} returned invalid metadata: missing metadata in converted object`,
  `${CONVERSION} failed, unexpected type *v1.Status at index 0`,
  `${CONVERSION} failed: response.result.status was 'Failure', not 'Success'`,
  `${ADMISSION} received invalid webhook response: webhook response was absent`,
  `${ADMISSION} received undecodable patch in webhook response: unexpected end of JSON input`,
  `${ADMISSION} unsupported patch type "Merge"`,
  `${ADMISSION} ${NOT_FOUND}`,
])('points to an answer that the API server cannot use: %s', expectAnswer);

it.each(CALLS)('advises checking the address after an error of the connection: %s', (id, start) => {
  for (const error of [
    `${POST} ${REFUSED}`,
    `${POST} EOF`,
    `${POST} http: server gave HTTP response to HTTPS client`,
    `${POST} no endpoints available for service "a"`,
    'Post https://a.b.svc:443/v?timeout=30s: unexpected EOF',
    'x509: certificate signed by unknown authority',
    'context deadline exceeded',
  ]) {
    const found = read(`${start} ${error}`);
    expect([found.id, found.advice], error).toEqual([id, expect.stringContaining('its address')]);
  }
});

it.each([
  ADMISSION,
  `${ADMISSION} failed to call webhook: Po`,
  `${ADMISSION} Webhook SideEffects is nil`,
  `${CONVERSION} failed: unexpected error when reading response body. Please retry.`,
])("points to the API server's log if the text shows neither: %s", (text) => {
  expect(read(text).advice).toContain("The API server's log says why");
});
