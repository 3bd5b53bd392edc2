import type { IpcLimits } from './ipc-limits.js';

interface WaitingRecord {
  /** The sequence number of the request that opened the stream, monitor or query. */
  readonly seq: number;
  readonly bytes: Uint8Array;
  /**
   * Whether the record must never be dropped, because the client would wait for it for ever. The
   * number of such records is bounded by the number of open queries.
   */
  readonly isKept: boolean;
}

/**
 * Records that wait for a slow reader. Each stream has its own limit, so that a busy one does not displace
 * others. Records above the limit are dropped and counted.
 */
export class RecordQueue {
  readonly #limits: IpcLimits;
  readonly #counts = new Map<number, number>();
  #records: WaitingRecord[] = [];
  #waitingBytes = 0;
  #droppedCount = 0;

  constructor(limits: IpcLimits) {
    this.#limits = limits;
  }

  /** Number of records that were dropped since the last call. */
  takeDroppedCount(): number {
    const count = this.#droppedCount;
    this.#droppedCount = 0;
    return count;
  }

  /** Queues a record. @returns false if it was dropped instead, because a limit was reached. */
  add(record: WaitingRecord): boolean {
    const { seq, bytes, isKept } = record;
    const count = this.#counts.get(seq) ?? 0;
    const isFull = this.#waitingBytes + bytes.length > this.#limits.waitingBytesMax;
    if (!isKept && (isFull || count >= this.#limits.waitingRecordCountMax)) {
      this.#droppedCount += 1;
      return false;
    }
    this.#counts.set(seq, count + 1);
    this.#waitingBytes += bytes.length;
    this.#records.push(record);
    return true;
  }

  /** Empties the queue. @returns its records in order. */
  takeAll(): readonly Uint8Array[] {
    const records = this.#records;
    this.#records = [];
    this.#counts.clear();
    this.#waitingBytes = 0;
    return records.map(({ bytes }) => bytes);
  }
}
