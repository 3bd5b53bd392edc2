import type { Cause } from './causes.js';

/** The result of asking or probing one neighbour that could relay calls to a datacenter. */
export interface RelayFinding {
  readonly neighbour: string;
  /** `answered`: the causes are its own findings. `down`: they say why it cannot be reached. */
  readonly state: 'answered' | 'down';
  readonly causes: readonly Cause[];
}

/**
 * The causes why no neighbour relays calls to a datacenter. If a neighbour would relay them but
 * cannot reach the datacenter, only its causes count: the other neighbours may have no part in it.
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
