import dns, { type LookupAddress } from 'node:dns';
import { isIP, isIPv6 } from 'node:net';
import os, { type NetworkInterfaceInfo } from 'node:os';
import { hostLookups } from '@konsul/runtime/internal';
import { fromIp, toIp } from './addresses.js';
import { binding, statusOf } from './internals.js';
import type { NodeProcess } from './node-process.js';
import type { Call, Patches } from './patches.js';

/** A request to the native resolver. */
interface Request {
  oncomplete(status: number | string, ...answer: unknown[]): void;
}

interface Channel {
  getServers(): unknown;
}

/** The values of the option `order`, as the native resolver gets them. */
const FIRST_FAMILY: Readonly<Record<string, number>> = { 1: 4, 2: 6 };
const QUERY_MS = 1;

const cancelCounts = new WeakMap<Channel, number>();

/** Replaces the native resolvers, so that Node's own code checks the arguments and builds the errors. */
export function patchNames(patches: Patches): void {
  patches.inNodes(os, 'hostname', ({ node }) => node.host.name);
  patches.inNodes(os, 'networkInterfaces', ({ node }) => networkInterfaces(node));
  patches.inNodes(binding<object>('cares_wrap'), 'getaddrinfo', getaddrinfo);
  // This one has kept the native function.
  patches.inNodes(dns.promises, 'lookup', (_, name: string, options?: dns.LookupOptions) =>
    lookup(name, options ?? {}),
  );
  // The queue of lookups belongs to the real process, and must not connect nodes or worlds.
  patches.inNodes(hostLookups, 'all', (_, name: string, query?: dns.LookupOptions) =>
    lookup(name, { ...query, all: true }),
  );
  const channel = Reflect.get(new dns.Resolver(), '_handle') as Channel;
  const machineServers = JSON.stringify(channel.getServers());
  const prototype: Channel = Object.getPrototypeOf(channel);
  for (const type of Object.keys(prototype).filter((key) => /^(query|getHostBy)/.test(key))) {
    patches.inNodes(prototype, type, ({ node, self }, request: Request, name: string) => {
      if (JSON.stringify(self.getServers()) !== machineServers)
        node.refuse(`after setServers, the DNS call ${type}`);
      const askedAt = cancelCounts.get(self);
      const answer = node.bind(() =>
        cancelCounts.get(self) === askedAt
          ? request.oncomplete(...query(node, type, name))
          : request.oncomplete('ECANCELLED'),
      );
      node.timers.after(QUERY_MS, answer);
      return 0;
    });
  }
  patches.inNodes(prototype, 'cancel', ({ self }) => {
    cancelCounts.set(self, (cancelCounts.get(self) ?? 0) + 1);
  });
}

function lookup(
  name: string,
  options: dns.LookupOptions,
): Promise<LookupAddress | LookupAddress[]> {
  let settle: Parameters<typeof dns.lookup>[1] | undefined;
  // Wrong arguments throw at once, as in Node.
  dns.lookup(name, options, (...values) => Reflect.apply(settle ?? String, undefined, values));
  return new Promise((resolve, reject) => {
    settle = (error, address, family) =>
      error ? reject(error) : resolve(Array.isArray(address) ? address : { address, family });
  });
}

function getaddrinfo(
  { node }: Call,
  request: Request,
  name: string,
  ...[family, , order]: number[]
): number {
  const isLocal = /^(.+\.)?localhost\.?$/i.test(name);
  const all = isLocal ? [family === 6 ? '::1' : '127.0.0.1'] : (resolve(node, name) ?? []);
  const rank = (ip: string): number => Number(isIP(ip) !== FIRST_FAMILY[String(order)]);
  const found = all.filter((ip) => !family || isIP(ip) === family);
  found.sort((one, other) => rank(one) - rank(other));
  const status = found.length > 0 ? 0 : statusOf('EAI_NONAME');
  const answer = node.bind(() => request.oncomplete(status, found));
  // A failed lookup takes time, so that a loop of retries does not stop the clock.
  if (status === 0) node.timers.immediately(answer);
  else node.timers.after(QUERY_MS, answer);
  return 0;
}

/** The world's name server has address records, and the nodes' names as reverse records. */
function query(node: NodeProcess, type: string, name: string): [string | 0, ...unknown[]] {
  if (type === 'getHostByAddr') {
    const found = node.world.nameOf(fromIp(node, name));
    return found === undefined ? ['ENOTFOUND'] : [0, [found]];
  }
  const all = resolve(node, name) ?? [];
  if (all.length === 0) return ['ENOTFOUND'];
  const typeOf = (ip: string): string => (isIPv6(ip) ? 'AAAA' : 'A');
  if (type === 'queryAny') return [0, all.map((ip) => ({ address: ip, ttl: 0, type: typeOf(ip) }))];
  const found = all.filter((ip) => `QUERY${typeOf(ip)}` === type.toUpperCase());
  return found.length === 0 ? ['ENODATA'] : [0, found, found.map(() => 0)];
}

function resolve(node: NodeProcess, name: string): string[] | undefined {
  const { world, host } = node;
  const found = world.resolve(name, host.name) ?? world.resolve(name.replace(/\.$/, ''), host.name);
  return found?.map((address) => toIp(node, address));
}

function networkInterfaces(node: NodeProcess): Record<string, NetworkInterfaceInfo[]> {
  const describe = (address: string, internal: boolean): NetworkInterfaceInfo => {
    const mac = internal ? '00:00:00:00:00:00' : '02:00:00:00:00:01';
    if (!isIPv6(address))
      return { address, netmask: '255.0.0.0', family: 'IPv4', mac, internal, cidr: `${address}/8` };
    const [netmask, cidr] = ['ffff:ffff:ffff:ffff::', `${address}/64`];
    return { address, netmask, family: 'IPv6', mac, internal, cidr, scopeid: 0 };
  };
  return {
    lo: [describe('127.0.0.1', true)],
    eth0: [describe(toIp(node, node.host.address), false)],
  };
}
