import type { Endpoint } from '@konsul/runtime/core';
import type { SwimContext } from './context.js';
import type { MemberRecord } from './membership-table.js';
import type { AckMessage, DeadMessage, NackMessage, SuspectMessage } from './messages.js';
import { sendWithPiggyback } from './packets.js';

/**
 * Builds the message that says that a member is suspected, dead or has left, according to our
 * table. For a member that left, the accuser is the member itself, because it announced its own
 * leave.
 */
export function accusationOf(
  context: SwimContext,
  record: MemberRecord,
): SuspectMessage | DeadMessage {
  return {
    type: record.state === 'suspect' ? 'suspect' : 'dead',
    incarnation: record.incarnation,
    node: record.name,
    from: record.state === 'left' ? record.name : context.config.name,
  };
}

/**
 * Answers a ping, or a request to ping another member. If we consider the asking member suspect or
 * dead, the answer carries this accusation, so that the member can refute it at once. The member
 * may have missed the accusation in gossip, and once it counts as dead, nobody contacts it any
 * more.
 *
 * Source: not in SWIM or memberlist; it is Lifeguard's Buddy System (IV-C) in the other direction.
 */
export function answerProbe(
  context: SwimContext,
  to: Endpoint,
  answer: AckMessage | NackMessage,
): void {
  const accused = accusedAt(context, to);
  if (accused === undefined) sendWithPiggyback(context, to, answer);
  else sendWithPiggyback(context, to, answer, accusationOf(context, accused));
}

/**
 * The suspected or dead member that this answer goes to, if any. The member is looked up by the
 * address that it announced itself, not by the name in the ping. Otherwise a stranger could put a
 * member's name in a ping and make us send accusations to any address.
 */
function accusedAt(context: SwimContext, to: Endpoint): MemberRecord | undefined {
  if (!context.config.isRecoveryEager) return undefined;
  const { table } = context;
  if (table.countOf('suspect') + table.countOf('dead') === 0) return undefined;
  const record = table.at(to);
  if (record?.state !== 'suspect' && record?.state !== 'dead') return undefined;
  // Match by address alone if the ping has no source name, as in old releases of memberlist.
  const isNamed = to.name !== undefined && to.name !== '';
  return isNamed && to.name !== record.name ? undefined : record;
}
