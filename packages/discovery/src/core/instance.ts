import type { InstanceKeys } from './balancer.js';

/** One running copy of a service. */
export interface Instance {
  readonly service: string;
  /** The instance's id, which is unique on its node. */
  readonly id: string;
  readonly node: string;
  readonly datacenter: string;
  readonly address: string;
  readonly port: number;
  readonly tags: readonly string[];
  readonly meta: Readonly<Record<string, string>>;
  /** The share of the calls that its registration asks for (`weights.passing`). Default 1. */
  readonly weight?: number;
}

/** The datacenter, node and id together identify an instance, since an id is unique on its node only. */
export const instanceKeys: InstanceKeys<Instance> = {
  keyOf: ({ datacenter, node, id }) => JSON.stringify([datacenter, node, id]),
  placeOf: ({ datacenter }) => datacenter,
  weightOf: ({ weight }) => weight || 1,
};
