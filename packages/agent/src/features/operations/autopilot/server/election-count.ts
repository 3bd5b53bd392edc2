const SPAN_MINUTES = 10;
const SPAN_MS = SPAN_MINUTES * 60_000;
/**
 * A warning is given if the number of recent elections exceeds this. A rolling restart of five
 * servers, as in an upgrade, causes at most five.
 */
const COUNT_MAX = 5;

/** Counts how often the servers have elected a leader lately. It does no I/O and reads no clock. */
export class ElectionCount {
  #timesMs: readonly number[] = [];
  #term = 0;

  /** Notes the leader of a term. A busy server may lose and find the same one again and again. */
  note(term: number, nowMs: number): void {
    if (term <= this.#term) return;
    this.#term = term;
    this.#timesMs = [...this.#recent(nowMs), nowMs];
  }

  /** A warning with the likely causes, if there were too many elections; otherwise undefined. */
  warning(nowMs: number): string | undefined {
    const count = this.#recent(nowMs).length;
    if (count <= COUNT_MAX) return undefined;
    return [
      `the servers elected a leader ${count} times within ${SPAN_MINUTES} minutes, and each election interrupted writes until it ended`,
      'usual causes are a lack of CPU time, a slow disk or network, and values of many megabytes',
      '"konsul explain" names the servers whose disk or process is slow',
    ].join('; ');
  }

  #recent(nowMs: number): readonly number[] {
    return this.#timesMs.filter((atMs) => nowMs - atMs < SPAN_MS);
  }
}
