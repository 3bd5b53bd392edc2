import { crc32 } from 'node:zlib';
import type { Entry } from '../core/entry.js';
import { decodeRestorePiece } from './restore-piece.js';

/** The maximum size of a backup. A backup is held in memory until its last piece has arrived. */
export const backupBytesMax: number = 1024 * 1024 * 1024;

const backupIdPrefix = 'backup-';

/** The snapshot `id` that a state machine sees when a backup replaces its state. */
export function backupIdAt(index: number): string {
  return `${backupIdPrefix}${index}`;
}

/** True when a restored `id` belongs to a backup, and not to a snapshot of this log. */
export function isBackupId(id: string): boolean {
  return id.startsWith(backupIdPrefix);
}

/**
 * The result of applying one piece of a backup. `staged`: more pieces must follow. `complete`: the
 * whole image has arrived. `refused`: the restore ends and the state machine stays as it is.
 */
export type StagingOutcome =
  | { readonly type: 'staged' | 'refused' }
  | {
      readonly type: 'complete';
      readonly chunks: readonly Uint8Array[];
      readonly sizeBytes: number;
    };

/**
 * Assembles the pieces of a backup that come through the log. The result depends on the log alone,
 * so every server restores the same backup at the same entry, or none does. A piece with another
 * term than the first one means that the leader did not finish, and the backup is discarded.
 *
 * Not in Ongaro's dissertation.
 */
export class RestoreStaging {
  #open:
    | { readonly term: number; readonly sizeBytes: number; readonly checksum: number }
    | undefined;
  #chunks: Uint8Array[] = [];
  #bytes = 0;
  #checksum = 0;

  /**
   * True while a backup has begun and its `end` piece has not arrived. A snapshot of the state
   * machine taken in that time would lack the pieces received so far.
   */
  get isOpen(): boolean {
    return this.#open !== undefined;
  }

  /** The pieces received so far. */
  get chunks(): readonly Uint8Array[] {
    return this.#chunks;
  }

  /**
   * Call this with the term of each entry, of any kind. A new term discards a backup that the
   * previous leader did not finish.
   */
  pass(term: number): void {
    if (this.#open !== undefined && this.#open.term !== term) this.clear();
  }

  take(entry: Entry): StagingOutcome {
    this.pass(entry.term);
    const piece = decodeRestorePiece(entry.data);
    if (piece?.type === 'begin') {
      this.clear();
      if (piece.sizeBytes > backupBytesMax) return { type: 'refused' };
      const { sizeBytes, checksum } = piece;
      this.#open = { term: entry.term, sizeBytes, checksum };
      return { type: 'staged' };
    }
    const open = this.#open;
    if (piece?.type === 'data' && open !== undefined) {
      this.#bytes += piece.bytes.length;
      if (this.#bytes > open.sizeBytes) return this.#refuse();
      this.#checksum = crc32(piece.bytes, this.#checksum);
      this.#chunks.push(piece.bytes);
      return { type: 'staged' };
    }
    if (piece?.type !== 'end' || open === undefined) return this.#refuse();
    if (this.#bytes !== open.sizeBytes || this.#checksum !== open.checksum) return this.#refuse();
    const chunks = this.#chunks;
    this.clear();
    return { type: 'complete', chunks, sizeBytes: open.sizeBytes };
  }

  clear(): void {
    this.#open = undefined;
    this.#chunks = [];
    this.#bytes = 0;
    this.#checksum = 0;
  }

  #refuse(): StagingOutcome {
    this.clear();
    return { type: 'refused' };
  }
}
