import { expect, it } from 'vitest';
import { looksLikeRequest } from '../../../webview/paste';
import { pastedRequests } from '../../support/pastedRequests';

it.each(pastedRequests)('takes over the paste of %s', (text) => {
  expect(looksLikeRequest(text)).toBe(true);
});

it.each([
  'pods',
  '/registry/configmaps/api/',
  'kubectl.kubernetes.io/default-container=app',
  'tool in ( curl , kubectl )',
  'list in (a,b)',
  'oc = yes',
])('leaves %s to the field', (text) => {
  expect(looksLikeRequest(text)).toBe(false);
});
