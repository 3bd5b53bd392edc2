import { ClusterError } from '../errors.js';
import { isAsync } from '../options.js';
import type { WaitOptions } from '../wait-options.js';
import type { Attempt, MapSpace } from './attempt.js';
import type { StoreClient } from './client.js';
import { KEEP_EXPIRY } from './core/map-operations.js';
import type { Deadline } from './deadline.js';
import type { Nesting } from './nesting.js';
import { runTransaction } from './transactions.js';
import { storedValue } from './values.js';

/** The updates that share one commit. Each decodes and encodes the value, so large ones get fewer. */
const SHARED_COUNT_MAX = 256;
const SHARED_LENGTH_MAX = 256 * 1024;

export interface Update {
  readonly map: MapSpace;
  readonly change: (value: unknown) => unknown;
  readonly ttlMs: number;
  /** Counts instead of `ttlMs` for a new key. */
  readonly firstTtlMs?: number;
}

interface Waiting extends Update {
  readonly deadline: Deadline;
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: unknown) => void;
}

/**
 * Runs the updates of one key one after the other, and commits all that wait together. Otherwise the
 * callers of one member would make each other fail.
 */
export class Updates {
  readonly #client: StoreClient;
  readonly #nesting: Nesting;
  readonly #lines = new Map<string, Waiting[]>();

  constructor(client: StoreClient, nesting: Nesting) {
    this.#client = client;
    this.#nesting = nesting;
  }

  run(key: string, update: Update, options: WaitOptions): Promise<unknown> {
    const client = this.#client;
    const deadline = client.deadline(options);
    // A call with limits of its own could not leave a shared commit, and a slow one would delay it.
    if (options.timeoutMs !== undefined || options.signal !== undefined || isAsync(update.change))
      return runTransaction(client, (attempt) => this.#apply(attempt, key, update), deadline);
    return new Promise((resolve, reject) => {
      const line = this.#lines.get(key) ?? [];
      line.push({ deadline, resolve, reject, ...update });
      if (this.#lines.has(key)) return;
      this.#lines.set(key, line);
      void this.#drain(key, line);
    });
  }

  async #drain(key: string, line: Waiting[]): Promise<void> {
    const client = this.#client;
    for (;;) {
      // The callers that the last commit has answered join the next one.
      await new Promise<void>((resolve) => client.host.clock.defer(resolve));
      const [first] = line;
      if (first === undefined) break;
      const length = client.copy.state.rows.get(key)?.value.length ?? 1;
      const count = Math.min(SHARED_COUNT_MAX, Math.ceil(SHARED_LENGTH_MAX / length));
      const calls = line.splice(0, count);
      const work = (attempt: Attempt): Promise<(() => void)[]> =>
        this.#applyAll(attempt, key, calls);
      try {
        for (const answer of await runTransaction(client, work, first.deadline)) answer();
      } catch (error) {
        for (const { reject } of calls) reject(error);
      }
    }
    this.#lines.delete(key);
  }

  /** @returns the answers to give once the attempt is committed. */
  async #applyAll(
    attempt: Attempt,
    key: string,
    calls: readonly Waiting[],
  ): Promise<(() => void)[]> {
    const answers: (() => void)[] = [];
    for (const call of calls) {
      try {
        const value = await this.#apply(attempt, key, call);
        answers.push(() => call.resolve(value));
      } catch (error) {
        answers.push(() => call.reject(error));
      }
    }
    return answers;
  }

  async #apply(attempt: Attempt, key: string, update: Update): Promise<unknown> {
    const { map, change, firstTtlMs } = update;
    const before = attempt.get(key);
    const ttlMs = (before === undefined ? firstTtlMs : undefined) ?? update.ttlMs;
    const given = storedValue(before);
    const value = await this.#nesting.call(attempt, change, given);
    if (value === undefined && before !== undefined && map.values.isChanged(given, before)) {
      const detail =
        'the function of update has changed its argument and returned nothing, which would delete the key; return the new value';
      throw new ClusterError('INVALID_VALUE', detail);
    }
    const text = value === undefined ? undefined : map.values.encode(value);
    const isSame = text === before && (ttlMs === KEEP_EXPIRY || text === undefined);
    if (!isSame) attempt.put(key, text ?? null, ttlMs);
    return value;
  }
}
