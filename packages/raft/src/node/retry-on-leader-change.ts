import {
  type Clock,
  checkOptions,
  type OptionRules,
  option,
  realTimers,
  sleep,
  systemClock,
} from '@konsul/runtime/internal';
import { isRaftError, refuseOption } from '../errors.js';
import { aborted } from './call.js';

/** Options of {@link retryOnLeaderChange}. */
export interface RetryOptions {
  /** No attempt begins later than this, in milliseconds. 0 allows one attempt. Default 30 s. */
  readonly timeoutMs?: number;
  /** Ends the retries. To end a running attempt, too, pass it to that call. */
  readonly signal?: AbortSignal;
  readonly clock?: Clock;
}

const RETRY_DELAY_MS = 50;
const DEFAULT_TIMEOUT_MS = 30_000;
const DAY_MS = 86_400_000;

const RULES: OptionRules<RetryOptions> = {
  required: {},
  optional: {
    timeoutMs: option.number(0, DAY_MS),
    signal: option.methods<AbortSignal>('addEventListener', 'removeEventListener'),
    clock: option.clock,
  },
};

/**
 * Repeats a proposal or a read every 50 ms while it fails with `NOT_LEADER` or `DROPPED`, as during
 * an election. Such a call had no effect, so no command is applied twice. To repeat a command after
 * `OUTCOME_UNKNOWN`, too, use `createSessionClient`.
 *
 * @param call - makes one proposal or read. A proposal must look up the leader each time.
 * @throws any other error of `call` at once, and the last one after `timeoutMs`; RaftError ABORTED,
 * INVALID_CONFIG.
 */
export async function retryOnLeaderChange<Result>(
  call: () => Promise<Result>,
  options: RetryOptions = {},
): Promise<Result> {
  const problem = option.callback(call, 'call');
  if (problem !== undefined) refuseOption(problem);
  checkOptions(options, RULES, refuseOption);
  const { timeoutMs = DEFAULT_TIMEOUT_MS, signal, clock = systemClock } = options;
  const untilMs = clock.nowMs() + timeoutMs;
  while (signal?.aborted !== true) {
    try {
      return await call();
    } catch (error) {
      const isRefused = isRaftError(error, 'NOT_LEADER') || isRaftError(error, 'DROPPED');
      if (!isRefused || clock.nowMs() + RETRY_DELAY_MS > untilMs) throw error;
    }
    await pause(clock, signal);
  }
  throw aborted();
}

/**
 * The clock's timers do not keep the process alive. If the last server stopped during the pause, the
 * process would exit before the next attempt could fail with `STOPPED`.
 */
async function pause(clock: Clock, signal: AbortSignal | undefined): Promise<void> {
  const hold = clock === systemClock ? realTimers.setInterval(() => undefined, DAY_MS) : undefined;
  await sleep(clock, RETRY_DELAY_MS, signal);
  if (hold !== undefined) realTimers.clearInterval(hold);
}
