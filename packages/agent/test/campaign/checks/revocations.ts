import { type Call, isDone, isHeld, isRead } from '../call.js';
import { TAKEOVERS, type Timeline } from '../timeline.js';
import type { Violation } from '../workload.js';
import { STAYS_REVOKED } from './promises.js';

/** A token that has lost its only right, and the consistent reads that were tried with it. */
export interface Revocation {
  readonly call: Call;

  readonly uses: readonly Call[];
  /** One in each datacenter, after all copies were equal. */
  readonly lastUses: readonly Call[];
}

/**
 * Checks that a revocation holds at once in its caller's datacenter, and at the end in all. A
 * promotion may suspend it until the old primary has returned.
 */
export function checkRevocation(revocation: Revocation, timeline: Timeline): readonly Violation[] {
  const { call, uses, lastUses } = revocation;
  // A datacenter outside the federation sets its own changes aside when it joins again.
  if (!isDone(call) || timeline.mayStandAlone(call)) return [];
  const mayLapse = timeline.mayBeErased(call);
  const isBound = (use: Call): boolean =>
    isHeld(call) &&
    use.datacenter === call.datacenter &&
    use.calledAtMs >= call.returnedAtMs &&
    !timeline.isRestored(use.datacenter, call.calledAtMs, use.returnedAtMs) &&
    !(timeline.mayBeUndone(call) && timeline.of(TAKEOVERS, 0, use.returnedAtMs).length > 0);
  const granted = [...uses.filter(isBound), ...(mayLapse ? [] : lastUses)].find(isRead);
  if (granted === undefined) return [];
  const detail = `the token still works in ${granted.datacenter}`;
  return [{ promise: STAYS_REVOKED, detail, calls: [call, granted] }];
}
