import type { Target } from '../core/index.js';
import type { WeightedPlace } from './addressed-entry.js';

/** An address at which a target can be reached. */
export interface TargetPlace extends WeightedPlace {
  readonly target: Target;
  /** Tells targets apart. */
  readonly targetKey: string;
  /**
   * Identifies this pair of address and target. One gateway has a different key for each target
   * behind it.
   */
  readonly key: string;
}

/** Finds the addresses of a wanted service, and reports each change of them. */
export interface PlaceSource {
  /** The reason why there is no address. */
  readonly problem: unknown;
  start(): Promise<void>;
  stop(): void;
  /**
   * Called before each connection. Only sources that do not watch for changes implement it. Never
   * rejects.
   */
  refresh?(): Promise<void>;
}

/** Tells targets apart. */
export function keyOf({ service, datacenter, subset, filter }: Target): string {
  return JSON.stringify([service, datacenter, subset, filter]);
}

/** Joins an address with the target that is expected there. */
export function targetPlace({ host, port, weight }: WeightedPlace, target: Target): TargetPlace {
  const targetKey = keyOf(target);
  return { host, port, weight, target, targetKey, key: `${host}:${port} ${targetKey}` };
}
