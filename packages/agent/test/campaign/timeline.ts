import type { Fault, FaultType } from '@konsul/simulation';
import { type Call, isHeld } from './call.js';
import type { Operation } from './script.js';

/** The time after a fault in which elections, failure detection and retries may still show it. */
const AFTERMATH_MS = 15_000;
/** A global write "normally reaches all connected datacenters within a second". */
const REPLICATION_MS = 1000;

/** A fault or an operator's action, as it really ran. Times are those of the world's clock. */
export interface Disturbance {
  readonly type: FaultType | Operation | 'leave';
  /** The agent of a fault of one machine, or the datacenter of an operator's action. */
  readonly targets: readonly string[];
  /** A fault as the script has it: a datacenter's name stands for all its agents. */
  readonly fault?: Fault | undefined;
  readonly fromMs: number;
  /**
   * Infinity while it lasts. A promotion, and a restore without an answer, last until the federation
   * has recovered.
   */
  untilMs: number;
}

/** The disturbances of a run. They decide which of the guides' exceptions apply to a call. */
export class Timeline {
  readonly disturbances: Disturbance[];

  constructor(disturbances: readonly Disturbance[] = []) {
    this.disturbances = [...disturbances];
  }

  begin(
    type: Disturbance['type'],
    targets: readonly string[],
    nowMs: number,
    fault?: Fault,
  ): Disturbance {
    const disturbance = { type, targets, fault, fromMs: nowMs, untilMs: Number.POSITIVE_INFINITY };
    this.disturbances.push(disturbance);
    return disturbance;
  }

  /** The disturbances of one type that overlap a span of time, by default the whole run. */
  of(
    type: Disturbance['type'],
    fromMs: number = 0,
    untilMs: number = Number.POSITIVE_INFINITY,
  ): readonly Disturbance[] {
    return this.disturbances.filter(
      (one) => one.type === type && one.fromMs <= untilMs && one.untilMs >= fromMs,
    );
  }

  /** Whether nothing disturbed the federation in a span of time, or shortly before it. */
  isCalm(fromMs: number, untilMs: number): boolean {
    return this.disturbances.every(
      (one) => one.fromMs > untilMs || one.untilMs + AFTERMATH_MS < fromMs,
    );
  }

  isRestored(datacenter: string, fromMs: number, untilMs: number): boolean {
    return this.of('restore', fromMs, untilMs).some(({ targets }) => targets.includes(datacenter));
  }

  /**
   * Whether a promotion may have undone a global write: the promoted datacenter was not known to
   * hold it, and the old primary may still have been in office.
   */
  mayBeSetAside(write: Call): boolean {
    return this.of('promote', write.calledAtMs).some((promotion) => {
      const isHeldThere = isHeld(write) && promotion.targets.includes(write.datacenter);
      const isKept = isHeldThere && write.returnedAtMs < promotion.fromMs;
      return !this.#hasSpread(write, promotion) && (!isKept || this.mayBeErased(write));
    });
  }

  /**
   * Whether a restore may have erased a global write without a trace: no other datacenter was known
   * to hold it. After a promotion the restore may also erase the list in which it was set aside.
   */
  mayBeErased(write: Call): boolean {
    return this.of('restore', write.calledAtMs).some((restore) => {
      const isHeldElsewhere = isHeld(write) && !restore.targets.includes(write.datacenter);
      const isKept = isHeldElsewhere && this.of('promote').length === 0;
      return !this.#hasSpread(write, restore) && !isKept;
    });
  }

  /** Whether a global write may be missing at the end although it took effect. */
  mayBeUndone(write: Call): boolean {
    return this.mayBeSetAside(write) || this.mayBeErased(write);
  }

  /** Whether a write had the time and the calm to reach all datacenters before a disturbance. */
  #hasSpread(write: Call, before: Disturbance): boolean {
    const spreadAtMs = write.returnedAtMs + REPLICATION_MS;
    return spreadAtMs < before.fromMs && this.isCalm(write.calledAtMs, spreadAtMs);
  }
}
