import type { CheckRecord } from '../features/data/catalog/local/records.js';
import type { CheckRunner } from '../probes/probe.js';
import { isSame } from '../store/structural-equality.js';
import { TtlCheck } from './checks/ttl-check.js';

interface Supervised {
  readonly registration: CheckRecord['registration'];
  readonly runner: CheckRunner;
}

/**
 * Creates the runner of a check, which updates the check's status; undefined for checks without a
 * runner.
 */
export type CreateRunner = (
  record: CheckRecord,
  dueInMs: number | undefined,
) => CheckRunner | undefined;

/** Starts and stops the runners of all checks that need one. */
export class CheckSupervisor {
  readonly #createRunner: CreateRunner;
  readonly #supervised = new Map<string, Supervised>();

  constructor(createRunner: CreateRunner) {
    this.#createRunner = createRunner;
  }

  /**
   * Starts the runner of a check.
   * @param dueInMs - the time until its TTL expires, or within which its probe first runs; absent:
   * the whole TTL or interval.
   */
  begin(record: CheckRecord, dueInMs?: number): void {
    const { checkId } = record.check;
    const { registration } = record;
    const before = this.#supervised.get(checkId);
    const isUnchanged = before !== undefined && isSame(before.registration, registration);
    // Keep the runner of an unchanged check. A new runner would restart the interval, so a check
    // that is registered again and again would never run. A TTL check does get a new runner, which
    // restarts its TTL.
    if (isUnchanged && !(before.runner instanceof TtlCheck)) return;
    this.end(checkId);
    const runner = this.#createRunner(record, dueInMs);
    if (runner === undefined) return;
    this.#supervised.set(checkId, { registration, runner });
    runner.start();
  }

  end(checkId: string): void {
    this.#supervised.get(checkId)?.runner.stop();
    this.#supervised.delete(checkId);
  }

  endAll(): void {
    for (const checkId of [...this.#supervised.keys()]) this.end(checkId);
  }

  /**
   * Restarts the timer of a TTL check, because its owner has reported.
   * @returns the TTL; undefined for other checks.
   */
  renewTtl(checkId: string): number | undefined {
    const runner = this.#supervised.get(checkId)?.runner;
    if (!(runner instanceof TtlCheck)) return undefined;
    runner.renew();
    return runner.ttlMs;
  }
}
