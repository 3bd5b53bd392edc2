/**
 * Connections that are used only one at a time, while all others of the share are silent. They let a
 * mended network serve at once, although TCP still pauses the requests that it has lost.
 */
export const SPARE_COUNT = 8;

/** A connection in use. */
export interface Lease {
  /** The request has had no answer in time. It keeps its connection, since Consul still counts that. */
  markSilent(): void;
  release(): void;
}

interface Waiter {
  readonly isWanted: () => boolean;
  readonly settle: (lease: Lease | undefined) => void;
}

/** The connections to one agent of Consul that one kind of request may use. */
export class ConnectionShare {
  readonly #countMax: number;
  readonly #waiters = new Set<Waiter>();
  #heldCount = 0;
  #silentCount = 0;

  constructor(countMax: number) {
    this.#countMax = countMax;
  }

  /**
   * Waits for a connection, in the order of arrival.
   *
   * @returns undefined if all requests before this one are silent, or if it is not wanted any more.
   */
  take(isWanted: () => boolean): Promise<Lease | undefined> {
    if (this.#hasRoom()) return Promise.resolve(this.#lease());
    if (this.#isSilent()) return Promise.resolve(undefined);
    return new Promise((settle) => this.#waiters.add({ isWanted, settle }));
  }

  #isSilent(): boolean {
    return this.#silentCount === this.#heldCount;
  }

  #hasRoom(): boolean {
    return this.#heldCount < this.#countMax + (this.#isSilent() ? SPARE_COUNT : 0);
  }

  #lease(): Lease {
    let isSilent = false;
    this.#heldCount += 1;
    return {
      markSilent: () => {
        isSilent = true;
        this.#silentCount += 1;
        if (!this.#isSilent()) return;
        for (const { settle } of this.#waiters) settle(undefined);
        this.#waiters.clear();
      },
      release: () => {
        this.#heldCount -= 1;
        if (isSilent) this.#silentCount -= 1;
        for (const waiter of this.#waiters) {
          if (!this.#hasRoom()) return;
          this.#waiters.delete(waiter);
          waiter.settle(waiter.isWanted() ? this.#lease() : undefined);
        }
      },
    };
  }
}
