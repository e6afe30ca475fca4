import { expect, it } from 'vitest';
import { contextSettings } from '../../../server/cluster/contextSettings';
import type { Environment } from '../../../server/cluster/runProgram';

function settings(cluster: object, env: Environment) {
  const only = (name: string, fields: object) => new Map([[name, { fields, folder: '' }]]);
  const config = {
    currentContext: '',
    contexts: only('prod', { cluster: 'c' }),
    clusters: only('c', cluster),
    users: new Map(),
  };
  return contextSettings(config, 'prod', env);
}

it.each([
  [{ server: 'https://a.test' }, { https_proxy: 'proxy.test' }, 'HTTPS_PROXY'],
  [{ server: 'http://a.test' }, { HTTP_PROXY: 'proxy.test' }, 'HTTP_PROXY'],
  [{ server: 'http://a.test', 'proxy-url': 'http://proxy.test' }, {}, 'proxy-url'],
  [{ server: 'a.test:6443' }, {}, 'the server of cluster c'],
  [{}, {}, 'the server of cluster c'],
])('leaves %j with %j to kubectl', (cluster, env, why) => {
  expect(() => settings(cluster, env)).toThrow(new RegExp(`^only kubectl .*${why}`));
});

it.each([
  { server: 'https://127.0.0.1:6443' },
  { server: 'http://a.test' },
  { server: 'https://a.test', 'proxy-url': 'http://other.test' },
])('ignores HTTPS_PROXY for %j', (cluster) => {
  expect(settings(cluster, { HTTPS_PROXY: 'proxy.test' }).cluster).toMatchObject(cluster);
});
