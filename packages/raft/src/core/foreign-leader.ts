import type { MessageRejection } from './effect.js';
import type { RaftMessage } from './message.js';
import type { RaftState } from './raft-state.js';

/** Messages that only a leader sends. */
const LEADER_SAYS: ReadonlySet<RaftMessage['type']> = new Set<RaftMessage['type']>([
  'append-request',
  'heartbeat',
  'snapshot-offer',
  'timeout-now',
]);

/**
 * Checks a message that only leaders send, and rejects it if the sender cannot be the leader of
 * this server's group.
 *
 * Two groups that were bootstrapped separately may have logs that match by index and term, so only
 * their members tell them apart. If this server is the only voter, any leader of its group needed
 * its vote, so this server knows that leader's term. A leader with a higher term must therefore
 * belong to another group. A message with an older term may come from another group too, or may be
 * a late one from a former leader that removed itself. Rejected messages are not answered: an
 * answer would depose the rightful leader of the other group, and a leader that removed itself
 * steps down anyway.
 *
 * @returns the reason for refusing the message; undefined when the message is acceptable.
 *
 * Source: Extension (not in the Raft dissertation).
 */
export function findForeignLeader(
  state: RaftState,
  message: RaftMessage,
): MessageRejection | undefined {
  if (!LEADER_SAYS.has(message.type)) return undefined;
  const isThisTerm = message.term === state.term;
  if (isThisTerm && state.role.type === 'leader') return 'second-leader';
  // Accept the leader that we know or voted for in this term. A leader that has removed itself
  // keeps leading until the removal is committed, and may need our vote to finish it.
  const isOurs = message.from === state.leader || message.from === state.votedFor;
  if (isThisTerm && isOurs) return undefined;
  if (!state.isOnlyVoter || state.filling.lacksCommittedEntries) return undefined;
  return message.term > state.term ? 'other-group' : 'stale-leader';
}
