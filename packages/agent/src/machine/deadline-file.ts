import { type Disk, type DiskFile, errorCodesOf } from '@konsul/runtime/internal';
import { putRecord, RECORD_BYTES } from './deadline-records.js';

/** The changed records of one block share a write. */
const BLOCK_BYTES = 32 * 1024;

/** Writes alternate between a check's two records, so one that fails halfway leaves the last deadline. */
const SLOT_BYTES = 2 * RECORD_BYTES;

interface Slot {
  readonly position: number;
  /** Where in the slot the newer record is. */
  offset: number;
  /** The number of the write that carries the newer record. */
  writeNumber: number;
}

/**
 * A file with one slot for each TTL check, which is overwritten in place and never synced. A
 * written record survives the death of the process, but perhaps no power failure.
 *
 * The first write replaces the file of an earlier process, and so does the first after a failure.
 */
export class DeadlineFile {
  readonly #disk: Disk;
  readonly #path: string;
  /** The content that the file has once all writes are done. */
  #records: Buffer = Buffer.alloc(0);
  readonly #slots = new Map<string, Slot>();
  readonly #freePositions: number[] = [];
  /** The range of bytes that waits for a write, for each block that has one. */
  #changed = new Map<number, { start: number; end: number }>();
  #file: DiskFile | undefined;
  /** The write that has not begun yet, which all new records join. */
  #next: Promise<void> | undefined;
  #nextNumber = 0;
  #settled: Promise<void> = Promise.resolve();
  #isClosed = false;

  constructor(disk: Disk, path: string) {
    this.#disk = disk;
    this.#path = path;
  }

  /** The records that an earlier process has left; undefined if they cannot be read. */
  async read(): Promise<Uint8Array | undefined> {
    try {
      return await this.#disk.readFile(this.#path);
    } catch (error) {
      return errorCodesOf(error).includes('ENOENT') ? new Uint8Array() : undefined;
    }
  }

  /** Sets the record of a check. The next `write` stores it. */
  set(id: string, digest: Uint8Array, wallMs: number): void {
    const slot = this.#slots.get(id) ?? this.#allocate(id);
    if (slot.writeNumber !== this.#nextNumber) slot.offset = RECORD_BYTES - slot.offset;
    slot.writeNumber = this.#nextNumber;
    const start = slot.position + slot.offset;
    const end = start + RECORD_BYTES;
    putRecord(this.#records, start, digest, wallMs);
    const block = Math.floor(start / BLOCK_BYTES);
    const range = this.#changed.get(block) ?? { start, end };
    this.#changed.set(block, {
      start: Math.min(range.start, start),
      end: Math.max(range.end, end),
    });
  }

  /** Lets another check overwrite the records of this one. */
  release(id: string): void {
    const slot = this.#slots.get(id);
    if (slot === undefined) return;
    this.#slots.delete(id);
    this.#freePositions.push(slot.position);
  }

  /** Resolves once the operating system has all records that were set so far. */
  write(): Promise<void> {
    if (this.#isClosed) return Promise.reject(new Error(`${this.#path} is closed`));
    if (this.#next !== undefined) return this.#next;
    const next = this.#settled.then(() => this.#writeChanged());
    this.#next = next;
    this.#settled = next.catch(() => this.#closeFile());
    return next;
  }

  /** Waits for the writes so far, and refuses later ones. Never rejects. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#settled;
    await this.#closeFile();
  }

  /** Never rejects, since a record that stays applies to no later version of a check's file. */
  async remove(): Promise<void> {
    await this.#disk.remove(this.#path).catch(() => undefined);
  }

  #allocate(id: string): Slot {
    const position = this.#freePositions.pop() ?? this.#slots.size * SLOT_BYTES;
    if (position === this.#records.length) {
      this.#records = Buffer.concat([this.#records], Math.max(2 * position, SLOT_BYTES));
    }
    const slot = { position, offset: 0, writeNumber: this.#nextNumber };
    this.#slots.set(id, slot);
    return slot;
  }

  async #writeChanged(): Promise<void> {
    const ranges = this.#changed.values();
    this.#changed = new Map();
    this.#next = undefined;
    this.#nextNumber += 1;
    if (this.#file === undefined) return await this.#replace();
    for (const { start, end } of ranges) await this.#file.write(start, this.#copy(start, end));
  }

  async #replace(): Promise<void> {
    const temporary = `${this.#path}.new`;
    const sizeBytes = (this.#slots.size + this.#freePositions.length) * SLOT_BYTES;
    const records = this.#copy(0, sizeBytes);
    // A power failure could undo a truncation, and so bring back the records of a left-over file.
    await this.#disk.remove(temporary);
    this.#file = await this.#disk.open(temporary, { create: true, isSecret: true });
    await this.#file.write(0, records);
    await this.#disk.rename(temporary, this.#path);
  }

  /** A write runs on another thread, and must not see a record that is half changed. */
  #copy(start: number, end: number): Uint8Array {
    return Buffer.from(this.#records.subarray(start, end));
  }

  async #closeFile(): Promise<void> {
    const file = this.#file;
    this.#file = undefined;
    await file?.close().catch(() => undefined);
  }
}
