import type { Clock } from '@konsul/runtime';
import type { Area } from '../table.js';

/** The longest time that a call waits for a route to a datacenter. */
export const ROUTE_WAIT_MS_MAX = 4000;

export interface FirstJoinsOptions {
  readonly clock: Clock;
  /**
   * The longest time for which requests wait for the replay of the log, or for the first join of an
   * area.
   */
  readonly waitMs: number;
  /** The areas in the state. */
  readonly wantedAreas: () => readonly Area[];
  /** The progress of this server in its Raft log. */
  readonly log: () => { readonly appliedIndex: number; readonly lastIndex: number };
}

/**
 * Knows the datacenters that this server will probably reach in a moment, because it has just
 * started, or has just learned of an area. Requests for them wait instead of failing.
 */
export class FirstJoins {
  readonly #options: FirstJoinsOptions;
  /**
   * The last log index at the server's start, and the time until which requests wait for the replay
   * up to that index. Undefined before `start`.
   */
  #start: { readonly lastIndex: number; readonly untilMs: number } | undefined;
  /**
   * For each area id, the time until which requests wait for the area's first join. An area has no
   * entry until its pool is started.
   */
  readonly #untilMs = new Map<string, number>();

  constructor(options: FirstJoinsOptions) {
    this.#options = options;
  }

  /** Call when the server has opened its log. */
  start(): void {
    const { clock, waitMs, log } = this.#options;
    this.#start = { lastIndex: log().lastIndex, untilMs: clock.nowMs() + waitMs };
  }

  /** Call when the pool of an area is started. A repeated start does not prolong the wait. */
  begin(areaId: string): void {
    const { clock, waitMs } = this.#options;
    if (!this.#untilMs.has(areaId)) this.#untilMs.set(areaId, clock.nowMs() + waitMs);
  }

  /** Call when a join has failed: the other datacenter may be dead, so requests must not wait. */
  fail(areaId: string): void {
    if (this.#untilMs.has(areaId)) this.#untilMs.set(areaId, Number.NEGATIVE_INFINITY);
  }

  forget(areaId: string): void {
    this.#untilMs.delete(areaId);
  }

  /**
   * Whether a request for a datacenter without a route should wait instead of failing. It should
   * for a short time while this server starts or first joins the area with that datacenter, but not
   * after that join has failed.
   */
  isAwaited(datacenter: string): boolean {
    const { clock, wantedAreas, log } = this.#options;
    if (this.#start === undefined) return true;
    const nowMs = clock.nowMs();
    const area = wantedAreas().find(({ peerDatacenter }) => peerDatacenter === datacenter);
    if (area !== undefined) return nowMs < (this.#untilMs.get(area.id) ?? Number.POSITIVE_INFINITY);
    // Wait while the log is replayed: until then, a restarted server does not know its areas.
    return nowMs < this.#start.untilMs && log().appliedIndex < this.#start.lastIndex;
  }
}
