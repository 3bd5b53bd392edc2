import type { CancelSignal } from '@konsul/runtime';

const COUNT_MAX = 64;
const LENGTH_MAX = 2 * 1024 * 1024;

interface Waiter {
  readonly length: number;
  readonly admit: () => void;
}

/** Bounds the calls that a client has open at its member. A burst waits here, in its own process. */
export class CallWindow {
  readonly #waiters = new Set<Waiter>();
  #count = 0;
  #length = 0;

  /** Takes a place at once, if there is one. */
  tryEnter(length: number): boolean {
    return this.#waiters.size === 0 && this.#take(length);
  }

  /** @returns false if `end` has fired first, and no place was taken. */
  enter(length: number, end: CancelSignal): Promise<boolean> {
    return new Promise((resolve) => {
      const giveUp = (): void => {
        this.#waiters.delete(waiter);
        resolve(false);
        this.#admit();
      };
      const admit = (): void => {
        end.removeEventListener('abort', giveUp);
        resolve(true);
      };
      const waiter = { length, admit };
      this.#waiters.add(waiter);
      if (end.aborted) giveUp();
      else end.addEventListener('abort', giveUp);
    });
  }

  leave(length: number): void {
    this.#count -= 1;
    this.#length -= length;
    this.#admit();
  }

  #admit(): void {
    for (const waiter of this.#waiters) {
      if (!this.#take(waiter.length)) return;
      this.#waiters.delete(waiter);
      waiter.admit();
    }
  }

  #take(length: number): boolean {
    if (this.#count > 0 && (this.#count >= COUNT_MAX || this.#length + length > LENGTH_MAX))
      return false;
    this.#count += 1;
    this.#length += length;
    return true;
  }
}
