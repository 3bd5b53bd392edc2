import type { Cause } from './causes.js';

/** The result of asking or probing one neighbour that could relay calls to a datacenter. */
export interface RelayFinding {
  readonly neighbour: string;
  /**
   * `answered`: the neighbour replied, and `causes` holds its findings. `down`: the neighbour is
   * unreachable, and `causes` says why.
   */
  readonly state: 'answered' | 'down';
  readonly causes: readonly Cause[];
}

/**
 * Explains why no neighbour relays calls to a datacenter. If a neighbour is willing to relay but
 * cannot reach the datacenter, only that neighbour's causes are reported, since the other
 * neighbours may have nothing to do with the problem.
 */
export function relayCauses(datacenter: string, found: readonly RelayFinding[]): readonly Cause[] {
  const beyond = found.filter(
    ({ state, causes }) =>
      state === 'answered' && causes.some(({ cause }) => cause !== 'relay-denied'),
  );
  return (beyond.length > 0 ? beyond : found).flatMap(({ neighbour, state, causes }) =>
    causes.map((one) => ({
      ...one,
      evidence:
        state === 'answered'
          ? one.evidence.map((text) => `at ${neighbour}: ${text}`)
          : [...one.evidence, `${datacenter} may be behind ${neighbour}, which is not reached`],
    })),
  );
}
