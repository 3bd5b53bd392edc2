import { stateReader } from '../../global/federation/global-items.js';
import { NO_VERSION } from '../../global/federation/requests/indexes.js';
import { targetsOf } from '../../global/federation/requests/plan.js';
import type { RolloutRules } from '../../global/federation/requests/rollout-hook.js';
import { claimConflict, claimText, firstClaim } from './claims.js';
import { abortFor, withDenial } from './denials.js';
import { convertWrite, rolloutIdOf } from './plain-writes.js';
import { allPrefixes, prefixOver } from './prefixes.js';
import { steerDemands } from './rights.js';

/** How rollouts refuse, extend and replace the writes of global data. */
export const writeRules: RolloutRules = {
  conflict: ({ state, subjects }) => claimConflict(state, targetsOf(subjects)),
  carryDenial: withDenial,
  abortForDenial(plan, deny, { shown, may, nowMs }) {
    const claim = firstClaim(plan.state, targetsOf(plan.subjects));
    if (claim === undefined || withDenial(plan, deny, NO_VERSION).length === 0) return undefined;
    const mayAbort = may !== undefined && steerDemands(claim.rollout, may).every(may);
    return mayAbort ? abortFor(shown, claim, nowMs) : claimText(claim);
  },
  convert: (state, operations, { sent, accessorId, nowMs }) =>
    convertWrite(state, operations, () => ({
      id: rolloutIdOf(sent.id),
      description: '',
      startedBy: accessorId,
      startedAtMs: nowMs,
    })),
  isRolloutOnly: (state, key) => prefixOver(allPrefixes(stateReader(state)), key) !== undefined,
};
