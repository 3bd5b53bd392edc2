import type { Instance } from '../core/instance.js';

interface HealthEntry {
  readonly Node: { readonly Node: string; readonly Datacenter?: string; readonly Address: string };
  readonly Service: {
    readonly ID: string;
    readonly Service: string;
    readonly Address?: string;
    readonly Port?: number;
    readonly Tags?: readonly string[] | null;
    readonly Meta?: Readonly<Record<string, string>> | null;
    readonly Weights?: { readonly Passing?: number } | null;
  };
}

/** Reads the answer of the agent's path `/v1/health/service/...`. */
export function readHealthEntries(text: string): Instance[] {
  return (JSON.parse(text) as readonly HealthEntry[]).map(({ Node, Service }) => ({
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
