import { readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';

/**
 * The address to bind for a configured one. As in Consul, `0.0.0.0` stands for all addresses of both
 * IP versions, so it becomes `::` on a machine whose IPv6 sockets also take IPv4.
 */
export function listenHost(host: string): string {
  return host === '0.0.0.0' && hasDualStack() ? '::' : host;
}

function hasDualStack(): boolean {
  try {
    const addresses = Object.values(networkInterfaces()).flat();
    if (!addresses.some((entry) => entry?.family === 'IPv6')) return false;
    if (process.platform === 'darwin' || process.platform === 'win32') return true;
    // Node leaves it to the system whether a UDP socket on `::` takes IPv4.
    return readFileSync('/proc/sys/net/ipv6/bindv6only', 'utf8').trim() === '0';
  } catch {
    return false;
  }
}
