/**
 * Shares the event loop among all long-running work. Each caller gets its own turn of the event
 * loop, so that timers and sockets are served between any two parts of such work. If each long
 * answer yielded independently, many answers could run in the same turn and still delay heartbeats.
 */
export class Turns {
  #waiting: (() => void)[] = [];
  #head = 0;
  #count = 0;

  /** The number of turns so far. */
  get count(): number {
    return this.#count;
  }

  /** Resolves in a later turn of the event loop. */
  next(): Promise<void> {
    return new Promise((resolve) => {
      this.#waiting.push(resolve);
      if (this.#waiting.length - this.#head === 1) setImmediate(() => this.#give());
    });
  }

  #give(): void {
    const resolve = this.#waiting[this.#head];
    this.#head += 1;
    if (this.#head === this.#waiting.length) {
      this.#waiting = [];
      this.#head = 0;
    } else {
      // Hand out the next turn later. An immediate that is scheduled from within another immediate
      // runs in the next turn of the event loop.
      setImmediate(() => this.#give());
    }
    this.#count += 1;
    resolve?.();
  }
}
