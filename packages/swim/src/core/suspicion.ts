/**
 * The minimum timeout of a suspicion: how long a suspected member has to refute it, however many
 * members accuse it. Source: Lifeguard IV-B; rounded like memberlist's integers.
 */
export function suspicionTimeoutMinMs(options: {
  readonly multiplier: number;
  readonly memberCount: number;
  readonly probeIntervalMs: number;
}): number {
  const scale = Math.max(1, Math.log10(Math.max(1, options.memberCount)));
  return (options.multiplier * Math.trunc(scale * 1_000) * options.probeIntervalMs) / 1_000;
}

/** The state of a running suspicion. */
export interface SuspicionProgress {
  /** Number of accusers after the first. */
  readonly confirmationCount: number;
  /** Number of accusers after the first that reduce the timeout to its minimum; 1 or more. */
  readonly confirmationCountWanted: number;
  readonly timeoutMinMs: number;
  readonly timeoutMaxMs: number;
  /** Time since the suspicion began. */
  readonly elapsedMs: number;
}

/**
 * Remaining time of a suspicion; zero or less when it is over. Each further accuser shortens it by
 * less than the one before.
 *
 * Source: Lifeguard IV-B. Computed in seconds and rounded to milliseconds as memberlist does, so that both
 * implementations end a suspicion in the same millisecond.
 */
export function remainingSuspicionMs(progress: SuspicionProgress): number {
  const fraction =
    Math.log(progress.confirmationCount + 1) / Math.log(progress.confirmationCountWanted + 1);
  const maxSeconds = progress.timeoutMaxMs / 1_000;
  const minSeconds = progress.timeoutMinMs / 1_000;
  const timeoutMs = Math.floor(1_000 * (maxSeconds - fraction * (maxSeconds - minSeconds)));
  return Math.max(progress.timeoutMinMs, timeoutMs) - progress.elapsedMs;
}

/** How a new suspicion starts. */
export interface SuspicionOptions {
  /** The first accuser. */
  readonly from: string;
  readonly startedAtMs: number;
  readonly timeoutMinMs: number;
  readonly timeoutMaxMs: number;
  /**
   * Number of accusers after the first that reduce the timeout to its minimum. With 0 the minimum
   * applies from the start, and further accusers change nothing.
   */
  readonly confirmationCountWanted: number;
}

/**
 * Tracks the accusers of one suspected member, and the instant at which it is to be declared dead.
 */
export class Suspicion {
  readonly #options: SuspicionOptions;
  readonly #accusers: Set<string>;

  constructor(options: SuspicionOptions) {
    this.#options = options;
    this.#accusers = new Set([options.from]);
  }

  get startedAtMs(): number {
    return this.#options.startedAtMs;
  }

  get confirmationCount(): number {
    return this.#accusers.size - 1;
  }

  /**
   * Whether the suspicion has fewer accusers than expected. That suggests that our own network is
   * at fault.
   */
  get isPoorlyConfirmed(): boolean {
    return this.confirmationCount < this.#options.confirmationCountWanted;
  }

  /**
   * Adds an accuser. @returns whether it is new and still shortens the timeout; only then is the
   * accusation worth passing on.
   */
  confirm(from: string): boolean {
    if (this.confirmationCount >= this.#options.confirmationCountWanted) return false;
    if (this.#accusers.has(from)) return false;
    this.#accusers.add(from);
    return true;
  }

  /** The instant at which the member is declared dead, with the present accusers. */
  expiresAtMs(): number {
    const { startedAtMs, timeoutMinMs, timeoutMaxMs, confirmationCountWanted } = this.#options;
    if (confirmationCountWanted < 1) return startedAtMs + timeoutMinMs;
    const remainingMs = remainingSuspicionMs({
      confirmationCount: this.confirmationCount,
      confirmationCountWanted,
      timeoutMinMs,
      timeoutMaxMs,
      elapsedMs: 0,
    });
    return startedAtMs + remainingMs;
  }
}
