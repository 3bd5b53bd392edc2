import { AsyncResource } from 'node:async_hooks';
import { ClusterError } from '../../errors.js';
import { isAsync } from '../../options.js';
import type { StoreAccess } from '../access/store-access.js';
import type { Deadline } from '../api/deadline.js';
import { storedValue } from '../api/values.js';
import { KEEP_EXPIRY } from '../core/map-operations.js';
import type { Attempt, MapSpace } from './attempt.js';
import { isThenable, type Nesting } from './nesting.js';
import { runTransaction } from './transactions.js';
import { UpdateCall } from './update-call.js';

/** The updates that share one commit. Each decodes and encodes the value, so large ones get fewer. */
const SHARED_COUNT_MAX = 256;
const SHARED_LENGTH_MAX = 256 * 1024;

/** Calls without limits of their own share the first one's deadline, if theirs are this near. */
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

interface Waiting {
  readonly update: Update;
  readonly call: UpdateCall;
}

/** The result of an update's function, perhaps a promise, which `write` puts into the attempt. */
interface Change {
  readonly result: unknown;
  readonly write: (value: unknown) => unknown;
}

/** A slow function would delay a shared commit. */
export function sharesCommit({ change }: Update): boolean {
  return !isAsync(change);
}

/**
 * Runs the updates of one key one after the other, and commits all that wait together. Otherwise the
 * callers of one member would make each other fail.
 */
export class Updates {
  readonly #access: StoreAccess;
  readonly #nesting: Nesting;
  readonly #lines = new Map<string, Waiting[]>();

  constructor(access: StoreAccess, nesting: Nesting) {
    this.#access = access;
    this.#nesting = nesting;
  }

  run(key: string, update: Update, deadline: Deadline): Promise<unknown> {
    if (!sharesCommit(update)) {
      const work = async (attempt: Attempt): Promise<unknown> => {
        const { result, write } = this.#call(attempt, key, update);
        return write(isThenable(result) ? await result : result);
      };
      return runTransaction(this.#access, work, deadline, [key]);
    }
    const call = new UpdateCall(this.#access, deadline);
    const line = this.#lines.get(key);
    if (line === undefined) void this.#drain(key, [{ update, call }]);
    else {
      line.push({ update, call });
      call.watchLimits();
    }
    return call.result;
  }

  async #drain(key: string, line: Waiting[]): Promise<void> {
    this.#lines.set(key, line);
    for (;;) {
      // The callers that the last commit has answered join the next one.
      await new Promise<void>((resolve) => this.#access.host.clock.defer(resolve));
      if (line.length === 0) break;
      const calls = this.#take(key, line);
      if (calls.length === 0) continue;
      await new Promise<void>((goOn) => {
        // A function that gives a promise may hang, or wait for this very line. So it gets a commit of
        // its own, after the calls before it, and the line does not wait for that commit.
        const onPromise = (at: number): void => {
          const later = calls.splice(Math.max(at, 1));
          for (const { call } of later) {
            call.commit = undefined;
            call.watchLimits();
          }
          line.unshift(...later);
          if (at === 0) goOn();
        };
        void this.#commit(key, calls, onPromise).then(goOn);
      });
    }
    this.#lines.delete(key);
  }

  /** Takes the calls of the next commit, which can have only one fence. */
  #take(key: string, line: Waiting[]): Waiting[] {
    const length = this.#access.lengthOf(key);
    const count = Math.min(SHARED_COUNT_MAX, Math.ceil(SHARED_LENGTH_MAX / length));
    const fence = this.#fenceOf(line[0] as Waiting);
    const end = line.findIndex((one, at) => at >= count || this.#fenceOf(one) !== fence);
    return line.splice(0, end < 0 ? line.length : end).filter(({ call }) => !call.hasEnded);
  }

  /** The signal of the lock or the job whose fence the call carries. */
  #fenceOf({ call: { deadline } }: Waiting): AbortSignal | undefined {
    if (this.#access.fences.of(deadline) === undefined) return undefined;
    return deadline.lockSignal ?? deadline.signal;
  }

  /** The limits of a commit. If those of its calls differ, it lasts until the last one has left. */
  #deadlineOf(calls: readonly Waiting[], withdrawRun: () => boolean): Deadline {
    const first = calls[0] as Waiting;
    const isNear = ({ call: { deadline } }: Waiting): boolean =>
      deadline.isDefault && Math.abs(deadline.endMs - first.call.deadline.endMs) <= SHARED_MS_MAX;
    if (calls.length === 1 || calls.every(isNear)) {
      for (const { call } of calls) call.unwatchLimits();
      return first.call.deadline;
    }
    const allLeft = new AbortController();
    const withdraw = (): boolean => {
      const isWithdrawn = withdrawRun();
      if (calls.every(({ call }) => call.hasEnded)) allLeft.abort();
      return isWithdrawn;
    };
    for (const { call } of calls) {
      call.commit = { withdraw };
      call.watchLimits();
    }
    const timeoutMs = Math.ceil(Math.max(1, ...calls.map(({ call }) => call.deadline.leftMs)));
    return this.#access.deadline({
      timeoutMs,
      signal: allLeft.signal,
      lockSignal: this.#fenceOf(first),
    });
  }

  async #commit(key: string, calls: Waiting[], onPromise: (at: number) => void): Promise<void> {
    let last: Attempt | undefined;
    const deadline = this.#deadlineOf(calls, () => last?.withdraw() ?? true);
    const work = async (attempt: Attempt): Promise<(() => void)[]> => {
      const answers: (() => void)[] = [];
      last = attempt;
      for (const [at, { update, call }] of calls.entries()) {
        if (call.hasEnded) continue;
        try {
          const { result, write } = this.#call(attempt, key, update);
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
      for (const { call } of calls) call.reject(error);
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
