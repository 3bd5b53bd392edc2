import type { SwimContext } from './context.js';
import type { MemberRecord } from './membership-table.js';

/** The largest incarnation, which has 32 bits. */
const INCARNATION_MAX = 0xffffffff;

/**
 * The incarnation that refutes an accusation: one above the accused incarnation, but at most
 * `INCARNATION_MAX`.
 */
export function nextIncarnation(incarnation: number): number {
  return Math.min(incarnation + 1, INCARNATION_MAX);
}

/**
 * Refutes an accusation against us by announcing a higher incarnation. An accusation is also a sign that we
 * answer badly, so our health score gets worse.
 *
 * Source: SWIM 4.2, Lifeguard IV-A.
 */
export function refute(
  context: SwimContext,
  local: MemberRecord,
  accusedIncarnation: number,
): void {
  local.setIncarnation(nextIncarnation(Math.max(local.incarnation, accusedIncarnation)));
  context.applyHealth(1);
  announce(context, local);
}

/**
 * Repeats our refutation when a peer still spreads an accusation that we have refuted, since the
 * refutation must have been lost. Does nothing if we refuted less than `probeTimeoutMs` ago.
 * memberlist refutes each accusation only once, so there a healthy member whose refutation nobody
 * received is declared dead.
 */
export function refuteAgain(context: SwimContext, local: MemberRecord): void {
  const { nowMs, config, isLeaving, announcedAtMs } = context;
  if (!config.isRecoveryEager || isLeaving || nowMs - announcedAtMs < config.probeTimeoutMs) return;
  announce(context, local);
}

/** Spreads our own entry. */
function announce(context: SwimContext, local: MemberRecord): void {
  context.announcedAtMs = context.nowMs;
  context.spread(local.name, {
    type: 'alive',
    incarnation: local.incarnation,
    node: local.name,
    address: local.address,
    port: local.port,
    meta: local.meta,
    versions: local.versions,
  });
}
