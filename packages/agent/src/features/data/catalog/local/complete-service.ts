import ipaddr from 'ipaddr.js';
import type { ServiceAddress, ServiceDefinition } from '../model.js';

/**
 * Completes a service for registration: gives it an id and, if its address is an IP address, the
 * tagged addresses for IPv4 or IPv6.
 */
export function completeService(service: ServiceDefinition): ServiceDefinition {
  return {
    ...service,
    id: service.id === '' ? service.service : service.id,
    taggedAddresses: { ...impliedAddresses(service), ...service.taggedAddresses },
  };
}

/**
 * The tagged addresses for IPv4 and IPv6, derived from those under `lan` and `wan`, or else from
 * the service's address.
 */
function impliedAddresses(service: ServiceDefinition): Record<string, ServiceAddress> {
  const { address, port, taggedAddresses } = service;
  if (familyOf(address) === undefined) return {};
  const implied: Record<string, ServiceAddress> = {};
  for (const place of ['lan', 'wan']) {
    const given = taggedAddresses[place] ?? { address, port };
    const family = familyOf(given.address);
    if (family === undefined) continue;
    implied[`${place}_${family}`] = { address: given.address, port: given.port || port };
  }
  return implied;
}

function familyOf(address: string): 'ipv4' | 'ipv6' | undefined {
  // Return early: most services have no address, and trying to parse one is slow.
  if (address === '') return undefined;
  return ipaddr.isValid(address) ? ipaddr.parse(address).kind() : undefined;
}
