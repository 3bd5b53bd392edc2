import { closeSync, openSync, readSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { idleAddresses, type MachineAddress, type NetworkTables } from './idle-addresses.js';

/** About 8,000 routes. Reading blocks the process, and a router has a million. */
const TABLE_BYTES_MAX = 1024 * 1024;

export interface MachineAddressOptions {
  /**
   * On Linux, also lists the interfaces without a carrier, such as a bridge without a container.
   * Their addresses come last. No other machine reaches them, so leave this off to choose an
   * address automatically. Their IPv4 addresses are not found among more than about 8,000 routes.
   * Default false.
   */
  readonly includesIdle?: boolean;
}

/**
 * Lists the addresses of this machine. Without `includesIdle`, its only source is
 * `os.networkInterfaces()`, which a simulator can replace.
 *
 * @throws if the system lists no interfaces, as in some sandboxes, or without a free file descriptor.
 */
export function machineAddresses({ includesIdle }: MachineAddressOptions = {}): MachineAddress[] {
  const running = Object.entries(networkInterfaces()).flatMap(([interfaceName, list = []]) =>
    list.map(({ address, family, internal, cidr }) => ({
      interfaceName,
      address,
      isIpv6: family === 'IPv6',
      isLoopback: internal,
      ...(cidr === null ? {} : { prefixLength: Number(cidr.split('/')[1]) }),
    })),
  );
  return includesIdle ? [...running, ...idleAddresses(networkTables(), running)] : running;
}

/** Reads Linux' tables. One that is missing or too large is empty. */
export function networkTables(directory = '/proc/net'): NetworkTables {
  const trie = readTable(`${directory}/fib_trie`);
  const routes = trie === '' ? '' : readTable(`${directory}/route`);
  return { trie, routes, ipv6: readTable(`${directory}/if_inet6`) };
}

function readTable(path: string): string {
  let file: number | undefined;
  try {
    file = openSync(path, 'r');
    const bytes = Buffer.allocUnsafe(TABLE_BYTES_MAX);
    for (let length = 0; length < bytes.length;) {
      const count = readSync(file, bytes, length, bytes.length - length, null);
      if (count === 0) return bytes.toString('utf8', 0, length);
      length += count;
    }
  } catch {
    // Only Linux has these files, and a sandbox may hide them.
  } finally {
    if (file !== undefined) closeSync(file);
  }
  return '';
}
