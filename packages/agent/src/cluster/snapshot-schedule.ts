import { isRaftError, type Raft } from '@konsul/raft';
import type { Clock, Logger } from '@konsul/runtime';

/**
 * The lower bound for snapshots while the server runs: this schedule takes none as long as
 * replaying the log would take less than this time.
 */
const REPLAY_MS_MIN = 500;

/**
 * A snapshot is due once replaying the log would take this fraction of the time needed to write a
 * snapshot. A large state takes longer to write, so it gets snapshots less often.
 */
const SHARE_WHILE_RUNNING = 0.5;
const SHARE_AT_STOP = 0.05;

/** The longest time that a stop waits for its snapshot. */
const STOP_MS_MAX = 5000;

/** The time that a restart would take, as measured on this server. */
export interface RestartCost {
  /** The time that applying all entries after the last snapshot has taken. */
  readonly replayMs: number;
  /** The time that writing or reading the last snapshot has taken; 0: there is none. */
  readonly snapshotMs: number;
}

export interface SnapshotScheduleOptions {
  readonly raft: Pick<Raft<unknown>, 'takeSnapshot'>;
  readonly cost: RestartCost;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Takes snapshots to keep restarts short, based on the measured time to replay the log. Raft also
 * takes snapshots by the number and size of entries, but those predict the replay time badly: a
 * transaction of 10 KB takes longer to apply than a value of 500 KB.
 */
export class SnapshotSchedule {
  readonly #options: SnapshotScheduleOptions;
  #taking: Promise<void> | undefined;

  constructor(options: SnapshotScheduleOptions) {
    this.#options = options;
  }

  /** Starts a snapshot if one is due. Call it after each change of the state. */
  consider(): void {
    const { replayMs, snapshotMs } = this.#options.cost;
    if (replayMs >= Math.max(REPLAY_MS_MIN, snapshotMs * SHARE_WHILE_RUNNING)) void this.#take();
  }

  /**
   * Takes a last snapshot, unless the previous one is nearly current. Waits for it at most
   * `STOP_MS_MAX`. Never rejects: without the snapshot, the next start only takes longer.
   */
  async beforeStop(): Promise<void> {
    const { clock, logger } = this.#options;
    const isInTime = await new Promise<boolean>((resolve) => {
      const cancel = clock.schedule(clock.nowMs() + STOP_MS_MAX, () => resolve(false));
      void this.#takeLast().then(() => {
        cancel();
        resolve(true);
      });
    });
    if (isInTime) return;
    logger.info('the last snapshot takes too long; the next start replays the log instead', {
      limitMs: STOP_MS_MAX,
    });
  }

  async #takeLast(): Promise<void> {
    const { cost } = this.#options;
    // Try twice: the first call may only join a running snapshot, which lacks the newest entries.
    for (let attempt = 0; attempt < 2; attempt += 1) {
      if (cost.replayMs > cost.snapshotMs * SHARE_AT_STOP) await this.#take();
      else await this.#taking;
    }
  }

  #take(): Promise<void> {
    const { raft, logger } = this.#options;
    this.#taking ??= raft
      .takeSnapshot()
      .then(
        () => undefined,
        (error: unknown) => {
          if (!isRaftError(error, 'STOPPED')) logger.error('a snapshot was not taken', { error });
        },
      )
      .finally(() => {
        this.#taking = undefined;
      });
    return this.#taking;
  }
}
