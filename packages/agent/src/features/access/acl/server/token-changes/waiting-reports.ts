import type { Clock } from '@konsul/runtime';
import type { SecondaryChanges, WaitingChanges } from '../../token-changes.js';

/** A secondary that lags asks more often than this. */
const AGE_MS_MAX = 10_000;

/** Keeps the last numbers of waiting changes for each secondary, for `explain`. */
export class WaitingReports {
  readonly #clock: Pick<Clock, 'nowMs'>;
  readonly #reports = new Map<string, { changes: WaitingChanges; atMs: number }>();

  constructor(clock: Pick<Clock, 'nowMs'>) {
    this.#clock = clock;
  }

  note(datacenter: string, changes: WaitingChanges): void {
    this.#reports.set(datacenter, { changes, atMs: this.#clock.nowMs() });
  }

  list(): readonly SecondaryChanges[] {
    return [...this.#reports]
      .filter(([, { atMs }]) => this.#clock.nowMs() - atMs <= AGE_MS_MAX)
      .map(([datacenter, { changes }]) => ({ datacenter, ...changes }));
  }
}
