import {
  defaultCoreConfig,
  type PersistEffect,
  RaftCore,
  type RaftCoreConfig,
  type RaftEffect,
  type RaftInput,
  type RaftMessage,
  type RaftStatus,
  type RecoveredState,
} from '@konsul/raft/core';
import type { CoreParts } from '../core-parts.js';
import type { VoterLog, VoterState } from './voter-state.js';

/**
 * The timing of the group. All voters must agree on `electionTimeoutMinMs`, since the lease relies
 * on it, so it is no setting. It leaves time for an election among a datacenter's own servers.
 */
export const GROUP_CONFIG: RaftCoreConfig = {
  ...defaultCoreConfig,
  heartbeatIntervalMs: 400,
  electionTimeoutMinMs: 4_000,
  electionTimeoutMaxMs: 5_000,
  checkQuorumTimeoutMs: 4_000,
  storageStallTimeoutMs: 10_000,
  transferTimeoutMs: 3_000,
  readTimeoutMs: 4_000,
  leaseClockRatioMax: 1.05,
  commitNoticeDelayMs: 20,
  snapshotTimeoutMs: 2_000,
  trailingEntries: 0,
  laggingEntriesMax: 0,
};

/** A witness campaigns later than the others, because it can only hand the leadership on. */
const WITNESS_CONFIG: RaftCoreConfig = { ...GROUP_CONFIG, electionTimeoutMaxMs: 9_000 };
const ELECTION_RETRY_MS = 1_200;
/** By this time after the last leader, any voter has campaigned, and has had time to ask for votes. */
const DEFERRED_SILENCE_MS = GROUP_CONFIG.electionTimeoutMaxMs + 1_000;
/** The log is compacted at this length, since each save writes all of it. */
const ENTRIES_MAX = 16;

/** The events that a member reports to its owner. */
export interface MemberListener {
  send(message: RaftMessage): void;
  /** Called when the group has confirmed, or failed to confirm, that this member still leads. */
  onRead(token: number, isConfirmed: boolean): void;
}

/**
 * Runs a datacenter's Raft core in the group that elects the primary. The core's disk is the
 * datacenter's replicated state, so each new leader of the datacenter restarts the same member.
 */
export class GroupMember {
  readonly id: string;
  readonly #parts: CoreParts;
  readonly #listener: MemberListener;
  readonly #raft: RaftCore;
  readonly #inputs: RaftInput[] = [];
  /** The log as the core has written it. The saved log may lack its commit index and snapshot. */
  #log: VoterLog;
  #saveCount: number;
  #save: { readonly commandId: number; readonly sequence: number } | undefined;
  #leadingTerm: number | undefined;
  #mustRestart = false;
  #isDeferring = false;

