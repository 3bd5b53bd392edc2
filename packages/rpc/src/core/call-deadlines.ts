import { type Deadline, DeadlineQueue } from '@konsul/runtime/core/internal';
import { extendedDeadlineMs } from './progress.js';

/** The time limit of one call. */
export interface TimedCall {
  /** Undefined for a call without a limit. */
  readonly deadline: Deadline<number> | undefined;
  readonly timeoutMs: number;
}

/** Ids of calls, by the time at which their callers stop waiting. */
export class CallDeadlines extends DeadlineQueue<number> {
  /** Has no effect on a call that has ended or run out of time. */
  extend(call: TimedCall | undefined, bytes: number, nowMs: number): void {
    if (call?.deadline?.isPending !== true) return;
    const limit = { deadlineMs: call.deadline.atMs, timeoutMs: call.timeoutMs };
    this.reschedule(call.deadline, extendedDeadlineMs(limit, bytes, nowMs));
  }
}
