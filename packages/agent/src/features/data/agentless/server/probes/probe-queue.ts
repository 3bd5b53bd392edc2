import { type Deadline, DeadlineQueue, TokenBucket } from '@konsul/runtime/core/internal';

/** Each lane has this many places, so that silent targets, which hold theirs for long, delay no others. */
export const LANE_RUNNING_MAX = 512;
/** The most probes that start together, as a share of those of a second. */
const BURST_SHARE = 0.1;

const LANES = ['answering', 'silent', 'external', 'silent-external'] as const;
export type LaneName = (typeof LANES)[number];

interface Lane<Check> {
  readonly due: DeadlineQueue<Check>;
  readonly isExternal: boolean;
  runningCount: number;
}

/**
 * Decides when probes start: none before it is due, at most `perSecondMax` a second, and a bounded
 * number at once. It reads no clock.
 */
export class ProbeQueue<Check> {
  readonly #lanes = new Map<LaneName, Lane<Check>>(
    LANES.map((name) => [
      name,
      { due: new DeadlineQueue(), isExternal: name.endsWith('external'), runningCount: 0 },
    ]),
  );
  readonly #waiting = new Map<
    Check,
    { readonly lane: Lane<Check>; readonly deadline: Deadline<Check> }
  >();
  readonly #running = new Map<Check, Lane<Check>>();
  readonly #bucket: TokenBucket;
  readonly #refillMs: number;

  constructor(perSecondMax: number, nowMs: number) {
    this.#refillMs = 1000 / perSecondMax;
    const capacityCount = Math.ceil(perSecondMax * BURST_SHARE) + 1;
    this.#bucket = new TokenBucket({ capacityCount, refillMs: this.#refillMs, nowMs });
  }

  /** Lets a check run at `atMs`, unless it is running or is due earlier. */
  add(check: Check, laneName: LaneName, atMs: number): void {
    const lane = this.#lanes.get(laneName);
    const known = this.#waiting.get(check)?.deadline.atMs ?? Number.POSITIVE_INFINITY;
    if (lane === undefined || this.#running.has(check) || known <= atMs) return;
    this.remove(check);
    this.#waiting.set(check, { lane, deadline: lane.due.schedule(atMs, check) });
  }

  /** Removes a waiting check. A running one keeps its place until {@link finish}. */
  remove(check: Check): void {
    const waiting = this.#waiting.get(check);
    waiting?.lane.due.cancel(waiting.deadline);
    this.#waiting.delete(check);
  }

  /**
   * Takes the check whose probe may start now and has waited longest. Registrations keep the instances
   * within the limit, so they go first, and external checks share the rest.
   */
  start(nowMs: number): Check | undefined {
    if (!this.#bucket.hasToken(nowMs)) return undefined;
    const lanes = this.#openLanes().sort(
      (one, other) =>
        Number(one.isExternal) - Number(other.isExternal) ||
        (firstDueMs([one]) <= firstDueMs([other]) ? -1 : 1),
    );
    for (const lane of lanes) {
      const check = lane.due.takeDue(nowMs)?.value;
      if (check === undefined) continue;
      this.#bucket.take(nowMs);
      this.#waiting.delete(check);
      this.#running.set(check, lane);
      lane.runningCount += 1;
      return check;
    }
    return undefined;
  }

  /** Frees the place of a check. It runs again only after {@link add}. */
  finish(check: Check): void {
    const lane = this.#running.get(check);
    if (lane !== undefined) lane.runningCount -= 1;
    this.#running.delete(check);
  }

  /** When to call {@link start} again; infinite if only a change of the queue can let a probe start. */
  nextMs(nowMs: number): number {
    const earliestMs = this.#bucket.hasToken(nowMs) ? nowMs : nowMs + this.#refillMs;
    return Math.max(earliestMs, firstDueMs(this.#openLanes()));
  }

  /** How long the most overdue check has waited. */
  delayMs(nowMs: number): number {
    return Math.max(0, nowMs - firstDueMs([...this.#lanes.values()]));
  }

  #openLanes(): Lane<Check>[] {
    return [...this.#lanes.values()].filter(({ runningCount }) => runningCount < LANE_RUNNING_MAX);
  }
}

function firstDueMs(lanes: readonly Lane<unknown>[]): number {
  return Math.min(...lanes.map(({ due }) => due.nextMs() ?? Number.POSITIVE_INFINITY));
}
