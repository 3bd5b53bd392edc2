import type { StoredEvent } from './messages.js';

/** The Lamport times that are remembered beyond the event buffer, at four bytes each. */
const HISTORY_COUNT = 8_192;

/**
 * Counts the user events that this member will never deliver.
 *
 * Every Lamport time below the pool's clock has at least one event. So an event is missed if its
 * time leaves the event buffer empty, or if it arrives too late and differs from all that had its
 * time. The count is a lower bound: an event that never arrives goes unnoticed if another one with
 * its time did.
 *
 * Source: not in Serf.
 */
export class MissedEvents {
  readonly #bufferCount: number;
  /**
   * For each of the latest times below `#endTime`, a set of 32 bits in which each seen event has set
   * one. It is allocated with the first event, since many pools have none.
   */
  #marks: Uint32Array | undefined;
  #endTime = 0;
  /** Events before this time are not expected. Infinite until the member has joined a pool. */
  #startTime: number = Number.POSITIVE_INFINITY;
  /** All times before this one were checked for a gap. */
  #checkedTime: number = Number.POSITIVE_INFINITY;
  #count = 0;

  constructor(bufferCount: number) {
    this.#bufferCount = bufferCount;
  }

  get count(): number {
    return this.#count;
  }

  get hasStarted(): boolean {
    return this.#startTime !== Number.POSITIVE_INFINITY;
  }

  /** Expects all events from this time on, and none before. */
  startAt(time: number): void {
    this.#startTime = time;
    this.#checkedTime = time;
  }

  /** Expects no events before this time any more. */
  skipTo(time: number): void {
    this.#startTime = Math.max(this.#startTime, time);
    this.#checkedTime = Math.max(this.#checkedTime, time);
  }

  /** Counts the times that have left the event buffer without an event. */
  advance(clockTime: number): void {
    const oldestTime = clockTime - this.#bufferCount;
    if (oldestTime > this.#checkedTime) {
      const markedEndTime = Math.max(this.#checkedTime, Math.min(oldestTime, this.#endTime));
      for (let time = this.#checkedTime; time < markedEndTime; time += 1) {
        if (this.#marksAt(time) === 0) this.#count += 1;
      }
      this.#count += oldestTime - markedEndTime;
      this.#checkedTime = oldestTime;
    }
    const marks = this.#marks;
    if (marks !== undefined) {
      const firstTime = Math.max(this.#endTime, clockTime - marks.length);
      for (let time = firstTime; time < clockTime; time += 1) marks[time % marks.length] = 0;
    }
    this.#endTime = Math.max(this.#endTime, clockTime);
  }

  /** Notes an event that was delivered. Call `advance` first. */
  onDelivered(time: number, event: StoredEvent): void {
    this.#mark(time, bitOf(event));
  }

  /**
   * Notes an event that cannot be delivered, and counts it if it is certainly missed.
   *
   * @returns `known` if it is probably a copy of one that came before.
   */
  onRefused(time: number, event: StoredEvent): 'known' | 'unknown' {
    if (time < this.#endTime - this.#bufferCount - HISTORY_COUNT) return 'unknown';
    const marks = this.#marksAt(time);
    const bit = bitOf(event);
    if ((marks & bit) !== 0) return 'known';
    // The first event of a time without any was counted with the gap.
    if (marks !== 0 && time >= this.#startTime) this.#count += 1;
    this.#mark(time, bit);
    return 'unknown';
  }

  #marksAt(time: number): number {
    return this.#marks?.[time % this.#marks.length] ?? 0;
  }

  #mark(time: number, bit: number): void {
    this.#marks ??= new Uint32Array(this.#bufferCount + HISTORY_COUNT);
    this.#marks[time % this.#marks.length] = this.#marksAt(time) | bit;
  }
}

/** One of 32 bits, chosen by the highest bits of FNV-1a over name and payload. */
function bitOf({ name, payload }: StoredEvent): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < name.length; at += 1) hash = mixed(hash, name.charCodeAt(at));
  for (const byte of payload) hash = mixed(hash, byte);
  // Multiply once more, since the last byte has not reached the highest bits yet.
  return 1 << (Math.imul(hash, 0x9e3779b1) >>> 27);
}

function mixed(hash: number, value: number): number {
  return Math.imul(hash ^ value, 0x01000193);
}
