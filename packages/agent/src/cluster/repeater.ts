import { backoffMs, type Cancel, type Clock, type Rng } from '@konsul/runtime/internal';
import type { PartCondition } from '../telemetry/conditions.js';
import { scheduleOnBeat } from './beat.js';

/**
 * The first pause before a failed task is tried again. The pause grows with each failure, up to the
 * interval.
 */
const FIRST_RETRY_MS = 1000;

/**
 * Runs a task again and again, both at an interval and on request, but never twice at the same
 * time.
 */
export interface Repeater {
  /** Runs the task soon. If the task is running, it runs once more afterwards. */
  trigger(): void;
  stop(): void;
}

/** The thing that a task looks after, if it does not always exist. */
export interface TaskSubject {
  exists(): boolean;
  /** Calls `listener` whenever the subject may have come to exist. */
  onChanged(listener: () => void): Cancel;
}

export interface RepeaterOptions {
  readonly intervalMs: number;
  readonly clock: Clock;
  readonly rng: Rng;
  /** The task. If it rejects, `onError` gets the error, and the task is tried again soon. */
  readonly task: () => Promise<void>;
  readonly onError: (error: unknown) => void;
  /** Raised while the task fails. */
  readonly condition?: PartCondition | undefined;
  /** Without its subject, the task runs once more to clean up, and then has no timer. */
  readonly subject?: TaskSubject | undefined;
}

/**
 * Creates a repeater. The task first runs on request, or after the interval, which may end on the beat of
 * {@link scheduleOnBeat}. If it fails, it runs again after 1 s, then 2 s, 4 s and so on up to the
 * interval. Each pause after a failure is shortened at random by up to half.
 */
export function createRepeater(options: RepeaterOptions): Repeater {
  const { intervalMs, clock, rng, task, onError, condition, subject } = options;
  let cancel: Cancel | undefined;
  let isRunning = false;
  let isWanted = false;
  let isStopped = false;
  let failureCount = 0;
  let hadSubject = true;

  const arm = (): void => {
    cancel?.();
    if (failureCount > 0) {
      const delayMs = backoffMs(failureCount, { minMs: FIRST_RETRY_MS, maxMs: intervalMs, rng });
      cancel = clock.schedule(clock.nowMs() + delayMs, trigger);
    } else if (subject === undefined || hadSubject || subject.exists()) {
      cancel = scheduleOnBeat(clock, intervalMs, trigger);
    } else {
      cancel = subject.onChanged(() => {
        if (subject.exists()) arm();
      });
    }
  };
  const run = async (): Promise<void> => {
    isRunning = true;
    while (isWanted && !isStopped) {
      isWanted = false;
      hadSubject = subject?.exists() ?? true;
      try {
        await task();
        failureCount = 0;
        condition?.clear();
      } catch (error) {
        failureCount += 1;
        if (isStopped) break;
        condition?.raise(error);
        onError(error);
      }
    }
    isRunning = false;
    if (!isStopped) arm();
  };
  function trigger(): void {
    isWanted = true;
    if (!isRunning && !isStopped) void run();
  }

  arm();
  return {
    trigger,
    stop: () => {
      isStopped = true;
      condition?.clear();
      cancel?.();
    },
  };
}
