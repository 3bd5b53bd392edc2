import { type Rng, randomBelow } from '@konsul/runtime';
import { happens } from './network-link.js';

/** A change of a file's content. */
export type ContentChange =
  | { readonly type: 'write'; readonly position: number; readonly bytes: Uint8Array }
  | { readonly type: 'truncate'; readonly sizeBytes: number };

/** Disks write whole sectors, in any order. Only the last sector of a write can be torn. */
const SECTOR_BYTES = 512;

/** Bytes in a buffer that is larger than their size, so that it rarely has to grow. */
class GrowingBytes {
  #bytes = new Uint8Array(0);
  #sizeBytes = 0;

  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  read(position: number, lengthBytes: number): Uint8Array {
    return this.#bytes.slice(position, Math.min(this.#sizeBytes, position + lengthBytes));
  }

  apply(change: ContentChange): void {
    if (change.type === 'truncate') this.#resize(change.sizeBytes);
    else this.#write(change.position, change.bytes);
  }

  flipBit(bit: number): void {
    const index = bit >> 3;
    this.#bytes[index] = (this.#bytes[index] ?? 0) ^ (1 << (bit & 7));
  }

  #write(position: number, bytes: Uint8Array): void {
    const endBytes = position + bytes.length;
    if (endBytes > this.#sizeBytes) this.#resize(endBytes);
    this.#bytes.set(bytes, position);
  }

  #resize(sizeBytes: number): void {
    if (sizeBytes < this.#sizeBytes) this.#bytes.fill(0, sizeBytes, this.#sizeBytes);
    if (sizeBytes > this.#bytes.length) {
      const grown = new Uint8Array(Math.max(sizeBytes, this.#bytes.length * 2));
      grown.set(this.#bytes.subarray(0, this.#sizeBytes));
      this.#bytes = grown;
    }
    this.#sizeBytes = sizeBytes;
  }
}

/** The content of one file: as its readers see it, and as a crash would leave it. */
export class DiskInode {
  #seen = new GrowingBytes();
  #durable = new GrowingBytes();
  #pending: ContentChange[] = [];
  /** The changes of `#pending` that are durable although an earlier change is not. */
  readonly #durableAhead = new WeakSet<ContentChange>();

  get sizeBytes(): number {
    return this.#seen.sizeBytes;
  }

  read(position: number, lengthBytes: number): Uint8Array {
    return this.#seen.read(position, lengthBytes);
  }

  /**
   * Writes bytes, which are not durable until they are synced.
   * @returns the change, to be passed to `beginSyncOf`.
   */
  write(position: number, bytes: Uint8Array): ContentChange {
    return this.#change({ type: 'write', position, bytes: new Uint8Array(bytes) });
  }

  truncate(sizeBytes: number): void {
    this.#change({ type: 'truncate', sizeBytes });
  }

  /** Starts a sync of all changes so far. @returns a function that completes it. */
  beginSync(): () => void {
    const last = this.#pending.at(-1);
    return () => {
      const count = last === undefined ? 0 : this.#pending.indexOf(last) + 1;
      for (const change of this.#pending.splice(0, count)) this.#durable.apply(change);
    };
  }

  /** Starts a sync of one write, without the changes before it. @returns a function that completes it. */
  beginSyncOf(change: ContentChange): () => void {
    return () => {
      const at = this.#pending.indexOf(change);
      if (at < 0) return;
      this.#durableAhead.add(change);
      // Apply this write, then reapply the later durable writes, so that the later ones win where
      // they overlap.
      for (const one of this.#pending.slice(at)) {
        if (this.#durableAhead.has(one)) this.#durable.apply(one);
      }
      const kept = this.#pending.findIndex((one) => !this.#durableAhead.has(one));
      this.#pending.splice(0, kept < 0 ? this.#pending.length : kept);
    };
  }

  /** Models a failed sync: the pending changes are dropped, so no later sync makes them durable. */
  loseUnsynced(): void {
    this.#pending = [];
  }

  /** Models a power failure: of the changes that were not synced, all, none, or torn parts survive. */
  crash(rng: Rng): void {
    const pending = this.#pending;
    this.#pending = [];
    const keepRatio = [0, 1, 0.5][randomBelow(rng, 3)] ?? 0;
    for (const change of pending) {
      if (this.#durableAhead.has(change)) {
        this.#durable.apply(change);
      } else if (change.type === 'truncate') {
        if (happens(keepRatio, rng)) this.#durable.apply(change);
      } else if (keepRatio === 1) {
        this.#durable.apply(change);
      } else if (keepRatio > 0) {
        this.#keepSomeSectors(change.position, change.bytes, rng);
      }
    }
    this.#seen = new GrowingBytes();
    const bytes = this.#durable.read(0, this.#durable.sizeBytes);
    this.#seen.apply({ type: 'write', position: 0, bytes });
  }

  /** Flips one bit, as ageing media do, without any error. @returns false when the file is empty. */
  rot(rng: Rng): boolean {
    const sizeBytes = Math.min(this.#durable.sizeBytes, this.#seen.sizeBytes);
    if (sizeBytes === 0) return false;
    const bit = randomBelow(rng, sizeBytes * 8);
    this.#durable.flipBit(bit);
    this.#seen.flipBit(bit);
    return true;
  }

  #change(change: ContentChange): ContentChange {
    this.#seen.apply(change);
    this.#pending.push(change);
    return change;
  }

  #keepSomeSectors(position: number, bytes: Uint8Array, rng: Rng): void {
    let start = 0;
    while (start < bytes.length) {
      const toBoundary = SECTOR_BYTES - ((position + start) % SECTOR_BYTES);
      const end = Math.min(bytes.length, start + toBoundary);
      const isLast = end === bytes.length;
      if (happens(0.5, rng)) {
        const keptEnd = isLast ? start + 1 + randomBelow(rng, end - start) : end;
        const kept = bytes.subarray(start, keptEnd);
        this.#durable.apply({ type: 'write', position: position + start, bytes: kept });
      }
      start = end;
    }
  }
}
