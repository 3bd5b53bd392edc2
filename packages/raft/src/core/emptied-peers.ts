import type { PeerEmptiedInput, PeerTrustedInput } from './input.js';
import { appendAsLeader } from './leader-log.js';
import type { Configuration } from './membership.js';
import type { RaftMessage } from './message.js';
import { Progress } from './progress.js';
import { quorumValue } from './quorum.js';
import type { RaftState } from './raft-state.js';
import type { EmptiedPeer, LeaderRole } from './roles.js';

/*
 * An emptied peer has lost its log, and has returned under its old id. It has forgotten its votes and the
 * entries that it acknowledged, so it counts for no quorum here, and gets no vote.
 *
 * A leader appends an entry, and commits it without that peer. The quorum of that entry holds all that the
 * lost log helped to commit, so the leader then accepts the new log, and fills it. Every other server waits
 * for the input `peer-trusted`.
 *
 * Source: Extension (not in the Raft dissertation).
 */

export function onPeerLog(state: RaftState, input: PeerEmptiedInput | PeerTrustedInput): void {
  if (input.type === 'peer-trusted') state.emptiedPeers.delete(input.peer);
  else state.emptiedPeers.set(input.peer, { logId: input.logId, barrier: undefined });
  reviewEmptiedPeers(state);
}

/** Takes the next step towards accepting each emptied peer. */
export function reviewEmptiedPeers(state: RaftState): void {
  for (const [peer, emptied] of state.emptiedPeers) {
    const { role, term } = state;
    if (role.type === 'leader' && emptied.barrier?.term !== term) {
      appendAsLeader(state, 'no-op', [new Uint8Array(0)]);
      emptied.barrier = { index: state.log.lastIndex, term };
      forgetAcknowledgements(state, role, peer);
    }
    if (!hasPassedBarrier(state, emptied) && !isInEveryQuorum(state, peer)) continue;
    state.emptiedPeers.delete(peer);
    state.outbox.notify({ type: 'peer-accepted', peer, logId: emptied.logId });
  }
}

/** The new session also ends the answers of the lost log that are still on their way. */
function forgetAcknowledgements(state: RaftState, leader: LeaderRole, id: string): void {
  const earlier = leader.progress.get(id);
  if (earlier === undefined) return;
  const { lastIndex } = state.log;
  const { contactAtMs } = earlier;
  leader.progress.set(
    id,
    new Progress({ id, session: lastIndex, nextIndex: lastIndex, contactAtMs }),
  );
}

/** An applied entry is committed, and durable here. In a later term, its index may have another entry. */
function hasPassedBarrier(state: RaftState, { barrier }: EmptiedPeer): boolean {
  return barrier?.term === state.term && state.appliedIndex >= barrier.index;
}

/**
 * Such a server, like either of two voters, holds every committed entry itself. A configuration in which the
 * peer was the only voter is no reason to wait: its entries were safe only on the lost disk.
 */
function isInEveryQuorum(state: RaftState, peer: string): boolean {
  const { id, configurations, commitIndex, log } = state;
  const needsThisServer = ({ configuration }: { configuration: Configuration }): boolean =>
    quorumValue(configuration, (voter) => Number(voter !== id)) === 0 ||
    quorumValue(configuration, (voter) => Number(voter === peer)) === 1;
  const uncommitted = configurations.between(commitIndex, log.lastIndex);
  return (
    state.isSelfVoter && [configurations.at(commitIndex), ...uncommitted].every(needsThisServer)
  );
}

/**
 * Whether a message would count an emptied peer for a quorum. Its messages as a leader pass, since it may
 * have caught up and won an election while this server was away. So do its requests, which are refused.
 */
export function isIgnored(state: RaftState, { type, from }: RaftMessage): boolean {
  if (!state.emptiedPeers.has(from)) return false;
  return type === 'read-index-response' ? from !== state.leader : type.endsWith('-response');
}
