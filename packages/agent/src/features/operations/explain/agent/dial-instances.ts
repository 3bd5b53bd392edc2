import { isIP } from 'node:net';
import { formatEndpoint } from '@konsul/runtime/internal';
import { isLoopback } from '../../../data/catalog/loopback.js';
import type { Evidence } from '../explanation.js';
import { countOf } from '../verdict.js';
import type { FoundInstance, Inquiry } from './inquiry.js';
import { lookupCause } from './lookup-causes.js';

/**
 * A failed `trial` is only a note, since a firewall may rightly keep this agent from a service that
 * its callers reach. A failure of a `required` connection is a fault.
 */
export type DialMode = 'trial' | 'required';

const LIMITS = {
  trial: { countMax: 3, timeoutMs: 1000 },
  required: { countMax: 16, timeoutMs: 2000 },
} as const;

/**
 * Opens and closes a TCP connection to some of the instances that the caller's token has found.
 *
 * @param otherPort the servers' note about a port or address that no check has probed.
 */
export async function dialInstances(
  inquiry: Inquiry,
  all: readonly FoundInstance[],
  mode: DialMode,
  otherPort: string | undefined,
): Promise<Evidence> {
  const { config, local } = inquiry.context;
  const { countMax, timeoutMs } = LIMITS[mode];
  const tried = all.filter((one) => canDial(one, config)).slice(0, countMax);
  const isToProxies = all.some(
    ({ proxyName }) =>
      proxyName !== undefined && proxyName.toLowerCase() !== inquiry.name.toLowerCase(),
  );
  const outcomes = await Promise.all(
    tried.map(async (instance) => {
      const failure = await local.prober.touch(instance, timeoutMs);
      if (failure === undefined) return [];
      const seen = [
        `${formatEndpoint(instance)}: ${failure.detail}`,
        ...wanText(inquiry, instance),
      ];
      return [lookupCause('instance-unreachable', `${inquiry.name} on ${instance.node}`, ...seen)];
    }),
  );
  const failed = outcomes.flat();
  const acceptedCount = tried.length - failed.length;
  const result = `TCP connections from this agent${isToProxies ? ' to its proxies' : ''}: ${acceptedCount} of ${tried.length} succeeded; no request was sent`;
  const rest = `connections to ${countOf(all.length - tried.length, 'instance')}; -dial tries ${LIMITS.required.countMax} that have a port, and none on another node's loopback`;
  const isSettled = (mode === 'required' ? tried.length : acceptedCount) === all.length;
  return {
    dialled: { triedCount: tried.length, acceptedCount, isToProxies },
    checked: tried.length === 0 ? [] : [result],
    unchecked: [
      ...(isSettled || otherPort === undefined ? [] : [otherPort]),
      ...(tried.length < all.length ? [rest] : []),
      ...(isToProxies ? ['connections from its proxies to the service itself'] : []),
    ],
    ...(mode === 'trial'
      ? { notes: failed }
      : { causes: failed, isBroken: all.length > 0 && failed.length === all.length }),
  };
}

/** Whether a connection from this agent can lead to the instance, and not to this machine instead. */
function canDial(
  { node, datacenter, host, port }: FoundInstance,
  config: Inquiry['context']['config'],
): boolean {
  if (port <= 0 || port > 65_535) return false;
  if (!isLoopback(host)) return true;
  if (datacenter !== config.datacenter) return false;
  if (node === config.nodeName) return true;
  // Agents that share a machine can each have a loopback address of their own.
  return isLoopback(config.advertiseAddress) && isIP(host) === 4 && host !== '127.0.0.1';
}

function wanText(
  { context: { config } }: Inquiry,
  { datacenter }: FoundInstance,
): readonly string[] {
  if (datacenter === config.datacenter || config.translateWanAddresses) return [];
  return [`this is its address inside ${datacenter}: translate_wan_addrs is off on this agent`];
}

/** The gaps that remain if no connection is tried. */
export function undialled(
  instances: readonly FoundInstance[],
  otherPort: string | undefined,
): Evidence {
  const what =
    'whether the instances accept connections from here; konsul explain -dial tries them';
  const withPort = instances.filter(({ port }) => port > 0);
  if (withPort.length === 0) return {};
  const named = withPort.find(({ host }) => isIP(host) === 0 && !isLoopback(host));
  const ofName = named && `whether callers can resolve ${named.host}, the address on ${named.node}`;
  return { unchecked: [ofName, otherPort, what].filter((one) => one !== undefined) };
}
