/** A replacement of one piece of text in a file of `src/core`. */
export interface Patch {
  readonly file: string;
  /** Must occur exactly once in the file. */
  readonly from: string;
  readonly to: string;
}

export type PlantedBug =
  | 'ack-before-fsync'
  | 'vote-before-fsync'
  | 'entries-before-term'
  | 'old-term-commit'
  | 'vote-compare-index-first'
  | 'whole-suffix-truncation'
  | 'commit-clamped-to-log-end'
  | 'self-counted-before-durable'
  | 'apply-before-durable'
  | 'stale-write-marked-durable'
  | 'single-quorum-in-joint'
  | 'change-before-own-commit'
  | 'leave-joint-by-starter-only'
  | 'session-not-renewed'
  | 'suffix-kept-on-snapshot-mismatch'
  | 'read-round-reused'
  | 'read-without-round'
  | 'read-by-any-pair'
  | 'read-by-pair-of-new-leader'
  | 'read-without-voters'
  | 'quorum-read-of-new-leader'
  | 'told-commit-beyond-match'
  | 'lease-kept-over-transfer'
  | 'pre-vote-resets-timer'
  | 'no-doubt'
  | 'late-quorum-trusted';

/**
 * Known ways to break the protocol. Tests plant them in the core to prove that the simulator finds
 * such bugs. Each has occurred in some real implementation.
 */
