import type { Fault, FaultType } from '@konsul/simulation';
import { type Call, isDurable, isHeld } from './call.js';
import type { Operation } from './script.js';

/** The time after a fault in which elections, failure detection and retries may still show it. */
const AFTERMATH_MS = 15_000;
/** A global write "normally reaches all connected datacenters within a second". */
const REPLICATION_MS = 1000;

/** A datacenter takes the primary's role without its consent. */
export const TAKEOVERS = ['promote', 'election'] as const;
/** A datacenter loses data. */
export const LOSSES = ['restore', 'empty'] as const;

/** A fault, an operator's action or an election, as it really ran, on the world's clock. */
export interface Disturbance {
  readonly type: FaultType | Operation | 'leave' | 'election' | 'topology';
  /** The agent of a fault of one machine, the datacenter of an operator's action, or the winner. */
  readonly targets: readonly string[];
  /** A fault as the script has it: a datacenter's name stands for all its agents. */
  readonly fault?: Fault | undefined;
  /** For an election, the last time at which the former primary was seen to accept writes. */
  readonly fromMs: number;
  /**
   * Infinity while it lasts. A promotion, an election, and a restore without an answer last until
   * all datacenters follow one primary.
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

  /** The disturbances of some types that overlap a span of time, by default the whole run. */
  of(
    types: Disturbance['type'] | readonly Disturbance['type'][],
    fromMs: number = 0,
    untilMs: number = Number.POSITIVE_INFINITY,
  ): readonly Disturbance[] {
    return this.disturbances.filter(
      (one) => [types].flat().includes(one.type) && one.fromMs <= untilMs && one.untilMs >= fromMs,
    );
  }

  /** Whether nothing disturbed the federation in a span of time, or shortly before it. */
  isCalm(fromMs: number, untilMs: number): boolean {
    return this.disturbances.every(
      (one) => one.fromMs > untilMs || one.untilMs + AFTERMATH_MS < fromMs,
    );
  }

  /** Whether a datacenter's data was replaced by a backup, or destroyed. */
  isRestored(datacenter: string, fromMs: number, untilMs: number): boolean {
    return this.of(LOSSES, fromMs, untilMs).some(({ targets }) => targets.includes(datacenter));
  }

  /**
   * Whether a call may have gone to a datacenter that rightly took itself to be alone, and so stored
   * `global/` as ordinary keys. It was removed, or it was emptied and a fault kept the others from
   * telling it of its federation. The latter never calls a write durable.
   */
  mayStandAlone(call: Call): boolean {
    const { datacenter, calledAtMs, returnedAtMs } = call;
    return this.of(['remove', 'empty'], calledAtMs, returnedAtMs).some(
      ({ type, targets, fromMs }) =>
        targets.includes(datacenter) &&
        (type === 'remove' || (!isDurable(call) && this.#hasFault(fromMs, returnedAtMs))),
    );
  }

  /**
   * Whether a new primary may have undone a global write: it was not known to hold it, and the old
   * primary may still have been in office. No election undoes a durable write.
   */
  mayBeSetAside(write: Call): boolean {
    if (this.mayStandAlone(write)) return true;
    return this.of(TAKEOVERS, write.calledAtMs).some((takeover) => {
      if (takeover.type === 'election' && isDurable(write)) return false;
      const isHeldThere = isHeld(write) && takeover.targets.includes(write.datacenter);
      const isKept = isHeldThere && write.returnedAtMs < takeover.fromMs;
      return !this.#hasSpread(write, takeover) && (!isKept || this.mayBeErased(write));
    });
  }

  /**
   * Whether a restore may have erased a global write without a trace: no other datacenter was known
   * to hold it. After a promotion the restore may also erase the list in which it was set aside.
   */
  mayBeErased(write: Call): boolean {
    if (this.mayStandAlone(write)) return true;
    if (isDurable(write) && this.of('promote', write.calledAtMs).length === 0) return false;
    return this.of(LOSSES, write.calledAtMs).some((restore) => {
      const isHeldElsewhere = isHeld(write) && !restore.targets.includes(write.datacenter);
      const isKept = isHeldElsewhere && this.of(TAKEOVERS, write.calledAtMs).length === 0;
      return !this.#hasSpread(write, restore) && !isKept;
    });
  }

  /** Whether a global write may be missing at the end although it took effect. */
  mayBeUndone(write: Call): boolean {
    return this.mayBeSetAside(write) || this.mayBeErased(write);
  }

  #hasFault(fromMs: number, untilMs: number): boolean {
    return this.disturbances.some(
      (one) => one.fault !== undefined && one.fromMs <= untilMs && one.untilMs >= fromMs,
    );
  }

  /** Whether a write had the time and the calm to reach all datacenters before a disturbance. */
  #hasSpread(write: Call, before: Disturbance): boolean {
    const spreadAtMs = write.returnedAtMs + REPLICATION_MS;
    return spreadAtMs < before.fromMs && this.isCalm(write.calledAtMs, spreadAtMs);
  }
}
