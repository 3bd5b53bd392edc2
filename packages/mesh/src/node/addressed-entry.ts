import type { Place } from '../core/index.js';

interface Address {
  readonly Address: string;
  readonly Port: number;
}

/** The address fields of an entry in the agent's lists of healthy instances. */
export interface AddressedEntry {
  readonly Node: { readonly Node: string; readonly Address: string };
  readonly Service: Address & {
    readonly TaggedAddresses?: Readonly<Record<string, Address>> | null;
    readonly Weights?: { readonly Passing?: number } | null;
  };
}

/** The address of an instance, with its share of the connections. */
export interface WeightedPlace extends Place {
  readonly weight: number;
}

/**
 * The address of an instance. For an instance in another datacenter, its WAN address is preferred.
 */
export function placeOf({ Node, Service }: AddressedEntry, isFar: boolean): WeightedPlace {
  const wan = isFar ? Service.TaggedAddresses?.['wan'] : undefined;
  return {
    host: wan?.Address || Service.Address || Node.Address,
    port: wan?.Port || Service.Port,
    weight: Service.Weights?.Passing || 1,
  };
}
