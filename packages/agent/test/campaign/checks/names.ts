import { type Call, isDone } from '../call.js';
import type { Timeline } from '../timeline.js';
import type { Violation } from '../workload.js';
import { PRESENT_OR_LISTED } from './promises.js';

const UNIQUE = 'names and secrets are unique';

/** A request to create something with a name or a secret that nobody ever gives up. */
export interface Claim {
  readonly name: string;
  readonly call: Call;
}

/** Checks that each name was granted at most once, and that its holder still exists. */
export function checkNames(
  claims: readonly Claim[],
  namesAtEnd: readonly string[],
  timeline: Timeline,
): readonly Violation[] {
  return [...new Set(claims.map(({ name }) => name))].flatMap((name): Violation[] => {
    const calls = claims.filter((claim) => claim.name === name).map(({ call }) => call);
    const lasting = calls.filter((call) => isDone(call) && !timeline.mayBeUndone(call));
    const count = namesAtEnd.filter((one) => one === name).length;
    if (count > 1) return [{ promise: UNIQUE, detail: `${name} exists ${count} times`, calls }];
    if (lasting.length > 1)
      return [{ promise: UNIQUE, detail: `${name} was granted twice`, calls: lasting }];
    if (lasting.length <= count) return [];
    return [{ promise: PRESENT_OR_LISTED, detail: `${name} is missing`, calls: lasting }];
  });
}
