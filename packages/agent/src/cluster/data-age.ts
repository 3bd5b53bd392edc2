import { type LeaderDelay, LeaderDelayMeter } from '@konsul/federation-router/internal';
import type { Raft } from '@konsul/raft';
import type { Clock, Rng } from '@konsul/runtime';
import { createRepeater, type Repeater } from './repeater.js';

const CONFIRM_INTERVAL_MS = 500;
/** A server counts as keeping up with the leader for this long after a confirmation began. */
const CONFIRMED_FOR_MS = 2 * CONFIRM_INTERVAL_MS;

export interface DataAgeOptions {
  readonly raft: Pick<Raft<unknown>, 'status' | 'readIndex' | 'on'>;
  readonly clock: Clock;
  readonly rng: Rng;
}

/**
 * Measures how far a server's state is behind the leader's.
 *
 * The time since the last heartbeat is not enough. A follower that catches up gets heartbeats all
 * the while, and one that was paused reads old heartbeats from its socket. So the server regularly
 * makes a linearizable read (dissertation, section 6.4). When that read ends, the state has every
 * entry that was committed before it began.
 */
export class DataAge {
  readonly #options: DataAgeOptions;
  #confirmations: Repeater | undefined;
  /** When the last successful read began. */
  #confirmedAtMs: number | undefined;
  /** When the first read since then began. */
  #askedAtMs: number | undefined;
  #readMs = 0;
  readonly #delays = new LeaderDelayMeter();

  constructor(options: DataAgeOptions) {
    this.#options = options;
  }

  /** The age of the state; undefined until this process has caught up with a leader once. */
  get ms(): number | undefined {
    if (this.#confirmedAtMs === undefined) return undefined;
    const { raft, clock } = this.#options;
    const unconfirmedMs = clock.nowMs() - this.#confirmedAtMs;
    if (unconfirmedMs > CONFIRMED_FOR_MS) return unconfirmedMs;
    // A leader in doubt still sends heartbeats, but confirms no read.
    const unansweredMs = this.#askedAtMs === undefined ? 0 : clock.nowMs() - this.#askedAtMs;
    const unheardMs = raft.status().leaderContactMs ?? unconfirmedMs;
    return Math.min(unconfirmedMs, Math.max(unheardMs, unansweredMs));
  }

  /** The time to expect for a read: that of the last one, or the median if that is longer. */
  get readMs(): number {
    return this.#readMs;
  }

  /** The durations of the recent reads; undefined before the first. */
  get leaderDelay(): LeaderDelay | undefined {
    return this.#delays.delay(this.#options.clock.nowMs());
  }

  /** Call this once Raft has started. */
  start(): void {
    const { raft, clock, rng } = this.#options;
    const confirmations = createRepeater({
      intervalMs: CONFIRM_INTERVAL_MS,
      clock,
      rng,
      task: async () => {
        const startedAtMs = clock.nowMs();
        this.#askedAtMs ??= startedAtMs;
        await raft.readIndex();
        this.#askedAtMs = undefined;
        this.#confirmedAtMs = startedAtMs;
        const tookMs = clock.nowMs() - startedAtMs;
        this.#delays.add(tookMs, clock.nowMs());
        this.#readMs = Math.max(tookMs, this.leaderDelay?.medianMs ?? 0);
      },
      // A read fails while there is no leader, and the growing age reports that.
      onError: () => undefined,
    });
    this.#confirmations = confirmations;
    raft.on('leader-changed', () => confirmations.trigger());
  }

  stop(): void {
    this.#confirmations?.stop();
  }
}