  constructor(parts: CoreParts, voter: VoterState, listener: MemberListener, nowMs: number) {
    const isWitness = parts.announced.offer === 'witness';
    this.id = voter.id;
    this.#parts = parts;
    this.#listener = listener;
    this.#log = voter.log;
    this.#saveCount = voter.saveCount;
    this.#raft = new RaftCore({
      id: voter.id,
      config: isWitness ? WITNESS_CONFIG : GROUP_CONFIG,
      electionRetryMs: (isWitness ? 3 : 1) * ELECTION_RETRY_MS,
      recovered: recoveredFrom(voter.log),
      rng: parts.rng,
      nowMs,
    });
  }

  get isSaving(): boolean {
    return this.#save !== undefined;
  }

  /** Whether this member has stopped, and must be created again from the replicated state. */
  get mustRestart(): boolean {
    return this.#mustRestart && !this.isSaving;
  }

  /** Ends this member at once, as a crash would. */
  stop(): void {
    this.#mustRestart = true;
  }

  status(): RaftStatus {
    return this.#raft.status();
  }

  /** The term that this member leads; undefined unless it has a lease at this moment. */
  leasedTerm(nowMs: number): number | undefined {
    if (this.#mustRestart || this.#raft.leaseEndMs(nowMs) === undefined) return undefined;
    return this.#leadingTerm;
  }

  nextDeadlineMs(): number | undefined {
    return this.#mustRestart ? undefined : this.#raft.nextDeadlineMs();
  }

  /** Queues an input for the next call of {@link go}. */
  input(input: RaftInput): void {
    this.#inputs.push(input);
  }

  /** Sets whether the other voters may campaign first. This member's votes stay the same. */
  defer(isDeferring: boolean): void {
    if (isDeferring === this.#isDeferring) return;
    this.#isDeferring = isDeferring;
    this.input({ type: 'defer-campaign', silenceMs: isDeferring ? DEFERRED_SILENCE_MS : 0 });
  }

  onCommitted(commandId: number, isDone: boolean): void {
    if (this.#save?.commandId !== commandId) return;
    if (isDone) this.input({ type: 'persisted', sequence: this.#save.sequence });
    else this.#mustRestart = true;
    this.#save = undefined;
  }

  go(nowMs: number): void {
    const raft = this.#raft;
    do {
      for (const input of this.#inputs.splice(0)) this.#run(() => raft.step(input, nowMs));
      const isDue = (raft.nextDeadlineMs() ?? Number.POSITIVE_INFINITY) <= nowMs;
      if (isDue) this.#run(() => raft.step({ type: 'tick' }, nowMs));
      this.#run(() => raft.flush(nowMs));
    } while (this.#inputs.length > 0);
  }

  #run(step: () => readonly RaftEffect[]): void {
    if (this.#mustRestart) return;
    try {
      for (const effect of step()) this.#execute(effect);
    } catch (error) {
      // A voter whose disk was copied back can break Raft's invariants. Replication must go on.
      this.#mustRestart = true;
      this.#parts.report({ type: 'failed', source: 'election', reason: String(error) });
    }
  }

  #execute(effect: RaftEffect): void {
    switch (effect.type) {
      case 'send':
        this.#listener.send(effect.message);
        return;
      case 'persist':
        this.#persist(effect);
        return;
      case 'apply':
        this.#apply(effect.entries.at(-1)?.index ?? 0);
        return;
      case 'load': {
        const { requestId, fromIndex, toIndex } = effect;
        const entries = this.#log.entries.filter(
          ({ index }) => index >= fromIndex && index <= toIndex,
        );
        const isFound = entries[0]?.index === fromIndex;
        this.input(
          isFound ? { type: 'loaded', requestId, entries } : { type: 'load-failed', requestId },
        );
        return;
      }
      case 'send-snapshot': {
        const { to, session } = effect.offer;
        this.#listener.send(effect.offer);
        this.input({ type: 'snapshot-sent', to, session, isSent: true });
        return;
      }
      case 'receive-snapshot':
        this.input({
          type: 'snapshot-received',
          from: effect.from,
          snapshotId: effect.snapshot.id,
        });
        return;
      case 'install-snapshot':
        this.input({ type: 'snapshot-installed', snapshotId: effect.snapshot.id });
        return;
      case 'read-ready':
      case 'read-failed':
        for (const token of effect.tokens)
          this.#listener.onRead(token, effect.type === 'read-ready');
        return;
      default:
        this.#observe(effect);
    }
  }

  #observe(effect: RaftEffect): void {
    if (effect.type === 'transfer-outcome' && effect.outcome.type === 'failed') {
      // A leader that has invited a successor has no lease for the rest of its term.
      this.#mustRestart ||= effect.outcome.reason === 'timed-out';
    }
    if (effect.type !== 'notify' || effect.notification.type !== 'role-changed') return;
    const { role, term, reason } = effect.notification;
    const isLeader = role === 'leader';
    if (isLeader || this.#leadingTerm !== undefined) {
      this.#parts.report({ type: 'leadership', isLeader, term, reason });
    }
    this.#leadingTerm = isLeader ? term : undefined;
  }

  #persist({ sequence, hardState, entries, snapshot, mustSync }: PersistEffect): void {
    const firstIndex = entries[0]?.index ?? Number.POSITIVE_INFINITY;
    const before = snapshot === undefined ? this.#log.entries : [];
    this.#log = {
      hardState: hardState ?? this.#log.hardState,
      snapshot: snapshot ?? this.#log.snapshot,
      entries: [...before.filter(({ index }) => index < firstIndex), ...entries],
    };
    if (!mustSync) {
      this.input({ type: 'persisted', sequence });
      return;
    }
    const parts = this.#parts;
    const { id } = this;
    const action = { type: 'save-voter', id, saveCount: this.#saveCount, log: this.#log } as const;
    this.#saveCount += 1;
    this.#save = { commandId: parts.commit(parts.commandOf(action)), sequence };
  }

  /** A snapshot needs no save of its own: until the next save, the saved entries replace it. */
  #apply(index: number): void {
    this.input({ type: 'applied', index });
    const term = this.#raft.termAt(index);
    if (term === undefined || index - (this.#log.snapshot?.index ?? 0) < ENTRIES_MAX) return;
    const { configuration, index: configurationIndex } = this.#raft.configurationAt(index);
    const id = `${term}-${index}`;
    const snapshot = { id, index, term, configuration, configurationIndex, sizeBytes: 0 };
    const entries = this.#log.entries.filter((entry) => entry.index > index);
    this.#log = { ...this.#log, snapshot, entries };
    this.input({ type: 'snapshot-taken', snapshot });
  }
}

function recoveredFrom({ hardState, snapshot, entries }: VoterLog): RecoveredState {
  const baseIndex = snapshot?.index ?? 0;
  return {
    hardState,
    ...(snapshot === undefined ? {} : { snapshot }),
    baseIndex,
    baseTerm: snapshot?.term ?? 0,
    lastIndex: entries.at(-1)?.index ?? baseIndex,
    terms: entries
      .filter(({ term }, place) => term !== entries[place - 1]?.term)
      .map(({ index, term }) => ({ firstIndex: index, term })),
    configurationEntries: entries.filter(({ kind }) => kind === 'configuration'),
  };
}
