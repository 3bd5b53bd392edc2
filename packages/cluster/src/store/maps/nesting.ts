import { AsyncLocalStorage } from 'node:async_hooks';
import { refuseOption } from '../../errors.js';
import { isAsync } from '../../options.js';
import type { Attempt } from './attempt.js';

const NONE: readonly Attempt[] = [];

/**
 * Finds a write inside a transaction's function to a key that the function has read. That write would
 * make every attempt fail, and would itself be repeated until the timeout.
 */
export class Nesting {
  readonly #context = new AsyncLocalStorage<readonly Attempt[]>();
  /** The attempts around the code that runs at this moment, without the help of `#context`. */
  #inside: readonly Attempt[] | undefined;
  /** Functions without the keyword `async` that have returned a promise. */
  readonly #promising = new WeakSet<object>();
  #asyncCount = 0;

  /** Calls a program's function for an attempt. */
  call<Input, Result>(attempt: Attempt, work: (input: Input) => Result, input: Input): Result {
    const before = this.#inside;
    const inside = [...this.attempts(), attempt];
    this.#inside = inside;
    try {
      if (!isAsync(work) && !this.#promising.has(work)) {
        const result = work(input);
        if (isThenable(result)) this.#promising.add(work);
        return result;
      }
      this.#asyncCount += 1;
      const result = this.#context.run(inside, async () => work(input));
      return result.finally(() => {
        this.#asyncCount -= 1;
      }) as Result;
    } finally {
      this.#inside = before;
    }
  }

  /** The open attempts whose functions have called the code that runs at this moment. */
  attempts(): readonly Attempt[] {
    if (this.#inside === undefined && this.#asyncCount === 0) return NONE;
    return (this.#inside ?? this.#context.getStore() ?? []).filter(({ isOpen }) => isOpen);
  }
}

/** @throws ClusterError INVALID_CONFIG */
export function checkWrite(key: string, around: readonly Attempt[]): void {
  if (around.some((attempt) => attempt.isOpen && attempt.hasRead(key)))
    refuseOption(
      'the function of an update or a transaction writes a key that it has read; return the new value, or use tx.set',
    );
}

export function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as Partial<PromiseLike<unknown>> | null | undefined)?.then === 'function';
}
