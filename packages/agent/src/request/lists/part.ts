import { Buffer } from 'node:buffer';
import type { Codec } from '../../store/codec.js';
import { cutRepeated } from '../cut-repeated.js';
import { hashOf } from './wire.js';

/** Some neighbouring items of a list. */
export interface Run {
  readonly items: readonly unknown[];
  /** The weight of each item. */
  readonly weights: readonly number[];
  readonly weight: number;
}

/**
 * Cuts a list into runs. Where a run ends depends only on the names and weights of its own items.
 * So a change moves only the cuts next to it, and all servers cut a list alike.
 */
export class Cutter {
  readonly #weightMax: number;
  #items: unknown[] = [];
  #weights: number[] = [];
  #weight = 0;

  /** A run has at least an eighth of `weightMax`, and a quarter on average. */
  constructor(weightMax: number) {
    this.#weightMax = weightMax;
  }

  /** The number of items since the last cut. */
  get length(): number {
    return this.#items.length;
  }

  /** @returns whether the run ends with this item. */
  add(item: unknown, name: string, weight: number): boolean {
    const weightMin = this.#weightMax / 8;
    this.#items.push(item);
    this.#weights.push(weight);
    this.#weight += weight;
    if (this.#weight < weightMin) return false;
    return this.#weight >= this.#weightMax || fractionOf(name) * weightMin < weight;
  }

  cut(): Run {
    const run = { items: this.#items, weights: this.#weights, weight: this.#weight };
    this.#items = [];
    this.#weights = [];
    this.#weight = 0;
    return run;
  }
}

/** Spreads names evenly from 0 to 1: FNV-1a, mixed again since names often differ only at the end. */
function fractionOf(name: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < name.length; at += 1) {
    hash = Math.imul(hash ^ name.charCodeAt(at), 0x01000193);
  }
  return (Math.imul(hash ^ (hash >>> 15), 0x85ebca6b) >>> 0) / 2 ** 32;
}

/** The hash and the length of a part's bytes. */
export interface Digest {
  readonly hash: string;
  readonly length: number;
}

/**
 * A part of a list at a server. It is encoded when another agent first needs it. It keeps its bytes
 * only while a cached list retains it, so that slow readers hold no bytes beyond the cache's bound.
 */
export class Part implements Run {
  readonly items: readonly unknown[];
  readonly weights: readonly number[];
  readonly weight: number;
  readonly #codec: Pick<Codec<unknown>, 'encode'>;
  #retainCount = 0;
  #bytes: Uint8Array | undefined;
  /** The offset at which each item ends in the bytes. */
  #ends: readonly number[] | undefined;
  #digest: Digest | undefined;

  constructor({ items, weights, weight }: Run, codec: Pick<Codec<unknown>, 'encode'>) {
    this.items = items;
    this.weights = weights;
    this.weight = weight;
    this.#codec = codec;
  }

  /** A part of items from other parts, whose bytes it copies in place of encoding them. */
  static from(run: Run, sources: readonly (readonly [part: Part, at: number])[]): Part {
    const encode = (): Uint8Array => Buffer.concat(sources.map(([part, at]) => part.#bytesAt(at)));
    return new Part(run, { encode });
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

  bytes(): Uint8Array {
    if (this.#retainCount === 0) return this.#codec.encode(this.items);
    // Copy the bytes: the encoder's buffer also holds other messages.
    this.#bytes ??= new Uint8Array(this.#codec.encode(this.items));
    return this.#bytes;
  }

  retain(): void {
    this.#retainCount += 1;
  }

  release(): void {
    this.#retainCount -= 1;
    if (this.#retainCount === 0) this.#bytes = undefined;
  }

  #bytesAt(at: number): Uint8Array {
    if (this.#retainCount === 0) return this.#codec.encode([this.items[at]]);
    const bytes = this.bytes();
    this.#ends ??= cutRepeated(bytes, 0).map(({ byteOffset, length }) => byteOffset + length);
    return bytes.subarray(this.#ends[at - 1] ?? 0, this.#ends[at]);
  }
}
