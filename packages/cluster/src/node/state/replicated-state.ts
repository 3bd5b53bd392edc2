import {
  type CommandEntry,
  RaftError,
  type StateMachine,
  type StateMachineSnapshot,
} from '@konsul/raft';
import { createOccasionalLog, invariant, turnsOf } from '@konsul/runtime/internal';
import type { LogPosition } from '../../core/member.js';
import type { Checkpoint, OutcomeHash } from '../../core/outcome-hash.js';
import { type Audit, decodeEntry, encodeFailure, SEND_AGAIN } from '../../wire/command-codec.js';
import { textOfBytes } from '../../wire/json.js';
import { TURN_MS } from '../turns.js';
import { Replay } from './replay.js';
import { type CommandResult, type CommandRules, runCommand, SKIPPED } from './run-command.js';
import type { AppliedAudit, KeptReplica, StateParts } from './state-parts.js';
import type { Samples, Storage } from './storage.js';

/** A member that is further behind does not hash its state, since the leader would not wait for it. */
const AUDIT_LAG_MAX = 5_000;
/** The log of a quiet group is mostly audits, so a member that catches up spends a tenth on them. */
const CATCH_UP_FACTOR = 10;

const FORGOTTEN = encodeFailure({
  code: 'ANSWER_LOST',
  message: 'the command was sent again after its answer had been dropped for lack of room',
});

/**
 * Raft's state machine. It stands before the storage, so that the state can be held still, and be
 * replaced by an image that is ahead of Raft. Results are outcomes in JSON.
 */
export class ReplicatedState {
  readonly stateMachine: StateMachine<string>;
  readonly storage: Pick<
    Storage,
    'isOnDisk' | 'appliedIndex' | 'entryClock' | 'form' | 'nextPart' | 'size' | 'peak' | 'snapshot'
  >;
  readonly hash: Pick<OutcomeHash, 'index' | 'differs' | 'replayDiffersAt' | 'checkpoint' | 'at'>;
  readonly replay: Replay;
  readonly #storage: Storage;
  readonly #hash: OutcomeHash;
  readonly #parts: StateParts;
  readonly #rules: CommandRules;
  /** Never rejects. */
  #held: Promise<void> | undefined;
  #isRestoring = false;
  /** After a replacement: the last entry of the image that Raft has not given yet. */
  #aheadIndex = 0;
  #commandIndex = 0;
  #lastAudit: AppliedAudit | undefined;
  #lastDigest = { startMs: 0, endMs: 0 };
  #failedAt: LogPosition | undefined;
  #kept: KeptReplica | undefined;
  #samplerCount = 0;
  #sampled: { readonly index: number; readonly samples: Samples } | undefined;
  #onChange: (() => void) | undefined;

