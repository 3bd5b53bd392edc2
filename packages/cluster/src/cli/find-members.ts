import { dial, isRpcError } from '@konsul/rpc/internal';
import { type Endpoint, formatEndpoint, systemReason } from '@konsul/runtime/internal';
import { someOf } from '../core/member.js';
import { PORT_COUNT, portsOf } from '../core/peer-addresses.js';
import { failureOf } from '../errors.js';
import { PeerResolver } from '../node/peer-resolver.js';
import { NAME_PROTOCOL } from '../node/port.js';
import type { Client } from './client.js';
import { CommandError } from './context.js';

/** A process that says it is a member. Only a call over TLS proves that. */
export interface FoundMember {
  readonly name: string;
  /** The address at which it has answered. Behind a forwarded port this is not its name. */
  readonly at: Endpoint;
}

/** The result of asking one port who listens there. */
type Probe = { readonly at: Endpoint } & (
  | { readonly type: 'member'; readonly name: string }
  | { readonly type: 'other-cluster' | 'closed' | 'unreachable' | 'other'; readonly text: string }
);

/**
 * Finds the members at the peers, in their order. It asks without TLS, as members do, since a
 * member of another cluster would log a refused certificate.
 *
 * @throws CommandError with the cause for each peer, if there is no member.
 */
export async function findMembers(client: Client): Promise<readonly FoundMember[]> {
  const { context, settings } = client;
  const { peers, firstPort, clusterName, hints } = settings;
  const resolver = new PeerResolver(peers, context.lookup, context.clock);
  const { addresses, unresolved } = await resolver.resolve(client.signal);
  const probeAll = (places: readonly Endpoint[]): Promise<Probe[]> =>
    Promise.all(places.map(({ host, port }) => probe(client, { host, port })));
  const probes = await probeAll(addresses.flatMap((address) => portsOf(address, firstPort)));
  if (!probes.some(({ type }) => type === 'member'))
    probes.push(...(await probeAll(remainingPorts(probes, firstPort))));
  const found = probes.flatMap((one) => (one.type === 'member' ? [one] : []));
  if (found.length > 0)
    return found.filter((one) => one === found.find(({ name }) => name === one.name));
  throw new CommandError(
    `found no member of the cluster ${JSON.stringify(clusterName)}`,
    ...unresolved.map((name) => `the name ${JSON.stringify(name)} does not resolve`),
    ...causesOf(probes, firstPort),
    ...hints,
  );
}

/** The first ports of a machine may be free or belong to other clusters, while later ones have members. */
function remainingPorts(probes: readonly Probe[], firstPort: number): readonly Endpoint[] {
  const asked = new Set(probes.map(({ at }) => formatEndpoint(at)));
  const count = Math.min(PORT_COUNT, 65_536 - firstPort);
  return probes
    .filter(({ at, type }) => at.port === firstPort && type !== 'unreachable')
    .flatMap(({ at }) => Array.from({ length: count }, (_, n) => ({ ...at, port: firstPort + n })))
    .filter((place) => !asked.has(formatEndpoint(place)));
}

async function probe(client: Client, at: Endpoint): Promise<Probe> {
  const { clusterName, timeoutMs } = client.settings;
  const { clock, network } = client.context;
  const { identity } = client.pool;
  const { signal } = client;
  try {
    const how = { identity, timeoutMs, signal, clock, network };
    const dialled = await dial({ peer: at, protocol: NAME_PROTOCOL, ...how });
    dialled.stream.destroy();
    const { datacenter, nodeName } = dialled.identity;
    if (datacenter === clusterName) return { at, type: 'member', name: nodeName };
    const text = `a member of another cluster, ${JSON.stringify(datacenter)}; check -name or CLUSTER_NAME`;
    return { at, type: 'other-cluster', text };
  } catch (error) {
    if (isRpcError(error, 'HANDSHAKE_FAILED'))
      return { at, type: 'other', text: 'the port is open, but no member answers there' };
    if (!isRpcError(error, 'DIAL_FAILED')) {
      const text = `no answer within ${timeoutMs / 1000} s; check the address, the firewall and the process`;
      return { at, type: 'unreachable', text };
    }
    if (failureOf(error.cause).code === 'ECONNREFUSED')
      return { at, type: 'closed', text: 'the port is closed; check that a member runs there' };
    return { at, type: 'unreachable', text: systemReason(error.cause ?? error.detail) };
  }
}

/** One line for each cause. Of the further ports of a machine, only those with a cluster count. */
function causesOf(probes: readonly Probe[], firstPort: number): readonly string[] {
  const machines = new Set(
    probes.filter(({ at }) => at.port === firstPort).map(({ at }) => at.host),
  );
  const addressesByCause = new Map<string, string[]>();
  for (const one of probes) {
    const { host, port } = one.at;
    const isFurther = machines.has(host) && port > firstPort && port < firstPort + PORT_COUNT;
    if (one.type === 'member' || (isFurther && one.type !== 'other-cluster')) continue;
    const addresses = addressesByCause.get(one.text) ?? [];
    addressesByCause.set(one.text, [...addresses, formatEndpoint(one.at)]);
  }
  return [...addressesByCause].map(([text, addresses]) => `${someOf(addresses)}: ${text}`);
}
