import type { CancelSignal } from '@konsul/runtime';
import { cancelled, RequestError, type RequestErrorCode } from '../request/request-error.js';

/** The memory for the keys of large answers. When it is full, all are forgotten. */
const KEY_BYTES_MAX = 1_048_576;
const KEY_OVERHEAD_BYTES = 100;

/** These failures say nothing about an equal request. */
const OWN_FAILURES: readonly RequestErrorCode[] = ['CANCELLED', 'RATE_LIMITED', 'TOKEN_LIMITED'];

/** The outcome of a request's own read. */
export interface OwnRead<Result, Shared> {
  readonly result: Result;
  /** Only set for a large answer or a failure that equal requests may use, too. */
  readonly shared?: Shared | undefined;
  /** Whether the result reports a failure, and so does not tell the size of the answer. */
  readonly isFailure?: boolean;
}

/** The outcome of a read for the requests that wait for it. */
type Ending<Shared> =
  | { readonly type: 'shared'; readonly shared: Shared }
  | { readonly type: 'failed'; readonly error: unknown }
  | { readonly type: 'unshared' | 'abandoned' };

/** The ways in which one request can get its result. */
export interface Ways<Result, Shared> {
  /** Gives the cached answer if it is valid. */
  readonly fromCache: () => Promise<Result | undefined>;
  /** Gives the answer of another request's read. */
  readonly fromOther: (shared: Shared) => Result | Promise<Result>;
  readonly read: () => Promise<OwnRead<Result, Shared>>;
  readonly signal: CancelSignal | undefined;
}

/**
 * Combines equal reads whose last answer was large. Reads of small answers never wait for each other,
 * since that would cost them more time than it saves.
 */
export class CombinedReads<Shared> {
  readonly #large = new Set<string>();
  /** The reads under way, each with the requests that wait for it. */
  readonly #running = new Map<string, Set<(ending: Ending<Shared>) => void>>();
  #keyBytes = 0;

  /** Rejects with the error of a read, or with RequestError CANCELLED. */
  async run<Result>(key: string, ways: Ways<Result, Shared>): Promise<Result> {
    if (!this.#running.has(key)) return await this.#read(key, ways);
    // This read began before the request arrived, and may lack a write that its sender knows of.
    // So its answer must be validated like any cached one. Later reads need no validation.
    await this.#endOf(key, ways.signal);
    const cached = await ways.fromCache();
    if (cached !== undefined) return cached;
    while (this.#running.has(key)) {
      const ending = await this.#endOf(key, ways.signal);
      if (ending.type === 'shared') return await ways.fromOther(ending.shared);
      if (ending.type === 'failed') throw ending.error;
      if (ending.type === 'unshared') break;
    }
    return await this.#read(key, ways);
  }

  async #read<Result>(key: string, { read, signal }: Ways<Result, Shared>): Promise<Result> {
    const isLeading = this.#large.has(key) && !this.#running.has(key);
    if (isLeading) this.#running.set(key, new Set());
    let ending: Ending<Shared> = { type: 'unshared' };
    try {
      const { result, shared, isFailure } = await read();
      if (shared !== undefined) ending = { type: 'shared', shared };
      if (isFailure === true || signal?.aborted === true) return result;
      if (shared === undefined) this.#large.delete(key);
      else this.#noteLarge(key);
      return result;
    } catch (error) {
      if (!isOwnFailure(error)) ending = { type: 'failed', error };
      throw error;
    } finally {
      if (isLeading) this.#end(key, signal?.aborted === true ? { type: 'abandoned' } : ending);
    }
  }

  #end(key: string, ending: Ending<Shared>): void {
    for (const wake of this.#running.get(key) ?? []) wake(ending);
    this.#running.delete(key);
  }

  /** Waits for the read that is under way. */
  #endOf(key: string, signal: CancelSignal | undefined): Promise<Ending<Shared>> {
    if (signal?.aborted === true) return Promise.reject(cancelled());
    const waiting = this.#running.get(key);
    return new Promise((resolve, reject) => {
      const wake = (ending: Ending<Shared>): void => {
        signal?.removeEventListener('abort', onAbort);
        resolve(ending);
      };
      const onAbort = (): void => {
        waiting?.delete(wake);
        reject(cancelled());
      };
      waiting?.add(wake);
      signal?.addEventListener('abort', onAbort, { once: true });
    });
  }

  #noteLarge(key: string): void {
    if (this.#large.has(key)) return;
    if (this.#keyBytes > KEY_BYTES_MAX) {
      this.#large.clear();
      this.#keyBytes = 0;
    }
    this.#large.add(key);
    this.#keyBytes += KEY_OVERHEAD_BYTES + key.length;
  }
}

function isOwnFailure(error: unknown): boolean {
  return error instanceof RequestError && OWN_FAILURES.includes(error.code);
}
