import type { PeerUnreachableInput } from '../input.js';
import type { RaftState } from '../raft-state.js';
import { notifyState } from '../snapshot-offers.js';

/**
 * The transport lost messages to a peer, so its pipelined appends are probably lost. Probes again
 * from the last acknowledged entry. Source: Extension (not in the Raft dissertation).
 */
export function onPeerUnreachable(state: RaftState, input: PeerUnreachableInput): void {
  if (state.role.type !== 'leader') return;
  const progress = state.role.progress.get(input.peer);
  if (progress?.state !== 'replicate') return;
  progress.becomeProbe(progress.matchIndex + 1);
  // Hold the probe back, since the peer is unreachable now. The next heartbeat round sends it.
  progress.isProbeSent = true;
  notifyState(state, progress);
}
