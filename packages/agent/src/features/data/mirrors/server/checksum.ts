import { Buffer } from 'node:buffer';
import { createHash } from 'node:crypto';
import { PrefixSums, type Tree } from '@konsul/runtime/tree/internal';
import type { ByteString } from '../../../../store/byte-string.js';
import type { KvPair } from '../../kv/table.js';
import { CHECKSUM_MODULUS } from '../changes.js';
import type { Content } from '../table.js';

/** The hash of a longer value is remembered, since a change beside it adds up its page again. */
const SHORT_BYTES_MAX = 1024;

/** The hash of a key. Datacenters of all releases must agree on it, so it can never change. */
export function hashOfKey(key: ByteString, { flags, value }: Content): number {
  const head = Buffer.allocUnsafe(12 + key.length);
  head.writeUInt32BE(key.length, 0);
  head.writeBigUInt64BE(flags, 4);
  head.write(key, 12, 'latin1');
  return createHash('sha256').update(head).update(value).digest().readUIntBE(0, 6);
}

/** Computes the checksums of prefixes. A later state costs only its changed pages. */
export class Checksums {
  readonly #hashOf: (pair: KvPair) => number;
  readonly #sums = new PrefixSums<KvPair>({ modulus: CHECKSUM_MODULUS, yieldsEachRow: true });
  readonly #longHashes = new WeakMap<KvPair, number>();
  #hashedBytes = 0;

  constructor(hashOf: (pair: KvPair) => number) {
    this.#hashOf = hashOf;
  }

  /** Yields the bytes that it has hashed in each step. */
  *of(pairs: Tree<KvPair>, prefix: ByteString): Generator<number, number> {
    const steps = this.#sums.of(pairs, prefix, (pair) => this.#hash(pair));
    for (;;) {
      this.#hashedBytes = 0;
      const step = steps.next();
      if (step.done === true) return step.value;
      yield this.#hashedBytes;
    }
  }

  #hash(pair: KvPair): number {
    const isLong = pair.value.length > SHORT_BYTES_MAX;
    const known = isLong ? this.#longHashes.get(pair) : undefined;
    if (known !== undefined) return known;
    const hash = this.#hashOf(pair);
    this.#hashedBytes += pair.value.length;
    if (isLong) this.#longHashes.set(pair, hash);
    return hash;
  }
}
