import { claimOf, isSameClaim } from '../claim.js';
import { syncedVersionOf } from '../history.js';
import type { Proof, Prove } from '../messages.js';
import { hasElections } from '../record.js';
import type { RoleChange } from '../role-change.js';
import type { RoleAction, RoleRefusal } from '../role-command.js';
import { isOpen, isPrimary, type Patience, type RoleState } from '../role-state.js';
import { isSameVersion } from '../version.js';
import { close, proceed } from './opening.js';

type Action<Type extends RoleAction['type']> = Extract<RoleAction, { readonly type: Type }>;

/**
 * Begins a planned change of the primary: blocks global writes, so that the next primary can copy
 * the last ones.
 */
export function freeze(
  change: RoleChange,
  { to, token, epoch }: Action<'freeze'>,
): RoleRefusal | undefined {
  const { record } = change.state;
  if (record === undefined) return 'not-federated';
  if (!isOpen(change.state, change.context.datacenter)) return 'not-primary';
  if (epoch !== record.epoch) return 'other-claim';
  if (to === change.context.datacenter || !record.members.includes(to)) {
    return 'unknown-datacenter';
  }
  change.update({ freeze: { token, to } });
  return undefined;
}

export function thaw(change: RoleChange, { token }: Action<'thaw'>): void {
  if (change.state.freeze?.token === token) change.update({ freeze: undefined });
}

/**
 * Builds the answer that tells the current primary up to which version this datacenter has all
 * writes. Returns undefined while it has no complete copy, or if it follows another primary or
 * federation.
 */
export function prove(state: RoleState, { federation, claim, token }: Prove): Proof | undefined {
  const { record, catchUp, closed } = state;
  const synced = syncedVersionOf(state.line);
  if (record?.id !== federation || !isSameClaim(record, claim)) return undefined;
  if (catchUp !== undefined || closed !== undefined || synced === undefined) return undefined;
  return { type: 'proof', claim: claimOf(claim), token, level: synced };
}

/**
 * Makes another datacenter the primary. That datacenter's `Proof` must belong to this planned
 * handover, and must show that it has the last global write.
 */
export function handOver(
  change: RoleChange,
  { from, proof }: Action<'hand-over'>,
): RoleRefusal | undefined {
  const { record, freeze: frozen, closed, line, revision } = change.state;
  if (record === undefined) return 'not-federated';
  if (!isPrimary(change.state, change.context.datacenter)) return 'not-primary';
  const synced = syncedVersionOf(line);
  const isProven =
    closed === undefined &&
    frozen?.token === proof.token &&
    frozen.to === from &&
    isSameClaim(record, proof.claim) &&
    synced !== undefined &&
    isSameVersion(synced, proof.level);
  if (!isProven) return 'outdated';
  change.update({
    record: { ...record, primary: from, epoch: record.epoch + 1 },
    freeze: undefined,
    revision: revision + 1,
  });
  return undefined;
}

const patience: readonly Patience[] = ['nobody', 'silent', 'unmerged'];

/**
 * Makes this datacenter the primary at an operator's request. It first asks all other datacenters
 * and merges their data, so that no data of a reachable member is lost. `without` lets it skip some
 * of them. A primary that accepts writes only becomes the home.
 */
export function promote(
  change: RoleChange,
  { epoch, without }: Action<'promote'>,
): RoleRefusal | undefined {
  const { record, closed, line } = change.state;
  if (record === undefined) return 'not-federated';
  if (epoch !== record.epoch) return 'other-claim';
  if (isOpen(change.state, change.context.datacenter)) return undefined;
  if (hasElections(record)) return 'elected';
  if (syncedVersionOf(line) === undefined) return 'never-level';
  if (closed === undefined) {
    // The first promotion request must wait for all datacenters. Only a later request may skip some
    // of them, after they have been asked.
    if (without !== 'nobody') return 'outdated';
    close(change, 'promotion');
    return undefined;
  }
  if (patience.indexOf(without) <= patience.indexOf(closed.without)) return undefined;
  change.update({ closed: { ...closed, without } });
  proceed(change);
  return undefined;
}
