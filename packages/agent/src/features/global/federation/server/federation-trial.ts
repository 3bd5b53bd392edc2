import { drawId, isPrimary, type RoleRefusal, reduceRole } from '@konsul/replicator';
import type { Rng } from '@konsul/runtime';
import type { State } from '../../../../store/state.js';
import { globalItemsOf } from '../global-items.js';
import type { FederationRequest } from '../messages.js';
import { NAMED_MAX } from '../reduce.js';
import { roleOf } from '../table.js';
import { actionOf } from './federation-report.js';

/** The datacenter and the state against which an operator's request is dry-run. */
export interface TrialPlace {
  readonly datacenter: string;
  readonly state: State;
  readonly rng: Rng;
}

/**
 * Dry-runs an operator's request against the current state. Returns why it would be refused, or
 * undefined if it would be accepted.
 */
export function dryRunRefusal(
  request: FederationRequest,
  { datacenter, state, rng }: TrialPlace,
): RoleRefusal | undefined {
  const role = roleOf(state);
  if (request.action === 'compare') return undefined;
  if (request.action === 'join') {
    const members = role.record?.members ?? [];
    const isFree = members.length <= 1 || members.includes(request.datacenter);
    return isFree ? undefined : 'already-federated';
  }
  // Dry-run only the first step of a promotion. That step waits for all members, even if the
  // operator allows skipping some of them later.
  const isPromotion = request.action === 'promote' && !isPrimary(role, datacenter);
  const action = actionOf(isPromotion ? { ...request, without: 'nobody' } : request, rng);
  const command = { action, random: drawId(rng), pool: [] };
  return reduceRole(role, command, {
    datacenter,
    index: Number.MAX_SAFE_INTEGER,
    items: globalItemsOf(state),
    isKnownWrite: () => false,
    namedMax: NAMED_MAX,
  }).refusal;
}
