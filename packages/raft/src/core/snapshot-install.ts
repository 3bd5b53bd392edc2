import { abandonApply } from './apply.js';
import { notifyConfiguration } from './leader-log.js';
import type { RaftState } from './raft-state.js';
import type { IncomingSnapshot } from './roles.js';

/** The leader that offered a snapshot, and the replication session that the offer belongs to. */
export interface OfferOrigin {
  readonly from: string;
  readonly session: number;
}

/**
 * Answers a leader's snapshot offer. The answer is held until the log is durable up to the index
 * that it reports.
 */
export function answerOffer(
  state: RaftState,
  offer: OfferOrigin,
  result: { isInstalled: boolean; index: number },
): void {
  const { outbox, log } = state;
  const isOnDisk = result.index <= log.durableIndex;
  outbox.sendAfter(isOnDisk ? outbox.hardStatePosition : outbox.position, {
    type: 'snapshot-response',
    from: state.id,
    to: offer.from,
    term: state.term,
    session: offer.session,
    ...result,
  });
}

/** Stops receiving a snapshot that is no longer wanted. */
export function abandonIncoming(state: RaftState): void {
  const incoming = state.incoming;
  if (incoming?.stage !== 'receiving') return;
  state.incoming = undefined;
  const { from, snapshot } = incoming;
  state.outbox.emit({ type: 'abort-snapshot', from, snapshotId: snapshot.id });
}

/**
 * Discards this server's log in favour of a received snapshot whose last entry the log lacks. The
 * snapshot's metadata, the log and the hard state change in one durable write; the state machine is
 * restored afterwards.
 *
 * Source: dissertation, section 5.1.
 */
export function resetToSnapshot(state: RaftState, incoming: IncomingSnapshot): void {
  const { snapshot } = incoming;
  incoming.stage = 'persisting';
  state.log.reset(snapshot.index, snapshot.term);
  state.configurations.reset({
    index: snapshot.configurationIndex,
    configuration: snapshot.configuration,
  });
  state.filling.noteSnapshot(incoming.term, state.isOnlyVoter);
  state.commitIndex = snapshot.index;
  state.matchedIndex = Math.max(state.matchedIndex, snapshot.index);
  abandonApply(state, snapshot.index);
  state.outbox.noteSnapshotInstalled(snapshot);
  notifyConfiguration(state);
}

/** Replaces the state machine once the reset log is durable. */
export function beginRestore(state: RaftState): void {
  const incoming = state.incoming;
  if (incoming?.stage !== 'persisting' || state.log.durableIndex < incoming.snapshot.index) return;
  incoming.stage = 'restoring';
  state.snapshot = incoming.snapshot;
  state.outbox.emit({ type: 'install-snapshot', snapshot: incoming.snapshot });
}
