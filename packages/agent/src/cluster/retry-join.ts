import {
  backoffMs,
  type Cancel,
  type Clock,
  type Logger,
  type Rng,
} from '@konsul/runtime/internal';
import type { Serf } from '@konsul/serf';
import {
  gossipKeyHint,
  heldNameNotice,
  joinCodes,
  turnedAwayNotice,
} from './gossip/join-reason.js';

/**
 * The first pause is short, because machines that start together are not all ready at the first
 * attempt.
 */
const FIRST_RETRY_MS = 500;

export interface RetryJoinOptions {
  readonly pool: Pick<Serf, 'join'>;
  /** The name of the pool in log lines: LAN or WAN. */
  readonly poolName: string;
  readonly addresses: readonly string[];
  /** The longest pause between two attempts. */
  readonly intervalMs: number;
  /**
   * The maximum number of attempts, or 0 for no limit. The quick retries at the beginning do not
   * count: only the first attempt and those that follow a pause of a whole interval do.
   */
  readonly attemptCountMax: number;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
  /** Called once when an address has answered. */
  readonly onJoined?: () => void;
  /** Called once, after the last attempt has failed. */
  readonly onExhausted: () => void;
}

/**
 * Tries to join until one address answers, or until `attemptCountMax` is reached. It retries after
 * half a second, then after 1 s, 2 s and so on up to the interval. Pauses below the interval are
 * shortened at random by up to half.
 *
 * @returns a function that stops the attempts.
 */
export function retryJoin(options: RetryJoinOptions): () => void {
  const { pool, poolName, addresses, intervalMs, clock, rng, logger, attemptCountMax } = options;
  let isStopped = false;
  let cancel: Cancel | undefined;
  const backoff = { minMs: FIRST_RETRY_MS, maxMs: intervalMs };
  let failureCount = 0;
  let attemptCount = 1;

  /**
   * Plans the next attempt. Quick attempts at the beginning do not count towards the maximum, so
   * the time until giving up depends only on the configured interval and number.
   */
  const retryLater = (error: unknown): void => {
    failureCount += 1;
    const isWholeInterval = backoffMs(failureCount, backoff) === intervalMs;
    const retryMs = isWholeInterval ? intervalMs : backoffMs(failureCount, { rng, ...backoff });
    const hint = gossipKeyHint(joinCodes(error));
    logger.warn(`join ${poolName} failed, will retry`, {
      error,
      ...(hint === undefined ? {} : { hint }),
      retryMs: Math.round(retryMs),
    });
    cancel = clock.schedule(clock.nowMs() + retryMs, () => {
      if (isWholeInterval) attemptCount += 1;
      void attempt();
    });
  };
  const attempt = async (): Promise<void> => {
    try {
      const notices: string[] = [];
      const joinedCount = await pool.join(addresses, {
        ignoreOldEvents: true,
        onNameHeld: (holder) => void notices.push(heldNameNotice(holder)),
        onTurnedAway: (memberCount) => void notices.push(turnedAwayNotice(memberCount)),
      });
      if (isStopped) return;
      logger.info(`join ${poolName} completed`, { joinedCount });
      for (const notice of notices) logger.warn(`joined ${poolName}, but ${notice}`);
      options.onJoined?.();
    } catch (error) {
      if (isStopped) return;
      if (attemptCountMax === 0 || attemptCount < attemptCountMax) {
        retryLater(error);
        return;
      }
      logger.error(`max join ${poolName} retry exhausted, exiting`, { attemptCount, error });
      options.onExhausted();
    }
  };
  if (addresses.length > 0) void attempt();
  return () => {
    isStopped = true;
    cancel?.();
  };
}
