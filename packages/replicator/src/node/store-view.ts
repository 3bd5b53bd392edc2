import { type Cancel, warnOnce } from '@konsul/runtime/internal';
import { syncedVersionOf } from '../core/history.js';
import type { ClosedReason } from '../core/index.js';
import { ReplicatorError } from '../errors.js';
import type { MemoryState } from './memory-state.js';

/** A primary that is closed for one of these reasons has had newer data than it holds. */
const LOSSES: readonly (ClosedReason | undefined)[] = ['emptied', 'restored', 'behind'];

/**
 * The data of a `ReplicatedStore` for an application. It shows nothing while the log is replayed, or
 * before the first copy is complete. So old values do not reappear, and a missing key does not exist.
 */
export interface StoreView {
  /** Why the view is not ready; undefined if it is. It stays ready while the datacenter is cut off. */
  readonly problem: string | undefined;
  /** Resolves once the view is ready. Rejects with the reason of `signal`. */
  whenReady(options?: { readonly signal?: AbortSignal | undefined }): Promise<void>;
  /** @throws ReplicatorError UNREACHABLE while the view is not ready. */
  get(key: string): Uint8Array | undefined;
  /** All keys with their values. @throws ReplicatorError UNREACHABLE while the view is not ready. */
  values(): Map<string, Uint8Array>;
  /**
   * Calls `listener` with all keys when the view becomes ready, and then with the keys that may have
   * changed. An error of the listener becomes a warning.
   */
  watch(listener: (keys: readonly string[]) => void): Cancel;
}

export class GatedView implements StoreView {
  readonly #store: MemoryState;
  readonly #listeners: Set<(keys: readonly string[]) => void> = new Set();
  #isReplayed = false;
  #isReady = false;

  constructor(store: MemoryState) {
    this.#store = store;
  }

  get problem(): string | undefined {
    const { line, closed } = this.#store.state;
    if (!this.#isReplayed) return 'this server is catching up after its start';
    if (syncedVersionOf(line) === undefined) return 'this datacenter has no complete copy';
    // Once the data has been shown, hiding it protects nobody.
    if (this.#isReady || !LOSSES.includes(closed?.reason)) return undefined;
    return 'this datacenter is recovering lost data from the others';
  }

  async whenReady({ signal }: { readonly signal?: AbortSignal | undefined } = {}): Promise<void> {
    signal?.throwIfAborted();
    if (this.problem === undefined) return;
    await new Promise<void>((resolve) => {
      const end = (): void => {
        unwatch();
        signal?.removeEventListener('abort', end);
        resolve();
      };
      const unwatch = this.watch(end);
      signal?.addEventListener('abort', end);
    });
    signal?.throwIfAborted();
  }

  get(key: string): Uint8Array | undefined {
    return this.#readable().get(key)?.value;
  }

  values(): Map<string, Uint8Array> {
    return this.#readable().values();
  }

  watch(listener: (keys: readonly string[]) => void): Cancel {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  markReplayed(): void {
    this.#isReplayed = true;
    this.noteChange([]);
  }

  noteChange(changed: readonly string[]): void {
    const wasReady = this.#isReady;
    this.#isReady = this.problem === undefined;
    if (!this.#isReady || (wasReady && changed.length === 0)) return;
    const keys = wasReady ? changed : [...this.#store.values().keys()];
    for (const listener of [...this.#listeners]) callListener(listener, keys);
  }

  #readable(): MemoryState {
    const { problem } = this;
    if (problem === undefined) return this.#store;
    throw new ReplicatorError('UNREACHABLE', `the data is not ready: ${problem}`);
  }
}

/** An error of the listener becomes a warning. In `apply`, it would make this server's outcome differ. */
export function callListener(
  listener: (keys: readonly string[]) => void,
  keys: readonly string[],
): void {
  try {
    listener(keys);
  } catch (error) {
    warnOnce(`a listener of ReplicatedStore threw: ${String(error)}`);
  }
}
