import { readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { idleAddresses, type MachineAddress, type NetworkTables } from './idle-addresses.js';

export interface MachineAddressOptions {
  /**
   * On Linux, also lists the interfaces without a carrier, such as a bridge without a container.
   * Their addresses come last. No other machine reaches them, so leave this off to choose an
   * address automatically. Default false.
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

function networkTables(): NetworkTables {
  const read = (name: string): string => {
    try {
      return readFileSync(`/proc/net/${name}`, 'utf8');
    } catch {
      // Only Linux has these files, and a sandbox may hide them.
      return '';
    }
  };
  return { trie: read('fib_trie'), routes: read('route'), ipv6: read('if_inet6') };
}
