import { randomBetween } from '@konsul/runtime/core';
import type { PeerUnreachableInput } from '../input.js';
import type { RaftState } from '../raft-state.js';
import { notifyState } from '../snapshot-offers.js';

/**
 * The transport lost messages to a peer, so its pipelined appends are probably lost. Probes again
 * from the last acknowledged entry. Source: Extension (not in the Raft dissertation).
 */
export function onPeerUnreachable(state: RaftState, input: PeerUnreachableInput): void {
  if (input.peer === state.leader) onLeaderDisconnected(state);
  if (state.role.type !== 'leader') return;
  const progress = state.role.progress.get(input.peer);
  if (progress?.state !== 'replicate') return;
  progress.becomeProbe(progress.matchIndex + 1);
  // Hold the probe back, since the peer is unreachable now. The next heartbeat round sends it.
  progress.isProbeSent = true;
  notifyState(state, progress);
}

/**
 * The connections of a process close when it ends. If only this one has broken, the other voters still
 * hear the leader, and refuse the pre-vote.
 */
function onLeaderDisconnected(state: RaftState): void {
  state.backoff.onLeaderGone(0);
  state.dropBackoffForLeader();
  const { disconnectTimeoutMs: timeoutMs = 0, leaseClockRatioMax } = state.config;
  if (timeoutMs === 0 || leaseClockRatioMax > 0) return;
  if (!state.isSelfVoter || state.disconnectedAtMs !== undefined) return;
  state.disconnectedAtMs = state.nowMs;
  const atMs = state.nowMs + randomBetween(state.rng, timeoutMs, 2 * timeoutMs);
  state.electionDeadlineMs = Math.min(state.electionDeadlineMs, atMs);
}
