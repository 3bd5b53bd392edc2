import { invariant } from '@konsul/runtime/core/internal';
import type { RaftEffect, RaftNotification } from './effect.js';
import type { HardState, SnapshotMetadata } from './entry.js';
import type { Filling } from './filling.js';
import type { RaftLog } from './log.js';
import type { AppendResponse, RaftMessage } from './message.js';

/** A message that may be sent once all state changes up to `position` are durable. */
interface HeldMessage {
  readonly message: RaftMessage;
  readonly position: number;
}

/**
 * The most messages that may wait for the disk. Further ones are dropped, as if the network had
 * lost them.
 */
const heldCountMax = 16_384;

/** The disk write in progress; there is at most one. */
interface OpenUnit {
  readonly sequence: number;
  readonly position: number;
  readonly startedAtMs: number;
}

/** The state from which {@link Outbox.persist} builds one disk write. */
export interface PersistUnit {
  readonly hardState: HardState;
  readonly log: RaftLog;
  readonly filling: Filling;
  readonly nowMs: number;
}

/**
 * The output of a core: the effects of the current call, and messages that wait for the disk.
 *
 * Each change of durable state gets a sequence number, its *position*. Writes happen in order and
 * one at a time, so a single position tells which changes are durable. A message that depends on a
 * change is held until that change's position is durable.
 *
 * Source: dissertation, section 3.8 (persist before responding) and 10.2.1 (write in parallel).
 */
export class Outbox {
  #effects: RaftEffect[] = [];
  #held: HeldMessage[] = [];
  #position = 0;
  #hardStatePosition = 0;
  #durablePosition = 0;
  #sequence = 0;
  #openUnit: OpenUnit | undefined;
  #writtenHardState: HardState;
  #isHardStateDirty = false;
  #snapshot: SnapshotMetadata | undefined;

  constructor(durableHardState: HardState) {
    this.#writtenHardState = durableHardState;
  }

  /** The position of the latest change. */
  get position(): number {
    return this.#position;
  }

  /** The position of the latest change of term or vote. */
  get hardStatePosition(): number {
    return this.#hardStatePosition;
  }

  /** When the disk write in progress began; undefined while there is none. */
  get openSinceMs(): number | undefined {
    return this.#openUnit?.startedAtMs;
  }

  /** The number of messages that wait for the disk. */
  get heldCount(): number {
    return this.#held.length;
  }

  /** The commit index that was written last. */
  get writtenCommitIndex(): number {
    return this.#writtenHardState.commitIndex;
  }

  isDurable(position: number): boolean {
    return position <= this.#durablePosition;
  }

  emit(effect: RaftEffect): void {
    this.#effects.push(effect);
  }

  notify(notification: RaftNotification): void {
    this.#effects.push({ type: 'notify', notification });
  }

  /** Sends a message at once: it depends on no state that a crash could lose. */
  sendNow(message: RaftMessage): void {
    this.#effects.push({ type: 'send', message });
  }

  /**
   * Sends a message once all changes up to `position` are durable. If too many messages wait
   * already, it is dropped.
   */
  sendAfter(position: number, message: RaftMessage): void {
    if (this.isDurable(position)) this.sendNow(message);
    else if (this.#mergeAcknowledgement(position, message)) return;
    else if (this.#held.length < heldCountMax) this.#held.push({ message, position });
  }

  /** Returns and clears the effects of the present call. */
  takeEffects(): readonly RaftEffect[] {
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  noteEntriesChanged(): void {
    this.#position += 1;
  }

  /** Notes a new term or vote. Held messages of earlier terms are dropped. */
  noteHardStateChanged(term: number): void {
    this.#position += 1;
    this.#hardStatePosition = this.#position;
    this.#isHardStateDirty = true;
    this.#held = this.#held.filter((held) => held.message.term >= term);
  }

  noteSnapshotInstalled(snapshot: SnapshotMetadata): void {
    this.#position += 1;
    this.#snapshot = snapshot;
  }

  /**
   * Emits one `persist` effect, unless a write is in progress or there is nothing to write. If only
   * the commit index has changed, it is written only when `isCommitWanted` is true.
   */
  persist(unit: PersistUnit, isCommitWanted: boolean): void {
    if (this.#openUnit !== undefined) return;
    const mustSync =
      this.#isHardStateDirty || unit.log.hasUnwritten || this.#snapshot !== undefined;
    const isCommitMoved = unit.hardState.commitIndex !== this.#writtenHardState.commitIndex;
    if (!mustSync && !(isCommitWanted && isCommitMoved)) return;
    const isHardStateWritten = this.#isHardStateDirty || isCommitMoved;
    const fillMark = unit.filling.takeMark();
    this.#sequence += 1;
    this.#openUnit = {
      sequence: this.#sequence,
      position: this.#position,
      startedAtMs: unit.nowMs,
    };
    this.#effects.push({
      type: 'persist',
      sequence: this.#sequence,
      ...(isHardStateWritten ? { hardState: unit.hardState } : {}),
      entries: unit.log.takeUnwritten(),
      ...(this.#snapshot === undefined ? {} : { snapshot: this.#snapshot }),
      ...(fillMark === undefined ? {} : { fillMark }),
      mustSync,
    });
    this.#snapshot = undefined;
    this.#writtenHardState = unit.hardState;
    this.#isHardStateDirty = false;
  }

  /** Records that the write in progress is durable, and sends the messages that waited for it. */
  completePersist(sequence: number): void {
    const unit = this.#openUnit;
    invariant(unit?.sequence === sequence, `persisted ${sequence} while ${unit?.sequence} is open`);
    this.#durablePosition = unit.position;
    this.#openUnit = undefined;
    const held = this.#held;
    this.#held = [];
    for (const { message, position } of held) {
      if (this.isDurable(position)) this.sendNow(message);
      else this.#held.push({ message, position });
    }
  }

  /**
   * Tries to merge an acknowledgement into the last held one, if both wait for the same disk write.
   * The follower then sends one answer per flush, however many appends are pipelined.
   * @returns whether it was merged.
   */
  #mergeAcknowledgement(position: number, message: RaftMessage): boolean {
    const last = this.#held.at(-1);
    if (last === undefined || message.type !== 'append-response' || !message.isAccepted)
      return false;
    if (last.position <= (this.#openUnit?.position ?? 0)) return false;
    const earlier = last.message;
    if (earlier.type !== 'append-response' || !earlier.isAccepted) return false;
    if (earlier.to !== message.to || earlier.session !== message.session) return false;
    // Take the maximum of both the index and the position: the earlier acknowledgement may have the
    // higher index, and the later one may wait for a later write.
    this.#held[this.#held.length - 1] = {
      position: Math.max(last.position, position),
      message: merged(earlier, message),
    };
    return true;
  }
}

function merged(earlier: AppendResponse, later: AppendResponse): AppendResponse {
  return {
    ...later,
    round: Math.max(earlier.round, later.round),
    index: Math.max(earlier.index, later.index),
  };
}
