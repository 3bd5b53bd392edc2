import type { Conditions } from '../telemetry/conditions.js';

/** A check flaps if it turns critical this often within the window. A few restarts do not. */
const FAILURE_COUNT = 5;
const WINDOW_MINUTES = 10;

/** Raises `check-flapping` for checks that keep failing and recovering. */
export class FlappingChecks {
  readonly #conditions: Conditions;
  /** The last times at which each check turned critical. */
  readonly #failedAtMs = new Map<string, readonly number[]>();

  constructor(conditions: Conditions) {
    this.#conditions = conditions;
  }

  /**
   * Records that a check has turned critical.
   * @param service the name of its service; undefined for a check of the node.
   */
  failed(checkId: string, service: string | undefined, nowMs: number): void {
    const times = [...(this.#failedAtMs.get(checkId) ?? []), nowMs]
      .filter((atMs) => nowMs - atMs < WINDOW_MINUTES * 60_000)
      .slice(-FAILURE_COUNT);
    this.#failedAtMs.set(checkId, times);
    if (times.length < FAILURE_COUNT) return;
    const seconds = Math.round((nowMs - Math.min(...times)) / 1000);
    const evidence = `it turned critical ${FAILURE_COUNT} times in ${seconds} s`;
    this.#conditions.raise('check-flapping', { subject: subjectOf(checkId), service, evidence });
  }

  forget(checkId: string): void {
    if (this.#failedAtMs.delete(checkId))
      this.#conditions.clear('check-flapping', subjectOf(checkId));
  }
}

function subjectOf(checkId: string): string {
  return `the check ${checkId}`;
}
