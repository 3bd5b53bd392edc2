import { hashOf } from './wire.js';

/** The number of evicted lists that are remembered. */
const EVICTED_COUNT_MAX = 4096;
/** The memory of a list besides its parts, and for its reference to each part. */
const OVERHEAD_BYTES = 200;
const REFERENCE_BYTES = 8;

/** A decoded part that another agent has sent. */
export interface HeldPart {
  /** The endpoint's name and the hash, since equal bytes mean other items for another endpoint. */
  readonly id: string;
  readonly hash: string;
  readonly items: readonly unknown[];
  readonly weight: number;
  /** The number of its encoded bytes. */
  readonly length: number;
}

/**
 * The last version of the long lists that this agent has read from others. A part is in memory once,
 * for as long as a list has it. No caller is answered from here: a server names the parts each time.
 */
export class HeldLists {
  readonly #bytesMax: number;
  /** The list that was read longest ago comes first. */
  readonly #lists = new Map<string, readonly HeldPart[]>();
  readonly #parts = new Map<string, { readonly part: HeldPart; useCount: number }>();
  /** The parts of lists that are still arriving. They belong to their calls, so they are not counted. */
  readonly #pinned = new Map<string, { readonly part: HeldPart; useCount: number }>();
  /** Hashes of the keys of lists that had to make room. */
  readonly #evicted = new Set<string>();
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  get bytes(): number {
    return this.#bytes;
  }

  list(key: string): readonly HeldPart[] {
    return this.#lists.get(key) ?? [];
  }

  /** Whether a list had to make room for others. True only once for each eviction. */
  takeEviction(key: string): boolean {
    return this.#evicted.size > 0 && !this.#lists.has(key) && this.#evicted.delete(hashOf(key));
  }

  part(id: string): HeldPart | undefined {
    return (this.#parts.get(id) ?? this.#pinned.get(id))?.part;
  }

  /** Lets `part` find a part until `unpin`, so that answers which arrive together decode it once. */
  pin(part: HeldPart): void {
    const known = this.#pinned.get(part.id);
    if (known === undefined) this.#pinned.set(part.id, { part, useCount: 1 });
    else known.useCount += 1;
  }

  unpin({ id }: HeldPart): void {
    const known = this.#pinned.get(id);
    if (known !== undefined && known.useCount > 1) known.useCount -= 1;
    else this.#pinned.delete(id);
  }

  /** Replaces a list. @returns its parts, with the known copy of each that was held already. */
  keep(key: string, parts: readonly HeldPart[]): readonly HeldPart[] {
    const kept = parts.map((part) => this.#use(part));
    this.drop(key);
    this.#lists.set(key, kept);
    this.#bytes += overheadOf(key, kept);
    for (const oldest of this.#lists.keys()) {
      if (this.#bytes <= this.#bytesMax) break;
      this.drop(oldest);
      if (this.#evicted.size >= EVICTED_COUNT_MAX) this.#evicted.clear();
      this.#evicted.add(hashOf(oldest));
    }
    return kept;
  }

  drop(key: string): void {
    const parts = this.#lists.get(key);
    if (parts === undefined) return;
    this.#lists.delete(key);
    this.#bytes -= overheadOf(key, parts);
    for (const { id, weight } of parts) {
      const known = this.#parts.get(id);
      if (known !== undefined && known.useCount > 1) known.useCount -= 1;
      else if (this.#parts.delete(id)) this.#bytes -= weight;
    }
  }

  #use(part: HeldPart): HeldPart {
    const known = this.#parts.get(part.id) ?? { part, useCount: 0 };
    if (known.useCount === 0) {
      this.#parts.set(part.id, known);
      this.#bytes += part.weight;
    }
    known.useCount += 1;
    return known.part;
  }
}

function overheadOf(key: string, parts: readonly HeldPart[]): number {
  return OVERHEAD_BYTES + key.length + REFERENCE_BYTES * parts.length;
}
