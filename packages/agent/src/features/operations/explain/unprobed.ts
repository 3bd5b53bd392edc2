import ipaddr from 'ipaddr.js';
import { canonicalAddress } from '../../data/catalog/address-owner.js';
import { isLoopback } from '../../data/catalog/loopback.js';
import type { HealthCheck } from '../../data/catalog/model.js';
import type { ServiceHealth } from '../../data/catalog/service-health.js';
import { probeTargets } from './probe-targets.js';

/** The types of checks that leave an output whenever they run. */
const PROBING_TYPES: readonly string[] = ['http', 'tcp', 'grpc'];

/** The part of an instance that no check has probed, and the reason. */
type Gap = readonly [part: string, reason: string] | undefined;

/**
 * Names an instance whose checks pass without having probed the place that callers get. That can be
 * intended, as with a port for health, so it is no fault, but it hides a wrong port or address.
 */
export function unprobedText(instances: readonly ServiceHealth[]): string | undefined {
  for (const gapOf of [otherPort, otherAddress, noOutput]) {
    const found = instances.filter((one) => gapOf(one) !== undefined);
    const [first] = found;
    const gap = first && gapOf(first);
    if (first === undefined || gap === undefined) continue;
    const [part, reason] = gap;
    const more = found.length > 1 ? ` and ${found.length - 1} more` : '';
    return `${part} of ${first.service.id} on ${first.node.node}${more}: ${reason}`;
  }
  return undefined;
}

function otherPort({ service, checks }: ServiceHealth): Gap {
  const probed = probeTargets(checks).map(({ port }) => port);
  const own = [service.port, ...(service.ports ?? []).map(({ port }) => port)];
  if (service.port === 0 || probed.length === 0 || probed.some((port) => own.includes(port)))
    return undefined;
  return [`the port ${service.port}`, `its check probes the port ${probed[0]}`];
}

/** A host name may stand for any address. The agent itself watches the address of its node. */
function otherAddress({ node, service, checks }: ServiceHealth): Gap {
  const { address } = service;
  if (!ipaddr.isValid(address) || isLoopback(address)) return undefined;
  const isSame = (host: string): boolean => canonicalAddress(host) === canonicalAddress(address);
  const isOther = (host: string): boolean =>
    isLoopback(host) || (ipaddr.isValid(host) && !isSame(host));
  const probed = probeTargets(checks).map(({ host }) => host);
  if (isSame(node.address) || probed.length === 0 || !probed.every(isOther)) return undefined;
  return [`the address ${address}`, `its check probes ${probed[0]}`];
}

/** A check keeps the status of its registration until it runs, and without an agent for ever. */
function noOutput({ checks }: ServiceHealth): Gap {
  const own = checks.filter(({ serviceId }) => serviceId !== '');
  if (own.length === 0 || !own.every(isSilentProbe)) return undefined;
  return ['the health', 'the catalog has no output of its check, which may not have run yet'];
}

function isSilentProbe({ type, probe, output }: HealthCheck): boolean {
  return output === '' && (PROBING_TYPES.includes(type) || Boolean(probe.http || probe.tcp));
}