export const plantedBugs: Readonly<Record<PlantedBug, readonly Patch[]>> = {
  /** A follower acknowledges entries that are not durable. */
  'ack-before-fsync': [
    {
      file: 'handlers/on-append-request.ts',
      from: 'const isOnDisk = index <= log.durableIndex;',
      to: 'const isOnDisk = true;',
    },
  ],
  /** A server gives its vote before the vote is durable. */
  'vote-before-fsync': [
    {
      file: 'handlers/on-vote.ts',
      from: 'sendAfter(state.outbox.hardStatePosition, {',
      to: 'sendAfter(0, {',
    },
  ],
  /** Entries are written to disk separately, before the term that they belong to is written. */
  'entries-before-term': [
    {
      file: 'outbox.ts',
      from: 'const isHardStateWritten = this.#isHardStateDirty || isCommitMoved;',
      to: `const isTermHeldBack = unit.log.hasUnwritten;
    const isHardStateWritten = (this.#isHardStateDirty || isCommitMoved) && !isTermHeldBack;`,
    },
    {
      file: 'outbox.ts',
      from: 'this.#writtenHardState = unit.hardState;',
      to: 'if (isTermHeldBack) return; this.#writtenHardState = unit.hardState;',
    },
  ],
  /** A leader commits an entry of an earlier term by counting copies. */
  'old-term-commit': [
    {
      file: 'commit.ts',
      from: 'if (state.log.termAt(index) === state.term) commitTo',
      to: 'commitTo',
    },
  ],
  /** Logs are compared by index before term when voting. */
  'vote-compare-index-first': [
    {
      file: 'handlers/on-vote.ts',
      from: 'if (request.lastTerm !== lastTerm) return request.lastTerm > lastTerm;',
      to: `if (request.lastIndex === lastIndex) return request.lastTerm >= lastTerm;`,
    },
  ],
  /** A follower truncates everything after an append's `previousIndex`, even entries that match. */
  'whole-suffix-truncation': [
    {
      file: 'handlers/on-append-request.ts',
      from: 'const firstNew = countKnown(state, entries);',
      to: 'const firstNew = 0;',
    },
    {
      file: 'handlers/on-append-request.ts',
      from: 'if (firstNew < entries.length) {',
      to: 'if (firstNew < entries.length || lastIndex < state.log.lastIndex) {',
    },
  ],
  /**
   * A follower commits up to its own last entry, even where its log may differ from the leader's.
   */
  'commit-clamped-to-log-end': [
    {
      file: 'handlers/on-append-request.ts',
      from: 'Math.min(request.commitIndex, lastIndex)',
      to: 'Math.min(request.commitIndex, state.log.lastIndex)',
    },
  ],
  /** A leader counts its own entries before they are durable. */
  'self-counted-before-durable': [
    {
      file: 'commit.ts',
      from: 'id === state.id ? state.log.durableIndex',
      to: 'id === state.id ? state.log.lastIndex',
    },
  ],
  /** A group of one commits and applies entries that are not durable. */
  'apply-before-durable': [
    {
      file: 'apply.ts',
      from: 'const toIndex = Math.min(state.commitIndex, state.log.durableIndex);',
      to: 'const toIndex = state.commitIndex;',
    },
    {
      file: 'commit.ts',
      from: 'id === state.id ? state.log.durableIndex',
      to: `id === state.id
      ? state.configuration.voters.length === 1 ? state.log.lastIndex : state.log.durableIndex`,
    },
  ],
  /**
   * A finished write marks entries as durable even if they replaced the ones that were actually
   * written.
   */
  'stale-write-marked-durable': [
    {
      file: 'log.ts',
      from: '#writingIndex: number;',
      to: '#writingIndex: number; #writeEndIndex = 0;',
    },
    {
      file: 'log.ts',
      from: 'this.#writingIndex = this.lastIndex;',
      to: 'this.#writeEndIndex = this.#writingIndex = this.lastIndex;',
    },
    {
      file: 'log.ts',
      from: 'this.#durableIndex = this.#writingIndex;',
      to: 'this.#durableIndex = Math.min(this.#writeEndIndex, this.lastIndex);',
    },
  ],
  /** In a joint configuration, a majority of the new voters alone counts as a quorum. */
  'single-quorum-in-joint': [
    {
      file: 'commit.ts',
      from: 'quorumValue(state.configuration, ',
      to: 'quorumValue(leaveJoint(state.configuration), ',
    },
  ],
  /** A new leader changes the membership before it has committed an entry of its own term. */
  'change-before-own-commit': [
    {
      file: 'commit.ts',
      from: 'const isOwnCommitted = state.commitIndex >= leader.termStartIndex;',
      to: 'const isOwnCommitted = true;',
    },
  ],
  /** Only the leader that began a joint configuration ends it; a later leader does not. */
  'leave-joint-by-starter-only': [
    {
      file: 'commit.ts',
      from: 'if (isJoint(state.configuration)) {',
      to: `if (isJoint(state.configuration)) {
    if (state.configurationIndex < leader.termStartIndex) return;`,
    },
  ],
  /** A server that is removed and added again keeps its replication session. */
  'session-not-renewed': [
    {
      file: 'leader-log.ts',
      from: 'session: state.log.lastIndex,',
      to: 'session: 1,',
    },
  ],
  /** Entries after a snapshot's index are kept although the log does not match the snapshot. */
  'suffix-kept-on-snapshot-mismatch': [
    {
      file: 'snapshot-install.ts',
      from: 'state.log.reset(snapshot.index, snapshot.term);',
      to: `const { lastIndex: toIndex } = state.log;
  const range = { fromIndex: snapshot.index + 1, toIndex, maxBytes: Number.MAX_SAFE_INTEGER };
  const kept = snapshot.index < toIndex ? state.log.slice(range) : undefined;
  state.log.reset(snapshot.index, snapshot.term);
  if (kept !== undefined) state.log.append(kept);`,
    },
  ],
  /** A read is confirmed by a round that had begun before it. */
  'read-round-reused': [
    {
      file: 'reads.ts',
      from: 'round: leader.rounds.begin(state.nowMs),',
      to: 'round: leader.rounds.current,',
    },
  ],
  /** A leader answers reads without asking its followers. */
  'read-without-round': [
    { file: 'reads.ts', from: 'round: leader.rounds.begin(state.nowMs),', to: 'round: 0,' },
  ],
  /** A leader takes itself and the follower that asks for a quorum, whatever the voters are. */
  'read-by-any-pair': [
    {
      file: 'handlers/on-read-index.ts',
      from: 'quorumValue(state.configuration, isInPair) === 1',
      to: 'true',
    },
  ],
  /** A leader answers a follower's read before it knows what earlier leaders have committed. */
  'read-by-pair-of-new-leader': [
    {
      file: 'handlers/on-read-index.ts',
      from: 'isQuorum && state.commitIndex >= leader.termStartIndex',
      to: 'isQuorum',
    },
  ],
  /** A follower that has asked all voters waits only for the leader. */
  'read-without-voters': [
    { file: 'handlers/on-read-index.ts', from: ' && hasQuorum(quorum)', to: '' },
  ],
  /** A new leader gives such a follower its commit index too early. */
  'quorum-read-of-new-leader': [
    {
      file: 'handlers/on-read-index.ts',
      from: 'isCountedThere && state.commitIndex >= leader.termStartIndex',
      to: 'isCountedThere',
    },
  ],
  /** A follower that is told of a commit applies its own entries, which may be of another leader. */
  'told-commit-beyond-match': [
    { file: 'handlers/on-commit.ts', from: 'state.matchedIndex', to: 'state.log.lastIndex' },
  ],
  /** A leader keeps its lease after it has told a successor to campaign. */
  'lease-kept-over-transfer': [
    {
      file: 'lease.ts',
      from: 'if (leader.transfer !== undefined || leader.hasInvitedSuccessor) return undefined;',
      to: '',
    },
  ],
  /** A leader whose timeouts have backed off trusts its role until it steps down. */
  'no-doubt': [
    { file: 'doubt.ts', from: 'backoff.isRaised &&', to: 'false &&' },
    { file: 'doubt.ts', from: 'nowMs >= contactAtMs +', to: 'false && nowMs >= contactAtMs +' },
  ],
  /** A leader trusts its role for as long as answers arrive, however old they are. */
  'late-quorum-trusted': [
    { file: 'doubt.ts', from: 'nowMs >= contactAtMs +', to: 'false && nowMs >= contactAtMs +' },
  ],
  /** A server that grants a pre-vote restarts its own election timer. */
  'pre-vote-resets-timer': [
    {
      file: 'handlers/on-vote.ts',
      from: 'answer(state, request, { isGranted, term: isGranted ?',
      to: `if (isGranted) state.resetElectionTimer();
  answer(state, request, { isGranted, term: isGranted ?`,
    },
  ],
};
