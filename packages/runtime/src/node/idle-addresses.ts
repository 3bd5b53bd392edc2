import { SocketAddress } from 'node:net';
import { endianness } from 'node:os';

/** An IP address of this machine. */
export interface MachineAddress {
  /** Empty if the interface has no carrier, and no route of it covers the address. */
  readonly interfaceName: string;
  readonly address: string;
  readonly isIpv6: boolean;
  /** Whether the address is on the loopback interface. */
  readonly isLoopback: boolean;
  /** The length of the network's prefix, such as 24. Absent if the system does not report it. */
  readonly prefixLength?: number;
}

/** The content of Linux' files `fib_trie`, `route` and `if_inet6` in `/proc/net`. */
export interface NetworkTables {
  readonly trie: string;
  readonly routes: string;
  readonly ipv6: string;
}

interface DirectRoute {
  readonly interfaceName: string;
  readonly network: number;
  readonly prefixLength: number;
}

/** A leaf of the trie is an address, followed by a line for each of its routes. */
const LEAF = /\|-- ([\d.]+)\n((?: +\/.*\n)+)/g;

/** Finds the addresses that Node omits, because their interfaces have no carrier. */
export function idleAddresses(
  tables: NetworkTables,
  running: readonly MachineAddress[],
): readonly MachineAddress[] {
  const names = new Set(running.map(({ interfaceName }) => interfaceName));
  const known = new Set(running.map(({ address }) => address));
  const routes = directRoutes(tables.routes).filter((one) => !names.has(one.interfaceName));
  const ipv4 = localIpv4(tables.trie)
    .filter((address) => !known.has(address))
    .map((address) => onRoute(address, routes));
  return [...ipv4, ...localIpv6(tables.ipv6).filter((one) => !names.has(one.interfaceName))];
}

function localIpv4(trie: string): readonly string[] {
  const found = new Set<string>();
  for (const [, address = '', routes = ''] of trie.matchAll(LEAF))
    if (routes.includes('/32 host LOCAL')) found.add(address);
  return [...found];
}

/** The trie names no interfaces, so an address belongs to the narrowest route that covers it. */
function onRoute(address: string, routes: readonly DirectRoute[]): MachineAddress {
  const bits = Buffer.from(address.split('.').map(Number)).readUInt32BE();
  const route = routes.find((one) => Math.clz32(bits ^ one.network) >= one.prefixLength);
  return {
    interfaceName: route?.interfaceName ?? '',
    address,
    isIpv6: false,
    isLoopback: address.startsWith('127.'),
    ...(route && { prefixLength: route.prefixLength }),
  };
}

/** The routes without a gateway, the narrowest first. The default route covers no own network. */
function directRoutes(table: string): readonly DirectRoute[] {
  return rowsOf(table)
    .filter(([, , gateway]) => gateway === '00000000')
    .map(([interfaceName = '', network = '', , , , , , mask = '']) => ({
      interfaceName,
      network: bitsOf(network),
      prefixLength: Math.clz32(~bitsOf(mask)),
    }))
    .filter(({ prefixLength }) => prefixLength > 0)
    .sort((one, other) => other.prefixLength - one.prefixLength);
}

/** The kernel prints the four bytes of an address as a number in the machine's byte order. */
function bitsOf(hex: string): number {
  const bytes = Buffer.alloc(4, hex || '00', 'hex');
  return endianness() === 'LE' ? bytes.readUInt32LE() : bytes.readUInt32BE();
}

function localIpv6(table: string): readonly MachineAddress[] {
  return rowsOf(table)
    .filter(([hex = '']) => /^[\da-f]{32}$/.test(hex))
    .map(([hex = '', , prefix = '', , , interfaceName = '']) => ({
      interfaceName,
      address: new SocketAddress({ address: hex.replace(/(.{4})\B/g, '$1:'), family: 'ipv6' })
        .address,
      isIpv6: true,
      isLoopback: interfaceName === 'lo',
      prefixLength: Number.parseInt(prefix, 16),
    }));
}

function rowsOf(table: string): readonly (readonly string[])[] {
  return table.split('\n').map((line) => line.split(/\s+/));
}
