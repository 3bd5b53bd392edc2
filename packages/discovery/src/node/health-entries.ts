import type { ServiceEntry } from '@konsul/client';
import type { Instance } from '../core/instance.js';

/**
 * Reads the answer of the agent's path `/v1/health/service/...`.
 *
 * @param text - undefined for the status 404. An agent never gives that here, but a load balancer
 * does while it has no route to the servers.
 * @throws an Error if such an answer would replace the `known` instances.
 */
export function readHealthEntries(
  text: string | undefined,
  known: readonly Instance[],
): Instance[] {
  if (text === undefined && known.length > 0)
    throw new Error('a proxy or load balancer answers 404 in its place');
  return (JSON.parse(text ?? '[]') as readonly ServiceEntry[]).map(({ Node, Service }) => ({
    service: Service.Service,
    id: Service.ID,
    node: Node.Node,
    datacenter: Node.Datacenter ?? '',
    address: Service.Address || Node.Address,
    port: Service.Port ?? 0,
    tags: Service.Tags ?? [],
    meta: Service.Meta ?? {},
    weight: Service.Weights?.Passing || 1,
  }));
}
