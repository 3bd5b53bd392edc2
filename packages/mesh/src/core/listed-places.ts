import type { WeightedPlace } from './mesh-plan.js';
import type { ListedInstance } from './plan-source.js';
import { wanTagOf } from './wan-tag.js';

export interface ListView {
  /** Whether the caller is in another datacenter, and so prefers WAN addresses. */
  readonly isFar: boolean;
  readonly isOnlyPassing?: boolean | undefined;
}

/**
 * The addresses of the instances that may get calls. An instance with a warning stays, with its
 * `Weights.Warning`, unless that is 0. Source: Consul's endpoints for Envoy.
 */
export function placesOf(
  instances: readonly ListedInstance[] | null | undefined,
  { isFar, isOnlyPassing = false }: ListView,
): readonly WeightedPlace[] {
  return (instances ?? []).flatMap((instance) => {
    const weight = weightOf(instance, isOnlyPassing);
    if (weight < 1) return [];
    const { Node, Service } = instance;
    if (!isFar) return { host: Service.Address || Node.Address, port: Service.Port, weight };
    const [ofService, ofNode] = [Service.TaggedAddresses ?? {}, Node.TaggedAddresses ?? {}];
    const wan =
      ofService[wanTagOf(Service.Address || '', (tag) => ofService[tag]?.Address) ?? 'wan'];
    const nodeHost =
      ofNode[wanTagOf(Node.Address || '', (tag) => ofNode[tag]) ?? 'wan'] || Node.Address;
    return {
      host: wan?.Address || Service.Address || nodeHost,
      port: wan?.Port || ofService['wan']?.Port || Service.Port,
      weight,
    };
  });
}

function weightOf({ Service, Checks }: ListedInstance, isOnlyPassing: boolean): number {
  const failing = (Checks ?? []).filter(({ Status }) => Status !== 'passing');
  if (failing.length === 0) return Service.Weights?.Passing || 1;
  if (isOnlyPassing || failing.some(({ Status }) => Status !== 'warning')) return 0;
  return Service.Weights?.Warning ?? 1;
}
