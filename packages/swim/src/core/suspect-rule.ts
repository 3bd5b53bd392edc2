import { transmitLimit } from './broadcast-queue.js';
import type { NewsOrigin, SwimContext } from './context.js';
import type { SuspectMessage } from './messages.js';
import { refute, refuteAgain } from './refutation.js';
import { SMALL_CLUSTER_COUNT_MAX } from './small-cluster.js';
import { confirmSuspicion, startSuspicion } from './suspicion-timer.js';

/**
 * Further accusations of an already suspected member are gossiped less often than other updates, by
 * this factor.
 */
const CONFIRMATION_SHARE = 0.5;

/**
 * Handles the accusation that a member does not answer.
 *
 * Source: SWIM 4.2, Lifeguard IV-B; the order of checks is that of memberlist's `suspectNode`, which sends
 * further accusations as often as other updates.
 *
 * @param origin - the source of the accusation; default: our own probe.
 */
export function applySuspect(
  context: SwimContext,
  message: SuspectMessage,
  origin: NewsOrigin = {},
): void {
  context.count('msg.suspect');
  const record = context.table.get(message.node);
  if (record === undefined) return;
  if (message.incarnation < record.incarnation) {
    if (record === context.local) refuteAgain(context, record);
    return;
  }
  if (record.suspicion !== undefined) {
    if (confirmSuspicion(context, record, message.from)) {
      const sendCountMax = confirmationSendCountMax(context, message.node);
      context.spread(message.node, message, { ...origin, sendCountMax });
    }
    return;
  }
  if (record.state !== 'alive') return;
  if (record === context.local) {
    refute(context, record, message.incarnation);
    return;
  }
  context.spread(message.node, message, origin);
  record.setIncarnation(message.incarnation);
  context.table.setState(record, 'suspect', context.nowMs);
  startSuspicion(context, record, { from: message.from, sinceMs: origin.sinceMs });
  context.notifyMember({ type: 'member-suspected', member: record.view, from: message.from });
}

/**
 * The transmission limit for a further accusation of a suspected member; undefined means the usual
 * limit. A lower limit is safe: a member that misses the accusation only waits longer before it
 * declares the suspect dead, and the first member that has heard all accusers announces the death
 * to all. There are two exceptions. Small clusters use the usual limit, because there every member
 * gets every update. An accusation that replaces a queued one keeps that one's limit.
 */
function confirmationSendCountMax(context: SwimContext, name: string): number | undefined {
  const { config, table, updates } = context;
  if (table.size <= SMALL_CLUSTER_COUNT_MAX) return undefined;
  if (updates.has(name)) return updates.sendCountMaxOf(name);
  return Math.ceil(CONFIRMATION_SHARE * transmitLimit(config.retransmitMultiplier, table.size));
}
