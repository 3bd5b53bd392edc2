import type { TransferStatus } from '../replicator-status.js';

/** The rate is an average over one to two such periods. */
const PERIOD_MS = 10_000;
/** A transfer without progress for this time is not reported. */
const STALLED_MS = 30_000;
/** A transfer that begins this soon after another goes on at its rate, and so is reported at once. */
const FOLLOWING_MS = 5000;

interface Mark {
  readonly atMs: number;
  readonly bytes: number;
}

interface Measurement {
  readonly from: Mark;
  readonly nextFrom: Mark;
  readonly last: Mark;
  readonly bytesLeft: number | undefined;
}

/** Measures the running transfers in one direction, by the datacenter at the other end. */
export class TransferMeter {
  readonly #running: Map<string, Measurement> = new Map();

  /** The first bytes only start the clock. A transfer ends when 0 bytes are left. */
  note(datacenter: string, bytes: number, bytesLeft: number | undefined, nowMs: number): void {
    const known = this.#running.get(datacenter);
    const last: Mark = { atMs: nowMs, bytes: (known?.last.bytes ?? 0) + bytes };
    const hasEnded = known?.bytesLeft === 0;
    if (bytesLeft === 0 && (known === undefined || hasEnded)) return;
    if (known === undefined || nowMs - known.last.atMs > (hasEnded ? FOLLOWING_MS : STALLED_MS)) {
      this.#running.set(datacenter, { from: last, nextFrom: last, last, bytesLeft });
    } else if (nowMs - known.nextFrom.atMs >= PERIOD_MS) {
      this.#running.set(datacenter, { from: known.nextFrom, nextFrom: last, last, bytesLeft });
    } else this.#running.set(datacenter, { ...known, last, bytesLeft });
  }

  status(nowMs: number): readonly TransferStatus[] {
    return [...this.#running].flatMap(([datacenter, { from, last, bytesLeft }]) => {
      if (bytesLeft === 0 || last.atMs === from.atMs || nowMs - last.atMs > STALLED_MS) return [];
      const bytesPerSecond = Math.round((1_000 * (last.bytes - from.bytes)) / (nowMs - from.atMs));
      return [{ datacenter, bytesPerSecond, bytesLeft }];
    });
  }
}
