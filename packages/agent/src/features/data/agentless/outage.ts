import { type Deadline, DeadlineQueue } from '@konsul/runtime/core/internal';
import { type Instance, isTtl } from './model.js';

/** Fewer addresses that fall silent together are taken for dead. */
const ADDRESS_COUNT = 3;

/** The checks of one address that have one TTL, and have not expired. */
interface Group {
  readonly place: Deadline<string>;
  count: number;
}

/**
 * Notices that no heartbeat of anybody arrives for longer than the TTLs of three addresses. The cause is
 * then more likely on the way to the servers than in the instances.
 */
export class Outage {
  readonly #groups = new Map<string, Group>();
  /** The addresses of the groups, the shortest TTL first. */
  readonly #byTtl = new DeadlineQueue<string>();
  #toleranceMs: number | undefined;
  #heardMs = 0;
  #lastMs = Number.NEGATIVE_INFINITY;
  #isOn = false;

  get isOn(): boolean {
    return this.#isOn;
  }

  /** The latest time at which there was an outage. */
  get lastMs(): number {
    return this.#lastMs;
  }

  /** Takes the time. Call it before anything else that happens at that time. */
  advance(nowMs: number): void {
    this.#toleranceMs ??= this.#findToleranceMs();
    this.#isOn = nowMs - this.#heardMs > this.#toleranceMs;
    if (this.#isOn) this.#lastMs = nowMs;
  }

  hear(nowMs: number): void {
    this.#heardMs = nowMs;
    this.#isOn = false;
  }

  /** Adds the checks of an instance to those from which heartbeats are expected, or takes them away. */
  count({ node, checks }: Instance, step: 1 | -1): void {
    for (const check of checks) {
      if (!isTtl(check) || check.isSilent) continue;
      const { ttlMs = 0 } = check.definition;
      const key = `${ttlMs} ${node}`;
      const group = this.#groups.get(key) ?? { place: this.#byTtl.schedule(ttlMs, node), count: 0 };
      group.count += step;
      this.#groups.set(key, group);
      this.#toleranceMs = undefined;
      if (group.count > 0) continue;
      this.#groups.delete(key);
      this.#byTtl.cancel(group.place);
    }
  }

  #findToleranceMs(): number {
    const taken: Deadline<string>[] = [];
    const addresses = new Set<string>();
    let ttlMs = Number.POSITIVE_INFINITY;
    while (addresses.size < ADDRESS_COUNT) {
      const place = this.#byTtl.takeDue(Number.POSITIVE_INFINITY);
      ttlMs = place?.atMs ?? Number.POSITIVE_INFINITY;
      if (place === undefined) break;
      taken.push(place);
      addresses.add(place.value);
    }
    for (const place of taken) this.#byTtl.reschedule(place, place.atMs);
    return ttlMs;
  }
}