  constructor(storage: Storage, hash: OutcomeHash, parts: StateParts) {
    this.storage = this.#storage = storage;
    this.hash = this.#hash = hash;
    this.replay = new Replay(hash, () => parts.hooks.hasCaughtUp());
    this.#parts = parts;
    this.#rules = {
      storage,
      commands: parts.commands,
      codec: parts.codec,
      occasionalLog: createOccasionalLog(parts.host),
    };
    this.stateMachine = {
      // Also in memory, since a recovery starts a second Raft node on this state.
      lastApplied: () => storage.appliedIndex,
      apply: (entries) =>
        this.#whenFree(() =>
          this.#apply(
            entries,
            entries.map(() => SEND_AGAIN),
            0,
          ),
        ),
      snapshot: () => this.#whenFree(() => this.#snapshot()),
      restore: ({ index }, data) => this.hold(async () => void (await this.#restore(index, data))),
    };
  }

  /** The last entry that was no audit; 0 if this process has applied none. */
  get commandIndex(): number {
    return this.#commandIndex;
  }

  get lastAudit(): AppliedAudit | undefined {
    return this.#lastAudit;
  }

  /** The entry that this replica cannot apply. */
  get failedAt(): LogPosition | undefined {
    return this.#failedAt;
  }

  get kept(): KeptReplica | undefined {
    return this.#kept;
  }

  /** The reason why this replica cannot be repaired, while its outcomes differ. */
  get unrepaired(): string | undefined {
    return this.#hash.differs && this.#kept?.hasOtherOutcomes ? this.#kept.reason : undefined;
  }

  /**
   * A snapshot would make the outcomes of a replay last, also under the earlier program. A replica that is
   * `kept` has met a leader with the right state, and its log must not grow for ever.
   */
  get withholdsSnapshots(): boolean {
    return this.replay.isUnconfirmed && this.#kept === undefined;
  }

  /** Sets the listener for commands and restores. It is called inside the change. */
  onChange(listener: () => void): void {
    this.#onChange = listener;
  }

  /** Whether the state holds a command, or a snapshot. */
  hasCommands(): boolean {
    return this.#storage.appliedIndex > 0;
  }

  /** Whether the machine is being replaced, which can take minutes. */
  isRestoring(): boolean {
    return this.#isRestoring;
  }

  /** Whether the last hashing of the state lies back `factor` times its duration. */
  isRested(factor: number, pauseMsMax: number = Number.POSITIVE_INFINITY): boolean {
    const { startMs, endMs } = this.#lastDigest;
    return (
      this.#parts.host.clock.nowMs() - endMs >= Math.min(factor * (endMs - startMs), pauseMsMax)
    );
  }

  /** Runs `work` while nothing else changes the state. */
  async hold<Result>(work: () => Promise<Result>): Promise<Result> {
    while (this.#held !== undefined) await this.#held;
    const free = (): void => {
      this.#held = undefined;
    };
    const working = Promise.resolve().then(work);
    this.#held = working.then(free, free);
    return working;
  }

  /**
   * Restores an image that is not behind this state, and not ahead of its log. Call it inside `hold`.
   *
   * @returns false if the replica is `kept`.
   */
  async replace(
    index: number,
    data: AsyncIterable<Uint8Array>,
    samples: Samples,
  ): Promise<boolean> {
    invariant(index >= this.#storage.appliedIndex, 'an image lacks entries that Raft has given');
    const givenIndex = this.#aheadIndex > 0 ? 0 : this.#storage.appliedIndex;
    const reason = await this.#restore(index, data, samples);
    if (reason === undefined) {
      if (this.#hash.index > givenIndex) this.#aheadIndex = this.#hash.index;
      return true;
    }
    this.#hash.revalidate();
    this.#kept = { reason, hasOtherOutcomes: this.#hash.differs, isDue: false };
    this.#lastAudit = undefined;
    this.#saveHash();
    return false;
  }

  /** Lets a kept replica be audited again; as any other if it `counts` or agrees. */
  reviewKept(counts: boolean): void {
    this.#kept = counts ? undefined : this.#kept && { ...this.#kept, isDue: true };
  }

  /** Runs `take`, which gives the index of a new snapshot, and hashes parts of that snapshot. */
  async sampled(take: () => Promise<number>): Promise<{ index: number; samples: Samples }> {
    this.#samplerCount += 1;
    this.#sampled = undefined;
    try {
      const index = await take();
      return { index, samples: this.#samplesUpTo(index) };
    } finally {
      this.#samplerCount -= 1;
    }
  }

  clear(): Promise<void> {
    return this.hold(async () => {
      this.#storage.clear?.();
      [this.#aheadIndex, this.#commandIndex, this.#lastAudit] = [0, 0, undefined];
    });
  }

  compare(leader: Checkpoint): void {
    if (this.#hash.compare(leader)) this.#saveHash();
  }

  /** Marks this replica as differing, unless it has been replaced since that audit. */
  invalidate(auditIndex: number): void {
    if (this.#lastAudit?.index !== auditIndex) return;
    this.#hash.invalidate(this.#lastAudit.finding?.digest ?? 0);
    this.#saveHash();
  }

  /** Makes this replica the one that counts. */
  accept(): void {
    this.#hash.accept();
    this.#saveHash();
  }

  close(): Promise<void> {
    return this.hold(async () => this.#storage.close());
  }

  #samplesUpTo(index: number): Samples {
    return this.#sampled !== undefined && this.#sampled.index <= index ? this.#sampled.samples : [];
  }

  /** A replica that is killed before its repair must still know that it differs. */
  #saveHash(): void {
    if (!this.#isRestoring && this.#failedAt === undefined)
      this.#storage.transaction(() => undefined);
  }

  #whenFree<Result>(work: () => Result | Promise<Result>): Result | Promise<Result> {
    return this.#held === undefined ? work() : this.#held.then(() => this.#whenFree(work));
  }

  /** Applies the entries from the place `from` on, in one transaction for each turn of the event loop. */
  #apply(
    entries: readonly CommandEntry[],
    results: string[],
    from: number,
  ): string[] | Promise<string[]> {
    const storage = this.#storage;
    const { hooks, host } = this.#parts;
    const leadingTerm = hooks.leadingTerm();
    const endMs = host.clock.nowMs() + TURN_MS;
    let next = from;
    let open: CommandEntry | undefined;
    const applySome = (): void => {
      for (; next < entries.length && (next === from || host.clock.nowMs() < endMs); next += 1) {
        const entry = entries[next] as CommandEntry;
        if (entry.index >= this.#aheadIndex) this.#aheadIndex = 0;
        if (entry.index <= storage.appliedIndex) continue;
        open = entry;
        const text = this.#applyOne(entry);
        // Only the leader's answers count. A replay that kept its answers could also fill the heap.
        if (entry.term === leadingTerm && !this.#hash.differs) results[next] = text;
        storage.advance(entry.index);
        open = undefined;
      }
    };
    const goOn = (at: number): string[] | Promise<string[]> =>
      this.#whenFree(() => this.#apply(entries, results, at));
    try {
      storage.transaction(applySome);
    } catch (error) {
      // A command that this program cannot read may have been applied by an earlier one, so only a
      // fault of the machine can lead to a skip.
      if (open === undefined || !storage.isFault(error) || hooks.isSkipped(open)) throw error;
      results.fill(SEND_AGAIN, from);
      return this.#awaitSkip(open, error).then(() => goOn(from));
    }
    if (next === entries.length) return results;
    return turnsOf(host.clock)
      .next()
      .then(() => goOn(next));
  }

  #awaitSkip({ term, index }: LogPosition, error: unknown): Promise<void> {
    this.#failedAt = { term, index };
    return this.hold(async () => {
      await this.#parts.hooks.onFailure({ term, index }, error);
      await this.#storage.reload();
      this.#failedAt = undefined;
    });
  }

  #applyOne(logEntry: CommandEntry): string {
    const { index, data } = logEntry;
    const entry = decodeEntry(textOfBytes(data));
    this.#storage.entryClock.note(entry.nowMs, index, logEntry.term);
    let result: CommandResult | undefined;
    const text = this.#storage.table.once(entry, index, () => {
      result = this.#parts.hooks.isSkipped(logEntry)
        ? SKIPPED
        : runCommand(entry, logEntry, this.#rules);
      return result.text;
    });
    this.#hash.add(index, result?.digest ?? 0);
    if (entry.audit === undefined) {
      this.#commandIndex = index;
      this.replay.noteCommand();
      this.#onChange?.();
    } else this.#audit(entry.audit, index);
    return result?.markedText ?? text ?? FORGOTTEN;
  }

  #audit(audit: Audit, index: number): void {
    const { host, hooks } = this.#parts;
    const startMs = host.clock.nowMs();
    // This exposes a replay by another program, even if the leader of that time is gone.
    this.#hash.compare(audit.checkpoint);
    this.replay.noteAudit();
    const lag = hooks.lagOf(index);
    const isRecent = lag === 0 || (lag <= AUDIT_LAG_MAX && this.isRested(CATCH_UP_FACTOR));
    const isWanted = isRecent && !this.#hash.differs;
    const { hash } = this.#hash.checkpoint;
    const isHashed = isWanted && this.#kept?.isDue !== false;
    const digest = isHashed ? this.#storage.digest(audit.part) : undefined;
    const finding = isWanted ? { hash, digest, isKept: this.#kept && true } : undefined;
    this.#lastAudit = { index, audit, finding };
    if (isWanted) this.#lastDigest = { startMs, endMs: host.clock.nowMs() };
  }

  /** Raft stops if `snapshot` throws, but only logs an image whose data does. The state is sound. */
  async #snapshot(): Promise<StateMachineSnapshot> {
    if (this.#aheadIndex > 0)
      return failedImage(new RaftError('REFUSED', 'the state is ahead of the log'));
    if (this.withholdsSnapshots)
      return failedImage(
        new RaftError('REFUSED', 'the outcomes of old commands are not confirmed'),
      );
    try {
      return await this.hold(async () => {
        const storage = this.#storage;
        const samples = this.#samplerCount > 0 && storage.sample?.(this.#lastAudit?.audit.part);
        this.#sampled = samples ? { index: storage.appliedIndex, samples } : undefined;
        return storage.snapshot();
      });
    } catch (error) {
      this.#parts.host.metrics.increment('cluster.group.failedSnapshots');
      return failedImage(error);
    }
  }

  /** @param samples - are given in a repair, which may keep the replica, and then returns the reason. */
  async #restore(
    index: number,
    data: AsyncIterable<Uint8Array>,
    samples?: Samples,
  ): Promise<string | undefined> {
    const storage = this.#storage;
    this.#isRestoring = true;
    try {
      const reason = await (samples && storage.replace
        ? storage.replace(index, data, samples)
        : storage.restore(index, data));
      if (typeof reason === 'string') return reason;
      this.#kept = undefined;
      this.#lastAudit = undefined;
      this.#aheadIndex = 0;
      this.#onChange?.();
      return undefined;
    } finally {
      this.#isRestoring = false;
    }
  }
}

function failedImage(error: unknown): StateMachineSnapshot {
  const fail = (): never => {
    throw error;
  };
  return { data: { [Symbol.iterator]: fail } };
}
