import { type Endpoint, type Rng, randomRatio } from '@konsul/runtime/core';

/** The oldest is dropped above this number. One that answers is enough to heal a partition. */
const LOST_COUNT_MAX = 1_024;

interface LostMember {
  readonly endpoint: Endpoint;
  readonly failedAtMs: number;
}

/**
 * The addresses of failed members that the table has forgotten. They may be alive behind a
 * partition, so they are still tried now and then.
 */
export class LostMembers {
  /** By name, in the order of their addition. */
  readonly #members = new Map<string, LostMember>();

  get count(): number {
    return this.#members.size;
  }

  add(name: string, member: LostMember): void {
    this.#members.set(name, member);
    const [oldest = ''] = this.#members.keys();
    if (this.#members.size > LOST_COUNT_MAX) this.#members.delete(oldest);
  }

  delete(name: string): void {
    this.#members.delete(name);
  }

  dropFailedBefore(atMs: number): void {
    for (const [name, { failedAtMs }] of this.#members) {
      if (failedAtMs < atMs) this.#members.delete(name);
    }
  }

  /** A random member. Recent ones are more likely, since most old ones are gone for good. */
  pick(rng: Rng): Endpoint | undefined {
    const members = [...this.#members.values()];
    return members.at(-1 - Math.floor(randomRatio(rng) ** 2 * members.length))?.endpoint;
  }
}
