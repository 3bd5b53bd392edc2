import type { Clock } from '@konsul/runtime';

/**
 * Number of requests that continue in one turn of the event loop. Answering one takes a fraction of
 * a millisecond.
 */
export const CROWD_PER_TURN = 16;
/** Bounds the memory for tenants that have gone. A crowd that is forgotten still empties. */
const TENANT_COUNT_MAX = 4096;

/**
 * Spreads requests that wake up together over several turns of the event loop, keeping their order,
 * because one change may wake thousands. A small number of requests is not delayed.
 */
export class Crowd {
  readonly #clock: Pick<Clock, 'defer'>;
  readonly #ofTenants = new Map<string, Crowd>();
  #waiting: (() => void)[] = [];
  #placeCount = CROWD_PER_TURN;
  #isArmed = false;

  constructor(clock: Pick<Clock, 'defer'>) {
    this.#clock = clock;
  }

  /** The crowd of a tenant's requests, behind which no other caller waits; without one, this crowd. */
  of(tenant: string | undefined): Crowd {
    if (tenant === undefined) return this;
    if (this.#ofTenants.size >= TENANT_COUNT_MAX) this.#ofTenants.clear();
    const crowd = this.#ofTenants.get(tenant) ?? new Crowd(this.#clock);
    this.#ofTenants.set(tenant, crowd);
    return crowd;
  }

  /**
   * Returns a promise that resolves when the caller may continue, or undefined if it may continue
   * at once.
   */
  enter(): Promise<void> | undefined {
    this.#arm();
    if (this.#placeCount > 0) {
      this.#placeCount -= 1;
      return undefined;
    }
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  #arm(): void {
    if (this.#isArmed) return;
    this.#isArmed = true;
    this.#clock.defer(() => {
      this.#isArmed = false;
      const next = this.#waiting.splice(0, CROWD_PER_TURN);
      this.#placeCount = CROWD_PER_TURN - next.length;
      if (next.length > 0) this.#arm();
      for (const resolve of next) resolve();
    });
  }
}
