import { AsyncResource } from 'node:async_hooks';
import { ClusterError } from '../errors.js';
import { isAsync } from '../options.js';
import type { Attempt, MapSpace } from './attempt.js';
import { KEEP_EXPIRY } from './core/map-operations.js';
import type { Deadline } from './deadline.js';
import { isThenable, type Nesting } from './nesting.js';
import type { StoreAccess } from './store-access.js';
import { runTransaction } from './transactions.js';
import { storedValue } from './values.js';

/** The updates that share one commit. Each decodes and encodes the value, so large ones get fewer. */
const SHARED_COUNT_MAX = 256;
const SHARED_LENGTH_MAX = 256 * 1024;

/** A commit has one deadline, so it is shared only by calls whose own ones are this near. */
const SHARED_MS_MAX = 500;

export interface Update {
  readonly map: MapSpace;
  readonly change: (value: unknown) => unknown;
  readonly ttlMs: number;
  /** Counts instead of `ttlMs` for a new key. */
  readonly firstTtlMs?: number;
  /** The caller's asynchronous context, since another call may be the one that runs `change`. */
  readonly context: AsyncResource;
}

export function callersContext(): AsyncResource {
  return new AsyncResource('KonsulStore');
}

interface Waiting extends Update {
  readonly deadline: Deadline;
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: unknown) => void;
}

/** The result of an update's function, perhaps a promise, which `write` puts into the attempt. */
interface Change {
  readonly result: unknown;
  readonly write: (value: unknown) => unknown;
}

/** A call with limits of its own could not leave a shared commit, and a slow one would delay it. */
export function sharesCommit({ change }: Update, deadline: Deadline): boolean {
  return deadline.isDefault && !isAsync(change);
}

/**
 * Runs the updates of one key one after the other, and commits all that wait together. Otherwise the
 * callers of one member would make each other fail.
 */
export class Updates {
  readonly #access: StoreAccess;
  readonly #nesting: Nesting;
  /** The calls of each line are sorted by their deadlines, and so by the time when they were made. */
  readonly #lines = new Map<string, Waiting[]>();

  constructor(access: StoreAccess, nesting: Nesting) {
    this.#access = access;
    this.#nesting = nesting;
  }

  run(key: string, update: Update, deadline: Deadline): Promise<unknown> {
    if (!sharesCommit(update, deadline)) {
      const work = async (attempt: Attempt): Promise<unknown> => {
        const { result, write } = this.#call(attempt, key, update);
        return write(isThenable(result) ? await result : result);
      };
      return runTransaction(this.#access, work, deadline, [key]);
    }
    return new Promise((resolve, reject) => {
      const line = this.#lines.get(key) ?? [];
      let place = line.length;
      while (place > 0 && (line[place - 1] as Waiting).deadline.endMs > deadline.endMs) place -= 1;
      line.splice(place, 0, { deadline, resolve, reject, ...update });
      if (this.#lines.has(key)) return;
      this.#lines.set(key, line);
      void this.#drain(key, line);
    });
  }

  async #drain(key: string, line: Waiting[]): Promise<void> {
    const access = this.#access;
    for (;;) {
      // The callers that the last commit has answered join the next one.
      await new Promise<void>((resolve) => access.host.clock.defer(resolve));
      const [first] = line;
      if (first === undefined) break;
      const length = access.lengthOf(key);
      const count = Math.min(SHARED_COUNT_MAX, Math.ceil(SHARED_LENGTH_MAX / length));
      const isLater = ({ deadline }: Waiting, at: number): boolean =>
        at >= count || deadline.endMs > first.deadline.endMs + SHARED_MS_MAX;
      const end = line.findIndex(isLater);
      const calls = line.splice(0, end < 0 ? line.length : end);
      await new Promise<void>((goOn) => {
        // A function that gives a promise may hang, or wait for this very line. So it gets a commit of
        // its own, after the calls before it, and the line does not wait for that commit.
        const onPromise = (at: number): void => {
          line.unshift(...calls.splice(Math.max(at, 1)));
          if (at === 0) goOn();
        };
        void this.#commit(key, calls, first.deadline, onPromise).then(goOn);
      });
    }
    this.#lines.delete(key);
  }

  async #commit(
    key: string,
    calls: Waiting[],
    deadline: Deadline,
    onPromise: (at: number) => void,
  ): Promise<void> {
    const work = async (attempt: Attempt): Promise<(() => void)[]> => {
      const answers: (() => void)[] = [];
      for (const [at, call] of calls.entries()) {
        try {
          const { result, write } = this.#call(attempt, key, call);
          const isPromise = isThenable(result);
          if (isPromise) onPromise(at);
          if (isPromise && at > 0) {
            // The function runs again in its own commit, so this run's outcome does not count.
            Promise.resolve(result).catch(() => undefined);
            break;
          }
          const value = write(isPromise ? await result : result);
          answers.push(() => call.resolve(value));
        } catch (error) {
          answers.push(() => call.reject(error));
        }
      }
      return answers;
    };
    try {
      for (const answer of await runTransaction(this.#access, work, deadline, [key])) answer();
    } catch (error) {
      for (const { reject } of calls) reject(error);
    }
  }

  #call(attempt: Attempt, key: string, update: Update): Change {
    const { map, change, firstTtlMs, context } = update;
    const before = attempt.get(key);
    const ttlMs = (before === undefined ? firstTtlMs : undefined) ?? update.ttlMs;
    const given = storedValue(before);
    const write = (value: unknown): unknown => {
      if (value === undefined && before !== undefined && map.values.isChanged(given, before)) {
        const detail =
          'the function of update has changed its argument and returned nothing, which would delete the key; return the new value';
        throw new ClusterError('INVALID_VALUE', detail);
      }
      const text = value === undefined ? undefined : map.values.encode(value);
      const isSame = text === before && (ttlMs === KEEP_EXPIRY || text === undefined);
      if (!isSame) attempt.put(key, text ?? null, ttlMs, map.bytesMax());
      return value;
    };
    return {
      result: context.runInAsyncScope(() => this.#nesting.call(attempt, change, given)),
      // A schema is the program's code, too.
      write: (value) => context.runInAsyncScope(write, undefined, value),
    };
  }
}
