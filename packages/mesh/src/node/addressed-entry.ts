import type { ServiceEntry } from '@konsul/client';
import type { Place } from '../core/index.js';

/** The address of an instance, with its share of the connections. */
export interface WeightedPlace extends Place {
  readonly weight: number;
}

/**
 * The address of an instance. For an instance in another datacenter, its WAN address is preferred.
 */
export function placeOf({ Node, Service }: ServiceEntry, isFar: boolean): WeightedPlace {
  const wan = isFar ? Service.TaggedAddresses?.['wan'] : undefined;
  return {
    host: wan?.Address || Service.Address || Node.Address,
    port: wan?.Port || Service.Port,
    weight: Service.Weights?.Passing || 1,
  };
}
