import { expect, it, onTestFinished, vi } from 'vitest';
import { pastedRequests } from '#test/reports/pastedRequests';
import {
  listenForPaste,
  looksLikeMessage,
  looksLikeRequest,
  takesOver,
} from '../../../../webview/panel/query/paste';
import { initialState } from '../../../../webview/panel/state/state';
import { Store } from '../../../../webview/panel/state/store';

it.each([
  ...pastedRequests,
  '-l app=nginx',
  '-lapp=nginx',
  '--field-selector=a=b',
  '--token=s3cret',
  '-A',
  'k get pods',
  'k get pods --token=s3cret',
  'X=$(kubectl get pods --token s3cret)',
])('takes over the paste of %s', (text) => {
  expect(looksLikeRequest(text)).toBe(true);
});

it.each([
  'pods',
  '-system',
  '-a',
  '/myapp/api/v1/users/',
  '/registry/configmaps/api/',
  'kubectl.kubernetes.io/default-container=app',
  'tool in ( curl , kubectl )',
  'list in (a,b)',
  'oc = yes',
  'k in (get, list)',
  'tier in prod',
  'tier notin (a, b), app=web',
  'app: nginx',
  'app nginx',
])('pastes %s as plain text', (text) => {
  expect(looksLikeRequest(text)).toBe(false);
  expect(looksLikeMessage(text)).toBe(false);
});

it.each([
  'database space exceeded',
  'etcdserver: no leader',
  '[-]etcd failed: reason withheld',
  'Error from server (Expired): too old resource version: 5 (9)',
])('takes over the paste of the message %s', (text) => {
  expect(looksLikeMessage(text)).toBe(true);
});

it.each([
  ['failed to list orders', ['.resource']],
  ['get pods', ['.resource']],
  ['pods -n shop', ['.resource', '.filter']],
  ['list pods', ['.resource', '.filter', '.text-filter']],
  ['$ list pods', ['.resource', '.filter', '.text-filter']],
  ['me@box:~$ kubectl get pods', ['.resource', '.filter', '.text-filter']],
  ['pods', []],
])('keeps %s out of the fields %j', (text, expected) => {
  const fields = ['.resource', '.filter', '.text-filter'];
  expect(fields.filter((field) => takesOver(text, (asked) => asked === field))).toEqual(expected);
});

it.each([
  ['app=nginx', false],
  ['kubectl get pods --token=s3cret', true],
])('keeps the paste of %s out of the field: %s', (text, isTaken) => {
  const page = new EventTarget();
  vi.stubGlobal('document', page);
  vi.stubGlobal('Element', vi.fn());
  onTestFinished(() => void vi.unstubAllGlobals());
  const call = vi.fn(() => new Promise(() => undefined));
  listenForPaste({ store: new Store(initialState()) } as never, { call } as never);
  const event = new Event('paste', { cancelable: true });
  page.dispatchEvent(Object.assign(event, { clipboardData: { getData: () => text } }));
  expect(event.defaultPrevented).toBe(isTaken);
  expect(call).toHaveBeenCalledTimes(isTaken ? 1 : 0);
});
