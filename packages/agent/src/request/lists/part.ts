import type { AclDemand } from '../access-rule.js';
import type { SharedEndpoint } from '../endpoint.js';
import { SufficientRights } from './sufficient-rights.js';
import { hashOf } from './wire.js';

/** Some neighbouring items of a list. */
export interface Run {
  readonly items: readonly unknown[];
  /** The weight of each item. */
  readonly weights: readonly number[];
  readonly weight: number;
  /** False if only the end of its list has ended it, so that a further item would join it. */
  readonly isClosed: boolean;
}

/** The hash and the length of a part's bytes. */
export interface Digest {
  readonly hash: string;
  readonly length: number;
}

/** The things that all parts of a list have in common. */
export interface PartKind {
  readonly endpoint: SharedEndpoint;
  readonly encoded: EncodedParts;
}

/** A part of a list at a server. It is encoded when another agent first needs it. */
export class Part implements Run {
  readonly items: readonly unknown[];
  readonly weights: readonly number[];
  readonly weight: number;
  readonly isClosed: boolean;
  readonly #kind: PartKind;
  #slot: BytesSlot | undefined;
  #digest: Digest | undefined;
  #demands: readonly AclDemand[] | undefined;

  constructor({ items, weights, weight, isClosed }: Run, kind: PartKind) {
    this.items = items;
    this.weights = weights;
    this.weight = weight;
    this.isClosed = isClosed;
    this.#kind = kind;
  }

  /** A caller with these rights may see every item. */
  get demands(): readonly AclDemand[] {
    this.#demands ??= SufficientRights.of(this.#kind.endpoint.rule, this.items).demands;
    return this.#demands;
  }

  get hasDemands(): boolean {
    return this.#demands !== undefined;
  }

  get hasDigest(): boolean {
    return this.#digest !== undefined;
  }

  digest(): Digest {
    if (this.#digest !== undefined) return this.#digest;
    const bytes = this.bytes();
    this.#digest = { hash: hashOf(bytes), length: bytes.length };
    return this.#digest;
  }

  /** The bytes, without keeping them: for a single use, or if they would push out those of other lists. */
  passingBytes(): Uint8Array {
    return this.#slot?.bytes ?? this.#kind.endpoint.response.encode(this.items);
  }

  bytes(): Uint8Array {
    this.#slot ??= { bytes: undefined };
    if (this.#slot.bytes !== undefined) return this.#slot.bytes;
    // Copy the bytes: the encoder's buffer also holds other messages.
    const bytes = new Uint8Array(this.#kind.endpoint.response.encode(this.items));
    this.#kind.encoded.keep(this.#slot, bytes);
    return bytes;
  }
}

/** The place in which a part keeps its bytes. */
interface BytesSlot {
  bytes: Uint8Array | undefined;
}

/** The memory of an entry besides its bytes. */
const OVERHEAD_BYTES = 200;

/**
 * Bounds the bytes that parts keep, so that many callers share one encoding. The oldest go first. The
 * slots are held weakly, so the bytes of a part that no list has are freed at once.
 */
export class EncodedParts {
  readonly #bytesMax: number;
  readonly #sizes = new Map<WeakRef<BytesSlot>, number>();
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  keep(slot: BytesSlot, bytes: Uint8Array): void {
    slot.bytes = bytes;
    this.#sizes.set(new WeakRef(slot), bytes.length + OVERHEAD_BYTES);
    this.#bytes += bytes.length + OVERHEAD_BYTES;
    if (this.#bytes <= this.#bytesMax) return;
    // Free an eighth at a time, since each new walk of a map first skips its deleted entries.
    for (const [oldest, size] of this.#sizes) {
      if (this.#bytes <= (7 / 8) * this.#bytesMax) break;
      this.#sizes.delete(oldest);
      this.#bytes -= size;
      const evicted = oldest.deref();
      if (evicted !== undefined) evicted.bytes = undefined;
    }
  }
}
