import { type Call, isDone } from '../call.js';
import type { Timeline } from '../timeline.js';
import type { Violation } from '../workload.js';

/** A global write with a token whose rules allow it. The call's client is named after the token. */
export interface Use {
  /** The datacenter of a local token, or to which the token's policy is limited. */
  readonly tiedTo: string | undefined;
  readonly isLocal: boolean;
  readonly call: Call;
}

/** Checks that the rights on global data are those in the federation's home, whoever is elected. */
export function checkRights(
  uses: readonly Use[],
  firstHome: string,
  timeline: Timeline,
): readonly Violation[] {
  return uses.flatMap(({ tiedTo, isLocal, call }): Violation[] => {
    if (timeline.mayStandAlone(call)) return [];
    const homes = homesUntil(call.returnedAtMs, firstHome, timeline);
    const detail = `the home is ${homes?.join(' or ')}`;
    if (isDone(call)) {
      if (tiedTo === undefined || homes === undefined || homes.includes(tiedTo)) return [];
      return [{ promise: 'an election gives no token a right', detail, calls: [call] }];
    }
    if (isLocal || !call.text.includes('lacks permission')) return [];
    if (tiedTo !== undefined && homes?.join() !== tiedTo) return [];
    // A datacenter that copies all data may get a token before its policy.
    const mayLackPolicy =
      timeline.isRestored(call.datacenter, 0, call.returnedAtMs) ||
      timeline.of('promote', 0, call.returnedAtMs).length > 0;
    const earlier = uses.find((one) => isAlike(one.call, call) && isDone(one.call))?.call;
    if (mayLackPolicy || earlier === undefined || earlier.returnedAtMs > call.calledAtMs) return [];
    const promise = 'an election takes no right from a global token';
    return [{ promise, detail, calls: [earlier, call] }];
  });
}

/** Creating a token also needs `acl:read` in the caller's own datacenter, so the place counts. */
function isAlike(one: Call, other: Call): boolean {
  const kindOf = ({ path, datacenter }: Call): string =>
    path.startsWith('/v1/kv/') ? 'key' : `token in ${datacenter}`;
  return one.client === other.client && kindOf(one) === kindOf(other);
}

/** The datacenters that operators may have made the home; undefined: any, since one was removed. */
function homesUntil(atMs: number, first: string, timeline: Timeline): string[] | undefined {
  const named = timeline.of(['switch', 'promote'], 0, atMs).flatMap(({ targets }) => targets);
  const homes = [...new Set([first, ...named])];
  const removed = timeline.of('remove', 0, atMs).flatMap(({ targets }) => targets);
  return removed.some((name) => homes.includes(name)) ? undefined : homes;
}
