import type { AclToken } from './model.js';
import type { CompiledRules } from './rules/compiled-rules.js';
import type { RuleSet } from './rules/rule-set.js';

/**
 * The least bound is enough for 1,200 tokens in use that have an identity each, or 7,000 that share
 * theirs. A forgotten token compiles only its identities again.
 */
const BYTES_MIN = 8 * 1024 * 1024;
const BYTES_MAX = 256 * 1024 * 1024;
/** With a larger share, reads could make a server with a small heap refuse new data. */
const HEAP_SHARE = 1 / 32;
/** Estimates of the memory of an entry, and of its reference to a part. */
const ENTRY_BYTES = 400;
const REFERENCE_BYTES = 16;

/** The rules of a token, and the stamps of the trees of policies and roles in which they last held. */
export interface KnownEntry {
  policies: object | undefined;
  roles: object | undefined;
  readonly rules: RuleSet | undefined;
}

/** Entries by datacenter and token. */
type Generation = Map<string, WeakMap<AclToken, KnownEntry>>;

/**
 * Remembers the rules of the tokens that were used last, within a bound of bytes. The bound includes
 * each compiled policy once, since the entry of an idle token keeps a replaced policy in memory.
 */
export class KnownRules {
  #halfBytes: number;
  #newer: Generation = new Map();
  /** The entries that are forgotten next, unless they are used again. */
  #older: Generation = new Map();
  #newerBytes = 0;
  /** The parts that `#newerBytes` includes. */
  #counted = new WeakSet<CompiledRules>();

  constructor(bytesMax: number = BYTES_MIN) {
    this.#halfBytes = bytesMax / 2;
  }

  /** Raises the bound to the share of a large heap. */
  growTo(heapLimitBytes: number): void {
    const bytes = Math.min(BYTES_MAX, heapLimitBytes * HEAP_SHARE);
    this.#halfBytes = Math.max(this.#halfBytes, bytes / 2);
  }

  get(token: AclToken, datacenter: string): KnownEntry | undefined {
    const newer = this.#newer.get(datacenter)?.get(token);
    if (newer !== undefined) return newer;
    const older = this.#older.get(datacenter)?.get(token);
    if (older !== undefined) this.set(token, datacenter, older);
    return older;
  }

  set(token: AclToken, datacenter: string, entry: KnownEntry): void {
    if (this.#newerBytes > this.#halfBytes) {
      this.#older = this.#newer;
      this.#newer = new Map();
      this.#newerBytes = 0;
      this.#counted = new WeakSet();
    }
    const entries = this.#newer.get(datacenter) ?? new WeakMap<AclToken, KnownEntry>();
    this.#newer.set(datacenter, entries.set(token, entry));
    this.#newerBytes += ENTRY_BYTES;
    for (const part of entry.rules?.parts ?? []) {
      this.#newerBytes += REFERENCE_BYTES + (this.#counted.has(part) ? 0 : part.bytes);
      this.#counted.add(part);
    }
  }
}
