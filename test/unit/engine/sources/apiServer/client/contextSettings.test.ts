import { expect, it } from 'vitest';
import { contextSettings } from '#engine/sources/apiServer/client/contextSettings';
import type { ProgramEnvironment } from '#common/process/searchPath';

function settings(cluster: object, env: ProgramEnvironment) {
  const only = (name: string, fields: object) =>
    new Map([[name, { fields, folder: '', path: 'config' }]]);
  const config = {
    paths: [],
    filled: new Set<string>(),
    currentContext: '',
    contexts: only('prod', { cluster: 'c' }),
    clusters: only('c', cluster),
    users: new Map(),
  };
  return contextSettings(config, 'prod', env);
}

it.each([
  [
    { server: 'https://a.test' },
    { https_proxy: 'http://ann:hunter2@' },
    'the proxy of this context$',
  ],
  [{ server: 'http://a.test' }, { HTTP_PROXY: 'proxy.test' }, 'proxy'],
  [{ server: 'http://a.test', 'proxy-url': 'http://proxy.test' }, {}, 'proxy'],
  [{ server: 'a.test:6443' }, {}, 'the server of cluster c'],
  [{}, {}, 'the server of cluster c'],
])('leaves %j with %j to kubectl', (cluster, env, why) => {
  expect(() => settings(cluster, env)).toThrow(new RegExp(`^only kubectl .*${why}`));
});

it("prefers the cluster's proxy to that of the environment", () => {
  const cluster = { server: 'https://a.test', 'proxy-url': 'http://own.test' };
  const env = { HTTPS_PROXY: 'proxy.test', NO_PROXY: '*' };
  expect(settings(cluster, env).proxyUrl).toBe('http://own.test');
});

it.each<[string, string, boolean]>([
  ['https://api.corp.test', '', true],
  ['http://api.corp.test', '', false],
  ['https://localhost:6443', '', false],
  ['https://127.0.0.2', '', false],
  ['https://[::1]', '', false],
  ['https://api.corp.test', '*', false],
  ['https://api.corp.test', 'other.test, CORP.test', false],
  ['https://corp.test', 'corp.test', false],
  ['https://mycorp.test', 'corp.test,,', true],
  ['https://corp.test', '.corp.test', true],
  ['https://api.corp.test', '*.corp.test', false],
  ['https://api.corp.test', 'corp.test:443', false],
  ['https://api.corp.test:6443', 'corp.test:443', true],
  ['https://192.0.2.7', '192.0.2.0/24', false],
  ['https://192.0.2.7', '192.0.2.8/29,192.0.2.7/33,2.7,::/0', true],
  ['https://192.0.2.7:6443', '192.0.2.7:6443', false],
  ['https://[2001:db8::7]', '2001:db8::/32', false],
  ['https://[2001:db8::7]', '2001:db8:0::7', false],
  ['https://[2001:db8::7]', '[2001:db8::7]:6443', true],
])('reads %s with no_proxy "%s" through HTTPS_PROXY: %s', (server, no_proxy, isUsed) => {
  const { proxyUrl } = settings({ server }, { HTTPS_PROXY: 'proxy.test:3128', no_proxy });
  expect(proxyUrl).toBe(isUsed ? 'http://proxy.test:3128' : '');
});
