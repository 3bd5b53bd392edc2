import { Buffer } from 'node:buffer';

const SLAB_BYTES = 8192;
/** A larger entry fills a good part of the buffer that it lies in. */
const PACKED_BYTES_MAX = SLAB_BYTES / 4;

/**
 * Copies small log entries next to each other. An encoded entry is a slice of a buffer that it
 * shares with short-lived messages. Raft keeps the newest entries in memory and counts only their
 * own bytes, so each could hold a hundred times its size.
 */
export class EntryPacker {
  #slab = Buffer.alloc(0);
  #usedBytes = 0;

  pack(entry: Uint8Array): Uint8Array {
    if (entry.length > PACKED_BYTES_MAX) return entry;
    if (this.#usedBytes + entry.length > this.#slab.length) {
      this.#slab = Buffer.alloc(SLAB_BYTES);
      this.#usedBytes = 0;
    }
    const start = this.#usedBytes;
    this.#slab.set(entry, start);
    this.#usedBytes += entry.length;
    return this.#slab.subarray(start, this.#usedBytes);
  }
}
