import { describe, expect, it } from 'vitest';
import { connectionPlan } from '#cli/args/connection';
import {
  accessFlags,
  accessNote,
  accessVariables,
  type Access,
} from '#lsp/connections/accessFlags';

const connection = (access: Partial<Access>, endpoints = ['10.0.0.1:2379', '10.0.0.2:2379']) => ({
  reader: { endpoints, serializable: false },
  access: { endpoints, ...access },
});

describe('accessFlags', () => {
  it('returns only the endpoints for a plain connection', () => {
    expect(accessFlags(connection({}))).toEqual([
      "--endpoints='http://10.0.0.1:2379,http://10.0.0.2:2379'",
    ]);
  });

  it('returns shell-quoted TLS files and user, and no password', () => {
    const tls = { ca: '/my pki/ca.crt', cert: "/it's/c.crt", key: '/k.key' };
    const given = connection({ tls, user: 'reader$(id)' });
    expect(accessFlags(given)).toEqual([
      "--endpoints='https://10.0.0.1:2379,https://10.0.0.2:2379'",
      "--cacert='/my pki/ca.crt'",
      `--cert="/it's/c.crt"`,
      '--key=/k.key',
      "--user='reader$(id)'",
    ]);
    expect(accessNote(given)).toBe('');
  });

  it('supports unix sockets', () => {
    const socket = ['unix:///run/kine.sock'];
    expect(accessFlags(connection({}, socket))).toEqual(['--endpoints=unix:///run/kine.sock']);
    expect(accessFlags(connection({ tls: {} }, socket))).toEqual([
      '--endpoints=unixs:///run/kine.sock',
    ]);
  });

  it('keeps https:// when only the endpoints ask for TLS', () => {
    const access = { endpoints: ['https://10.0.0.1'] };
    expect(accessFlags(connection(access, ['10.0.0.1:2379']))).toEqual([
      '--endpoints=https://10.0.0.1:2379',
    ]);
  });

  it('skips certificate verification only if the connection does', () => {
    const unchecked = connection({ tls: { skipVerify: true, serverName: 'etcd' } });
    expect(accessFlags(unchecked)).toContain('--insecure-skip-tls-verify');
    expect(accessNote(unchecked)).toBe('');
    const named = connection({ tls: { serverName: 'etcd' } });
    expect(accessFlags(named)).not.toContain('--insecure-skip-tls-verify');
    expect(accessNote(named)).toContain('\n# There is no flag for');
  });
});

describe('accessVariables', () => {
  const environment = (access: Partial<Access>) => {
    const variables = accessVariables(connection(access));
    return Object.fromEntries(Object.entries(variables).map(([k, v]) => [k, v ?? undefined]));
  };

  it('gives the command line the same connection, without a password', () => {
    const tls = { ca: '/my pki/ca.crt', cert: "/it's/c.crt", key: '/k.key', skipVerify: true };
    expect(connectionPlan({}, environment({ tls, user: 'reader' }))).toMatchObject({
      endpoints: ['https://10.0.0.1:2379', 'https://10.0.0.2:2379'],
      cacert: tls.ca,
      cert: tls.cert,
      key: tls.key,
      skipVerify: true,
      user: 'reader',
      password: undefined,
    });
  });

  it("gives the command line the name in the server's certificate", () => {
    const plan = connectionPlan({}, environment({ tls: { serverName: 'etcd.example' } }));
    expect(plan.serverName).toBe('etcd.example');
  });

  it('unsets the variables that the connection does not use', () => {
    const plan = connectionPlan({}, environment({}));
    const endpoints = ['http://10.0.0.1:2379', 'http://10.0.0.2:2379'];
    expect(plan).toMatchObject({ endpoints, user: undefined });
    const { ETCDCTL_ENDPOINTS, ...others } = accessVariables(connection({}));
    expect(ETCDCTL_ENDPOINTS).not.toBeNull();
    expect(new Set(Object.values(others))).toEqual(new Set([null]));
  });

  it('removes an inherited password, token and discovery domain', () => {
    const inherited = {
      ETCDCTL_PASSWORD: 'of another etcd',
      ETCDCTL_AUTH_JWT_TOKEN: 'of another etcd',
      ETCDCTL_DISCOVERY_SRV: 'another.example',
    };
    const shell = Object.entries<string | null>({
      ...inherited,
      ...accessVariables(connection({ user: 'reader' })),
    }).filter(([, value]) => value !== null);
    expect(Object.fromEntries(shell)).toEqual({
      ETCDCTL_ENDPOINTS: 'http://10.0.0.1:2379,http://10.0.0.2:2379',
      ETCDCTL_USER: 'reader',
    });
  });

  it('omits a user name with a colon, which would be read as a password', () => {
    expect(connectionPlan({}, environment({ user: 'reader:hunter2' }))).toMatchObject({
      user: undefined,
      password: undefined,
    });
  });
});
