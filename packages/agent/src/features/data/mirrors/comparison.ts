import type { Tree } from '@konsul/runtime/tree';
import { type ByteString, byteStringOf } from '../../../store/byte-string.js';
import { isSameBytes } from '../../../store/structural-equality.js';
import { bytesOfRow } from '../kv/row-bytes.js';
import type { KvPair } from '../kv/table.js';
import { holdsData } from './adoption.js';
import { CHECKSUM_MODULUS, type PrefixSummary, type SourceChange } from './changes.js';
import type { KeyChange } from './commands.js';
import type { Content, Copy } from './table.js';

const NO_CONTENT: Content = { value: new Uint8Array(0), flags: 0n };

/** The keys that a copy holds. */
export interface HeldKeys {
  readonly copy: Pick<Copy, 'id' | 'key' | 'prefix' | 'folder'>;
  /** All keys of this datacenter. */
  readonly pairs: Tree<KvPair>;
  /** The checksum of the copy, with the source's folder key in place of the status key. */
  readonly checksum: number;
  /** The hash that a key has at the source. */
  readonly hashOf: (name: ByteString, content: Content) => number;
}

/** The changes that make a copy equal to its source. */
export interface Difference {
  /** Deletions come first, so that the pieces of a large difference stay within the quota. */
  readonly changes: readonly KeyChange[];
  readonly folder: Content | undefined;
  readonly isFolderChanged: boolean;
  readonly heldCount: number;
  /** The number of deleted keys. An empty folder key holds nothing, and does not count. */
  readonly lostCount: number;
  /** One of them, by its name at the source. */
  readonly firstLost: ByteString;
  /** The number of held keys that get another value or other flags. */
  readonly changedCount: number;
  /** One of them, by its name at the source. */
  readonly firstChanged: ByteString;
  /** The number of held keys that get a value from the source's backup. */
  readonly revertedCount: number;
  /** One of them, by its name at the source. */
  readonly firstReverted: ByteString;
  /** The bytes that the keys gain, without the new tombstones; below 0 if they shrink. */
  readonly addedBytes: number;
  /** Whether a key is new, or its value longer. */
  readonly isGrowing: boolean;
  /** Whether the answer has this copy's own status. */
  readonly isLoop: boolean;
}

/** Compares the changes in one answer of a source with a copy. It keeps only those that differ. */
export class Comparison {
  readonly #held: HeldKeys;
  readonly #written = new Set<ByteString>();
  readonly #different = new Map<ByteString, KeyChange>();
  readonly #deletions: SourceChange[] = [];
  readonly #changed: ByteString[] = [];
  readonly #reverted: ByteString[] = [];
  #isLoop = false;

  constructor(held: HeldKeys) {
    this.#held = held;
  }

  add(change: SourceChange): void {
    const { name, value, flags, isDeleted } = change;
    if (isDeleted) return void this.#deletions.push(change);
    this.#written.add(name);
    this.#isLoop ||= change.isCopiedFolder && byteStringOf(value).includes(this.#held.copy.id);
    const held = this.#contentOf(name);
    if (held?.flags === flags && isSameBytes(held.value, value)) return;
    this.#different.set(name, { name, value, flags, isDeleted });
    if (held && holdsData(this.#held.copy.key + name, held)) this.#changed.push(name);
    // A status returns to `current` without a write, so it would stop a chain for good.
    if (held && change.isFromBackup && !change.isCopiedFolder) this.#reverted.push(name);
  }

  /**
   * Yields the bytes of each key that it has looked at.
   *
   * @returns undefined if the copy with these changes would not have the source's checksum.
   */
  *finish(summary: PrefixSummary): Generator<number, Difference | undefined> {
    const { copy, pairs, hashOf } = this.#held;
    const deleted = yield* this.#findDeleted(summary);
    const changes = [...deleted.values(), ...this.#different.values()];
    let { checksum } = this.#held;
    let addedBytes = 0;
    let isGrowing = false;
    for (const change of changes) {
      const { name, isDeleted } = change;
      const held = this.#contentOf(name);
      const hashes = (isDeleted ? 0 : hashOf(name, change)) - (held ? hashOf(name, held) : 0);
      checksum = (checksum + hashes + CHECKSUM_MODULUS) % CHECKSUM_MODULUS;
      const bytesOf = ({ value }: Content): number =>
        bytesOfRow({ key: copy.prefix + name, value });
      const added = (isDeleted ? 0 : bytesOf(change)) - (held ? bytesOf(held) : 0);
      addedBytes += added;
      isGrowing ||= added > 0;
      yield change.value.length + (held?.value.length ?? 0);
    }
    if (checksum !== summary.checksum) return undefined;
    const written = this.#different.get('');
    const kept = deleted.has('') ? undefined : copy.folder;
    const lost = [...deleted.keys()].filter((name) => name !== '' || copy.folder?.value.length);
    return {
      changes: changes.filter(({ name }) => name !== ''),
      folder: written ? { value: written.value, flags: written.flags } : kept,
      isFolderChanged: written !== undefined || deleted.has(''),
      heldCount: pairs.count(copy.key) - (copy.folder === undefined ? 1 : 0),
      lostCount: lost.length,
      firstLost: copy.prefix + (lost[0] ?? ''),
      changedCount: this.#changed.length,
      firstChanged: copy.prefix + (this.#changed[0] ?? ''),
      revertedCount: this.#reverted.length,
      firstReverted: copy.prefix + (this.#reverted[0] ?? ''),
      addedBytes,
      isGrowing,
      isLoop: this.#isLoop,
    };
  }

  *#findDeleted({ keyCount }: PrefixSummary): Generator<number, Map<ByteString, KeyChange>> {
    const { copy, pairs } = this.#held;
    const deleted = new Map<ByteString, KeyChange>();
    // An answer that has all keys of the source needs no tombstones.
    const isWhole = this.#written.size === keyCount;
    for (const { name, isTree } of isWhole ? [{ name: '', isTree: true }] : this.#deletions) {
      const key = copy.key + name;
      for (const entry of isTree ? pairs.entries(key) : [{ key }]) {
        const held = entry.key.slice(copy.key.length);
        if (!this.#written.has(held) && this.#contentOf(held) !== undefined) {
          deleted.set(held, { name: held, isDeleted: true, ...NO_CONTENT });
        }
        yield 0;
      }
    }
    return deleted;
  }

  #contentOf(name: ByteString): Content | undefined {
    const { copy, pairs } = this.#held;
    return name === '' ? copy.folder : pairs.get(copy.key + name);
  }
}
