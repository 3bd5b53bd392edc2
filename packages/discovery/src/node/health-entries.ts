import type { ServiceEntry } from '@konsul/client';
import type { Instance } from '../core/instance.js';

/** Reads the answer of the agent's path `/v1/health/service/...`. */
export function readHealthEntries(text: string): Instance[] {
  return (JSON.parse(text) as readonly ServiceEntry[]).map(({ Node, Service }) => ({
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
