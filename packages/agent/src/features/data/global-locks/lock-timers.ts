import type { ByteString } from '../../../store/byte-string.js';
import type { GlobalLock } from '../kv/global-lock-table.js';

type Timed = Pick<GlobalLock, 'key' | 'holder' | 'fencingToken' | 'ttlMs'>;

interface End extends Pick<GlobalLock, 'holder' | 'fencingToken'> {
  atMs: number;
}

/**
 * The times of the global locks, as one leader measures them during one run of the primary. A lock
 * gets its whole TTL when it is first seen, because an earlier leader may just have renewed it.
 */
export class LockTimers {
  readonly run: string;
  readonly begunAtMs: number;
  readonly #ends: Map<ByteString, End> = new Map();

  constructor(run: string, nowMs: number) {
    this.run = run;
    this.begunAtMs = nowMs;
  }

  get count(): number {
    return this.#ends.size;
  }

  get keys(): Iterable<ByteString> {
    return this.#ends.keys();
  }

  isExpired(lock: Timed, nowMs: number): boolean {
    return nowMs >= this.#endOf(lock, nowMs).atMs;
  }

  /** @returns false if the lock has expired. That is final, since its successor may be in the log. */
  renew(lock: Timed, nowMs: number): boolean {
    if (this.isExpired(lock, nowMs)) return false;
    this.#endOf(lock, nowMs).atMs = nowMs + lock.ttlMs;
    return true;
  }

  /** Whether the last lock that was seen on a key has time left. */
  isRunning(key: ByteString, nowMs: number): boolean {
    return nowMs < (this.#ends.get(key)?.atMs ?? nowMs);
  }

  hasRunning(nowMs: number): boolean {
    for (const { atMs } of this.#ends.values()) if (nowMs < atMs) return true;
    return false;
  }

  /** Forgets the last lock that was seen on a key, if it was this holder's. */
  release(key: ByteString, holder: string): void {
    if (this.#ends.get(key)?.holder === holder) this.forget(key);
  }

  /** Call it only for a key without a lock. */
  forget(key: ByteString): void {
    this.#ends.delete(key);
  }

  #endOf({ key, holder, fencingToken, ttlMs }: Timed, nowMs: number): End {
    const known = this.#ends.get(key);
    if (known?.fencingToken === fencingToken) return known;
    const end = { holder, fencingToken, atMs: nowMs + ttlMs };
    this.#ends.set(key, end);
    return end;
  }
}
