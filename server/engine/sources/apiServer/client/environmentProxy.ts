/** Reads HTTPS_PROXY, HTTP_PROXY and NO_PROXY as kubectl does. Upstream: Go's `httpproxy`. */
import { BlockList, isIP } from 'node:net';
import type { ProgramEnvironment } from '#common/process/searchPath';

const LOCAL = ['127.0.0.0/8', '::1'];

/** The URL of the proxy for this server; empty if there is none. */
export function environmentProxy(server: URL, env: ProgramEnvironment): string {
  const variable = (name: string): string =>
    [env[name], env[name.toLowerCase()]].find(Boolean) ?? '';
  const isTls = server.protocol === 'https:';
  const proxy = variable(isTls ? 'HTTPS_PROXY' : 'HTTP_PROXY');
  const host = withoutBrackets(server.hostname);
  if (proxy === '' || host === 'localhost') return '';

  const port = server.port || (isTls ? '443' : '80');
  const exceptions = [...LOCAL, ...variable('NO_PROXY').toLowerCase().split(',')];
  if (exceptions.some((each) => matches(each.trim(), host, port))) return '';
  return proxy.includes('://') ? proxy : `http://${proxy}`;
}

export const withoutBrackets = (host: string): string => host.replace(/^\[(.*)\]$/, '$1');

/**
 * Whether an entry of NO_PROXY covers the server: `*`, a subnet, or an address or domain with an
 * optional port.
 */
function matches(exception: string, host: string, port: string): boolean {
  if (exception === '*') return true;

  const [, network, bits] = /^(.+)\/(\d+)$/.exec(exception) ?? [];
  if (network !== undefined) return isInSubnet(host, network, Number(bits));

  const [, written = exception, onlyPort = port] = /^(\[.*\]|[^:]*):(\d+)$/.exec(exception) ?? [];
  const name = withoutBrackets(written).replace(/^\*\./, '.');
  if (name === '' || onlyPort !== port) return false;
  if (isIP(host) !== 0) return isInSubnet(host, name);

  // `.example.com` covers only subdomains. `example.com` also covers the domain itself.
  return name.startsWith('.') ? host.endsWith(name) : `.${host}`.endsWith(`.${name}`);
}

/** Whether the host is an address in the subnet. Without `bits`, the subnet is one address. */
function isInSubnet(host: string, network: string, bits?: number): boolean {
  const version = isIP(network);
  const [family, maxBits] = version === 4 ? (['ipv4', 32] as const) : (['ipv6', 128] as const);
  if (version === 0 || version !== isIP(host) || (bits ?? 0) > maxBits) return false;

  const subnet = new BlockList();
  subnet.addSubnet(network, bits ?? maxBits, family);
  return subnet.check(host, family);
}
